//! Records that this state has reviewed an entry and maintains it.

use comity_client::answer::Entry;
use comity_core::Role;
use comity_core::list::{CaseId, Command, EntryId};

use super::entry::{breadcrumbs, entry_of, name};
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{CompleteForm, Confirm, FormPage};
use crate::messages::problem::Problem;
use crate::pages::editor::marking;
use crate::pages::review_reasons;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Record a review of {}", "Consigner le réexamen de {}";
    intro: "This records that your state has reviewed the entry and considers that it should be maintained. The period until the next review starts again.", "Vous consignez ici que votre État a réexaminé l’inscription et estime qu’elle doit être maintenue. Le délai jusqu’au prochain réexamen recommence à courir.";
    sentence: "once a second person in your ministry has approved it, the review is published, without your reasons, and remains in the entry’s history.", "après approbation par une seconde personne de votre ministère, le réexamen est publié, sans vos motifs, et demeure dans l’historique de l’inscription.";
    send: "Request approval", "Demander l’approbation";
} }

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(context).await?;
    let ask = CompleteForm::new(
        context.form(),
        review_reasons::fields(context),
        Confirm::new(language, words.sentence, words.send),
    );
    let page = FormPage { intro: words.intro.to_owned(), ask };
    let page = PageContent::new(fill(words.title, &[&name(&entry)]), marking::chosen_marking(context), &page)?;
    let page = page.with_background(context, vec![CaseId::Entry(entry.id.clone())]).await?;
    page.breadcrumbs(breadcrumbs(language, &entry)).with_undecided(context, &entry.id).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let id: EntryId = context.parsed_id("id")?;
    let approval = Entry::review(context.node(), &id, Some(review_reasons::read_fields(context)?)).await?;
    let is_asked = |command: &Command| matches!(command, Command::Review(review) if review.entry == id);
    signatures::pending_result(context, format!("/list/{id}"), approval, is_asked).await
}
