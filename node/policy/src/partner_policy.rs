//! The policy file for one partner.

mod reader;
mod validity_period;

use std::collections::BTreeSet;
use std::sync::OnceLock;

use cedar_policy::PolicySet;
use comity_core::{MemberId, RecordId, Timestamp};

use crate::bounds::outline;
use crate::entry::Entry;
use crate::finding::{Fault, Finding, InvalidPolicy, Note, Place, Warning};
use crate::limits;
use crate::lint;
use crate::policy_id::PolicyId;
use crate::schema::model;
use reader::Reader;
pub(crate) use validity_period::Term;
use validity_period::ValidityPeriods;

/// The policies for one partner, after they were checked with the schema.
#[derive(Debug, Clone)]
pub struct PartnerPolicy {
    party: MemberId,
    text: String,
    sha256: [u8; 32],
    ids: Vec<PolicyId>,
    entries: Vec<Entry>,
    records: BTreeSet<RecordId>,
    terms: ValidityPeriods,
    read: Vec<Warning>,
    warnings: OnceLock<Vec<Warning>>,
}

impl PartnerPolicy {
    /// The largest file, in bytes.
    pub const TEXT_MAX_BYTES: usize = limits::TEXT_MAX_BYTES;
    /// The most policies in a file.
    pub const POLICIES_MAX: usize = limits::POLICIES_MAX;
    /// The deepest nesting of brackets.
    pub const NESTING_MAX: usize = limits::NESTING_MAX;
    /// The most operators in one policy.
    pub const OPERATORS_MAX: usize = limits::OPERATORS_MAX;

    /// Reads the file for `party`. An empty file is valid and permits nothing.
    ///
    /// The id of a policy is its `@id("…")`, or else `DE.0`, `DE.1`, … by its place in the file. Its principal is `Party::"DE"` or is left
    /// out, which means the same, because the file is only for that party. After the instant in `@until("2026-12-31T00:00:00Z")` a policy
    /// has no effect.
    ///
    /// # Errors
    /// Everything that is wrong with the file: limits, syntax, ids, the name of another party, types that do not fit the schema, values
    /// that an attribute never has.
    pub fn parse(party: MemberId, text: &str) -> Result<Self, InvalidPolicy> {
        let whole = |what| InvalidPolicy::new(party, vec![Finding { place: None, policy: None, what }]);
        if text.len() > Self::TEXT_MAX_BYTES {
            return Err(whole(Fault::TooLong { bytes: text.len() }));
        }
        let model = model().ok_or_else(|| whole(Fault::NoSchema))?;
        let outline = outline(text).map_err(|(at, what)| {
            InvalidPolicy::new(party, vec![Finding { place: Some(Place::of(text, at)), policy: None, what }])
        })?;
        if outline.policies.len() > Self::POLICIES_MAX {
            return Err(whole(Fault::TooMany { policies: outline.policies.len() }));
        }
        let parsed: PolicySet =
            text.parse().map_err(|errors| InvalidPolicy::new(party, reader::syntax(text, &errors)))?;
        let mut reader = Reader::new(party, text, model, outline);
        let set = reader.read(&parsed);
        reader.validate(&set);
        if !reader.problems.is_empty() {
            return Err(InvalidPolicy::new(party, reader.problems));
        }
        reader.entries.sort_by_key(|entry| entry.place);
        Ok(Self {
            party,
            text: text.to_owned(),
            sha256: comity_core::sha256(text.as_bytes()),
            ids: reader.entries.iter().map(|entry| entry.id.clone()).collect(),
            terms: ValidityPeriods::new(set, &reader.entries),
            entries: reader.entries,
            records: reader.records,
            read: reader.warnings,
            warnings: OnceLock::new(),
        })
    }

    pub fn party(&self) -> MemberId {
        self.party
    }

    /// The text of the file.
    pub fn text(&self) -> &str {
        &self.text
    }

    pub fn sha256(&self) -> [u8; 32] {
        self.sha256
    }

    pub fn ids(&self) -> &[PolicyId] {
        &self.ids
    }

    /// When policies of this file end, or have ended.
    pub fn ends(&self) -> impl Iterator<Item = Timestamp> {
        self.entries.iter().filter_map(|entry| entry.until)
    }

    /// Policies that may be mistakes, in the order of the file. The first call evaluates all policies for many samples, which takes a
    /// moment.
    pub fn warnings(&self) -> &[Warning] {
        self.warnings.get_or_init(|| {
            let mut warnings = self.read.clone();
            lint::check(self.party, &self.entries, &mut warnings);
            warnings.sort_by_key(|warning| warning.place);
            warnings
        })
    }

    /// The same at an instant, with the policies that have ended by then.
    pub fn warnings_at(&self, at: Timestamp) -> Vec<Warning> {
        let ended = self.entries.iter().filter_map(|entry| {
            let on = entry.until.filter(|until| *until <= at)?;
            Some(entry.finding(Note::Ended { on }))
        });
        let mut warnings: Vec<Warning> = self.warnings().iter().cloned().chain(ended).collect();
        warnings.sort_by_key(|warning| warning.place);
        warnings
    }

    pub(crate) fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// Whether a policy names this record. Then the decision on it can differ from that on similar records.
    pub(crate) fn names(&self, record: RecordId) -> bool {
        self.records.contains(&record)
    }

    /// The policies in force at an instant, and when that changes.
    pub(crate) fn term(&self, at: Timestamp) -> Term<'_> {
        self.terms.at(at)
    }
}

#[cfg(test)]
mod tests;
