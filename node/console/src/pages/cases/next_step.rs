//! The one thing that this person should do next in a case.

use comity_client::answer::{DelistingState, ProposalStatus, Record};
use comity_core::Role;

use super::file::CaseFile;
use crate::pages::ballots::{next, position};
use crate::pages::list::measures_to_end;
use crate::pages::proposals::tasks::unanswered;
use crate::parts::Cell;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    nothing: "No action is required of you.", "Aucune action n’est attendue de votre part.";
    pending: "A request on this case is awaiting approval by a second person in your ministry.", "Une demande concernant ce dossier attend l’approbation d’une seconde personne de votre ministère.";
    see_pending: "View the request for approval", "Voir la demande d’approbation";
    to_decide: "A request on this case is awaiting an approver’s decision.", "Une demande concernant ce dossier attend la décision d’un approbateur.";
    decide: "Review the request", "Examiner la demande";
    request: "Your ministry must reply to a delisting request by {}.", "Votre ministère doit répondre à une demande de radiation au plus tard le {}.";
    answer_request: "Reply to the request", "Répondre à la demande";
    answer_ballot: "Respond to the ballot", "Répondre au scrutin";
    see_ballot: "View the ballot", "Voir le scrutin";
    question: "A reply is due {}.", "Une réponse est due {}.";
    reply: "Read the question and reply", "Lire la question et y répondre";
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

pub(super) struct NextStep {
    pub(super) sentences: Vec<String>,
    pub(super) link: Option<Cell>,
    urgency: Urgency,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Urgency {
    /// The link only leads to more information.
    Information,
    Action,
    Urgent,
}

impl NextStep {
    /// `undecided` are the links to the pending approvals about the case.
    pub(super) fn of(visit: &Visit, file: &CaseFile, undecided: &[Cell]) -> Self {
        let words = Words::of(visit.language);
        let is_operator = visit.person.role == Role::Operator;
        let pending = || {
            let to = &undecided.first()?.to;
            Some(match is_operator {
                true => Self::new(words.pending, words.see_pending, to).for_information(),
                false => Self::new(words.to_decide, words.decide, to),
            })
        };
        let due = if is_operator { end_measures(visit, file) } else { None };
        due.or_else(pending)
            .or_else(|| if is_operator { answer_request(visit, file) } else { None })
            .or_else(|| on_ballot(visit, file))
            .or_else(|| if is_operator { on_proposal(visit, file) } else { None })
            .or_else(|| on_entry(visit, file))
            .unwrap_or_else(|| Self {
                sentences: vec![words.nothing.to_owned()],
                link: None,
                urgency: Urgency::Information,
            })
    }

    fn new(sentence: impl Into<String>, text: &str, to: impl Into<String>) -> Self {
        Self { sentences: vec![sentence.into()], link: Some(Cell::link(text, to)), urgency: Urgency::Action }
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

fn end_measures(visit: &Visit, file: &CaseFile) -> Option<NextStep> {
    let link = measures_to_end(visit, file.entry.as_ref()?)?;
    Some(NextStep { urgency: Urgency::Urgent, ..NextStep::new(link.note, &link.text, link.to) })
}

fn answer_request(visit: &Visit, file: &CaseFile) -> Option<NextStep> {
    let words = Words::of(visit.language);
    let mut requests = file.requests.iter();
    let request = requests.find(|it| it.state == DelistingState::Waiting && it.proposer == visit.person.member)?;
    let sentence = fill(words.request, &[&visit.language.day(request.due)]);
    Some(NextStep::new(sentence, words.answer_request, format!("/requests/{}", request.id)))
}

fn on_ballot(visit: &Visit, file: &CaseFile) -> Option<NextStep> {
    let (words, ballot) = (Words::of(visit.language), file.open_ballot()?);
    let (text, urgency) = match visit.person.role == Role::Operator && position::task(visit, ballot).is_some() {
        true => (words.answer_ballot, Urgency::Action),
        false => (words.see_ballot, Urgency::Information),
    };
    let link = Some(Cell::link(text, format!("/ballots/{}", ballot.id)));
    Some(NextStep { sentences: next::sentences(visit.language, ballot), link, urgency })
}

fn on_proposal(visit: &Visit, file: &CaseFile) -> Option<NextStep> {
    let (language, words, own) = (visit.language, Words::of(visit.language), visit.person.member);
    let (record, status) = file.opened.as_ref()?;
    let page = |page: &str| format!("/proposals/{}{page}", record.id);
    if record.originator != own {
        let has_commented = file.opinions.iter().any(|opinion| opinion.originator == own);
        let can_comment = *status == ProposalStatus::Received && record.read_body().is_some() && !has_commented;
        return can_comment.then(|| NextStep::new(words.received, words.comment, "#questions"));
    }
    // A released node lists delisting requests as questions.
    let is_question = |question: &&Record| file.requests.iter().all(|request| request.id != question.id);
    if let Some(question) = unanswered(&file.opinions, own).into_iter().find(is_question)
        && !record.is_withdrawn_or_recalled()
    {
        let to = language.to_state(question.originator.as_str());
        return Some(NextStep::new(fill(words.question, &[&to]), words.reply, "#questions"));
    }
    match status {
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
