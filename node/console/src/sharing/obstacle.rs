//! Why a partner would see nothing of a record.

use comity_client::Coded;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::obstacle::Obstacle;

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    not_originator: "Only its originator, {}, may share it.", "Le partage est réservé à son auteur, {}.";
    suspended: "This partner is suspended.", "Ce partenaire est suspendu.";
    expelled: "This partner was expelled.", "Ce partenaire a été exclu.";
    above_ceiling: "Its classification level ({}) is above the highest that this partner’s node may hold ({}).", "Son \
        niveau ({}) dépasse le plafond de ce partenaire ({}).";
    addressed: "It may be sent only {}.", "Il ne peut être adressé qu’{}.";
    not_releasable: "Its marking does not name this partner.", "Son marquage ne nomme pas ce partenaire.";
    not_shared: "It is not shared with this partner.", "Il n’est pas partagé avec ce partenaire.";
    share_expired: "Access expired on {}.", "Le partage a expiré le {}.";
    old_node: "This partner’s node is too old to read it. It is sent once that node is upgraded.", "Le nœud de ce partenaire est trop ancien pour le lire. Il sera envoyé après la mise à niveau de ce nœud.";
    withdrawn: "It was withdrawn or recalled.", "Il a été retiré ou rappelé.";
    no_policy: "Your ministry has no sharing policy for this partner. Ask your policy officer to set one.", "Votre ministère n’a pas de politique de partage pour ce partenaire. Demandez à votre responsable des politiques de partage d’en définir une.";
    policy_error: "Your ministry’s sharing policy for this partner contains an error. Ask your policy officer to correct it.", "La politique de partage de votre ministère pour ce partenaire contient une erreur. Demandez à votre responsable des politiques de partage de la corriger.";
    not_permitted: "Your ministry’s sharing policy for this partner does not allow it. Ask your policy officer to review the policy.", "La politique de partage de votre ministère pour ce partenaire ne le permet pas. Demandez à votre responsable des politiques de partage de la réexaminer.";
    version_lost: "A later version was lost when your node was restored. Check its text and marking, and save it again.",
        "Une version ultérieure a été perdue à la restauration de votre nœud. Vérifiez son texte et son marquage, puis \
        enregistrez-le de nouveau.";
    without_proposal: "A covering note goes only to partners that may read its proposal.",
        "Une note d’accompagnement n’est transmise qu’aux partenaires qui peuvent lire la proposition.";
    new_policy: "The new policy ends this access.", "La nouvelle politique de partage met fin à ce partage.";
} }

impl Language {
    /// A sentence that is shown beside the partner's name.
    pub(crate) fn obstacle(self, obstacle: &Coded<Obstacle>) -> String {
        let words = Words::of(self);
        let Some(code) = &obstacle.code else { return self.in_english(&obstacle.english) };
        match code {
            Obstacle::NotOriginator { originator } => fill(words.not_originator, &[&self.the(originator.as_str())]),
            Obstacle::Suspended { .. } => words.suspended.to_owned(),
            Obstacle::Expelled { .. } => words.expelled.to_owned(),
            Obstacle::AboveCeiling { tier, ceiling, .. } => {
                fill(words.above_ceiling, &[&self.term("tier", tier.as_str()), &self.term("tier", ceiling.as_str())])
            }
            Obstacle::Addressed { addressee } => fill(words.addressed, &[&self.to_state(addressee.as_str())]),
            Obstacle::NotReleasable { .. } => words.not_releasable.to_owned(),
            Obstacle::NotShared { .. } => words.not_shared.to_owned(),
            Obstacle::ShareExpired { until, .. } => fill(words.share_expired, &[&self.end(Some(until.to_jiff()))]),
            Obstacle::DocumentVersion { .. } => words.old_node.to_owned(),
            Obstacle::Withdrawn { .. } => words.withdrawn.to_owned(),
            Obstacle::Annulled { .. } => self.paused(Some(NoAccess::Annulled)),
            Obstacle::BeforeExpulsion { .. } => self.paused(Some(NoAccess::BeforeExpulsion)),
            Obstacle::UnseenCondition { .. } => self.paused(Some(NoAccess::UnseenCondition)),
            Obstacle::ShareWithheld { .. } => self.paused(Some(NoAccess::Withheld)),
            Obstacle::VersionLost { .. } => words.version_lost.to_owned(),
            Obstacle::ShareFrozen { .. } => self.paused(None),
            Obstacle::NoPolicy { .. } => words.no_policy.to_owned(),
            Obstacle::PolicyError { .. } | Obstacle::Undecided => words.policy_error.to_owned(),
            Obstacle::Forbidden { .. } | Obstacle::NotPermitted { .. } => words.not_permitted.to_owned(),
            Obstacle::WithoutProposal { .. } => words.without_proposal.to_owned(),
            Obstacle::EndedByNewPolicy => words.new_policy.to_owned(),
        }
    }
}
