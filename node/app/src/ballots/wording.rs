//! The free texts that stay in the members' log for ever, and the names in them.

use std::collections::BTreeSet;

use comity_core::action::CommandAction;
use comity_core::approval::Attention;
use comity_core::list::{Ballot, BallotState, EntryId, ListState, Measure, Procedure, Statement, entry_of_ballot};
use comity_core::proposal::PublicPart;
use comity_core::same_subject::Mention;

use crate::ballots::{Ballots, short};
use crate::error::{AppError, InternalError};

const STATEMENTS_PER_STEP: usize = 200;

impl Ballots {
    /// Warns of the listed names in a command's free texts. `part` is the text of its own subject.
    pub(super) async fn names_in_wording(
        &self,
        action: &CommandAction,
        part: Option<&PublicPart>,
    ) -> Result<Vec<Attention>, AppError> {
        let texts = wording_of_command(action);
        if texts.is_empty() {
            return Ok(Vec::new());
        }
        let subject = part.map(|part| &part.subject);
        let is_named = subject.is_some_and(|subject| {
            texts.iter().any(|text| Mention::is_named(subject, text) || Mention::has_family_name(subject, text))
        });
        let named = self.agreed_list.named_entries().await?;
        let others = BTreeSet::from_iter(texts.iter().flat_map(|text| named.in_text(text, subject)));
        let others = (!others.is_empty()).then(|| Attention::NamesOthers { entries: others.into_iter().collect() });
        Ok(is_named.then_some(Attention::NamesSubject).into_iter().chain(others).collect())
    }

    /// The entries and ballots whose statements, reasons or measures will keep the name of an entry's subject.
    pub(super) async fn wording_with_name(&self, entry: &EntryId, annuls: bool) -> Result<Option<Attention>, AppError> {
        let mention = self.mention_of(entry).await?;
        let (mut texts, statements) = self.consensus.read(|list| {
            let erased = Vec::from_iter(list.texts_of(entry).into_iter().filter(|_| annuls));
            let has_statement = |it: &&Ballot| matches!(it.state, BallotState::Adopted(_)) && !it.motion.has_subject();
            let kept = list.ballots().filter(has_statement).filter(|it| !erased.contains(&it.public_part));
            (reasons_and_measures(list), Vec::from_iter(kept.map(|it| (case_of(it), it.public_part))))
        });
        for step in statements.chunks(STATEMENTS_PER_STEP) {
            let digests = Vec::from_iter(step.iter().map(|(_, digest)| *digest));
            let read = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
            texts.extend(step.iter().filter_map(|(case, digest)| {
                Some((case.clone(), Statement::from_json(&read.get(digest)?.bytes).ok()?.statement))
            }));
        }
        let cases =
            BTreeSet::from_iter(texts.into_iter().filter(|(_, text)| mention.is_in_wording(text)).map(|it| it.0));
        Ok((!cases.is_empty()).then(|| Attention::NameInWording { cases: cases.into_iter().collect() }))
    }
}

/// The reasons for the votes that count, for holds, and for an objection.
pub(crate) fn reasons(ballot: &Ballot) -> Vec<String> {
    let mut reasons = Vec::from_iter(ballot.votes.values().filter_map(|vote| vote.reason.clone()));
    if let Procedure::Silence(silence) = &ballot.procedure {
        reasons.extend(silence.holds.values().map(|hold| hold.reason.clone()).chain(silence.objection.clone()));
    }
    reasons
}

/// Each with its entry or ballot.
fn reasons_and_measures(list: &ListState) -> Vec<(String, String)> {
    let mut texts = Vec::new();
    for ballot in list.ballots() {
        texts.extend(reasons(ballot).into_iter().map(|reason| (case_of(ballot), reason)));
    }
    for entry in list.entries_after(None) {
        let wording = entry.measures.iter().flat_map(|attached| wording_of_measure(&attached.measure));
        texts.extend(wording.map(|text| (entry.id.to_string(), text)));
    }
    texts
}

fn case_of(ballot: &Ballot) -> String {
    entry_of_ballot(ballot).map_or_else(|| short(&ballot.id.to_string()).to_owned(), ToString::to_string)
}

fn wording_of_command(action: &CommandAction) -> Vec<String> {
    match action {
        CommandAction::Motion { statement, .. } => vec![statement.clone()],
        CommandAction::Vote { reason, .. } => Vec::from_iter(reason.clone()),
        CommandAction::Hold { reason, .. } | CommandAction::Object { reason, .. } => vec![reason.clone()],
        CommandAction::AttachMeasure { measure, .. } => wording_of_measure(measure),
        _ => Vec::new(),
    }
}

fn wording_of_measure(measure: &Measure) -> Vec<String> {
    let Measure { id, programme, legal_act, reference, imposes, from: _, until: _ } = measure;
    let texts = [id.to_string(), programme.clone(), legal_act.clone()];
    texts.into_iter().chain(reference.clone()).chain(imposes.iter().map(ToString::to_string)).collect()
}
