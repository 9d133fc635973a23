//! What a party gains and loses of one record by a new policy or a share: [`deliver`] now, and whenever a rule ends.

use comity_core::Timestamp;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::sharing::release::{PartyStatus, ReleaseLevel};

use crate::delivery::{Cap, Delivery, DeliveryInputs, Loss, PartyCopyState, Permission, deliver};

/// What the policy in force and the new one allow at an instant.
#[derive(Debug, Clone, Copy)]
pub struct Step {
    pub at: Timestamp,
    pub before: Permission,
    pub after: Permission,
}

/// A gain or a loss.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Change {
    /// The instant of the step in which it happens for an active party.
    pub at: Timestamp,
    pub when: EffectiveTime,
    /// For a gain, what the party would have under the policy in force. For a loss, what it has of that.
    pub before: Option<ReleaseLevel>,
    pub after: Option<ReleaseLevel>,
}

/// All that a new policy changes of one record.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Comparison {
    /// In the order of their times.
    pub changes: Vec<Change>,
    /// What keeps the party from getting more than it may have now. `None` if the new policy never gives it more.
    pub cap: Option<Cap>,
    /// Whether one of the losses is that of what may be the last copy of a lost version.
    pub ends_last_copy: bool,
}

impl Change {
    pub fn is_gain(&self) -> bool {
        self.after > self.before
    }
}

/// Compares two policies. The first step is that of now.
///
/// INVARIANT: gains are those of an active party, or a readmission would release what nobody saw. A party loses only
/// what it holds.
pub fn compare(inputs: &DeliveryInputs, steps: &[Step]) -> Comparison {
    let is_active = inputs.status == PartyStatus::Active;
    let mut under_old = inputs.as_if_active();
    let mut under_new = under_old;
    let mut comparison = Comparison::default();
    let mut may_have_now = None;
    let mut most_gained = None;
    for (index, step) in steps.iter().enumerate() {
        let held = if is_active { under_new.held_view() } else { under_new.held_view().min(inputs.held_view()) };
        under_old = left_alone(under_old, step);
        under_new = under_new.after(deliver(&under_new, step.after, step.at));
        let before = under_old.held_view();
        let after = under_new.held_view();
        if index == 0 {
            may_have_now = before;
        }
        let when = match index {
            _ if !is_active => EffectiveTime::OnReadmission,
            0 => EffectiveTime::Now,
            _ => EffectiveTime::At(step.at),
        };
        if after > before && after > may_have_now {
            comparison.cap = Some(Cap(may_have_now));
        }
        if after > before && after > most_gained {
            most_gained = after;
            comparison.changes.push(Change { at: step.at, when, before, after });
        } else if after < before.min(held) {
            comparison.ends_last_copy |=
                matches!(under_old.holds, PartyCopyState::Lost(copy) if copy.loss == Loss::Version);
            comparison.changes.push(Change { at: step.at, when, before: before.min(held), after });
        }
    }
    comparison
}

/// What a share gives a party at once, and each time at which it gives more than ever before. `shared` is the situation
/// with that share. `permissions` are those of now, and of each later time at which a rule ends.
///
/// INVARIANT: the gains are those of an active party, because nobody is asked again on a readmission.
pub fn gains_by_share(shared: &DeliveryInputs, permissions: &[(Timestamp, Permission)]) -> Vec<Change> {
    let mut inputs = shared.as_if_active();
    let mut most_gained = None;
    let mut gains = Vec::new();
    for (index, &(at, permission)) in permissions.iter().enumerate() {
        let delivery = deliver(&inputs, permission, at);
        inputs = inputs.after(delivery);
        if delivery.view() <= most_gained {
            continue;
        }
        let when = match (index, shared.status) {
            (0, PartyStatus::Active) => EffectiveTime::Now,
            (0, PartyStatus::Suspended | PartyStatus::Expelled) => EffectiveTime::OnReadmission,
            _ => EffectiveTime::At(at),
        };
        gains.push(Change { at, when, before: most_gained, after: delivery.view() });
        most_gained = delivery.view();
    }
    gains
}

/// The situation after a step under the policy in force. A copy whose share is paused by a restore stays until its
/// record is decided again, which the new policy would bring about. So its end counts as that policy's doing.
fn left_alone(inputs: DeliveryInputs, step: &Step) -> DeliveryInputs {
    match deliver(&inputs, step.before, step.at) {
        Delivery::Nothing(_) if inputs.pauses.by_restore && !matches!(inputs.holds, PartyCopyState::Lost(_)) => inputs,
        delivery => inputs.after(delivery),
    }
}
