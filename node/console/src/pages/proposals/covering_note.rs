//! The fields for the note that goes with shared proposals.

use comity_client::answer::{Approval, ReleasePreview};
use comity_core::records::document::CoveringNote;

use crate::language::texts::{fill, texts};
use crate::layout::parts::Item;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    note: "Covering note (optional)", "Note d’accompagnement (facultatif)";
    note_hint: "It gets the highest marking of all that you share, and goes only to partners that may read a proposal.",
        "Elle reçoit le marquage le plus élevé de tout ce que vous partagez, et n’est transmise qu’aux partenaires qui \
        peuvent lire une proposition.";
    reply_by: "Last day for replies (optional)", "Date limite de réponse (facultatif)";
    reply_by_hint: "For example, 31 March 2030. Partners see it as the deadline of their task.",
        "Par exemple : 31 mars 2030. Les partenaires la voient comme l’échéance de leur tâche.";
    blocked: "As things stand, {} would get the proposals without your note. {}",
        "En l’état, les propositions seraient transmises sans votre note pour {}. {}";
} }

const NOTE: &str = "note";
const REPLY_BY: &str = "reply_by";

pub(super) fn fields(context: &RequestContext) -> [Item; 2] {
    let words = Words::of(context.language);
    [
        context.field(NOTE, words.note).hint(words.note_hint).rows(4).into(),
        context.field(REPLY_BY, words.reply_by).hint(words.reply_by_hint).into(),
    ]
}

/// `None` if both fields are empty.
pub(super) fn typed(context: &RequestContext) -> Result<Option<CoveringNote>, Problem> {
    let day = Some(context.typed(REPLY_BY)).filter(|text| !text.is_empty());
    let day = day.map(|text| context.language.read_day(text)).transpose();
    Ok(CoveringNote::new(day.map_err(|why| Problem::field(REPLY_BY, why))?, context.typed(NOTE)))
}

/// One sentence for each partner that would get the proposals of a requested share without their note.
pub(super) async fn warnings(context: &RequestContext, approval: &Approval) -> Vec<String> {
    let language = context.language;
    let previews = approval.preview_of_share(context.node()).await;
    let warning = |note: &ReleasePreview| {
        let why = note.obstacle.as_ref().map(|obstacle| language.obstacle(obstacle)).unwrap_or_default();
        fill(Words::of(language).blocked, &[&language.the(note.party.as_str()), &why])
    };
    ReleasePreview::of_blocked_notes(&previews).into_iter().map(warning).collect()
}
