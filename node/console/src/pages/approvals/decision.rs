//! What a person can do with an approval: `approvals/decision.html`.

use comity_client::answer::{Approval, ApprovalState};
use comity_core::Role;
use comity_core::approvals::action::ActKind;
use comity_core::list::Consequence;

use super::decide::WITHDRAW;
use super::{consequence, endings};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Choice, CompleteForm, Confirm};
use crate::list::consequences;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    decision: "Your decision", "Votre décision";
    yes: "Approve", "Approuver";
    no: "Refuse", "Refuser";
    no_note: "Nothing is carried out. Your colleague will see your reason.", "Rien n’est exécuté. Votre collègue verra votre motif.";
    no_note_submitted: "Your node stops sending it. Other nodes may hold it, so it may still take effect.",
        "Votre nœud cesse de l’envoyer. D’autres nœuds peuvent la détenir : elle peut encore prendre effet.";
    no_note_interrupted: "This is no longer possible, since it may have taken effect.",
        "Ce n’est plus possible, car la demande a pu prendre effet.";
    withdraw_submitted: "your node stops sending the request. Other nodes may hold it, so it may still take effect.",
        "votre nœud cesse d’envoyer la demande. D’autres nœuds peuvent la détenir : elle peut encore prendre effet.";
    reason: "Reason for refusing", "Motif du refus";
    reason_hint: "Required only if you refuse. Your colleague sees it, and it is kept with the request. The access log \
        records only that you refused.",
        "Obligatoire en cas de refus seulement. Il est communiqué à votre collègue et conservé avec la demande. Le \
        journal des accès ne consigne que le refus.";
    signs: "If you approve, your own key signs: {}.", "Si vous approuvez, votre propre clé signe : {}.";
    in_vain: "as things stand, nothing is carried out even if you approve, for the reason above.",
        "en l’état, rien ne sera exécuté même si vous approuvez, pour le motif indiqué plus haut.";
    send: "Confirm decision", "Confirmer la décision";
    own: "You made this request, so a colleague must decide on it.", "Vous êtes l’auteur de cette demande : il revient à un collègue de se prononcer.";
    withdraw: "if you withdraw the request, nobody can approve it, and nothing is carried out. You can make it again later.", "si vous retirez la demande, elle ne pourra plus être approuvée et rien ne sera exécuté. Vous pourrez la présenter de nouveau.";
    withdraw_correction: "if you withdraw the request, nobody can approve it, and its new text is deleted. Copy that \
        first if you want to request it again.",
        "si vous retirez la demande, elle ne pourra plus être approuvée et son nouveau texte sera supprimé. Copiez-le \
        d’abord si vous souhaitez la présenter de nouveau.";
    withdraw_button: "Withdraw the request", "Retirer la demande";
    no_key: "Your ministry requires your personal signature for this, but the console has no signing key for you. Ask your administrator for one, then reopen this page or run:", "Votre ministère exige ici votre signature personnelle, mais la console ne dispose d’aucune clé de signature à votre nom. Demandez-en une à votre administrateur, puis rouvrez cette page ou lancez :";
    sign_elsewhere: "Your ministry requires your personal signature to approve this, and the node cannot sign for you. Open this request on the computer that holds your signing key, with:", "Votre ministère exige votre signature personnelle pour cette approbation, et le nœud ne peut pas signer à votre place. Ouvrez cette demande sur l’ordinateur qui détient votre clé de signature, avec :";
    as_of_now: "Effect under the rules, as things stand. {}", "Effet selon les règles, en l’état actuel. {}";
    if_none_struck: "Effect under the rules if no item is excluded. {}", "Effet selon les règles si aucun élément \
        n’est écarté. {}";
    for_each: "The following applies to each ballot. {}", "Ce qui suit vaut pour chaque scrutin. {}";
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
    /// Whether nothing would be carried out.
    pub(super) is_futile: bool,
    /// What the person's own key signs, in words. `None` if no signature is required.
    pub(super) signs: Option<String>,
    /// The options with which `comity approve yes` does the same, each after a space.
    pub(super) options: String,
    /// The fields of the form that say what was shown.
    pub(super) shown: Vec<(&'static str, String)>,
}

/// What the rules would do with it now. Empty unless it waits, and tables or answers a ballot.
fn effect(language: Language, approval: &Approval, offer: &Offer) -> String {
    let words = Words::of(language);
    let frame = match (&approval.set, approval.consequences.codes().next()) {
        _ if approval.consequences.is_empty() => return String::new(),
        (None, _) => words.as_of_now,
        (Some(_), _) if offer.is_futile => return String::new(),
        (Some(_), Some(Consequence::Votes { .. } | Consequence::Delistings { .. })) => words.if_none_struck,
        (Some(_), _) => words.for_each,
    };
    fill(frame, &[&consequences::in_words(language, &approval.consequences)])
}

impl Decision {
    pub(super) fn new(context: &RequestContext, approval: &Approval, title: &str, offer: Offer) -> Self {
        let (language, words) = (context.language, Words::of(context.language));
        match approval.state {
            ApprovalState::Pending | ApprovalState::Expired if approval.is_by(context.node().caller()) => {
                let is_correction = approval.act.as_ref().is_some_and(|act| act.kind == ActKind::Correction);
                let sentence = if approval.may_be_submitted() {
                    words.withdraw_submitted
                } else if is_correction {
                    words.withdraw_correction
                } else {
                    words.withdraw
                };
                let confirm = Confirm::new(language, sentence, words.withdraw_button);
                Self::Withdraw(
                    words.own,
                    CompleteForm::new(context.form(), Vec::new(), confirm).hidden("approve", WITHDRAW),
                )
            }
            ApprovalState::Pending if context.person.role != Role::Approver => Self::Nothing,
            ApprovalState::Pending if offer.signs.is_some() && context.is_served_by_node() => {
                Self::Sign(words.sign_elsewhere, "comity console".to_owned())
            }
            ApprovalState::Pending if offer.signs.is_some() && context.node().signing_key().is_none() => {
                Self::Sign(words.no_key, format!("comity approve yes {}{}", approval.id, offer.options))
            }
            ApprovalState::Pending => {
                let no_note = match &approval.outcome {
                    None => words.no_note,
                    Some(_) if approval.may_be_submitted() => words.no_note_submitted,
                    Some(_) => words.no_note_interrupted,
                };
                let choices = vec![
                    Choice::new("yes", words.yes).note(effect(language, approval, &offer)),
                    Choice::new("no", words.no).note(no_note),
                ];
                let mut sentence = match offer.is_futile {
                    true => words.in_vain.to_owned(),
                    false => consequence::sentence(language, title, approval.details.as_ref()),
                };
                if let Some(signs) = &offer.signs {
                    sentence = format!("{sentence} {}", fill(words.signs, &[signs]));
                }
                let items = vec![
                    context.choices("approve", words.decision, choices).into(),
                    context.field("reason", words.reason).hint(words.reason_hint).rows(3).into(),
                ];
                let confirm = Confirm::new(language, sentence, words.send);
                let confirm = if approval.consequences.needs_warning() { confirm.warning() } else { confirm };
                let form = CompleteForm::new(context.form(), items, confirm);
                // If the version of the approval has changed, the node refuses.
                let form = CompleteForm { hidden: offer.shown, ..form }.hidden("etag", &approval.etag);
                Self::Decide(form.hidden(endings::FIELD, endings::field_value(approval)))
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
