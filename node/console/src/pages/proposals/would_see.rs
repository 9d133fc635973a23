//! What a partner would see of a record if it were shared, in one sentence.

use comity_client::Coded;
use comity_client::answer::{AccessLevel, ReleasePreview};
use comity_core::RecordKind;
use comity_core::approvals::approval::CautionCode;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::pages::approvals::cautions;

texts! { struct Words {
    discover: "Would see that it exists, and its marking.", "Verrait son existence et son marquage.";
    read: "Would see the text, without its sources.", "Verrait le texte, sans ses sources.";
    read_sources: "Would see the text with its sources.", "Verrait le texte avec ses sources.";
    read_assessment: "Would see the text with your assessment, without your sources.",
        "Verrait le texte avec votre évaluation, sans vos sources.";
    read_all: "Would see the text with your assessment and your sources.",
        "Verrait le texte avec votre évaluation et vos sources.";
    nothing: "Would see nothing. {}", "Ne verrait rien. {}";
    unknown: "Would see a part that this version of the console cannot describe.",
        "Verrait une partie que cette version de la console ne sait pas décrire.";
    read_evidence: "Would see the description, the grades and the entries that it concerns, but not who holds the \
        material.",
        "Verrait la description, la cotation et les inscriptions concernées, mais pas le détenteur de la pièce.";
    read_evidence_sources: "Would see the description, the grades, the entries that it concerns, who collected and \
        holds the material, and its fingerprint.",
        "Verrait la description, la cotation, les inscriptions concernées, qui a recueilli et détient la pièce, et son \
        empreinte.";
} }

pub(super) fn would_see(language: Language, reached: &ReleasePreview, has_assessment: bool) -> String {
    let (words, is_evidence) = (Words::of(language), reached.record.kind() == RecordKind::Evidence);
    match reached.sees {
        AccessLevel::Nothing => {
            let why = reached.obstacle.as_ref().map(|obstacle| language.obstacle(obstacle));
            fill(words.nothing, &[&why.unwrap_or_default()])
        }
        AccessLevel::Discover => words.discover.to_owned(),
        AccessLevel::Read if is_evidence => words.read_evidence.to_owned(),
        AccessLevel::Read if has_assessment => words.read_assessment.to_owned(),
        AccessLevel::Read => words.read.to_owned(),
        AccessLevel::ReadSources if is_evidence => words.read_evidence_sources.to_owned(),
        AccessLevel::ReadSources if has_assessment => words.read_all.to_owned(),
        AccessLevel::ReadSources => words.read_sources.to_owned(),
        AccessLevel::Unknown => words.unknown.to_owned(),
    }
}

/// A sentence for the terms and for the last copy that a share would replace, of one record and one partner.
pub(super) fn would_replace(
    language: Language,
    reached: &ReleasePreview,
    cautions: &[Coded<CautionCode>],
) -> Vec<String> {
    let is_about = |caution: &&Coded<CautionCode>| match caution.code {
        Some(CautionCode::ReplacesTerms { record, party, .. } | CautionCode::LastCopy { record, party, .. }) => {
            record == reached.record && party == reached.party
        }
        _ => false,
    };
    let found: Vec<_> = cautions.iter().filter(is_about).cloned().collect();
    cautions::in_full(language, &found)
}
