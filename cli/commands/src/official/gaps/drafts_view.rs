//! Shows what was drafted for gaps, and the measures that lack a part.

use std::collections::BTreeMap;

use comity_client::answer::{Approval, GapDraft, GapDrafts, IncompleteMeasure, NewDraft};
use comity_client::wire::text_or_empty;
use comity_core::approvals::approval::ApprovalId;
use comity_offline::hints::RepeatedOptions;
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use super::incomplete;

/// The rows of each table; `-o json` has all.
const ROWS_SHOWN: usize = 100;

#[derive(Debug, Clone, Serialize)]
pub(super) struct DraftsView {
    drafts: Vec<DraftView>,
    /// Gaps that no draft was made for.
    left: u64,
    /// Gaps that have an earlier draft, which is not decided yet.
    drafted_before: u64,
    /// Each approval in `drafts`, once, and then the sets that end replaced measures.
    approvals: Vec<String>,
    #[serde(skip)]
    next_for_endings: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ambiguous: Vec<String>,
    /// Measures that were not drafted. They count in `left`.
    incomplete: Vec<IncompleteView>,
}

#[derive(Debug, Clone, Serialize)]
struct DraftView {
    proposal: String,
    approval: String,
    entry: String,
    subject: String,
    gaps: Vec<String>,
    next: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    legal_act: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    from: String,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    from_is_typed: bool,
}

#[derive(Debug, Clone, Serialize)]
struct IncompleteView {
    subject: String,
    entry: String,
    gap: String,
    record: String,
    programmes: Vec<String>,
    missing: Vec<&'static str>,
}

impl DraftsView {
    pub(super) fn of(made: &GapDrafts) -> Self {
        let next = made.approvals.iter().map(|approval| (&approval.id, next_for(approval))).collect();
        Self {
            drafts: made.drafts.iter().map(|draft| DraftView::of(draft, &next)).collect(),
            left: made.left,
            drafted_before: made.drafted_before,
            next_for_endings: made.endings.iter().map(next_for).collect(),
            ambiguous: made.ambiguous.iter().map(ToString::to_string).collect(),
            approvals: made.approvals.iter().chain(&made.endings).map(|approval| approval.id.to_string()).collect(),
            incomplete: made.incomplete.iter().map(IncompleteView::of).collect(),
        }
    }

    /// Each draft with its commands.
    pub(super) fn each_in_full(&self, style: &Style, options: &RepeatedOptions) -> String {
        let mut page = Page::new(style);
        self.drafts.iter().for_each(|draft| draft.on(&mut page, options));
        paragraphs([page.finish(), self.incomplete_table(style)])
    }

    /// A table of the proposals and one of the measures, unless there is only one draft.
    pub(super) fn in_short(&self, style: &Style, options: &RepeatedOptions) -> String {
        if self.drafts.len() == 1 && self.next_for_endings.is_empty() {
            return self.each_in_full(style, options);
        }
        let (proposals, measures): (Vec<_>, Vec<_>) = self.drafts.iter().partition(|draft| draft.approval.is_empty());
        let mut next = measures.iter().map(|draft| draft.next.as_str()).collect::<Vec<_>>();
        next.dedup();
        if !proposals.is_empty() {
            next.push("comity proposal export drafts.xlsx");
        }
        let mut next: Vec<String> =
            next.into_iter().map(|next| format!("next:  {}", options.in_command(next))).collect();
        next.extend(
            self.next_for_endings
                .iter()
                .map(|it| format!("then, to end the wrong measures:  {}", options.in_command(it))),
        );
        let proposal = |it: &&DraftView| vec![it.subject.clone(), it.proposal.clone(), it.what()];
        let measure = |it: &&DraftView| vec![it.subject.clone(), it.entry.clone(), it.date(), it.legal_act.clone()];
        paragraphs([
            first_rows(style, &["NAME", "PROPOSAL", "WHAT"], &proposals, proposal),
            first_rows(style, &["NAME", "ENTRY", "FROM", "LEGAL ACT"], &measures, measure),
            self.incomplete_table(style),
            next.join("\n"),
        ])
    }

    fn incomplete_table(&self, style: &Style) -> String {
        first_rows(style, &["NAME", "ENTRY", "PROGRAMME", "NOT DRAFTED, LACKS"], &self.incomplete, |it| {
            let missing = it.missing.join(", ").replace("legal_act", "legal act").replace("from", "date");
            vec![
                it.subject.clone(),
                it.entry.clone(),
                it.programmes.join(", "),
                missing.replace("imposes", "what it imposes"),
            ]
        })
    }
}

impl DraftView {
    fn of(draft: &GapDraft, next_for: &BTreeMap<&ApprovalId, String>) -> Self {
        let GapDraft { gaps, subject, entry, what } = draft;
        let (proposal, measure, next) = match what {
            NewDraft::Proposal(proposal) => {
                let amends = entry.as_ref().map(|entry| format!(" --amends {entry}")).unwrap_or_default();
                (Some(proposal), None, format!("comity proposal table {proposal}{amends}"))
            }
            NewDraft::Measure(measure) => (None, Some(measure), text_or_empty(next_for.get(&measure.approval))),
        };
        Self {
            proposal: text_or_empty(proposal),
            approval: text_or_empty(measure.map(|measure| &measure.approval)),
            entry: text_or_empty(entry.as_ref()),
            subject: subject.clone(),
            gaps: gaps.iter().map(ToString::to_string).collect(),
            next,
            from_is_typed: measure.is_some_and(|measure| measure.is_from_typed),
            legal_act: text_or_empty(measure.map(|measure| &measure.legal_act)),
            from: text_or_empty(measure.and_then(|measure| measure.from)),
        }
    }

    fn date(&self) -> String {
        format!("{}{}", self.from, if self.from_is_typed { " (typed)" } else { "" })
    }

    fn what(&self) -> String {
        match (self.approval.is_empty(), self.entry.is_empty()) {
            (false, _) => format!("measure on {}", self.entry),
            (true, false) => format!("amends {}", self.entry),
            (true, true) => "new entry".to_owned(),
        }
    }

    fn on(&self, page: &mut Page, options: &RepeatedOptions) {
        let id = if self.approval.is_empty() { &self.proposal } else { &self.approval };
        page.heading(&format!("{id}  {}  {}", self.what(), self.subject));
        page.field("drafted for", self.gaps.join(", "));
        if !self.legal_act.is_empty() {
            page.field("legal act", format!("{}; from {}", self.legal_act, self.date()));
        }
        if !self.proposal.is_empty() {
            page.command("complete", &options.in_command(&format!("comity proposal show {id} --document > case.yaml")));
            page.command("", &options.in_command(&format!("comity proposal edit {id} -f case.yaml")));
        }
        page.command("next", &options.in_command(&self.next));
    }
}

impl IncompleteView {
    fn of(measure: &IncompleteMeasure) -> Self {
        Self {
            subject: measure.subject.clone(),
            entry: measure.entry.to_string(),
            gap: measure.gap.to_string(),
            record: measure.record.to_string(),
            programmes: measure.programmes.clone(),
            missing: incomplete::parts(measure.missing),
        }
    }
}

fn next_for(approval: &Approval) -> String {
    let id = &approval.id;
    if approval.signatures_needed > 0 {
        format!("comity approve sign {id}, then another person:  comity approve show {id}")
    } else {
        format!("another person:  comity approve show {id}")
    }
}

/// A table of the first items; empty if there are none.
fn first_rows<T>(style: &Style, headings: &[&str], items: &[T], row: impl Fn(&T) -> Vec<String>) -> String {
    if items.is_empty() {
        return String::new();
    }
    let shown = table(style, headings, items.iter().take(ROWS_SHOWN).map(row).collect());
    match items.len().saturating_sub(ROWS_SHOWN) {
        0 => shown,
        more => format!("{}\nand {more} more", shown.trim_end()),
    }
}

fn paragraphs<const N: usize>(texts: [String; N]) -> String {
    texts.iter().map(|text| text.trim_end()).filter(|text| !text.is_empty()).collect::<Vec<_>>().join("\n\n")
}
