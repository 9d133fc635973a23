//! What each partner may see of this ministry's records.

mod choose;
mod preview;
mod show;

use askama::Template;
use comity_client::wire::instant;
use comity_core::{MemberId, RecordId, RecordKind, Role};
use comity_proto::v1;
use futures::future::try_join_all;
use jiff::{SignedDuration, Timestamp};

use super::{Subject, Task};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Table};
use crate::permission::Permission;
use crate::problem::Problem;
use crate::roster;
use crate::texts::{fill, texts};
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const READERS: &[Role] = &[Role::Policy, Role::Approver, Role::Auditor];
const OFFICERS: &[Role] = &[Role::Policy];

const PAGES: &[Page] = &[
    Page {
        path: "/partners",
        roles: READERS,
        call: "PolicyService/ListPolicies",
        in_navigation: Some(|language| Words::of(language).partners),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/partners/{party}",
        roles: READERS,
        call: "PolicyService/GetPolicy",
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: None,
    },
    Page {
        path: "/partners/{party}/change",
        roles: OFFICERS,
        call: "PolicyService/SimulatePolicy",
        in_navigation: None,
        show: |visit| Box::pin(choose::show(visit)),
        send: Some(|visit| Box::pin(choose::send(visit))),
    },
    Page {
        path: "/partners/{party}/preview",
        roles: OFFICERS,
        call: "PolicyService/ApplyPolicy",
        in_navigation: None,
        show: |visit| Box::pin(preview::show(visit)),
        send: Some(|visit| Box::pin(preview::send(visit))),
    },
];

/// How long before its end a policy is shown on the start page.
const ENDS_SOON: SignedDuration = SignedDuration::from_hours(14 * 24);

texts! { struct Words {
    partners: "Partners", "Partenaires";
    title: "What partners may see", "Ce que les partenaires peuvent voir";
    intro: "A partner sees a record only if all three are so: the record’s marking names it, your ministry has shown it the record, and what stands here permits it.", "Un partenaire ne voit un document que si trois conditions sont réunies : le marquage du document le désigne, votre ministère le lui a montré, et ce qui figure ici le permet.";
    rules: "Rules in force", "Règles en vigueur";
    partner: "Partner", "Partenaire";
    may_see: "May see", "Accès";
    since: "Since", "Depuis";
    by_hand: "What a policy written by hand says.", "Ce que dit une règle écrite à la main.";
    ends: "Say what {} may see from then on: what it is permitted now ends", "Indiquer ce que ce partenaire pourra voir ensuite, car ce qui est permis prend fin : {}";
} }

/// The kind of policy for a partner.
enum InForce {
    /// There is none, so the partner sees nothing.
    Nothing,
    /// It was chosen in a form.
    Chosen(Permission),
    /// It was written by hand, and no form can read it.
    ByHand,
}

/// The policy for a partner, if there is one.
struct Standing {
    party: MemberId,
    policy: Option<v1::Policy>,
    is: InForce,
}

impl Standing {
    /// For the partner in the address.
    async fn of(visit: &Visit) -> Result<Self, Problem> {
        let party: MemberId = visit.id("party").parse().map_err(|_| Problem::Missing)?;
        // If it does not exist, asking for it would add a refusal to the access log.
        let is_there = policies(visit).await?.iter().any(|policy| policy.party == party.as_str());
        let policy = if is_there { Some(get(visit, party.as_str()).await?) } else { None };
        if policy.is_none() && !roster::others(visit).await?.iter().any(|other| other == party.as_str()) {
            return Err(Problem::Missing);
        }
        Ok(Self { is: policy.as_ref().map_or(InForce::Nothing, InForce::of), party, policy })
    }

    /// The chosen permissions, as the beginning for the form. `None` if a form must not replace the policy.
    fn chosen(&self) -> Option<Permission> {
        match &self.is {
            InForce::Nothing => Some(Permission::nothing(self.party)),
            InForce::Chosen(permission) => Some(permission.clone()),
            InForce::ByHand => None,
        }
    }

    /// The version. 0 if there is no policy.
    fn version(&self) -> i64 {
        self.policy.as_ref().map_or(0, |policy| policy.version)
    }
}

impl InForce {
    fn of(policy: &v1::Policy) -> Self {
        match Permission::of_policy(&policy.text) {
            Some(permission) => Self::Chosen(permission),
            None if policy.text.trim().is_empty() => Self::Nothing,
            None => Self::ByHand,
        }
    }
}

/// The existing policy for a partner, with its text.
async fn get(visit: &Visit, party: &str) -> Result<v1::Policy, Problem> {
    let request = v1::GetPolicyRequest { party: party.to_owned(), version: 0 };
    Ok(visit.node().policies().get_policy(request).await?.into_inner())
}

/// All policies in force, without their texts.
async fn policies(visit: &Visit) -> Result<Vec<v1::Policy>, Problem> {
    Ok(visit.node().policies().list_policies(v1::ListPoliciesRequest::default()).await?.into_inner().policies)
}

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Policy {
        return Ok(Vec::new());
    }
    let (language, now) = (visit.language, Timestamp::now());
    let task = |policy: v1::Policy| {
        let ends = instant(policy.end_time.as_ref()).filter(|ends| ends.duration_since(now) <= ENDS_SOON)?;
        Some(Task {
            text: fill(Words::of(language).ends, &[language.member(&policy.party)]),
            to: format!("/partners/{}", policy.party),
            note: String::new(),
            due: Some(ends),
            banner: String::new(),
        })
    };
    Ok(policies(visit).await?.into_iter().filter_map(task).collect())
}

#[derive(Template)]
#[template(path = "partners/list.html")]
struct List {
    words: &'static Words,
    partners: Table,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let in_force = policies(visit).await?;
    let in_force = try_join_all(in_force.iter().map(|policy| get(visit, &policy.party))).await?;
    let rows = roster::others(visit).await?.into_iter().map(|party| {
        let policy = in_force.iter().find(|policy| policy.party == party);
        let since = policy.map(|policy| language.time(instant(policy.apply_time.as_ref()))).unwrap_or_default();
        let may_see = match policy.map(InForce::of) {
            Some(InForce::ByHand) => words.by_hand.to_owned(),
            Some(InForce::Chosen(permission)) => permission.in_words(language),
            Some(InForce::Nothing) | None => nothing(language, &party),
        };
        vec![Cell::link(language.member(&party), format!("/partners/{party}")), may_see.into(), since.into()]
    });
    let columns = [words.partner, words.may_see, words.since];
    let partners = Table::new(language, words.rules, &columns, rows.collect());
    PageContent::new(words.title, HighestMarking::default(), &List { words, partners })
}

/// A record, named by its kind. Policy officers and auditors may not see titles.
fn record(language: Language, id: &str) -> Cell {
    let kind = id.parse::<RecordId>().map(|id| language.term("record", id.kind().as_str()));
    kind.map_or_else(|_| Cell::from(id), |kind| Cell::from(kind).note(id))
}

/// What a partner sees of a record whose text is not at hand. Whoever reads a proposal reads its assessment, too.
pub(super) fn sees(language: Language, id: &str, level: &str) -> String {
    let is_proposal = id.parse::<RecordId>().is_ok_and(|id| id.kind() == RecordKind::Proposal);
    let of_proposal = language.known_term("sees_of_proposal", level).filter(|_| is_proposal);
    of_proposal.map_or_else(|| language.term("sees", level), str::to_owned)
}

/// The sentence for a partner without a policy.
fn nothing(language: Language, party: &str) -> String {
    party.parse().map(|party| Permission::nothing(party).in_words(language)).unwrap_or_default()
}
