//! The links to the forms that close one gap, or a group of gaps. The usual action comes first.

use comity_client::GapStep;
use comity_client::answer::{Gap, GapDraftId};
use comity_client::wire::text_or_empty;
use comity_core::official::gaps::GapKind;

use super::batch::Batch;
use super::found::{GAP, KIND, LIKE};
use super::{describe, measures};
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Search};
use crate::pages::list_work::{GAPS_PATH, PAIR_PATH, pair_address};
use crate::server::fields::address;

texts! { struct Words {
    see_draft: "View the proposal", "Consulter la proposition";
    see_approval: "View the approval", "Voir l’approbation";
    decide: "Decide the matches", "Trancher les rapprochements";
    decide_again: "Change the decision on the match", "Modifier la décision de rapprochement";
    each: "Open them one by one", "Les ouvrir une à une";
    amend: "Propose an amendment", "Proposer une modification";
    attach: "Describe the measure yourself", "Décrire vous-même la mesure";
    end: "Choose the measure and its last day", "Choisir la mesure et sa date de fin";
    review: "Review and maintain", "Réexaminer et maintenir";
    delist: "Propose to delist", "Proposer la radiation";
    merge: "Compare the entries, and propose to merge them", "Comparer les inscriptions et proposer leur fusion";
    dismiss: "Dismiss", "Classer sans suite";
} }

/// The actions for the gaps of one kind and one step, among those that the search with this key finds.
pub(super) fn of_group(language: Language, kind: &str, step: GapStep, search: &str) -> Vec<Cell> {
    let (words, tag) = (Words::of(language), describe::step(language, step).text);
    let to = |path, kind: &str, tag: &str| {
        address(path, [(KIND, kind), (Search::NAME, search), ("tag", tag)].into_iter().filter(|it| !it.1.is_empty()))
    };
    let mut links = match (Batch::of(step), step) {
        (Some(batch), GapStep::ReadAndAmend) => vec![Cell::link(batch.title(language), to(batch.path(), kind, &tag))],
        // Without the kind, one amendment has both the missing and the withdrawn details of its entry.
        (Some(batch), _) => vec![Cell::link(batch.title(language), to(batch.path(), "", ""))],
        (None, GapStep::DecideMatch) => vec![Cell::link(words.decide, address(PAIR_PATH, [(KIND, kind)]))],
        (None, GapStep::Review) => vec![
            Cell::link(words.review, to("/sets/reviews", kind, "")),
            Cell::link(words.delist, to("/sets/delistings", kind, "")),
        ],
        (None, _) => vec![Cell::link(words.each, format!("{}#listing", to(GAPS_PATH, kind, &tag)))],
    };
    links.extend((step != GapStep::Finish).then(|| Cell::link(words.dismiss, to(Batch::Dismiss.path(), kind, &tag))));
    links
}

/// The address of the form for a gap and all others with the same change.
pub(super) fn of_equal_changes(gap: &Gap, step: GapStep) -> String {
    address(Batch::of(step).unwrap_or(Batch::Dismiss).path(), [(LIKE, gap.id.to_string().as_str())])
}

/// The actions for one gap, beside the form for a draft that its page may have.
pub(super) fn of_gap(language: Language, gap: &Gap, step: GapStep, has_pair: bool) -> Vec<Cell> {
    let (words, id, entry) = (Words::of(language), gap.id.to_string(), text_or_empty(gap.entry.as_ref()));
    let with_gap = |text: &str, path| Cell::link(text, address(path, [(GAP, id.as_str())]));
    let batch = |batch: Batch| with_gap(batch.title(language), batch.path());
    let form = |text: &str, form: &str| Cell::link(text, format!("/list/{entry}/{form}"));
    let amend = || Cell::link(words.amend, format!("/proposals/new?entry={entry}"));
    let mut links = Vec::from_iter(has_pair.then(|| with_gap(words.decide, PAIR_PATH)));
    links.extend(match step {
        GapStep::Finish => Vec::from_iter(gap.drafted.as_ref().map(|it| draft_link(language, it))),
        GapStep::Attach => vec![batch(Batch::Attach), form(words.attach, "measure")],
        GapStep::Replace => vec![batch(Batch::Replace), form(words.attach, "measure"), form(words.end, "end")],
        GapStep::End => vec![batch(Batch::End)],
        GapStep::EndChosen => vec![form(words.end, "end")],
        GapStep::CompareMeasures => vec![
            Cell::link(measures::title(language), measures::PATH),
            form(words.attach, "measure"),
            form(words.end, "end"),
        ],
        GapStep::Review => vec![form(words.review, "review"), form(words.delist, "delist")],
        GapStep::Reconsider if gap.kind == Some(GapKind::MissingMeasure) => vec![form(words.attach, "measure")],
        GapStep::Rewrite if gap.kind == Some(GapKind::ChangedAtSource) => vec![amend(), form(words.delist, "delist")],
        GapStep::Rewrite => vec![amend()],
        GapStep::Merge => Vec::from_iter(gap.other_entry().map(|it| form(words.merge, &format!("merge?with={it}")))),
        GapStep::Read | GapStep::ReadAndAmend if gap.entry.is_some() => vec![amend(), form(words.delist, "delist")],
        _ => Vec::new(),
    });
    if let (Some(GapKind::IgnoredMatch | GapKind::MixedEntry), [a, b, ..]) = (gap.kind, gap.records.as_slice()) {
        links.push(Cell::link(words.decide_again, pair_address(a, b)));
    }
    links.push(with_gap(words.dismiss, Batch::Dismiss.path()));
    links
}

/// The link to what was drafted for a gap.
pub(super) fn draft_link(language: Language, drafted: &GapDraftId) -> Cell {
    match drafted {
        GapDraftId::Proposal(id) => Cell::link(Words::of(language).see_draft, format!("/proposals/{id}")),
        GapDraftId::Approval(id) => Cell::link(Words::of(language).see_approval, format!("/approvals/{id}")),
    }
}
