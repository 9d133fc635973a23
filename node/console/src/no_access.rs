//! Why a share gives a partner nothing now.

use comity_core::MemberId;
use comity_core::no_access::NoAccess;

use crate::language::Language;
use crate::parts::Tone;
use crate::texts::{fill, texts};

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
    annulled: "the entry was annulled", "l’inscription a été annulée";
    refused: "its node has refused the marking as above its accreditation; sharing again resends it",
        "son nœud a refusé le marquage, jugé supérieur à son homologation ; un nouveau partage le renvoie";
    unseen_condition: "whoever approved the policy could not read the provider’s condition, so it must be shared again",
        "la politique a été approuvée sans accès à la condition du fournisseur, et un nouveau partage est nécessaire";
    not_sent: "It was not sent {}: {}.", "Il n’a pas été transmis {} : {}.";
} }

impl Language {
    /// To follow a colon.
    pub(crate) fn no_access(self, cause: NoAccess) -> &'static str {
        let words = Words::of(self);
        match cause {
            NoAccess::Policy => words.policy,
            NoAccess::Suspended => words.suspended,
            NoAccess::Expelled => words.expelled,
            NoAccess::AboveCeiling => words.above_ceiling,
            NoAccess::NotReleasable => words.not_releasable,
            NoAccess::Expired => words.expired,
            NoAccess::Withdrawn => words.withdrawn,
            NoAccess::HeldBack => words.held_back,
            NoAccess::Annulled => words.annulled,
            NoAccess::Refused => words.refused,
            NoAccess::UnseenCondition => words.unseen_condition,
        }
    }

    /// The sentence about a record that did not go to a partner.
    pub(crate) fn not_sent_to(self, party: MemberId, cause: NoAccess) -> String {
        fill(Words::of(self).not_sent, &[&self.to_state(party.as_str()), self.no_access(cause)])
    }
}

/// What people of this ministry meant to end is no alarm.
pub(crate) const fn tone(cause: NoAccess) -> Tone {
    match cause {
        NoAccess::Withdrawn | NoAccess::Expired | NoAccess::Annulled => Tone::Neutral,
        NoAccess::HeldBack | NoAccess::UnseenCondition => Tone::Waiting,
        NoAccess::Policy
        | NoAccess::Suspended
        | NoAccess::Expelled
        | NoAccess::AboveCeiling
        | NoAccess::NotReleasable
        | NoAccess::Refused => Tone::Alarm,
    }
}
