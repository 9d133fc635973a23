//! Answers requests in the form of yente 5 (<https://github.com/opensanctions/yente>), whose clients many banks have.

mod entities;
mod request;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::ftm;
use comity_names::{MATCHER_VERSION, Reason};
use serde_json::{Map, Value, json};

pub use self::request::{BODY_MAX_BYTES, Refusal};
use self::request::{Example, Parameters, Request};
use crate::answer::{Answer, ListHit};
use crate::screening::Screening;

/// Lists that answer requests.
pub struct Service {
    screening: Screening,
    /// The position of each entry, also by the ids of those that were merged into it.
    by_id: BTreeMap<String, usize>,
}

/// The answer of `/entities`.
pub enum Fetched {
    /// As JSON.
    Entity(Value),
    /// The id of the entry that has replaced it.
    MergedInto(String),
}

impl Service {
    /// Indexes the ids.
    pub fn new(screening: Screening) -> Self {
        let entries = screening.entries.iter().enumerate();
        let by_id = entries.flat_map(|(at, entry)| entities::ids(entry).map(move |id| (id, at))).collect();
        Self { screening, by_id }
    }

    /// The answer of the health routes.
    pub fn status(&self, warnings: &[String]) -> Value {
        json!({"status": "ok", "matcher": MATCHER_VERSION, "lists": self.screening.lists(), "warnings": warnings})
    }

    /// `GET /entities/{id}?{query}`.
    pub fn entity(&self, id: &str, query: &str) -> Result<Fetched, Refusal> {
        let (entry, subject) = self.by_id.get(id).and_then(|at| self.screening.entry(*at)).ok_or(Refusal::NoEntity)?;
        Ok(match entities::id(entry) {
            own if own == id => Fetched::Entity(entities::of(entry, subject, Parameters::of(query).is_nested()).into()),
            own => Fetched::MergedInto(own),
        })
    }

    /// `POST /match/{dataset}?{query}`.
    pub fn matches(&self, dataset: &str, query: &str, body: &[u8]) -> Result<Value, Refusal> {
        let (parameters, request) = (Parameters::of(query), Request::read(body)?);
        let lists = parameters.lists(dataset, self.screening.lists())?;
        let threshold = parameters.score("threshold")?.unwrap_or(self.screening.min_score);
        let cutoff = parameters.score("cutoff")?.map_or(threshold, |cutoff| cutoff.min(threshold));
        let limit = parameters.limit()?;
        let is_wanted = |hit: &ListHit<'_>| {
            lists.contains(&hit.entry.list.as_str())
                && !parameters.has("exclude_schema", ftm::schema_of(hit.subject.kind))
                && !parameters.has("exclude_entity_ids", &entities::id(hit.entry))
        };
        let (mut responses, mut not_checked) = (Map::new(), BTreeMap::new());
        for (key, example) in request.queries {
            let answers = example.customers(&key)?.into_iter().map(|row| self.screening.answer_down_to(row, cutoff));
            let Some(mut answer) = answers.reduce(joined) else { continue };
            // One result for each entry.
            let mut seen = BTreeSet::new();
            answer.hits.retain(|hit| is_wanted(hit) && seen.insert(entities::id(hit.entry)));
            match answer.not_checked.filter(|_| !answer.hits.iter().any(|hit| is_match(hit, threshold))) {
                Some(cause) => not_checked.extend([(key, cause)]),
                None => responses.extend([(key, response(example, answer, threshold, limit))]),
            }
        }
        // INVARIANT: no results always means that the name was checked. Clients do not read the status of a single query.
        if !not_checked.is_empty() {
            return Err(Refusal::NotChecked(not_checked));
        }
        Ok(Value::from_iter([("responses", Value::from(responses)), ("limit", limit.into())]))
    }
}

/// The answer for two names of one customer, with the best hits first.
fn joined<'a>(mut answer: Answer<'a>, other: Answer<'a>) -> Answer<'a> {
    answer.not_checked = answer.not_checked.or(other.not_checked);
    answer.hits.extend(other.hits);
    answer.hits.sort_by(|a, b| b.verdict.cmp(&a.verdict).then(b.score.total_cmp(&a.score)));
    answer
}

fn response(example: Example, mut answer: Answer<'_>, threshold: u8, limit: usize) -> Value {
    // The limit must not cut off a match in favour of a result that is none.
    answer.hits.sort_by_key(|hit| !is_match(hit, threshold));
    let total = answer.hits.iter().filter(|hit| is_match(hit, threshold)).count();
    Value::from_iter([
        ("status", json!(200)),
        ("results", answer.hits.iter().take(limit).map(|hit| result(hit, threshold)).collect()),
        ("total", json!({"value": total, "relation": "eq"})),
        ("query", json!(example)),
        ("unread", json!(answer.unread)),
        ("not_checked", json!(answer.not_checked)),
    ])
}

fn is_match(hit: &ListHit<'_>, threshold: u8) -> bool {
    let is_number = |reason: &Reason| matches!(reason, Reason::SameIdentifier { .. } | Reason::ForgedIdentifier { .. });
    hit.score >= f64::from(threshold) / 100.0 || hit.reasons.iter().any(is_number)
}

fn result(hit: &ListHit<'_>, threshold: u8) -> Value {
    let explanation = json!({"score": hit.score, "detail": hit.reasons_in_words(), "candidate": hit.matched_name});
    let fields = [
        ("score", json!(hit.score)),
        ("match", json!(is_match(hit, threshold))),
        ("explanations", json!({"comity": explanation})),
        ("verdict", json!(hit.verdict)),
        ("reasons", json!(hit.reasons)),
    ];
    let mut entity = entities::of(hit.entry, hit.subject, false);
    entity.extend(fields.map(|(name, value)| (name.to_owned(), value)));
    entity.into()
}
