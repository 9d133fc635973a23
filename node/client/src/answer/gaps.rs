//! What official lists have and the agreed list lacks, and the scope that selects it.

use comity_core::canonical::{self, InvalidJson};
use comity_core::gaps::GapKind;
use comity_core::scope::Scope;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use tonic::Status;

use super::approval::Approval;
use crate::connection::Node;
use crate::wire::instant;

#[derive(Debug, Clone)]
pub struct Gaps {
    pub gaps: Vec<Gap>,
    /// How many more match and were dismissed.
    pub dismissed: u64,
    /// The rules of the scope that match no subject.
    pub idle_rules: Vec<String>,
    pub next_page_token: String,
}

impl Gaps {
    /// `None` if the node ended its answer before it was done.
    pub async fn get(node: &Node, request: v1::ListGapsRequest) -> Result<Option<Self>, Status> {
        let mut answers = node.gaps().list_gaps(request).await?.into_inner();
        let (mut gaps, mut last) = (Vec::new(), v1::ListGapsResponse::default());
        while let Some(mut answer) = answers.message().await? {
            gaps.extend(answer.gaps.drain(..).map(Gap::from));
            last = answer;
        }
        let v1::ListGapsResponse { done, dismissed, idle_rules, next_page_token, .. } = last;
        Ok(done.then_some(Self { gaps, dismissed, idle_rules, next_page_token }))
    }
}

#[derive(Debug, Clone)]
pub struct Gap {
    pub id: String,
    /// `None` if this version does not know the kind.
    pub kind: Option<GapKind>,
    /// The kind as the node sent it, known or not.
    pub kind_name: String,
    /// The entry that lacks something. Empty if the subject has no entry.
    pub entry: String,
    /// The name of the subject, or the code of the member.
    pub subject: String,
    /// A description of what is missing.
    pub what: String,
    /// The official records that show it, such as `us-ofac-sdn:9352`.
    pub records: Vec<String>,
    /// The members whose lists or measures it is about.
    pub members: Vec<String>,
    pub drafted: Option<Drafted>,
}

impl Gap {
    /// The id of the proposal or approval that would close it. Empty if there is none.
    pub fn drafted_id(&self) -> &str {
        match &self.drafted {
            Some(Drafted::Proposal(id) | Drafted::Approval(id)) => id,
            None => "",
        }
    }
}

impl From<v1::Gap> for Gap {
    fn from(gap: v1::Gap) -> Self {
        let v1::Gap { id, kind: kind_name, entry, subject, what, records, members, drafted } = gap;
        let kind = kind_name.parse().ok();
        Self { id, kind, kind_name, entry, subject, what, records, members, drafted: Drafted::from_id(drafted) }
    }
}

/// The id of a draft that would close a gap and is not decided yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Drafted {
    Proposal(String),
    Approval(String),
}

impl Drafted {
    fn from_id(id: String) -> Option<Self> {
        if id.is_empty() {
            None
        } else if id.starts_with("A-") {
            Some(Self::Approval(id))
        } else {
            Some(Self::Proposal(id))
        }
    }
}

/// A proposal or an approval that the node has just drafted to close gaps.
#[derive(Debug, Clone)]
pub struct GapDraft {
    /// The ids of the gaps that it closes.
    pub gaps: Vec<String>,
    pub subject: String,
    /// The entry that it changes. Empty if the subject has no entry.
    pub entry: String,
    /// The id of the proposal. Empty if an approval was made instead.
    pub proposal: String,
    pub approval: Option<Approval>,
}

impl From<v1::GapDraft> for GapDraft {
    fn from(draft: v1::GapDraft) -> Self {
        let v1::GapDraft { gaps, subject, entry, proposal, approval } = draft;
        Self { gaps, subject, entry, proposal, approval: approval.map(Approval::from) }
    }
}

/// A gap that a person dismissed or opened again.
#[derive(Debug, Clone, Serialize)]
pub struct GapJudgement {
    pub id: String,
    pub kind: String,
    pub entry: String,
    pub subject: String,
    pub what: String,
    pub because: String,
    pub is_dismissed: bool,
    pub author: String,
    pub time: Option<Timestamp>,
}

impl From<v1::GapJudgement> for GapJudgement {
    fn from(judged: v1::GapJudgement) -> Self {
        Self {
            time: instant(judged.time.as_ref()),
            id: judged.id,
            kind: judged.kind,
            entry: judged.entry,
            subject: judged.subject,
            what: judged.what,
            because: judged.because,
            is_dismissed: judged.is_dismissed,
            author: judged.author,
        }
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct ScopeVersion {
    /// 0 if no scope was ever applied.
    pub version: u64,
    pub author: String,
    pub time: Option<Timestamp>,
    #[serde(skip)]
    bytes: Vec<u8>,
}

impl ScopeVersion {
    /// The rules. Version 0 has none.
    pub fn scope(&self) -> Result<Scope, InvalidJson> {
        if self.version == 0 { Ok(Scope::default()) } else { canonical::from_slice(&self.bytes) }
    }
}

impl From<v1::ScopeVersion> for ScopeVersion {
    fn from(found: v1::ScopeVersion) -> Self {
        Self { version: found.version, time: instant(found.time.as_ref()), author: found.author, bytes: found.document }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kind_keeps_its_name_even_if_it_is_unknown() {
        for (name, kind) in [("missing_entry", Some(GapKind::MissingEntry)), ("newer_kind", None)] {
            let gap = Gap::from(v1::Gap { kind: name.to_owned(), ..Default::default() });
            assert_eq!((gap.kind, gap.kind_name.as_str()), (kind, name));
        }
    }

    #[test]
    fn the_id_of_a_draft_shows_whether_it_is_an_approval() {
        for (id, drafted) in [
            ("", None),
            ("A-7K3M9QXT", Some(Drafted::Approval("A-7K3M9QXT".to_owned()))),
            ("AU-P-7K3M9QXT", Some(Drafted::Proposal("AU-P-7K3M9QXT".to_owned()))),
        ] {
            let gap = Gap::from(v1::Gap { drafted: id.to_owned(), ..Default::default() });
            assert_eq!(gap.drafted, drafted);
            assert_eq!(gap.drafted_id(), id);
        }
    }
}
