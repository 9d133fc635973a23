//! The editor's first button for a shared record, which requests a correction that keeps the partners and their terms.

use comity_client::CallError;
use comity_client::answer::{Record, RecordChange};
use comity_core::records::document::Document;

use crate::approvals::signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::page::Done;
use crate::layout::parts::{AlternativeSubmit, Confirm};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    sentence: "Partners keep the present version until a second person approves the correction. Then each gets the new \
        version on the terms that it has.",
        "Les partenaires conservent la version actuelle jusqu’à l’approbation de la correction par une seconde \
        personne. Chacun reçoit ensuite la nouvelle version, aux conditions qui sont les siennes.";
    request: "Request the correction", "Demander la correction";
    end: "Save, and end the sharing", "Enregistrer et mettre fin au partage";
    saved: "Saved: {}. It is shared with nobody, so it needed no approval.",
        "Enregistré : {}. Ce document n’étant partagé avec personne, aucune approbation n’était nécessaire.";
} }

/// The name of the button.
const CORRECT: &str = "correct";

/// The hidden field of a form whose button says that it ends the shares.
const END_SHARES: &str = "end_shares";

/// Makes the button that saves a shared record say what it ends, and puts that for a correction before it.
pub(crate) fn offer(language: Language, record: &Record, save: &mut Confirm) {
    let words = Words::of(language);
    if record.has_shares_in_force() {
        words.end.clone_into(&mut save.button);
    }
    if record.has_shares_to_keep() {
        save.preferred = Some(AlternativeSubmit { sentence: words.sentence, button: words.request, name: CORRECT });
    }
}

/// The hidden field that goes with [`offer`]. A record may be shared after its form was opened.
pub(crate) fn hidden_field(record: &Record) -> (&'static str, String) {
    (END_SHARES, if record.has_shares_in_force() { "yes" } else { "" }.to_owned())
}

pub(crate) fn ends_shares(context: &RequestContext) -> bool {
    !context.typed(END_SHARES).is_empty()
}

pub(crate) fn is_pressed(context: &RequestContext) -> bool {
    !context.typed(CORRECT).is_empty()
}

/// Requests the correction, and opens the record's page at `to`. `on_page` places a refusal in the form.
pub(crate) async fn request(
    context: &RequestContext,
    record: &Record,
    document: &Document,
    to: String,
    on_page: impl FnOnce(CallError) -> Problem + Send,
) -> Result<Done, Problem> {
    match Record::correct(context.node(), record.id, record.etag, document).await.map_err(on_page)? {
        // There is no signed command for a correction.
        RecordChange::Pending(approval) => signatures::pending_result(context, to, *approval, |_| false).await,
        RecordChange::Done(saved) => {
            let message = fill(Words::of(context.language).saved, &[&context.language.record_title(&saved)]);
            Ok(Done::new(to, message).marked(&saved.banner))
        }
    }
}
