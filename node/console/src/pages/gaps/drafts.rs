//! Has the node draft proposals and measures for gaps, and reports what it could not draft.

use std::collections::BTreeSet;

use comity_client::answer::{Gap, GapDrafts, GapFilter, IncompleteMeasure, NewDraft};
use comity_core::official::gaps::{GivenParts, MissingParts};
use comity_core::records::marking::{Marking, Tier};
use comity_core::values::edtf::PartialDate;

use super::batch::Batch;
use super::found::{self, PROGRAMME};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, Item, Table};
use crate::messages::problem::Problem;
use crate::pages::batches::report::{Report, sign_by_command};
use crate::pages::list::attach;
use crate::pages::list_work::{gap_address, gaps_link};
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    tier: "Classification of the draft", "Niveau de classification du projet";
    choose: "Select a classification.", "Sélectionnez un niveau de classification.";
    legal_act: "Legal act (optional)", "Acte juridique (facultatif)";
    from: "In force from (optional)", "En vigueur à partir du (facultatif)";
    imposes: "What your state imposes (optional)", "Ce qu’impose votre État (facultatif)";
    only_if: "Used for every selected measure for which your list does not give it.",
        "S’applique à chaque mesure sélectionnée pour laquelle votre liste ne le précise pas.";
    proposals: "Drafts created: {}. Check and complete them, then table them.",
        "Projets créés : {}. Vérifiez-les et complétez-les, puis déposez-les.";
    measures: "Measures that now await a colleague’s approval: {}.",
        "Mesures qui attendent maintenant l’approbation d’un collègue : {}.";
    table: "Check and table the drafts", "Vérifier et déposer les projets";
    approval: "Check each measure in the approval", "Vérifier chaque mesure dans la demande";
    ending: "View the second request, which ends the old measures",
        "Consulter la seconde demande, qui lève les anciennes mesures";
    of_programme: "Complete those under {}", "Compléter celles du régime {}";
    left_out: "Gaps without a new draft or measure", "Lacunes sans nouveau projet ni nouvelle mesure";
    who: "Name", "Nom";
    why: "Reason", "Motif";
    lacks: "Your list does not give {}. Repeat the request, and fill that in.",
        "Votre liste n’indique pas {}. Renouvelez la demande en complétant le formulaire.";
    the_act: "the legal act", "l’acte juridique";
    the_date: "the date", "la date";
    the_kinds: "what is imposed", "la nature de la mesure";
    singly: "The lists alone do not settle it. Deal with it on its own page.",
        "Les listes ne suffisent pas à la combler. Traitez-la sur sa propre page.";
    not_amended: "Nothing was drafted: the entry has an undecided amendment, or no room for more text.",
        "Aucun projet n’a été créé : une modification de l’inscription est en cours, ou son texte est trop long.";
    ends_requested: "The end of the replaced measures awaits approval.",
        "La levée des mesures remplacées attend une approbation.";
} }

const TIER: &str = "marking.tier";
const LEGAL_ACT: &str = "together.legal_act";
const FROM: &str = "together.from";
const IMPOSES: &str = "together.imposes";

pub(super) fn tier_field(context: &RequestContext) -> Item {
    let tiers = Tier::ALL.map(|tier| Choice::new(tier.as_str(), context.language.term("tier", tier.as_str())));
    let mut field = context.choices(TIER, Words::of(context.language).tier, tiers.into());
    // The first step of a batch sends a form without this field.
    let tier = context.typed(TIER).parse().unwrap_or(Tier::Restricted);
    field.choices.iter_mut().for_each(|choice| choice.is_chosen = choice.value == tier.as_str());
    field.into()
}

/// Explains why no draft was made for a gap that an amendment could close.
pub(super) fn not_drafted(language: Language) -> &'static str {
    Words::of(language).not_amended
}

pub(super) fn typed_marking(context: &RequestContext) -> Result<Marking, Problem> {
    let tier = context.typed(TIER).parse().map_err(|_| Problem::field(TIER, Words::of(context.language).choose))?;
    Ok(Marking::originator_only(tier))
}

/// The fields for the parts of a measure that a list may lack.
pub(super) fn measure_fields(context: &RequestContext) -> Vec<Item> {
    let words = Words::of(context.language);
    vec![
        context.field(LEGAL_ACT, words.legal_act).hint(words.only_if).into(),
        context.field(FROM, words.from).hint(words.only_if).into(),
        context.choices(IMPOSES, words.imposes, attach::kinds(context.language, &[])).hint(words.only_if).many().into(),
    ]
}

/// The date in a field that may be empty.
pub(super) fn typed_date(context: &RequestContext, name: &str) -> Result<Option<PartialDate>, Problem> {
    let typed = Some(context.typed(name)).filter(|text| !text.is_empty());
    typed.map(|text| context.language.read_date(text).map_err(|why| Problem::field(name, why))).transpose()
}

pub(super) async fn create(context: &RequestContext, batch: Batch, gaps: &[Gap]) -> Result<Done, Problem> {
    let (node, replaces) = (context.node(), batch == Batch::Replace);
    let marking = matches!(batch, Batch::Draft | Batch::Amend).then(|| typed_marking(context)).transpose()?;
    let given = GivenParts {
        legal_act: Some(context.typed(LEGAL_ACT).to_owned()).filter(|act| !act.is_empty()),
        from: typed_date(context, FROM)?,
        imposes: context.typed.all(IMPOSES).map(str::parse).collect::<Result<_, _>>().map_err(|_| Problem::OldForm)?,
        overwrite: false,
    };
    let asked = GapFilter { programmes: found::requested_filter(context)?.programmes, ..GapFilter::default() };
    let filter = if replaces {
        let entries = gaps.iter().filter_map(|gap| gap.entry.clone()).collect();
        GapFilter { entries, ..asked }.for_measures(node.member())
    } else {
        GapFilter { ids: gaps.iter().map(|gap| gap.id).collect(), ..asked }
    };
    let made = GapDrafts::create_together(node, &filter, marking.as_ref(), &given, replaces).await?;
    let page = report(context.language, batch, gaps, &made);
    Ok(Done::show(PageContent::new(batch.title(context.language), HighestMarking::default(), &page)?))
}

fn report(language: Language, batch: Batch, gaps: &[Gap], made: &GapDrafts) -> Report {
    let words = Words::of(language);
    let counted = if matches!(batch, Batch::Draft | Batch::Amend) { words.proposals } else { words.measures };
    let mut sentences = vec![fill(counted, &[&made.drafts.len().to_string()])];
    let has_proposals = made.drafts.iter().any(|draft| matches!(draft.what, NewDraft::Proposal(_)));
    let mut links = Vec::from_iter(has_proposals.then(|| Cell::link(words.table, "/sets/table")));
    for (text, approvals) in [(words.approval, &made.approvals), (words.ending, &made.endings)] {
        links.extend(approvals.iter().map(|approval| Cell::link(text, format!("/approvals/{}", approval.id))));
        // The node wrote these measures, so the author must read them before signing.
        sentences.extend(approvals.iter().filter(|it| it.needs_signature()).map(|it| sign_by_command(language, it)));
    }
    sentences.extend((!made.endings.is_empty()).then(|| words.ends_requested.to_owned()));
    // Each programme has its own legal act.
    for code in BTreeSet::from_iter(made.incomplete.iter().filter_map(|it| it.programmes.first())) {
        links.push(Cell::link(fill(words.of_programme, &[code]), address(batch.path(), [(PROGRAMME, code.as_str())])));
    }
    let (text, to) = gaps_link(language);
    links.push(Cell::link(text, to));
    let is_drafted = |gap: &Gap| {
        made.drafts.iter().any(|it| it.gaps.contains(&gap.id) || (batch == Batch::Replace && it.entry == gap.entry))
    };
    let rows = gaps.iter().filter(|gap| !is_drafted(gap)).map(|gap| {
        let incomplete = made.incomplete.iter().find(|it| Some(&it.entry) == gap.entry.as_ref());
        let otherwise = if batch == Batch::Amend { words.not_amended } else { words.singly };
        let why = incomplete.map_or_else(|| otherwise.into(), |it| lacks(language, it));
        vec![Cell::link(&gap.subject, gap_address(&gap.id)), why]
    });
    let table = Table::new(language, words.left_out, &[words.who, words.why], rows.collect());
    Report { message: sentences.join(" "), links, table }
}

fn lacks(language: Language, measure: &IncompleteMeasure) -> Cell {
    let (words, MissingParts { legal_act, from, imposes }) = (Words::of(language), measure.missing);
    let parts = [(legal_act, words.the_act), (from, words.the_date), (imposes, words.the_kinds)];
    let parts = parts.into_iter().filter(|(is_missing, _)| *is_missing).map(|(_, part)| part.to_owned());
    Cell::from(fill(words.lacks, &[&language.and_list(parts.collect())])).note(measure.programmes.join(", "))
}
