//! Reads what the results of an earlier screening say of each alert.

use std::collections::BTreeMap;
use std::path::Path;

use comity_screen::{Alert, EarlierResult};
use comity_system::file::read_bounded;
use serde::Deserialize;

use crate::failure::Failure;

/// Enough for two million customers.
const FILE_MAX_BYTES: u64 = 1 << 30;

/// A row of `-o csv`.
#[derive(Deserialize)]
struct CsvRow {
    customer: String,
    entry: String,
    alert: String,
}

/// A customer of `-o jsonl`, or all of `-o json`.
#[derive(Default, Deserialize)]
#[serde(default)]
struct JsonPart {
    customers: Vec<JsonPart>,
    name: String,
    hits: Vec<JsonHit>,
    dismissed: Vec<JsonHit>,
    not_checked_alert: Option<Alert>,
}

#[derive(Deserialize)]
struct JsonHit {
    list: String,
    record: String,
    alert: Option<Alert>,
}

pub(super) fn read(path: &Path) -> Result<BTreeMap<Alert, EarlierResult>, Failure> {
    let refused = |problem: String| {
        Failure::error(format!("{}: not the results of a screening with --receipts: {problem}", path.display()))
            .next("name what that run wrote with -o csv, jsonl or json, or leave --results out")
    };
    let text =
        comity_import::text::decode(&read_bounded(path, FILE_MAX_BYTES)?).map_err(|it| refused(it.to_string()))?;
    match text.trim_start().starts_with('{') {
        true => of_json(&text).map_err(|error| refused(error.to_string())),
        false => of_csv(&text).map_err(|error| refused(error.to_string())),
    }
}

fn of_csv(text: &str) -> csv::Result<BTreeMap<Alert, EarlierResult>> {
    let mut results = BTreeMap::new();
    for row in csv::Reader::from_reader(text.as_bytes()).deserialize() {
        let CsvRow { customer, entry, alert } = row?;
        results.extend(alert.parse().ok().map(|alert| (alert, EarlierResult { customer, entry })));
    }
    Ok(results)
}

fn of_json(text: &str) -> serde_json::Result<BTreeMap<Alert, EarlierResult>> {
    let mut results = BTreeMap::new();
    for part in serde_json::Deserializer::from_str(text).into_iter::<JsonPart>() {
        let part = part?;
        for customer in part.customers.iter().chain([&part]) {
            let hits = customer.hits.iter().chain(&customer.dismissed);
            let entries = hits.filter_map(|hit| Some((hit.alert?, format!("{}:{}", hit.list, hit.record))));
            for (alert, entry) in entries.chain(customer.not_checked_alert.map(|alert| (alert, String::new()))) {
                results.insert(alert, EarlierResult { customer: customer.name.clone(), entry });
            }
        }
    }
    Ok(results)
}
