//! The retention of the copy of a partner's record in spite of a recall, and its end.

use comity_client::answer::{ReceivedRecall, RetainedCopy, Titles};
use comity_core::{RecordId, Role};

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{CompleteForm, Confirm};
use crate::messages::problem::Problem;
use crate::pages::recalls::received;
use crate::pages::record_page::{self, RecordPage, address_of, name_of};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Retain your copy", "Conserver votre copie";
    lead: "Your node destroys its copy as soon as the originator withdraws or recalls the record. If you are obliged to keep it, for example under a court order, arrange that beforehand.", "Votre nœud détruit sa copie dès que l’émetteur retire ou rappelle le document. Si vous êtes tenu de la conserver, par exemple sur décision de justice, prenez cette mesure au préalable.";
    note: "Every version is kept on the node. Once the originator has replaced, withdrawn or recalled one, nobody can open it.", "Chaque version demeure sur le nœud. Dès que l’émetteur en a remplacé, retiré ou rappelé une, personne ne peut plus l’ouvrir.";
    reason: "Reason for retaining it", "Motif de la conservation";
    reason_hint: "It is sent {} if the record is recalled. It cannot be erased, so name no person.",
        "Il est communiqué {} en cas de rappel. Il ne peut pas être effacé, n’y nommez donc personne.";
    no_reason: "Enter why you must retain the copy.", "Indiquez pourquoi vous devez conserver la copie.";
    sentence: "the copy is protected only once a second person in your ministry has approved this.", "la copie n’est protégée qu’après l’approbation d’une seconde personne de votre ministère.";
    stop_title: "Stop retaining your copy", "Cesser de conserver votre copie";
    stop_lead: "Your ministry has decided to retain its copy of this record, even if it is withdrawn or recalled.", "Votre ministère a décidé de conserver sa copie de ce document, même en cas de retrait ou de rappel.";
    stop_sentence: "once a second person in your ministry has approved this, the copy is no longer protected. Whatever the originator has replaced, withdrawn or recalled is then destroyed permanently.", "après l’approbation d’une seconde personne de votre ministère, la copie n’est plus protégée. Ce que l’émetteur a remplacé, retiré ou rappelé est alors détruit définitivement.";
} }

async fn is_retained(context: &RequestContext, record: RecordId) -> Result<bool, Problem> {
    Ok(RetainedCopy::all(context.node()).await?.iter().any(|copy| copy.record == record))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let (language, words) = (context.language, Words::of(context.language));
    let id: RecordId = context.parsed_id("id")?;
    let (titles, recall) = (Titles::get(context.node(), [id]).await?, received::find(context, id).await?);
    let is_held = id.originator() != context.person.member && titles.of(id).is_some();
    let confirm = |sentence| Confirm::new(language, sentence, record_page::Words::of(language).request_approval);
    let (title, lead, form) = if is_retained(context, id).await? {
        let form = CompleteForm::new(context.form(), Vec::new(), confirm(words.stop_sentence));
        (words.stop_title, words.stop_lead, form.hidden("stop", "yes"))
    } else if is_held {
        let hint = fill(words.reason_hint, &[&language.to_state(id.originator().as_str())]);
        let reason = context.field("because", words.reason).hint(hint).rows(3);
        (words.title, words.lead, CompleteForm::new(context.form(), vec![reason.into()], confirm(words.sentence)))
    } else {
        return Err(Problem::Missing);
    };
    let page = RecordPage { lead: lead.into(), note: words.note.into(), form: Some(form), ..RecordPage::default() };
    let name = name_of(language, &titles, id);
    let above = recall.map(|recall| recall.id).or(is_held.then_some(id)).and_then(address_of);
    let content = PageContent::new(title, HighestMarking::of(titles.banners()), &page)?.caption(&name);
    Box::pin(content.breadcrumbs(above.map(|to| (name, to)).into_iter().collect()).with_undecided(context, id)).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let id = context.parsed_id("id")?;
    let approval = match (context.typed("stop"), context.typed("because")) {
        ("yes", _) => ReceivedRecall::stop_retaining_copy(context.node(), id).await?,
        // The node takes an empty reason as the end of the retention.
        (_, "") => return Err(Problem::field("because", Words::of(context.language).no_reason)),
        (_, reason) => ReceivedRecall::retain_copy(context.node(), id, reason.to_owned()).await?,
    };
    // There is no signed command for this.
    Box::pin(signatures::pending_result(context, context.path.clone(), approval, |_| false)).await
}
