//! What each partner may see of this ministry's records.

mod choose;
mod describe;
mod groups;
mod policy;
mod preview;
mod show;

use askama::Template;
use comity_client::answer::Policy;
use comity_core::Role;
use comity_core::rpc::Rpc;
use futures::future::try_join_all;
use jiff::{SignedDuration, Timestamp};

pub(super) use self::describe::sees;
use self::policy::InForce;
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Table};
use crate::permission::Permission;
use crate::problem::Problem;
use crate::roster;
use crate::texts::{fill, texts};
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const PAGES: &[Page] = &[
    Page {
        path: "/partners",
        call: Rpc::named("PolicyService/ListPolicies"),
        in_navigation: Some(|language| Words::of(language).partners),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/partners/{party}",
        call: Rpc::named("PolicyService/GetPolicy"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: None,
    },
    Page {
        path: "/partners/{party}/change",
        call: Rpc::named("PolicyService/SimulatePolicy"),
        in_navigation: None,
        show: |visit| Box::pin(choose::show(visit)),
        send: Some(|visit| Box::pin(choose::send(visit))),
    },
    Page {
        path: "/partners/{party}/preview",
        call: Rpc::named("PolicyService/ApplyPolicy"),
        in_navigation: None,
        show: |visit| Box::pin(preview::show(visit)),
        send: Some(|visit| Box::pin(preview::send(visit))),
    },
];

/// How long before it expires a policy is shown on the start page.
const EXPIRES_SOON: SignedDuration = SignedDuration::from_hours(14 * 24);

texts! { struct Words {
    partners: "Partners", "Partenaires";
    title: "What partners may see", "Ce que les partenaires peuvent voir";
    intro: "A partner sees a record only if the record’s marking names it, your ministry has shared the record with it, and the policy here permits it. A record that the partner’s node is too old to read is held back until that node is upgraded.", "Un partenaire ne voit un document que si le marquage du document le désigne, si votre ministère l’a partagé avec lui et si la politique indiquée ici le permet. Un document que le nœud du partenaire est trop ancien pour lire est retenu jusqu’à la mise à niveau de ce nœud.";
    policies: "Policies in force", "Politiques en vigueur";
    partner: "Partner", "Partenaire";
    may_see: "May see", "Accès";
    since: "Since", "Depuis";
    by_hand: "What a policy written by hand says.", "Ce que dit une politique écrite à la main.";
    expires: "Renew the policy for {}: it expires soon", "Renouveler la politique de partage, qui expire bientôt, pour ce partenaire : {}";
} }

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Policy {
        return Ok(Vec::new());
    }
    let (language, now) = (visit.language, Timestamp::now());
    let task = |policy: Policy| {
        let ends = policy.end_time.filter(|ends| ends.duration_since(now) <= EXPIRES_SOON)?;
        Some(Task {
            text: fill(Words::of(language).expires, &[language.member(policy.party.as_str())]),
            to: format!("/partners/{}", policy.party),
            note: String::new(),
            due: Some(ends),
            banner: String::new(),
        })
    };
    let expiring = Policy::in_force(visit.node()).await?.into_iter().filter_map(task);
    Ok(expiring.chain(groups::waiting(visit).await?).collect())
}

#[derive(Template)]
#[template(path = "partners/list.html")]
struct List {
    words: &'static Words,
    partners: Table,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let in_force = Policy::in_force(visit.node()).await?;
    let in_force = try_join_all(in_force.iter().map(|policy| Policy::get(visit.node(), policy.party, 0))).await?;
    let rows = roster::others(visit).await?.into_iter().map(|party| {
        let policy = in_force.iter().find(|policy| policy.party == party);
        let since = policy.map(|policy| language.time(policy.apply_time)).unwrap_or_default();
        let may_see = match policy.map(InForce::of) {
            Some(InForce::ByHand) => words.by_hand.to_owned(),
            Some(InForce::Chosen(permission)) => permission.in_words(language),
            Some(InForce::Nothing) | None => Permission::nothing(party).in_words(language),
        };
        vec![Cell::link(language.member(party.as_str()), format!("/partners/{party}")), may_see.into(), since.into()]
    });
    let columns = [words.partner, words.may_see, words.since];
    let partners = Table::new(language, words.policies, &columns, rows.collect());
    PageContent::new(words.title, HighestMarking::default(), &List { words, partners })
}
