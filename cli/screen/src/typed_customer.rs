//! One customer, from options or from a form.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;
use std::path::Path;

use comity_core::subjects::subject::{CountryCode, SubjectKind};
use comity_core::values::canonical::Hex32;
use comity_core::values::edtf::DateRange;
use comity_import::{Grid, spreadsheet};
use comity_names::{Customer, Screener};
use comity_system::fs::{self, File};

use crate::customer_field::CustomerField;
use crate::customers::CustomerRow;
use crate::party::ScreenedParty;
use crate::value_parsing;

/// It keeps a number apart from an Arabic name before it.
const LEFT_TO_RIGHT: char = '\u{200e}';

#[derive(Debug, Clone)]
pub struct TypedCustomer {
    pub id: Option<String>,
    pub name: String,
    /// Whether `name` is a text in which names may stand.
    pub is_text: bool,
    pub kind: Option<SubjectKind>,
    /// The readings of one date.
    pub birth_dates: Vec<DateRange>,
    pub countries: Vec<CountryCode>,
    pub identifiers: Vec<String>,
}

impl TypedCustomer {
    /// From the filled fields of a form. The error is for the person who filled it in.
    pub fn of_form(typed: &BTreeMap<String, String>) -> Result<Self, String> {
        let text = |field| typed.get(field).map(String::as_str);
        let wrong = |label| move |problem| format!("{label}: {problem}.");
        let birth_dates = text("birth_date").map(Self::birth_dates).transpose().map_err(wrong("Date of birth"))?;
        Ok(Self {
            id: typed.get("id").cloned(),
            kind: text("kind").map(spreadsheet::subject_kind).transpose().map_err(|error| error.to_string())?,
            birth_dates: birth_dates.unwrap_or_default(),
            countries: Vec::from_iter(text("country").map(Self::country).transpose().map_err(wrong("Country"))?),
            identifiers: Vec::from_iter(typed.get("identifier").cloned()),
            name: text("name").ok_or("Enter a name, or choose a file.")?.to_owned(),
            is_text: false,
        })
    }

    pub fn birth_dates(text: &str) -> Result<Vec<DateRange>, &'static str> {
        let read = text.parse().ok().map(|date| vec![date]).or_else(|| value_parsing::birth_dates(text));
        read.ok_or("expected a date such as 1961-03-04, 4 March 1961 or 1961")
    }

    pub fn country(text: &str) -> Result<CountryCode, &'static str> {
        CountryCode::of_text(text).ok_or("expected a country's name, or a code such as SY or SYR")
    }

    /// All that is given, for the top of a report.
    pub fn in_words(&self) -> String {
        let mut parts = Vec::from_iter(self.id.iter().chain([&self.name]).cloned());
        parts.extend(self.kind.map(|kind| kind.as_str().to_owned()));
        parts.extend(self.birth_dates.iter().map(DateRange::in_words));
        parts.extend(self.countries.iter().map(ToString::to_string).chain(self.identifiers.clone()));
        format!("{LEFT_TO_RIGHT}{}", parts.join(&format!("{LEFT_TO_RIGHT}; ")))
    }

    pub fn row(&self) -> CustomerRow {
        let Self { id, name, is_text, kind, birth_dates, countries, identifiers } = self.clone();
        let is_unread = !identifiers.iter().all(|identifier| Screener::compares_identifier(identifier));
        let unread = Vec::from_iter(is_unread.then_some(CustomerField::Identifier));
        let name = Grid::as_read(&name);
        let party = if is_text {
            ScreenedParty::text(name)
        } else {
            let customer = Customer { name, kind, birth_dates, countries, identifiers, ..Customer::default() };
            ScreenedParty { customer, ..ScreenedParty::default() }
        };
        let id = id.as_deref().and_then(spreadsheet::unless_placeholder).map(str::to_owned);
        CustomerRow { id, unread, parties: vec![party], ..CustomerRow::default() }
    }
}

/// A file of customers, for the top of a report.
pub fn file_in_words(path: &Path) -> String {
    format!("{LEFT_TO_RIGHT}{}", path.file_name().unwrap_or_default().display())
}

/// The hash that ties a report to its file of customers. `None` for a pipe, which can be read only once.
pub fn file_sha256(path: &Path) -> Option<Hex32> {
    let file = fs::is_file(path).then(|| File::open(path))?;
    file.and_then(comity_core::sha256_of_reader).ok().map(Hex32)
}
