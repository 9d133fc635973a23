//! The form for deleting a group.

use comity_client::answer::PartyGroups;
use comity_core::members::party_group::GroupName;

use super::group;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{CompleteForm, Confirm, FormPage};
use crate::messages::problem::Problem;
use crate::pages::partners::policy::ensure_officer;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Delete the group {}", "Supprimer le groupe {}";
    sentence: "the group is deleted immediately. Its members keep their policies and everything that has been shared with them. To remove their access, change the group’s policy first.", "le groupe est supprimé immédiatement. Ses membres conservent leur politique et tout ce qui a été partagé avec eux. Pour leur retirer l’accès, modifiez d’abord la politique du groupe.";
    send: "Delete the group", "Supprimer le groupe";
    deleted: "The group {} has been deleted. Its members keep their policies.", "Le groupe {} a été supprimé. Ses membres conservent leur politique.";
} }

pub(in crate::pages::partners) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let (language, words) = (context.language, Words::of(context.language));
    let name = group::of(context).await?.name;
    if name.is_all() {
        return Err(Problem::Missing);
    }
    let ask =
        CompleteForm::new(context.form(), Vec::new(), Confirm::new(language, words.sentence, words.send).warning());
    let page = FormPage { intro: String::new(), ask };
    let page =
        PageContent::new(fill(words.title, &[&context.language.group(&name)]), HighestMarking::default(), &page)?;
    Ok(page.breadcrumbs(group::breadcrumbs(language, Some(&name))))
}

pub(in crate::pages::partners) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let name: GroupName = context.parsed_id("group")?;
    PartyGroups::delete(context.node(), &name).await?;
    Ok(Done::new("/groups", fill(Words::of(context.language).deleted, &[&context.language.group(&name)])))
}
