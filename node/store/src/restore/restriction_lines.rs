//! The lines of the file `erasures` that name a restriction, so that a restore does not forget it.
//!
//! INVARIANT: a line has a kind, a time and ids. The file is not encrypted and nothing in it is ever erased, so it has
//! no text, no addressee, and no hash of them.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use comity_core::list::EntryId;
use comity_core::records::document::IntendedUse;
use comity_core::sharing::dossier::Chosen;
use comity_core::{RecordId, SpiffeId, Timestamp, VersionId};

use crate::error::StoreError;

/// The last word of each line, so that a line which a crash has cut does not count. The first word is the kind, so
/// that no part of a line reads as the id of a destroyed copy.
const LAST_WORD: &str = " noted";

/// A restriction, and when people decided on it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RestrictionLine {
    pub restriction: Restriction,
    pub at: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Restriction {
    /// Evidence has got a provider's condition.
    Condition { record: RecordId },
    /// A dossier has left the node.
    Dossier(GivenDossier),
    /// The copy of a partner's record may not be destroyed.
    Retention { record: RecordId },
    /// The copy may be destroyed again.
    RetentionEnded { record: RecordId },
    /// An approver has excluded this version of a draft from the batch with this approval.
    Excluded { record: RecordId, version: VersionId, approval: String },
    /// The version after this one has a marking that is stricter in some respect.
    MarkingRaised { record: RecordId, version: VersionId },
}

/// What the tasks of a dossier need to know of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GivenDossier {
    pub approval: String,
    pub requested: Timestamp,
    pub entry: EntryId,
    pub intended_use: IntendedUse,
    /// How many publications its proof has.
    pub list_size: u64,
    /// The entries that it names.
    pub network: BTreeSet<EntryId>,
    pub exhibits: Vec<Chosen>,
}

impl RestrictionLine {
    pub fn now(restriction: Restriction) -> Self {
        Self { restriction, at: comity_system::now() }
    }

    /// `None` for a line of another kind, and for one that a crash has cut.
    pub(crate) fn parse(line: &str) -> Option<Self> {
        let words: Vec<&str> = line.strip_suffix(LAST_WORD)?.split(' ').collect();
        let [kind, at, ids @ ..] = words.as_slice() else { return None };
        let restriction = match (*kind, ids) {
            ("condition", [record]) => Restriction::Condition { record: parsed(record)? },
            ("dossier", ids) => Restriction::Dossier(GivenDossier::parse(ids)?),
            ("retention", [record]) => Restriction::Retention { record: parsed(record)? },
            ("retention-ended", [record]) => Restriction::RetentionEnded { record: parsed(record)? },
            ("excluded", [record, version, approval]) => Restriction::Excluded {
                record: parsed(record)?,
                version: parsed(version)?,
                approval: parsed(approval)?,
            },
            ("marking-raised", [record, version]) => {
                Restriction::MarkingRaised { record: parsed(record)?, version: parsed(version)? }
            }
            _ => return None,
        };
        Some(Self { restriction, at: Timestamp::from_micros(parsed(at)?)? })
    }
}

impl fmt::Display for RestrictionLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (kind, ids) = match &self.restriction {
            Restriction::Condition { record } => ("condition", record.to_string()),
            Restriction::Dossier(dossier) => ("dossier", dossier.words().join(" ")),
            Restriction::Retention { record } => ("retention", record.to_string()),
            Restriction::RetentionEnded { record } => ("retention-ended", record.to_string()),
            Restriction::Excluded { record, version, approval } => {
                ("excluded", format!("{record} {version} {approval}"))
            }
            Restriction::MarkingRaised { record, version } => ("marking-raised", format!("{record} {version}")),
        };
        write!(f, "{kind} {} {ids}{LAST_WORD}", self.at.as_micros())
    }
}

impl GivenDossier {
    /// The word between the entries of the network and the exhibits.
    const EXHIBITS: &str = "exhibits";
    const WITH_SOURCES: &str = "sources";
    const WITHOUT_SOURCES: &str = "-";

    fn words(&self) -> Vec<String> {
        let mut words = vec![
            self.approval.clone(),
            self.requested.as_micros().to_string(),
            self.entry.to_string(),
            self.intended_use.as_str().to_owned(),
            self.list_size.to_string(),
        ];
        words.extend(self.network.iter().map(ToString::to_string));
        words.push(Self::EXHIBITS.to_owned());
        for Chosen { record, version, with_sources } in &self.exhibits {
            let sources = if *with_sources { Self::WITH_SOURCES } else { Self::WITHOUT_SOURCES };
            words.extend([record.to_string(), version.to_string(), sources.to_owned()]);
        }
        words
    }

    fn parse(words: &[&str]) -> Option<Self> {
        let [approval, requested, entry, intended_use, list_size, rest @ ..] = words else { return None };
        let mut parts = rest.split(|word| *word == Self::EXHIBITS);
        let network = parts.next()?.iter().map(|entry| parsed(entry)).collect::<Option<_>>()?;
        let (exhibits, []) = parts.next()?.as_chunks::<3>() else { return None };
        let exhibits = exhibits.iter().map(|[record, version, sources]| {
            let with_sources = *sources == Self::WITH_SOURCES;
            Some(Chosen { record: parsed(record)?, version: parsed(version)?, with_sources })
        });
        Some(Self {
            approval: parsed(approval)?,
            requested: Timestamp::from_micros(parsed(requested)?)?,
            entry: parsed(entry)?,
            intended_use: IntendedUse::ALL.into_iter().find(|it| it.as_str() == *intended_use)?,
            list_size: parsed(list_size)?,
            network,
            exhibits: exhibits.collect::<Option<_>>()?,
        })
    }
}

/// Stands for the people who decided on a lost restriction, in the rows that need an author.
///
/// # Errors
/// None, because the id is valid.
pub fn unknown_person() -> Result<SpiffeId, StoreError> {
    "spiffe://comity.invalid/operator/lost-in-a-restore".parse().map_err(|_| StoreError::Corrupt { column: "author" })
}

fn parsed<T: FromStr>(word: &str) -> Option<T> {
    word.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::is_erasures;
    use crate::restore::erasure_journal::is_whole;
    use crate::test_store::{at, record, version};

    fn one_of_each_kind() -> Vec<Restriction> {
        let dossier = GivenDossier {
            approval: "A-7K3M9Q2X".to_owned(),
            requested: at(1),
            entry: "CW-2026-0001".parse().unwrap(),
            intended_use: IntendedUse::Lead,
            list_size: 12,
            network: ["CW-2026-0002".parse().unwrap()].into(),
            exhibits: [(1, true), (2, false)]
                .map(|(n, with_sources)| Chosen { record: record("FR", n), version: version(n), with_sources })
                .to_vec(),
        };
        vec![
            Restriction::Condition { record: record("FR", 1) },
            Restriction::Dossier(GivenDossier { network: [].into(), exhibits: Vec::new(), ..dossier.clone() }),
            Restriction::Dossier(dossier),
            Restriction::Retention { record: record("DE", 1) },
            Restriction::RetentionEnded { record: record("DE", 1) },
            Restriction::Excluded { record: record("FR", 1), version: version(1), approval: "A-7K3M9Q2X".to_owned() },
            Restriction::MarkingRaised { record: record("FR", 1), version: version(1) },
        ]
    }

    #[test]
    fn a_line_reads_back_and_no_beginning_of_it_counts() {
        for restriction in one_of_each_kind() {
            let line = RestrictionLine { restriction, at: at(5) };
            let text = line.to_string();
            assert_eq!(RestrictionLine::parse(&text), Some(line));
            assert!(is_whole(&text), "{text}");
            assert!(is_erasures(&text), "{text}");
            for length in 0..text.len() {
                assert!(!is_whole(&text[..length]), "{}", &text[..length]);
            }
        }
    }
}
