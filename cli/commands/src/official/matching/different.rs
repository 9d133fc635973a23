//! `comity match different` with several pairs, and the texts that mix what it has told apart.

use comity_client::Node;
use comity_client::answer::{MatchPair, MatchPairOutcome, MatchPairResult, MixedText};
use comity_core::official::same_subject::DECISION_SET_MAX;
use comity_core::records::document::LinkTarget;
use comity_core::subjects::subject::SourceRecord;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use serde::Serialize;

use super::shown;
use crate::connection::session::Session;

#[derive(Serialize)]
struct PairsView {
    pairs: Vec<MatchPairResult>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    mixed: Vec<MixedText>,
}

/// `records` are the pairs, one after the other.
pub(super) async fn run(records: &[SourceRecord], reason: &str, session: &mut Session<'_>) -> Result<(), Failure> {
    let (pairs, rest) = records.as_chunks::<2>();
    if !rest.is_empty() || pairs.len() > DECISION_SET_MAX {
        let expected = format!("two for each pair, and at most {DECISION_SET_MAX} pairs");
        return Err(Failure::usage(format!("{} records: expected {expected}", records.len())).next("comity match list"));
    }
    let pairs: Vec<MatchPair> = pairs.iter().cloned().map(|[a, b]| MatchPair { a, b, is_same: false }).collect();
    let node = session.node_for_long().await?;
    let mut pairs = shown::preview(&node, &pairs, reason).await?;
    ensure_all_fit(&pairs)?;
    shown::store(&node, &mut pairs, reason).await?;
    let mut mixed = mixed_texts(&node, None, session).await;
    mixed.retain(|text| records.iter().any(|record| text.records.contains(&record.to_string())));
    let view = PairsView { pairs, mixed };
    session.output.show(&view, |style| {
        let row = |it: &MatchPairResult| {
            let MatchPair { a, b, .. } = &it.pair;
            vec![it.name_a.clone(), a.to_string(), it.name_b.clone(), b.to_string(), shown::outcome(it, true)]
        };
        let header = ["NAME", "RECORD", "OTHER NAME", "OTHER RECORD", "TWO SUBJECTS"];
        let mut lines = vec![table(style, &header, view.pairs.iter().map(row).collect())];
        lines.extend(view.mixed.iter().map(mixed_in_words));
        lines.join("\n")
    })?;
    // Somebody else may have decided on a pair since the preview.
    ensure_all_fit(&view.pairs)
        .map_err(|_| Failure::new(Exit::Conflict, "not all pairs were stored").next("comity match list --decided"))?;
    session.output.note("next:  comity gaps");
    Ok(())
}

fn ensure_all_fit(pairs: &[MatchPairResult]) -> Result<(), Failure> {
    use MatchPairOutcome::{AlreadyDecided, Duplicate, New};
    let unfit: Vec<_> = pairs.iter().filter(|it| !matches!(it.outcome, New | AlreadyDecided | Duplicate)).collect();
    let Some(first) = unfit.first() else { return Ok(()) };
    let mut failure = Failure::error("not all pairs can be decided together, so none was stored");
    for it in &unfit {
        failure = failure.field(format!("{} and {}", it.pair.a, it.pair.b), shown::outcome(it, false));
    }
    Err(failure.next(format!("comity match different {} {} --reason TEXT", first.pair.a, first.pair.b)))
}

/// The drafts and entries that name records of two subjects. With a record, only those that name it.
pub(super) async fn mixed_texts(
    node: &Node,
    record: Option<&SourceRecord>,
    session: &mut Session<'_>,
) -> Vec<MixedText> {
    MixedText::list(node, record).await.unwrap_or_else(|error| {
        session
            .output
            .note(&format!("warning: the decision is stored, but drafts and entries were not checked: {error}"));
        Vec::new()
    })
}

pub(super) fn mixed_in_words(MixedText { id, name, records }: &MixedText) -> String {
    let next = match id {
        LinkTarget::Record(_) => "edit the proposal, or withdraw it and draft again",
        LinkTarget::Entry(_) => "amend the entry",
    };
    comity_offline::page::one_line(&format!("{id} ({name}) mixes {}: {next}", records.join(" and ")))
}
