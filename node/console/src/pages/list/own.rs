//! Other statements of this state about an entry: it has reviewed and keeps it, or one of its measures has ended.

use comity_client::answer::{Entry, Measure};
use comity_core::Role;
use comity_core::list::{Command, EntryId, MeasureId};

use super::entry::entry_of;
use super::measures;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Choice, CompleteForm, Confirm, FormPage, Item};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Review {}", "Réexaminer {}";
    what: "What does your state want to record?", "Que souhaite consigner votre État ?";
    keep: "We have reviewed this entry and keep it", "Nous avons réexaminé cette inscription et la maintenons";
    keep_note: "The time until the next review starts again.", "Le délai jusqu’au prochain réexamen recommence.";
    end: "End our measure: {}", "Lever notre mesure : {}";
    ended: "When did the measure end?", "Quand la mesure a-t-elle pris fin ?";
    ended_hint: "Only to end a measure. Such as 3 February 2026.", "Seulement pour lever une mesure. Par exemple 3 février 2026.";
    sentence: "once a second person of your ministry has approved it, it is published for everybody and stays in the history.", "une fois approuvé par une seconde personne de votre ministère, ceci est publié pour tous et reste dans l’historique.";
    send: "Request approval", "Demander l’approbation";
    choose: "Choose what to record.", "Choisissez ce qu’il faut consigner.";
} }

/// The beginning of the value for a measure that ends.
const END: &str = "end:";

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(visit).await?;
    let own = entry.measures.iter().filter(|it| it.member == visit.person.member && it.ended.is_none());
    let ends = own.map(|measure| {
        let label = fill(words.end, &[&measures::imposes(language, measure)]);
        Choice::new(format!("{END}{}", measure.id), label).note(&measure.legal_act)
    });
    let keep = Choice::new("keep", words.keep).note(words.keep_note);
    let choices: Vec<Choice> = std::iter::once(keep).chain(ends).collect();
    let has_measures = choices.len() > 1;
    let mut items: Vec<Item> = vec![visit.choices("measure", words.what, choices).into()];
    items.extend(has_measures.then(|| visit.field("ended", words.ended).hint(words.ended_hint).into()));
    let confirm = Confirm::new(language, words.sentence, words.send);
    let page = FormPage { intro: String::new(), ask: CompleteForm::new(visit.form(), items, confirm) };
    PageContent::new(fill(words.title, &[&entry.subject]), HighestMarking::default(), &page)
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (id, chosen): (EntryId, _) = (visit.parsed_id("id")?, visit.typed("measure"));
    let to = format!("/list/{id}");
    if chosen == "keep" {
        let approval = Entry::review(visit.node(), &id).await?;
        let is_asked = |command: &Command| matches!(command, Command::Review(review) if review.entry == id);
        return signatures::deferred(visit, to, approval, is_asked).await;
    }
    let measure = chosen.strip_prefix(END).and_then(|measure| measure.parse::<MeasureId>().ok());
    let measure = measure.ok_or_else(|| Problem::field("measure", words.choose))?;
    let ended = language.read_date(visit.typed("ended")).map_err(|why| Problem::field("ended", why))?;
    let approval = Measure::end(visit.node(), &id, &measure, ended).await?;
    let is_asked = |command: &Command| matches!(command, Command::EndMeasure(end) if end.entry == id && end.measure == measure && end.ended == ended);
    signatures::deferred(visit, to, approval, is_asked).await
}
