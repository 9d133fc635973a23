//! One partner: what it may see, in a sentence; what the policy blocks; what it sees now; and since when.

use askama::Template;
use comity_client::answer::Simulation;
use comity_core::{MemberId, Role};

use super::blocked::Blocked;
use super::describe::{record, sees};
use super::policy::PartnerPolicy;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Fact, Listing, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "What {} may see", "Politique de partage pour {}";
    change: "Change the policy", "Modifier la politique";
    replace: "Replace the policy", "Remplacer la politique";
    blocked: "The messages below were approved, but this policy is blocking them. They will be sent as soon as a policy allows it. If one should not be sent, ask an operator to withdraw it.", "Les messages ci-dessous ont été approuvés, mais cette politique les bloque. Ils seront transmis dès qu’une politique le permettra. Si l’un d’eux ne doit pas l’être, demandez à un opérateur de le retirer.";
    sees_now: "Records that this partner can see now", "Documents auxquels ce partenaire a actuellement accès";
    sees_nothing: "At present this partner can see none of your ministry’s records.", "Ce partenaire n’a actuellement accès à aucun document de votre ministère.";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    sees: "Visible to the partner", "Visible par le partenaire";
    more: "Further records not listed here: {}.", "Autres documents non affichés ici : {}.";
    since: "In force since", "En vigueur depuis le";
    author: "Requested by", "Demandée par";
    approver: "Approved by", "Approuvée par";
    policy: "Text of the policy", "Texte de la politique";
} }

#[derive(Template)]
#[template(path = "partners/show.html")]
struct One {
    words: &'static Words,
    sentence: String,
    /// The text and address of the button for a policy officer.
    change: Option<(&'static str, String)>,
    is_by_hand: bool,
    blocked: Option<Listing>,
    text: String,
    about: Vec<Fact>,
    sees: Option<Sees>,
}

/// The records that a partner sees now.
struct Sees {
    /// `None` if none can be listed.
    records: Option<Listing>,
    /// How many are not listed, or that there are none at all.
    note: String,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let current = PartnerPolicy::of(visit).await?;
    let (party, is_officer) = (current.party, visit.person.role == Role::Policy);
    let is_by_hand = current.kind.chosen().is_none();
    let blocked = Blocked::to(visit, party).await?;
    let (sees, marking) = match is_officer {
        true => sees_now(visit, party).await.map(|(sees, marking)| (Some(sees), marking))?,
        false => (None, HighestMarking::default()),
    };
    let about = current.policy.as_ref().map(|policy| {
        vec![
            Fact::new(words.since, language.time(policy.apply_time)),
            Fact::new(words.author, visit.colleague(&policy.author.to_string())),
            Fact::new(words.approver, visit.colleague(&policy.approver.to_string())),
        ]
    });
    let change = if is_by_hand { words.replace } else { words.change };
    let page = One {
        words,
        sentence: current.kind.in_words(language, Some(party)),
        is_by_hand,
        change: is_officer.then(|| (change, format!("/partners/{party}/change"))),
        blocked: blocked.listing(visit),
        about: about.unwrap_or_default(),
        text: current.policy.map(|policy| policy.text).unwrap_or_default(),
        sees,
    };
    PageContent::new(fill(words.title, &[&language.the(party.as_str())]), marking.and(&blocked.marking()), &page)?
        .status(current.kind.tag(language))
        .with_undecided(visit, &format!("policy/{party}"))
        .await
}

/// Asks the node what the partner would lose without a policy. That is everything that it sees now.
async fn sees_now(visit: &Visit, party: MemberId) -> Result<(Sees, HighestMarking), Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let Simulation { changes, unnamed, .. } = Simulation::get(visit.node(), party, String::new()).await?;
    let marking = HighestMarking::of(changes.iter().map(|change| change.banner.as_str()));
    let rows = changes.iter().map(|change| {
        let sees = sees(language, change.record, change.before);
        vec![record(language, change.record), Cell::marking(&change.banner), sees.into()]
    });
    let table = Table::new(language, words.sees_now, &[words.record, words.marking, words.sees], rows.collect());
    let note = match unnamed {
        0 if changes.is_empty() => words.sees_nothing.to_owned(),
        0 => String::new(),
        more => fill(words.more, &[&more.to_string()]),
    };
    Ok((Sees { records: (!changes.is_empty()).then(|| visit.listing(table)), note }, marking))
}
