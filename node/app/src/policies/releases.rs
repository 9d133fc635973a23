//! What partners may have of records, by the policies in force.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::no_access::NoAccess;
use comity_core::obstacle::Obstacle;
use comity_core::reached::Reached;
use comity_core::release::{Action as View, Party, RecordHeader, Share, hard_rules};
use comity_core::{MemberId, RecordId, Timestamp};
use comity_policy::Level;
use comity_store::outbox::Candidate;
use comity_store::records::StoredShare;

use crate::error::{AppError, InternalError};
use crate::policies::Policies;

/// The most denials that are explained.
const EXPLAINED_MAX: usize = 20;

impl Policies {
    /// How much of each record a party may have now, and why.
    pub(crate) async fn levels(&self, party: &Party, candidates: &[Candidate]) -> Result<Vec<Level>, AppError> {
        let (ceilings, now) = (self.ceilings(party.member, candidates).await?, comity_system::now());
        Ok(candidates.iter().map(|it| ceilings.limit(it.record, self.level(party, it, now))).collect())
    }

    /// The same for one record, without the ceiling of its share.
    pub(super) fn level(&self, party: &Party, candidate: &Candidate, at: Timestamp) -> Level {
        if candidate.taken_back {
            return Level { action: None, because: vec![comity_core::access::TAKEN_BACK.into()], until: None };
        }
        let share = candidate.share.as_ref().map(share_of);
        self.in_force.load().level(self.members.member(), party, &self.candidate_header(candidate), share.as_ref(), at)
    }

    /// The input of access decisions for a candidate.
    pub(crate) fn candidate_header(&self, candidate: &Candidate) -> RecordHeader {
        let header = RecordHeader::new(candidate.record, candidate.marking.as_ref().clone());
        let tier = self.equivalences.tier(candidate.record.originator(), &header.marking, candidate.written);
        RecordHeader { tier, about: candidate.about, document_version: candidate.document_version, ..header }
    }

    /// What partners see of records by the policies in force, once those are shared on these terms.
    pub(crate) async fn reached(
        &self,
        parties: &[MemberId],
        records: &[RecordId],
        terms: Share,
    ) -> Result<Vec<Reached>, AppError> {
        let (policies, now) = (self.in_force.load_full(), comity_system::now());
        let (mut reached, mut explained) = (Vec::new(), 0);
        for party in parties.iter().filter_map(|party| self.members.party(*party)) {
            for (header, sees) in self.seen_by(&party, &self.candidates(&party, records).await?, &terms, now) {
                let missing = match sees {
                    Err(NoAccess::HeldBack) => {
                        let (needed, supported) = (header.document_version, party.document_version);
                        vec![Obstacle::DocumentVersion { party: party.member, needed, supported }]
                    }
                    Err(_) if explained < EXPLAINED_MAX => {
                        explained += 1;
                        policies.explain(self.members.member(), &party, &header, Some(&terms), now).missing
                    }
                    Ok(_) | Err(_) => Vec::new(),
                };
                reached.push(Reached::new(party.member, header.id, sees.ok(), &missing));
            }
        }
        Ok(reached)
    }

    /// The shares that give a partner no access.
    pub(crate) async fn shares_without_access(
        &self,
        shares: Vec<(RecordId, MemberId, Share)>,
    ) -> Result<BTreeMap<(RecordId, MemberId), NoAccess>, AppError> {
        // Most shares have no terms of their own, and are decided together.
        let mut alike: BTreeMap<(MemberId, Option<Timestamp>, bool), Vec<RecordId>> = BTreeMap::new();
        for (record, party, Share { until, granted }) in shares {
            alike.entry((party, until, granted)).or_default().push(record);
        }
        let (mut blind, now) = (BTreeMap::new(), comity_system::now());
        for ((member, until, granted), records) in alike {
            blind.extend(records.iter().map(|record| ((*record, member), NoAccess::Policy)));
            let Some(party) = self.members.party(member) else { continue };
            let candidates = self.candidates(&party, &records).await?;
            let ceilings = self.ceilings(member, &candidates).await?;
            let refused = self.store.outbox().refused(member, &records).await.map_err(InternalError::Store)?;
            for ((header, sees), candidate) in
                self.seen_by(&party, &candidates, &Share { until, granted }, now).into_iter().zip(&candidates)
            {
                match sees {
                    Ok(_) | Err(NoAccess::Policy | NoAccess::HeldBack)
                        if ceilings.annulment_denies(header.id, View::Discover) =>
                    {
                        let why =
                            if self.is_plainly_annulled(candidate) { NoAccess::Annulled } else { NoAccess::Policy };
                        blind.insert((header.id, member), why)
                    }
                    Ok(_) if ceilings.condition_denies(header.id, View::Discover) => {
                        blind.insert((header.id, member), NoAccess::UnseenCondition)
                    }
                    Ok(_) if refused.contains(&header.id) => blind.insert((header.id, member), NoAccess::Refused),
                    Ok(_) => blind.remove(&(header.id, member)),
                    Err(why) => blind.insert((header.id, member), why),
                };
            }
        }
        Ok(blind)
    }

    /// Why a party gets nothing of a record on these terms. `None` if it gets something.
    pub(crate) async fn no_access(
        &self,
        record: RecordId,
        party: MemberId,
        terms: Share,
    ) -> Result<Option<NoAccess>, AppError> {
        Ok(self.shares_without_access(vec![(record, party, terms)]).await?.into_values().next())
    }

    async fn candidates(&self, party: &Party, records: &[RecordId]) -> Result<Vec<Candidate>, AppError> {
        Ok(self.store.outbox().candidates(party.member, records).await.map_err(InternalError::Store)?)
    }

    /// Each record's header, and what a party sees of it on these terms.
    fn seen_by(
        &self,
        party: &Party,
        candidates: &[Candidate],
        terms: &Share,
        now: Timestamp,
    ) -> Vec<(RecordHeader, Result<View, NoAccess>)> {
        let (policies, us) = (self.in_force.load_full(), self.members.member());
        let seen = candidates.iter().map(|candidate| {
            let header = self.candidate_header(candidate);
            let level = |party: &Party| {
                policies.level(us, party, &header, Some(terms), now).action.filter(|_| !candidate.taken_back)
            };
            let sees = level(party).ok_or_else(|| {
                let upgraded = Party { document_version: header.document_version, ..party.clone() };
                match hard_rules(us, &upgraded, &header, Some(terms), now) {
                    _ if candidate.taken_back => NoAccess::Withdrawn,
                    Err(rule) => NoAccess::of_rule(rule, party.status),
                    Ok(()) if level(&upgraded).is_some() => NoAccess::HeldBack,
                    Ok(()) => NoAccess::Policy,
                }
            });
            (header, sees)
        });
        seen.collect()
    }
}

/// A share as input for the release decision.
pub(crate) fn share_of(share: &StoredShare) -> Share {
    Share { until: share.until, granted: share.onward.is_some() }
}
