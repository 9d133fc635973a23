//! Reads the policy that is in force for a partner.

use comity_client::answer::Policy;
use comity_core::{MemberId, Role};

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Tone};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;
use crate::sharing::permission::Access;
use crate::sharing::roster;

texts! { struct Words {
    by_hand: "Access is defined by a policy that was written by hand.", "L’accès est défini par une politique rédigée à la main.";
    no_access: "No access", "Aucun accès";
    expired: "Expired", "Expirée";
    in_force: "In force", "En vigueur";
    by_hand_tag: "Written by hand", "Rédigée à la main";
    partners: "Partners", "Partenaires";
} }

/// The kind of a policy.
pub(super) enum InForce {
    /// It was chosen in a form. Having no policy is the same as choosing nothing.
    Chosen(Access),
    /// It was written by hand, and no form can read it.
    ByHand,
}

impl InForce {
    pub(super) fn of(policy: Option<&Policy>) -> Self {
        match policy.filter(|policy| !policy.text.trim().is_empty()) {
            Some(policy) => Access::of_policy(&policy.text).map_or(Self::ByHand, |(_, access)| Self::Chosen(access)),
            None => Self::Chosen(Access::nothing()),
        }
    }

    pub(super) const fn chosen(&self) -> Option<&Access> {
        match self {
            Self::Chosen(access) => Some(access),
            Self::ByHand => None,
        }
    }

    /// The sentence about one partner, or about each member of a group.
    pub(super) fn in_words(&self, language: Language, party: Option<MemberId>) -> String {
        self.chosen().map_or_else(|| Words::of(language).by_hand.to_owned(), |access| access.in_words(language, party))
    }

    pub(super) fn tag(&self, language: Language) -> Cell {
        let words = Words::of(language);
        match self {
            Self::ByHand => Cell::tag(words.by_hand_tag, Tone::Active),
            Self::Chosen(access) if access.records.is_empty() => Cell::tag(words.no_access, Tone::Neutral),
            Self::Chosen(access) if access.until.is_some_and(|until| until.to_jiff() <= jiff::Timestamp::now()) => {
                Cell::tag(words.expired, Tone::Neutral)
            }
            Self::Chosen(_) => Cell::tag(words.in_force, Tone::Calm),
        }
    }
}

/// The policy for a partner, if there is one.
pub(super) struct PartnerPolicy {
    pub(super) party: MemberId,
    pub(super) policy: Option<Policy>,
    pub(super) kind: InForce,
}

impl PartnerPolicy {
    /// For the partner in the address.
    pub(super) async fn of(context: &RequestContext) -> Result<Self, Problem> {
        let party: MemberId = context.parsed_id("party")?;
        // If it does not exist, asking for it would add a refusal to the access log.
        let exists = Policy::in_force(context.node()).await?.iter().any(|policy| policy.party == party);
        let policy = if exists { Some(Policy::get(context.node(), party, 0).await?) } else { None };
        if policy.is_none() && !roster::others(context).await?.contains(&party) {
            return Err(Problem::Missing);
        }
        Ok(Self { kind: InForce::of(policy.as_ref()), party, policy })
    }

    /// The version. 0 if there is no policy.
    pub(super) fn version(&self) -> u64 {
        self.policy.as_ref().map_or(0, |policy| policy.version.unsigned_abs())
    }

    /// The text, if it was written by hand.
    pub(super) fn hand_written(&self) -> Option<String> {
        self.policy.as_ref().filter(|_| self.kind.chosen().is_none()).map(|policy| policy.text.clone())
    }

    pub(super) fn address(&self) -> String {
        format!("/partners/{}", self.party)
    }

    /// The breadcrumbs of a page below the partner's.
    pub(super) fn breadcrumbs(&self, language: Language) -> Vec<(String, String)> {
        vec![partners_breadcrumb(language), (language.member(self.party.as_str()).to_owned(), self.address())]
    }
}

pub(super) fn partners_breadcrumb(language: Language) -> (String, String) {
    (Words::of(language).partners.to_owned(), "/partners".to_owned())
}

/// Refuses other roles a form that the node would refuse only when it is sent.
pub(super) fn ensure_officer(context: &RequestContext) -> Result<(), Problem> {
    if context.person.role == Role::Policy { Ok(()) } else { Err(Problem::OtherRole) }
}
