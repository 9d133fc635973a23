//! One gap, with the records that show it and the ways to close it.

use askama::Template;
use comity_client::GapStep;
use comity_client::answer::{Gap, GapDrafts, GapFilter, NewDraft};
use comity_core::official::gaps::GapKind;

use super::{actions, describe, drafts, found};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, Fact, Item};
use crate::list::side_by_side::designation_facts;
use crate::messages::problem::Problem;
use crate::pages::list_work::{gap_address, gaps_link};
use crate::pages::proposals::official;
use crate::records::case::source_record;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    one: "{}: gap in the agreed list", "{} : lacune de la liste commune";
    entry: "Entry", "Inscription";
    lists: "Information on official lists", "Informations figurant sur les listes officielles";
    has_pair: "Another record or an entry may be about the same subject. Decide that first: the gap may then \
        disappear.",
        "Une autre fiche ou une inscription vise peut-être la même personne ou entité. Tranchez d’abord ce point : \
        la lacune pourrait disparaître.";
    sentence: "a draft is created in your ministry from the information on the lists. No other state can see it. You \
        complete it on the next page.",
        "un projet est créé dans votre ministère à partir des informations des listes. Aucun autre État n’y a accès. \
        Vous le compléterez à la page suivante.";
    begin: "Start a proposal", "Commencer une proposition";
    begun: "Draft created: {}. Check the information from the lists, and describe the involvement in chemical \
        weapons.",
        "Projet créé : {}. Vérifiez les informations issues des listes et décrivez l’implication en matière d’armes \
        chimiques.";
    amended: "Amendment drafted: {}. Check it, then table it.",
        "Projet de modification créé : {}. Vérifiez-le, puis déposez-le.";
    drafted_already: "A proposal has already been drafted for this gap.",
        "Une proposition a déjà été rédigée pour cette lacune.";
} }

#[derive(Template)]
#[template(path = "gaps/show.html")]
struct Show {
    words: &'static Words,
    about: Vec<Fact>,
    has_pair: bool,
    actions: Vec<Cell>,
    lists: Vec<(String, Vec<Fact>)>,
    ask: Option<CompleteForm>,
}

fn filter(context: &RequestContext) -> Result<GapFilter, Problem> {
    Ok(GapFilter { ids: vec![context.parsed_id("gap")?], ..GapFilter::default() })
}

/// The gap in the address, its next step, and whether its subject has an undecided pair.
async fn gap_of(context: &RequestContext) -> Result<(Gap, GapStep, bool), Problem> {
    let (mut gaps, steps) = found::read(context, &filter(context)?).await?;
    let (gap, step) = gaps.pop().ok_or(Problem::Missing)?;
    let has_pair = steps.undecided.pairs_of(&gap).next().is_some();
    Ok((gap, step, has_pair))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, labels) =
        (context.language, Words::of(context.language), describe::Words::of(context.language));
    let (gap, step, has_pair) = gap_of(context).await?;
    let records =
        official::read(context, gap.records.iter().filter(|it| it.entry().is_none()).cloned().collect()).await?;
    let entry = gap.entry.as_ref().map(|entry| Cell::link(entry.to_string(), format!("/list/{entry}")));
    let about = [
        Fact::several(labels.what, [describe::what(language, &gap)]),
        Fact::several(words.entry, entry),
        Fact::several(labels.next, [describe::step(language, step)]),
    ];
    let confirm = Confirm::new(language, words.sentence, words.begin);
    let drafts_text = matches!(
        step,
        GapStep::Draft | GapStep::DraftAgain | GapStep::Amend | GapStep::ReadAndAmend | GapStep::Reconsider
    ) && gap.kind != Some(GapKind::MissingMeasure);
    let page = Show {
        words,
        about: about.into_iter().flatten().collect(),
        has_pair,
        actions: actions::of_gap(language, &gap, step, has_pair),
        lists: records
            .iter()
            .map(|it| (source_record(language, &it.record), designation_facts(language, it)))
            .collect(),
        ask: drafts_text.then(|| CompleteForm::new(context.form(), vec![drafts::tier_field(context)], confirm)),
    };
    let title = fill(words.one, &[describe::subject(language, gap.kind, &gap.subject)]);
    Ok(PageContent::new(title, HighestMarking::default(), &page)?.breadcrumbs(vec![gaps_link(language)]))
}

pub(super) async fn draft(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let created = GapDrafts::create(context.node(), &filter(context)?, &drafts::typed_marking(context)?).await?;
    for draft in created.drafts {
        if let NewDraft::Proposal(id) = draft.what {
            let message = if draft.entry.is_some() { words.amended } else { words.begun };
            return Ok(Done::new(format!("/proposals/{id}/edit"), fill(message, &[&draft.subject])));
        }
    }
    // Somebody else has created a draft already, for this gap or for another one of its entry.
    let (gap, ..) = gap_of(context).await?;
    let Some(drafted) = gap.drafted else {
        return Ok(Done::new(gap_address(&gap.id), drafts::not_drafted(context.language)));
    };
    Ok(Done::new(actions::draft_link(context.language, &drafted).to, words.drafted_already))
}
