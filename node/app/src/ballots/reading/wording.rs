//! The free texts that stay in the members' log for ever, and the names in them.

use std::collections::BTreeSet;

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{Ballot, BallotState, EntryId, ListState, Measure, Procedure, Statement, entry_of_ballot};
use comity_core::official::same_subject::{KnownNames, Mention, NameForms};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, Violations};

use crate::ballots::planning::batch_items::text_digests;
use crate::ballots::reading::BallotReader;
use crate::error::{AppError, InternalError};
use crate::records::short;

const STATEMENTS_PER_STEP: usize = 200;
/// How much of a text is offered in place of one with a name.
const OFFER_MAX_CHARS: usize = 300;
const PROGRAMME: &str = "measure.programme";

impl BallotReader {
    /// For each command, the refusal of a name in its free texts.
    ///
    /// INVARIANT: this is checked only at a request. Nodes of 0.8.0 submit such texts, and the log has them.
    pub(crate) async fn refusals_of_names(
        &self,
        commands: &[CommandAction],
    ) -> Result<Vec<Option<AppError>>, AppError> {
        let Some(known) = self.names_for_wording(commands.iter()).await? else {
            return Ok(commands.iter().map(|_| None).collect());
        };
        let mut refusals = Vec::new();
        for step in commands.chunks(STATEMENTS_PER_STEP) {
            let digests: Vec<Vec<Hex32>> =
                self.consensus.read(|list| step.iter().map(|command| text_digests(list, command)).collect());
            let texts = self.consensus.public_texts(&digests.concat()).await.map_err(InternalError::List)?;
            for (command, digests) in step.iter().zip(digests) {
                let mut own = NameForms::default();
                for part in digests.iter().filter_map(|digest| PublicPart::from_json(&texts.get(digest)?.bytes).ok()) {
                    own.add(&part.subject);
                }
                refusals.push(check_wording(&known, command, &own).err().map(AppError::from));
            }
        }
        Ok(refusals)
    }

    /// `None` if none of the commands has a free text.
    pub(crate) async fn names_for_wording<'a>(
        &self,
        mut commands: impl Iterator<Item = &'a CommandAction>,
    ) -> Result<Option<KnownNames>, AppError> {
        if commands.all(|command| wording_of_command(command).is_empty()) {
            return Ok(None);
        }
        self.agreed_list.known_names().await.map(Some)
    }

    /// The entries and ballots whose statements, reasons or measures will keep the name of an entry's subject.
    pub(crate) async fn wording_with_name(
        &self,
        entry: &EntryId,
        annuls: bool,
    ) -> Result<Option<CautionCode>, AppError> {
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
        Ok((!cases.is_empty()).then(|| CautionCode::NameInWording { cases: cases.into_iter().collect() }))
    }
}

fn check_wording(known: &KnownNames, command: &CommandAction, own: &NameForms) -> Result<(), Violations> {
    let nobody = NameForms::default();
    let mut violations = Violations::default();
    for (field, text) in wording_of_command(command) {
        // An authority names a programme after an organisation that it lists, and that code cannot be reworded.
        let own = if field == PROGRAMME { &nobody } else { own };
        if let Some(offered) = known.replace_in(&text, own) {
            violations.push(field, FieldProblem::HasName { offered: first_change(&text, &offered) });
        }
    }
    violations.into_result()
}

/// All of a short text. Of a long one, the passage in which it first differs, since an error has little room.
fn first_change(text: &str, offered: &str) -> String {
    let count = offered.chars().count();
    let same = text.chars().zip(offered.chars()).take_while(|(a, b)| a == b).count();
    let skipped = same.saturating_sub(OFFER_MAX_CHARS / 4).min(count.saturating_sub(OFFER_MAX_CHARS));
    let passage: String = offered.chars().skip(skipped).take(OFFER_MAX_CHARS).collect();
    let [before, after] = [skipped > 0, skipped + OFFER_MAX_CHARS < count].map(|is_cut| if is_cut { "…" } else { "" });
    format!("{before}{passage}{after}")
}

/// Warns of the names in a command's free texts that do not refuse it. `part` is the text of its own subject.
pub(crate) fn names_in_wording(
    known: &KnownNames,
    action: &CommandAction,
    part: Option<&PublicPart>,
) -> Vec<CautionCode> {
    let texts: Vec<String> = wording_of_command(action).into_iter().map(|(_, text)| text).collect();
    let subject = part.map(|part| &part.subject);
    let is_named = subject.is_some_and(|subject| {
        texts.iter().any(|text| Mention::is_named(subject, text) || Mention::has_family_name(subject, text))
    });
    let entries: BTreeSet<_> = texts.iter().flat_map(|text| known.entries.in_text(text, subject)).collect();
    let ballots: BTreeSet<_> = texts.iter().flat_map(|text| known.open_ballots.in_text(text, subject)).collect();
    let mut found: Vec<CautionCode> = is_named.then_some(CautionCode::NamesSubject).into_iter().collect();
    found.extend((!entries.is_empty()).then(|| CautionCode::NamesOthers { entries: entries.into_iter().collect() }));
    found.extend(ballots.into_iter().map(|ballot| CautionCode::NamesTabled { ballot }));
    found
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
        texts.extend(wording.map(|(_, text)| (entry.id.to_string(), text)));
    }
    texts
}

fn case_of(ballot: &Ballot) -> String {
    entry_of_ballot(ballot).map_or_else(|| short(&ballot.id.to_string()).to_owned(), ToString::to_string)
}

/// Each text with its field in the request.
fn wording_of_command(action: &CommandAction) -> Vec<(&'static str, String)> {
    match action {
        CommandAction::Motion { statement, .. } => vec![("statement", statement.clone())],
        CommandAction::Vote { reason, .. } => reason.iter().map(|reason| ("reason", reason.clone())).collect(),
        CommandAction::Hold { reason, .. } | CommandAction::Object { reason, .. } => vec![("reason", reason.clone())],
        CommandAction::AttachMeasure { measure, .. } => wording_of_measure(measure),
        _ => Vec::new(),
    }
}

fn wording_of_measure(measure: &Measure) -> Vec<(&'static str, String)> {
    let Measure { id, programme, legal_act, reference, imposes, from: _, until: _ } = measure;
    let mut texts =
        vec![("measure.id", id.to_string()), (PROGRAMME, programme.clone()), ("measure.legal_act", legal_act.clone())];
    texts.extend(reference.iter().map(|reference| ("measure.reference", reference.clone())));
    texts.extend(imposes.iter().map(|kind| ("measure.imposes", kind.to_string())));
    texts
}

#[cfg(test)]
mod tests;
