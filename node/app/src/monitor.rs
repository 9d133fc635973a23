//! Warnings for administrators: expiring certificates, files that could not be reloaded, and partners' clocks and
//! connections.

pub(crate) mod expiries;
pub(crate) mod fetches;
mod following;
pub(crate) mod greetings;
mod list_time;
pub(crate) mod quorum;

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use comity_consensus::cosigning::cosign::Agreed;
use comity_consensus::{Detour, RosterStanding};
use comity_core::approvals::approval::CautionCode;
use comity_core::messages::disk_usage::DiskUsage;
use comity_core::messages::task::OwnCertificate;
use comity_core::messages::warning::Warning;
use comity_core::values::code::Code as _;
use comity_core::{KnownSync, MemberId, Timestamp};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::members::Members;
use crate::monitor::expiries::{DAY_S, Ends, Expiries};
use crate::monitor::fetches::{FailingFetches, Fetch};
use crate::monitor::greetings::{CLOCKS_APART_MAX, Greeting, GreetingFailure, Greetings, Moment, PartnerConnection};
use crate::monitor::quorum::Quorum;
use crate::service::app_service;

/// How long a request or an approval waits for a node that has just started to find out what it has missed.
const START_WAIT: Duration = Duration::from_secs(3);

app_service! {
    /// Collects the warnings for administrators.
    NodeMonitor
}

/// The state that clones of [`NodeMonitor`] share.
pub struct Fields {
    members: Members,
    ends: Expiries,
    greetings: Greetings,
    fetches: FailingFetches,
    agreed: watch::Receiver<Option<Agreed>>,
    /// Since when every round of cosigning has failed.
    unagreed_since: Mutex<Option<Instant>>,
    disks: Mutex<Vec<DiskUsage>>,
}

impl NodeMonitor {
    /// A warning is given when a partner's changes could not be fetched for `warn_after`.
    pub(crate) fn new(members: Members, agreed: watch::Receiver<Option<Agreed>>, warn_after: Duration) -> Self {
        let (ends, greetings, fetches) = (Expiries::default(), Greetings::default(), FailingFetches::new(warn_after));
        let (unagreed_since, disks) = (Mutex::default(), Mutex::default());
        Self(KnownSync::new(Fields { members, ends, greetings, fetches, agreed, unagreed_since, disks }))
    }

    /// Notes the latest measurement of this node's disks.
    pub fn note_disks(&self, disks: Vec<DiskUsage>) {
        *self.disks.lock().unwrap_or_else(PoisonError::into_inner) = disks;
    }

    /// This node's disks, as they were last measured.
    pub fn disks(&self) -> Vec<DiskUsage> {
        self.disks.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Notes whether enough nodes cosigned this node's position of the list.
    pub fn note_cosigning(&self, is_agreed: bool) {
        let mut since = self.unagreed_since.lock().unwrap_or_else(PoisonError::into_inner);
        *since = if is_agreed { None } else { since.or_else(|| Some(Instant::now())) };
    }

    /// Whether enough nodes work to decide and to agree. `None` if this node has no vote.
    pub fn quorum(&self) -> Option<Quorum> {
        let voters: Vec<MemberId> = self.members.roster(|roster| roster.voters().keys().copied().collect());
        let own = self.members.member();
        if !voters.contains(&own) {
            return None;
        }
        let last_greeting = |member: &MemberId| self.partner_connection(*member).last;
        let cosigned = self.agreed.borrow().as_ref().and_then(|agreed| i64::try_from(agreed.cosigned_seconds).ok());
        let unagreed_since = *self.unagreed_since.lock().unwrap_or_else(PoisonError::into_inner);
        Some(Quorum {
            nodes: voters.len(),
            reachable: voters.iter().filter(|member| **member == own || last_greeting(member) == Some(Ok(()))).count(),
            unreachable: voters.into_iter().filter(|member| matches!(last_greeting(member), Some(Err(_)))).collect(),
            last_agreed: cosigned.and_then(|seconds| Timestamp::from_micros(seconds.saturating_mul(1_000_000))),
            unagreed_for: unagreed_since.map(|since| since.elapsed()).unwrap_or_default(),
        })
    }

    /// Notes that a partner's changes were fetched and stored, or that it has none.
    pub fn note_fetched(&self, partner: MemberId, fetch: Fetch) {
        self.fetches.succeeded(partner, fetch);
    }

    /// Notes that a partner's changes could not be fetched, or were refused.
    pub fn note_not_fetched(&self, partner: MemberId, fetch: Fetch) {
        self.fetches.failed(partner, fetch, Instant::now());
    }

    /// Notes what a partner's node answered to a short call.
    pub fn note_greeting(&self, member: MemberId, greeting: Greeting) {
        if let Some(end) = greeting.certificate_ends {
            self.note_end(Ends::PartnerCertificate(member), end);
        }
        self.greetings.answered(member, greeting, Instant::now());
    }

    /// Notes that a partner's node has said in its own short call that it does not follow the list.
    pub fn note_behind(&self, member: MemberId) {
        self.greetings.said_behind(member);
    }

    /// Notes that a partner's node did not answer a short call.
    pub fn note_unanswered(&self, member: MemberId, why: GreetingFailure) {
        self.greetings.unanswered(member, why);
    }

    /// Notes that a partner's node refused this node's certificate as expired or not yet valid. That shows a wrong clock, unless the
    /// certificate is out of date here too, or nearly.
    pub fn note_certificate_refused(&self, member: MemberId) {
        let begins = *self.greetings.certificate_begins();
        let ends = self.ends.known().ends.get(&Ends::Certificate).copied();
        let (Some(begins), Some(ends), now) = (begins, ends, comity_system::now().as_seconds()) else { return };
        let margin_s = (now - begins.as_seconds()).min(ends.as_seconds() - now);
        if u64::try_from(margin_s).is_ok_and(|margin_s| margin_s > CLOCKS_APART_MAX.as_secs()) && self.is_certified() {
            self.greetings.refused_certificate(member);
        }
    }

    /// Notes from when this node's certificate is valid.
    pub fn note_certificate_begin(&self, at: Timestamp) {
        *self.greetings.certificate_begins() = Some(at);
    }

    /// Notes whether a partner's node is reached through another member's.
    pub fn note_detour(&self, member: MemberId, detour: Option<Detour>) {
        self.greetings.known().entry(member).or_default().detour = detour;
    }

    /// The status of the connection to a partner's node.
    pub fn partner_connection(&self, member: MemberId) -> PartnerConnection {
        self.greetings.connection(member, Moment::now())
    }

    /// A node can miss its own suspension. Then it only sees that no partner sends it anything.
    pub(crate) fn caution_if_cut_off(&self) -> Option<CautionCode> {
        let mut partners = self.members.recall_sources();
        partners.retain(|party| self.members.exchanges_with(*party));
        let is_cut_off =
            self.members.is_suspended_or_expelled() || self.fetches.fail_for_all(&partners, Instant::now());
        is_cut_off.then_some(CautionCode::NotFetched)
    }

    /// Forgets all partners except these.
    pub fn retain_partners(&self, members: &[MemberId]) {
        self.greetings.known().retain(|member, _| members.contains(member));
        self.ends.forget_partners_but(members);
        self.fetches.forget_partners_but(members);
    }

    /// All current warnings.
    pub fn warnings(&self) -> Vec<Warning> {
        let mut warnings = self.greetings.warnings(self.members.timing(), Moment::now());
        warnings.extend(self.ends.warnings(comity_system::now()));
        warnings.extend(self.fetches.warnings(!self.members.roster_row().voting, Instant::now()));
        warnings.extend(self.quorum().and_then(|quorum| quorum.warning()));
        warnings.extend(list_time::warning(self.members.list_time(), comity_system::now()));
        warnings.extend(self.disks().iter().filter_map(DiskUsage::warning));
        warnings.extend(self.members.missing_segments());
        warnings.extend(self.members.list_stopped().map(|cause| Warning::ListStopped { cause: cause.to_string() }));
        // Nobody confirms the roster to a node that is not admitted yet, or not any more.
        if self.members.takes_part(self.members.member()) {
            warnings.extend(following::warning(self.members.consensus().roster_standing(), comity_system::now()));
        }
        warnings
    }

    /// Whether the other nodes should warn that this one does not follow the list.
    pub fn stays_behind(&self) -> bool {
        following::stays_behind(self.members.consensus().roster_standing())
    }

    /// What those who request or approve a release must know about the roster.
    pub(crate) async fn caution_of_release(&self) -> Option<CautionCode> {
        let started = self.members.consensus().until_roster_standing(|standing| standing != RosterStanding::Starting);
        let standing = tokio::time::timeout(START_WAIT, started).await.unwrap_or(RosterStanding::Starting);
        following::caution(standing, comity_system::now())
    }

    /// Whether this node's clock agrees with the others, and whether all partners' clocks agree with it, as far as is
    /// known.
    pub fn clocks_agree(&self) -> (bool, bool) {
        self.greetings.clocks_agree(Moment::now())
    }

    /// Notes when a certificate expires.
    pub fn note_end(&self, ends: Ends, at: Timestamp) {
        self.ends.known().ends.insert(ends, at);
    }

    /// When each watched certificate expires.
    pub fn expiries(&self) -> BTreeMap<Ends, Timestamp> {
        self.ends.known().ends.clone()
    }

    /// This member's certificates that expire by `until`, or have expired.
    pub(crate) fn own_ends_until(&self, until: Timestamp) -> Vec<(OwnCertificate, &'static str, Timestamp)> {
        let known = self.ends.known();
        let soon = known.ends.iter().filter(|(_, at)| **at <= until);
        soon.filter_map(|(ends, at)| Some((ends.own()?, ends.warning(*at, 0).code(), *at))).collect()
    }

    /// Notes when the authority of each member expires, as the roster has them now.
    pub fn note_authorities(&self, all: BTreeMap<MemberId, Timestamp>) {
        let mut known = self.ends.known();
        known.ends.retain(|ends, _| !matches!(ends, Ends::Authority | Ends::PartnerAuthority(_)));
        known.ends.extend(all.into_iter().map(|(member, at)| match member == self.members.member() {
            true => (Ends::Authority, at),
            false => (Ends::PartnerAuthority(member), at),
        }));
    }

    /// Sets or clears the warning for a setting.
    pub fn note_setting(&self, setting: &'static str, problem: Option<Warning>) {
        let mut known = self.ends.known();
        match problem {
            Some(problem) => known.settings.insert(setting, problem),
            None => known.settings.remove(setting),
        };
    }

    /// Whether this node's certificates and their authority are valid for `days` more days; 0 means now.
    pub fn lasts(&self, days: u32) -> bool {
        self.last(days, |ends| ends.partner().is_none())
    }

    /// Whether this node can show a certificate that is valid.
    pub fn is_certified(&self) -> bool {
        self.last(0, |ends| matches!(ends, Ends::Certificate | Ends::Authority))
    }

    /// Like [`Self::lasts`], for partners' certificates and authorities.
    pub fn partners_valid_for(&self, days: u32) -> bool {
        self.last(days, |ends| ends.partner().is_some())
    }

    fn last(&self, days: u32, counts: impl Fn(Ends) -> bool) -> bool {
        let until = comity_system::now().as_seconds() + i64::from(days) * DAY_S;
        self.ends.known().ends.iter().all(|(ends, at)| !counts(*ends) || at.as_seconds() >= until)
    }
}
