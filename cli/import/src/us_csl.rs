//! The Consolidated Screening List of the United States, CSV or JSON: the lists of Treasury, Commerce and State in one
//! file.
//!
//! A subject on several of these lists has consecutive rows, one for each list. The quality of aliases is not given. A
//! month of birth is written as its first day.

mod json;
mod row;

use std::path::{Path, PathBuf};

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::edtf::PartialDate;
use jiff::civil::Date;

use self::row::Entry;
use crate::element::{Element, non_blank};
use crate::error::ImportError;
use crate::layout::{Columns, Layout, has_columns};
use crate::ofac::{self, SubjectsByName};
use crate::rows::text_of;
use crate::sink::Sink;
use crate::source::{Source, Spec};
use crate::table::Table;
use crate::text::{hyphened, record_number, unescape_formula};

pub(crate) const SPEC: Spec = Spec {
    name: "us-csl",
    title: "the United States' Consolidated Screening List (CSV or JSON)",
    list: "us-csl",
    member: ofac::MEMBER,
    freezes_assets: false,
    is_proven_on_whole_lists: true,
    ended: None,
    columns: &["source", "name", "alt_names"],
    looks_like: |start| {
        json::looks_like(start) || has_columns(start, COLUMNS.needed) || has_columns(start, PLAIN.needed)
    },
    read,
};

/// Only the needed columns are in every edition of the list.
const COLUMNS: Columns = Columns {
    needed: &["_id", "source", "name"],
    known: &[
        "entity_number",
        "type",
        "programs",
        "title",
        "addresses",
        "federal_register_notice",
        "start_date",
        "end_date",
        "standard_order",
        "license_requirement",
        "license_policy",
        "call_sign",
        "vessel_type",
        "gross_tonnage",
        "gross_registered_tonnage",
        "vessel_flag",
        "vessel_owner",
        "remarks",
        "source_list_url",
        "alt_names",
        "citizenships",
        "dates_of_birth",
        "nationalities",
        "places_of_birth",
        "source_information_url",
        "ids",
    ],
    dates: &["start_date", "end_date", "dates_of_birth"],
    births: &["dates_of_birth"],
    order: None,
};

/// Databases do not allow a leading `_`, so `_id` becomes `id`. Many tables have that column, so another one is required, too.
const PLAIN: Columns = Columns { needed: &["id", "source", "name", "alt_names"], ..COLUMNS };

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut first = source.open_first_pass()?;
    // Links are names and can refer to later records, so the names are read first.
    let mut names = Names::default();
    if json::looks_like(first.peek()?) {
        let mut records = json::open(first);
        while let Some(record) = records.next_record()? {
            if let (Some(number), Some(name)) = (record.child_text("entity_number"), record.child_text("name")) {
                names.add(number.as_bytes(), name.as_bytes());
            }
        }
        let mut records = json::open(source.open_only()?);
        let mut subjects = Subjects::new(source, records.file(), "id", names.listed);
        while let Some(record) = records.next_record()? {
            subjects.add(&json::row(&record), sink)?;
        }
        // This fails if the file is truncated.
        records.frame()?;
        subjects.finish(sink)?;
        return Ok(None);
    }
    let columns = if has_columns(first.peek()?, COLUMNS.needed) { &COLUMNS } else { &PLAIN };
    let id_column = columns.needed.first().copied().unwrap_or_default();
    let layout = Layout::with_cells(first, columns, source.hints, &["entity_number", "name"], &mut |cells| {
        if let [number, name] = cells {
            names.add(number, name);
        }
    })?;
    let mut table = Table::open(source.open_only()?, &layout)?;
    let mut subjects = Subjects::new(source, table.file(), id_column, names.listed);
    while let Some(row) = table.next_row(sink)? {
        subjects.add(&row, sink)?;
    }
    subjects.finish(sink)?;
    // The file has no date.
    Ok(None)
}

/// Groups the consecutive rows of each subject.
struct Subjects<'a> {
    source: &'a Source<'a>,
    file: PathBuf,
    /// The field that has the subject's id.
    id: &'static str,
    listed: SubjectsByName,
    today: Date,
    pending: Option<Entry>,
}

impl<'a> Subjects<'a> {
    fn new(source: &'a Source<'a>, file: &Path, id: &'static str, listed: SubjectsByName) -> Self {
        Self { source, file: file.to_owned(), id, listed, today: source.hints.today(), pending: None }
    }

    fn add(&mut self, row: &Element, sink: &mut Sink<'_>) -> Result<(), ImportError> {
        let Some(id) = row.child_text(self.id).map(record_number) else {
            sink.leave_out(row.line, None, format!("no `{}`: expected one in each row", self.id));
            return Ok(());
        };
        if let Some(source) = row.child_text("source") {
            sink.row_of(&hyphened(source));
        }
        match &mut self.pending {
            Some(entry) if entry.id == *id => {
                entry.held_bytes += row.held_bytes();
                if entry.held_bytes > ENTRY_MAX_BYTES {
                    let problem = format!("rows of more than {ENTRY_MAX_BYTES} bytes: no list has such a subject");
                    let (file, record) = (self.file.clone(), Some(id.into_owned()));
                    return Err(ImportError::Malformed { file, line: row.line, record, problem });
                }
                entry.add(row, self.today);
            }
            _ => {
                if let Some(done) = self.pending.replace(Entry::new(&id, row, self.today)) {
                    self.put(done, sink)?;
                }
            }
        }
        Ok(())
    }

    fn finish(mut self, sink: &mut Sink<'_>) -> Result<(), ImportError> {
        self.pending.take().map_or(Ok(()), |last| self.put(last, sink))
    }

    fn put(&self, entry: Entry, sink: &mut Sink<'_>) -> Result<(), ImportError> {
        let Entry { id, line, profile, listed_on, delisted_on, legal_basis, .. } = entry;
        let list = &self.source.list;
        let mut subject = profile.subject;
        subject.links.extend(profile.links.into_iter().map(|linked| self.listed.resolve(linked, list)));
        profile.noted.iter().for_each(|place| sink.noted(place));
        let record = SourceRecord { list: list.clone(), id };
        let designation = Designation { listed_on, delisted_on, legal_basis, ..Designation::new(record, subject) };
        sink.put(&self.file, line, designation, Vec::new())
    }
}

/// The most memory that the rows of one subject may take.
const ENTRY_MAX_BYTES: usize = 16 * 1024 * 1024;

/// The names of the subjects, by OFAC's numbers.
#[derive(Default)]
struct Names {
    listed: SubjectsByName,
    before: Option<u64>,
}

impl Names {
    fn add(&mut self, number: &[u8], name: &[u8]) {
        let uid = non_blank(&unescape_formula(text_of(number))).and_then(|uid| record_number(uid).parse().ok());
        // The rows of a subject are consecutive.
        if let Some(uid) = uid.filter(|uid| self.before != Some(*uid))
            && let Some(name) = non_blank(&text_of(name))
        {
            self.listed.add(name, uid);
        }
        self.before = uid;
    }
}

#[cfg(test)]
mod tests;
