//! The rule by which a share's row changes.

use crate::sharing::release::Share;
use crate::sharing::share_row::event::{ProvenCopy, ShareEvent, ShareLine, StoreFacts};
use crate::sharing::share_row::row::{
    GivenShare, LaterDecision, LostTakeBack, Report, ReportedCopy, ShareDecision, ShareRow, TakingBack,
};
use crate::sharing::share_terms::{EndedTerms, KnownTerms, ShareTerms};
use crate::values::canonical::{self, Hex32};
use crate::{RecordId, Timestamp, VersionId, sha256};

/// A row after an event, and what else the store must do in the same transaction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Transition {
    pub row: ShareRow,
    /// Whether the node must decide again what the party gets.
    pub is_queued: bool,
    /// The line to append to the file of erasures, so that a restore does not undo the event.
    pub line: Option<ShareLine>,
}

/// Returns the row after an event.
///
/// # Errors
/// The event is a share that would undo a later decision.
pub fn next(row: ShareRow, event: &ShareEvent, facts: StoreFacts) -> Result<Transition, LaterDecision> {
    let mut after = Transition { row, is_queued: false, line: None };
    match event {
        ShareEvent::Share { terms, at, approval, after_annulment, last_line } => {
            if let Some(later) = approval.and_then(|approval| after.row.later_decision(terms, approval)) {
                return Err(later);
            }
            let share = GivenShare {
                terms: terms.clone(),
                at: *at,
                newest_approval: facts.newest_approval,
                renewed_until: None,
                lost_take_back: LostTakeBack::No,
                cap: None,
                after_annulment: after_annulment.clone(),
                is_before_expulsion: false,
            };
            after.share(share, *last_line);
        }
        ShareEvent::TakeBack { at, is_blind } => {
            after.take_back(Some(*at), *is_blind, facts);
            after.line = Some(ShareLine::Ended);
        }
        ShareEvent::Line { line: ShareLine::Ended, at, .. } => after.take_back(Some(*at), false, facts),
        ShareEvent::Line { line: ShareLine::Renewed { grant, until }, is_late, .. } => {
            after.renew(*grant, *until, *is_late, facts);
        }
        ShareEvent::WithdrawnAfterBackup { at } => {
            // The record does not count as withdrawn in this store, but a suspended party must get its retraction.
            after.end_share(facts.version);
            after.set_taken_back(Some(*at), false, facts);
        }
        ShareEvent::Revised { keeps_this_share, keeps_any_share } => {
            // INVARIANT: a party gets only versions that two people have decided to share.
            let has_ended = !keeps_this_share && after.end_share(facts.version);
            after.is_queued |= after.row.share().is_some();
            after.row.is_paused &= *keeps_any_share && !has_ended;
            after.forget_report_of(facts.version);
        }
        ShareEvent::Withdrawn => {
            after.is_queued = after.row.share().is_some();
            after.row.is_paused = false;
        }
        ShareEvent::Recalled => after.drop_share(),
        ShareEvent::Erased => {
            after.drop_share();
            after.row.reported = None;
            after.row.kept = None;
        }
        ShareEvent::GrantErased { grant, at } => after.end_grant(*grant, *at, facts),
        ShareEvent::VersionReplaced => {
            after.row.is_paused |= after.end_share(facts.version);
            after.forget_report_of(facts.version);
        }
        ShareEvent::Restored { at } => {
            let is_from_backup = after.row.share().is_some_and(|share| share.at <= *at && share.terms.holds(*at));
            after.row.is_paused |= is_from_backup && !facts.is_withdrawn;
        }
        ShareEvent::ReportedLostVersion { copy, at, grant } => after.report_lost_version(copy, *at, *grant, facts),
        // INVARIANT: a party that has missed the end of an erased grant does not bring its purpose back.
        ShareEvent::ReportedStoredVersion { copy, .. } if is_by_erased_grant(&after.row, copy) => {
            after.row.reported = None
        }
        ShareEvent::ReportedStoredVersion { copy, at, is_as_shared, is_ended_by_policy } => {
            if *is_as_shared {
                after.row.is_paused = false;
            } else {
                after.keep_reported_terms(copy, *at, facts);
            }
            after.report_lost_share(copy, *at, *is_ended_by_policy, facts);
        }
        ShareEvent::Proven => after.row.is_paused = false,
        ShareEvent::EndedByPolicy => {
            if let Some(report) = &mut after.row.reported {
                report.copy.is_ended_by_policy = true;
            }
        }
        ShareEvent::SentAgain => after.row.reported = None,
        ShareEvent::Capped(cap) => after.change_share(|share| share.cap = Some(*cap)),
        ShareEvent::Expelled => after.change_share(|share| share.is_before_expulsion = true),
        ShareEvent::Retracted => {
            if let ShareDecision::TakenBack(taking_back) = &mut after.row.decision {
                taking_back.is_blind = false;
            }
        }
        ShareEvent::LostTakeBack { at } => after.change_share(|share| {
            if share.lost_take_back == LostTakeBack::No && share.terms.holds(*at) {
                share.lost_take_back = LostTakeBack::Open;
            }
        }),
    }
    Ok(after)
}

impl Transition {
    /// A new share replaces everything else, because both people have been shown that.
    fn share(&mut self, mut share: GivenShare, last_line: Option<ShareLine>) {
        if self.row.share().is_some_and(|earlier| earlier.lost_take_back != LostTakeBack::No) {
            share.lost_take_back = LostTakeBack::Decided;
        }
        // Without a new line, a restore would take the record back for the last one, or cut the share to its end.
        let is_cut_by = |line| match line {
            ShareLine::Renewed { grant, until } => grant == share.terms.grant() && ends_later(share.terms.until, until),
            ShareLine::Ended => false,
        };
        let extends_renewal = self.row.share().is_some() && last_line.is_some_and(is_cut_by);
        let renewed = ShareLine::Renewed { grant: share.terms.grant(), until: share.terms.until };
        self.line = (self.row.is_taken_back() || extends_renewal).then_some(renewed);
        self.row = ShareRow { decision: ShareDecision::Shared(share), ..ShareRow::default() };
        self.is_queued = true;
    }

    fn take_back(&mut self, at: Option<Timestamp>, is_blind: bool, facts: StoreFacts) {
        self.end_share(facts.version);
        self.set_taken_back(at, is_blind, facts);
        self.row.is_paused = false;
        self.row.reported = None;
    }

    fn set_taken_back(&mut self, at: Option<Timestamp>, is_blind: bool, facts: StoreFacts) {
        let was_blind = matches!(self.row.decision, ShareDecision::TakenBack(earlier) if earlier.is_blind);
        let taking_back = TakingBack { at, newest_approval: facts.newest_approval, is_blind: is_blind || was_blind };
        self.row.decision = ShareDecision::TakenBack(taking_back);
        self.is_queued = true;
    }

    /// INVARIANT: a share that was ended and renewed after the backup stays only on terms that both it and the renewal
    /// have.
    fn renew(&mut self, grant: Option<RecordId>, until: Option<Timestamp>, is_late: bool, facts: StoreFacts) {
        match &mut self.row.decision {
            ShareDecision::Shared(share) if share.terms.grant() == grant => {
                share.terms.until = earlier_end(share.terms.until, until);
                share.renewed_until = until;
                let is_from_before = |it: &mut Report| it.copy.extends_share && ends_later(it.copy.terms.until, until);
                if self.row.reported.take_if(is_from_before).is_some() {
                    self.row.kept = None;
                    self.is_queued = true;
                }
            }
            // The party may have reported the renewed copy by now, and such a row gives it nothing new.
            _ if is_late && (self.row.is_paused || self.row.reported.is_some()) => {}
            _ => self.take_back(None, false, facts),
        }
    }

    /// Ends the share of this version, and keeps its terms. Returns whether there was one.
    fn end_share(&mut self, version: VersionId) -> bool {
        let Some(share) = self.row.share() else { return false };
        let grant = share.terms.grant();
        let kept = self.row.known_terms().kept_at_end(version).or(self.row.kept);
        // Terms that the party has reported are not those of this share's grant.
        self.row.kept =
            kept.map(|it| if it.reported.is_some() { it } else { EndedTerms { grant: grant.or(it.grant), ..it } });
        self.row.decision = ShareDecision::None;
        self.is_queued = true;
        true
    }

    /// Ends the share without keeping its terms, because the record is never shared again.
    fn drop_share(&mut self) {
        if self.row.share().is_some() {
            self.row.decision = ShareDecision::None;
            self.is_queued = true;
        }
        self.row.is_paused = false;
    }

    /// INVARIANT: the share ends with its grant. Without its purpose, it would be a looser one.
    fn end_grant(&mut self, grant: RecordId, at: Timestamp, facts: StoreFacts) {
        let Some(share) = self.row.share().filter(|share| share.terms.grant() == Some(grant)) else { return };
        let erased = digest_of_terms(share.terms.purpose(), share.terms.until);
        // A share in force has come back with a backup, and the party may have the record by a later one.
        self.row.is_paused |= share.terms.holds(at) && !facts.is_withdrawn;
        if let Some(report) = &mut self.row.reported {
            report.purpose = None;
        }
        self.end_share(facts.version);
        self.row.kept = self.row.kept.map(|kept| EndedTerms { erased_grant: Some(erased), ..kept });
    }

    /// A lost share goes with its version. Otherwise its copy would then count as that of a lost version.
    fn forget_report_of(&mut self, version: VersionId) {
        self.row.reported.take_if(|report| report.copy.version == version);
    }

    fn report_lost_version(&mut self, copy: &ProvenCopy, at: Timestamp, grant: Option<RecordId>, facts: StoreFacts) {
        if !facts.is_withdrawn {
            // The marking of the lost version is unknown, so its terms get that of the present one.
            let kept = KnownTerms::default().kept_at_report(&copy.terms(), facts.version, at);
            self.row.kept = kept.map(|kept| EndedTerms { grant, ..kept });
        }
        if self.overtakes_taking_back(copy) {
            self.row.reported = Some(Report { copy: reported(copy), purpose: None });
            // This also pauses a share that people approved before they could be told of the copy.
            self.row.is_paused |= !facts.is_withdrawn;
        }
        self.is_queued = true;
    }

    /// Keeps the terms of a copy, which people may have given it after the backup. Pauses a share that loosens them.
    fn keep_reported_terms(&mut self, copy: &ProvenCopy, at: Timestamp, facts: StoreFacts) {
        let terms = copy.terms();
        if terms == ShareTerms::default() {
            return;
        }
        let known = self.row.known_terms();
        let is_in_force = self.row.share().is_some_and(|share| share.terms.holds(at));
        self.row.is_paused |= is_in_force && known.would_loosen(&terms) && !facts.is_withdrawn;
        self.row.kept = known.kept_at_report(&terms, copy.version, at);
    }

    /// Notes a copy of the present version that no stored share explains, or that the policy does not allow.
    fn report_lost_share(&mut self, copy: &ProvenCopy, at: Timestamp, is_ended_by_policy: bool, facts: StoreFacts) {
        // An extension that was reported before an earlier restore counts only if this copy shows it again.
        self.row.reported.take_if(|report| report.copy.extends_share);
        if copy.version != facts.version || facts.is_withdrawn || facts.is_replaced {
            return;
        }
        // A share decides on the copy while it is in force, or if it was made after the copy was sent.
        let share = self.row.share().filter(|share| share.terms.holds(at) || share.at >= copy.sent_at);
        let extends_share = share.is_some_and(|share| is_extended_by(share, copy));
        let has_share = share.is_some();
        let is_explained = has_share && !extends_share && !is_ended_by_policy;
        if is_explained || !self.overtakes_taking_back(copy) {
            return;
        }
        let report = Report { copy: ReportedCopy { extends_share, ..reported(copy) }, purpose: copy.purpose.clone() };
        self.row.reported = Some(report);
        if extends_share || !has_share {
            // Whoever shares it again is shown the terms of the copy, which are newer than those of any stored share.
            self.row.kept = KnownTerms::default().kept_at_report(&copy.terms(), copy.version, at).or(self.row.kept);
        }
        // INVARIANT: the party keeps its copy, and only two people lengthen the share or shorten the copy.
        self.row.is_paused |= extends_share;
        self.is_queued = true;
    }

    /// Returns `false` if people have taken the record back after the copy was sent. Otherwise a lost share has come
    /// after any taking back, which no longer counts.
    fn overtakes_taking_back(&mut self, copy: &ProvenCopy) -> bool {
        let ShareDecision::TakenBack(taking_back) = self.row.decision else { return true };
        if taking_back.at.is_some_and(|at| at >= copy.sent_at) {
            return false;
        }
        self.row.decision = ShareDecision::None;
        true
    }

    fn change_share(&mut self, change: impl FnOnce(&mut GivenShare)) {
        if let ShareDecision::Shared(share) = &mut self.row.decision {
            change(share);
        }
    }
}

/// Whether the copy was sent after this share was made, for the same purpose and with a later end.
fn is_extended_by(share: &GivenShare, copy: &ProvenCopy) -> bool {
    copy.sent_at > share.at
        && copy.purpose.as_deref() == share.terms.purpose()
        && ends_later(copy.until, share.terms.until)
        && !ends_later(copy.until, share.renewed_until)
}

fn is_by_erased_grant(row: &ShareRow, copy: &ProvenCopy) -> bool {
    let erased = row.kept.and_then(|kept| kept.erased_grant);
    erased.is_some_and(|erased| erased == digest_of_terms(copy.purpose.as_deref(), copy.until))
}

fn digest_of_terms(purpose: Option<&str>, until: Option<Timestamp>) -> Hex32 {
    Hex32(sha256(&canonical::to_vec(&(purpose, until))))
}

fn reported(copy: &ProvenCopy) -> ReportedCopy {
    let terms = Share { until: copy.until, granted: copy.purpose.is_some() };
    ReportedCopy { version: copy.version, terms, is_ended_by_policy: false, extends_share: false }
}

/// `None` is no end, and so later than any.
fn ends_later(end: Option<Timestamp>, other: Option<Timestamp>) -> bool {
    other.is_some_and(|other| end.is_none_or(|end| end > other))
}

fn earlier_end(end: Option<Timestamp>, other: Option<Timestamp>) -> Option<Timestamp> {
    if ends_later(end, other) { other } else { end }
}
