//! The lists that customers are screened against.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use comity_core::list::MeasureStanding;
use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::list::export::{KnownAs, Older, PublicEntry, PublishedStatus, VerifiedList};
use comity_core::official::designation::{Designation, LostSource};
use comity_core::subjects::subject::{Slug, SourceRecord, Subject};
use comity_core::values::canonical::{self, Hex32};
use comity_core::values::edtf::PartialDate;
use comity_core::{MemberId, Timestamp};
use comity_import::text::{Encoding, UnknownEncoding};
use comity_import::{Format, Hints, ImportError, PossibleCut, Progress, TakenOut, Tally, UnknownFormat};
use comity_names::OtherBirths;
use comity_publish::ProvenList;
use serde::Serialize;

use crate::list_version::{FileTimes, ListContent, ListVersion};

#[derive(Debug, Clone)]
pub struct List {
    pub info: ListInfo,
    pub entries: Vec<(Entry, Subject)>,
}

#[derive(Debug, Clone, Serialize)]
pub struct ListInfo {
    /// `agreed`, `un-sc`, …
    pub list: String,
    /// When it was published, or last cosigned. `None` if its file does not say.
    pub date: Option<PartialDate>,
    /// For an official list without a date: when the oldest of its files was changed. No receipt has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file_time: Option<Timestamp>,
    /// For the agreed list, by [`Proof::fresh_as_of`].
    pub is_old: bool,
    #[serde(flatten)]
    pub proof: Option<Proof>,
    pub entries: usize,
    /// Those of the entries that have left the list.
    #[serde(skip)]
    pub(crate) former_entries: usize,
    /// Records that could not be read.
    pub left_out: u64,
    /// Records of kinds that are not screened, such as wallets without a holder. They are no gap.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub other_kinds: BTreeMap<&'static str, u64>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub possible_cuts: BTreeSet<PossibleCut>,
    #[serde(skip_serializing_if = "TakenOut::is_empty")]
    pub taken_out: TakenOut,
    /// If its authority closed it: when, and which list replaces it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended: Option<&'static str>,
    pub content: ListContent,
    /// What was not read of a firm's own list.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The rows of each list that it is made of, if it is a consolidated one.
    #[serde(skip)]
    sources: BTreeMap<String, u64>,
}

/// What the reader knows of the agreed list.
#[derive(Debug, Clone, Serialize)]
pub struct Proof {
    /// The name in its genesis.
    pub coalition: String,
    #[serde(skip)]
    pub(crate) cosigned: Timestamp,
    /// Until when enough known voters say that it was current. `None` if their times are in the future.
    pub fresh_as_of: Option<Timestamp>,
    #[serde(flatten)]
    pub known_as: KnownAs,
    pub older: Option<Older>,
}

/// What a hit says of a listed subject.
#[derive(Debug, Clone, Serialize)]
pub struct Entry {
    pub list: Slug,
    pub record: String,
    pub primary_name: String,
    /// Whether it has left the list.
    pub former: bool,
    pub measures: Vec<StateMeasure>,
    /// The numbers of the entries that were merged into it.
    #[serde(skip)]
    pub(crate) merged: Vec<String>,
    /// A digest of what the list says besides the indexed subject: the statement of case, or the reasons and remarks.
    #[serde(skip)]
    pub(crate) other_text: Hex32,
    #[serde(skip)]
    pub(crate) other_births: OtherBirths,
}

/// A measure that has not ended.
#[derive(Debug, Clone, Serialize)]
pub struct StateMeasure {
    /// `None` for a list that is not one state's.
    pub state: Option<MemberId>,
    /// `asset_freeze`, … Empty if the list does not say.
    pub imposes: Vec<Slug>,
    /// Its first day, if it is not in force yet.
    pub begins: Option<PartialDate>,
    pub legal_act: Option<String>,
}

/// What the file of a list is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListFormat {
    Official(Format),
    /// A firm's own list, with the columns of a file of customers.
    Spreadsheet,
}

impl fmt::Display for ListFormat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Official(format) => format.fmt(f),
            Self::Spreadsheet => f.write_str(ListFile::SPREADSHEET),
        }
    }
}

/// A list as `FORMAT:PATH` or `FORMAT@ENCODING:PATH`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListFile {
    pub format: ListFormat,
    pub encoding: Option<Encoding>,
    pub path: PathBuf,
}

#[derive(Debug, thiserror::Error)]
pub enum InvalidListFile {
    #[error("expected FORMAT:PATH, such as un-xml:un.xml or spreadsheet:own.xlsx. As an official format, {0}")]
    Format(#[from] UnknownFormat),
    #[error("after the @, {0}")]
    Encoding(#[from] UnknownEncoding),
}

impl FromStr for ListFile {
    type Err = InvalidListFile;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (before, path) = text.split_once(':').ok_or(UnknownFormat)?;
        let (format, encoding) = match before.split_once('@') {
            Some((format, encoding)) => (format, Some(encoding.parse()?)),
            None => (before, None),
        };
        let format = match format.trim().to_lowercase().as_str() {
            Self::SPREADSHEET => ListFormat::Spreadsheet,
            official => ListFormat::Official(official.parse()?),
        };
        Ok(Self { format, encoding, path: path.into() })
    }
}

impl ListFile {
    pub(crate) const SPREADSHEET: &str = "spreadsheet";

    /// All files that are read for it.
    pub fn files(&self) -> Vec<PathBuf> {
        match self.format {
            ListFormat::Official(format) => format.files_at(&self.path),
            ListFormat::Spreadsheet => vec![self.path.clone()],
        }
    }
}

impl ListInfo {
    /// The name of a firm's own list.
    pub(crate) const OWN: &str = "own";

    pub(crate) fn new(
        list: &str,
        date: Option<PartialDate>,
        entries: &[(Entry, Subject)],
        content: ListContent,
    ) -> Self {
        Self {
            list: list.to_owned(),
            date,
            file_time: None,
            is_old: false,
            proof: None,
            entries: entries.len(),
            former_entries: entries.iter().filter(|(entry, _)| entry.former).count(),
            left_out: 0,
            other_kinds: BTreeMap::new(),
            possible_cuts: BTreeSet::new(),
            taken_out: TakenOut::default(),
            ended: None,
            content,
            notes: Vec::new(),
            sources: BTreeMap::new(),
        }
    }

    pub fn update_age(&mut self, now: Timestamp) {
        self.is_old = self.fresh_on().map_or(self.proof.is_some(), |day| comity_names::list_age::is_old(day, now));
    }

    /// The day by which its age is judged.
    pub(crate) fn fresh_on(&self) -> Option<PartialDate> {
        match &self.proof {
            Some(proof) => day_of(proof.fresh_as_of?),
            None => self.date.or_else(|| day_of(self.file_time?)),
        }
    }

    pub fn version(&self) -> ListVersion {
        ListVersion { list: self.list.clone(), date: self.date, entries: self.entries, content: self.content.clone() }
    }
}

impl List {
    /// The agreed list. An entry has the names, dates and identifiers of those that were merged into it, too.
    pub fn agreed(proven: &ProvenList, now: Timestamp) -> Self {
        let verified @ VerifiedList { list, size, root, .. } = proven.list();
        let mut entries = BTreeMap::new();
        // INVARIANT: an annulled entry is never a hit, even if its text is not erased yet.
        for entry in list.entries().filter(|entry| !list.is_annulled(&entry.id)) {
            let is_merged = matches!(entry.status, PublishedStatus::Merged(_));
            let Some(text) = entry.whole_text().filter(|_| !is_merged) else { continue };
            let merged = list.mergers().merged_into(&entry.id).into_iter().map(ToString::to_string).collect();
            entries.insert(&entry.id, (Entry { merged, ..Entry::agreed(entry, text, now) }, text.screened_subject()));
        }
        let (federation, withheld) = (proven.genesis().federation(), list.withheld().cloned().collect());
        let content = ListContent::Agreed { federation, size: *size, root: *root, withheld };
        let proof = Proof {
            coalition: proven.genesis().document().name.clone(),
            cosigned: proven.cosigned(),
            fresh_as_of: verified.fresh_as_of(now),
            known_as: verified.known_signers.known_as,
            older: verified.older.clone(),
        };
        let entries: Vec<(Entry, Subject)> = entries.into_values().collect();
        let mut info = ListInfo::new(SourceRecord::AGREED, day_of(proof.cosigned), &entries, content);
        info.proof = Some(proof);
        info.update_age(now);
        Self { info, entries }
    }

    /// Reads an official list.
    ///
    /// # Errors
    /// Those of [`comity_import::read`].
    pub(crate) fn official(format: Format, file: &ListFile, now: Timestamp) -> Result<Self, ImportError> {
        let ListFile { path, encoding, .. } = file;
        let files = std::slice::from_ref(path);
        let all_files = format.files_at(path);
        let before = FileTimes::of(&all_files);
        let name = format.list_in(files, *encoding);
        let slug = name.parse().map_err(|_| ImportError::Files { expected: "a known list", found: name.to_owned() })?;
        let mut entries = Vec::new();
        // Not the clock: a receipt is verified as of its own day.
        let as_of = now.to_jiff().strftime("%F").to_string().parse().ok();
        let hints = Hints { as_of, encoding: *encoding, ..Hints::default() };
        let tally = comity_import::read_with(&hints, format, slug, files, &Progress::default(), &mut |designation| {
            let entry = Entry::official(&designation, format, now);
            let mut subject = designation.subject;
            subject.notes.retain(|note| note == Designation::KIND_NOT_SAID);
            subject.notes.shrink_to_fit();
            entries.push((entry, subject));
            Ok(())
        })?;
        let content = ListContent::of_files(format, &all_files, &before)?;
        let left_out = tally.unread_records();
        let Tally { published, other_kinds, possible_cuts, taken_out, sources, .. } = tally;
        let mut info = ListInfo {
            file_time: before.oldest_change(now).filter(|_| published.is_none()),
            left_out,
            other_kinds,
            possible_cuts,
            taken_out,
            ended: format.ended(),
            sources,
            ..ListInfo::new(name, published, &entries, content)
        };
        info.update_age(now);
        Ok(Self { info, entries })
    }

    /// A source of an older file that this one has lost.
    pub fn lost_source(&self, older: &Self) -> Option<LostSource> {
        let records: BTreeSet<&str> = self.entries.iter().map(|(entry, _)| entry.record.as_str()).collect();
        let removed = older.entries.iter().filter(|(entry, _)| !records.contains(entry.record.as_str())).count();
        LostSource::between(&older.info.sources, &self.info.sources, removed as u64)
    }
}

impl Entry {
    fn agreed(entry: &PublicEntry, text: &ConsolidatedText, now: Timestamp) -> Self {
        let measures = entry.measures.iter().filter_map(|(state, measure, ended)| {
            let begins = match measure.standing(*ended, now) {
                MeasureStanding::InForce(_) => None,
                MeasureStanding::Begins(day) => Some(day),
                MeasureStanding::Over(_) | MeasureStanding::ImposesNothing => return None,
            };
            let (imposes, legal_act) = (measure.imposes.clone(), Some(measure.legal_act.clone()));
            Some(StateMeasure { state: Some(*state), imposes, begins, legal_act })
        });
        let SourceRecord { list, id: record } = SourceRecord::of_entry(&entry.id);
        let former = entry.status != PublishedStatus::Listed;
        let primary_name = text.subject.primary_name().to_owned();
        let other_text = digest(text.voted());
        let other_births = OtherBirths::of(&text.subject, &[]);
        let measures = measures.collect();
        Self { list, record, primary_name, former, measures, merged: Vec::new(), other_text, other_births }
    }

    fn official(designation: &Designation, format: Format, now: Timestamp) -> Self {
        let (state, former) = (format.member(), designation.is_delisted(now));
        let begins = designation.listed_on.filter(|day| day.is_after(now));
        let measure =
            StateMeasure { state, imposes: designation.imposes.clone(), begins, legal_act: designation.legal_act() };
        let SourceRecord { list, id: record } = designation.record.clone();
        let primary_name = designation.subject.primary_name().to_owned();
        // Alerts that 0.4.0 made for a `LegalEntity` do not cover this note, and their dismissals must stay valid.
        let is_ftm = format.name() == "ftm";
        let is_covered = |note: &&String| !is_ftm || *note != Designation::KIND_NOT_SAID;
        let Designation { subject, reasons, .. } = designation;
        let notes = Vec::from_iter(subject.notes.iter().filter(is_covered));
        let other_text = digest(&(reasons, notes));
        let measures = Vec::from_iter((!former).then_some(measure));
        let in_texts = OtherBirths::of(subject, reasons);
        // FollowTheMoney cannot tell a range from alternatives.
        let other_births = if is_ftm { in_texts.with_span(&subject.birth_dates) } else { in_texts };
        Self { list, record, primary_name, former, measures, merged: Vec::new(), other_text, other_births }
    }
}

fn day_of(time: Timestamp) -> Option<PartialDate> {
    time.to_jiff().strftime("%F").to_string().parse().ok()
}

pub(crate) fn digest(text: &impl Serialize) -> Hex32 {
    Hex32(comity_core::sha256(&canonical::to_vec(text)))
}

#[cfg(test)]
mod tests {
    use comity_core::subjects::subject::SubjectKind;
    use comity_names::{Customer, DEFAULT_MIN_SCORE};
    use serde_json::json;

    use super::*;
    use crate::Screening;

    #[test]
    fn a_legal_entity_may_be_a_person_and_has_the_alerts_of_a_company() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("list.json");
        let digests = [("LegalEntity", 1), ("Company", 0)].map(|(schema, hits)| {
            let properties = json!({"name": ["Tolan Verikadze"]});
            let entity = json!({"id": "e", "schema": schema, "target": true, "properties": properties});
            std::fs::write(&path, entity.to_string()).unwrap();
            let list = List::read(&format!("ftm:{}", path.display()).parse().unwrap(), Timestamp::MAX).unwrap();
            let digest = list.entries[0].0.other_text;
            let (name, kind) = ("Mr Verikadse Tolan".to_owned(), Some(SubjectKind::Person));
            let screening = Screening::new(vec![list], DEFAULT_MIN_SCORE, Timestamp::MAX);
            assert_eq!(screening.answer(Customer { name, kind, ..Customer::default() }.into()).hits.len(), hits);
            digest
        });
        assert_eq!(digests[0], digests[1]);
    }
}
