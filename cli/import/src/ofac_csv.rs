//! OFAC's lists as CSV sets: `sdn.csv`, `alt.csv`, `add.csv` and, for long remarks, `sdn_comments.csv`; the
//! consolidated list as `cons_prim.csv` and so on.
//!
//! All files are sorted by the subjects' numbers, so they are read together, one subject at a time.

mod files;
pub mod sample;
mod table;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Address, Craft, NameKind, NameQuality, Slug, SourceRecord, SubjectKind};
use comity_core::values::edtf::PartialDate;

use self::files::Files;
pub(crate) use self::files::files_at;
pub use self::files::main_name;
use self::table::Table;
use crate::error::ImportError;
use crate::ofac::{self, Profile, SubjectsByName};
use crate::sink::{CUT_REMARKS, PossibleCut, Sink};
use crate::source::{Source, Spec};

pub(crate) const SPEC: Spec = Spec {
    name: "ofac-csv",
    title: "OFAC's list as a set of CSV files",
    list: ofac::SDN,
    member: ofac::MEMBER,
    freezes_assets: true,
    is_proven_on_whole_lists: true,
    ended: None,
    columns: &[],
    looks_like: files::looks_like,
    read,
};

const MAIN_COLUMNS: usize = 12;
const ALIASES_COLUMNS: usize = 5;
const ADDRESSES_COLUMNS: usize = 6;
const COMMENTS_COLUMNS: usize = 2;

/// The remarks in the main file are cut at this length. The rest is in the file of comments.
const REMARKS_MAX_CHARS: usize = 1_000;

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut set = Set::open(source)?;
    while let Some(record) = set.next_record()? {
        set.count_left_out(sink);
        record.noted.iter().for_each(|place| sink.noted(place));
        if record.lacks_continuation {
            sink.may_be_cut(PossibleCut::RemarkWithoutContinuation);
        }
        sink.put(set.main.rows().file(), record.line, record.designation, Vec::new())?;
    }
    set.count_left_out(sink);
    // A set in which only some files have their mark was refused above.
    if !set.main.is_closed() {
        sink.may_be_cut(PossibleCut::NoClosingMarks);
    }
    // The files have no date.
    Ok(None)
}

/// The files of a list, which are read together.
struct Set {
    main: Table,
    aliases: Table,
    addresses: Table,
    comments: Option<Table>,
    list: Slug,
    listed: SubjectsByName,
}

/// A subject with its data from all files.
struct Record {
    line: u64,
    designation: Designation,
    /// The whole remarks as published.
    #[cfg(test)]
    remarks: String,
    noted: Vec<&'static str>,
    lacks_continuation: bool,
}

impl Set {
    fn open(source: &Source<'_>) -> Result<Self, ImportError> {
        let files = Files::find(source)?;
        // Links can refer to later records, so the names are read first.
        let mut names = Table::open(files.open_first_pass(source)?, MAIN_COLUMNS)?;
        let mut listed = SubjectsByName::default();
        while let Some(uid) = names.advance()? {
            if let Some(name) = names.text(1) {
                listed.add(&name, uid);
            }
        }
        let open = |file, columns| Table::open(files::open(source, file)?, columns);
        Ok(Self {
            main: open(&files.main, MAIN_COLUMNS)?,
            aliases: open(&files.aliases, ALIASES_COLUMNS)?,
            addresses: open(&files.addresses, ADDRESSES_COLUMNS)?,
            comments: files.comments.as_ref().map(|file| open(file, COMMENTS_COLUMNS)).transpose()?,
            list: source.list.clone(),
            listed,
        })
    }

    fn count_left_out(&mut self, sink: &mut Sink<'_>) {
        for table in [&mut self.main, &mut self.aliases, &mut self.addresses].into_iter().chain(&mut self.comments) {
            let file = table.rows().file().file_name().unwrap_or_default().to_string_lossy().into_owned();
            for (line, problem) in table.take_left_out() {
                sink.leave_out(line, None, format!("{file}: {problem}"));
            }
        }
    }

    fn next_record(&mut self) -> Result<Option<Record>, ImportError> {
        let next = self.main.advance()?;
        if self.main.has_left_out() {
            self.aliases.skip_unknown();
            self.addresses.skip_unknown();
            self.comments.iter_mut().for_each(Table::skip_unknown);
        }
        let Some(uid) = next else {
            self.aliases.finish()?;
            self.addresses.finish()?;
            self.comments.as_mut().map_or(Ok(()), Table::finish)?;
            // OFAC ends these three files in the same way.
            let tables = [&self.main, &self.aliases, &self.addresses];
            let cut = tables.iter().find(|table| !table.is_closed());
            return match cut.filter(|_| tables.iter().any(|table| table.is_closed())) {
                Some(cut) => Err(cut.rows().malformed(
                    "the closing mark (0x1A) is missing, which other files of the set have: it was cut; download the set again".to_owned(),
                )),
                None => Ok(None),
            };
        };
        let mut profile = profile_of_main_row(&self.main);
        let mut remarks = self.main.text(11).map_or_else(String::new, |_| self.main.raw(11).into_owned());
        let mut lacks_continuation = remarks.chars().count() == REMARKS_MAX_CHARS;
        match &mut self.comments {
            // The cut can be inside a word, so join without a separator.
            Some(comments) => {
                while comments.advance_within(uid)? {
                    remarks.push_str(&comments.raw(1));
                    lacks_continuation = false;
                }
            }
            None if remarks.chars().count() >= REMARKS_MAX_CHARS => {
                let text = "the end of the remarks may be missing: the list came without its file of comments";
                profile.note(CUT_REMARKS, text.to_owned());
            }
            None => {}
        }
        while self.aliases.advance_within(uid)? {
            add_name(&mut profile, &self.aliases);
        }
        while self.addresses.advance_within(uid)? {
            profile.subject.addresses.extend(address(&self.addresses));
        }
        let remarks = remarks.trim().to_owned();
        profile.remarks(&remarks);
        let Profile { mut subject, links, noted, .. } = profile;
        subject.links.extend(links.into_iter().map(|linked| self.listed.resolve(linked, &self.list)));
        let record = SourceRecord { list: self.list.clone(), id: uid.to_string() };
        let designation = Designation::new(record, subject);
        Ok(Some(Record {
            line: self.main.rows().line(),
            designation,
            #[cfg(test)]
            remarks,
            noted,
            lacks_continuation,
        }))
    }
}

/// Reads a row of the main file, except its remarks.
fn profile_of_main_row(row: &Table) -> Profile {
    let stated = row.text(2);
    let kind = stated.as_deref().map_or(Some(SubjectKind::Organization), ofac::kind);
    let mut profile = Profile::new(kind.unwrap_or(SubjectKind::Organization));
    if let Some(other) = stated.filter(|_| kind.is_none()) {
        profile.note("type", format!("type: {other}"));
    }
    let subject = &mut profile.subject;
    subject.names.extend(row.owned(1).map(|full| ofac::name(full, NameKind::Primary, NameQuality::Strong)));
    // `NPWMD] [SYRIA`: the brackets around the whole are left out.
    let codes = row.text(3).unwrap_or_default();
    let codes = codes.split("] [").map(|code| code.trim_matches(['[', ']', ' '])).filter(|code| !code.is_empty());
    subject.programmes.extend(codes.map(ofac::programme));
    subject.positions.extend(row.text(4).iter().flat_map(|titles| ofac::split(titles)).map(str::to_owned));
    let craft = Craft {
        call_sign: row.owned(5),
        craft_type: row.owned(6),
        tonnage: row.owned(7),
        gross_tonnage: row.owned(8),
        flag: row.owned(9),
        owner: row.owned(10),
    };
    subject.craft = (craft != Craft::default()).then_some(craft);
    profile
}

fn add_name(profile: &mut Profile, row: &Table) {
    let stated = row.text(2);
    let Some(full) = row.owned(3) else { return };
    let kind = stated.as_deref().and_then(ofac::name_kind);
    if let Some(other) = stated.filter(|_| kind.is_none()) {
        profile.note("kinds of aliases", format!("{full}: {other}"));
    }
    let kind = kind.unwrap_or(NameKind::Alias);
    if let Some(remark) = row.text(4) {
        profile.note("remarks on aliases", format!("{full}: {remark}"));
    }
    profile.subject.names.push(ofac::name(full, kind, NameQuality::Strong));
}

/// A row of addresses. `None` if it has only nulls: OFAC writes such a row for a subject without an address.
fn address(row: &Table) -> Option<Address> {
    let mut address = Address { street: row.owned(2), city: row.owned(3), remark: row.owned(5), ..Address::default() };
    if let Some(country) = row.text(4) {
        ofac::locate(&mut address, &country);
    }
    (address != Address::default()).then_some(address)
}

#[cfg(test)]
mod tests;
