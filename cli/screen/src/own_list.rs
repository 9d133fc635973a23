//! Reads a firm's own list, with the reader of its customers.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::subjects::subject::{Address, Identifier, Name, NameKind, NameQuality, Slug, Subject, SubjectKind};
use comity_core::values::edtf::{DateRange, PartialDate};
use comity_core::{Timestamp, counted};
use comity_import::spreadsheet::{ColumnField as _, ColumnMap, Field, SpreadsheetError};
use comity_import::{Hints, ImportError, Progress};
use comity_names::{ANY_KIND, Customer, DEFAULT_MIN_SCORE, NotChecked, OtherBirths, Screener, joint_parties};

use crate::answer::UncheckedReason;
use crate::cell::FurtherCell;
use crate::customer_field::CustomerField;
use crate::customers::{CustomerFile, CustomerRow, CustomersError};
use crate::list_version::{FileTimes, ListContent};
use crate::lists::{Entry, List, ListFile, ListFormat, ListInfo, StateMeasure, digest};

/// One party in a row.
struct OwnRecord {
    id: Option<String>,
    subject: Subject,
    other_births: OtherBirths,
}

impl List {
    /// Reads an official list, or a firm's own.
    ///
    /// # Errors
    /// Those of [`comity_import::read`], or a spreadsheet has no names.
    pub fn read(file: &ListFile, now: Timestamp) -> Result<Self, CustomersError> {
        match file.format {
            ListFormat::Official(format) => Ok(Self::official(format, file, now)?),
            ListFormat::Spreadsheet => read_own_list(file, now),
        }
    }
}

fn read_own_list(file: &ListFile, now: Timestamp) -> Result<List, CustomersError> {
    let before = FileTimes::of(&file.files());
    let hints = Hints { encoding: file.encoding, ..Hints::default() };
    let mut rows = CustomerFile::open(&file.path, &[], &ColumnMap::default(), &hints, &Progress::default())?;
    let (mut subjects, mut problems, mut left_out) = (Vec::new(), BTreeMap::new(), 0);
    let mut with_names = BTreeSet::new();
    let without_lists = Screener::new(Vec::new());
    for row in rows.by_ref() {
        let row = row?.customer();
        let is_missed = row.may_name_somebody();
        with_names.extend(row.columns_with_names().map(|column| (column.header.clone(), column.title().to_owned())));
        let CustomerRow { id, reference, sheet, row, parties, cells, unread, doubt, .. } = row;
        let id = reference.or(id);
        let sheet = sheet.map(|(sheet, _)| format!(" of sheet {sheet}")).unwrap_or_default();
        let mut note = |problem| problems.entry(problem).or_insert_with(|| (0_u64, row, sheet.clone())).0 += 1;
        unread.iter().for_each(|field| note(format!("{}: a value is not usable", field.in_words())));
        let unread_cell = cells.iter().find_map(FurtherCell::unread);
        // An unread cell can be the cause of all else in its row, which is therefore counted once.
        if let Some(why) = unread_cell {
            note(UncheckedReason::from(why).in_words());
            left_out += 1;
        } else if is_missed {
            note("not read, because names need a header such as `name`".to_owned());
            left_out += 1;
        }
        for mut listed in parties.into_iter().map(|party| party.customer) {
            if listed.is_text {
                note("names in a text are not read".to_owned());
                continue;
            }
            listed.remove_false_dates(now);
            let as_kind =
                |kind| without_lists.screen(&Customer { kind, ..listed.clone() }, DEFAULT_MIN_SCORE).not_checked;
            let cause = as_kind(likely_kind(&listed));
            if let Some(cause) = doubt.or(cause.map(UncheckedReason::Name)) {
                note(cause.in_words());
                left_out += u64::from(unread_cell.is_none());
            } else if listed.kind.is_none() && as_kind(Some(SubjectKind::Person)) == Some(NotChecked::OneWord) {
                note(UncheckedReason::Name(NotChecked::OneWord).in_words());
            }
            let mut joint = joint_parties(&listed);
            // INVARIANT: a date that may be somebody else's excludes no customer.
            listed.birth_dates.retain(|_| doubt.is_none() && joint.is_empty());
            joint.retain(|party| !listed.aliases.contains(party));
            listed.aliases.extend(joint);
            let is_empty = listed.name.is_empty() && listed.aliases.is_empty() && listed.identifiers.is_empty();
            if cause != Some(NotChecked::TooLong) && !is_empty {
                let has_other_dates = listed.shares_dates || unread.contains(&CustomerField::BirthDate);
                let other_births = if has_other_dates { OtherBirths::Unknown } else { OtherBirths::default() };
                subjects.push(OwnRecord { id: id.clone(), subject: subject(listed)?, other_births });
            }
        }
    }
    let summary = rows.finish();
    if subjects.is_empty() {
        return Err(summary.no_names.unwrap_or(SpreadsheetError::NoRows.into()));
    }
    let entries = entries(subjects)?;
    let content = ListContent::of_files(ListFile::SPREADSHEET, &file.files(), &before)?;
    let mut info = ListInfo::new(ListInfo::OWN, None, &entries, content);
    info.left_out = left_out + summary.left_out.len() as u64;
    let problems = problems.into_iter().map(|(problem, (count, row, sheet))| {
        let first = row.map_or("the header".to_owned(), |row| format!("row {row}"));
        format!("{}, first {first}{sheet}: {problem}", counted(count, "row"))
    });
    let unread =
        summary.left_out.iter().map(|it| format!("not read: {}. Names need a header such as `name`", it.place()));
    // A column of reasons or notes is no gap. An unknown one that seems to have names may list somebody.
    let is_unknown = |header: &String| summary.unknown_headers.contains(header) && Field::of_header(header).is_none();
    let unknown: Vec<String> = with_names
        .iter()
        .filter(|(header, _)| header.is_empty() || is_unknown(header))
        .map(|(_, title)| format!("column “{title}” is not read: head it `aliases` if it has names, or else `notes`"))
        .collect();
    info.left_out += unknown.len() as u64;
    info.notes = problems.chain(unread).chain(unknown).collect();
    Ok(List { info, entries })
}

/// A record without an id of its own gets one from its data, so that sorting the file changes no alert.
fn entries(records: Vec<OwnRecord>) -> Result<Vec<(Entry, Subject)>, ImportError> {
    let list = slug(ListInfo::OWN)?;
    let mut seen = BTreeSet::new();
    let ids = records.iter().filter_map(|record| record.id.clone());
    let repeated: BTreeSet<String> = ids.filter(|id| !seen.insert(id.clone())).collect();
    let mut by_record = BTreeMap::new();
    for OwnRecord { id, subject, other_births } in records {
        let record = match id {
            Some(id) if !repeated.contains(&id) => id,
            id => format!("{}{:.16}", id.map(|id| id + "-").unwrap_or_default(), digest(&subject).to_string()),
        };
        let entry = Entry {
            list: list.clone(),
            record: record.clone(),
            primary_name: subject.primary_name().to_owned(),
            former: false,
            measures: vec![StateMeasure { state: None, imposes: Vec::new(), begins: None, legal_act: None }],
            merged: Vec::new(),
            other_text: digest(&()),
            other_births,
        };
        by_record.insert(record, (entry, subject));
    }
    Ok(by_record.into_values().collect())
}

fn likely_kind(listed: &Customer) -> Option<SubjectKind> {
    listed.kind.or((!listed.birth_dates.is_empty()).then_some(SubjectKind::Person))
}

fn subject(listed: Customer) -> Result<Subject, ImportError> {
    let (likely, number) = (likely_kind(&listed), slug("identifier")?);
    let Customer { name, aliases, kind, mut birth_dates, countries, identifiers, .. } = listed;
    // The two readings of 04/03/1961 must not make a hit certain.
    if birth_dates.len() > 1 {
        for date in birth_dates.iter_mut().filter(|it| it.span().0 == it.span().1) {
            *date = PartialDate::new(date.from.year(), None, None, false).map_or(*date, DateRange::single);
        }
        birth_dates.dedup();
    }
    let named = |full, kind| Name { full, kind, quality: NameQuality::Strong, script: None, language: None };
    let aliases = aliases.into_iter().map(|alias| named(alias, NameKind::Alias));
    let identifier = |value| Identifier { kind: number.clone(), value, country: None, scheme: None };
    Ok(Subject {
        names: [named(name, NameKind::Primary)].into_iter().chain(aliases).collect(),
        birth_dates,
        identifiers: identifiers.into_iter().map(identifier).collect(),
        addresses: countries.into_iter().map(|it| Address { country: Some(it), ..Address::default() }).collect(),
        notes: Vec::from_iter(kind.is_none().then(|| ANY_KIND.to_owned())),
        ..Subject::new(likely.unwrap_or(SubjectKind::Organization))
    })
}

fn slug(code: &str) -> Result<Slug, ImportError> {
    code.parse().map_err(|_| ImportError::Files { expected: "a known code", found: code.to_owned() })
}
