//! Personal signatures, for ministries that require them. They are made on this machine with the key in the person's context, and only
//! after the text was checked against the bytes that are signed.

use comity_client::answer::Approval;
use comity_client::signing::{self, SigningKeyFile, ToSign};
use comity_core::list::Command;
use comity_core::signatures::dsse::EnvelopeSignature;

use crate::language::texts::{fill, texts};
use crate::layout::page::Done;
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions::{marking, of_approval_in_full};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    waits: "Requested: {}. It now awaits a colleague’s approval.", "Demande enregistrée : {}. Elle attend maintenant l’approbation d’un collègue.";
    signed: "Requested, and signed with your key: {}. It now awaits a colleague’s approval.", "Demande enregistrée et signée avec votre clé : {}. Elle attend maintenant l’approbation d’un collègue.";
    no_key: "Requested: {}. Your ministry also requires your personal signature, but the console has no signing key for you. Sign in a terminal with: comity approve sign {}", "Demande enregistrée : {}. Votre ministère exige aussi votre signature personnelle, mais la console ne dispose d’aucune clé de signature à votre nom. Signez dans un terminal avec : comity approve sign {}";
    on_node: "Requested: {}. Your ministry also requires your personal signature, which the node cannot make for you. Sign on your own computer with: comity approve sign {}. To sign as you go, use comity console there.", "Demande enregistrée : {}. Votre ministère exige aussi votre signature personnelle, que le nœud ne peut pas apposer à votre place. Signez sur votre propre ordinateur avec : comity approve sign {}. Pour signer au fur et à mesure, utilisez-y comity console.";
    other: "it asks you to sign something other than what you requested: {}", "il vous demande de signer autre chose que ce que vous avez demandé : {}";
} }

/// The result of a request that waits for another person. If the author must sign too, this signs the command, after `is_asked` has
/// confirmed that it is the requested one.
pub(crate) async fn pending_result(
    context: &RequestContext,
    to: String,
    approval: Approval,
    is_asked: impl Fn(&Command) -> bool + Send,
) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let what = context.approval(&approval).await;
    if approval.needs_signature() && context.node().signing_key().is_none() {
        let sentence = if context.is_served_by_node() { words.on_node } else { words.no_key };
        return Ok(Done::new(to, fill(sentence, &[&what, approval.id.as_str()])).marked(&approval.banner));
    }
    let Some(waiting) = approval.to_sign(context.node())? else {
        let sentences = [vec![fill(words.waits, &[&what])], of_approval_in_full(context.language, &approval)];
        let message = sentences.concat().join(" ");
        let done = Done::new(to, message).marked(&approval.banner);
        return Ok(Done { marking: done.marking.and(&marking(&approval.cautions)), ..done });
    };
    if !is_asked(&waiting.command) {
        return Err(Problem::NotProved(fill(words.other, &[&context.language.signed(&waiting)])));
    }
    Approval::sign(context.node(), &approval.id, &sign(context, &waiting)?).await?;
    Ok(Done::new(to, fill(words.signed, &[&what])).marked(&approval.banner))
}

/// Signs a pending request. Its text must be known.
pub(crate) fn sign(context: &RequestContext, waiting: &ToSign) -> Result<EnvelopeSignature, Problem> {
    waiting.ensure_text()?;
    Ok(signing::sign(&waiting.command, &key(context)?))
}

/// The signing key of this person.
pub(crate) fn key(context: &RequestContext) -> Result<SigningKeyFile, Problem> {
    if context.is_served_by_node() {
        return Err(Problem::SignElsewhere);
    }
    let path = context.node().signing_key().ok_or_else(|| Problem::Key(String::new()))?;
    signing::load(path).map_err(|error| Problem::Key(error.to_string()))
}
