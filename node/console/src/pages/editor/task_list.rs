//! The list of the pages of a draft, each with its state.

use askama::Template;
use comity_client::answer::{Record, RecordState};

use super::step::Draft;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, TaskRow};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    caption: "Edit the draft", "Modifier le projet";
    intro: "Complete the sections in any order. Each is saved on your ministry’s node, so you or a colleague can return to it later.", "Remplissez les rubriques dans l’ordre de votre choix. Chacune est enregistrée sur le nœud de votre ministère : vous pouvez y revenir plus tard, tout comme vos collègues.";
    shared: "This version is shared with {}. Saving a change ends their access until you share the new version.", "Cette version est partagée avec {}. L’enregistrement d’une modification met fin à cet accès jusqu’au partage de la nouvelle version.";
    correction: "{} You can request a correction instead, which keeps their access and terms. \
        A correction can add states to the marking, but cannot change the marking in any other way.",
        "{} Vous pouvez plutôt demander une correction, qui maintient leur accès et leurs conditions. Elle ne peut \
        modifier le marquage que pour y ajouter des États.";
    closed: "This record was withdrawn or recalled, so it can no longer be edited.", "Ce document a été retiré ou rappelé : il ne peut plus être modifié.";
    tabled: "This proposal cannot be edited, because a ballot on it is open or has adopted it. To change an adopted text, propose an amendment to the entry.", "Cette proposition ne peut pas être modifiée, car un scrutin est en cours ou l’a adoptée. Pour changer un texte adopté, proposez une modification de l’inscription.";
    common: "These passages for publication also appear in your assessment or your sources. Reword them if they disclose anything sensitive:", "Ces passages destinés à la publication figurent aussi dans votre évaluation ou vos sources. Reformulez-les s’ils révèlent un élément sensible :";
    review: "Review the full text", "Relire le texte complet";
    view: "View the record", "Consulter le document";
} }

#[derive(Template)]
#[template(path = "editor/task_list.html")]
struct TaskList {
    words: &'static Words,
    /// Why it cannot be edited.
    locked: Option<&'static str>,
    common: Vec<String>,
    rows: Vec<TaskRow>,
    record: String,
    next: Vec<Cell>,
}

pub(crate) fn is_editable(record: &Record) -> bool {
    match record.state {
        RecordState::Draft | RecordState::Shared => true,
        state => state == RecordState::Tabled && record.ballot.is_none(),
    }
}

/// The warning that a change would end the access of partners.
pub(crate) fn share_warning(language: Language, record: &Record) -> Option<Cell> {
    let losing = record.losing_by_edit();
    let parties = language.the_states(losing.iter().map(|party| party.as_str()));
    if !is_editable(record) || losing.is_empty() {
        return None;
    }
    let words = Words::of(language);
    let warning = fill(words.shared, &[&parties]);
    Some(if record.has_shares_to_keep() { fill(words.correction, &[&warning]) } else { warning }.into())
}

/// `common`: the passages for publication that the secret parts have too. `next`: links to what follows the writing.
pub(crate) fn show<T: Draft>(
    context: &RequestContext,
    record: &Record,
    draft: &T,
    common: Vec<String>,
    next: Vec<Cell>,
) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let address = format!("{}/{}", T::PATH, record.id);
    let rows = T::STEPS.iter().map(|step| {
        let link = Cell::link((step.title)(language), format!("{address}/edit?page={}", step.name));
        TaskRow::new(link.note((step.readers)(language)), (step.state)(draft).tag(language))
    });
    let page = TaskList {
        words,
        locked: (!is_editable(record))
            .then(|| if record.is_withdrawn_or_recalled() { words.closed } else { words.tabled }),
        common,
        rows: rows.collect(),
        record: address.clone(),
        next,
    };
    let above = vec![(T::list_title(language).to_owned(), T::PATH.to_owned()), (draft.name().to_owned(), address)];
    Ok(PageContent::new(draft.name(), HighestMarking::of([record.banner.as_str()]), &page)?
        .caption(words.caption)
        .cautions(share_warning(language, record))
        .warning_of(language, &record.cautions_of_lost_version())
        .breadcrumbs(above))
}
