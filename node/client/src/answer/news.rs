//! What partners have sent and what the states have decided lately.

use comity_core::list::{BallotId, EntryId};
use comity_core::messages::news::NewsKind;
use comity_core::values::code::Code as _;
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::{Serialize, Serializer};

use super::ballot::BallotKind;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse_optional, text_or_empty};

#[derive(Debug, Clone, Default, Serialize)]
pub struct News {
    /// The newest first.
    pub lines: Vec<NewsLine>,
    /// Older events are missing, and counts may be too low.
    pub is_incomplete: bool,
}

/// One event, or the newest of several like ones.
#[derive(Debug, Clone, Serialize)]
pub struct NewsLine {
    #[serde(serialize_with = "code")]
    pub kind: NewsKind,
    pub count: u32,
    /// The member that sent it or tabled it.
    pub member: Option<MemberId>,
    /// When it happened or, if it has a `ballot`, when that was tabled.
    pub time: Option<Timestamp>,
    /// For a correction: when the first version came that the reader is cleared for.
    pub first_receive_time: Option<Timestamp>,
    /// The record that it is about. For a recall: the recall itself.
    pub record: Option<RecordId>,
    pub entry: Option<EntryId>,
    #[serde(serialize_with = "ballot_id")]
    pub ballot: Option<(BallotId, BallotKind)>,
    /// The primary name of the entry. Empty if it was erased.
    pub subject: String,
}

impl News {
    /// With a `kind`, each event has a line of its own.
    pub async fn get(
        node: &Node,
        kind: Option<NewsKind>,
        member: Option<MemberId>,
        limit: u16,
    ) -> Result<Self, CallError> {
        let kind = text_or_empty(kind.map(|kind| kind.code()));
        let request = v1::GetNewsRequest { limit: limit.into(), kind, member: text_or_empty(member) };
        let answer = node.cases().get_news(request).await?.into_inner();
        let lines = answer.lines.into_iter().filter_map(|line| NewsLine::read(line).transpose());
        Ok(Self { lines: lines.collect::<Result<_, _>>()?, is_incomplete: answer.incomplete })
    }
}

impl NewsLine {
    /// Whether its time is list time, which lags by minutes. People are then shown only the day.
    pub const fn has_list_time(&self) -> bool {
        self.ballot.is_some() || matches!(self.kind, NewsKind::Listed | NewsKind::Delisted | NewsKind::Annulled)
    }

    /// `None` for a kind that only a newer node knows.
    fn read(line: v1::NewsLine) -> Result<Option<Self>, CallError> {
        let Some(kind) = Coded::<NewsKind>::read(line.kind, String::new()).code else { return Ok(None) };
        let ballot: Option<BallotId> = parse_optional("ballot", &line.ballot)?;
        Ok(Some(Self {
            kind,
            count: line.count,
            member: parse_optional("member", &line.member)?,
            time: instant(line.time.as_ref()),
            first_receive_time: instant(line.first_receive_time.as_ref()),
            record: parse_optional("record", &line.record)?,
            entry: parse_optional("entry", &line.entry)?,
            ballot: ballot.map(|id| (id, BallotKind::from_word(&line.ballot_kind))),
            subject: line.subject,
        }))
    }
}

fn code<S: Serializer>(kind: &NewsKind, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(kind.code())
}

fn ballot_id<S: Serializer>(ballot: &Option<(BallotId, BallotKind)>, serializer: S) -> Result<S::Ok, S::Error> {
    ballot.map(|(id, _)| id).serialize(serializer)
}
