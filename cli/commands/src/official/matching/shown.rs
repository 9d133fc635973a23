//! Shows a set of decisions, and stores only what was shown.

use clap::Args;
use comity_client::Node;
use comity_client::answer::{MatchPair, MatchPairOutcome, MatchPairResult};
use comity_core::official::same_subject::DECISION_SET_MAX;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::Format;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// The reason for a set of decisions, and its confirmation.
#[derive(Debug, Clone, Args)]
pub(super) struct Confirmation {
    /// The reason, which is stored with each decision
    #[arg(long, value_name = "TEXT")]
    pub(super) reason: String,
    /// Decide without a question, if the batch is still the one that was shown with this code
    #[arg(long, value_name = "CODE")]
    shown: Option<String>,
    /// Only show the batch and its code
    #[arg(long, conflicts_with = "shown")]
    dry_run: bool,
}

impl Confirmation {
    /// Nobody is asked about a set with nothing new, but a code is always checked.
    pub(super) fn needs_answer(&self, new: usize) -> bool {
        new > 0 || self.shown.is_some()
    }

    /// Whether the set with this code is to be stored. If a person can be asked, `table` is shown first.
    pub(super) fn is_given(&self, code: &str, table: &str, session: &mut Session<'_>) -> Result<bool, Failure> {
        match &self.shown {
            Some(shown) if shown.trim().eq_ignore_ascii_case(code) => Ok(true),
            Some(shown) => Err(Failure::new(
                Exit::Conflict,
                format!(
                    "this is not the batch that was shown as {shown}, so nothing was stored: see it again \
                     without --shown"
                ),
            )
            .next("comity match list")),
            None if self.dry_run || !session.output.can_ask() || session.output.format() != Format::Table => Ok(false),
            None => {
                session.output.line(table)?;
                session.confirm("This stores what is marked as new", "yes", false).map(|()| true)
            }
        }
    }
}

/// Identifies what would be stored: the new pairs with their names, and the new rules of the scope.
pub(super) fn code(results: &[MatchPairResult], rules: &[String]) -> String {
    let pairs = new(results).map(|it| format!("{}\t{}\t{}", in_words(&it.pair), it.name_a, it.name_b));
    let lines: Vec<String> = pairs.chain(rules.iter().cloned()).collect();
    hex::encode(comity_core::sha256(lines.join("\n").as_bytes())).chars().take(12).collect()
}

pub(super) fn new(results: &[MatchPairResult]) -> impl Iterator<Item = &MatchPairResult> {
    results.iter().filter(|result| result.outcome == MatchPairOutcome::New)
}

/// What would become of each pair.
pub(super) async fn preview(node: &Node, pairs: &[MatchPair], reason: &str) -> Result<Vec<MatchPairResult>, Failure> {
    let mut results = Vec::with_capacity(pairs.len());
    for pairs in pairs.chunks(DECISION_SET_MAX) {
        let answer = MatchPairResult::decide(node, pairs, reason, true).await;
        results.extend(answer.map_err(|error| CallContext::about("pairs", "comity match list").refused(error))?);
    }
    Ok(results)
}

/// Stores the pairs that the preview showed as new. The node checks them again, and its results replace those of the preview.
pub(super) async fn store(node: &Node, results: &mut [MatchPairResult], reason: &str) -> Result<(), Failure> {
    let mut new: Vec<&mut MatchPairResult> =
        results.iter_mut().filter(|it| it.outcome == MatchPairOutcome::New).collect();
    for shown in new.chunks_mut(DECISION_SET_MAX) {
        let pairs: Vec<MatchPair> = shown.iter().map(|result| result.pair.clone()).collect();
        let answer = MatchPairResult::decide(node, &pairs, reason, false).await;
        let stored =
            answer.map_err(|error| CallContext::about("pairs", "comity match list --decided").refused(error))?;
        for (shown, stored) in shown.iter_mut().zip(stored) {
            **shown = stored;
        }
    }
    Ok(())
}

/// The outcome of a pair, for a table.
pub(super) fn outcome(result: &MatchPairResult, is_stored: bool) -> String {
    let why = match result.outcome {
        MatchPairOutcome::New => return if is_stored { "stored" } else { "new" }.to_owned(),
        MatchPairOutcome::AlreadyDecided => "already decided".to_owned(),
        MatchPairOutcome::Duplicate => "duplicate".to_owned(),
        MatchPairOutcome::OneRecord => "one record twice".to_owned(),
        MatchPairOutcome::NotImported => {
            let records = [(&result.pair.a, &result.name_a), (&result.pair.b, &result.name_b)];
            let missing = records.iter().filter(|(_, name)| name.is_empty()).map(|(record, _)| record.to_string());
            format!("not imported: {}", missing.collect::<Vec<_>>().join(", "))
        }
        MatchPairOutcome::Contradicts => {
            format!("contradicts: {}", result.contradicts.iter().map(in_words).collect::<Vec<_>>().join("; "))
        }
        MatchPairOutcome::JoinsEntries => "would join two entries of the agreed list".to_owned(),
        MatchPairOutcome::Unknown => "for a reason that this version does not know".to_owned(),
    };
    format!("left out, {why}")
}

fn in_words(pair: &MatchPair) -> String {
    format!("{} and {} are {}", pair.a, pair.b, if pair.is_same { "one subject" } else { "two subjects" })
}

/// Says how much was stored, or how to store it.
pub(super) fn summary(new: usize, all: usize, code: &str, is_stored: bool) -> String {
    let left_out = all - new;
    if is_stored {
        format!("{new} stored, {left_out} left out\nnext:  comity gaps")
    } else if new == 0 {
        format!("nothing to store, {left_out} left out")
    } else {
        format!(
            "{new} new, {left_out} left out; nothing is stored yet\nto store exactly this batch, repeat the command \
             with --shown {code}"
        )
    }
}
