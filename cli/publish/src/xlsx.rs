//! `list.xlsx`: the whole list for people. Every cell is text, so no spreadsheet reads it as a formula (ECMA-376,
//! 18.3.1.4).

use std::io;

use comity_core::list::export::PublicEntry;
use comity_core::records::proposal::SubjectEvent;
use comity_core::subjects::subject::{Name, NameKind, NameQuality};
use comity_core::{MemberId, Timestamp};

use crate::agreement::not_objecting;
use crate::edition::Edition;
use crate::ftm::day;
use crate::pieces::Out;
use crate::proven::{ListedEntryState, ProvenList};
use crate::workbook::{self, Cell, Formatting, Headings, Rows};

/// A sheet: its name, its columns with their widths in characters, and the rows of one entry.
struct Sheet {
    name: &'static str,
    columns: &'static [(&'static str, u8)],
    rows: fn(&ListedEntryState<'_>, Timestamp) -> Vec<Vec<String>>,
}

/// The last column of the entries, from the sixth edition on.
const NO_OBJECTION: (&str, u8) = ("No objection from", 24);

const SHEETS: &[Sheet] = &[
    Sheet {
        name: "Entries",
        columns: &[
            ("Entry", 14),
            ("Name", 40),
            ("Kind", 14),
            ("Born or founded", 16),
            ("Nationality", 12),
            ("Listed", 12),
            ("Changed", 12),
            ("Proposed by", 12),
            ("Agreed by", 24),
            ("Measures in force of", 24),
            ("Reasons", 100),
            NO_OBJECTION,
        ],
        rows: |standing, at| vec![entry(standing, at)],
    },
    Sheet {
        name: "Names",
        columns: &[("Entry", 14), ("Name", 60), ("Which", 12), ("Quality", 10), ("Script", 8), ("Language", 10)],
        rows: |standing, _| standing.part.subject.names.iter().map(|one| named(standing, name(one))).collect(),
    },
    Sheet {
        name: "Identifiers",
        columns: &[("Entry", 14), ("Kind", 24), ("Number", 40), ("Country", 8), ("Scheme", 20)],
        rows: |standing, _| {
            let row = |i: &comity_core::subjects::subject::Identifier| {
                let country = i.country.map(|country| country.as_str().to_owned()).unwrap_or_default();
                let (kind, scheme) = match standing.edition.marks_as_forged(i) {
                    true => (format!("forged {}", i.kind), String::new()),
                    false => (i.kind.to_string(), i.scheme.clone().unwrap_or_default()),
                };
                named(standing, [kind, i.value.clone(), country, scheme])
            };
            standing.part.subject.identifiers.iter().map(row).collect()
        },
    },
    Sheet {
        name: "Addresses",
        columns: &[
            ("Entry", 14),
            ("Street", 50),
            ("City", 24),
            ("Region", 20),
            ("Postal code", 12),
            ("Country", 8),
            ("Remark", 40),
        ],
        rows: |standing, _| {
            let row = |a: &comity_core::subjects::subject::Address| {
                let parts =
                    [&a.street, &a.city, &a.region, &a.postal_code].map(|part| part.clone().unwrap_or_default());
                let country = a.country.map(|country| country.as_str().to_owned()).unwrap_or_default();
                named(standing, parts.into_iter().chain([country, a.remark.clone().unwrap_or_default()]))
            };
            standing.part.subject.addresses.iter().map(row).collect()
        },
    },
    Sheet {
        name: "Measures",
        columns: &[
            ("Entry", 14),
            ("Member", 8),
            ("Measure", 24),
            ("Programme", 40),
            ("Legal act", 60),
            ("Reference", 24),
            ("Imposes", 30),
            ("From", 12),
            ("Until", 12),
            ("Ended", 12),
        ],
        rows: |standing, _| measures(standing),
    },
    Sheet {
        name: "Details",
        columns: &[("Entry", 14), ("What", 24), ("Text", 120)],
        rows: |standing, _| details(standing),
    },
];

pub(crate) fn write<'p>(proven: &'p ProvenList, out: &mut Out<'_>) -> io::Result<()> {
    let now = proven.list().list.list_time();
    let sheets = SHEETS.iter().map(|sheet| {
        let rows = move |entry: &'p PublicEntry| -> Vec<Vec<Cell<'p>>> {
            let rows = proven.now(entry).map(|standing| (sheet.rows)(&standing, now)).unwrap_or_default();
            rows.into_iter().map(|cells| cells.into_iter().map(Cell::text).collect()).collect()
        };
        let is_in_edition = |column: &(&str, u8)| *column != NO_OBJECTION || proven.edition() >= Edition::Sixth;
        workbook::Sheet {
            name: sheet.name,
            columns: sheet.columns.iter().copied().filter(is_in_edition).collect(),
            headings: Headings::Stay,
            rows: Rows::OfEntries(Box::new(rows)),
        }
    });
    let formatting = Formatting {
        styles: STYLES.to_owned(),
        is_right_to_left: false,
        is_fitted: false,
        // INVARIANT: docs/spec/published-files.md specifies every byte, so that the file can be made without this program's compressor.
        is_compressed: false,
        too_long: CUT,
        too_many: MORE,
    };
    workbook::write(out, &formatting, &proven.entries(), sheets.collect())
}

/// The note at the end of a cell that was cut.
const CUT: &str = " … (cut: the whole text is in list.xml)";
/// The last row of a sheet that was cut.
const MORE: &str = "A sheet holds no more rows: the whole list is in list.xml.";

/// Style 0 is plain, style 1 bold.
const STYLES: &str = "<fonts count=\"2\"><font><sz val=\"11\"/><name val=\"Calibri\"/></font>\
    <font><b/><sz val=\"11\"/><name val=\"Calibri\"/></font></fonts>\
    <fills count=\"2\"><fill><patternFill patternType=\"none\"/></fill><fill><patternFill patternType=\"gray125\"/></fill></fills>\
    <borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>\
    <cellStyleXfs count=\"1\"><xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/></cellStyleXfs>\
    <cellXfs count=\"2\"><xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\" xfId=\"0\"/>\
    <xf numFmtId=\"0\" fontId=\"1\" fillId=\"0\" borderId=\"0\" xfId=\"0\" applyFont=\"1\"/></cellXfs>\
    <cellStyles count=\"1\"><cellStyle name=\"Normal\" xfId=\"0\" builtinId=\"0\"/></cellStyles>";

fn named(standing: &ListedEntryState<'_>, cells: impl IntoIterator<Item = String>) -> Vec<String> {
    std::iter::once(standing.id.to_string()).chain(cells).collect()
}

fn listed<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

/// `at` is list time.
fn entry(standing: &ListedEntryState<'_>, at: Timestamp) -> Vec<String> {
    let subject = &standing.part.subject;
    let (agreeing, others) = if standing.edition >= Edition::Sixth {
        (listed(standing.consents), Some(listed(not_objecting(standing))))
    } else {
        (listed(standing.consents.iter().chain(&not_objecting(standing))), None)
    };
    let mut in_force: Vec<MemberId> = standing.in_force(at).map(|(member, ..)| *member).collect();
    in_force.sort();
    in_force.dedup();
    let mut row = named(
        standing,
        [
            subject.primary_name().to_owned(),
            subject.kind.as_str().replace('_', " "),
            listed(&subject.birth_dates),
            listed(subject.nationalities.iter().map(|country| country.as_str())),
            day(standing.listed),
            day(standing.changed),
            standing.proposer.to_string(),
            agreeing,
            listed(in_force),
            standing.part.statement_of_case.clone(),
        ],
    );
    row.extend(others);
    row
}

fn name(name: &Name) -> [String; 5] {
    let which = match name.kind {
        NameKind::Primary => "primary",
        NameKind::Alias => "also",
        NameKind::Former => "formerly",
        NameKind::Current => "now",
    };
    let quality = match name.quality {
        NameQuality::Strong => "strong",
        NameQuality::Weak => "weak",
    };
    let script = name.script.as_ref().map(ToString::to_string).unwrap_or_default();
    let language = name.language.as_ref().map(ToString::to_string).unwrap_or_default();
    [name.full.clone(), which.into(), quality.into(), script, language]
}

fn measures(standing: &ListedEntryState<'_>) -> Vec<Vec<String>> {
    let row = |(member, measure, ended): &crate::edition::MemberMeasure<'_>| {
        let date =
            |date: Option<comity_core::values::edtf::PartialDate>| date.map(|d| d.to_string()).unwrap_or_default();
        named(
            standing,
            [
                member.to_string(),
                measure.id.to_string(),
                measure.programme.clone(),
                measure.legal_act.clone(),
                measure.reference.clone().unwrap_or_default(),
                listed(&measure.imposes),
                measure.from.to_string(),
                date(measure.until),
                date(*ended),
            ],
        )
    };
    standing.measures.iter().map(row).collect()
}

/// The facts that have no sheet of their own.
fn details(standing: &ListedEntryState<'_>) -> Vec<Vec<String>> {
    let (part, subject) = (&standing.part, &standing.part.subject);
    let mut rows = Vec::new();
    let mut add = |what: &str, text: String| rows.push(named(standing, [what.to_owned(), text]));
    subject.birth_places.iter().for_each(|place| add("place of birth", place.clone()));
    subject.gender.iter().for_each(|gender| add("gender", gender.clone()));
    subject.positions.iter().for_each(|position| add("position", position.clone()));
    subject.contacts.iter().for_each(|contact| add(contact.kind.as_str(), contact.value.clone()));
    subject.programmes.iter().for_each(|p| add("programme", format!("{}: {}", p.authority, p.code)));
    for link in &subject.links {
        let record = link.record.as_ref().map(|r| format!(" ({}:{})", r.list, r.id)).unwrap_or_default();
        add(&link.relation.as_str().replace('_', " "), format!("{}{record}{}", link.name, link.period().suffix()));
    }
    if let Some(craft) = &subject.craft {
        for (what, text) in [
            ("call sign", &craft.call_sign),
            ("type", &craft.craft_type),
            ("tonnage", &craft.tonnage),
            ("gross tonnage", &craft.gross_tonnage),
            ("flag", &craft.flag),
            ("owner", &craft.owner),
        ] {
            text.iter().for_each(|text| add(what, text.clone()));
        }
    }
    subject.source_records.iter().for_each(|record| add(record.list.as_str(), record.id.clone()));
    part.involvement.iter().for_each(|involvement| add("involvement", involvement.to_string()));
    for incident in &part.incidents {
        let country = incident.country.map(|country| country.as_str());
        let parts = [Some(incident.place.as_str()), country, incident.agent.as_deref(), incident.finding.as_deref()];
        add("incident", format!("{}: {}", incident.date, listed(parts.into_iter().flatten())));
        let in_attack = |text: &str| format!("{}, {}: {text}", incident.date, incident.place);
        incident.roles.iter().for_each(|role| add("role", in_attack(role.as_str())));
        incident.attributed_by.iter().for_each(|body| add("attributed by", in_attack(body)));
    }
    SubjectEvent::in_order(&part.events).into_iter().for_each(|event| add("event", event.one_line()));
    part.language.iter().for_each(|language| add("language of the reasons", language.to_string()));
    for it in &part.translations {
        add(&format!("translation ({}), not authentic", it.language), it.statement_of_case.clone());
    }
    for sought in &part.measures {
        let note = sought.note.as_ref().map(|note| format!(": {note}")).unwrap_or_default();
        add("asked of the members", format!("{}{note}", sought.kind));
    }
    subject.notes.iter().for_each(|note| add("note", note.clone()));
    rows
}
