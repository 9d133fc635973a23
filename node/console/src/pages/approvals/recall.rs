//! What the approver of a recall or an erasure must know: who holds copies, and the reason.

use comity_core::action::{Action, RecallAction};
use comity_core::approval::Details;

use crate::language::Language;
use crate::parts::{Cell, Fact};
use crate::remainder;
use crate::texts::texts;

texts! { struct Words {
    dossiers: "Authorities that you must inform yourselves: it is in a dossier for them", "Autorités à informer vous-mêmes : il figure dans un dossier qui leur est destiné";
    parties: "Partners that have received it", "Partenaires qui l’ont reçu";
    reason: "Reason for the recall", "Motif du rappel";
    at_home: "It stays within your ministry. Partners are told only the record’s number.", "Il reste interne à votre ministère. Les partenaires ne reçoivent que le numéro du document.";
    recall: "About this recall", "À propos de ce rappel";
    erasure: "About this erasure", "À propos de cet effacement";
} }

/// The heading above [`facts`].
pub(super) fn heading(language: Language, details: Option<&Details>) -> &'static str {
    let is_erasure = details.is_some_and(|it| matches!(it.action, Action::Recall(RecallAction::Erase(_))));
    if is_erasure { Words::of(language).erasure } else { Words::of(language).recall }
}

/// Empty for any other action.
pub(super) fn facts(language: Language, details: &Details) -> Vec<Fact> {
    let words = Words::of(language);
    let reason = match &details.action {
        Action::Recall(RecallAction::Recall { recall, .. }) => &recall.reason,
        Action::Recall(RecallAction::RecallLost { reason, .. }) => reason,
        Action::Recall(RecallAction::Erase(erasure)) => {
            let words = remainder::Words::of(language);
            let facts = [
                Fact::several(words.reason, [&erasure.reason]),
                Fact::several(words.overruled, erasure.overruled.iter().map(|party| language.member(party.as_str()))),
                Fact::several(words.remains, details.remains.iter().map(|it| language.remainder(it))),
            ];
            return facts.into_iter().flatten().collect();
        }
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
