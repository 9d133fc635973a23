//! Creates an incident, and edits it by its task list.

use comity_client::answer::Record;
use comity_core::records::document::{Document, Incident};
use comity_core::{Marking, Role, Tier};

use super::form;
use crate::language::texts::texts;
use crate::layout::page::{Done, PageContent};
use crate::messages::problem::Problem;
use crate::pages::editor::input::Group;
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::Draft as _;
use crate::pages::editor::step_page::{StepForm, StepPage, redirect_after_create};
use crate::pages::editor::{marking, task_list};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Report an incident", "Signaler un incident";
    intro: "A title, a date and a location are required. You can add attributions and sources afterwards.", "Le titre, la date et le lieu sont obligatoires. Vous pourrez ensuite ajouter les attributions et les sources.";
} }

pub(super) fn show_new(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let mut inputs = form::facts(context.language, None);
    inputs.push(marking::tier_input(context.language, Tier::Restricted));
    let form = StepForm::first(context, words.intro.to_owned(), vec![Group::plain(inputs)]);
    PageContent::new(words.title, marking::chosen_marking(context), &form)
}

pub(super) async fn create(context: &RequestContext) -> Result<Done, Problem> {
    let mut reader = FormReader::new(context.language, context.typed.clone());
    let mut marking = Marking::originator_only(Tier::Restricted);
    marking::read_tier(&mut reader, &mut marking);
    let incident = form::read_facts(&mut reader, marking);
    reader.check()?;
    let document = Document::Incident(incident.ok_or(Problem::NotMade)?);
    // This form had the fields of the first step.
    Ok(redirect_after_create(context, &Record::create(context.node(), &document, None).await?, Incident::STEPS.get(1)))
}

async fn own_incident(context: &RequestContext) -> Result<(Record, Incident), Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let record = Record::get(context.node(), context.parsed_id("id")?).await?;
    let Ok(Document::Incident(incident)) = record.own_document() else { return Err(Problem::Missing) };
    Ok((record, incident))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (record, incident) = own_incident(context).await?;
    let content = match StepPage::open(context, &record, &incident).await? {
        Some(page) => page.show()?,
        None => task_list::show(context, &record, &incident, Vec::new(), Vec::new())?,
    };
    content.with_undecided(context, &record.id).await
}

pub(super) async fn replace(context: &RequestContext) -> Result<Done, Problem> {
    let (record, incident) = own_incident(context).await?;
    let page = StepPage::open(context, &record, &incident).await?.ok_or(Problem::Missing)?;
    Box::pin(page.save(page.read()?)).await
}
