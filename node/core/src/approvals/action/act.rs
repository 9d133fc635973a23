//! The fields from which a client describes an action in any language.

use crate::approvals::action::batch_kind::BatchKind;
use crate::approvals::action_name::ActionName;
use crate::list::{Choice, EntryId, MeasureId, Motion};
use crate::members::member::MemberId;
use crate::records::document::{GrantDecision, IntendedUse, Title};

/// An action described in separate fields, for display.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Act {
    pub kind: ActKind,
    /// The name of its subject, the English title of its record, or the id of a partner's recalled record; may be empty.
    pub subject: String,
    /// The code of `subject`, if that is the title of a record.
    pub title: Option<Title>,
    /// The parties that receive something or are affected.
    pub parties: Vec<MemberId>,
    /// The entry that it is about, or changes.
    pub entry: Option<EntryId>,
    /// The motion that is tabled, or that of the ballot acted on.
    pub motion: Option<Motion>,
    /// How many records it is about, or how many items a batch has.
    pub records: usize,
    /// The use that a request or a grant names.
    pub intended_use: Option<IntendedUse>,
}

impl Act {
    /// The entry that is acted on, or else the entry of the motion.
    pub fn any_entry(&self) -> Option<&EntryId> {
        self.entry.as_ref().or_else(|| self.motion.as_ref()?.entry())
    }

    pub fn new(kind: ActKind) -> Self {
        Self {
            kind,
            subject: String::new(),
            title: None,
            parties: Vec::new(),
            entry: None,
            motion: None,
            records: 0,
            intended_use: None,
        }
    }
}

/// What an action does. It is sent as a [name](Self::name) and a [word](Self::word).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ActKind {
    Share,
    Grant(GrantDecision),
    Custody,
    Correction,
    AnswerInquiry,
    DeclineInquiry,
    Dossier {
        authority: String,
    },
    Table,
    Motion,
    Vote(Choice),
    Withdraw,
    Hold,
    ExtendHold,
    LiftHold,
    Object,
    AttachMeasure {
        legal_act: String,
    },
    EndMeasure(MeasureId),
    Review,
    Keys,
    Recall,
    RecallLost,
    RetainCopy,
    StopRetainingCopy,
    CannotComply,
    /// Replaces the answer that a recall cannot be complied with.
    AnswerDestroyed,
    Erase,
    EraseMany,
    /// Erases the reasons of a review.
    EraseReasons,
    TakeBack {
        is_all: bool,
    },
    Policy,
    /// Sets one policy for several partners.
    Policies,
    People,
    Pins,
    DeclareLoss,
    Set(BatchKind),
}

impl ActKind {
    pub const fn name(&self) -> ActionName {
        match self {
            Self::Share => ActionName::Share,
            Self::Grant(_) => ActionName::Grant,
            Self::Custody => ActionName::Custody,
            Self::Correction => ActionName::Correction,
            Self::Dossier { .. } => ActionName::Dossier,
            Self::AnswerInquiry | Self::DeclineInquiry => ActionName::Reply,
            Self::Table => ActionName::Table,
            Self::Motion => ActionName::Motion,
            Self::Vote(_) => ActionName::Vote,
            Self::Withdraw => ActionName::Withdraw,
            Self::Hold => ActionName::Hold,
            Self::ExtendHold => ActionName::ExtendHold,
            Self::LiftHold => ActionName::LiftHold,
            Self::Object => ActionName::Object,
            Self::AttachMeasure { .. } => ActionName::AttachMeasure,
            Self::EndMeasure(_) => ActionName::EndMeasure,
            Self::Review => ActionName::Review,
            Self::Keys => ActionName::Keys,
            Self::Recall => ActionName::Recall,
            Self::RecallLost => ActionName::RecallLost,
            Self::RetainCopy | Self::StopRetainingCopy => ActionName::HoldCopy,
            Self::CannotComply | Self::AnswerDestroyed => ActionName::CannotComply,
            Self::Erase => ActionName::Erase,
            Self::EraseMany => ActionName::EraseMany,
            Self::EraseReasons => ActionName::EraseReasons,
            Self::TakeBack { .. } => ActionName::TakeBack,
            Self::Policy => ActionName::Policy,
            Self::Policies => ActionName::Policies,
            Self::People => ActionName::People,
            Self::Pins => ActionName::Pins,
            Self::DeclareLoss => ActionName::DeclareLoss,
            Self::Set(_) => ActionName::Set,
        }
    }

    /// What the name leaves open, such as the choice of a vote. Empty for most kinds.
    pub fn word(&self) -> String {
        match self {
            Self::Grant(decision) => decision.to_string(),
            Self::Vote(choice) => choice.to_string(),
            Self::AttachMeasure { legal_act } => legal_act.clone(),
            Self::Dossier { authority } => authority.clone(),
            Self::EndMeasure(measure) => measure.to_string(),
            Self::AnswerInquiry => "answer".to_owned(),
            Self::DeclineInquiry => "decline".to_owned(),
            Self::RetainCopy => "retain".to_owned(),
            Self::StopRetainingCopy => "give_up".to_owned(),
            Self::AnswerDestroyed => "destroyed".to_owned(),
            Self::TakeBack { is_all: true } => "all".to_owned(),
            Self::Set(kind) => kind.as_str().to_owned(),
            _ => String::new(),
        }
    }

    /// INVARIANT: an unknown word gives `None`, so that an action is never described as another one.
    pub fn from_parts(name: ActionName, word: &str) -> Option<Self> {
        let candidates = match name {
            ActionName::Grant => vec![Self::Grant(GrantDecision::Granted), Self::Grant(GrantDecision::Refused)],
            ActionName::Vote => vec![Self::Vote(word.parse().ok()?)],
            ActionName::AttachMeasure => vec![Self::AttachMeasure { legal_act: word.to_owned() }],
            ActionName::EndMeasure => vec![Self::EndMeasure(word.parse().ok()?)],
            ActionName::HoldCopy => vec![Self::RetainCopy, Self::StopRetainingCopy],
            ActionName::Reply => vec![Self::AnswerInquiry, Self::DeclineInquiry],
            ActionName::Share => vec![Self::Share],
            ActionName::Custody => vec![Self::Custody],
            ActionName::Correction => vec![Self::Correction],
            ActionName::Dossier => vec![Self::Dossier { authority: word.to_owned() }],
            ActionName::Table => vec![Self::Table],
            ActionName::Motion => vec![Self::Motion],
            ActionName::Withdraw => vec![Self::Withdraw],
            ActionName::Hold => vec![Self::Hold],
            ActionName::ExtendHold => vec![Self::ExtendHold],
            ActionName::LiftHold => vec![Self::LiftHold],
            ActionName::Object => vec![Self::Object],
            ActionName::Review => vec![Self::Review],
            ActionName::Keys => vec![Self::Keys],
            ActionName::Recall => vec![Self::Recall],
            ActionName::RecallLost => vec![Self::RecallLost],
            ActionName::CannotComply => vec![Self::CannotComply, Self::AnswerDestroyed],
            ActionName::Erase => vec![Self::Erase],
            ActionName::EraseMany => vec![Self::EraseMany],
            ActionName::EraseReasons => vec![Self::EraseReasons],
            ActionName::TakeBack => vec![Self::TakeBack { is_all: false }, Self::TakeBack { is_all: true }],
            ActionName::Policy => vec![Self::Policy],
            ActionName::Policies => vec![Self::Policies],
            ActionName::People => vec![Self::People],
            ActionName::Pins => vec![Self::Pins],
            ActionName::DeclareLoss => vec![Self::DeclareLoss],
            ActionName::Set => BatchKind::ALL.map(Self::Set).into(),
        };
        candidates.into_iter().find(|kind| kind.word() == word)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_word_is_not_read_as_a_known_one() {
        for name in [ActionName::Grant, ActionName::Vote, ActionName::HoldCopy, ActionName::Share] {
            assert_eq!(ActKind::from_parts(name, "later"), None, "{name:?}");
        }
    }
}
