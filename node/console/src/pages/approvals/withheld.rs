//! Says beside each part of a record who does not get it, so that the approver of a share need not work that out.

use comity_client::Coded;
use comity_core::approvals::approval::{CautionCode, RecordDetails};
use comity_core::sharing::release;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::{MemberId, RecordId};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Fact;

texts! { struct Words {
    not_sent: "Stays behind: not sent {}.", "Reste chez vous : pas de transmission {}.";
    not_yet: "Stays behind for now: not sent {}. A rule of the policy will end: see the warning at the top.",
        "Reste chez vous pour l’instant : pas de transmission {}. Une règle de la politique prendra fin : voir \
        l’avertissement en haut de la page.";
    never_sent: "Stays behind: this is never sent to a partner.", "Reste chez vous : jamais transmis à un partenaire.";
} }

/// The fields of incidents and evidence that only `read_sources` releases.
const SOURCES: [&str; 6] = ["sources", "holder", "sha256", "bytes", "collected", "custody"];
/// Where the material of evidence is kept.
const LOCATOR: &str = "locator";

/// What the parties of an approval get.
#[derive(Clone, Copy, Default)]
pub(super) struct SentToParties<'a> {
    pub(super) reaches: &'a [ReleasePreview],
    /// The approval's cautions, which say who gets more when a rule ends.
    pub(super) cautions: &'a [Coded<CautionCode>],
}

impl SentToParties<'_> {
    /// Empty if all its parties get the sources of this record.
    pub(super) fn note_on_sources(self, language: Language, record: RecordId) -> String {
        let words = Words::of(language);
        // A party whose node is too old may get them after its upgrade.
        let reached = self.reaches.iter().filter(|reached| reached.record == record && !reached.is_held_back());
        let without = reached.filter(|reached| reached.sees != Some(release::ReleaseLevel::ReadSources));
        let (later, never): (Vec<&ReleasePreview>, _) =
            without.partition(|reached| self.gets_more_later(reached.party));
        let mut sentences = Vec::new();
        for (sentence, reached) in [(words.not_sent, never), (words.not_yet, later)] {
            if !reached.is_empty() {
                sentences.push(fill(sentence, &[&language.to_states(reached.iter().map(|it| it.party.as_str()))]));
            }
        }
        sentences.join(" ")
    }

    fn gets_more_later(self, party: MemberId) -> bool {
        self.cautions.iter().any(|caution| {
            matches!(&caution.code, Some(CautionCode::TakesEffectLater { parties, at: Some(_), gained: 1.., .. })
                if parties.contains(&party))
        })
    }
}

/// Adds the note to a fact of `facts_of`.
pub(super) fn with_withheld_note(
    language: Language,
    sent: SentToParties<'_>,
    record: &RecordDetails,
    mut fact: Fact,
) -> Fact {
    let note = match fact.field_names().first().map(String::as_str) {
        Some(LOCATOR) if !sent.reaches.is_empty() => Words::of(language).never_sent.to_owned(),
        Some(field) if SOURCES.contains(&field) => sent.note_on_sources(language, record.id),
        _ => return fact,
    };
    if let Some(value) = fact.values.last_mut() {
        value.note = note;
    }
    fact
}
