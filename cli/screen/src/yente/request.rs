//! Reads the parameters of a request, and says why one is refused.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::values::edtf::PartialDate;
use serde_json::{Map, Value};

use super::datasets::list_of;
use crate::answer::UncheckedReason;
use crate::lists::ListInfo;
use crate::screening::LOWEST_MIN_SCORE;
use crate::value_parsing::VALUES_MAX;

pub const BODY_MAX_BYTES: usize = 1 << 20;
// yente's defaults.
pub(super) const QUERIES_MAX: usize = 100;
const DEFAULT_LIMIT: usize = 5;
const LIMIT_MAX: usize = 500;
/// The datasets that have all lists.
pub(super) const ALL_LISTS: [&str; 2] = ["default", "sanctions"];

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
    #[error("changed_since: expected a date such as 2026-03-14, or a time such as 2026-03-14T09:30:00")]
    ChangedSince,
    #[error("no such dataset: {asked}. There are {}, {}", ALL_LISTS.join(", "), known.join(", "))]
    NoDataset { asked: String, known: Vec<String> },
    #[error("the filters leave no list to screen against: all lists have only the topic sanction")]
    NoList,
    #[error(
        "{0}: expected the schema Person, Organization, Company, PublicBody, LegalEntity, Vessel, Airplane or \
         CryptoWallet"
    )]
    Schema(String),
    #[error("{0}: more than {VALUES_MAX} names: divide them among several queries")]
    NameCount(String),
    /// With the answers to the other queries.
    #[error("NOT CHECKED: {}", in_words(causes))]
    NotChecked { causes: BTreeMap<String, UncheckedReason>, responses: Map<String, Value> },
    /// With the keys of the queries without a match, and the answers to the others.
    #[error("NOT CHECKED: {}. Nobody is cleared until that is mended", faults.join("; "))]
    NotReady { faults: Vec<String>, queries: Vec<String>, responses: Map<String, Value> },
    #[error("no such entity")]
    NoEntity,
}

fn in_words(causes: &BTreeMap<String, UncheckedReason>) -> String {
    causes.iter().map(|(key, cause)| format!("{key}: {}", cause.in_words())).collect::<Vec<_>>().join("; ")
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

    /// Its value is not used, so every entry counts as changed.
    pub(super) fn check_changed_since(&self) -> Result<(), Refusal> {
        let is_of_times = |c: char| c.is_ascii_digit() || ":.+- Z".contains(c);
        let is_valid = |text: &str| {
            let (day, time) = text.split_once(['T', ' ']).unwrap_or((text, "00"));
            let has_hour = time.get(..2).and_then(|hour| hour.parse().ok()).is_some_and(|hour: u8| hour < 24);
            day.len() == 10 && day.parse::<PartialDate>().is_ok() && has_hour && time.chars().all(is_of_times)
        };
        if self.all("changed_since").all(is_valid) { Ok(()) } else { Err(Refusal::ChangedSince) }
    }

    /// The lists to search. Of several, `yente-client` puts the first into the path and the others into `include_dataset`.
    pub(super) fn lists<'a>(&self, dataset: &str, all: &'a [ListInfo]) -> Result<Vec<&'a str>, Refusal> {
        let mut lists: Vec<&str> = all.iter().map(|info| info.list.as_str()).collect();
        let is_all = |name: &str| ALL_LISTS.contains(&name);
        // An imported file can have one of yente's names as its own.
        let known = lists.clone();
        let own_name = |name| if known.contains(&name) { name } else { list_of(name) };
        let named = self.all("include_dataset").chain(Some(dataset).filter(|it| !is_all(it)));
        let named: Vec<&str> = named.map(own_name).collect();
        let excluded: Vec<&str> = self.all("exclude_dataset").map(own_name).collect();
        if let Some(unknown) = named.iter().find(|name| !is_all(name) && !lists.contains(name)) {
            let known = lists.into_iter().map(str::to_owned).collect();
            return Err(Refusal::NoDataset { asked: (*unknown).to_owned(), known });
        }
        let is_named = |list| named.is_empty() || named.iter().any(|name| is_all(name) || *name == list);
        lists.retain(|list| is_named(*list) && !excluded.contains(list));
        let has_topic = self.all("topics").next().is_none() || self.has("topics", "sanction");
        if has_topic && !lists.is_empty() { Ok(lists) } else { Err(Refusal::NoList) }
    }
}
