//! The history of an entry, the newest change last, with the changes of its text.

use comity_client::answer::TextHistory;
use comity_core::list::{DecidedBy, EntryId, PublishedEvent};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Change, Table};
use crate::list::publications::publications;
use crate::list::text_change::TextChange;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "History", "Historique";
    when: "Date", "Date";
    what: "Event", "Événement";
    by: "By", "Par";
    listed: "Listed", "Inscription";
    amended: "Amended", "Modification";
    delisted: "Delisted: {}", "Radiation : {}";
    merged: "{} merged into {}", "Fusion de {} avec {}";
    measure_attached: "Measure added: {} ({})", "Ajout d’une mesure : {} ({})";
    reviewed: "Reviewed and maintained", "Réexamen et maintien";
    federation: "Change to the members or the rules", "Changement des membres ou des règles";
    members: "the states, on the proposal {}", "les États, sur proposition {}";
    measure_ended: "Measure ended with effect from {}", "Levée d’une mesure, avec effet au {}";
    changed: "What changed on {}", "Ce qui a changé le {}";
    erased: "Texts erased up to no. {}", "Effacement des textes jusqu’au nº {}";
} }

/// The history as a table, and the changes of the text.
pub(super) async fn read(context: &RequestContext, entry: &EntryId) -> Result<(Table, Vec<Change>), Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let leaves = publications(context, entry).await?;
    let mut texts = TextHistory::new(entry, &leaves);
    while let Some(merged) = texts.next_merged() {
        texts.add(&publications(context, &merged).await?);
    }
    let mut rows = Vec::new();
    let mut changes = Vec::new();
    for leaf in leaves {
        let publication = &leaf.publication;
        let at = language.day_of(Some(publication.list_time.to_jiff()));
        if let Some([old, new]) = texts.around(&leaf) {
            changes.push(TextChange::between(language, &old, &new).table(fill(words.changed, &[&at])));
        }
        let note = leaf.statement().unwrap_or_default();
        rows.push(vec![Cell::from(at), event(language, &publication.event).note(note), by(language, &publication.by)]);
    }
    Ok((Table::new(language, words.title, &[words.when, words.what, words.by], rows), changes))
}

fn event(language: Language, event: &PublishedEvent) -> Cell {
    let words = Words::of(language);
    Cell::from(match event {
        PublishedEvent::Listed { .. } => words.listed.to_owned(),
        PublishedEvent::Amended { .. } => words.amended.to_owned(),
        PublishedEvent::Delisted { ground, .. } => fill(words.delisted, &[&language.term("ground", ground.as_str())]),
        PublishedEvent::Merged { entry, into } => fill(words.merged, &[&entry.to_string(), &into.to_string()]),
        PublishedEvent::MeasureAttached { measure, .. } => {
            let imposes = measure.imposes.iter().map(|code| language.term("imposes", code.as_str()));
            fill(words.measure_attached, &[&imposes.collect::<Vec<_>>().join(", "), &measure.legal_act])
        }
        PublishedEvent::MeasureEnded { ended, .. } => fill(words.measure_ended, &[&language.date(*ended)]),
        PublishedEvent::TextsErased { count, .. } => fill(words.erased, &[&count.to_string()]),
        PublishedEvent::Reviewed { .. } => words.reviewed.to_owned(),
        // These are not about an entry, so a node does not return them here.
        PublishedEvent::Admitted { .. }
        | PublishedEvent::Suspended { .. }
        | PublishedEvent::Readmitted { .. }
        | PublishedEvent::Expelled { .. }
        | PublishedEvent::KeysReplaced { .. }
        | PublishedEvent::KeysRotated { .. }
        | PublishedEvent::KeysRevoked { .. }
        | PublishedEvent::NodeReplaced { .. }
        | PublishedEvent::ContactChanged { .. }
        | PublishedEvent::RuleChanged { .. }
        | PublishedEvent::VersionRaised { .. } => words.federation.to_owned(),
    })
}

fn by(language: Language, by: &DecidedBy) -> Cell {
    match by {
        DecidedBy::Member(consent) => Cell::from(language.member(consent.member.as_str())),
        DecidedBy::Ballot(decided) => {
            Cell::from(fill(Words::of(language).members, &[&language.of_state(decided.proposer.as_str())]))
        }
    }
}
