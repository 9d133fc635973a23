//! The UK Sanctions List as CSV. There is a row for each combination of a subject's names, addresses, dates of birth
//! and so on. Rows are grouped by their unique id and converted to the elements of the XML.

use comity_core::values::edtf::PartialDate;

use super::record::add_designation;
use crate::dates::DayOrder;
use crate::element::Element;
use crate::error::ImportError;
use crate::input::Input;
use crate::layout::{Columns, Layout};
use crate::sink::Sink;
use crate::source::Source;
use crate::table::{Groups, Table};
use crate::tidy::once;

pub(super) const COLUMNS: Columns = Columns {
    needed: &["Unique ID", "Regime Name", "Designation Type"],
    known: &[
        "Last Updated",
        "OFSI Group ID",
        "UN Reference Number",
        "Name 6",
        "Name 1",
        "Name 2",
        "Name 3",
        "Name 4",
        "Name 5",
        "Name type",
        "Alias strength",
        "Title",
        "Name non-latin script",
        "Non-latin script type",
        "Non-latin script language",
        "Designation source",
        "Sanctions Imposed",
        "Other Information",
        "UK Statement of Reasons",
        "Address Line 1",
        "Address Line 2",
        "Address Line 3",
        "Address Line 4",
        "Address Line 5",
        "Address Line 6",
        "Address Postal Code",
        "Address Country",
        "Phone number",
        "Website",
        "Email address",
        "Date Designated",
        "D.O.B",
        "Nationality(/ies)",
        "National Identifier number",
        "National Identifier additional information",
        "Passport number",
        "Passport additional information",
        "Position",
        "Gender",
        "Town of birth",
        "Country of birth",
        "Type of entity",
        "Subsidiaries",
        "Parent company",
        "Business registration number (s)",
        "IMO number",
        "Current owner/operator (s)",
        "Previous owner/operator (s)",
        "Current believed flag of ship",
        "Previous flags",
        "Type of ship",
        "Tonnage of ship",
        "Length of ship",
        "Year Built",
        "Hull identification number (HIN)",
    ],
    dates: &["Last Updated", "Date Designated", "D.O.B"],
    births: &["D.O.B"],
    order: Some(DayOrder::DayFirst),
};

/// The elements that an XML record has once, with their columns.
const ONCE: [(&str, &str); 11] = [
    ("Last Updated", "LastUpdated"),
    ("Unique ID", "UniqueID"),
    ("OFSI Group ID", "OFSIGroupID"),
    ("UN Reference Number", "UNReferenceNumber"),
    ("Regime Name", "RegimeName"),
    ("Designation Type", "IndividualEntityShip"),
    ("Designation source", "DesignationSource"),
    ("Sanctions Imposed", "SanctionsImposed"),
    ("Other Information", "OtherInformation"),
    ("UK Statement of Reasons", "UKStatementofReasons"),
    ("Date Designated", "DateDesignated"),
];

/// A list in an XML record: the elements around it, and its parts with their columns.
type List = (&'static [&'static str], &'static [(&'static str, &'static str)]);

const LISTS: &[List] = &[
    (
        &["Names", "Name"],
        &[
            ("Name 1", "Name1"),
            ("Name 2", "Name2"),
            ("Name 3", "Name3"),
            ("Name 4", "Name4"),
            ("Name 5", "Name5"),
            ("Name 6", "Name6"),
            ("Name type", "NameType"),
            ("Alias strength", "AliasStrength"),
        ],
    ),
    (&["Titles"], &[("Title", "Title")]),
    (
        &["NonLatinNames", "NonLatinName"],
        &[
            ("Name non-latin script", "NameNonLatinScript"),
            ("Non-latin script type", "NonLatinScriptType"),
            ("Non-latin script language", "NonLatinScriptLanguage"),
        ],
    ),
    (
        &["Addresses", "Address"],
        &[
            ("Address Line 1", "AddressLine1"),
            ("Address Line 2", "AddressLine2"),
            ("Address Line 3", "AddressLine3"),
            ("Address Line 4", "AddressLine4"),
            ("Address Line 5", "AddressLine5"),
            ("Address Line 6", "AddressLine6"),
            ("Address Postal Code", "AddressPostalCode"),
            ("Address Country", "AddressCountry"),
        ],
    ),
    (&["PhoneNumbers"], &[("Phone number", "PhoneNumber")]),
    (&["EmailAddresses"], &[("Email address", "EmailAddress")]),
    (&["Websites"], &[("Website", "Website")]),
    (&["IndividualDetails", "Individual", "DOBs"], &[("D.O.B", "DOB")]),
    (&["IndividualDetails", "Individual", "Nationalities"], &[("Nationality(/ies)", "Nationality")]),
    (&["IndividualDetails", "Individual", "Genders"], &[("Gender", "Gender")]),
    (&["IndividualDetails", "Individual", "Positions"], &[("Position", "Position")]),
    (
        &["IndividualDetails", "Individual", "BirthDetails", "Location"],
        &[("Town of birth", "TownOfBirth"), ("Country of birth", "CountryOfBirth")],
    ),
    (
        &["IndividualDetails", "Individual", "PassportDetails", "Passport"],
        &[("Passport number", "PassportNumber"), ("Passport additional information", "PassportAdditionalInformation")],
    ),
    (
        &["IndividualDetails", "Individual", "NationalIdentifierDetails", "NationalIdentifier"],
        &[
            ("National Identifier number", "NationalIdentifierNumber"),
            ("National Identifier additional information", "NationalIdentifierAdditionalInformation"),
        ],
    ),
    (
        &["EntityDetails", "Entity", "BusinessRegistrationNumbers"],
        &[("Business registration number (s)", "BusinessRegistrationNumber")],
    ),
    (&["EntityDetails", "Entity", "TypeOfEntities"], &[("Type of entity", "TypeOfEntity")]),
    (&["EntityDetails", "Entity", "ParentCompanies"], &[("Parent company", "ParentCompany")]),
    (&["EntityDetails", "Entity", "Subsidiaries"], &[("Subsidiaries", "Subsidiary")]),
];

/// The details of a ship, which its rows repeat.
const SHIP: &[(&str, &str, &str)] = &[
    ("IMO number", "IMONumbers", "IMONumber"),
    ("Type of ship", "TypeOfShipDetails", "TypeOfShip"),
    ("Tonnage of ship", "TonnageOfShipDetails", "TonnageOfShip"),
    ("Current believed flag of ship", "CurrentBelievedFlagOfShips", "CurrentBelievedFlagOfShip"),
    ("Current owner/operator (s)", "CurrentOwnerOperators", "CurrentOwnerOperator"),
];

pub(super) fn read(source: &Source<'_>, input: Input, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let layout = Layout::of(source.open_first_pass()?, &COLUMNS, source.hints)?;
    let mut table = Table::open(input, &layout)?;
    // `Report Date: 29-Apr-2026`, in one cell or in two.
    let mut above = table.above().iter().flatten();
    let published = above.find_map(|cell| layout.day_above(cell.rsplit(": ").next()?));
    let mut groups = Groups::default();
    while let Some(row) = table.next_row(sink)? {
        let line = row.line;
        let Some(id) = row.child_text("Unique ID").map(str::to_owned) else {
            sink.leave_out(line, None, "no Unique ID: expected one such as SYR0027".to_owned());
            continue;
        };
        groups.push(&id, row).map_err(|problem| ImportError::Malformed {
            file: table.file().to_owned(),
            line,
            record: Some(id.clone()),
            problem,
        })?;
    }
    for (_, rows) in groups.into_groups() {
        add_designation(source, table.file(), &record(&rows), sink)?;
    }
    Ok(published)
}

/// The record as the XML has it.
fn record(rows: &[Element]) -> Element {
    let line = rows.first().map_or(0, |row| row.line);
    let mut record = Element::new("Designation", line);
    for (column, name) in ONCE {
        let mut texts = rows.iter().filter_map(|row| row.child_text(column));
        let first = texts.next();
        texts.for_each(drop);
        record.push_child(leaf(name, line, first));
    }
    for row in rows {
        for (path, parts) in LISTS {
            let leaves: Vec<Element> = parts
                .iter()
                .filter_map(|(column, name)| Some(leaf(name, row.line, Some(row.child_text(column)?))))
                .collect();
            if !leaves.is_empty() {
                record.push_child(within(path, row.line, leaves));
            }
        }
    }
    let ship: Vec<Element> = SHIP
        .iter()
        .filter_map(|(column, list, name)| {
            let mut texts: Vec<&str> = rows.iter().filter_map(|row| row.child_text(column)).collect();
            once(&mut texts);
            let leaves: Vec<Element> = texts.into_iter().map(|text| leaf(name, line, Some(text))).collect();
            (!leaves.is_empty()).then(|| within(&[list], line, leaves))
        })
        .collect();
    if !ship.is_empty() {
        record.push_child(within(&["ShipDetails", "Ship"], line, ship));
    }
    // Values without an element in the XML go into the notes, under the name of their column.
    let mut seen: Vec<(String, String)> = Vec::new();
    for (column, text) in rows.iter().flat_map(Element::unread) {
        if !seen.iter().any(|(known, said)| *known == column && *said == text) {
            record.push_child(leaf(&column, line, Some(&text)));
            seen.push((column, text));
        }
    }
    record
}

fn leaf(name: &str, line: u64, text: Option<&str>) -> Element {
    let mut leaf = Element::new(name, line);
    text.into_iter().for_each(|text| leaf.push_text(text));
    leaf
}

/// Elements within others of these names, the outermost first.
fn within(path: &[&str], line: u64, parts: Vec<Element>) -> Element {
    let mut names = path.iter().rev();
    let mut element = Element::new(names.next().copied().unwrap_or_default(), line);
    parts.into_iter().for_each(|part| element.push_child(part));
    names.fold(element, |inner, name| {
        let mut outer = Element::new(name, line);
        outer.push_child(inner);
        outer
    })
}
