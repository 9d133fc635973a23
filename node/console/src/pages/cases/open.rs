//! What is open on a case: the reader's own tasks first, then what waits for colleagues and for other states.

use comity_client::answer::{Ballot, DelistingRequest, DelistingState, Task, Tasks};
use comity_core::messages::task::TaskKind;

use super::advice::Advice;
use super::file::CaseFile;
use crate::approvals::act::party_names;
use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::layout::parts::Cell;
use crate::list::motion::kind_of;
use crate::messages::problem::Problem;
use crate::pages::ballots::next;
use crate::pages::requests;
use crate::pages::tasks::sentence::{self, Sentence};
use crate::pages::tasks::{self, deadline};
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Open on this case", "En cours dans ce dossier";
    nothing: "No action is required of you.", "Aucune action n’est attendue de votre part.";
    who: "To act:", "Doit agir :";
    deadline: "Deadline:", "Échéance :";
    you: "you", "vous";
    approver: "an approver in your ministry", "un approbateur de votre ministère";
    operator: "a desk officer in your ministry", "un rédacteur de votre ministère";
    states: "the member states", "les États membres";
    awaits: "Awaiting approval: {}", "En attente d’approbation : {}";
    overtaken: "A request can no longer be approved: {}", "Une demande ne peut plus être approuvée : {}";
    interrupted: "Interrupted batch: {}", "Lot interrompu : {}";
    asked: "A partner’s question has no reply yet: {}", "La question d’un partenaire est encore sans réponse : {}";
    draft: "Draft: {}", "Projet : {}";
    amendment: "Drafted amendment: {}", "Projet de modification : {}";
    ballot: "Open ballot: {}", "Scrutin en cours : {}";
    request: "Delisting request received on {}", "Demande de radiation reçue le {}";
    question: "Your ministry’s question has no reply yet", "La question de votre ministère est encore sans réponse";
} }

pub(super) struct OpenItems {
    pub(super) words: &'static Words,
    /// What the reader could do next. It is given only to a reader without a task.
    pub(super) advice: Option<Advice>,
    /// A notice that tasks may be missing, or that the reader has none. Otherwise empty.
    pub(super) notice: String,
    pub(super) items: Vec<OpenItem>,
}

#[derive(Default)]
pub(super) struct OpenItem {
    pub(super) what: Cell,
    pub(super) sentences: Vec<String>,
    pub(super) who: String,
    pub(super) due: Option<Cell>,
    /// A button that leads to the task. Only the reader's first task has one.
    pub(super) button: Option<Cell>,
    /// The CSS class of the item's box, if the task is the reader's own.
    pub(super) tone: &'static str,
}

impl OpenItems {
    /// Collects what is open.
    pub(super) async fn of(
        context: &RequestContext,
        file: &CaseFile,
        found: Result<&Tasks, &Problem>,
    ) -> Result<Self, Problem> {
        let (language, words) = (context.language, Words::of(context.language));
        let known = found.ok();
        let own = known.map_or(&[][..], |known| &known.tasks);
        let of_colleagues = known.map_or(&[][..], |known| &known.of_colleagues);
        let mut items = Vec::new();
        for (task, said) in own.iter().zip(sentence::of_all(context, own).await) {
            items.push(of_own_task(context, file, task, said, items.is_empty()));
        }
        for (task, said) in of_colleagues.iter().zip(sentence::of_all(context, of_colleagues).await) {
            items.extend(of_colleague(context, file, task, said));
        }
        let is_task = |id: String| own.iter().any(|task| task.about == id);
        let ballots = file.ballots.iter().filter(|ballot| ballot.is_open() && !is_task(ballot.id.to_string()));
        items.extend(ballots.map(|ballot| of_ballot(language, ballot)));
        let requests = file.requests.iter().filter(|request| !is_task(request.id.to_string()));
        items.extend(requests.filter_map(|request| of_request(context, request)));
        items.extend(own_question(context, file));

        // While something is being decided, the advice would be to request it again.
        let is_waiting = of_colleagues.iter().any(|task| task.approval.is_some()) || file.open_ballot().is_some();
        let advice = if own.is_empty() && !is_waiting { Advice::of(context, file).await? } else { None };
        let notice = match incomplete(language, found) {
            Some(notice) => notice,
            None if own.is_empty() && advice.is_none() => words.nothing.to_owned(),
            None => String::new(),
        };
        Ok(Self { words, advice, notice, items })
    }

    pub(super) fn button(&self) -> Option<&Cell> {
        self.advice.as_ref().map(|advice| &advice.link).or_else(|| self.items.first()?.button.as_ref())
    }
}

/// Why the list may lack something.
fn incomplete(language: Language, found: Result<&Tasks, &Problem>) -> Option<String> {
    let words = tasks::Words::of(language);
    let notices = tasks::notices(language, found);
    (!notices.is_empty()).then(|| format!("{} {}", words.incomplete, notices.join(" ")))
}

fn of_own_task(context: &RequestContext, file: &CaseFile, task: &Task, said: Sentence, is_first: bool) -> OpenItem {
    let language = context.language;
    let ballot = file.ballots.iter().find(|ballot| ballot.id.to_string() == task.about);
    let mut sentences = vec![said.note, said.advice.to_owned()];
    sentences.extend(ballot.map(|ballot| next::sentences(language, ballot).join(" ")));
    sentences.retain(|sentence| !sentence.is_empty());
    let is_here = is_this_page(context, file, &said.to);
    let to = match task.kind.code {
        Some(TaskKind::FinishDraft { .. }) if is_here => format!("{}/edit", said.to),
        _ if is_here => String::new(),
        _ => said.to,
    };
    let has_button = is_first && !to.is_empty();
    OpenItem {
        button: has_button.then(|| Cell::link(said.button, &to)),
        what: Cell::link(said.text, if has_button { String::new() } else { to }),
        sentences,
        who: Words::of(language).you.to_owned(),
        // The sentences of a ballot have its deadlines.
        due: task.due_time.filter(|_| ballot.is_none()).map(|_| deadline(language, task)),
        tone: if matches!(task.kind.code, Some(TaskKind::EndMeasure { .. })) { "warning" } else { "info" },
    }
}

/// A proposal's page is also at the address of its case.
fn is_this_page(context: &RequestContext, file: &CaseFile, address: &str) -> bool {
    let is_of_proposal = file.opened.as_ref().is_some_and(|(record, _)| address == format!("/proposals/{}", record.id));
    is_of_proposal || address == context.path
}

/// Describes a colleague's task by what is open, because the task's own sentence speaks to the person who must act.
/// `None` for the draft that the page shows.
fn of_colleague(context: &RequestContext, file: &CaseFile, task: &Task, said: Sentence) -> Option<OpenItem> {
    let (language, words) = (context.language, Words::of(context.language));
    let link = |text: &str, about: &str| Cell::link(fill(text, &[about]), &said.to);
    let author = task.approval.as_ref().map(|approval| context.colleague(&approval.author.to_string()));
    let (what, who) = match (&task.kind.code, author) {
        (Some(TaskKind::FinishDraft { .. }), _) if is_this_page(context, file, &said.to) => return None,
        (Some(TaskKind::FinishDraft { .. }), _) => {
            let title = task.names.first().unwrap_or(&task.about);
            let text = if file.entry.is_some() { words.amendment } else { words.draft };
            (link(text, title).note(&said.note), words.operator.to_owned())
        }
        (Some(TaskKind::AnswerQuestion { askers, .. }), _) => {
            (link(words.asked, &party_names(language, askers)), words.operator.to_owned())
        }
        (Some(TaskKind::WithdrawRequest), Some(author)) => (link(words.overtaken, &said.act), author),
        (Some(TaskKind::ContinueSet), _) => (link(words.interrupted, &said.act), words.approver.to_owned()),
        (_, Some(author)) => (link(words.awaits, &said.act).note(author), words.approver.to_owned()),
        (_, None) => (link("{}", &said.text), words.operator.to_owned()),
    };
    let due = task.due_time.map(|_| deadline(language, task));
    Some(OpenItem { what, who, due, ..OpenItem::default() })
}

fn of_ballot(language: Language, ballot: &Ballot) -> OpenItem {
    let words = Words::of(language);
    OpenItem {
        what: Cell::link(fill(words.ballot, &[kind_of(language, ballot)]), format!("/ballots/{}", ballot.id)),
        sentences: vec![next::sentences(language, ballot).join(" ")],
        who: words.states.to_owned(),
        ..OpenItem::default()
    }
}

/// Describes a request for a delisting. `None` once it is answered, and while its delisting is being voted on, because
/// the ballot is then what is open.
fn of_request(context: &RequestContext, request: &DelistingRequest) -> Option<OpenItem> {
    let (language, words) = (context.language, Words::of(context.language));
    let member = match request.state {
        DelistingState::NotSent => request.member,
        DelistingState::Waiting => request.proposer,
        DelistingState::Tabled | DelistingState::Refused | DelistingState::LeftList | DelistingState::Unknown => {
            return None;
        }
    };
    let what = Cell::link(fill(words.request, &[&language.day(request.received)]), format!("/requests/{}", request.id));
    Some(OpenItem {
        what: what.note(capitalised(&requests::status_cell(language, request).text)),
        who: language.member(member.as_str()).to_owned(),
        due: Some(requests::due_cell(language, request)),
        ..OpenItem::default()
    })
}

/// The ministry's open question about a partner's proposal.
fn own_question(context: &RequestContext, file: &CaseFile) -> Option<OpenItem> {
    let proposal = file.proposal.filter(|id| id.originator() != context.person.member)?;
    file.opinions.iter().any(|record| record.is_open_question).then(|| OpenItem {
        what: Cell::link(Words::of(context.language).question, format!("/proposals/{proposal}#questions")),
        who: context.language.member(proposal.originator().as_str()).to_owned(),
        ..OpenItem::default()
    })
}
