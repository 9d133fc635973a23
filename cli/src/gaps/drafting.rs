//! `comity gaps --apply drafts`.

use comity_client::answer::GapDraft;
use comity_core::canonical;
use comity_core::marking::Marking;
use comity_proto::v1;
use serde::Serialize;

use super::options::FilterOptions;
use crate::failure::Failure;
use crate::page::Page;
use crate::refusal::Asked;
use crate::session::Session;

pub(super) async fn run(filter: &FilterOptions, marking: &Marking, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node_for_long().await?;
    let asked = Asked::about("drafts", "comity gaps");
    let request = v1::DraftGapsRequest {
        filter: Some(filter.to_proto()),
        marking: canonical::to_vec(marking),
        ..Default::default()
    };
    let made = node.gaps().draft_gaps(request).await.map_err(|s| asked.refused(s))?.into_inner();
    let view = DraftsView {
        drafts: made.drafts.into_iter().map(GapDraft::from).map(DraftView::from).collect(),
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
            page.field("mends", draft.gaps.join(", "));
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
    let mut said = format!("{} drafted", view.drafts.len());
    for (count, what) in [(view.drafted_before, "gaps were drafted for before"), (view.left, "gaps are left")] {
        if count > 0 {
            said.push_str(&format!("; {count} {what}"));
        }
    }
    session.output.note(&said);
    if view.left > 0 {
        session.output.note(
            "left is what no list says enough of, or what others decide: attach a measure yourself with  comity measure attach, or dismiss \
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
        let GapDraft { gaps, subject, entry, proposal, approval } = draft;
        let (approval, must_sign) = approval.map(|a| (a.id, a.signatures_needed > 0)).unwrap_or_default();
        let next = match (approval.as_str(), entry.as_str()) {
            ("", "") => format!("comity proposal table {proposal}"),
            ("", entry) => format!("comity proposal table {proposal} --amends {entry}"),
            (approval, _) if must_sign => {
                format!("comity approve sign {approval}, then another person:  comity approve yes")
            }
            (approval, _) => format!("another person:  comity approve yes {approval}"),
        };
        Self { proposal, approval, entry, subject, gaps, next }
    }
}
