//! Records that a measure of this state has ended, whether or not its entry is still listed.

use askama::Template;
use comity_client::answer::{Entry, Measure};
use comity_core::Role;
use comity_core::list::{Command, EntryId, MeasureId};
use comity_core::messages::task::Tick;

use super::entry::{breadcrumbs, entry_of, name};
use super::measures::imposes;
use super::to_end::measures_to_end;
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Item};
use crate::messages::problem::Problem;
use crate::pages::tasks::tick;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "End a measure on {}", "Lever une mesure visant {}";
    intro: "This records the end of a measure on the agreed list. It does not lift the measure in your national law.", "Vous consignez ici la levée d’une mesure sur la liste commune. Cela ne la lève pas dans votre droit national.";
    nothing: "Your state has no measure to end on this entry.", "Votre État n’a aucune mesure à lever au titre de cette inscription.";
    back: "Return to the case", "Revenir au dossier";
    which: "Which measure has ended?", "Quelle mesure a été levée ?";
    one_by_one: "Each measure needs its own request.", "Chaque mesure fait l’objet d’une demande distincte.";
    choose: "Select the measure that has ended.", "Sélectionnez la mesure qui a été levée.";
    from: "from {}", "à compter du {}";
    ended: "On what date did it end?", "À quelle date a-t-elle pris fin ?";
    ended_hint: "For example, 3 February 2026.", "Par exemple, 3 février 2026.";
    sentence: "once a second person in your ministry has approved it, the end date is published and cannot be changed.", "après approbation par une seconde personne de votre ministère, la date de levée est publiée et ne peut plus être modifiée.";
    send: "Request approval", "Demander l’approbation";
} }

#[derive(Template)]
#[template(path = "list/end.html")]
struct End {
    words: &'static Words,
    /// Empty while the entry is listed.
    warning: String,
    /// Leads to saying that the measure is kept, where a state may do that.
    keep: Option<Cell>,
    /// `None` if there is nothing to end.
    ask: Option<CompleteForm>,
    entry: EntryId,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(context).await?;
    let warning = measures_to_end(context, &entry).map(|link| link.note).unwrap_or_default();
    let keep = tick::offer(context, Tick::MeasureKept, entry.id.to_string()).await?;
    let page = End { words, warning, keep, ask: form(context, &entry), entry: entry.id.clone() };
    let page = PageContent::new(fill(words.title, &[&name(&entry)]), HighestMarking::default(), &page)?;
    page.breadcrumbs(breadcrumbs(language, &entry)).with_undecided(context, &entry.id).await
}

fn form(context: &RequestContext, entry: &Entry) -> Option<CompleteForm> {
    let (language, words) = (context.language, Words::of(context.language));
    let own: Vec<&Measure> = entry.measures_of(context.person.member).collect();
    let is_only = own.len() == 1;
    let choices = own.iter().map(|measure| {
        let from = fill(words.from, &[&language.date(measure.from)]);
        let note = [Some(measure.legal_act.as_str()), measure.reference.as_deref(), Some(from.as_str())];
        let note = note.into_iter().flatten().collect::<Vec<_>>().join(", ");
        let choice = Choice::new(measure.id.to_string(), imposes(language, measure)).note(note);
        if is_only { choice.chosen() } else { choice }
    });
    let items = vec![
        context
            .choices("measure", words.which, choices.collect())
            .hint(if is_only { "" } else { words.one_by_one })
            .into(),
        context.field("ended", words.ended).hint(words.ended_hint).into(),
    ];
    (!own.is_empty())
        .then(|| CompleteForm::new(context.form(), items, Confirm::new(language, words.sentence, words.send)))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let id: EntryId = context.parsed_id("id")?;
    let measure: MeasureId = context.typed("measure").parse().map_err(|_| Problem::field("measure", words.choose))?;
    let ended = language.read_date(context.typed("ended")).map_err(|why| Problem::field("ended", why))?;
    let approval = comity_client::answer::measure::end(context.node(), &id, &measure, ended).await?;
    let is_asked = |command: &Command| matches!(command, Command::EndMeasure(end) if end.entry == id && end.measure == measure && end.ended == ended);
    signatures::pending_result(context, format!("/list/{id}"), approval, is_asked).await
}
