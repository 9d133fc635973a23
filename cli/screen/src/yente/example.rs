//! Reads the customers of a request, in the terms of FollowTheMoney.

use std::collections::BTreeMap;
use std::sync::Arc;

use comity_core::official::ftm;
use comity_core::subjects::subject::CountryCode;
use comity_import::{Grid, spreadsheet};
use comity_names::Customer;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::request::{QUERIES_MAX, Refusal};
use crate::cell::{CellTextStatus, ColumnName, FurtherCell};
use crate::customer_field::CustomerField;
use crate::customers::CustomerRow;
use crate::party::ScreenedParty;
use crate::value_parsing::{VALUES_MAX, birth_dates, identifier, usable};

const NAME_PARTS: [&str; 6] = ["firstName", "secondName", "middleName", "fatherName", "lastName", "motherName"];
const ALIASES: [&str; 4] = ["alias", "previousName", "weakAlias", "abbreviation"];
const COUNTRIES: [&str; 7] =
    ["country", "nationality", "citizenship", "birthCountry", "jurisdiction", "mainCountry", "flag"];
const WALLETS: [&str; 4] = ["publicKey", "cryptoAddress", "cryptoWallets", "accountId"];
/// Each says whom a query means, also without a name.
const SURE_NUMBERS: [&str; 5] = ["publicKey", "cryptoAddress", "cryptoWallets", "imoNumber", "swiftBic"];
/// `text` is comity's own.
const OTHERS: [&str; 4] = ["name", "birthDate", "text", ADDRESS];
const ADDRESS: &str = "address";

/// The most former surnames that are tried with each name.
const SURNAMES_MAX: usize = 10;

/// The body of a request.
#[derive(Deserialize)]
pub(super) struct Request {
    pub(super) queries: BTreeMap<String, Example>,
}

impl Request {
    pub(super) fn read(body: &[u8]) -> Result<Self, Refusal> {
        let request: Self = serde_json::from_slice(body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body))?;
        match request.queries.len() {
            1..=QUERIES_MAX => Ok(request),
            count => Err(Refusal::QueryCount(count)),
        }
    }
}

/// A query.
#[derive(Serialize, Deserialize)]
pub(super) struct Example {
    id: Option<String>,
    schema: String,
    properties: BTreeMap<String, Value>,
}

/// What a part of a query means for whether the query was checked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Weight {
    /// It is enough if it can be checked, and reported if not.
    Name,
    /// It is reported if it cannot be checked.
    Text,
    /// It can only add hits.
    Hint,
    /// The number of a wallet, a ship or a bank, which needs no name.
    Number,
}

impl Example {
    /// One customer for each of its names, so that each is checked as fully as the first.
    pub(super) fn customers(&self, key: &str) -> Result<Vec<(CustomerRow, Weight)>, Refusal> {
        let kind = match self.schema.as_str() {
            "Thing" | "LegalEntity" | "Vehicle" | "CryptoWallet" => None,
            schema => Some(ftm::kind_of(schema).ok_or_else(|| Refusal::Schema(key.to_owned()))?),
        };
        let mut unread = Vec::new();
        let numbers = self.properties.keys().map(String::as_str).filter(|it| is_number(it));
        let customer = Customer {
            kind,
            birth_dates: usable(&self.texts(["birthDate"]), CustomerField::BirthDate, &mut unread, birth_dates)
                .concat(),
            countries: usable(&self.texts(COUNTRIES), CustomerField::Country, &mut unread, CountryCode::of_text),
            identifiers: usable(&self.texts(numbers), CustomerField::Identifier, &mut unread, identifier),
            ..Customer::default()
        };
        let too_many = || Refusal::NameCount(key.to_owned());
        let kinds = [(self.names().ok_or_else(too_many)?, Weight::Name), (self.texts(ALIASES), Weight::Hint)];
        // A short alias may be a former surname, which is tried with the given names.
        let surnames =
            Vec::from_iter(self.texts(ALIASES).into_iter().filter(|alias| is_surname(alias)).take(SURNAMES_MAX));
        let named = |name, weight| {
            let further_names = if weight == Weight::Name { surnames.clone() } else { Vec::new() };
            (
                ScreenedParty {
                    customer: Customer { name, further_names, ..customer.clone() },
                    ..ScreenedParty::default()
                },
                weight,
            )
        };
        let names = kinds.into_iter().flat_map(|(names, weight)| names.into_iter().map(move |name| (name, weight)));
        let mut parties: Vec<(ScreenedParty, Weight)> =
            names.take(VALUES_MAX + 1).map(|(name, weight)| named(name, weight)).collect();
        let texts = self.texts(["text"]);
        if parties.is_empty() && (texts.is_empty() || !customer.identifiers.is_empty()) {
            let has_number = self.texts(SURE_NUMBERS).iter().any(|text| identifier(text).is_some());
            parties.push(named(String::new(), if has_number { Weight::Number } else { Weight::Name }));
        }
        parties.extend(texts.into_iter().map(|text| (ScreenedParty::text(text), Weight::Text)));
        if parties.len() > VALUES_MAX {
            return Err(too_many());
        }
        // Without a name, whatever comes first must be checked.
        parties
            .first_mut()
            .filter(|(_, weight)| *weight != Weight::Number)
            .into_iter()
            .for_each(|it| it.1 = Weight::Name);
        let row = |party| CustomerRow { parties: vec![party], unread: unread.clone(), ..CustomerRow::default() };
        let mut rows = Vec::from_iter(parties.into_iter().map(|(party, weight)| (row(party), weight)));
        if let Some((first, _)) = rows.first_mut() {
            first.cells = self.further_cells();
        }
        Ok(rows)
    }

    /// The addresses, and the numbers that cannot be read as one. yente's client does not show what was left out.
    fn further_cells(&self) -> Vec<FurtherCell> {
        let mut cells = Vec::new();
        for property in self.properties.keys().filter(|it| *it == ADDRESS || is_number(it)) {
            let column = Arc::new(ColumnName { column: String::new(), header: property.clone() });
            let mut texts = self.texts([property.as_str()]);
            if property != ADDRESS {
                // A number with a label or a remark can be read, and still be compared wrongly as a whole.
                texts.retain(|text| identifier(text).is_none() || text.contains([' ', '/', ':']));
            }
            cells.extend(
                texts.into_iter().map(|text| FurtherCell::new(text, Arc::clone(&column), CellTextStatus::Text)),
            );
        }
        cells
    }

    /// The properties that are not compared, or not wholly.
    pub(super) fn ignored(&self) -> impl Iterator<Item = &str> {
        let read = [&NAME_PARTS[..], &ALIASES, &COUNTRIES, &OTHERS];
        let is_read = move |name: &str| is_number(name) || read.iter().any(|names| names.contains(&name));
        let is_mother = |name: &str| name == "motherName" && !self.texts([name]).iter().all(|it| self.is_own_part(it));
        let is_nested = |value: &Value| value.is_object() || value.is_array() || value.is_boolean();
        let has_nested = move |value: &Value| values(value).iter().any(is_nested);
        let ignored =
            self.properties.iter().filter(move |(name, it)| !is_read(name) || is_mother(name) || has_nested(it));
        ignored.map(|(name, _)| name.as_str())
    }

    /// Whether a mother's name may be the customer's second surname.
    fn is_own_part(&self, mother: &str) -> bool {
        !mother.contains(' ') && self.properties.contains_key("firstName")
    }

    /// The whole names, and each combination of the parts. `None` if those are too many.
    fn names(&self) -> Option<Vec<String>> {
        let mut combined = vec![String::new()];
        for property in NAME_PARTS {
            let mut parts = self.texts([property]);
            // A parent's name can be a part of the customer's, or stand beside it.
            let is_beside =
                property == "motherName" || (property == "fatherName" && parts.iter().any(|it| it.contains(' ')));
            if is_beside || parts.is_empty() {
                parts.retain(|part| property != "motherName" || self.is_own_part(part));
                parts.insert(0, String::new());
            }
            if combined.len() * parts.len() > VALUES_MAX {
                return None;
            }
            let joined = combined.iter().flat_map(|a| parts.iter().map(move |b| format!("{a} {b}").trim().to_owned()));
            combined = joined.collect();
        }
        let whole = self.texts(["name"]);
        // Beside a whole name, a family name alone is not a further name.
        combined.retain(|name| !name.is_empty() && (whole.is_empty() || name.contains(' ')));
        Some([whole, combined].concat())
    }

    fn texts<'a>(&self, properties: impl IntoIterator<Item = &'a str>) -> Vec<String> {
        let values = properties.into_iter().filter_map(|property| self.properties.get(property)).flat_map(values);
        let text = |value: &Value| match value {
            // Question marks for a name are not the same as no name.
            Value::String(text) if comity_names::is_unreadable(text) => Some(Grid::as_read(text).to_string()),
            Value::String(text) => spreadsheet::unless_placeholder(&Grid::as_read(text)).map(str::to_owned),
            value => value.as_number().map(ToString::to_string),
        };
        values.filter_map(text).collect()
    }
}

/// A property has one value or a list of them.
fn values(property: &Value) -> &[Value] {
    property.as_array().map_or(std::slice::from_ref(property), Vec::as_slice)
}

/// One word, perhaps with particles such as `van der`.
fn is_surname(alias: &str) -> bool {
    alias.split_whitespace().filter(|word| word.chars().count() > 3).count() <= 1
}

fn is_number(property: &str) -> bool {
    ftm::is_identifier(property) || WALLETS.contains(&property)
}
