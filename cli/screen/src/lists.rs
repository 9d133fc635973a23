//! The lists that customers are screened against.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::str::FromStr;

use comity_core::designation::Designation;
use comity_core::edtf::PartialDate;
use comity_core::export::{PublicEntry, PublishedStatus};
use comity_core::list::MeasureStanding;
use comity_core::subject::{Slug, SourceRecord, Subject};
use comity_core::{MemberId, Timestamp};
use comity_import::{Format, ImportError, Progress, TakenOut, UnknownFormat};
use comity_publish::VerifiedFolder;
use serde::Serialize;

#[derive(Debug)]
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
    pub is_old: bool,
    pub entries: usize,
    /// Records that could not be read.
    pub left_out: u64,
    #[serde(skip_serializing_if = "TakenOut::is_empty")]
    pub taken_out: TakenOut,
    /// If its authority closed it: when, and which list replaces it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended: Option<&'static str>,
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

/// An official list as `FORMAT:PATH`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListFile {
    pub format: Format,
    pub path: PathBuf,
}

#[derive(Debug, thiserror::Error)]
#[error("expected FORMAT:PATH, such as un-xml:consolidated.xml. As the format, {0}")]
pub struct InvalidListFile(#[from] UnknownFormat);

impl FromStr for ListFile {
    type Err = InvalidListFile;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (format, path) = text.split_once(':').ok_or(UnknownFormat)?;
        Ok(Self { format: format.trim().to_lowercase().parse()?, path: path.into() })
    }
}

impl ListInfo {
    /// A list of more days ago is old.
    pub const FRESH_DAYS: i64 = 7;

    fn new(list: &str, date: Option<PartialDate>, entries: usize, now: Timestamp) -> Self {
        let fresh_since = Timestamp::from_micros(now.as_micros() - Self::FRESH_DAYS * 86_400_000_000);
        let is_old = date.zip(fresh_since).is_some_and(|(date, since)| date.is_before(since));
        Self { list: list.to_owned(), date, is_old, entries, left_out: 0, taken_out: TakenOut::default(), ended: None }
    }
}

impl List {
    /// The agreed list. An entry has the names, dates and identifiers of those that were merged into it, too.
    pub fn agreed(folder: &VerifiedFolder, now: Timestamp) -> Self {
        let list = &folder.proven.list().list;
        let mut entries = BTreeMap::new();
        // INVARIANT: an annulled entry is never a hit, even if its text is not erased yet.
        for entry in list.entries().filter(|entry| !list.is_annulled(&entry.id)) {
            let mut last = entry;
            while let PublishedStatus::Merged(into) = &last.status
                && let Some(next) = list.get(into)
            {
                last = next;
            }
            let Some((own, present)) = entry.public_part.as_ref().zip(last.public_part.as_ref()) else { continue };
            let (_, subject) = entries
                .entry(&last.id)
                .or_insert_with(|| (Entry::agreed(last, &present.subject, now), present.subject.clone()));
            if last.id != entry.id {
                subject.names.extend_from_slice(&own.subject.names);
                subject.birth_dates.extend_from_slice(&own.subject.birth_dates);
                subject.identifiers.extend_from_slice(&own.subject.identifiers);
            }
        }
        let day = folder.index.cosigned.to_jiff().strftime("%F").to_string().parse().ok();
        Self {
            info: ListInfo::new(SourceRecord::AGREED, day, entries.len(), now),
            entries: entries.into_values().collect(),
        }
    }

    /// Reads an official list.
    ///
    /// # Errors
    /// Those of [`comity_import::read`].
    pub fn official(ListFile { format, path }: &ListFile, now: Timestamp) -> Result<Self, ImportError> {
        let files = std::slice::from_ref(path);
        let name = format.list_in(files);
        let slug = name.parse().map_err(|_| ImportError::Files { expected: "a known list", found: name.to_owned() })?;
        let mut entries = Vec::new();
        let tally = comity_import::read(*format, slug, files, &Progress::default(), &mut |designation| {
            let entry = Entry::official(&designation, format.member(), now);
            entries.push((entry, Subject { notes: Vec::new(), ..designation.subject }));
            Ok(())
        })?;
        let info = ListInfo::new(name, tally.published, entries.len(), now);
        Ok(Self {
            info: ListInfo { left_out: tally.left_out, taken_out: tally.taken_out, ended: format.ended(), ..info },
            entries,
        })
    }
}

impl Entry {
    fn agreed(entry: &PublicEntry, subject: &Subject, now: Timestamp) -> Self {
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
        Self { list, record, primary_name: subject.primary_name().to_owned(), former, measures: measures.collect() }
    }

    fn official(designation: &Designation, state: Option<MemberId>, now: Timestamp) -> Self {
        let former = designation.delisted_on.is_some_and(|day| !day.is_after(now));
        let begins = designation.listed_on.filter(|day| day.is_after(now));
        let measure =
            StateMeasure { state, imposes: designation.imposes.clone(), begins, legal_act: designation.legal_act() };
        let SourceRecord { list, id: record } = designation.record.clone();
        let primary_name = designation.subject.primary_name().to_owned();
        Self { list, record, primary_name, former, measures: if former { Vec::new() } else { vec![measure] } }
    }
}
