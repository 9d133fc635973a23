//! All that one entry and its measures are compared with.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::consolidated_text::ConsolidatedText;
use crate::list::entry_graph::EntryGraph;
use crate::list::{Entry, Measure};
use crate::members::member::MemberId;
use crate::official::gaps::gap::Gap;
use crate::official::gaps::history::{History, RecordText};
use crate::official::gaps::pairing::Pairing;
use crate::official::gaps::removed::RemovedDetails;
use crate::records::proposal::PublicPart;
use crate::subjects::subject::{Slug, SourceRecord, Subject};
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// An entry that is listed, or that has a measure in force, and what it is compared with.
#[derive(Debug, Clone, Copy)]
pub struct EntrySources<'a> {
    pub entry: &'a Entry,
    pub part: &'a ConsolidatedText,
    /// When the text that listed it was drafted, or else tabled. What a list said later may be missing from it.
    pub tabled: Timestamp,
    /// The text that listed the entry. `None` if it is erased.
    pub first_text: Option<&'a PublicPart>,
    /// The records that its text cites, and those of the entries that were merged into it.
    pub cited: &'a [SourceRecord],
    /// The adopted texts of the entry, and of those that were merged into it. It may be empty if this node has drafted
    /// none of them.
    pub voted: &'a [VotedText],
    /// The history of each official record about the entry's subject.
    pub histories: &'a [History],
    /// The histories of the records that the entry's text names, and that are not about its subject.
    pub strangers: &'a [History],
    /// The results of [`Survey::measures_of`](crate::official::gaps::Survey::measures_of) that are about this entry, of any
    /// member.
    pub bases: &'a [&'a Gap],
    pub removed: &'a RemovedDetails,
    /// As in [`Survey`](crate::official::gaps::Survey).
    pub whose: &'a BTreeMap<Slug, MemberId>,
    /// As in [`Survey`](crate::official::gaps::Survey).
    pub whole: &'a BTreeMap<Slug, PartialDate>,
    /// The lists whose last import could not read everything.
    pub unread: &'a BTreeSet<Slug>,
    /// The lists that mark weak aliases.
    pub marking_weak: &'a BTreeSet<Slug>,
    /// The lists whose notes may have a column that is not the authority's.
    pub with_foreign_notes: &'a BTreeSet<Slug>,
    pub network: &'a EntryGraph,
    /// The member whose node compares. Only it can tell whether it has worded a measure otherwise on purpose.
    pub own: MemberId,
    pub now: Timestamp,
}

/// A text that the members have adopted.
#[derive(Debug, Clone)]
pub struct VotedText {
    pub subject: Subject,
    /// The subject in the text that this one amended.
    pub before: Option<Subject>,
    /// When this node drafted it. `None` for another member's text, and if the text before it is erased.
    pub drafted: Option<Timestamp>,
}

impl<'a> EntrySources<'a> {
    /// The measures of a basis that are not over, with their records.
    pub(super) fn pairing(&self, basis: &Gap) -> Pairing<'a> {
        let own = self.entry.unended().filter(|it| basis.members.contains(&it.member)).map(|it| &it.measure);
        let measures: Vec<&Measure> = own.filter(|measure| !measure.standing(None, self.now).is_over()).collect();
        Pairing::of(&measures, &basis.records, self.histories)
    }

    /// What this node has seen of a record, whichever subject it is about.
    pub(super) fn history_of(&self, record: &SourceRecord) -> Option<&'a History> {
        self.histories.iter().chain(self.strangers).find(|history| history.is_of(record))
    }

    /// Whether the text that listed the entry cited a record. If that text is erased, the present one stands in.
    pub(super) fn was_cited_at_tabling(&self, history: &History) -> bool {
        self.first_text.unwrap_or(self.part).subject.source_records.iter().any(|record| history.is_of(record))
    }

    /// What the members had before them of a record when they listed the entry, if this node knows that.
    pub(super) fn text_at_tabling<'h>(&self, history: &'h History) -> Option<&'h RecordText> {
        Some(history.at(self.tabled)).filter(|text| text.imported <= self.tabled && self.was_cited_at_tabling(history))
    }

    /// Whether all notes of a record are its authority's words.
    pub(super) fn has_official_notes(&self, history: &History) -> bool {
        !self.with_foreign_notes.contains(&history.record().list)
    }

    /// The entry's records that this node lacks or has not read in full, each after a semicolon. Empty if there are none.
    pub(super) fn unknown_in_words(&self) -> String {
        let cited = self.part.subject.source_records.iter().filter(|record| record.entry().is_none());
        let unknown = cited.filter(|record| !self.histories.iter().any(|history| history.is_of(record)));
        let lacking: String = unknown.map(|record| format!("; this node lacks {record}")).collect();
        lacking + &self.unread_in_words()
    }

    /// Like [`Self::unknown_in_words`], but only for the lists that were not read in full.
    pub(super) fn unread_in_words(&self) -> String {
        let unread = self.unread.iter().filter(|list| self.histories.iter().any(|it| it.record().list == **list));
        unread.map(|list| format!("; {list} was not read in full")).collect()
    }

    /// The members whose lists have these records.
    pub(super) fn members_of(&self, records: &[SourceRecord]) -> BTreeSet<MemberId> {
        records.iter().filter_map(|record| self.whose.get(&record.list)).copied().collect()
    }
}
