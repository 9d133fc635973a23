//! People's decisions on whether two records are the same subject.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::same_subject::Decision;
use comity_core::subject::SourceRecord;
use comity_core::{SpiffeId, Timestamp, Violations, canonical};
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::judgements::{check_because, judgement, parse_judgement};

pub(super) const KIND: &str = "match";

/// A decision, and who made it.
#[derive(Debug, Clone)]
pub struct MatchDecided {
    pub decision: Decision,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// The stored form of a decision.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredDecision {
    a: SourceRecord,
    b: SourceRecord,
    is_same: bool,
    because: String,
}

impl OfficialLists {
    /// Stores a person's decision on whether two records are the same subject.
    ///
    /// # Errors
    /// They are one record, there is no such record, or the reason is missing.
    #[boxed]
    pub async fn decide_match(&self, author: &SpiffeId, decision: Decision) -> Result<MatchDecided, AppError> {
        let mut violations = Violations::default();
        if decision.a == decision.b {
            violations.push("b", "is the same record as the other: name two");
        }
        check_because(&decision.because, &mut violations);
        for (field, record) in [("a", &decision.a), ("b", &decision.b)] {
            if !self.has_record(record).await? {
                violations.push(field, format!("{record}: no imported list has this record"));
            }
        }
        violations.into_result()?;
        let Decision { a, b, is_same, because } = decision;
        let (a, b) = if a < b { (a, b) } else { (b, a) };
        let kept = StoredDecision { a, b, is_same, because };
        let judgement = judgement(KIND, format!("{}={}", kept.a, kept.b), canonical::to_vec(&kept), author);
        let at = judgement.at;
        self.store.judgements().add(vec![judgement], None).await?;
        let StoredDecision { a, b, is_same, because } = kept;
        Ok(MatchDecided { decision: Decision { a, b, is_same, because }, author: author.clone(), at })
    }

    async fn has_record(&self, record: &SourceRecord) -> Result<bool, AppError> {
        if let Some(entry) = record.entry() {
            return Ok(self.consensus.read(|list| list.entry(&entry).is_some()));
        }
        let found = self.store.official_lists().designation(record).await;
        Ok(found.map_err(InternalError::Store)?.is_some())
    }

    /// The decisions in force, oldest first. A decision no longer applies once a list has reused the record's id for
    /// somebody else.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn match_decisions(&self) -> Result<Vec<MatchDecided>, AppError> {
        let found = self.store.judgements().in_force(KIND).await.map_err(InternalError::Store)?;
        let newest = self.newest_snapshots().await?;
        let mut decided = Vec::with_capacity(found.len());
        for judgement in found {
            let StoredDecision { a, b, is_same, because } = parse_judgement(&judgement)?;
            let at = judgement.at;
            if !self.is_id_reused(&a, at, &newest).await? && !self.is_id_reused(&b, at, &newest).await? {
                let decision = Decision { a, b, is_same, because };
                decided.push(MatchDecided { decision, author: judgement.author, at });
            }
        }
        Ok(decided)
    }
}
