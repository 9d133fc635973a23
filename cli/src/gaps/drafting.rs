//! `comity gaps --apply drafts`.

use comity_client::answer::{GapDraft, GapDrafts, NewDraft};
use comity_client::wire::text_or_empty;
use comity_core::marking::Marking;
use serde::Serialize;

use super::options::FilterOptions;
use crate::failure::Failure;
use crate::page::Page;
use crate::refusal::Asked;
use crate::session::Session;

pub(super) async fn run(filter: &FilterOptions, marking: &Marking, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_long().await?;
    let asked = Asked::about("drafts", "comity gaps");
    let made = GapDrafts::create(&node, &filter.to_filter(), marking).await.map_err(|error| asked.refused(error))?;
    let view = DraftsView {
        drafts: made.drafts.into_iter().map(DraftView::from).collect(),
        left: made.left,
        drafted_before: made.drafted_before,
    };
    let options = session.output.repeated_options().clone();
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        for draft in &view.drafts {
            let what = match (draft.approval.is_empty(), draft.entry.is_empty()) {
                (false, _) => format!("measure on {}", draft.entry),
                (true, false) => format!("amends {}", draft.entry),
                (true, true) => "new entry".to_owned(),
            };
            page.heading(&format!("{}  {what}  {}", draft.id(), draft.subject));
            page.field("closes", draft.gaps.join(", "));
            if !draft.proposal.is_empty() {
                let [show, edit] = [
                    format!("comity proposal show {} --document > case.yaml", draft.proposal),
                    format!("comity proposal edit {} -f case.yaml", draft.proposal),
                ];
                page.command("complete", &options.in_command(&show));
                page.command("", &options.in_command(&edit));
            }
            page.command("next", &options.in_command(&draft.next));
        }
        page.finish()
    })?;
    let mut summary = format!("{} drafted", view.drafts.len());
    for (count, what) in [(view.drafted_before, "gaps already have a draft"), (view.left, "gaps are left")] {
        if count > 0 {
            summary.push_str(&format!("; {count} {what}"));
        }
    }
    session.output.note(&summary);
    if view.left > 0 {
        session.output.note(
            "for the gaps that are left, the lists have too little detail or others decide: attach a measure yourself with  comity measure attach, or dismiss \
             the gap",
        );
    }
    if view.drafts.iter().any(|draft| !draft.proposal.is_empty()) {
        session.output.note("a draft says what it lacks: it can be tabled once that is written");
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct DraftsView {
    drafts: Vec<DraftView>,
    /// Gaps that no draft was made for.
    left: u64,
    /// Gaps that have an earlier draft, which is not decided yet.
    drafted_before: u64,
}

#[derive(Debug, Clone, Serialize)]
struct DraftView {
    proposal: String,
    approval: String,
    entry: String,
    subject: String,
    gaps: Vec<String>,
    next: String,
}

impl DraftView {
    fn id(&self) -> &str {
        if self.approval.is_empty() { &self.proposal } else { &self.approval }
    }
}

impl From<GapDraft> for DraftView {
    fn from(draft: GapDraft) -> Self {
        let GapDraft { gaps, subject, entry, what } = draft;
        let (proposal, approval, next) = match what {
            NewDraft::Proposal(proposal) => {
                let amends = entry.as_ref().map(|entry| format!(" --amends {entry}")).unwrap_or_default();
                (proposal.to_string(), String::new(), format!("comity proposal table {proposal}{amends}"))
            }
            NewDraft::Measure(approval) => {
                let id = &approval.id;
                let next = if approval.signatures_needed > 0 {
                    format!("comity approve sign {id}, then another person:  comity approve yes")
                } else {
                    format!("another person:  comity approve yes {id}")
                };
                (String::new(), id.to_string(), next)
            }
        };
        let gaps = gaps.iter().map(ToString::to_string).collect();
        Self { proposal, approval, entry: text_or_empty(entry), subject, gaps, next }
    }
}
