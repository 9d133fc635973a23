//! One piece of evidence with a provider's condition, its originator's node and one party, reduced to what matters.
//!
//! The node has only its [`ShareRow`], which changes by [`next`], and does what the sender of pages does with the
//! answer of [`deliver`]. All else is what people have decided and what the party really has.
//! The rules speak of that.

use std::cell::RefCell;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::LazyLock;

use comity_core::list::EntryId;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::release::{PartyStatus, ReleaseLevel, Share};
use comity_core::sharing::share_row::{
    Onward, ProvenCopy, ShareDecision, ShareEvent, ShareRow, StoreFacts, StoredShare, TakingBack, next,
};
use comity_core::{RecordId, RecordKind, Timestamp, VersionId};

use crate::comparison::Step;
use crate::delivery::{
    Delivery, DeliveryInputs, HeldCopy, Loss, LostCopy, PartyCopyState, Pauses, Permission, ShareState, deliver,
    ends_pause_of_restore,
};

pub(super) type View = Option<ReleaseLevel>;

pub(super) const VIEWS: [View; 3] = [None, Some(ReleaseLevel::Read), Some(ReleaseLevel::ReadSources)];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Terms {
    Plain,
    /// A grant, with a purpose and an end.
    Strict,
    /// The same purpose with a later end. Only a copy has these, by a grant that a restore has lost.
    Extended,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sharing {
    NotShared,
    TakenBack,
    /// The record is withdrawn or recalled.
    Withdrawn,
    Expired,
    On(Terms),
}

/// What a policy allows now, and once its rule with an end has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Policy {
    pub(super) now: View,
    pub(super) later: View,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Version {
    Present,
    Earlier,
    /// It was the newest one when the store lost it.
    Lost,
    /// It is lost, and the file of erasures names it.
    LostAndTakenBack,
}

/// What people know since the store has lost the version or the share of the party's copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Noted {
    Nothing,
    /// The record was saved, and the party has not reported yet.
    SavedUnaware,
    /// The party has reported it, and nobody has saved the record again.
    Replaced,
    /// The party has reported it, the record was saved again, and it was not shared or taken back since.
    SavedAgain,
    /// The party has reported the present version, for which the store had no share in force, or a shorter one.
    LostShare,
}

/// What the party really has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct PartyCopy {
    pub(super) view: ReleaseLevel,
    pub(super) version: Version,
    pub(super) terms: Terms,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Line {
    Open,
    Suspended,
    /// The party has not called since a restore. The backup says that it was sent this view.
    AwaySinceRestore(View),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Decided {
    /// The most that two people who could read the condition were shown that the party gets.
    pub(super) most_seen: View,
    /// The share is from a backup, and the party has not shown to have as much as it gives.
    pub(super) is_in_doubt: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct World {
    /// All that the node stores about the record and the party.
    pub(super) row: InternedRow,
    pub(super) sharing: Sharing,
    pub(super) policy: Policy,
    /// The list has annulled the entry.
    pub(super) has_annulment: bool,
    /// That was after the last share.
    pub(super) is_annulled: bool,
    pub(super) cap: Option<View>,
    pub(super) line: Line,
    pub(super) copy: Option<PartyCopy>,
    /// The party has asked for its last item again, and was sent a retraction in its place. It counts as a holder until
    /// it gets another item.
    pub(super) is_retracting: bool,
    pub(super) decided: Decided,
    pub(super) noted: Noted,
    /// A person was told that the party's lost version will go, or the manual says that nobody can be.
    pub(super) is_told: bool,
    /// The party's last copy had strict terms, and nobody has been shown that they end.
    pub(super) is_strictness_unshown: bool,
    /// The party has the present version from before a restore, and neither a person nor a policy has ended that.
    pub(super) must_keep_copy: bool,
}

pub(super) fn second(second: i64) -> Timestamp {
    Timestamp::from_micros(second * 1_000_000).unwrap()
}

/// The search needs few times. Whatever is over has one of these three, and later decisions have [`now`].
pub(super) fn before_backup() -> Timestamp {
    second(-3)
}

fn after_backup() -> Timestamp {
    second(-2)
}

pub(super) fn time_of_restore() -> Timestamp {
    second(-1)
}

pub(super) static ANNULLED_ENTRY: LazyLock<EntryId> = LazyLock::new(|| "CW-2026-0001".parse().unwrap());

/// A row of which only one instance exists. So a world is small, and is quickly copied and compared.
#[derive(Debug, Clone, Copy, Eq)]
pub(super) struct InternedRow(&'static ShareRow);

static EMPTY_ROW: ShareRow = ShareRow { decision: ShareDecision::None, is_paused: false, reported: None, kept: None };

fn interned(row: ShareRow) -> InternedRow {
    thread_local! {
        static ROWS: RefCell<BTreeSet<&'static ShareRow>> = RefCell::new([&EMPTY_ROW].into());
    }
    ROWS.with_borrow_mut(|rows| {
        if let Some(known) = rows.get(&row) {
            return InternedRow(known);
        }
        let new: &ShareRow = Box::leak(Box::new(row));
        rows.insert(new);
        InternedRow(new)
    })
}

impl Deref for InternedRow {
    type Target = ShareRow;

    fn deref(&self) -> &ShareRow {
        self.0
    }
}

impl Ord for InternedRow {
    fn cmp(&self, other: &Self) -> Ordering {
        std::ptr::from_ref(self.0).cmp(&std::ptr::from_ref(other.0))
    }
}

impl PartialOrd for InternedRow {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for InternedRow {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.0, other.0)
    }
}

pub(super) fn now() -> Timestamp {
    second(1)
}

pub(super) fn rule_end() -> Timestamp {
    second(2)
}

fn permission(view: View) -> Permission {
    view.ok_or(NoAccess::Policy)
}

impl Terms {
    pub(super) fn share(self) -> Share {
        match self {
            Self::Plain => Share::PLAIN,
            Self::Strict => Share { until: Some(second(3)), granted: true },
            Self::Extended => Share { until: Some(second(4)), granted: true },
        }
    }

    pub(super) fn stored(self) -> StoredShare {
        let grant = RecordId::new(comity_core::testing::member("FR"), RecordKind::Grant, [0; 10]);
        let onward = (self != Self::Plain).then(|| Onward { grant, purpose: "an inquiry".to_owned() });
        StoredShare { until: self.share().until, onward }
    }
}

impl Version {
    const fn id(self) -> VersionId {
        VersionId::new(match self {
            Self::Present => [0; 16],
            Self::Earlier => [1; 16],
            Self::Lost | Self::LostAndTakenBack => [2; 16],
        })
    }
}

impl World {
    pub(super) const START: Self = Self {
        row: InternedRow(&EMPTY_ROW),
        sharing: Sharing::NotShared,
        has_annulment: false,
        policy: Policy { now: None, later: None },
        is_annulled: false,
        cap: None,
        line: Line::Open,
        copy: None,
        is_retracting: false,
        decided: Decided { most_seen: None, is_in_doubt: false },
        noted: Noted::Nothing,
        is_told: false,
        is_strictness_unshown: false,
        must_keep_copy: false,
    };

    pub(super) fn view(&self) -> View {
        self.copy.map(|copy| copy.view)
    }

    pub(super) fn version(&self) -> Option<Version> {
        self.copy.map(|copy| copy.version)
    }

    pub(super) fn has_lost_version(&self) -> bool {
        matches!(self.version(), Some(Version::Lost | Version::LostAndTakenBack))
    }

    /// Whether the party has the present version, on terms that are no stricter than those of the share.
    pub(super) fn has_it_as_shared(&self) -> bool {
        self.copy.is_some_and(|copy| copy.version == Version::Present && self.has_terms_of_share(copy))
    }

    fn has_terms_of_share(&self, copy: PartyCopy) -> bool {
        self.sharing == Sharing::On(copy.terms)
    }

    /// The world after the store has applied an event.
    pub(super) fn apply(self, event: &ShareEvent) -> Self {
        let facts = StoreFacts {
            version: Version::Present.id(),
            is_withdrawn: self.sharing == Sharing::Withdrawn,
            is_replaced: self.noted == Noted::Replaced,
            newest_approval: 0,
        };
        Self { row: interned(next(ShareRow::clone(&self.row), event, facts).unwrap().row), ..self }
    }

    /// The time of a decision. It matters only between a restore and the party's report.
    pub(super) fn time_of_decision(&self) -> Timestamp {
        if matches!(self.line, Line::AwaySinceRestore(_)) { now() } else { before_backup() }
    }

    /// Time passes until the last decision is older than any backup to come.
    fn with_old_decision(self) -> Self {
        let mut row = ShareRow::clone(&self.row);
        match &mut row.decision {
            ShareDecision::None => {}
            ShareDecision::Shared(share) => share.at = before_backup(),
            ShareDecision::TakenBack(TakingBack { at, .. }) => *at = Some(before_backup()),
        }
        Self { row: interned(row), ..self }
    }

    /// An annulment whose pause is over changes nothing that can follow, so it is forgotten. That halves the states.
    pub(super) fn without_past_annulment(self) -> Self {
        if self.is_annulled || !self.has_annulment {
            return self;
        }
        let mut row = ShareRow::clone(&self.row);
        if let ShareDecision::Shared(share) = &mut row.decision {
            share.after_annulment = None;
        }
        Self { row: interned(row), has_annulment: false, ..self }
    }

    /// Time passes until the share's end.
    pub(super) fn with_expired_share(self) -> Self {
        let mut row = ShareRow::clone(&self.row);
        if let ShareDecision::Shared(share) = &mut row.decision {
            share.terms.until = Some(second(0));
        }
        Self { row: interned(row), ..self }
    }

    /// What the loader reads.
    pub(super) fn inputs(&self) -> DeliveryInputs {
        let terms = self.row.share().map(|share| &share.terms);
        let share = match terms {
            _ if self.row.is_taken_back() && self.line == Line::Suspended => ShareState::TakenBack,
            Some(terms) => ShareState::Shared(Share { until: terms.until, granted: terms.onward.is_some() }),
            None => ShareState::NotShared,
        };
        let holds = match (self.line, self.copy) {
            (Line::AwaySinceRestore(sent), _) => sent.map_or(PartyCopyState::Nothing, PartyCopyState::Unconfirmed),
            (_, None) if self.is_retracting => PartyCopyState::Retracted,
            (_, None) => PartyCopyState::Nothing,
            (_, Some(copy)) => self.lost_copy(copy).map_or_else(|| self.held_copy(copy), PartyCopyState::Lost),
        };
        let annulled = (self.has_annulment && terms.is_some()).then(|| &*ANNULLED_ENTRY);
        DeliveryInputs {
            is_withdrawn: self.sharing == Sharing::Withdrawn,
            share,
            pauses: Pauses::of(&self.row, annulled),
            status: if self.line == Line::Suspended { PartyStatus::Suspended } else { PartyStatus::Active },
            holds,
        }
    }

    fn lost_copy(&self, copy: PartyCopy) -> Option<LostCopy> {
        let reported = self.row.reported.as_ref().filter(|report| report.copy.version == copy.version.id())?.copy;
        let is_shared = self.row.share().is_some_and(|share| share.terms.holds(now()));
        let loss = Loss::of(reported, Version::Present.id(), is_shared)?;
        let is_taken_back = copy.version == Version::LostAndTakenBack;
        Some(LostCopy { loss, view: copy.view, terms: reported.terms, is_taken_back })
    }

    fn held_copy(&self, copy: PartyCopy) -> PartyCopyState {
        let is_within = |terms: &StoredShare| terms.onward.is_some() == (copy.terms != Terms::Plain);
        PartyCopyState::Copy(HeldCopy {
            until: None,
            view: copy.view,
            is_present_version: copy.version == Version::Present,
            has_terms_of_share: self.row.share().is_some_and(|share| is_within(&share.terms)),
            is_refused: false,
        })
    }

    pub(super) fn delivery(&self, inputs: &DeliveryInputs) -> Delivery {
        deliver(inputs, permission(self.policy.now), now())
    }

    pub(super) fn permissions(&self) -> [(Timestamp, Permission); 2] {
        [(now(), permission(self.policy.now)), (rule_end(), permission(self.policy.later))]
    }

    pub(super) fn steps(&self, new: Policy) -> [Step; 2] {
        [
            Step { at: now(), before: permission(self.policy.now), after: permission(new.now) },
            Step { at: rule_end(), before: permission(self.policy.later), after: permission(new.later) },
        ]
    }

    /// The node decides on the record, and the party gets the result.
    pub(super) fn exchange(mut self) -> Self {
        if matches!(self.line, Line::AwaySinceRestore(_)) {
            return self;
        }
        let inputs = self.inputs();
        let delivery = self.delivery(&inputs);
        if self.row.reported.as_ref().is_some_and(|report| report.copy.version == Version::Present.id()) {
            self = match delivery {
                Delivery::Nothing(NoAccess::Policy) => self.apply(&ShareEvent::EndedByPolicy),
                Delivery::Send { .. } => self.apply(&ShareEvent::SentAgain),
                Delivery::Nothing(_) | Delivery::Keep(_) => self,
            };
        }
        if ends_pause_of_restore(&inputs, &self.permissions()) {
            self = self.apply(&ShareEvent::Proven);
        }
        self.is_retracting &= matches!(delivery, Delivery::Keep(_));
        self.copy = match delivery {
            Delivery::Send { view, terms, .. } => {
                let terms = if terms == Share::PLAIN { Terms::Plain } else { Terms::Strict };
                Some(PartyCopy { view, version: Version::Present, terms })
            }
            Delivery::Keep(_) => self.copy,
            Delivery::Nothing(_) => None,
        };
        self
    }

    /// The party calls after a restore, and proves what it has. That alone takes no paused copy away.
    pub(super) fn report(self) -> Self {
        let mut open = Self { line: Line::Open, ..self };
        if let Some(copy) = open.copy {
            open = open.with_report_stored(copy).with_report_known(copy);
        }
        open = open.with_old_decision();
        if open.delivery(&open.inputs()) == Delivery::Nothing(NoAccess::Withheld) { open } else { open.exchange() }
    }

    /// What the store does with a reported copy.
    fn with_report_stored(self, held: PartyCopy) -> Self {
        let terms = held.terms.stored();
        let purpose = terms.purpose().map(str::to_owned);
        let copy = ProvenCopy { version: held.version.id(), until: terms.until, purpose, sent_at: after_backup() };
        if self.has_lost_version() {
            let is_replaced = self.noted != Noted::SavedUnaware && self.sharing != Sharing::Withdrawn;
            let world = if is_replaced { self.apply(&ShareEvent::VersionReplaced) } else { self };
            return world.apply(&ShareEvent::ReportedLostVersion { copy, at: now(), grant: None });
        }
        let inputs = DeliveryInputs { holds: self.held_copy(held), ..self.inputs() };
        self.apply(&ShareEvent::ReportedStoredVersion {
            copy,
            at: now(),
            is_as_shared: ends_pause_of_restore(&inputs, &self.permissions()),
            is_ended_by_policy: self.delivery(&inputs) == Delivery::Nothing(NoAccess::Policy),
        })
    }

    /// What people know after the report.
    fn with_report_known(mut self, copy: PartyCopy) -> Self {
        self.decided.is_in_doubt |= self.sharing == Sharing::On(Terms::Plain) && copy.terms != Terms::Plain;
        if self.has_lost_version() && !matches!(self.sharing, Sharing::TakenBack | Sharing::Withdrawn) {
            self.decided.is_in_doubt = true;
            if self.noted == Noted::SavedUnaware {
                self.noted = Noted::SavedAgain;
            } else {
                self =
                    Self { noted: Noted::Replaced, sharing: Sharing::NotShared, is_annulled: false, cap: None, ..self };
            }
        }
        let is_extended =
            copy.terms == Terms::Extended && self.sharing == Sharing::On(Terms::Strict) && self.decided.is_in_doubt;
        if copy.version == Version::Present
            && (is_extended || matches!(self.sharing, Sharing::NotShared | Sharing::Expired))
        {
            self.noted = Noted::LostShare;
        }
        self
    }
}
