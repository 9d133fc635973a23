//! Writes, edits and sends a request for assistance.

use comity_client::answer::Record;
use comity_core::records::document::{Document, Inquiry, IntendedUse};
use comity_core::{Marking, Tier};
use jiff::Timestamp;
use jiff::civil::Date;

use crate::language::texts::texts;
use crate::language::time_zone;
use crate::language::{Language, capitalised};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::Choice;
use crate::messages::problem::Problem;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::{Draft, State, Step};
use crate::pages::editor::step_page::{StepForm, StepPage, redirect_after_create};
use crate::pages::editor::{lines, marking, occurrence, task_list};
use crate::pages::proposals::share;
use crate::pages::record_page::for_operator;
use crate::records::inquiry_facts;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { struct Words {
    title: "Write a request for assistance", "Rédiger une demande d’assistance";
    intro: "Ask partners for records that you do not hold. Tick below those that may get the request: you send it on \
        the next page.",
        "Demandez à des partenaires des documents que vous ne détenez pas. Cochez ci-dessous ceux qui peuvent \
        recevoir la demande : vous l’enverrez à la page suivante.";
    readers: "The partners that you ask read all of this.", "Les partenaires sollicités en lisent l’intégralité.";
    no_case: "Enter your reference for the case.", "Saisissez votre référence pour cette affaire.";
    no_wanted: "Describe the records that you want.", "Décrivez les documents demandés.";
    entries_hint: "Their numbers on the agreed list, one on each line, for example CW-2026-0001.",
        "Leurs numéros sur la liste commune, un par ligne, par exemple CW-2026-0001.";
    subjects_hint: "One name on each line.", "Un nom par ligne.";
    nothing: "Name at least one entry, person, body or attack.",
        "Indiquez au moins une inscription, une personne, une entité ou une attaque.";
    due_hint: "For example, 31 March 2030.", "Par exemple : 31 mars 2030.";
    past: "The due date is in the past. Change it to today or a later day.",
        "L’échéance est passée. Remplacez-la par la date du jour ou une date ultérieure.";
    numbered: "Attack {}", "Attaque {}";
    new: "Add an attack (optional)", "Ajouter une attaque (facultatif)";
} }

impl Draft for Inquiry {
    const PATH: &'static str = "/inquiries";
    const STEPS: &'static [Step<Self>] = &[
        Step {
            name: "request",
            title: |language| super::words::Words::of(language).request,
            readers: |language| Words::of(language).readers,
            state: |_| State::Completed,
            groups: |editor, inquiry| {
                let (language, words) = (editor.context.language, Words::of(editor.context.language));
                let attacks = editor.items("incidents", [words.numbered, words.new], &inquiry.incidents, |at, it| {
                    occurrence::attack_inputs(language, at, it)
                });
                [inputs(language, Some(inquiry))].into_iter().chain(attacks).collect()
            },
            read: |reader, inquiry| *inquiry = read(reader, inquiry.marking.clone()),
        },
        Step {
            name: marking::PAGE,
            title: |language| marking::Words::of(language).title,
            readers: |language| marking::Words::of(language).readers,
            state: |_| State::Completed,
            groups: |editor, inquiry| marking::groups(editor.context.language, &editor.parties, &inquiry.marking),
            read: |reader, inquiry| marking::read_into(reader, &mut inquiry.marking),
        },
    ];

    fn name(&self) -> &str {
        &self.case
    }

    fn list_title(language: Language) -> &'static str {
        super::words::Words::of(language).title
    }

    fn into_document(self) -> Document {
        Document::Inquiry(self)
    }
}

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

fn inputs(language: Language, inquiry: Option<&Inquiry>) -> Group {
    let (words, labels) = (Words::of(language), inquiry_facts::Words::of(language));
    let text = |of: &dyn Fn(&Inquiry) -> String| inquiry.map(of).unwrap_or_default();
    let uses = IntendedUse::ALL.map(|it| Choice::new(it.as_str(), capitalised(&language.term("use", it.as_str()))));
    Group::plain(vec![
        Input::line("case", labels.case, text(&|it| it.case.clone())),
        Input::text("wanted", labels.wanted, 5, text(&|it| it.wanted.clone())),
        Input::one("use", labels.used, uses.into(), &text(&|it| it.intended_use.to_string())),
        Input::line("due", labels.due, text(&|it| language.day(it.due))).hint(words.due_hint),
        Input::text("entries", labels.entries, 2, text(&|it| lines::write(language, &it.entries)))
            .hint(words.entries_hint),
        Input::text("subjects", labels.subjects, 2, text(&|it| lines::write(language, &it.subjects)))
            .hint(words.subjects_hint),
    ])
}

/// The request in the form. It is valid only if the reader has no error afterwards.
fn read(reader: &mut FormReader, marking: Marking) -> Inquiry {
    let (language, words) = (reader.language, Words::of(reader.language));
    let (case, wanted) = (reader.required("case", words.no_case), reader.required("wanted", words.no_wanted));
    let (mut intended_use, mut entries, mut subjects) = (IntendedUse::Lead, Vec::new(), Vec::new());
    reader.choice("use", &IntendedUse::ALL, IntendedUse::as_str, &mut intended_use);
    let due = language.read_day(reader.typed.get("due")).and_then(|due| not_past(language, due));
    let due = due.map_err(|why| reader.wrong("due", why)).unwrap_or(Date::MAX);
    reader.lines("entries", &mut entries);
    reader.lines("subjects", &mut subjects);
    let incidents = reader.items("incidents", |reader, at| occurrence::read(reader, &format!("{at}.")));
    if reader.optional("entries").is_none() && subjects.is_empty() && incidents.is_empty() {
        reader.wrong("entries", words.nothing);
    }
    Inquiry { marking, case, entries, subjects, incidents, wanted, intended_use, due }
}

fn not_past(language: Language, due: Date) -> Result<Date, &'static str> {
    let today = Timestamp::now().to_zoned_datetime(time_zone::local()).date();
    if due < today { Err(Words::of(language).past) } else { Ok(due) }
}

pub(super) async fn show_new(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let attack = Group::titled(words.new, "", occurrence::attack_inputs(language, "incidents[new]", None));
    let marked =
        marking::groups(language, &roster::others(context).await?, &Marking::originator_only(Tier::Restricted));
    let marked = marked.into_iter().map(|group| Group::titled(marking::Words::of(language).title, "", group.inputs));
    let groups = [inputs(language, None), attack].into_iter().chain(marked).collect();
    PageContent::new(
        words.title,
        marking::chosen_marking(context),
        &StepForm::first(context, words.intro.to_owned(), groups),
    )
}

pub(super) async fn create(context: &RequestContext) -> Result<Done, Problem> {
    let mut reader = FormReader::new(context.language, context.typed.clone());
    let mut inquiry = read(&mut reader, Marking::originator_only(Tier::Restricted));
    marking::read_into(&mut reader, &mut inquiry.marking);
    reader.check()?;
    let record = Record::create(context.node(), &inquiry.into_document(), None).await;
    let record = record.map_err(|error| reader.on_page(error.into()))?;
    Ok(Done { to: format!("/inquiries/{}", record.id), ..redirect_after_create::<Inquiry>(context, &record, None) })
}

async fn own_inquiry(context: &RequestContext) -> Result<(Record, Inquiry), Problem> {
    let record = for_operator(context).await?;
    let Ok(Document::Inquiry(inquiry)) = record.own_document() else { return Err(Problem::Missing) };
    Ok((record, inquiry))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (record, inquiry) = own_inquiry(context).await?;
    let content = match StepPage::open(context, &record, &inquiry).await? {
        Some(page) => page.show()?,
        None => task_list::show(context, &record, &inquiry, Vec::new(), Vec::new())?,
    };
    content.with_undecided(context, &record.id).await
}

pub(super) async fn replace(context: &RequestContext) -> Result<Done, Problem> {
    let (record, inquiry) = own_inquiry(context).await?;
    let page = StepPage::open(context, &record, &inquiry).await?.ok_or(Problem::Missing)?;
    Box::pin(page.save(page.read()?)).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    not_past(context.language, own_inquiry(context).await?.1.due).map_err(|why| Problem::field("parties", why))?;
    share::ask(context, context.path.clone()).await
}
