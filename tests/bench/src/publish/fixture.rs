//! A list of invented entries with texts like those of an official list.

use std::sync::Arc;

use comity_bench::report::note;
use comity_core::Timestamp;
use comity_core::list::EntryId;
use comity_core::members::genesis::Genesis;
use comity_core::testing::{Depth, Federation, History, Say, measure, member};

/// A list that grows.
pub(super) struct GrowingList {
    history: History,
    ids: Vec<EntryId>,
    measures: usize,
}

impl GrowingList {
    pub(super) fn new(entries: usize) -> Self {
        let (mut history, proposer) = (History::new(Federation::ruled(2, "quorum(1/2)")), member("FR"));
        let mut ids: Vec<EntryId> = Vec::with_capacity(entries);
        for n in 0..entries {
            ids.push(history.list_text(proposer, part(n)));
            if ids.len().is_multiple_of(10_000) {
                note(&format!("publish: {} of {entries} entries listed", ids.len()));
            }
        }
        Self { history, ids, measures: 0 }
    }

    pub(super) fn genesis(&self) -> Arc<Genesis> {
        Arc::clone(&self.history.federation.genesis)
    }

    pub(super) fn publications(&self) -> u64 {
        self.history.state.public_log().size()
    }

    /// Adds a measure to this many entries, spread over the list, a minute later.
    pub(super) fn change(&mut self, entries: usize) {
        if let Some(later) = Timestamp::from_micros(self.history.state.list_time().as_micros() + 60_000_000) {
            self.history.until(&later.to_string());
        }
        for id in self.ids.iter().step_by(self.ids.len() / entries).take(entries) {
            self.measures += 1;
            self.history.say(member("FR"), Say::Attach(id.clone(), measure(&format!("FR-{}", self.measures))));
        }
    }

    pub(super) fn export(&self) -> Vec<u8> {
        self.history.export(Depth::Public, &self.history.federation.voters()).to_bytes()
    }
}

fn part(n: usize) -> Vec<u8> {
    let part = serde_json::json!({
        "subject": {
            "kind": "person",
            "names": [
                {"full": format!("DOE, Ada {n}"), "kind": "primary"},
                {"full": format!("دو، آدا {n}"), "script": "Arab"},
                {"full": format!("DO, Aida {n}"), "quality": "weak"},
            ],
            "birth_dates": ["1961-02-07"],
            "birth_places": ["Homs"],
            "nationalities": ["SY"],
            "positions": ["Director of the institute"],
            "identifiers": [{"kind": "passport", "value": format!("N{n:07}"), "country": "SY"}],
            "addresses": [{"street": format!("Street {n}"), "city": "Damascus", "country": "SY"}],
            "source_records": [{"list": "us-ofac-sdn", "id": n.to_string()}],
            // Every 272nd entry is a hub.
            "links": [{"relation": "acts_for", "name": "DOE, Ada", "record": {"list": "us-ofac-sdn", "id": (n - n % 272).to_string()}}],
        },
        "statement_of_case": "Directed the work on agents that were used against civilians, as the fact-finding mission reported. ".repeat(4),
        "incidents": [{"date": "2017-04-04", "place": "Khan Shaykhun", "country": "SY", "agent": "sarin"}],
    });
    comity_core::values::canonical::to_vec(&part)
}
