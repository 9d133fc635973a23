//! All that can happen to a share.

use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::share_row::{ShareCap, ShareEvent};

use super::world::{
    ANNULLED_ENTRY, Decided, Line, Noted, PartyCopy, Policy, Sharing, Terms, VIEWS, Version, World, time_of_restore,
};
use crate::comparison::Comparison;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Event {
    Share,
    Grant,
    Edit,
    /// A handover. A correction has the same effect on delivery.
    Handover,
    Expiry,
    /// A wider or a narrower one. The evidence and its condition may be hidden from the approver.
    Policy {
        new: Policy,
        is_hidden: bool,
    },
    RuleEnds,
    Annulment,
    TakeBack,
    /// A recall is the same for this function.
    Withdraw,
    Suspend,
    Readmit,
    /// A backup is made, more happens, and the backup is restored. The store forgets all that happened in between, so
    /// any such history is given by the copy with which it leaves the party.
    BackupAndRestore {
        copy: Option<PartyCopy>,
    },
    /// The party calls for the first time after a restore.
    Report,
    /// The party has lost its copy, and asks for it again.
    AskAgain,
}

impl Event {
    pub(super) fn all() -> Vec<Self> {
        let mut all = vec![
            Self::Share,
            Self::Grant,
            Self::Edit,
            Self::Handover,
            Self::Expiry,
            Self::RuleEnds,
            Self::Annulment,
            Self::TakeBack,
            Self::Withdraw,
            Self::Suspend,
            Self::Readmit,
            Self::Report,
            Self::AskAgain,
            Self::BackupAndRestore { copy: None },
        ];
        for now in VIEWS {
            for later in VIEWS {
                all.extend([false, true].map(|is_hidden| Self::Policy { new: Policy { now, later }, is_hidden }));
            }
        }
        for view in [ReleaseLevel::Read, ReleaseLevel::ReadSources] {
            for (version, terms) in [
                (Version::Present, Terms::Plain),
                (Version::Present, Terms::Strict),
                (Version::Present, Terms::Extended),
                (Version::Earlier, Terms::Plain),
                (Version::Lost, Terms::Plain),
                (Version::LostAndTakenBack, Terms::Plain),
            ] {
                all.push(Self::BackupAndRestore { copy: Some(PartyCopy { view, version, terms }) });
            }
        }
        all
    }

    pub(super) fn is_possible(self, world: &World) -> bool {
        let is_shared = matches!(world.sharing, Sharing::On(_));
        match self {
            Self::Readmit => world.line == Line::Suspended,
            Self::Report => matches!(world.line, Line::AwaySinceRestore(_)),
            _ if world.sharing == Sharing::Withdrawn => false,
            // The store refuses to share a version that is known to be replaced.
            Self::Share | Self::Grant if world.noted == Noted::Replaced => false,
            // A share that was requested before a suspension can be approved during it.
            Self::Share | Self::Grant | Self::Edit | Self::TakeBack | Self::Withdraw => true,
            Self::Annulment => !world.has_annulment && is_shared,
            // The node refuses a handover that a paused share would not carry.
            Self::Handover => is_shared && world.inputs().pause_against_change().is_none(),
            Self::Expiry => world.sharing == Sharing::On(Terms::Strict),
            Self::Policy { new, .. } => new != world.policy,
            Self::RuleEnds => world.policy.now != world.policy.later,
            Self::Suspend => world.line == Line::Open,
            Self::BackupAndRestore { copy: Some(PartyCopy { terms: Terms::Extended, .. }) } => {
                world.line == Line::Open && world.sharing == Sharing::On(Terms::Strict)
            }
            Self::BackupAndRestore { copy } => {
                let is_shared_later = copy.is_some_and(|copy| matches!(copy.version, Version::Lost | Version::Present));
                world.line == Line::Open && (is_shared || is_shared_later)
            }
            Self::AskAgain => world.line == Line::Open && world.copy.is_some(),
        }
    }

    /// The world after the event, before the node sends anything. `preview` is that of a new policy or share.
    pub(super) fn happen(self, world: World, preview: &Comparison) -> World {
        let row = self.in_store(world, preview).row;
        World { row, ..self.in_reality(world, preview) }
    }

    /// What the event does to the node's row.
    fn in_store(self, world: World, preview: &Comparison) -> World {
        let at = world.time_of_decision();
        let share = |terms: Terms| {
            let after_annulment = world.has_annulment.then(|| ANNULLED_ENTRY.clone());
            ShareEvent::Share { terms: terms.stored(), at, approval: None, after_annulment, last_line: None }
        };
        let event = match (self, preview.cap) {
            (Self::Share, _) => share(Terms::Plain),
            (Self::Grant, _) => share(Terms::Strict),
            (Self::Edit, _) => ShareEvent::Revised { keeps_this_share: false, keeps_any_share: false },
            (Self::Handover, _) => ShareEvent::Revised { keeps_this_share: true, keeps_any_share: true },
            (Self::Policy { is_hidden: true, .. }, Some(cap)) => {
                ShareEvent::Capped(ShareCap { most: cap.0, number: 0 })
            }
            (Self::TakeBack, _) => ShareEvent::TakeBack { at, is_blind: false },
            (Self::Withdraw, _) => ShareEvent::Withdrawn,
            (Self::BackupAndRestore { .. }, _) => ShareEvent::Restored { at: time_of_restore() },
            (Self::Expiry, _) => return world.with_expired_share(),
            (Self::Policy { .. } | Self::RuleEnds | Self::Annulment, _)
            | (Self::Suspend | Self::Readmit | Self::Report | Self::AskAgain, _) => return world,
        };
        world.apply(&event)
    }

    /// What the event does to all else.
    fn in_reality(self, world: World, preview: &Comparison) -> World {
        match self {
            Self::Share => shared(world, Terms::Plain, preview),
            Self::Grant => shared(world, Terms::Strict, preview),
            Self::Edit if world.sharing == Sharing::TakenBack => revised(world),
            Self::Edit => ended(revised(world), Sharing::NotShared),
            Self::Handover => revised(world),
            Self::Expiry => World { sharing: Sharing::Expired, ..world },
            Self::Policy { new, is_hidden } => with_policy(world, new, is_hidden, preview),
            Self::RuleEnds => World { policy: Policy { now: world.policy.later, ..world.policy }, ..world },
            Self::Annulment => World { has_annulment: true, is_annulled: true, ..world },
            Self::TakeBack => ended(decided_on(world), Sharing::TakenBack),
            Self::Withdraw => ended(world, Sharing::Withdrawn),
            Self::Suspend => World { line: Line::Suspended, ..world },
            Self::Readmit => World { line: Line::Open, ..world },
            Self::BackupAndRestore { copy } => {
                // What the party has, it got by approvals that are lost now.
                let most_seen = world.decided.most_seen.max(copy.map(|copy| copy.view));
                let decided = Decided { most_seen, is_in_doubt: true };
                // A party has a copy after a taking back only by a later share.
                let sharing = if world.sharing == Sharing::TakenBack { Sharing::NotShared } else { world.sharing };
                let line = Line::AwaySinceRestore(world.view());
                World {
                    sharing,
                    line,
                    copy,
                    decided,
                    noted: Noted::Nothing,
                    is_told: false,
                    must_keep_copy: copy.is_some_and(|copy| copy.version == Version::Present),
                    is_strictness_unshown: copy.map_or(world.is_strictness_unshown, |it| it.terms != Terms::Plain),
                    ..world
                }
            }
            Self::Report => world,
            Self::AskAgain => World { copy: None, is_retracting: true, ..world },
        }
    }

    /// The world after the node has sent what the event calls for.
    pub(super) fn exchange(self, world: World) -> World {
        match self {
            // These queue no record.
            Self::Annulment | Self::Suspend => world,
            Self::Report => world.report(),
            _ => world.exchange(),
        }
    }
}

fn shared(world: World, terms: Terms, preview: &Comparison) -> World {
    let most_seen = preview.changes.iter().filter_map(|change| change.after).max();
    let decided = Decided { most_seen, is_in_doubt: false };
    World { sharing: Sharing::On(terms), is_annulled: false, cap: None, decided, ..decided_on(world) }
}

/// Two people's decision on the party ends the keeping of a lost version that it has reported.
fn decided_on(world: World) -> World {
    if world.noted == Noted::SavedUnaware { world } else { World { noted: Noted::Nothing, ..world } }
}

fn revised(mut world: World) -> World {
    if let Some(copy) = world.copy.as_mut().filter(|copy| copy.version == Version::Present) {
        copy.version = Version::Earlier;
    }
    world.noted = match (world.line, world.noted) {
        (Line::AwaySinceRestore(_), _) if world.has_lost_version() => Noted::SavedUnaware,
        (_, Noted::Replaced) => Noted::SavedAgain,
        (_, Noted::LostShare) => Noted::Nothing,
        (_, noted) => noted,
    };
    world
}

/// Only a new share can follow, and that ends every pause. So these need not be remembered.
fn ended(world: World, sharing: Sharing) -> World {
    World { sharing, is_annulled: false, cap: None, decided: World::START.decided, ..world }
}

fn with_policy(mut world: World, new: Policy, is_hidden: bool, preview: &Comparison) -> World {
    world.policy = new;
    // A narrower policy ends what was approved before, except while the party still has that.
    world.decided.most_seen = world.decided.most_seen.min(new.now.max(new.later)).max(world.view());
    if is_hidden {
        world.cap = preview.cap.map(|cap| cap.0).or(world.cap);
    } else {
        let gains = preview.changes.iter().filter(|change| change.is_gain());
        world.decided.most_seen = gains.map(|change| change.after).fold(world.decided.most_seen, Ord::max);
    }
    world
}
