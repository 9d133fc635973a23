//! What partners have sent and what the states have decided lately.

use comity_core::list::{BallotId, EntryId};
use comity_core::messages::news::NewsKind;
use comity_core::values::code::Code as _;
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;

use super::ballot::BallotKind;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse_optional, text_or_empty};

#[derive(Debug, Clone, Default)]
pub struct News {
    /// The newest first.
    pub lines: Vec<NewsLine>,
    /// Older events are missing, and counts may be too low.
    pub is_incomplete: bool,
}

/// One event, or the newest of several like ones.
#[derive(Debug, Clone)]
pub struct NewsLine {
    pub kind: NewsKind,
    pub count: u32,
    /// The member that sent it or tabled it.
    pub member: Option<MemberId>,
    /// When it happened or, if it has a `ballot`, when that was tabled.
    pub time: Option<Timestamp>,
    /// The record that it is about. For a recall: the recall itself.
    pub record: Option<RecordId>,
    pub entry: Option<EntryId>,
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
    /// `None` for a kind that only a newer node knows.
    fn read(line: v1::NewsLine) -> Result<Option<Self>, CallError> {
        let Some(kind) = Coded::<NewsKind>::read(line.kind, String::new()).code else { return Ok(None) };
        let ballot: Option<BallotId> = parse_optional("ballot", &line.ballot)?;
        Ok(Some(Self {
            kind,
            count: line.count,
            member: parse_optional("member", &line.member)?,
            time: instant(line.time.as_ref()),
            record: parse_optional("record", &line.record)?,
            entry: parse_optional("entry", &line.entry)?,
            ballot: ballot.map(|id| (id, BallotKind::from_word(&line.ballot_kind))),
            subject: line.subject,
        }))
    }
}
