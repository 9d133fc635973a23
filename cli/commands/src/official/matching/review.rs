//! `comity match review`: a person decides on one pair after the other.

use std::io;

use comity_client::Node;
use comity_client::answer::{Candidate, Entry, ImportedRecord, MatchDecision, MatchedSubject, NewMatchDecision};
use comity_core::messages::reason::Reason;
use comity_core::subjects::subject::{SourceRecord, Subject};
use comity_offline::failure::Failure;

use super::candidates::{CandidateOptions, candidates, decision_failure, decisions_in_force};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::records::documents::side_by_side;

pub(super) async fn run(options: &CandidateOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if !session.output.can_ask() {
        return Err(Failure::usage("nobody can be asked here: a terminal is needed")
            .next("comity match list, then  comity match same A B --reason TEXT"));
    }
    let node = session.node_for_lists().await?;
    let found = candidates(&node, options).await?;
    let (total, mut answered) = (found.len(), 0);
    for (i, candidate) in found.into_iter().enumerate() {
        if answered > 0
            && let Some(what) = implied_decision(&node, &candidate).await?
        {
            let Candidate { a, b, .. } = candidate;
            session.output.note(&format!("{} of {total}: {a} and {b} are {what}, by the decisions so far", i + 1));
            continue;
        }
        let (one, other) = (subject(&node, &candidate.a).await?, subject(&node, &candidate.b).await?);
        let style = session.output.style();
        let (a, b) = (candidate.a.to_string(), candidate.b.to_string());
        session.output.line(&side_by_side(&style, [a.as_str(), b.as_str()], [&one, &other]))?;
        session.output.note(&format!("{} of {total}, likely by {} of 100:", i + 1, candidate.score));
        candidate.reasons.iter().for_each(|reason| session.output.note(&format!("  {reason}")));
        let question = "(s)ame, (d)ifferent, (l)ater, (q)uit? ";
        let is_same = match answer(session, question, &["s", "d", "l", "q"])?.as_deref() {
            Some("s") => true,
            Some("d") => false,
            Some("l") => continue,
            _ => break,
        };
        let Some(why) = answer(session, "why? [for these reasons] ", &[])? else { break };
        let reason = if why.is_empty() { candidate.default_reason() } else { why };
        let decision = NewMatchDecision { a: candidate.a, b: candidate.b, is_same, reason, force: false };
        match MatchDecision::decide(&node, &decision).await {
            Ok(_) => answered += 1,
            Err(error) if error.reason() == Some(Reason::Contradicts) => {
                session.output.note(&format!("not stored: {}", decision_failure(&decision, error)));
            }
            Err(error) => return Err(decision_failure(&decision, error)),
        }
    }
    session.output.note(&format!("{answered} of {total} decided\nnext:  comity gaps"));
    Ok(())
}

/// What follows for a pair from the decisions on other records of its subjects, if anything does.
async fn implied_decision(node: &Node, candidate: &Candidate) -> Result<Option<&'static str>, Failure> {
    let subject_of = async |record: &SourceRecord| {
        let asked = CallContext::about(record.to_string(), format!("comity match show {record}"));
        MatchedSubject::get(node, record).await.map_err(|error| asked.refused(error))
    };
    let has = |subject: &MatchedSubject, record: &SourceRecord| subject.records.iter().any(|it| it.record == *record);
    let one = subject_of(&candidate.a).await?;
    if has(&one, &candidate.b) {
        return Ok(Some("one subject"));
    }
    let other = subject_of(&candidate.b).await?;
    let is_between = |a: &SourceRecord, b: &SourceRecord| has(&one, a) && has(&other, b);
    let decisions = decisions_in_force(node).await?;
    let are_apart = decisions.iter().any(|it| !it.is_same && (is_between(&it.a, &it.b) || is_between(&it.b, &it.a)));
    Ok(are_apart.then_some("two subjects"))
}

/// Reads an answer, which must be one of `words` unless that is empty. `None` at the end of the input.
fn answer(session: &mut Session<'_>, question: &str, words: &[&str]) -> Result<Option<String>, Failure> {
    loop {
        session.output.ask(question);
        let mut typed = String::new();
        let read =
            io::stdin().read_line(&mut typed).map_err(|e| Failure::error(format!("stdin cannot be read: {e}")))?;
        let typed = typed.trim();
        if read == 0 {
            return Ok(None);
        }
        if words.is_empty() || words.contains(&typed) {
            return Ok(Some(typed.to_owned()));
        }
    }
}

async fn subject(node: &Node, record: &SourceRecord) -> Result<Subject, Failure> {
    let asked = CallContext::about(record.to_string(), format!("comity match show {record}"));
    let unreadable = |problem: String| Failure::error(format!("{record}: the node's answer cannot be read: {problem}"));
    if let Some(entry) = record.entry() {
        let found = Entry::get(node, &entry).await.map_err(|error| asked.refused(error))?;
        return Ok(found.text().map_err(|e| unreadable(e.to_string()))?.into_part().subject);
    }
    let found = ImportedRecord::get(node, record).await.map_err(|error| asked.refused(error))?;
    Ok(found.unchecked().map_err(|e| unreadable(e.to_string()))?.subject)
}
