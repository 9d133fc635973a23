//! Says why the node's answer about a ballot or a publication cannot be trusted.

use comity_client::answer::{InvalidPublication, WrongBallot};
use comity_client::{InvalidTabled, NotTabled};

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    other_description: "the node’s description of the ballot does not match its id", "la description du scrutin par le nœud ne correspond pas à son identifiant";
    other_ballot: "the node returned another ballot, {}", "le nœud a renvoyé un autre scrutin, {}";
    not_sent: "the node did not send what was tabled", "le nœud n’a pas envoyé ce qui a été déposé";
    other_motion: "what the node sent as tabled does not match the ballot’s id", "ce que le nœud présente comme déposé ne correspond pas à l’identifiant du scrutin";
    unreadable_motion: "this version cannot read the motion that was tabled", "cette version ne peut pas lire la motion déposée";
    other_federation: "the ballot was tabled in another coalition, {}", "le scrutin a été déposé dans une autre coalition, {}";
    other_text: "the text that the node shows is not the one that was tabled", "le texte que le nœud présente n’est pas celui qui a été déposé";
    invalid_text: "the text that was tabled is invalid, or this version cannot read it", "le texte déposé n’est pas valide, ou cette version ne peut pas le lire";
    missing_text: "the text of the ballot was erased or has not arrived", "le texte du scrutin a été effacé ou n’est pas encore arrivé";
    invalid_publication: "this version cannot read publication {}", "cette version ne peut pas lire la publication {}";
} }

pub(crate) fn wrong_ballot(language: Language, error: &WrongBallot) -> String {
    let words = Words::of(language);
    match error {
        WrongBallot::Tabled(error) => invalid_tabled(language, error),
        WrongBallot::OtherThing { .. } => words.other_description.to_owned(),
        WrongBallot::OtherBallot { found, .. } => fill(words.other_ballot, &[&found.to_string()]),
    }
}

pub(crate) fn invalid_tabled(language: Language, error: &InvalidTabled) -> String {
    let words = Words::of(language);
    match &error.problem {
        NotTabled::NotSent => words.not_sent.to_owned(),
        NotTabled::OtherBallot => words.other_motion.to_owned(),
        NotTabled::Malformed(_) => words.unreadable_motion.to_owned(),
        NotTabled::OtherFederation(federation) => fill(words.other_federation, &[&federation.to_string()]),
        NotTabled::Salt | NotTabled::OtherText => words.other_text.to_owned(),
        NotTabled::Text(_) => words.invalid_text.to_owned(),
    }
}

pub(crate) fn missing_text(language: Language) -> String {
    Words::of(language).missing_text.to_owned()
}

pub(crate) fn invalid_publication(language: Language, error: &InvalidPublication) -> String {
    fill(Words::of(language).invalid_publication, &[&error.leaf.to_string()])
}
