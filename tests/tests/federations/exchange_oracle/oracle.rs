//! A simple model of what each member may see of every record. It follows the design's text and computes each answer
//! from plain structs, without a cache.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::exchange_oracle::plan::{ACTIONS, CEILINGS, MEMBERS, TIERS, Written, permits};

/// Members are numbers here, and times are microseconds since the epoch.
pub type Member = usize;

/// A national wording that one table of equivalences counts as secret, and the other does not know.
pub const WORDING: &str = "SECRET DES ALLIES";
const WORDING_TIER: u8 = 4;
/// The kind that released nodes cannot read.
pub const DELISTING_REQUEST: &str = "delisting_request";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Marking {
    pub tier: u8,
    pub to: BTreeSet<Member>,
    pub tiger: bool,
    pub orcon: bool,
    pub handling: &'static str,
    /// Whether it carries [`WORDING`], which is a French one.
    pub wording: bool,
}

impl Marking {
    pub fn json(&self) -> Value {
        let mut marking = json!({ "tier": TIERS[usize::from(self.tier)], "handling": self.handling });
        if self.orcon {
            marking["caveats"] = json!(["orcon"]);
        }
        if self.tiger {
            marking["compartments"] = json!(["TIGER"]);
        }
        let mut to: Vec<&str> = self.to.iter().map(|party| MEMBERS[*party]).collect();
        to.sort_unstable();
        if !to.is_empty() {
            marking["releasable_to"] = json!(to);
        }
        if self.wording {
            marking["national"] = json!(WORDING);
        }
        marking
    }

    /// The same marking, releasable only to `originator`.
    pub fn answering(&self, originator: Member) -> Self {
        Self { to: BTreeSet::from([originator]), ..self.clone() }
    }
}

/// On what terms a party is shown a record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Terms {
    pub until: Option<i64>,
    /// The purpose, if it was released onward.
    pub purpose: Option<String>,
}

#[derive(Debug, Clone)]
pub struct Record {
    pub id: String,
    pub version: String,
    pub by: Member,
    pub kind: String,
    pub marking: Marking,
    /// What `read` shows of it, and what `read_sources` does.
    pub read: Value,
    pub sources: Value,
    /// The ids of the linked records, of any member.
    pub links: BTreeSet<String>,
    /// The originator of the record that this one answers.
    pub answers: Option<Member>,
    pub shares: BTreeMap<Member, Terms>,
    pub withdrawn: bool,
    pub recalled: bool,
    /// The members to which any part of it was ever sent, according to the pages.
    pub went_to: BTreeSet<Member>,
}

impl Record {
    /// Its kind for policies and in the view `discover`.
    fn base_kind(&self) -> &str {
        if self.kind == DELISTING_REQUEST { "opinion" } else { &self.kind }
    }
}

/// What a policy may ask about.
pub struct Asked<'a> {
    pub record: &'a str,
    pub kind: &'a str,
    pub marking: &'a Marking,
    pub tier: u8,
    pub onward: bool,
    pub answers: bool,
}

/// The documents of one record, by the view's name.
pub type Documents = BTreeMap<String, Value>;

/// A copy that a member has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Copy {
    pub documents: Documents,
    pub marking: Marking,
    pub until: Option<i64>,
}

#[derive(Debug, Default)]
pub struct Oracle {
    pub records: Vec<Record>,
    /// By originator and party.
    pub policies: BTreeMap<(Member, Member), Vec<Written>>,
    pub wording_counts: bool,
    pub suspended: Option<Member>,
    /// The members whose nodes name the second document version. The others name none, like released nodes.
    pub upgraded: BTreeSet<Member>,
    /// Each member's copies of other members' records, by record id.
    pub copies: BTreeMap<Member, BTreeMap<String, Copy>>,
}

impl Oracle {
    pub fn record(&self, id: &str) -> &Record {
        self.records.iter().find(|record| record.id == id).unwrap()
    }

    pub fn record_mut(&mut self, id: &str) -> &mut Record {
        self.records.iter_mut().find(|record| record.id == id).unwrap()
    }

    pub fn owner(id: &str) -> Member {
        MEMBERS.iter().position(|member| id.starts_with(member)).unwrap()
    }

    /// The effective tier of a marking on a record of this member.
    pub fn tier(&self, by: Member, marking: &Marking) -> u8 {
        let counts = self.wording_counts && marking.wording && by == 0;
        if counts { marking.tier.max(WORDING_TIER) } else { marking.tier }
    }

    /// How many of the three views a party may have, counted from the first.
    pub fn views(&self, record: &Record, party: Member, at: i64) -> usize {
        let share = record.shares.get(&party);
        share.map_or(0, |terms| self.views_on(record, party, terms, at))
    }

    /// Like [`Self::views`], on terms that may not be approved yet.
    pub fn views_on(&self, record: &Record, party: Member, terms: &Terms, at: i64) -> usize {
        let tier = self.tier(record.by, &record.marking);
        let onward = terms.purpose.is_some();
        let passes_hard_rules = self.suspended != Some(party)
            && !record.withdrawn
            && !record.recalled
            && tier <= CEILINGS[party]
            && (record.kind != DELISTING_REQUEST || self.upgraded.contains(&party))
            && record.answers.is_none_or(|whom| whom == party || whom == record.by)
            && (onward || record.marking.to.contains(&party))
            && terms.until.is_none_or(|until| at < until);
        if !passes_hard_rules {
            return 0;
        }
        let asked = Asked {
            record: &record.id,
            kind: record.base_kind(),
            marking: &record.marking,
            tier,
            onward,
            answers: record.answers.is_some(),
        };
        let file = self.policies.get(&(record.by, party)).map_or(&[][..], Vec::as_slice);
        ACTIONS.iter().take_while(|action| permits(file, action, &asked, at)).count()
    }

    /// Exactly what a party may have of a record. `None` if it must not learn that the record exists.
    pub fn documents(&self, record: &Record, party: Member, at: i64) -> Option<Documents> {
        let views = self.views(record, party, at);
        let terms = record.shares.get(&party)?;
        if views == 0 {
            return None;
        }
        let head = json!({ "record": record.id, "version": record.version });
        let with = |field: &str, value: Value| {
            let mut document = head.clone();
            document[field] = value;
            document
        };
        let mut discover = with("kind", json!(record.base_kind()));
        discover["originator"] = json!(MEMBERS[record.by]);
        discover["marking"] = record.marking.json();
        let mut said = serde_json::Map::new();
        if let Some(until) = terms.until {
            said.insert("until".into(), json!(text_of(until)));
        }
        if let Some(purpose) = &terms.purpose {
            said.insert("purpose".into(), json!(purpose));
        }
        if !said.is_empty() {
            discover["terms"] = Value::Object(said);
        }
        let mut documents = BTreeMap::from([("discover".to_owned(), discover)]);
        if views >= 2 {
            documents.insert("read".into(), with("body", json!({ &record.kind: record.read })));
            let named: Vec<&String> =
                record.links.iter().filter(|link| self.may_know(party, record.by, link, at)).collect();
            if !named.is_empty() {
                documents.insert("links".into(), with("links", json!(named)));
            }
        }
        if views >= 3 {
            documents.insert("read_sources".into(), with("body", record.sources.clone()));
        }
        Some(documents)
    }

    /// Whether `by` may show a link to a party. It may if the linked record is the party's, or is its own and the party
    /// can discover it. It never shows a third member's record.
    fn may_know(&self, party: Member, by: Member, link: &str, at: i64) -> bool {
        let owner = Self::owner(link);
        owner == party || (owner == by && self.views(self.record(link), party, at) > 0)
    }

    /// What one member holds of another's records once they have exchanged everything.
    pub fn exchanged(&self, from: Member, to: Member, at: i64) -> BTreeMap<String, Copy> {
        let own = self.records.iter().filter(|record| record.by == from);
        let copy = |record: &Record| {
            let documents = self.documents(record, to, at)?;
            let until = record.shares.get(&to).and_then(|terms| terms.until);
            Some((record.id.clone(), Copy { documents, marking: record.marking.clone(), until }))
        };
        own.filter_map(copy).collect()
    }

    /// The two times, and every time between them at which a share or policy ends.
    pub fn moments(&self, [from, until]: [i64; 2]) -> Vec<i64> {
        let between = self.ends().filter(|end| from < *end && *end < until);
        [from, until].into_iter().chain(between).collect()
    }

    /// Every time at which a share or policy ends.
    pub fn ends(&self) -> impl Iterator<Item = i64> {
        let policies = self.policies.values().flatten().filter_map(|written| written.until);
        let shares = self.records.iter().flat_map(|record| record.shares.values()).filter_map(|terms| terms.until);
        // The copy of a suspended member's record keeps its end after the share is gone.
        let copies = self.copies.values().flat_map(|held| held.values()).filter_map(|copy| copy.until);
        policies.chain(shares).chain(copies)
    }
}

/// A time in the format of documents.
pub fn text_of(micros: i64) -> String {
    comity_core::Timestamp::from_micros(micros).unwrap().to_string()
}
