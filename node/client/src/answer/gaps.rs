//! What official lists have and the agreed list lacks, and the scope that selects it.

use comity_core::approvals::approval::ApprovalId;
use comity_core::list::EntryId;
use comity_core::official::gaps::{GapId, GapKind, MissingDetail, Remedy};
use comity_core::official::scope::{RulePreview, Scope, ScopePreview};
use comity_core::subjects::subject::{Programme, SourceRecord};
use comity_core::values::canonical::{self, InvalidJson};
use comity_core::values::edtf::PartialDate;
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::matching::as_text;
use crate::coded::Coded;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{self, instant};

/// The most versions of the scope that are read.
const SCOPE_VERSIONS_MAX: usize = 1_000_000;

/// Selects gaps. All fields must match, and an empty field matches everything.
#[derive(Debug, Clone, Default)]
pub struct GapFilter {
    pub ids: Vec<GapId>,
    pub kinds: Vec<GapKind>,
    pub members: Vec<MemberId>,
    pub entries: Vec<EntryId>,
    /// Codes of sanctions programmes, of any authority.
    pub programmes: Vec<String>,
    /// A part of the subject's name, in any spelling.
    pub name: String,
}

impl GapFilter {
    /// Narrows it to what can be drafted or replaced without a marking: measures, by default those of this member.
    #[must_use]
    pub fn for_measures(self, own: MemberId) -> Self {
        let members = if self.members.is_empty() { vec![own] } else { self.members };
        Self { kinds: vec![GapKind::MissingMeasure], members, ..self }
    }

    pub(super) fn to_wire(&self) -> v1::GapFilter {
        fn texts(items: &[impl ToString]) -> Vec<String> {
            items.iter().map(ToString::to_string).collect()
        }
        v1::GapFilter {
            ids: texts(&self.ids),
            kinds: texts(&self.kinds),
            members: texts(&self.members),
            entries: texts(&self.entries),
            programmes: self.programmes.clone(),
            name: self.name.clone(),
        }
    }
}

#[derive(Debug, Clone)]
pub struct Gaps {
    pub gaps: Vec<Gap>,
    /// How many more match and were dismissed.
    pub dismissed: u64,
    /// The rules of the scope that match no subject.
    pub idle_rules: Vec<String>,
    /// Empty after the last page.
    pub next_page_token: String,
}

impl Gaps {
    /// All gaps that match. `None` if the node ended its answer before it was done.
    pub async fn all(node: &Node, filter: &GapFilter) -> Result<Option<Self>, CallError> {
        Self::page(node, filter, 0, "").await
    }

    /// Like [`Self::all`], for at most `size` gaps. The token of the first page is empty.
    pub async fn page(node: &Node, filter: &GapFilter, size: u16, token: &str) -> Result<Option<Self>, CallError> {
        let request = v1::ListGapsRequest {
            filter: Some(filter.to_wire()),
            page_size: size.into(),
            page_token: token.to_owned(),
        };
        let mut answers = node.gaps().list_gaps(request).await?.into_inner();
        let (mut gaps, mut last) = (Vec::new(), v1::ListGapsResponse::default());
        while let Some(mut answer) = answers.message().await? {
            for gap in answer.gaps.drain(..) {
                gaps.push(Gap::read(gap)?);
            }
            last = answer;
        }
        let v1::ListGapsResponse { done, dismissed, idle_rules, next_page_token, .. } = last;
        Ok(done.then_some(Self { gaps, dismissed, idle_rules, next_page_token }))
    }
}

#[derive(Debug, Clone)]
pub struct Gap {
    pub id: GapId,
    /// `None` if this version does not know the kind.
    pub kind: Option<GapKind>,
    /// The kind as the node sent it, known or not.
    pub kind_name: String,
    /// The entry that lacks something. `None` if the subject has no entry.
    pub entry: Option<EntryId>,
    /// The name of the subject, or the code of the member.
    pub subject: String,
    /// What is missing. Only a detail that is missing, withdrawn or new has a code.
    pub what: Coded<MissingDetail>,
    /// The official records that show it.
    pub records: Vec<SourceRecord>,
    /// The members whose lists or measures it is about.
    pub members: Vec<MemberId>,
    pub drafted: Option<GapDraftId>,
    pub remedy: Option<Remedy>,
    /// The day on which a list removed or moved the subject, or the later one on which a measure can end.
    pub since: Option<PartialDate>,
    /// What a list has changed, without the record and the measure. Gaps of equal changes have the same. Can be empty.
    pub change: String,
}

impl Gap {
    pub(crate) fn read(gap: v1::Gap) -> Result<Self, CallError> {
        let drafted = match gap.drafted.parse() {
            Ok(proposal) => Some(GapDraftId::Proposal(proposal)),
            Err(_) => wire::parse_optional("drafted", &gap.drafted)?.map(GapDraftId::Approval),
        };
        Ok(Self {
            id: wire::parse("id", &gap.id)?,
            kind: gap.kind.parse().ok(),
            kind_name: gap.kind,
            entry: wire::parse_optional("entry", &gap.entry)?,
            subject: gap.subject,
            what: Coded::read(gap.detail, gap.what),
            records: wire::parse_all("records", &gap.records)?,
            members: wire::parse_all("members", &gap.members)?,
            drafted,
            remedy: gap.remedy.parse().ok(),
            since: wire::parse_optional("since", &gap.since)?,
            change: gap.change,
        })
    }

    /// The id of the proposal or approval that would close it. Empty if there is none.
    pub fn drafted_id(&self) -> String {
        match &self.drafted {
            Some(GapDraftId::Proposal(id)) => id.to_string(),
            Some(GapDraftId::Approval(id)) => id.to_string(),
            None => String::new(),
        }
    }
}

/// The id of a draft that would close a gap and is not decided yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum GapDraftId {
    Proposal(RecordId),
    Approval(ApprovalId),
}

/// A gap that a person dismissed or reopened, as it was at that time.
#[derive(Debug, Clone, Serialize)]
pub struct GapJudgement {
    #[serde(serialize_with = "as_text")]
    pub id: GapId,
    /// `None` if this version does not know the kind.
    #[serde(skip)]
    pub kind: Option<GapKind>,
    /// The kind as the node sent it, known or not.
    #[serde(rename = "kind")]
    pub kind_name: String,
    #[serde(serialize_with = "wire::or_empty")]
    pub entry: Option<EntryId>,
    pub subject: String,
    pub what: String,
    #[serde(rename = "because")]
    pub reason: String,
    pub is_dismissed: bool,
    pub author: SpiffeId,
    pub time: Option<Timestamp>,
}

impl GapJudgement {
    pub async fn dismiss(node: &Node, gap: GapId, reason: &str) -> Result<Self, CallError> {
        Self::read(Self::send(node, (gap, &[]), reason, false).await?)
    }

    pub async fn reopen(node: &Node, gap: GapId, reason: &str) -> Result<Self, CallError> {
        Self::read(Self::send(node, (gap, &[]), reason, true).await?)
    }

    /// Dismisses up to 1,000 gaps with one reason: all of them, or none.
    pub async fn dismiss_all(node: &Node, gaps: &[GapId], reason: &str) -> Result<(), CallError> {
        if let Some((first, more)) = gaps.split_first() {
            Self::send(node, (*first, more), reason, false).await?;
        }
        Ok(())
    }

    /// All dismissed gaps, newest first.
    pub async fn dismissed(node: &Node) -> Result<Vec<Self>, CallError> {
        let answer = node.gaps().list_dismissed_gaps(v1::ListDismissedGapsRequest::default()).await?;
        answer.into_inner().dismissed.into_iter().map(Self::read).collect()
    }

    async fn send(
        node: &Node,
        (gap, more): (GapId, &[GapId]),
        reason: &str,
        reopen: bool,
    ) -> Result<v1::GapJudgement, CallError> {
        let request = v1::DismissGapRequest {
            id: gap.to_string(),
            more_ids: more.iter().map(ToString::to_string).collect(),
            because: reason.to_owned(),
            reopen,
            request_id: node.request_id(),
        };
        Ok(node.gaps().dismiss_gap(request).await?.into_inner())
    }

    fn read(judgement: v1::GapJudgement) -> Result<Self, CallError> {
        Ok(Self {
            id: wire::parse("id", &judgement.id)?,
            kind: judgement.kind.parse().ok(),
            kind_name: judgement.kind,
            entry: wire::parse_optional("entry", &judgement.entry)?,
            subject: judgement.subject,
            what: judgement.what,
            reason: judgement.because,
            is_dismissed: judgement.is_dismissed,
            author: wire::parse("author", &judgement.author)?,
            time: instant(judgement.time.as_ref()),
        })
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct ScopeVersion {
    /// 0 if no scope was ever applied.
    pub version: u64,
    #[serde(serialize_with = "wire::or_empty")]
    pub author: Option<SpiffeId>,
    pub time: Option<Timestamp>,
    #[serde(skip)]
    bytes: Vec<u8>,
}

impl ScopeVersion {
    /// The version with this number, or the one in force for 0.
    pub async fn get(node: &Node, version: u64) -> Result<Self, CallError> {
        Self::read(node.gaps().get_scope(v1::GetScopeRequest { version, ..Default::default() }).await?.into_inner())
    }

    /// The rules from which a change starts, and their version. A rule about a reused id is left out, because in a new
    /// version it would apply to the wrong subject.
    pub async fn to_change(node: &Node) -> Result<(Scope, u64), CallError> {
        let request = v1::GetScopeRequest { effective: true, ..Default::default() };
        let v1::ScopeVersion { version, effective_document, .. } = node.gaps().get_scope(request).await?.into_inner();
        if version == 0 {
            return Ok((Scope::default(), 0));
        }
        let invalid = |_| CallError::InvalidAnswer { field: "effective_document" };
        Ok((canonical::from_slice(&effective_document).map_err(invalid)?, version))
    }

    /// Each programme that a record or a rule names, with the number of its subjects.
    pub async fn programmes(node: &Node) -> Result<Vec<(Programme, u64)>, CallError> {
        let found = node.gaps().get_scope(v1::GetScopeRequest { programmes: true, ..Default::default() }).await?;
        let read = |v1::ScopeProgramme { authority, code, subjects }| (Programme { authority, code }, subjects);
        Ok(found.into_inner().programmes.into_iter().map(read).collect())
    }

    /// Counts what a scope would bring in, or else the one in force.
    pub async fn preview(node: &Node, scope: Option<&Scope>) -> Result<ScopePreview, CallError> {
        let candidate = scope.map(canonical::to_vec).unwrap_or_default();
        let answer =
            node.gaps().get_scope(v1::GetScopeRequest { preview: true, candidate, ..Default::default() }).await?;
        let rule = |v1::ScopeRulePreview { rule, subjects, only_by_this_rule, examples, is_too_broad }| RulePreview {
            rule,
            subjects,
            only_by_this_rule,
            examples,
            is_too_broad,
        };
        let v1::ScopePreview { rules, in_scope, excluded, added, removed } =
            answer.into_inner().preview.ok_or(CallError::InvalidAnswer { field: "preview" })?;
        Ok(ScopePreview { rules: rules.into_iter().map(rule).collect(), in_scope, excluded, added, removed })
    }

    /// Replaces the scope. The node refuses if `replaces` is not the version in force.
    pub async fn apply(node: &Node, scope: &Scope, replaces: u64) -> Result<Self, CallError> {
        let request =
            v1::ApplyScopeRequest { document: canonical::to_vec(scope), replaces, request_id: node.request_id() };
        Self::read(node.gaps().apply_scope(request).await?.into_inner())
    }

    /// All versions, newest first, without their rules.
    pub async fn history(node: &Node) -> Result<Vec<Self>, CallError> {
        let page = |page_size, page_token| async move {
            let request = v1::ListScopeVersionsRequest { page_size, page_token, before: 0 };
            let page = node.gaps().list_scope_versions(request).await?.into_inner();
            Ok((page.versions, page.next_page_token))
        };
        collect(SCOPE_VERSIONS_MAX, page).await?.0.into_iter().map(Self::read).collect()
    }

    /// The rules. Version 0 has none.
    pub fn scope(&self) -> Result<Scope, InvalidJson> {
        if self.version == 0 { Ok(Scope::default()) } else { canonical::from_slice(&self.bytes) }
    }

    fn read(found: v1::ScopeVersion) -> Result<Self, CallError> {
        let author = wire::parse_optional("author", &found.author)?;
        Ok(Self { version: found.version, author, time: instant(found.time.as_ref()), bytes: found.document })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gap() -> v1::Gap {
        v1::Gap { id: "G-8K3M9QXT".to_owned(), ..Default::default() }
    }

    #[test]
    fn a_kind_keeps_its_name_even_if_it_is_unknown() {
        for (name, kind) in [("missing_entry", Some(GapKind::MissingEntry)), ("newer_kind", None)] {
            let gap = Gap::read(v1::Gap { kind: name.to_owned(), ..gap() }).unwrap();
            assert_eq!((gap.kind, gap.kind_name.as_str()), (kind, name));
        }
    }

    #[test]
    fn the_id_of_a_draft_shows_whether_it_is_an_approval() {
        for (id, drafted) in [
            ("", None),
            ("A-7K3M9QXT", Some(GapDraftId::Approval("A-7K3M9QXT".parse().unwrap()))),
            ("AU-P-8K3M9QXT2V4N6R7W", Some(GapDraftId::Proposal("AU-P-8K3M9QXT2V4N6R7W".parse().unwrap()))),
        ] {
            let gap = Gap::read(v1::Gap { drafted: id.to_owned(), ..gap() }).unwrap();
            assert_eq!(gap.drafted, drafted);
            assert_eq!(gap.drafted_id(), id);
        }
    }

    #[test]
    fn an_unreadable_id_is_an_invalid_answer() {
        let read = Gap::read(v1::Gap { entry: "../x".to_owned(), ..gap() });
        assert_eq!(read.unwrap_err(), CallError::InvalidAnswer { field: "entry" });
    }
}
