//! The entries that still name the subject of an annulled one. Their proposer has a task.

use comity_client::answer::Entry;

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    warning: "This text still names the subject of an annulled entry ({}), in a link or in prose. Its proposer should propose an amendment, or record a review if somebody else is meant.", "Ce texte nomme encore la personne ou l’entité d’une inscription annulée ({}), dans un lien ou dans une phrase. L’État qui l’a proposé doit proposer une modification, ou consigner un réexamen s’il s’agit de quelqu’un d’autre.";
} }

pub(super) fn warning(language: Language, entry: &Entry) -> Option<String> {
    let annulled: Vec<String> = entry.names_annulled.iter().map(ToString::to_string).collect();
    (!annulled.is_empty()).then(|| fill(Words::of(language).warning, &[&annulled.join(", ")]))
}
