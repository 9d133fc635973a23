//! What partners may have of records, by the policies in force.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::release::{Action as View, Party, RecordHeader, Share};
use comity_core::{MemberId, RecordId, Timestamp};
use comity_policy::Level;
use comity_store::outbox::Candidate;
use comity_store::records::StoredShare;
use serde::Serialize;

use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::policies::Policies;

/// The most denials that are explained.
const EXPLAINED_MAX: usize = 20;

/// How much a partner sees of a record that is shared with it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Reached {
    pub party: MemberId,
    pub record: RecordId,
    /// `discover`, `read` or `read_sources`; `None` if it sees nothing.
    pub sees: Option<&'static str>,
    /// The reasons, if it sees nothing.
    pub missing: Vec<String>,
}

impl Policies {
    /// How much of a record a party may have, and why.
    pub(crate) fn level(&self, party: &Party, candidate: &Candidate, at: Timestamp) -> Level {
        if candidate.taken_back {
            return Level { action: None, because: vec!["taken-back".into()], until: None };
        }
        let share = candidate.share.as_ref().map(share_of);
        self.in_force.load().level(self.members.member(), party, &self.candidate_header(candidate), share.as_ref(), at)
    }

    /// The input of access decisions for a candidate.
    pub(crate) fn candidate_header(&self, candidate: &Candidate) -> RecordHeader {
        let header = RecordHeader::new(candidate.record, candidate.marking.as_ref().clone());
        let tier = self.equivalences.tier(candidate.record.originator(), &header.marking, candidate.written);
        RecordHeader { tier, about: candidate.about, ..header }
    }

    /// What partners see of records by the policies in force, once those are shared on these terms.
    pub(crate) async fn reached(
        &self,
        parties: &[MemberId],
        records: &[RecordId],
        terms: Share,
    ) -> Result<Vec<Reached>, AppError> {
        let (policies, now) = (self.in_force.load_full(), fresh::now());
        let (mut reached, mut explained) = (Vec::new(), 0);
        for party in parties.iter().filter_map(|party| self.members.party(*party)) {
            for (header, sees) in self.seen_by(&party, records, &terms, now).await? {
                let mut missing = Vec::new();
                if sees.is_none() && explained < EXPLAINED_MAX {
                    explained += 1;
                    missing = policies.explain(self.members.member(), &party, &header, Some(&terms), now).missing;
                }
                let (party, record, sees) = (party.member, header.id, sees.map(View::as_str));
                reached.push(Reached { party, record, sees, missing });
            }
        }
        Ok(reached)
    }

    /// The shares that give a partner no access: no policy allows it, they have expired, or the record was taken back.
    pub(crate) async fn shares_without_access(
        &self,
        shares: Vec<(RecordId, MemberId, Share)>,
    ) -> Result<BTreeSet<(RecordId, MemberId)>, AppError> {
        // Most shares have no terms of their own, and are decided together.
        let mut alike: BTreeMap<(MemberId, Option<Timestamp>, bool), Vec<RecordId>> = BTreeMap::new();
        for (record, party, Share { until, granted }) in shares {
            alike.entry((party, until, granted)).or_default().push(record);
        }
        let (mut blind, now) = (BTreeSet::new(), fresh::now());
        for ((member, until, granted), records) in alike {
            blind.extend(records.iter().map(|record| (*record, member)));
            let Some(party) = self.members.party(member) else { continue };
            let found = self.seen_by(&party, &records, &Share { until, granted }, now).await?;
            for (header, _) in found.iter().filter(|(_, sees)| sees.is_some()) {
                blind.remove(&(header.id, member));
            }
        }
        Ok(blind)
    }

    /// Each record's header, and what a party sees of it on these terms.
    async fn seen_by(
        &self,
        party: &Party,
        records: &[RecordId],
        terms: &Share,
        now: Timestamp,
    ) -> Result<Vec<(RecordHeader, Option<View>)>, AppError> {
        let (policies, us) = (self.in_force.load_full(), self.members.member());
        let found = self.store.outbox().candidates(party.member, records).await.map_err(InternalError::Store)?;
        let seen = found.into_iter().map(|candidate| {
            let header = self.candidate_header(&candidate);
            let sees = policies.level(us, party, &header, Some(terms), now).action.filter(|_| !candidate.taken_back);
            (header, sees)
        });
        Ok(seen.collect())
    }
}

/// A share as input for the release decision.
pub(crate) fn share_of(share: &StoredShare) -> Share {
    Share { until: share.until, granted: share.onward.is_some() }
}
