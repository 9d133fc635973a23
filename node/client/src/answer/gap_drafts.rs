//! Drafts that close gaps.

use comity_core::RecordId;
use comity_core::approvals::approval::ApprovalId;
use comity_core::list::EntryId;
use comity_core::official::gaps::{GapId, GivenParts, MissingParts};
use comity_core::records::marking::Marking;
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::canonical;
use comity_core::values::edtf::PartialDate;
use comity_proto::v1;

use super::approval::Approval;
use super::gaps::GapFilter;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire;

/// The result of drafting what closes gaps.
#[derive(Debug, Clone, Default)]
pub struct GapDrafts {
    pub drafts: Vec<GapDraft>,
    /// The approvals of the measures in `drafts`.
    pub approvals: Vec<Approval>,
    /// The sets that end the measures which are replaced.
    pub endings: Vec<Approval>,
    /// The entries on which a measure cannot be replaced without a person.
    pub ambiguous: Vec<EntryId>,
    /// How many gaps got no draft, including `more` and the incomplete measures.
    pub left: u64,
    /// How many gaps are beyond the limit of one call.
    pub more: u64,
    /// How many gaps have an earlier draft that is not decided yet.
    pub drafted_before: u64,
    /// May be more than `incomplete` names.
    pub incomplete_count: u64,
    pub incomplete: Vec<IncompleteMeasure>,
}

/// A proposal or a measure that the node has just drafted to close gaps.
#[derive(Debug, Clone)]
pub struct GapDraft {
    /// The gaps that it closes.
    pub gaps: Vec<GapId>,
    pub subject: String,
    /// The entry that it changes. `None` if the subject has no entry.
    pub entry: Option<EntryId>,
    pub what: NewDraft,
}

#[derive(Debug, Clone)]
pub enum NewDraft {
    Proposal(RecordId),
    /// A measure of this member, which waits for approval.
    Measure(DraftedMeasure),
}

#[derive(Debug, Clone)]
pub struct DraftedMeasure {
    pub approval: ApprovalId,
    pub legal_act: String,
    pub from: Option<PartialDate>,
    pub is_from_typed: bool,
}

/// A measure that was not drafted, because neither its list nor the person gives all parts.
#[derive(Debug, Clone)]
pub struct IncompleteMeasure {
    pub gap: GapId,
    pub subject: String,
    pub entry: EntryId,
    /// The record that it would be based on.
    pub record: SourceRecord,
    /// The codes of that record's programmes.
    pub programmes: Vec<String>,
    pub missing: MissingParts,
}

impl GapDrafts {
    /// Drafts proposals with this marking, and requests an approval for each of this member's measures. Nothing is drafted twice.
    pub async fn create(node: &Node, filter: &GapFilter, marking: &Marking) -> Result<Self, CallError> {
        Self::send(node, filter, canonical::to_vec(marking), None, false).await
    }

    /// Like [`Self::create`], with one approval for all measures. Without a marking, only they are drafted.
    /// With `replaces`, the measures that exist are corrected instead.
    pub async fn create_together(
        node: &Node,
        filter: &GapFilter,
        marking: Option<&Marking>,
        given: &GivenParts,
        replaces: bool,
    ) -> Result<Self, CallError> {
        let together = v1::DraftTogether {
            marking: marking.map(canonical::to_vec).unwrap_or_default(),
            legal_act: given.legal_act.clone().unwrap_or_default(),
            from: wire::text_or_empty(given.from),
            imposes: given.imposes.iter().map(ToString::to_string).collect(),
            overwrite: given.overwrite,
        };
        Self::send(node, filter, Vec::new(), Some(together), replaces).await
    }

    /// Adds the result of the call that was made for `more`.
    pub fn add(&mut self, next: Self) {
        self.drafts.extend(next.drafts);
        self.approvals.extend(next.approvals);
        self.endings.extend(next.endings);
        self.ambiguous = next.ambiguous;
        // `drafted_before` stays: the next call counts the drafts of this one, too.
        (self.left, self.more) = (next.left, next.more);
        (self.incomplete_count, self.incomplete) = (next.incomplete_count, next.incomplete);
    }

    async fn send(
        node: &Node,
        filter: &GapFilter,
        marking: Vec<u8>,
        parts: Option<v1::DraftTogether>,
        replaces: bool,
    ) -> Result<Self, CallError> {
        let (together, replace) = if replaces { (None, parts) } else { (parts, None) };
        let request_id = node.request_id();
        let request = v1::DraftGapsRequest { filter: Some(filter.to_wire()), marking, request_id, together, replace };
        Self::read(node.gaps().draft_gaps(request).await?.into_inner())
    }

    fn read(answer: v1::DraftGapsResponse) -> Result<Self, CallError> {
        let v1::DraftGapsResponse {
            drafts,
            left,
            drafted_before,
            more,
            incomplete_count,
            incomplete,
            approval,
            ending,
            ambiguous,
        } = answer;
        let incomplete = incomplete.into_iter().map(IncompleteMeasure::read).collect::<Result<_, _>>()?;
        let mut made = Self { left, more, drafted_before, incomplete_count, incomplete, ..Self::default() };
        made.approvals.extend(approval.map(Approval::try_from).transpose()?);
        made.endings.extend(ending.map(Approval::try_from).transpose()?);
        made.ambiguous = wire::parse_all("ambiguous", &ambiguous)?;
        for draft in drafts {
            made.approvals.extend(draft.approval.map(Approval::try_from).transpose()?);
            let what = match made.approvals.last() {
                // Its own approval, or that of all measures.
                Some(approval) if draft.proposal.is_empty() => NewDraft::Measure(DraftedMeasure {
                    approval: approval.id.clone(),
                    legal_act: draft.legal_act,
                    is_from_typed: draft.from_is_typed,
                    from: wire::parse_optional("from", &draft.from)?,
                }),
                _ => NewDraft::Proposal(wire::parse("proposal", &draft.proposal)?),
            };
            let (gaps, entry) = (wire::parse_all("gaps", &draft.gaps)?, wire::parse_optional("entry", &draft.entry)?);
            made.drafts.push(GapDraft { gaps, subject: draft.subject, entry, what });
        }
        Ok(made)
    }
}

impl IncompleteMeasure {
    fn read(it: v1::IncompleteMeasure) -> Result<Self, CallError> {
        Ok(Self {
            gap: wire::parse("incomplete.gap", &it.gap)?,
            subject: it.subject,
            entry: wire::parse("incomplete.entry", &it.entry)?,
            record: wire::parse("incomplete.record", &it.record)?,
            programmes: it.programmes,
            missing: MissingParts { legal_act: it.lacks_legal_act, from: it.lacks_from, imposes: it.lacks_imposes },
        })
    }
}
