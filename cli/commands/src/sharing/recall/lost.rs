//! This member's records that its node's store has lost and that partners still have, and those on which a
//! restore has left a decision.

use comity_client::answer::{Approval, LostRecords, NodeStatus, Recall, ReportedTerms, WithheldShare};
use comity_core::MemberId;
use comity_core::messages::warning::Warning;
use comity_core::sharing::holder::AfterRestore;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, one_line, table};

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;
use crate::node::node_status::warning_note;
use crate::records::view::title;

/// How the records in one situation are listed.
struct Situation {
    situation: AfterRestore,
    heading: &'static str,
    /// The heading of the column of parties.
    parties: &'static str,
    advice: &'static str,
}

const SITUATIONS: [Situation; 8] = [
    Situation {
        situation: AfterRestore::LostVersion,
        heading: "A partner has a version that this database has lost",
        parties: "HELD BY",
        advice: "That may be its last copy, so first ask the partner for its text, marking and terms: a stricter \
                 marking deletes it, as does a new share. Then save the record with edit, and share it again.",
    },
    Situation {
        situation: AfterRestore::Replaced,
        heading: "Changed after the backup",
        parties: "WAS SHARED WITH",
        advice: "Text and marking may be out of date, so the record goes nowhere. If it is also listed above, \
                 begin there. Correct both and save it with edit, even if you change nothing. Then share it again.",
    },
    Situation {
        situation: AfterRestore::Withdrawn,
        heading: "Withdrawn or recalled after the backup",
        parties: "WAS SHARED WITH",
        advice: "It goes nowhere, and no edit changes that. Withdraw it again, or recall it to get signed answers.",
    },
    Situation {
        situation: AfterRestore::LostShare,
        heading: "Shared after the backup",
        parties: "WITH",
        advice: "The partner had this copy at the restore, but the database has lost the share or its later end. \
                 Share or grant the record again on these terms, or take it back (comity recall take-back).",
    },
    Situation {
        situation: AfterRestore::EndedByPolicy,
        heading: "The policy has taken the partner's copy",
        parties: "WAS HELD BY",
        advice: "The policy may be older than the share. Have the right one applied, then share or grant the record \
                 again on these terms. Or take it back (comity recall take-back).",
    },
    Situation {
        situation: AfterRestore::HeldOtherwise,
        heading: "Paused: the partner has other terms, another view or an earlier version",
        parties: "HELD BY",
        advice: "Ask the partner for its terms, and check your policy for it. Then share or grant the record again, or \
                 take it back (comity recall take-back).",
    },
    Situation {
        situation: AfterRestore::NotHeld,
        heading: "Paused: the partner has not shown that it holds the record",
        parties: "SHARED WITH",
        advice: "Its copy may have expired or never arrived, or your people may have ended the share after the \
                 backup. Ask them. Then share it again, or take it back (comity recall take-back).",
    },
    Situation {
        situation: AfterRestore::Unknown,
        heading: "Paused or ended shares",
        parties: "WITH",
        advice: "The node and this command have different versions, so the cause is unknown. The record may have been \
                 corrected or withdrawn after the backup: check its text and marking before you share it again.",
    },
];

fn about_lost() -> CallContext {
    CallContext::about("lost records", "comity node status")
}

pub(super) async fn list(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let view = LostRecords::get(&node).await.map_err(|error| about_lost().refused(error))?;
    let open = view.records.iter().filter(|lost| lost.recall.is_none()).count();
    session.output.show(&view, |style| {
        let rows = view.records.iter().map(|lost| {
            let recall = lost.recall.map_or_else(|| "-".to_owned(), |recall| recall.to_string());
            vec![lost.record.to_string(), joined(&lost.parties), recall]
        });
        let mut sections = Vec::new();
        if !view.records.is_empty() || view.withheld.is_empty() {
            sections.push(table(style, &["RECORD", "HELD BY", "RECALL"], rows.collect()));
        }
        sections.extend(SITUATIONS.iter().filter_map(|situation| situation.section(style, &view.withheld)));
        sections.join("\n\n")
    })?;
    if open > 0 {
        session.output.note(&format!(
            "{open} not recalled: comity recall start RECORD --reason TEXT, or all of them with comity recall start --lost --reason TEXT"
        ));
    }
    note_unknown_holdings(session).await
}

impl Situation {
    /// Its heading, its records and its advice. `None` if no record is in this situation.
    fn section(&self, style: &Style, records: &[WithheldShare]) -> Option<String> {
        let mut rows = Vec::new();
        for record in records {
            let Some(found) = record.situations.iter().find(|found| found.situation == self.situation) else {
                continue;
            };
            // The advice for its lost version covers that it was replaced, and says what must come first.
            let has_lost_version = record.situations.iter().any(|it| it.situation == AfterRestore::LostVersion);
            if self.situation == AfterRestore::Replaced && has_lost_version && found.parties.is_empty() {
                continue;
            }
            let title = record.title.as_ref().map_or_else(|| "-".to_owned(), title);
            let banner = record.banner.as_deref().map_or_else(|| "-".to_owned(), one_line);
            let row = |parties| vec![record.record.to_string(), parties, banner.clone(), title.clone()];
            match found.terms.as_slice() {
                [] => rows.push(row(joined(&found.parties))),
                terms => rows.extend(terms.iter().map(|terms| row(with_terms(terms)))),
            }
        }
        if rows.is_empty() {
            return None;
        }
        let mut page = Page::new(style);
        page.heading(self.heading);
        page.prose(self.advice);
        Some(format!(
            "{}\n\n{}",
            page.finish().trim(),
            table(style, &["RECORD", self.parties, "MARKING", "TITLE"], rows)
        ))
    }
}

/// Describes a party with its terms, such as `DE until 2027-03-01 12:00, in proceedings, for: case 7/27`.
fn with_terms(terms: &ReportedTerms) -> String {
    let until = terms.until.map(|end| format!(" until {}", time_argument::local_instant(end))).unwrap_or_default();
    let used = terms.intended_use.map(|it| format!(", {}", it.in_words())).unwrap_or_default();
    let purpose = if terms.purpose.is_empty() { String::new() } else { format!(", for: {}", one_line(&terms.purpose)) };
    format!("{}{until}{used}{purpose}", terms.party)
}

fn joined(parties: &[MemberId]) -> String {
    if parties.is_empty() {
        return "-".to_owned();
    }
    parties.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", ")
}

/// Names the parties that have not reported their copies, because what is listed or recalled is incomplete without them.
async fn note_unknown_holdings(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let status = NodeStatus::get(&node).await.map_err(|error| about_lost().refused(error))?;
    for warning in status.warnings.iter().filter(|it| matches!(it.message.code, Some(Warning::HoldingsUnknown { .. })))
    {
        session.output.note(&warning_note(warning));
    }
    Ok(())
}

pub(super) async fn recall_all(session: &mut Session<'_>, reason: String, yes: bool) -> Result<Approval, Failure> {
    let what = "everything that partners hold and this node's database has lost will be recalled from them, which \
        cannot be undone: nobody has it then";
    note_unknown_holdings(session).await?;
    session.confirm(what, "lost", yes)?;
    let node = session.node().await?;
    Recall::start_for_lost(&node, reason).await.map_err(|error| about_lost().refused(error))
}
