//! Reads the parameters and the examples of a request.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::ftm;
use comity_core::subject::CountryCode;
use comity_import::{Grid, spreadsheet};
use comity_names::Customer;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::answer::Unchecked;
use crate::customer_field::CustomerField;
use crate::customers::CustomerRow;
use crate::lists::ListInfo;
use crate::screening::LOWEST_MIN_SCORE;
use crate::typed::{VALUES_MAX, birth_dates, identifier, usable};

pub const BODY_MAX_BYTES: usize = 1 << 20;
// yente's defaults.
const QUERIES_MAX: usize = 100;
const DEFAULT_LIMIT: usize = 5;
const LIMIT_MAX: usize = 500;
/// The dataset of all lists.
const DEFAULT: &str = "default";

const NAME_PARTS: [&str; 6] = ["firstName", "secondName", "middleName", "fatherName", "motherName", "lastName"];
const ALIASES: [&str; 4] = ["alias", "previousName", "weakAlias", "abbreviation"];
const COUNTRIES: [&str; 7] =
    ["country", "nationality", "citizenship", "birthCountry", "jurisdiction", "mainCountry", "flag"];

/// Why a request has no results.
#[derive(Debug, thiserror::Error)]
pub enum Refusal {
    #[error("the request has more than {BODY_MAX_BYTES} bytes: send fewer queries at once")]
    TooLarge,
    #[error("the request is not {{\"queries\": {{KEY: {{\"schema\": …, \"properties\": …}}}}}}: {0}")]
    Malformed(#[from] serde_json::Error),
    #[error("{0} queries: send 1 to {QUERIES_MAX} at once")]
    QueryCount(usize),
    #[error("{0}: expected a number from 0 to 1")]
    Score(&'static str),
    #[error("limit: expected a number from 1 to {LIMIT_MAX}")]
    Limit,
    #[error("no such dataset: {asked}. There are {DEFAULT}, {}", known.join(", "))]
    NoDataset { asked: String, known: Vec<String> },
    #[error("the filters leave no list to screen against: all lists have only the topic sanction")]
    NoList,
    #[error("{0}: expected the schema Person, Organization, Company, PublicBody, LegalEntity, Vessel or Airplane")]
    Schema(String),
    #[error("{0}: more than {VALUES_MAX} names: divide them among several queries")]
    NameCount(String),
    #[error("NOT CHECKED: {}", .0.iter().map(|(key, it)| format!("{key}: {}", it.in_words())).collect::<Vec<_>>().join("; "))]
    NotChecked(BTreeMap<String, Unchecked>),
    #[error("no such entity")]
    NoEntity,
}

/// What follows the `?`.
pub(super) struct Parameters(Vec<(String, String)>);

impl Parameters {
    pub(super) fn of(query: &str) -> Self {
        Self(form_urlencoded::parse(query.as_bytes()).into_owned().collect())
    }

    fn all(&self, name: &'static str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn has(&self, name: &'static str, value: &str) -> bool {
        self.all(name).any(|it| it == value)
    }

    pub(super) fn is_nested(&self) -> bool {
        !self.all("nested").any(|value| ["false", "0", "no", "off"].contains(&value.to_lowercase().as_str()))
    }

    pub(super) fn score(&self, name: &'static str) -> Result<Option<u8>, Refusal> {
        let Some(text) = self.all(name).last() else { return Ok(None) };
        let score = text.parse::<f64>().ok().filter(|it| (0.0..=1.0).contains(it)).ok_or(Refusal::Score(name))?;
        Ok(Some(((score * 100.0).round() as u8).max(LOWEST_MIN_SCORE)))
    }

    pub(super) fn limit(&self) -> Result<usize, Refusal> {
        let limit = self.all("limit").last().map_or(Ok(DEFAULT_LIMIT), str::parse);
        limit.ok().filter(|limit| (1..=LIMIT_MAX).contains(limit)).ok_or(Refusal::Limit)
    }

    /// The lists to search. Of several, `yente-client` puts the first into the path and the others into `include_dataset`.
    pub(super) fn lists<'a>(&self, dataset: &str, all: &'a [ListInfo]) -> Result<Vec<&'a str>, Refusal> {
        let mut lists: Vec<&str> = all.iter().map(|info| info.list.as_str()).collect();
        let named: Vec<&str> = self.all("include_dataset").chain(Some(dataset).filter(|it| *it != DEFAULT)).collect();
        if let Some(unknown) = named.iter().find(|name| **name != DEFAULT && !lists.contains(name)) {
            let known = lists.into_iter().map(str::to_owned).collect();
            return Err(Refusal::NoDataset { asked: (*unknown).to_owned(), known });
        }
        let is_named = |list| named.is_empty() || named.contains(&DEFAULT) || named.contains(&list);
        lists.retain(|list| is_named(*list) && !self.has("exclude_dataset", list));
        let has_topic = self.all("topics").next().is_none() || self.has("topics", "sanction");
        if has_topic && !lists.is_empty() { Ok(lists) } else { Err(Refusal::NoList) }
    }
}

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

/// A customer in the terms of FollowTheMoney.
#[derive(Serialize, Deserialize)]
pub(super) struct Example {
    id: Option<String>,
    schema: String,
    properties: BTreeMap<String, Value>,
}

impl Example {
    /// One customer for each of its names, so that each is checked as fully as the first. Only the first has the aliases.
    pub(super) fn customers(&self, key: &str) -> Result<Vec<CustomerRow>, Refusal> {
        let kind = match self.schema.as_str() {
            "Thing" | "LegalEntity" | "Vehicle" => None,
            schema => Some(ftm::kind_of(schema).ok_or_else(|| Refusal::Schema(key.to_owned()))?),
        };
        let mut aliases = self.texts(ALIASES);
        let names = self.names().filter(|names| names.len() + aliases.len() <= VALUES_MAX);
        let mut names = names.ok_or_else(|| Refusal::NameCount(key.to_owned()))?;
        if names.is_empty() {
            names.push(aliases.first().cloned().unwrap_or_default());
        }
        let mut unread = Vec::new();
        let numbers = self.properties.keys().map(String::as_str).filter(|it| ftm::is_identifier(it));
        let customer = Customer {
            kind,
            birth_dates: usable(&self.texts(["birthDate"]), CustomerField::BirthDate, &mut unread, birth_dates)
                .concat(),
            countries: usable(&self.texts(COUNTRIES), CustomerField::Country, &mut unread, CountryCode::of_text),
            identifiers: usable(&self.texts(numbers), CustomerField::Identifier, &mut unread, identifier),
            ..Customer::default()
        };
        let row = |name| CustomerRow {
            unread: unread.clone(),
            ..Customer { name, aliases: std::mem::take(&mut aliases), ..customer.clone() }.into()
        };
        Ok(names.into_iter().map(row).collect())
    }

    /// The whole names, and each combination of the parts. `None` if those are too many.
    fn names(&self) -> Option<Vec<String>> {
        let mut combined: Vec<String> = Vec::new();
        for parts in NAME_PARTS.map(|part| self.texts([part])).into_iter().filter(|parts| !parts.is_empty()) {
            combined = match combined.len() * parts.len() {
                0 => parts,
                1..=VALUES_MAX => combined.iter().flat_map(|a| parts.iter().map(move |b| format!("{a} {b}"))).collect(),
                _ => return None,
            };
        }
        let whole = self.texts(["name"]);
        // Beside a whole name, a family name alone is not a further name.
        combined.retain(|name| whole.is_empty() || name.contains(' '));
        Some([whole, combined].concat())
    }

    /// A property has one value or a list of them.
    fn texts<'a>(&self, properties: impl IntoIterator<Item = &'a str>) -> Vec<String> {
        let values = properties.into_iter().filter_map(|property| self.properties.get(property));
        let values = values.flat_map(|value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice));
        let text = |value: &Value| match value {
            Value::String(text) => spreadsheet::known(&Grid::as_read(text)).map(str::to_owned),
            value => value.as_number().map(ToString::to_string),
        };
        values.filter_map(text).collect()
    }
}
