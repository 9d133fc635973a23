//! A gap and its id, which stays the same.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use crate::list::{EntryId, MeasureId};
use crate::members::member::MemberId;
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::revision::Revision;
use crate::records::record::CROCKFORD;
use crate::subjects::subject::SourceRecord;
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Gap {
    pub kind: GapKind,
    /// The entry that lacks something. `None` if there never was one, or if the gap is about a member.
    pub entry: Option<EntryId>,
    /// The name of the subject, or the code of the member.
    pub subject: String,
    /// A description of what is missing.
    pub what: String,
    /// The records that show it.
    pub records: Vec<SourceRecord>,
    /// The members whose lists or measures it is about.
    pub members: BTreeSet<MemberId>,
    /// The ids that the gap can have had. A subject without an entry has one for each of its records, including those
    /// that left their lists.
    pub known_as: BTreeSet<GapId>,
    /// The id stays the same as long as the gap is about the same thing.
    pub id: GapId,
    /// The detail that is missing, withdrawn or new, as a code.
    pub detail: Option<MissingDetail>,
    /// What closes it, where that differs within its kind. Without one, a person must look at it.
    pub remedy: Option<Remedy>,
    /// How a drafted amendment closes it, or a part of it.
    pub revision: Revision,
    /// The day on which a list removed or moved the subject, or the later one on which a measure can end.
    pub since: Option<PartialDate>,
    /// When its cause was imported, if that is known. An earlier dismissal was about something else.
    pub caused: Option<Timestamp>,
    /// What a list has changed, without the record and the measure. Gaps of equal changes have the same.
    pub change: Option<String>,
    /// Whether it is about an entry's text, or a record that has left. Its proposer then has the task, too.
    pub concerns_proposer: bool,
}

crate::words! {
    /// What closes a gap.
    pub enum Remedy {
        /// A drafted amendment removes the detail.
        Remove = "remove",
        /// A drafted amendment adds or drops posts.
        Amend = "amend",
        /// A drafted amendment changes remarks or reasons. Those can end the grounds, so only the gap's id drafts it.
        ReadFirst = "read_first",
        /// The member ends its only measure.
        EndMeasures = "end_measures",
        /// Only a part of the list was imported, so the subject may still be on it.
        ImportWhole = "import_whole",
        /// Any member reviews the entry, or the members delist it.
        Review = "review",
        /// Closing it would undo a decision, so only its id drafts it. Otherwise a person dismisses it.
        Reconsider = "reconsider",
        /// The entry or the record is off its list, so a member can only end its measure or keep it.
        CheckMeasures = "check_measures",
    }
}

impl Gap {
    /// A gap of an entry that names no record and no member.
    pub(super) fn of_entry(kind: GapKind, id: GapId, entry: &EntryId, subject: &str, what: String) -> Self {
        Self {
            kind,
            entry: Some(entry.clone()),
            subject: subject.to_owned(),
            what,
            records: Vec::new(),
            members: BTreeSet::new(),
            known_as: BTreeSet::new(),
            id,
            detail: None,
            remedy: None,
            revision: Revision::default(),
            since: None,
            caused: None,
            change: None,
            concerns_proposer: matches!(
                kind,
                GapKind::MissingDetail
                    | GapKind::WithdrawnDetail
                    | GapKind::NewAtSource
                    | GapKind::ChangedAtSource
                    | GapKind::DelistedAtSource
            ),
        }
    }

    /// Whether the gap is one of these. For a subject without an entry, any of its records counts. So a decision about the gap stays
    /// valid when more records are found to be the same subject.
    pub fn is_among(&self, ids: &BTreeSet<GapId>) -> bool {
        ids.contains(&self.id) || !self.known_as.is_disjoint(ids)
    }
}

crate::words! {
    /// The kinds of gaps, in the order of a report.
    #[derive(serde::Deserialize)]
    pub enum GapKind {
        /// A sanctioned subject is in scope, and there is no entry for it.
        MissingEntry = "missing_entry",
        /// A member sanctions the subject of an entry, but no measure by this member is in force on the entry.
        MissingMeasure = "missing_measure",
        /// A source has a detail about the subject of an entry that its text lacks.
        MissingDetail = "missing_detail",
        /// An authority removed the subject of an entry from its list. But the member's measure is still in force, or the entry is now
        /// without that list.
        DelistedAtSource = "delisted_at_source",
        /// A member has neither proposed an entry nor attached a measure.
        NoContribution = "no_contribution",
        /// An entry must be reviewed.
        ReviewDue = "review_due",
        /// An entry names records that a person has decided to be two subjects.
        MixedEntry = "mixed_entry",
        /// A person's decision would make one subject of two entries, so it joins nothing.
        IgnoredMatch = "ignored_match",
        /// Two entries seem to be about one subject.
        DuplicateEntry = "duplicate_entry",
        /// A sanctioned subject is in scope, and the members have delisted its entry.
        DelistedBefore = "delisted_before",
        /// An entry has a detail that a source had, and has removed or corrected.
        WithdrawnDetail = "withdrawn_detail",
        /// A source has a new post, remark, reason or link about the subject of an entry.
        NewAtSource = "new_at_source",
        /// A member's measure is under a programme from which its list has moved the subject.
        MovedProgramme = "moved_programme",
        /// All measures on an entry have ended.
        NoMeasureLeft = "no_measure_left",
        /// This member's measures have another act, first day or sanctions than its list states.
        DifferingMeasure = "differing_measure",
        /// A record has changed, or differs from the entry, in a way that no other gap shows.
        ChangedAtSource = "changed_at_source",
    }
}

/// `G-` and eight digits of Crockford's base 32, computed from a hash of what the gap is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GapId([u8; Self::DIGITS]);

impl GapId {
    const DIGITS: usize = 8;

    /// `about` are the parts that distinguish the gap from others of its kind.
    pub(super) fn of(kind: GapKind, about: &[&str]) -> Self {
        let mut named = kind.as_str().to_owned();
        for part in about {
            // The lengths ensure that `ab`, `c` and `a`, `bc` give different ids.
            named.push_str(&format!("\n{} {part}", part.len()));
        }
        let bits =
            crate::sha256(named.as_bytes()).iter().take(5).fold(0_u64, |bits, byte| (bits << 8) | u64::from(*byte));
        let mut digits = [b'0'; Self::DIGITS];
        for (i, digit) in digits.iter_mut().rev().enumerate() {
            *digit = CROCKFORD.get((bits >> (5 * i)) as usize & 31).copied().unwrap_or(b'0');
        }
        Self(digits)
    }

    /// The id for a member's missing measure on an entry.
    pub fn of_measure(entry: &EntryId, member: MemberId) -> Self {
        Self::of(GapKind::MissingMeasure, &[&entry.to_string(), member.as_str()])
    }

    /// The id for a measure of this member that differs from its list.
    pub fn of_differing(entry: &EntryId, measure: &MeasureId) -> Self {
        Self::of(GapKind::DifferingMeasure, &[&entry.to_string(), measure.as_str()])
    }

    /// The id for a subject without an entry.
    pub fn of_subject(record: &SourceRecord) -> Self {
        Self::of(GapKind::MissingEntry, &[&record.to_string()])
    }
}

impl fmt::Display for GapId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&format!("G-{}", self.0.iter().copied().map(char::from).collect::<String>()))
    }
}

/// A text is not the id of a gap.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a gap such as G-8K3M9QXT")]
pub struct InvalidGapId;

impl FromStr for GapId {
    type Err = InvalidGapId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let digits = text.strip_prefix("G-").ok_or(InvalidGapId)?.as_bytes();
        let digits: [u8; Self::DIGITS] = digits.try_into().map_err(|_| InvalidGapId)?;
        if digits.iter().all(|digit| CROCKFORD.contains(digit)) { Ok(Self(digits)) } else { Err(InvalidGapId) }
    }
}
