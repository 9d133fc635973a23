//! What a party gets of a record. The sender of pages and every answer to a person ask [`deliver`].

use comity_core::list::EntryId;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::release::{PartyStatus, ReleaseLevel, Share};
use comity_core::sharing::share_row::{ReportedCopy, ShareRow};
use comity_core::{Timestamp, VersionId};

/// What the hard rules and the policy allow an active party, or why they allow nothing.
pub type Permission = Result<ReleaseLevel, NoAccess>;

/// All that decides between one record and one party, except the policy and the time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeliveryInputs {
    /// Whether the record was withdrawn or recalled.
    pub is_withdrawn: bool,
    pub share: ShareState,
    pub pauses: Pauses,
    pub status: PartyStatus,
    pub holds: PartyCopyState,
}

/// What two people have last decided about the record and the party.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ShareState {
    /// They never shared it, or an edit has ended that.
    NotShared,
    /// People have taken the record back from this party.
    TakenBack,
    /// A share or a grant, which may have expired.
    Shared(Share),
}

/// What keeps a share from giving more, until two people share the record again.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Pauses {
    /// The record's entry was annulled after the share.
    pub by_annulment: bool,
    /// The party was expelled after the share.
    pub by_expulsion: bool,
    /// The approver of a wider policy could not read the provider's condition.
    pub by_condition: Option<Cap>,
    /// The share came back with a backup, and people may have ended it after that was made.
    pub by_restore: bool,
}

/// The most that a party could have before a wider policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cap(pub Option<ReleaseLevel>);

/// What a party has of a record once it has every item that was numbered for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartyCopyState {
    /// The party has nothing, and gets nothing if it asks for its last item again.
    Nothing,
    /// Its last item was turned into a retraction. If it had stored that item as a copy, it still has it.
    Retracted,
    /// This view was sent before a loss of this node's store, and the party has not yet said what it has.
    Unconfirmed(ReleaseLevel),
    Copy(HeldCopy),
    /// The party has proven to have a copy whose version or share this node's store has lost.
    Lost(LostCopy),
}

/// What this node's store has lost of a copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Loss {
    /// The copy may be the last one of its version.
    Version,
    /// The copy has the present version, and the store has no share in force for it, or one that ends earlier.
    Share,
}

/// A copy that two people decided on after the backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LostCopy {
    pub loss: Loss,
    pub view: ReleaseLevel,
    /// The terms on which the copy was sent.
    pub terms: Share,
    /// Whether the file of erasures says that this version was replaced or withdrawn in its turn.
    pub is_taken_back: bool,
}

/// A copy that was sent to a party, or that the party has proven to have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeldCopy {
    pub view: ReleaseLevel,
    pub is_present_version: bool,
    /// Whether the terms of the share are known to be no looser than those of the copy.
    pub has_terms_of_share: bool,
    /// When its terms end, or the rule by which it was sent.
    pub until: Option<Timestamp>,
    /// Whether the party's node has refused to store it.
    pub is_refused: bool,
}

/// What a party gets of a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Delivery {
    /// It gets this view of the present version, unless it has just that. `pause` is why that is less than the policy
    /// allows.
    Send { view: ReleaseLevel, terms: Share, pause: Option<NoAccess> },
    /// It keeps what it has, which may be nothing, and gets nothing new.
    Keep(NoAccess),
    /// It gets nothing, and loses what it has.
    Nothing(NoAccess),
}

/// What a party gets of a record at an instant.
pub fn deliver(inputs: &DeliveryInputs, permission: Permission, at: Timestamp) -> Delivery {
    if inputs.is_withdrawn {
        return Delivery::Nothing(NoAccess::Withdrawn);
    }
    let terms = match (inputs.share, inputs.status, inputs.holds) {
        (ShareState::TakenBack, ..) => return Delivery::Nothing(NoAccess::NotReleasable),
        // INVARIANT: a party that is not active loses only what people took back. Any other retraction would tell it
        // what has changed.
        (_, PartyStatus::Suspended, _) => return Delivery::Keep(NoAccess::Suspended),
        (_, PartyStatus::Expelled, _) => return Delivery::Keep(NoAccess::Expelled),
        (share, PartyStatus::Active, PartyCopyState::Lost(copy)) => return copy.delivery(share, permission, at),
        (ShareState::NotShared, PartyStatus::Active, _) => return Delivery::Nothing(NoAccess::NotReleasable),
        (ShareState::Shared(terms), PartyStatus::Active, _) => terms,
    };
    if !terms.holds(at) {
        return Delivery::Nothing(NoAccess::Expired);
    }
    let limit = inputs.limit();
    let permitted = match (permission, limit) {
        (Ok(permitted), _) => permitted,
        // Another policy or an upgrade would not help, so they are not named as the cause.
        (
            Err(NoAccess::Policy | NoAccess::HeldBack),
            Some((None, cause @ (NoAccess::Annulled | NoAccess::BeforeExpulsion))),
        ) => {
            return Delivery::Nothing(cause);
        }
        (Err(cause), _) => return Delivery::Nothing(cause),
    };
    let (view, pause) = match limit {
        Some((None, cause)) => return Delivery::Nothing(cause),
        Some((Some(most), cause)) if most < permitted => (most, Some(cause)),
        Some(_) | None => (permitted, None),
    };
    // INVARIANT: a share from a backup gives a party no more than it has shown to have, in the same version and on the
    // same terms.
    match inputs.holds {
        _ if !inputs.pauses.by_restore => Delivery::Send { view, terms, pause },
        PartyCopyState::Copy(copy) if copy.is_as_shared() && view <= copy.view => Delivery::Send { view, terms, pause },
        // A narrower policy must take effect, but a narrower copy would have the text and the terms of the backup.
        PartyCopyState::Copy(copy) if view < copy.view => Delivery::Nothing(NoAccess::Withheld),
        PartyCopyState::Copy(copy) if !copy.is_as_shared() && copy.has_ended(at) => {
            Delivery::Nothing(NoAccess::Withheld)
        }
        // Only a retraction with a number of its own makes sure that the party has nothing.
        PartyCopyState::Retracted => Delivery::Nothing(NoAccess::Withheld),
        PartyCopyState::Copy(_)
        | PartyCopyState::Lost(_)
        | PartyCopyState::Unconfirmed(_)
        | PartyCopyState::Nothing => Delivery::Keep(NoAccess::Withheld),
    }
}

/// Whether the pause after a restore can end by itself: the party has the present version on the share's terms, and the
/// policy never gives it more than it is left with now. `permissions` are those of now, and of each later time at which
/// a rule ends.
pub fn ends_pause_of_restore(inputs: &DeliveryInputs, permissions: &[(Timestamp, Permission)]) -> bool {
    let is_proven = matches!(inputs.holds, PartyCopyState::Copy(copy) if copy.is_as_shared());
    let is_paused = inputs.pauses.by_restore && matches!(inputs.share, ShareState::Shared(_));
    let Some(&(now, permission)) = permissions.first().filter(|_| is_paused && is_proven) else { return false };
    let left = match deliver(inputs, permission, now) {
        Delivery::Send { view, .. } => Some(view),
        Delivery::Nothing(_) => None,
        Delivery::Keep(_) => return false,
    };
    let unpaused = DeliveryInputs { pauses: Pauses { by_restore: false, ..inputs.pauses }, ..*inputs };
    permissions.iter().all(|(at, permission)| deliver(&unpaused, *permission, *at).view() <= left)
}

impl DeliveryInputs {
    /// This situation, as if the party were active. What two people approve for a suspended party is released on its
    /// readmission, and nobody is asked again then.
    #[must_use]
    pub fn as_if_active(self) -> Self {
        Self { status: PartyStatus::Active, ..self }
    }

    /// After two people have shared the record on these terms, which ends every pause and replaces a lost version.
    #[must_use]
    pub fn shared_on(self, terms: Share) -> Self {
        let holds = match self.holds {
            PartyCopyState::Copy(copy) if copy.is_refused => PartyCopyState::Nothing,
            PartyCopyState::Lost(LostCopy { view, loss, .. }) => PartyCopyState::Copy(HeldCopy {
                view,
                is_present_version: loss == Loss::Share,
                has_terms_of_share: false,
                until: None,
                is_refused: false,
            }),
            PartyCopyState::Copy(_)
            | PartyCopyState::Unconfirmed(_)
            | PartyCopyState::Retracted
            | PartyCopyState::Nothing => self.holds,
        };
        Self { share: ShareState::Shared(terms), pauses: Pauses::default(), holds, ..self }
    }

    /// The situation after a handover or a correction, which makes a new version and keeps the share.
    #[must_use]
    pub fn revised(self) -> Self {
        match self.holds {
            PartyCopyState::Copy(copy) => {
                Self { holds: PartyCopyState::Copy(HeldCopy { is_present_version: false, ..copy }), ..self }
            }
            PartyCopyState::Nothing
            | PartyCopyState::Retracted
            | PartyCopyState::Unconfirmed(_)
            | PartyCopyState::Lost(_) => self,
        }
    }

    /// The situation after the party has got this delivery.
    #[must_use]
    pub fn after(self, delivery: Delivery) -> Self {
        let holds = match delivery {
            Delivery::Send { view, terms, .. } => PartyCopyState::Copy(HeldCopy {
                view,
                is_present_version: true,
                has_terms_of_share: true,
                until: terms.until,
                is_refused: false,
            }),
            Delivery::Keep(_) => self.holds,
            Delivery::Nothing(_) => PartyCopyState::Nothing,
        };
        Self { holds, ..self }
    }

    /// How much the party has of any version.
    pub fn held_view(&self) -> Option<ReleaseLevel> {
        match self.holds {
            PartyCopyState::Copy(copy) if !copy.is_refused => Some(copy.view),
            PartyCopyState::Unconfirmed(view) | PartyCopyState::Lost(LostCopy { view, .. }) => Some(view),
            PartyCopyState::Copy(_) | PartyCopyState::Retracted | PartyCopyState::Nothing => None,
        }
    }

    /// Whether this delivery leaves the party with what may be the last copy of a lost version. People are told so
    /// before they end it.
    pub fn keeps_last_copy(&self, delivery: Delivery) -> bool {
        self.kept_after_loss(delivery) == Some(Loss::Version)
    }

    /// What the store has lost of a copy that this delivery leaves with the party.
    pub fn kept_after_loss(&self, delivery: Delivery) -> Option<Loss> {
        match (self.holds, delivery) {
            (PartyCopyState::Lost(copy), Delivery::Keep(_)) if !copy.is_taken_back => Some(copy.loss),
            _ => None,
        }
    }

    /// Why the party gets nothing new by this delivery. `None` if it gets, or has, all that the policy allows, and
    /// while the part that a pause allows is still on its way.
    pub fn cause_of(&self, delivery: Delivery) -> Option<NoAccess> {
        match (delivery, self.holds) {
            (Delivery::Keep(cause) | Delivery::Nothing(cause), _) => Some(cause),
            (Delivery::Send { .. }, PartyCopyState::Copy(copy)) if copy.is_refused => Some(NoAccess::Refused),
            (Delivery::Send { view, pause, .. }, PartyCopyState::Copy(copy))
                if copy.is_present_version && copy.view >= view =>
            {
                pause
            }
            (Delivery::Send { .. }, _) => None,
        }
    }

    /// The pause that keeps every new version from the party, whatever the policy allows.
    pub fn pause_against_change(&self) -> Option<NoAccess> {
        let by_restore = self.pauses.by_restore.then_some(NoAccess::Withheld);
        by_restore.or(self.pauses.freezing())
    }

    /// The terms of the share, if there is one.
    pub fn terms(&self) -> Option<Share> {
        match self.share {
            ShareState::Shared(terms) => Some(terms),
            ShareState::NotShared | ShareState::TakenBack => None,
        }
    }

    /// The terms on which the policy is asked. For a lost version or share, it is asked as if the record were still shared.
    pub fn terms_to_permit(&self) -> Option<Share> {
        match self.holds {
            PartyCopyState::Lost(copy) => Some(copy.terms),
            PartyCopyState::Copy(_)
            | PartyCopyState::Unconfirmed(_)
            | PartyCopyState::Retracted
            | PartyCopyState::Nothing => self.terms(),
        }
    }

    /// The most that the pauses allow, with the cause of the lowest. That of a restore is left out.
    ///
    /// INVARIANT: a share from before an annulment or an expulsion gives no more than the party has of the present
    /// version, and no other terms, which may allow its use in court.
    fn limit(&self) -> Option<(Option<ReleaseLevel>, NoAccess)> {
        let has = match self.holds {
            PartyCopyState::Copy(copy) if copy.is_as_shared() => Some(copy.view),
            // Its other terms may be from a lost grant after the annulment, and the restore's pause sends none.
            PartyCopyState::Copy(copy) if self.pauses.by_restore && copy.is_present_version => Some(copy.view),
            PartyCopyState::Copy(_)
            | PartyCopyState::Lost(_)
            | PartyCopyState::Unconfirmed(_)
            | PartyCopyState::Retracted
            | PartyCopyState::Nothing => None,
        };
        let by_condition = self.pauses.by_condition.map(|Cap(most)| (most, NoAccess::UnseenCondition));
        let frozen = self.pauses.freezing().map(|cause| (has, cause));
        by_condition.into_iter().chain(frozen).min_by_key(|(most, _)| *most)
    }
}

impl Pauses {
    /// The pauses of a row. `annulled` is the entry whose annulment concerns the shared record.
    pub fn of(row: &ShareRow, annulled: Option<&EntryId>) -> Self {
        let share = row.share();
        let known_annulment = share.and_then(|share| share.after_annulment.as_ref());
        Self {
            by_annulment: annulled.is_some() && annulled != known_annulment,
            by_expulsion: share.is_some_and(|share| share.is_before_expulsion),
            by_condition: share.and_then(|share| share.cap).map(|cap| Cap(cap.most)),
            by_restore: row.is_paused,
        }
    }

    /// The cause if the party keeps what it has, and gets no more. Everybody may know of an expulsion, so it comes
    /// first.
    pub fn freezing(self) -> Option<NoAccess> {
        let by_expulsion = self.by_expulsion.then_some(NoAccess::BeforeExpulsion);
        by_expulsion.or(self.by_annulment.then_some(NoAccess::Annulled))
    }
}

impl HeldCopy {
    fn has_ended(self, at: Timestamp) -> bool {
        self.until.is_some_and(|until| until <= at)
    }

    fn is_as_shared(self) -> bool {
        self.is_present_version && self.has_terms_of_share
    }
}

impl Loss {
    /// What a reported copy shows to be lost. `None` if a share in force covers it, or the policy has ended it.
    pub fn of(reported: ReportedCopy, present: VersionId, is_shared: bool) -> Option<Self> {
        if reported.version != present {
            return Some(Self::Version);
        }
        let is_covered = is_shared && !reported.extends_share;
        (!is_covered && !reported.is_ended_by_policy).then_some(Self::Share)
    }
}

impl LostCopy {
    /// INVARIANT: the party keeps the copy for as long as it may have that much. It gets nothing in its place, because
    /// this store has no decision of two people, or only an older text and marking, or one whose author did not know of it.
    fn delivery(self, share: ShareState, permission: Permission, at: Timestamp) -> Delivery {
        if self.is_taken_back {
            return Delivery::Nothing(NoAccess::NotReleasable);
        }
        if !self.terms.holds(at) {
            return Delivery::Nothing(NoAccess::Expired);
        }
        let has_expired = matches!(share, ShareState::Shared(terms) if !terms.holds(at));
        match permission {
            Err(cause) => Delivery::Nothing(cause),
            Ok(permitted) if permitted < self.view => Delivery::Nothing(NoAccess::Policy),
            Ok(_) if share == ShareState::NotShared => Delivery::Keep(NoAccess::NotReleasable),
            Ok(_) if self.loss == Loss::Share && has_expired => Delivery::Keep(NoAccess::Expired),
            Ok(_) => Delivery::Keep(NoAccess::Withheld),
        }
    }
}

impl Delivery {
    /// The view that is sent.
    pub fn view(self) -> Option<ReleaseLevel> {
        match self {
            Self::Send { view, .. } => Some(view),
            Self::Keep(_) | Self::Nothing(_) => None,
        }
    }

    /// Why less is sent than the policy would allow an active party, or nothing.
    pub fn cause(self) -> Option<NoAccess> {
        match self {
            Self::Send { pause, .. } => pause,
            Self::Keep(cause) | Self::Nothing(cause) => Some(cause),
        }
    }
}

#[cfg(test)]
mod tests;
