//! What a person can do with an approval: `approvals/decision.html`.

use comity_client::answer::{Approval, ApprovalState};
use comity_core::Role;

use super::consequence;
use super::decide::WITHDRAW;
use crate::parts::{Choice, CompleteForm, Confirm};
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    decision: "Your decision", "Votre décision";
    yes: "Yes, carry it out", "Oui, exécuter";
    no: "No", "Non";
    no_note: "Nothing happens, and your colleague reads why.", "Rien ne se passe, et votre collègue lit pourquoi.";
    reason: "Why not?", "Pourquoi pas ?";
    reason_hint: "For the author of the request, and for the access log. Only needed for a no.", "Pour l’auteur de la demande et pour le journal des accès. Nécessaire seulement pour un non.";
    signs: "If you approve, your own key signs: {}.", "Si vous approuvez, votre propre clé signe : {}.";
    send: "Decide", "Décider";
    own: "You requested this yourself: another person decides it.", "Vous avez demandé cela vous-même : une autre personne en décide.";
    withdraw: "nobody can approve it any more, and nothing of it happens. You can request it again.", "plus personne ne pourra l’approuver, et rien n’en est exécuté. Vous pourrez le demander de nouveau.";
    withdraw_button: "Withdraw the request", "Retirer la demande";
    no_key: "Your ministry asks for personal signatures here, and the console knows no signing key of yours. Your administrator can make you one. With a key, in a terminal:", "Votre ministère demande ici des signatures personnelles, et la console ne connaît aucune clé de signature à vous. Votre administrateur peut vous en créer une. Avec une clé, dans un terminal :";
} }

pub(super) enum Decision {
    Decide(CompleteForm),
    /// A signature is required, and the person has no key: why, and the command to type.
    Sign(&'static str, String),
    /// They requested it themselves: the sentence that says so, and the form.
    Withdraw(&'static str, CompleteForm),
    Nothing,
}

/// What a yes would be.
pub(super) struct Offer {
    /// What the person's own key signs, in words. `None` if no signature is required.
    pub(super) signs: Option<String>,
    /// The options with which `comity approve yes` does the same, each after a space.
    pub(super) options: String,
    /// The fields of the form that say what was shown.
    pub(super) shown: Vec<(&'static str, String)>,
}

impl Decision {
    pub(super) fn new(visit: &Visit, approval: &Approval, title: &str, offer: Offer) -> Self {
        let (language, words) = (visit.language, Words::of(visit.language));
        match approval.state {
            ApprovalState::Pending | ApprovalState::Expired if approval.is_by(visit.node().caller()) => {
                let confirm = Confirm::new(language, words.withdraw, words.withdraw_button);
                Self::Withdraw(
                    words.own,
                    CompleteForm::new(visit.form(), Vec::new(), confirm).hidden("approve", WITHDRAW),
                )
            }
            ApprovalState::Pending if visit.person.role != Role::Approver => Self::Nothing,
            ApprovalState::Pending if offer.signs.is_some() && visit.node().signing_key().is_none() => {
                Self::Sign(words.no_key, format!("comity approve yes {}{}", approval.id, offer.options))
            }
            ApprovalState::Pending => {
                let choices = vec![Choice::new("yes", words.yes), Choice::new("no", words.no).note(words.no_note)];
                let mut sentence = consequence::sentence(language, title, approval.details.as_ref());
                if let Some(signs) = &offer.signs {
                    sentence = format!("{sentence} {}", fill(words.signs, &[signs]));
                }
                let items = vec![
                    visit.choices("approve", words.decision, choices).into(),
                    visit.field("reason", words.reason).hint(words.reason_hint).rows(3).into(),
                ];
                let form = CompleteForm::new(visit.form(), items, Confirm::new(language, sentence, words.send));
                // If the version of the approval has changed, the node refuses.
                Self::Decide(CompleteForm { hidden: offer.shown, ..form }.hidden("etag", &approval.etag))
            }
            ApprovalState::Running
            | ApprovalState::Done
            | ApprovalState::Refused
            | ApprovalState::Failed
            | ApprovalState::Expired
            | ApprovalState::Unknown => Self::Nothing,
        }
    }
}
