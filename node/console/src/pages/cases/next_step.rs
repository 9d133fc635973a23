//! The one thing that this person should do next in a case: their first task on it, or else advice.

use comity_client::answer::{ProposalStatus, Task, Tasks};
use comity_core::Role;
use comity_core::task::TaskKind;

use super::file::CaseFile;
use crate::pages::ballots::next;
use crate::pages::tasks::{self, sentence};
use crate::parts::Cell;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    nothing: "No action is required of you.", "Aucune action n’est attendue de votre part.";
    pending: "An action on this case is awaiting approval by a second person in your ministry.",
        "Une action concernant ce dossier attend l’approbation d’une seconde personne de votre ministère.";
    see_pending: "View the approval", "Voir l’approbation";
    deadline: "Deadline:", "Échéance :";
    see_ballot: "View the ballot", "Voir le scrutin";
    draft: "No partner can see this draft. When it is complete, share it with partners or table it.", "Aucun partenaire ne voit ce projet. Une fois terminé, partagez-le avec des partenaires ou déposez-le.";
    edit: "Continue drafting", "Poursuivre la rédaction";
    shared: "The proposal is with your partners for comment. Table it when you want all states to decide.", "La proposition est soumise à l’avis de vos partenaires. Déposez-la lorsque vous souhaitez que tous les États se prononcent.";
    table: "Table the proposal", "Déposer la proposition";
    not_adopted: "The proposal was not adopted. You can revise it and table it again.", "La proposition n’a pas été adoptée. Vous pouvez la remanier et la déposer de nouveau.";
    revise: "Revise the proposal", "Remanier la proposition";
    received: "Your ministry has not yet commented on this proposal. Commenting is optional.", "Votre ministère ne s’est pas encore exprimé sur cette proposition. Il n’y est pas tenu.";
    comment: "Ask a question or give an opinion", "Poser une question ou donner un avis";
    recalled: "The proposal has been recalled from everyone who received it.", "La proposition a été rappelée auprès de tous ses destinataires.";
    see_recall: "View the status of the recall", "Suivre le rappel";
    no_measure: "Your state has no measure in force on this entry.", "Votre État n’a aucune mesure en vigueur au titre de cette inscription.";
    attach: "Record a national measure", "Enregistrer une mesure nationale";
    merged: "This case continues under entry {}.", "Ce dossier se poursuit sous l’inscription {}.";
    see_merged: "Go to that case", "Ouvrir ce dossier";
} }

#[derive(Default)]
pub(super) struct NextStep {
    pub(super) sentences: Vec<String>,
    /// With its label.
    pub(super) deadline: Option<(&'static str, Cell)>,
    pub(super) link: Option<Cell>,
    urgency: Urgency,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
enum Urgency {
    /// The link only leads to more information.
    #[default]
    Information,
    Action,
    Urgent,
}

impl NextStep {
    /// `found` are the tasks about the case, and `undecided` the links to its pending approvals.
    pub(super) async fn of(
        visit: &Visit,
        file: &CaseFile,
        found: Result<Option<&Tasks>, &Problem>,
        undecided: &[Cell],
    ) -> Self {
        let (language, words) = (visit.language, Words::of(visit.language));
        if let Some(task) = found.ok().flatten().and_then(|found| found.tasks.first()) {
            return Self::of_task(visit, file, task).await;
        }
        let pending = undecided.first().map(|it| Self::new(words.pending, words.see_pending, &it.to).for_information());
        let advice = pending
            .or_else(|| on_ballot(visit, file))
            .or_else(|| if visit.person.role == Role::Operator { on_proposal(visit, file) } else { None })
            .or_else(|| on_entry(visit, file));
        let mut step = advice.unwrap_or_default();
        let notices = tasks::notices(language, found);
        if !notices.is_empty() {
            step.sentences.push(format!("{} {}", tasks::Words::of(language).incomplete, notices.join(" ")));
        } else if step.sentences.is_empty() {
            step.sentences.push(words.nothing.to_owned());
        }
        step
    }

    async fn of_task(visit: &Visit, file: &CaseFile, task: &Task) -> Self {
        let (language, words) = (visit.language, Words::of(visit.language));
        let said = sentence::of_all(visit, std::slice::from_ref(task)).await.pop().unwrap_or_default();
        let (mut sentences, mut deadline) = (vec![said.text, said.note, said.advice.to_owned()], None);
        match file.open_ballot().filter(|ballot| ballot.id.to_string() == task.about) {
            Some(ballot) => sentences.extend(next::sentences(language, ballot)),
            None => deadline = task.due_time.map(|_| (words.deadline, tasks::deadline(language, task))),
        }
        sentences.retain(|sentence| !sentence.is_empty());
        let (to, urgency) = match task.kind.code {
            // The task's own page is this one.
            Some(TaskKind::FinishDraft { .. }) => (format!("{}/edit", said.to), Urgency::Action),
            Some(TaskKind::EndMeasure { .. }) => (said.to, Urgency::Urgent),
            _ => (said.to, Urgency::Action),
        };
        let has_link = !to.is_empty() && to != visit.path;
        Self { sentences, deadline, link: has_link.then(|| Cell::link(said.button, to)), urgency }
    }

    fn new(sentence: impl Into<String>, text: &str, to: impl Into<String>) -> Self {
        let link = Some(Cell::link(text, to));
        Self { sentences: vec![sentence.into()], deadline: None, link, urgency: Urgency::Action }
    }

    fn for_information(self) -> Self {
        Self { urgency: Urgency::Information, ..self }
    }

    pub(super) fn class(&self) -> &'static str {
        if self.urgency == Urgency::Urgent { "warning" } else { "info" }
    }

    pub(super) fn button_class(&self) -> &'static str {
        if self.urgency == Urgency::Information { "button secondary" } else { "button" }
    }
}

fn on_ballot(visit: &Visit, file: &CaseFile) -> Option<NextStep> {
    let (words, ballot) = (Words::of(visit.language), file.open_ballot()?);
    let link = Some(Cell::link(words.see_ballot, format!("/ballots/{}", ballot.id)));
    Some(NextStep { sentences: next::sentences(visit.language, ballot), link, ..NextStep::default() })
}

fn on_proposal(visit: &Visit, file: &CaseFile) -> Option<NextStep> {
    let (words, own) = (Words::of(visit.language), visit.person.member);
    let (record, status) = file.opened.as_ref()?;
    let page = |page: &str| format!("/proposals/{}{page}", record.id);
    if record.originator != own {
        let has_commented = file.opinions.iter().any(|opinion| opinion.originator == own);
        let can_comment = *status == ProposalStatus::Received && record.read_body().is_some() && !has_commented;
        return can_comment.then(|| NextStep::new(words.received, words.comment, "#questions"));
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
        ProposalStatus::Draft => Some(NextStep::new(words.draft, words.edit, page("/edit"))),
        ProposalStatus::Shared => {
            visit.node().row().voting.then(|| NextStep::new(words.shared, words.table, page("/lay")))
        }
        ProposalStatus::Rejected { .. } | ProposalStatus::BallotWithdrawn { .. } | ProposalStatus::NotAdopted => {
            Some(NextStep::new(words.not_adopted, words.revise, page("/edit")))
        }
        ProposalStatus::Recalled => {
            Some(NextStep::new(words.recalled, words.see_recall, format!("/recalls/{}", record.id)).for_information())
        }
        ProposalStatus::Tabled { .. }
        | ProposalStatus::Adopted { .. }
        | ProposalStatus::Annulled { .. }
        | ProposalStatus::Received
        | ProposalStatus::Withdrawn
        | ProposalStatus::Unknown => None,
    }
}

fn on_entry(visit: &Visit, file: &CaseFile) -> Option<NextStep> {
    let (words, entry) = (Words::of(visit.language), file.entry.as_ref()?);
    if let Some(into) = &entry.merged_into {
        let sentence = fill(words.merged, &[&into.to_string()]);
        return Some(NextStep::new(sentence, words.see_merged, format!("/cases/{into}")).for_information());
    }
    let has_measure = entry.measures.iter().any(|it| it.member == visit.person.member && it.is_in_force());
    let can_attach = visit.person.role == Role::Operator && entry.is_listed() && !has_measure;
    can_attach.then(|| NextStep::new(words.no_measure, words.attach, format!("/list/{}/measure", entry.id)))
}
