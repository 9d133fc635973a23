//! Which tier a national classification corresponds to. The table is data, with dates.
//!
//! A national classification can raise the tier of a record, and never lowers it.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::marking::{Marking, Tier};
use crate::values::canonical;
use crate::values::timestamp::Timestamp;
use crate::values::violation::{FieldProblem, Violations};

/// The meaning of one country's classification, and the period in which it was used.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Equivalence {
    pub country: MemberId,
    /// As written on documents.
    pub wording: String,
    /// The tier that it corresponds to.
    pub tier: Tier,
    /// The time from which it was used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Timestamp>,
    /// The time until which it was used. Records from before that time keep its meaning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
    /// The legal act that defines it.
    pub source: String,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    format: String,
    equivalences: Vec<Equivalence>,
}

/// The table of national classifications.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Equivalences {
    lines: Vec<(String, Equivalence)>,
    sha256: [u8; 32],
}

impl Equivalences {
    pub const FORMAT: &str = "comity-equivalences/1";
    /// The largest table, in bytes of JSON.
    pub const MAX_BYTES: usize = 1024 * 1024;

    /// The table in this software.
    pub const BUILT_IN: &str = include_str!("../../../data/equivalences.json");

    /// Reads and checks a table.
    ///
    /// # Errors
    /// Every line that is wrong.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(Violations::one(
                "document",
                FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES },
            ));
        }
        let document: Document = canonical::from_slice(bytes)?;
        let mut violations = Violations::default();
        if document.format != Self::FORMAT {
            violations.push("format", FieldProblem::invalid(format!("expected {}", Self::FORMAT)));
        }
        let mut lines = Vec::with_capacity(document.equivalences.len());
        for (i, line) in document.equivalences.into_iter().enumerate() {
            let wording = normalize(&line.wording);
            if wording.is_empty() || line.wording.chars().count() > Marking::NATIONAL_MAX_CHARS {
                violations.push(
                    format!("equivalences[{i}].wording"),
                    FieldProblem::invalid(format!("expected 1 to {} characters", Marking::NATIONAL_MAX_CHARS)),
                );
            }
            if line.from.zip(line.until).is_some_and(|(from, until)| from >= until) {
                violations
                    .push(format!("equivalences[{i}].until"), FieldProblem::invalid("expected later than `from`"));
            }
            lines.push((wording, line));
        }
        violations.into_result()?;
        Ok(Self { lines, sha256: crate::sha256(bytes) })
    }

    /// The digest of the table. Decisions that were made with another table do not count any more.
    pub fn sha256(&self) -> [u8; 32] {
        self.sha256
    }

    /// The tier that a record is treated as: its own, or the higher one of its national classification when it was written.
    pub fn tier(&self, originator: MemberId, marking: &Marking, written: Timestamp) -> Tier {
        let meant = marking.national.as_ref().and_then(|wording| self.find(originator, wording, written));
        marking.tier.max(meant.map_or(Tier::Public, |line| line.tier))
    }

    /// Whether [`Self::tier`] is the same for all records with this marking that were written in a period.
    pub fn has_one_tier(&self, originator: MemberId, marking: &Marking, written: &RangeInclusive<Timestamp>) -> bool {
        let at_first = self.tier(originator, marking, *written.start());
        let lines = self.lines.iter().map(|(_, line)| line).filter(|line| line.country == originator);
        let mut changes = lines.flat_map(|line| [line.from, line.until]).flatten().filter(|at| written.contains(at));
        changes.all(|at| self.tier(originator, marking, at) == at_first)
    }

    /// The line for a classification. Of several that it begins with, the longest counts. Of several periods, the one that includes
    /// `written` counts, or else the last one before.
    pub fn find(&self, country: MemberId, wording: &str, written: Timestamp) -> Option<&Equivalence> {
        let wording = normalize(wording);
        let fits = |line: &str| {
            let rest = wording.strip_prefix(line)?;
            (!rest.starts_with(char::is_alphanumeric)).then_some(())
        };
        let begun = |line: &Equivalence| line.from.is_none_or(|from| from <= written);
        let ended = |line: &Equivalence| line.until.filter(|until| *until <= written);
        self.lines
            .iter()
            .filter(|(text, line)| line.country == country && begun(line) && fits(text).is_some())
            .max_by_key(|(text, line)| (text.len(), ended(line).is_none(), ended(line), line.tier))
            .map(|(_, line)| line)
    }
}

/// In capitals, with single spaces and without accents.
fn normalize(wording: &str) -> String {
    let plain = wording.chars().map(|c| match c {
        'À' | 'Á' | 'Â' | 'Ã' | 'Å' | 'à' | 'á' | 'â' | 'ã' | 'å' => 'A',
        'Ç' | 'ç' => 'C',
        'È' | 'É' | 'Ê' | 'Ë' | 'è' | 'é' | 'ê' | 'ë' => 'E',
        'Ì' | 'Í' | 'Î' | 'Ï' | 'ì' | 'í' | 'î' | 'ï' => 'I',
        'Ò' | 'Ó' | 'Ô' | 'Õ' | 'ò' | 'ó' | 'ô' | 'õ' => 'O',
        'Ù' | 'Ú' | 'Û' | 'ù' | 'ú' | 'û' => 'U',
        '-' | '_' | '\u{2010}'..='\u{2015}' => ' ',
        other => other,
    });
    let upper: String = plain.flat_map(char::to_uppercase).collect();
    upper.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    fn tier(country: &str, tier: Tier, wording: &str, written: &str) -> Tier {
        let table = Equivalences::from_json(Equivalences::BUILT_IN.as_bytes()).unwrap();
        let marking = Marking { national: Some(wording.to_owned()), ..Marking::originator_only(tier) };
        table.tier(country.parse().unwrap(), &marking, at(written))
    }

    #[test]
    fn a_national_classification_raises_the_tier_and_never_lowers_it() {
        let now = "2026-11-24T00:00:00Z";
        assert_eq!(tier("FR", Tier::Official, "Très secret", now), Tier::TopSecret);
        assert_eq!(tier("FR", Tier::Official, "SECRET – SPÉCIAL FRANCE", now), Tier::Secret);
        assert_eq!(tier("DE", Tier::Public, "VS-NfD", now), Tier::Restricted);
        assert_eq!(tier("DE", Tier::Public, "streng geheim", now), Tier::TopSecret);
        assert_eq!(tier("FR", Tier::TopSecret, "Diffusion restreinte", now), Tier::TopSecret);
        // No effect: another country's classification, an unknown one, and a word that only begins like one.
        assert_eq!(tier("FR", Tier::Official, "GEHEIM", now), Tier::Official);
        assert_eq!(tier("FR", Tier::Official, "POUR MEMOIRE", now), Tier::Official);
        assert_eq!(tier("DE", Tier::Official, "GEHEIMNIS", now), Tier::Official);
    }

    #[test]
    fn a_national_classification_keeps_the_meaning_of_its_time() {
        // France ended `confidentiel défense` on 1 July 2021 and changed the meaning of `secret` on that day.
        assert_eq!(tier("FR", Tier::Public, "CONFIDENTIEL DÉFENSE", "2019-01-01T00:00:00Z"), Tier::Confidential);
        assert_eq!(tier("FR", Tier::Public, "CONFIDENTIEL DÉFENSE", "2026-01-01T00:00:00Z"), Tier::Confidential);
        assert_eq!(tier("FR", Tier::Public, "SECRET DÉFENSE", "2019-01-01T00:00:00Z"), Tier::Secret);
        let table = Equivalences::from_json(Equivalences::BUILT_IN.as_bytes()).unwrap();
        let line = |when| table.find("GB".parse().unwrap(), "Confidential", at(when)).map(|line| line.tier);
        assert_eq!(line("2010-01-01T00:00:00Z"), Some(Tier::Confidential));
        assert_eq!(line("2026-01-01T00:00:00Z"), Some(Tier::Confidential));
    }

    #[test]
    fn a_period_has_one_tier_unless_the_wording_changes_its_meaning_within_it() {
        let table = Equivalences::from_json(Equivalences::BUILT_IN.as_bytes()).unwrap();
        let marking = Marking { national: Some("SECRET".to_owned()), ..Marking::originator_only(Tier::Public) };
        let since =
            |from| table.has_one_tier("FR".parse().unwrap(), &marking, &(at(from)..=at("2026-01-01T00:00:00Z")));
        assert!(since("2022-01-01T00:00:00Z"));
        assert!(!since("2019-01-01T00:00:00Z"));
    }

    #[test]
    fn a_table_is_checked() {
        for (text, field) in [
            (r#"{"format":"comity-equivalences/2","equivalences":[]}"#, "format"),
            (
                r#"{"format":"comity-equivalences/1","equivalences":[{"country":"FR","wording":" ","tier":"secret","source":"s"}]}"#,
                "wording",
            ),
            (
                r#"{"format":"comity-equivalences/1","equivalences":[{"country":"FR","wording":"A","tier":"secret","source":"s","colour":"red"}]}"#,
                "colour",
            ),
            (
                r#"{"format":"comity-equivalences/1","equivalences":[{"country":"FR","wording":"A","tier":"secret","source":"s","from":"2020-01-01T00:00:00Z","until":"2020-01-01T00:00:00Z"}]}"#,
                "until",
            ),
        ] {
            let refused = Equivalences::from_json(text.as_bytes()).unwrap_err();
            assert!(refused.to_string().contains(field), "{refused}");
        }
    }
}
