//! People's decisions on whether two records are the same subject.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::same_subject::{Candidate, Decision, Group, NameSearch};
use comity_core::scope::{Scope, Standing};
use comity_core::subject::SourceRecord;
use comity_core::{SpiffeId, Timestamp, Violations, canonical};
use comity_store::judgements::{Judgement, JudgementError};
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::official_lists::OfficialLists;

pub(super) const KIND: &str = "match";
/// The most candidates of one answer.
const CANDIDATES_MAX: usize = 1_000;

/// A decision, and who made it.
#[derive(Debug, Clone)]
pub struct MatchDecided {
    pub decision: Decision,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// Two subjects that may be the same, with their names.
#[derive(Debug, Clone)]
pub struct NamedCandidate {
    /// A record of each, and the evidence for a match.
    pub candidate: Candidate,
    /// The names of the two subjects.
    pub names: [String; 2],
}

/// A subject with all its records.
#[derive(Debug, Clone)]
pub struct MatchedSubject {
    /// Its records, and what joins them.
    pub group: Group,
    /// Why it concerns the coalition, or does not.
    pub because: Option<String>,
    /// Whether it concerns the coalition.
    pub is_in_scope: bool,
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
    /// Pairs of subjects that may be the same, the likeliest first. Without `all`, only pairs of which one subject is
    /// in the scope or on the agreed list.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn match_candidates(&self, all: bool, limit: usize) -> Result<Vec<NamedCandidate>, AppError> {
        let subjects = self.subjects().await?;
        let look = tokio::task::spawn_blocking(move || {
            let standing = subjects.scope.apply(&subjects.groups);
            let matters = |group: &Group| {
                let first = group.records().next().and_then(|record| subjects.groups.position(record));
                let in_scope = first.and_then(|at| standing.get(at)).is_some_and(Standing::is_in_scope);
                all || in_scope || group.entry().is_some()
            };
            let found = subjects.groups.candidates(matters, limit.min(CANDIDATES_MAX));
            let name = |record: &SourceRecord| {
                let group = subjects.groups.of(record);
                group.map(|group| group.name().to_owned()).unwrap_or_default()
            };
            let named = |candidate: Candidate| {
                let names = [name(&candidate.a), name(&candidate.b)];
                NamedCandidate { candidate, names }
            };
            found.into_iter().map(named).collect()
        });
        look.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    /// The subjects that match a name search, in no order.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn search_subjects(&self, sought: NameSearch) -> Result<Vec<MatchedSubject>, AppError> {
        let subjects = self.subjects().await?;
        let look = tokio::task::spawn_blocking(move || {
            let standing = subjects.scope.apply(&subjects.groups);
            let found = subjects.groups.all().iter().zip(&standing).filter(|(group, _)| group.matches_search(&sought));
            found.map(|(group, standing)| MatchedSubject::new(group, Some(standing))).collect()
        });
        look.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    /// The subject of a record.
    ///
    /// # Errors
    /// No list has the record.
    #[boxed]
    pub async fn matched_subject(&self, record: &SourceRecord) -> Result<MatchedSubject, AppError> {
        let subjects = self.subjects().await?;
        let at = subjects.groups.position(record).ok_or(AppError::NotFound("record in an imported list"))?;
        let group = subjects.groups.all().get(at).ok_or(AppError::NotFound("record in an imported list"))?;
        Ok(MatchedSubject::new(group, subjects.scope.apply(&subjects.groups).get(at)))
    }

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

impl MatchedSubject {
    fn new(group: &Group, standing: Option<&Standing<'_>>) -> Self {
        let (is_in_scope, because) = match standing {
            Some(Standing::Included(rule)) => (true, Some(rule.because.clone())),
            Some(Standing::Excluded(rule)) => (false, Some(rule.because.clone())),
            Some(Standing::Outside) | None => (false, None),
        };
        Self { group: group.clone(), because, is_in_scope }
    }
}

/// A new judgement with the current time.
pub(crate) fn judgement(kind: &'static str, matter: String, document: Vec<u8>, author: &SpiffeId) -> Judgement {
    Judgement { position: 0, kind, matter, document, author: author.clone(), at: fresh::now() }
}

/// Parses a judgement's document.
pub(crate) fn parse_judgement<T: serde::de::DeserializeOwned>(judgement: &Judgement) -> Result<T, InternalError> {
    canonical::from_slice(&judgement.document)
        .map_err(|error| InternalError::Corrupt { what: "judgement", problem: error.to_string() })
}

/// Checks the reason that every decision about lists needs.
pub(crate) fn check_because(because: &str, violations: &mut Violations) {
    let chars = because.chars().count();
    if because.trim().is_empty() || chars > Scope::BECAUSE_MAX_CHARS {
        let problem = format!("expected the reason, in 1 to {} characters", Scope::BECAUSE_MAX_CHARS);
        violations.push("because", problem);
    }
}

impl From<JudgementError> for AppError {
    fn from(error: JudgementError) -> Self {
        let problem = error.to_string();
        match error {
            JudgementError::Conflict => Self::Conflict {
                reason: "VERSION_CHANGED",
                problem: format!("{problem}: see how it stands now, then try again"),
            },
            JudgementError::TooMany => Self::Exhausted { reason: "TOO_MANY", problem },
            JudgementError::Store(error) => InternalError::Store(error).into(),
        }
    }
}
