//! Why a share gives a partner nothing now.

use comity_core::MemberId;
use comity_core::sharing::no_access::NoAccess;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Tone;

texts! { struct Words {
    policy: "your ministry’s sharing policy does not allow it",
        "la politique de partage de votre ministère ne le permet pas";
    suspended: "this partner is suspended", "ce partenaire est suspendu";
    expelled: "this partner was expelled", "ce partenaire a été exclu";
    above_ceiling: "the marking is above this partner’s accreditation",
        "le marquage dépasse l’homologation de ce partenaire";
    not_releasable: "the marking does not allow it", "le marquage ne le permet pas";
    expired: "the share has expired", "le partage a expiré";
    withdrawn: "the record was withdrawn or recalled", "le document a été retiré ou rappelé";
    held_back: "its node needs an upgrade", "son nœud doit être mis à jour";
    refused: "its node has refused the marking as above its accreditation; sharing again resends it",
        "son nœud a refusé le marquage, jugé supérieur à son homologation ; un nouveau partage le renvoie";
    paused: "the share is paused until two people share the record again",
        "le partage est en pause jusqu’à ce que deux personnes partagent de nouveau le document";
    annulled: "{}, because its entry was annulled", "{}, car l’inscription a été annulée";
    before_expulsion: "{}, because this partner was expelled after it was made",
        "{}, car ce partenaire a été exclu depuis";
    unseen_condition: "{}, because a policy’s approver could not read the provider’s condition",
        "{}, car une politique a été approuvée sans accès à la condition du fournisseur";
    restored: "{}, because your node was restored", "{}, car votre nœud a été restauré";
    without_proposal: "a covering note goes only with its proposal",
        "une note d’accompagnement n’est transmise qu’avec sa proposition";
    not_sent: "It was not sent {}: {}.", "Il n’a pas été transmis {} : {}.";
} }

impl Language {
    /// To follow a colon.
    pub(crate) fn no_access(self, cause: NoAccess) -> String {
        let words = Words::of(self);
        let text = match cause {
            NoAccess::Policy => words.policy,
            NoAccess::Suspended => words.suspended,
            NoAccess::Expelled => words.expelled,
            NoAccess::AboveCeiling => words.above_ceiling,
            NoAccess::NotReleasable => words.not_releasable,
            NoAccess::Expired => words.expired,
            NoAccess::Withdrawn => words.withdrawn,
            NoAccess::HeldBack => words.held_back,
            NoAccess::Annulled => words.annulled,
            NoAccess::BeforeExpulsion => words.before_expulsion,
            NoAccess::Refused => words.refused,
            NoAccess::UnseenCondition => words.unseen_condition,
            NoAccess::Withheld => words.restored,
            NoAccess::WithoutProposal => words.without_proposal,
        };
        fill(text, &[words.paused])
    }

    /// That a share is paused, as a sentence. Without a cause, the reader may not know it.
    pub(crate) fn paused(self, cause: Option<NoAccess>) -> String {
        let text = cause.map_or_else(|| Words::of(self).paused.to_owned(), |cause| self.no_access(cause));
        let mut letters = text.chars();
        letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).chain(['.']).collect()
    }

    /// The sentence about a record that did not go to a partner.
    pub(crate) fn not_sent_to(self, party: MemberId, cause: NoAccess) -> String {
        fill(Words::of(self).not_sent, &[&self.to_state(party.as_str()), &self.no_access(cause)])
    }
}

/// What people of this ministry meant to end is no alarm.
pub(crate) const fn tone(cause: NoAccess) -> Tone {
    match cause {
        NoAccess::Withdrawn | NoAccess::Expired | NoAccess::Annulled | NoAccess::WithoutProposal => Tone::Neutral,
        NoAccess::HeldBack | NoAccess::BeforeExpulsion | NoAccess::UnseenCondition | NoAccess::Withheld => {
            Tone::Waiting
        }
        NoAccess::Policy
        | NoAccess::Suspended
        | NoAccess::Expelled
        | NoAccess::AboveCeiling
        | NoAccess::NotReleasable
        | NoAccess::Refused => Tone::Alarm,
    }
}
