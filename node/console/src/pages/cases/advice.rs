//! What a person who has no task on a case could do next.

use comity_client::answer::{Entry, ProposalStatus};
use comity_core::Role;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::EndStatus;

use super::file::CaseFile;
use crate::approvals::act::party_names;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Cell;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    draft: "No partner can see this draft. When it is complete, share it with partners or table it.", "Aucun partenaire ne voit ce projet. Une fois terminé, partagez-le avec des partenaires ou déposez-le.";
    edit: "Continue drafting", "Poursuivre la rédaction";
    shared: "The proposal is with your partners for comment. Table it when you want all states to decide.", "La proposition est soumise à l’avis de vos partenaires. Déposez-la lorsque vous souhaitez que tous les États se prononcent.";
    table: "Table the proposal", "Déposer la proposition";
    not_adopted: "The proposal was not adopted. You can revise it and table it again.", "La proposition n’a pas été adoptée. Vous pouvez la remanier et la déposer de nouveau.";
    revise: "Revise the proposal", "Remanier la proposition";
    received: "Your ministry has not yet commented on this proposal. Commenting is optional.", "Votre ministère ne s’est pas encore exprimé sur cette proposition. Il n’y est pas tenu.";
    comment: "Ask a question or give an opinion", "Poser une question ou donner un avis";
    recalled: "The proposal has been recalled from everyone who received it.", "La proposition a été rappelée auprès de tous ses destinataires.";
    copies_remain: "The proposal has been recalled. Copies remain with: {}.",
        "La proposition a été rappelée. Des copies subsistent chez les partenaires suivants : {}.";
    see_recall: "View the status of the recall", "Suivre le rappel";
    no_measure: "Your state has no measure in force on this entry.", "Votre État n’a aucune mesure en vigueur au titre de cette inscription.";
    attach: "Record a national measure", "Enregistrer une mesure nationale";
    merged: "This case continues under entry {}.", "Ce dossier se poursuit sous l’inscription {}.";
    merged_delisted: "This entry was merged into {}, which has since been delisted.",
        "Cette inscription a été fusionnée avec {}, qui a été radiée depuis.";
    merged_annulled: "This entry was merged into {}, which has since been annulled.",
        "Cette inscription a été fusionnée avec {}, qui a été annulée depuis.";
    see_merged: "Go to that case", "Ouvrir ce dossier";
} }

pub(super) struct Advice {
    pub(super) sentence: String,
    pub(super) link: Cell,
    /// Whether the link only leads to more information.
    pub(super) is_information: bool,
}

impl Advice {
    pub(super) async fn of(context: &RequestContext, file: &CaseFile) -> Result<Option<Self>, Problem> {
        let for_operator = if context.person.role == Role::Operator { on_proposal(context, file) } else { None };
        match (for_operator, &file.entry) {
            (None, Some(Entry { merged_into: Some(into), .. })) => Ok(Some(on_merger(context, into).await?)),
            (None, Some(entry)) => Ok(on_entry(context, entry)),
            (advice, _) => Ok(advice),
        }
    }

    fn new(sentence: impl Into<String>, text: &str, to: impl Into<String>) -> Self {
        Self { sentence: sentence.into(), link: Cell::link(text, to), is_information: false }
    }

    fn for_information(self) -> Self {
        Self { is_information: true, ..self }
    }
}

fn on_proposal(context: &RequestContext, file: &CaseFile) -> Option<Advice> {
    let (words, own) = (Words::of(context.language), context.person.member);
    let (record, status) = file.opened.as_ref()?;
    let page = |page: &str| format!("/proposals/{}{page}", record.id);
    if record.originator != own {
        let has_commented = file.opinions.iter().any(|opinion| opinion.originator == own);
        let can_comment = *status == ProposalStatus::Received && record.read_body().is_some() && !has_commented;
        return can_comment.then(|| Advice::new(words.received, words.comment, "#questions"));
    }
    match status {
        // An entry that has left the list cannot be amended.
        ProposalStatus::Draft
        | ProposalStatus::Shared
        | ProposalStatus::Rejected { .. }
        | ProposalStatus::BallotWithdrawn { .. }
        | ProposalStatus::NotAdopted
            if file.entry.as_ref().is_some_and(|entry| !entry.is_listed()) =>
        {
            None
        }
        ProposalStatus::Draft => Some(Advice::new(words.draft, words.edit, page("/edit"))),
        ProposalStatus::Shared => {
            context.node().row().voting.then(|| Advice::new(words.shared, words.table, page("/lay")))
        }
        ProposalStatus::Rejected { .. } | ProposalStatus::BallotWithdrawn { .. } | ProposalStatus::NotAdopted => {
            Some(Advice::new(words.not_adopted, words.revise, page("/edit")))
        }
        ProposalStatus::Recalled => {
            let holders = Vec::from_iter(record.held_by.iter().map(|holder| holder.party));
            let sentence = match holders.as_slice() {
                [] => words.recalled.to_owned(),
                holders => fill(words.copies_remain, &[&party_names(context.language, holders)]),
            };
            Some(Advice::new(sentence, words.see_recall, format!("/recalls/{}", record.id)).for_information())
        }
        ProposalStatus::Tabled { .. }
        | ProposalStatus::Adopted { .. }
        | ProposalStatus::Annulled { .. }
        | ProposalStatus::Received
        | ProposalStatus::Withdrawn
        | ProposalStatus::Unknown => None,
    }
}

/// `into` may itself have been merged since.
async fn on_merger(context: &RequestContext, into: &EntryId) -> Result<Advice, Problem> {
    let words = Words::of(context.language);
    let end = Box::pin(Entry::ends(context.node(), vec![into.clone()])).await?.remove(into);
    let sentence = match end.as_ref().map(|end| end.status) {
        Some(EndStatus::Annulled) => words.merged_annulled,
        Some(EndStatus::Delisted) => words.merged_delisted,
        Some(EndStatus::Listed | EndStatus::NameOnly) | None => words.merged,
    };
    let survivor = end.and_then(|end| end.entry).unwrap_or_else(|| into.clone()).to_string();
    Ok(Advice::new(fill(sentence, &[&survivor]), words.see_merged, format!("/cases/{survivor}")).for_information())
}

fn on_entry(context: &RequestContext, entry: &Entry) -> Option<Advice> {
    let words = Words::of(context.language);
    let has_measure = entry.measures.iter().any(|it| it.member == context.person.member && it.is_in_force());
    let can_attach = context.person.role == Role::Operator && entry.is_listed() && !has_measure;
    can_attach.then(|| Advice::new(words.no_measure, words.attach, format!("/list/{}/measure", entry.id)))
}
