//! Personal signatures, for ministries that require them. They are made on this machine with the key in the person's context, and only
//! after the text was checked against the bytes that are signed.

use comity_client::answer::Approval;
use comity_client::signing::{self, SigningKeyFile, ToSign};
use comity_core::dsse::EnvelopeSignature;
use comity_core::list::Command;

use crate::page::Done;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    waits: "Requested: {}. Another person of your ministry decides it now.", "Demandé : {}. Une autre personne de votre ministère en décide maintenant.";
    signed: "Requested, and signed with your key: {}. Another person of your ministry decides it now.", "Demandé et signé avec votre clé : {}. Une autre personne de votre ministère en décide maintenant.";
    no_key: "Requested: {}. Your ministry needs your own signature too, and the console knows no signing key of yours. In a terminal: comity approve sign {}", "Demandé : {}. Votre ministère exige aussi votre propre signature, et la console ne connaît aucune clé de signature à vous. Dans un terminal : comity approve sign {}";
    other: "it asks you to sign something other than what you requested: {}", "il vous demande de signer autre chose que ce que vous avez demandé : {}";
} }

/// The result of a request that waits for another person. If the author must sign too, this signs the command, after `is_asked` has
/// confirmed that it is the requested one.
pub(crate) async fn deferred(
    visit: &Visit,
    to: String,
    approval: Approval,
    is_asked: impl Fn(&Command) -> bool + Send,
) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let what = visit.approval(&approval).await;
    if approval.needs_signature() && visit.node().signing_key().is_none() {
        return Ok(Done::new(to, fill(words.no_key, &[&what, approval.id.as_str()])).marked(&approval.banner));
    }
    let Some(waiting) = approval.to_sign(visit.node())? else {
        let message = [vec![fill(words.waits, &[&what])], visit.language.warnings(&approval)].concat().join(" ");
        return Ok(Done::new(to, message).marked(&approval.banner));
    };
    if !is_asked(&waiting.command) {
        return Err(Problem::NotProved(fill(words.other, &[&visit.language.signed(&waiting)])));
    }
    Approval::sign(visit.node(), &approval.id, &sign(visit, &waiting)?).await?;
    Ok(Done::new(to, fill(words.signed, &[&what])).marked(&approval.banner))
}

/// Signs a pending request. Its text must be known.
pub(crate) fn sign(visit: &Visit, waiting: &ToSign) -> Result<EnvelopeSignature, Problem> {
    waiting.ensure_text()?;
    Ok(signing::sign(&waiting.command, &key(visit)?))
}

/// The signing key of this person.
pub(crate) fn key(visit: &Visit) -> Result<SigningKeyFile, Problem> {
    let path = visit.node().signing_key().ok_or_else(|| Problem::Key(String::new()))?;
    signing::load(path).map_err(|error| Problem::Key(error.to_string()))
}
