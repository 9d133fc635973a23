//! One piece of evidence with a provider's condition, its originator's node and one party, reduced to what matters.
//!
//! The node does what the sender of pages does with the answer of [`deliver`]. [`Decided`] is what people know to have
//! decided, and the node never reads it.

use comity_core::no_access::NoAccess;
use comity_core::release::{Action, PartyStatus, Share};
use comity_core::share_terms::{EndedTerms, KnownTerms, ShareTerms};
use comity_core::{Timestamp, VersionId};

use crate::comparison::Step;
use crate::delivery::{
    Cap, Delivery, HeldCopy, Holding, Loss, LostCopy, Pauses, Permission, ShareState, Situation, deliver,
    ends_pause_of_restore,
};

pub(super) type View = Option<Action>;

/// Kept terms name a version only for its marking, which never changes here.
pub(super) const VERSION: VersionId = VersionId::new([0; 16]);

pub(super) const VIEWS: [View; 3] = [None, Some(Action::Read), Some(Action::ReadSources)];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Terms {
    Plain,
    /// A grant, with a purpose and an end.
    Strict,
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

/// What the store has noted since it lost the version or the share of the party's copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Noted {
    Nothing,
    /// The record was saved, and the party has not reported yet.
    SavedUnaware,
    /// The party has reported it, and nobody has saved the record again.
    Replaced,
    /// The party has reported it, the record was saved again, and it was not shared or taken back since.
    SavedAgain,
    /// The party has reported the present version, for which the store had no share in force.
    LostShare,
}

/// What the party really has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct PartyCopy {
    pub(super) view: Action,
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
    pub(super) sharing: Sharing,
    pub(super) policy: Policy,
    /// The entry was annulled after the last share.
    pub(super) is_annulled: bool,
    pub(super) cap: Option<View>,
    pub(super) is_withheld: bool,
    pub(super) line: Line,
    pub(super) copy: Option<PartyCopy>,
    /// The party has asked for its last item again, and was sent a retraction in its place. It counts as a holder until
    /// it gets another item.
    pub(super) is_retracting: bool,
    pub(super) decided: Decided,
    pub(super) noted: Noted,
    /// A person was told that the party's lost version will go, or the manual says that nobody can be.
    pub(super) is_told: bool,
    /// What the store has kept of the party's terms.
    pub(super) kept: Option<EndedTerms>,
    /// The party's last copy had strict terms, and nobody has been shown that they end.
    pub(super) is_strictness_unshown: bool,
    /// The party has the present version from before a restore, and neither a person nor a policy has ended that.
    pub(super) must_keep_copy: bool,
}

pub(super) fn second(second: i64) -> Timestamp {
    Timestamp::from_micros(second * 1_000_000).unwrap()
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
        }
    }

    pub(super) fn in_full(self) -> ShareTerms {
        ShareTerms::new((self == Self::Strict).then_some("an inquiry"), self.share().until)
    }
}

impl World {
    pub(super) const START: Self = Self {
        sharing: Sharing::NotShared,
        policy: Policy { now: None, later: None },
        is_annulled: false,
        cap: None,
        is_withheld: false,
        line: Line::Open,
        copy: None,
        is_retracting: false,
        decided: Decided { most_seen: None, is_in_doubt: false },
        noted: Noted::Nothing,
        is_told: false,
        kept: None,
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

    /// What the loader reads.
    pub(super) fn situation(&self) -> Situation {
        let share = match self.sharing {
            Sharing::NotShared | Sharing::Withdrawn => ShareState::NotShared,
            Sharing::TakenBack => ShareState::TakenBack,
            Sharing::Expired => ShareState::Shared(Share { until: Some(second(0)), granted: true }),
            Sharing::On(terms) => ShareState::Shared(terms.share()),
        };
        let holds = match (self.line, self.copy) {
            (Line::AwaySinceRestore(sent), _) => sent.map_or(Holding::Nothing, Holding::Unconfirmed),
            (_, None) if self.is_retracting => Holding::Retracted,
            (_, None) => Holding::Nothing,
            (_, Some(copy)) if self.noted == Noted::LostShare => Holding::Lost(LostCopy {
                loss: Loss::Share,
                view: copy.view,
                terms: copy.terms.share(),
                is_taken_back: false,
            }),
            (_, Some(copy)) if self.has_lost_version() && self.noted != Noted::Nothing => Holding::Lost(LostCopy {
                loss: Loss::Version,
                view: copy.view,
                terms: Share::PLAIN,
                is_taken_back: copy.version == Version::LostAndTakenBack,
            }),
            (_, Some(copy)) => Holding::Copy(HeldCopy {
                until: None,
                view: copy.view,
                is_present_version: copy.version == Version::Present,
                has_terms_of_share: self.has_terms_of_share(copy),
                is_refused: false,
            }),
        };
        Situation {
            is_withdrawn: self.sharing == Sharing::Withdrawn,
            share,
            pauses: Pauses {
                by_annulment: self.is_annulled,
                by_expulsion: false,
                by_condition: self.cap.map(Cap),
                by_restore: self.is_withheld,
            },
            status: if self.line == Line::Suspended { PartyStatus::Suspended } else { PartyStatus::Active },
            holds,
        }
    }

    pub(super) fn known_terms(&self) -> KnownTerms {
        let share = match self.sharing {
            Sharing::On(terms) => Some(terms.in_full()),
            Sharing::Expired => Some(Terms::Strict.in_full()),
            Sharing::NotShared | Sharing::TakenBack | Sharing::Withdrawn => None,
        };
        KnownTerms { share, kept: self.kept }
    }

    pub(super) fn delivery(&self, situation: &Situation) -> Delivery {
        deliver(situation, permission(self.policy.now), now())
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
        self.is_withheld &= !ends_pause_of_restore(&self.situation(), &self.permissions());
        let delivery = self.delivery(&self.situation());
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
        if let Some(terms) = open.copy.filter(|copy| copy.terms == Terms::Strict).map(|copy| copy.terms.in_full()) {
            open.is_withheld |= open.known_terms().would_loosen(&terms);
            open.decided.is_in_doubt |= open.known_terms().would_loosen(&terms);
            open.kept = open.known_terms().kept_at_report(&terms, VERSION, now());
        }
        if open.has_lost_version() && !matches!(open.sharing, Sharing::TakenBack | Sharing::Withdrawn) {
            open.is_withheld = true;
            open.decided.is_in_doubt = true;
            if open.noted == Noted::SavedUnaware {
                open.noted = Noted::SavedAgain;
            } else {
                open.kept = open.known_terms().kept_at_end(VERSION);
                open =
                    Self { noted: Noted::Replaced, sharing: Sharing::NotShared, is_annulled: false, cap: None, ..open };
            }
        }
        if open.version() == Some(Version::Present) && matches!(open.sharing, Sharing::NotShared | Sharing::Expired) {
            open.noted = Noted::LostShare;
        }
        if open.delivery(&open.situation()) == Delivery::Nothing(NoAccess::Withheld) { open } else { open.exchange() }
    }
}
