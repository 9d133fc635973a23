//! What the approver of a recall must know: who holds copies, and that the reason stays in the ministry.

use comity_core::action::{Action, RecallAction};
use comity_core::approval::Details;

use crate::language::Language;
use crate::parts::{Cell, Fact};
use crate::texts::texts;

texts! { struct Words {
    dossiers: "Authorities that you must inform yourselves: it is in a dossier for them", "Autorités à informer vous-mêmes : il figure dans un dossier qui leur est destiné";
    parties: "Partners that have received it", "Partenaires qui l’ont reçu";
    reason: "Reason for the recall", "Motif du rappel";
    at_home: "It stays within your ministry. Partners are told only the record’s number.", "Il reste interne à votre ministère. Les partenaires ne reçoivent que le numéro du document.";
} }

/// Empty for any other action.
pub(super) fn facts(language: Language, details: &Details) -> Vec<Fact> {
    let words = Words::of(language);
    let reason = match &details.action {
        Action::Recall(RecallAction::Recall { recall, .. }) => &recall.reason,
        Action::Recall(RecallAction::RecallLost { reason, .. }) => reason,
        _ => return Vec::new(),
    };
    let parties = Fact::several(words.parties, details.parties.iter().map(|party| language.member(party.as_str())));
    let dossiers = Fact::several(words.dossiers, details.dossiers.iter().map(ToString::to_string));
    parties
        .into_iter()
        .chain(dossiers)
        .chain([Fact::new(words.reason, Cell::from(reason).note(words.at_home))])
        .collect()
}
