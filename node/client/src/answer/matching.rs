//! Which records of official lists are one subject.

use std::fmt::Display;

use comity_core::SpiffeId;
use comity_core::list::EntryId;
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::edtf::PartialDate;
use comity_proto::v1;
use jiff::Timestamp;
use serde::{Serialize, Serializer};

use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{self, instant, states};

/// All records that are one subject.
#[derive(Debug, Clone, Serialize)]
pub struct MatchedSubject {
    pub name: String,
    pub records: Vec<MatchedRecord>,
    pub joins: Vec<MatchJoin>,
    pub is_in_scope: bool,
    /// The reason of the rule that includes or excludes it. Empty if no rule applies.
    pub scope: String,
}

impl MatchedSubject {
    /// The subject of a record.
    pub async fn get(node: &Node, record: &SourceRecord) -> Result<Self, CallError> {
        Self::read(node.matches().get_subject(v1::GetSubjectRequest { record: record.to_string() }).await?.into_inner())
    }

    /// All subjects with this name or part of a name, in any script and spelling.
    pub async fn find(node: &Node, name: &str) -> Result<Vec<Self>, CallError> {
        Ok(Self::find_page(node, name, 0, "").await?.0)
    }

    /// Like [`Self::find`], for at most `size` subjects. Also returns the token of the next page, which is empty after the last.
    pub async fn find_page(node: &Node, name: &str, size: u16, token: &str) -> Result<(Vec<Self>, String), CallError> {
        let request =
            v1::ListSubjectsRequest { name: name.to_owned(), page_size: size.into(), page_token: token.to_owned() };
        let page = node.matches().list_subjects(request).await?.into_inner();
        Ok((page.subjects.into_iter().map(Self::read).collect::<Result<_, _>>()?, page.next_page_token))
    }

    /// Its entry on the agreed list.
    pub fn entry(&self) -> Option<EntryId> {
        self.records.iter().find_map(|it| it.record.entry())
    }

    /// Its records that are on official lists now.
    pub fn official_records(&self) -> impl Iterator<Item = &SourceRecord> {
        let listed = self.records.iter().filter(|it| it.record.entry().is_none() && it.delisted_on.is_none());
        listed.map(|it| &it.record)
    }

    fn read(subject: v1::MatchedSubject) -> Result<Self, CallError> {
        Ok(Self {
            name: subject.name,
            records: subject.records.into_iter().map(MatchedRecord::read).collect::<Result<_, _>>()?,
            joins: subject.joins.into_iter().map(MatchJoin::read).collect::<Result<_, _>>()?,
            is_in_scope: subject.is_in_scope,
            scope: subject.scope,
        })
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct MatchedRecord {
    #[serde(serialize_with = "as_text")]
    pub record: SourceRecord,
    pub name: String,
    #[serde(serialize_with = "wire::or_empty")]
    pub delisted_on: Option<PartialDate>,
}

impl MatchedRecord {
    fn read(matched: v1::MatchedRecord) -> Result<Self, CallError> {
        let delisted_on = wire::parse_optional("delisted_on", &matched.delisted_on)?;
        Ok(Self { record: wire::parse("record", &matched.record)?, name: matched.name, delisted_on })
    }
}

/// Why some records are one subject.
#[derive(Debug, Clone, Serialize)]
pub struct MatchJoin {
    #[serde(rename = "because")]
    pub reason: String,
    #[serde(serialize_with = "as_texts")]
    pub records: Vec<SourceRecord>,
}

impl MatchJoin {
    fn read(join: v1::MatchJoin) -> Result<Self, CallError> {
        Ok(Self { records: wire::parse_all("records", &join.records)?, reason: join.because })
    }
}

states! {
    /// What there is for a pair beside the names.
    pub enum CandidateSupport from v1::CandidateSupport {
        Supported = "supported",
        NameOnly = "name_only",
        Against = "against",
    }
}

/// Two records that may be one subject.
#[derive(Debug, Clone, Serialize)]
pub struct Candidate {
    #[serde(serialize_with = "as_text")]
    pub a: SourceRecord,
    #[serde(serialize_with = "as_text")]
    pub b: SourceRecord,
    pub name_a: String,
    pub name_b: String,
    /// From 0 to 100.
    pub score: u32,
    /// For and against the match.
    #[serde(rename = "because")]
    pub reasons: Vec<String>,
    /// All records of the subject of `a`, and of `b`.
    #[serde(skip)]
    pub records: [Vec<SourceRecord>; 2],
    pub support: CandidateSupport,
    /// Of the subject of `a`, and of `b`.
    pub birth_dates: [Vec<String>; 2],
    pub posts: [String; 2],
}

impl Candidate {
    /// The most likely undecided pairs. With `all`, also those that do not concern the members or their list.
    pub async fn list(node: &Node, limit: u16, all: bool) -> Result<Vec<Self>, CallError> {
        let request = v1::ListCandidatesRequest { limit: limit.into(), all, ..Default::default() };
        node.matches().list_candidates(request).await?.into_inner().candidates.into_iter().map(Self::read).collect()
    }

    /// The reason of a decision for which the person gives none.
    pub fn default_reason(&self) -> String {
        self.reasons.join("; ")
    }

    pub(crate) fn read(candidate: v1::Candidate) -> Result<Self, CallError> {
        let support = candidate.support().into();
        let v1::Candidate { a, b, name_a, name_b, because, score, records_a, records_b, .. } = candidate;
        let records = [wire::parse_all("records_a", &records_a)?, wire::parse_all("records_b", &records_b)?];
        Ok(Self {
            a: wire::parse("a", &a)?,
            b: wire::parse("b", &b)?,
            name_a,
            name_b,
            score,
            reasons: because,
            records,
            support,
            birth_dates: [candidate.birth_dates_a, candidate.birth_dates_b],
            posts: [candidate.post_a, candidate.post_b],
        })
    }
}

/// A decision to send.
#[derive(Debug, Clone)]
pub struct NewMatchDecision {
    pub a: SourceRecord,
    pub b: SourceRecord,
    pub is_same: bool,
    pub reason: String,
    /// Withdraws the earlier decisions that this one contradicts.
    pub force: bool,
}

/// A person's decision on whether two records are one subject.
#[derive(Debug, Clone, Serialize)]
pub struct MatchDecision {
    #[serde(serialize_with = "as_text")]
    pub a: SourceRecord,
    #[serde(serialize_with = "as_text")]
    pub b: SourceRecord,
    pub is_same: bool,
    #[serde(rename = "because")]
    pub reason: String,
    pub author: SpiffeId,
    pub time: Option<Timestamp>,
    /// The earlier decisions that it contradicted, if it was just made.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub withdrawn: Vec<Self>,
}

impl MatchDecision {
    pub async fn decide(node: &Node, decision: &NewMatchDecision) -> Result<Self, CallError> {
        let request = v1::DecideMatchRequest {
            a: decision.a.to_string(),
            b: decision.b.to_string(),
            is_same: decision.is_same,
            because: decision.reason.clone(),
            anyway: decision.force,
            request_id: node.request_id(),
        };
        Self::read(node.matches().decide_match(request).await?.into_inner())
    }

    /// The decisions in force, newest first.
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let answer = node.matches().list_match_decisions(v1::ListMatchDecisionsRequest::default()).await?;
        answer.into_inner().decisions.into_iter().map(Self::read).collect()
    }

    fn read(decision: v1::MatchDecision) -> Result<Self, CallError> {
        Ok(Self {
            a: wire::parse("a", &decision.a)?,
            b: wire::parse("b", &decision.b)?,
            is_same: decision.is_same,
            reason: decision.because,
            author: wire::parse("author", &decision.author)?,
            time: instant(decision.time.as_ref()),
            withdrawn: decision.withdrawn.into_iter().map(Self::read).collect::<Result<_, _>>()?,
        })
    }
}

/// Two records, and whether they are one subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct MatchPair {
    #[serde(serialize_with = "as_text")]
    pub a: SourceRecord,
    #[serde(serialize_with = "as_text")]
    pub b: SourceRecord,
    pub is_same: bool,
}

/// What became of one pair of a set or, in a dry run, would.
#[derive(Debug, Clone, Serialize)]
pub struct MatchPairResult {
    #[serde(flatten)]
    pub pair: MatchPair,
    /// Empty if no imported list has the record.
    pub name_a: String,
    pub name_b: String,
    pub outcome: MatchPairOutcome,
    /// Some of the decisions that it contradicts.
    pub contradicts: Vec<MatchPair>,
}

/// Only a new pair is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum MatchPairOutcome {
    New,
    AlreadyDecided,
    Duplicate,
    OneRecord,
    NotImported,
    Contradicts,
    JoinsEntries,
    /// A newer node left it out for a reason that this version does not know.
    Unknown,
}

impl MatchPairResult {
    /// Stores up to 1,000 decisions with one reason, without those that conflict with earlier ones. There is one result for each pair.
    pub async fn decide(node: &Node, pairs: &[MatchPair], reason: &str, dry_run: bool) -> Result<Vec<Self>, CallError> {
        let to_wire = |it: &MatchPair| v1::MatchPair { a: it.a.to_string(), b: it.b.to_string(), is_same: it.is_same };
        let request = v1::DecideMatchesRequest {
            pairs: pairs.iter().map(to_wire).collect(),
            because: reason.to_owned(),
            dry_run,
            request_id: node.request_id(),
        };
        let results = node.matches().decide_matches(request).await?.into_inner().results;
        if results.len() != pairs.len() {
            return Err(CallError::InvalidAnswer { field: "results" });
        }
        pairs.iter().cloned().zip(results).map(|(pair, result)| Self::read(pair, result)).collect()
    }

    fn read(pair: MatchPair, result: v1::MatchPairResult) -> Result<Self, CallError> {
        let outcome = match result.outcome() {
            v1::MatchPairOutcome::New => MatchPairOutcome::New,
            v1::MatchPairOutcome::AlreadyDecided => MatchPairOutcome::AlreadyDecided,
            v1::MatchPairOutcome::Duplicate => MatchPairOutcome::Duplicate,
            v1::MatchPairOutcome::OneRecord => MatchPairOutcome::OneRecord,
            v1::MatchPairOutcome::NotImported => MatchPairOutcome::NotImported,
            v1::MatchPairOutcome::Contradicts => MatchPairOutcome::Contradicts,
            v1::MatchPairOutcome::JoinsEntries => MatchPairOutcome::JoinsEntries,
            v1::MatchPairOutcome::Unspecified => MatchPairOutcome::Unknown,
        };
        let mut contradicts = Vec::new();
        for v1::MatchPair { a, b, is_same } in result.contradicts {
            contradicts.push(MatchPair { a: wire::parse("a", &a)?, b: wire::parse("b", &b)?, is_same });
        }
        Ok(Self { pair, name_a: result.name_a, name_b: result.name_b, outcome, contradicts })
    }
}

pub(super) fn as_text<S: Serializer>(value: &impl Display, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(value)
}

fn as_texts<S: Serializer>(values: &[impl Display], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(values.iter().map(ToString::to_string))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn records_are_typed_and_are_written_as_the_node_sent_them() {
        let record = |record: &str, delisted_on: &str| v1::MatchedRecord {
            record: record.to_owned(),
            name: "DOE".to_owned(),
            delisted_on: delisted_on.to_owned(),
        };
        let subject = MatchedSubject::read(v1::MatchedSubject {
            records: vec![record("agreed:CW-2026-0001", ""), record("un-sc:a:1", ""), record("au-dfat:7", "2026-02")],
            joins: vec![v1::MatchJoin { because: "a passport".to_owned(), records: vec!["un-sc:a:1".to_owned()] }],
            ..Default::default()
        })
        .unwrap();
        assert_eq!(subject.entry(), Some("CW-2026-0001".parse().unwrap()));
        assert_eq!(subject.official_records().map(ToString::to_string).collect::<Vec<_>>(), ["un-sc:a:1"]);
        let written = serde_json::to_value(&subject).unwrap();
        assert_eq!(written["records"][1], json!({"record": "un-sc:a:1", "name": "DOE", "delisted_on": ""}));
        assert_eq!(written["joins"], json!([{"because": "a passport", "records": ["un-sc:a:1"]}]));
    }
}
