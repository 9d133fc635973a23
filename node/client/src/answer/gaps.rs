//! What official lists have and the agreed list lacks, and the scope that selects it.

use comity_core::canonical::{self, InvalidJson};
use comity_core::scope::Scope;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use tonic::Status;

use crate::connection::Node;
use crate::wire::instant;

#[derive(Debug, Clone)]
pub struct Gaps {
    pub gaps: Vec<v1::Gap>,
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
            gaps.append(&mut answer.gaps);
            last = answer;
        }
        let v1::ListGapsResponse { done, dismissed, idle_rules, next_page_token, .. } = last;
        Ok(done.then_some(Self { gaps, dismissed, idle_rules, next_page_token }))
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
