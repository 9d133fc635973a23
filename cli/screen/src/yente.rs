//! Answers requests in the form of yente 5 (<https://github.com/opensanctions/yente>), whose clients many banks have.

mod datasets;
mod entities;
mod example;
mod request;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::official::ftm;
use comity_names::{MATCHER_VERSION, NotChecked, Reason};
use serde_json::{Map, Value, json};

use self::example::{Example, Request, Weight};
use self::request::{ALL_LISTS, Parameters};
pub use self::request::{BODY_MAX_BYTES, Refusal};
use crate::answer::{Answer, ListHit, UncheckedReason};
use crate::list_faults::ListFault;
use crate::screening::Screening;

/// The name of the only way of scoring.
const ALGORITHM: &str = "comity";

/// Lists that answer requests.
pub struct Service {
    screening: Screening,
    /// The position of each entry, also by the ids of those that were merged into it.
    by_id: BTreeMap<String, usize>,
}

/// The answer of `/entities`.
pub enum EntityResponse {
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

    /// Its lists.
    pub fn screening(&self) -> &Screening {
        &self.screening
    }

    /// The answer of the health routes. `outdated` are the lists that stay in use although their files have changed.
    pub fn status(&self, warnings: &[String], outdated: &[String], faults: &[ListFault]) -> Value {
        json!({
            "status": if faults.is_empty() { "ok" } else { "not_ready" },
            "matcher": MATCHER_VERSION,
            "lists": self.screening.lists(),
            "outdated": outdated,
            "warnings": warnings,
            "faults": Vec::from_iter(faults.iter().map(|fault| &fault.words)),
        })
    }

    /// `GET /catalog`.
    pub fn catalog(&self, outdated: &[String]) -> Value {
        let is_current = |name: &str| outdated.iter().all(|list| list != name && !ALL_LISTS.contains(&name));
        let lists = self.screening.lists();
        let dataset = |name: &str, count: usize, date: Option<String>, children: Vec<&str>| {
            json!({
                "name": name, "title": name, "entity_count": count, "children": children, "load": true,
                "version": date, "index_version": date, "index_current": is_current(name),
            })
        };
        let names = || Vec::from_iter(lists.iter().map(|info| info.list.as_str()));
        let all = ALL_LISTS.map(|name| dataset(name, self.screening.entries.len(), None, names()));
        let each = lists.iter().map(|it| dataset(&it.list, it.entries, it.date.map(|it| it.to_string()), Vec::new()));
        let datasets: Vec<Value> = all.into_iter().chain(each).collect();
        let current = Vec::from_iter(ALL_LISTS.into_iter().chain(names()).filter(|name| is_current(name)));
        json!({"datasets": datasets, "current": current, "outdated": outdated, "index_stale": !outdated.is_empty()})
    }

    /// `GET /algorithms`.
    pub fn algorithms() -> Value {
        let description = format!("comity's matcher, version {MATCHER_VERSION}");
        let algorithm = json!({"name": ALGORITHM, "description": description, "features": {}, "docs": {}});
        json!({"algorithms": [algorithm], "default": ALGORITHM, "best": ALGORITHM})
    }

    /// `GET /entities/{id}?{query}`.
    pub fn entity(&self, id: &str, query: &str) -> Result<EntityResponse, Refusal> {
        let (entry, subject) = self.by_id.get(id).and_then(|at| self.screening.entry(*at)).ok_or(Refusal::NoEntity)?;
        Ok(match entities::id(entry) {
            own if own == id => {
                EntityResponse::Entity(entities::of(entry, subject, Parameters::of(query).is_nested()).into())
            }
            own => EntityResponse::MergedInto(own),
        })
    }

    /// `POST /match/{dataset}?{query}`. While the lists have `faults`, only queries with a match are answered.
    pub fn matches(&self, dataset: &str, query: &str, body: &[u8], faults: &[ListFault]) -> Result<Value, Refusal> {
        let (parameters, request) = (Parameters::of(query), Request::read(body)?);
        let lists = parameters.lists(dataset, self.screening.lists())?;
        let threshold = parameters.score("threshold")?.unwrap_or(self.screening.min_score);
        let cutoff = parameters.score("cutoff")?.map_or(threshold, |cutoff| cutoff.min(threshold));
        let limit = parameters.limit()?;
        parameters.check_changed_since()?;
        let is_wanted = |hit: &ListHit<'_>| {
            lists.contains(&hit.entry.list.as_str())
                && !parameters.has("exclude_schema", ftm::schema_of(hit.subject.kind))
                && !parameters.has("exclude_entity_ids", &entities::id(hit.entry))
        };
        let mut responses = Map::new();
        let mut not_checked = BTreeMap::new();
        let mut not_cleared = Vec::new();
        for (key, example) in request.queries {
            let Some((mut answer, is_checked)) = self.answer(&key, &example, cutoff)? else { continue };
            // One result for each entry.
            let mut seen = BTreeSet::new();
            answer.hits.retain(|hit| is_wanted(hit) && seen.insert(entities::id(hit.entry)));
            let has_match = answer.hits.iter().any(|hit| is_match(hit, threshold));
            match answer.not_checked.filter(|_| !is_checked && !has_match) {
                _ if !has_match && !faults.is_empty() => not_cleared.push(key),
                Some(cause) => not_checked.extend([(key, cause)]),
                None => responses.extend([(key, response(example, answer, threshold, limit))]),
            }
        }
        if !not_cleared.is_empty() {
            let faults = faults.iter().map(|fault| fault.words.clone()).collect();
            return Err(Refusal::NotReady { faults, queries: not_cleared, responses });
        }
        // INVARIANT: no results always means that a name was checked. Clients do not read the status of one query.
        if !not_checked.is_empty() {
            return Err(Refusal::NotChecked { causes: not_checked, responses });
        }
        Ok(Value::from_iter([("responses", Value::from(responses)), ("limit", limit.into())]))
    }

    /// The answer for all names of a query, with the best hits first, and whether any of them could be checked.
    fn answer(&self, key: &str, example: &Example, cutoff: u8) -> Result<Option<(Answer<'_>, bool)>, Refusal> {
        let (mut all, mut is_checked) = (None::<Answer<'_>>, false);
        for (row, weight) in example.customers(key)? {
            let has_kind = row.parties.iter().any(|party| party.customer.kind.is_some());
            let mut answer = self.screening.answer_down_to(row, cutoff);
            // One word is too little for a person, but it was compared with all other kinds.
            let is_firm = !has_kind && answer.not_checked == Some(UncheckedReason::Name(NotChecked::OneWord));
            is_checked |=
                weight == Weight::Number || (weight == Weight::Name && (answer.not_checked.is_none() || is_firm));
            answer.not_checked = answer.not_checked.filter(|_| matches!(weight, Weight::Name | Weight::Text));
            match &mut all {
                None => all = Some(answer),
                Some(all) => {
                    all.not_checked = all.not_checked.or(answer.not_checked);
                    all.hits.extend(answer.hits);
                    all.namesakes.extend(answer.namesakes);
                }
            }
        }
        Ok(all.map(|mut all| {
            all.hits.sort_by(|a, b| b.verdict.cmp(&a.verdict).then(b.score.total_cmp(&a.score)));
            let mut seen = BTreeSet::from_iter(all.hits.iter().map(|hit| (&hit.entry.list, hit.entry.record.as_str())));
            all.namesakes.retain(|it| seen.insert((it.list, it.record)));
            (all, is_checked)
        }))
    }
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
        ("unread", answer.unread.iter().map(|field| field.as_str()).chain(example.ignored()).collect()),
        ("namesakes", json!(answer.namesakes)),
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
        ("explanations", json!({ALGORITHM: explanation})),
        ("verdict", json!(hit.verdict)),
        ("reasons", json!(hit.reasons)),
    ];
    let mut entity = entities::of(hit.entry, hit.subject, false);
    entity.extend(fields.map(|(name, value)| (name.to_owned(), value)));
    entity.into()
}
