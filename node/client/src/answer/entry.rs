//! A subject on the agreed list.

use comity_core::approvals::approval::CautionCode;
use comity_core::list::consolidated_text::{ConsolidatedText, MergedDetail, MergerInputs};
use comity_core::list::entry_graph::{End, EndStatus, Period, Relation, Tie};
use comity_core::list::{BallotId, EntryId, Ground, ShownMeasure};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::SubjectKind;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId, Violations};
use comity_proto::v1;
use jiff::Timestamp;
use serde::{Serialize, Serializer};
use serde_json::Value;

use super::approval::Approval;
use super::review_reasons::NewReviewReasons;
use crate::connection::{Node, local_read};
use crate::pages::{collect, full_page};
use crate::refusal::CallError;
use crate::wire::{document_json, instant, or_empty, parse, parse_all, parse_optional, states};

/// The most entries that one request names.
const IDS_MAX: usize = 1_000;

/// All times are in list time.
#[derive(Debug, Clone, Serialize)]
pub struct Entry {
    pub id: EntryId,
    pub status: EntryStatus,
    /// Why it was delisted. Also `None` for a ground that this client does not know.
    #[serde(serialize_with = "or_empty")]
    pub ground: Option<Ground>,
    /// The entry that it was merged into.
    #[serde(serialize_with = "or_empty")]
    pub merged_into: Option<EntryId>,
    /// When it was delisted or merged.
    pub end_time: Option<Timestamp>,
    /// The ground of the delisting at `end_time`, if the entry was annulled later. `ground` is then the annulment's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_ground: Option<Ground>,
    /// When it was annulled, if it had been delisted before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub annul_time: Option<Timestamp>,
    /// The member that proposed it.
    pub proposer: MemberId,
    /// The ballot that listed it.
    pub ballot: BallotId,
    /// The proposal that it comes from.
    pub proposal: RecordId,
    /// The members that voted yes.
    pub consents: Vec<MemberId>,
    /// If it was listed by silence, the members that acknowledged notice, and abstained or did not vote.
    pub silent: Vec<MemberId>,
    /// If it was listed by silence, the members that did not count.
    pub absent: Vec<MemberId>,
    pub list_time: Option<Timestamp>,
    /// When its next review is due.
    pub review_due_time: Option<Timestamp>,
    /// Whether enough members have cosigned the log up to this entry.
    pub agreed: bool,
    /// The subject's primary name.
    pub subject: String,
    /// `None` if the text was erased, or this client does not know the kind.
    #[serde(serialize_with = "kind_or_empty")]
    pub subject_kind: Option<SubjectKind>,
    /// The measures of all members, including those that have ended.
    pub measures: Vec<ShownMeasure>,
    /// How many measures are in force now.
    pub measures_in_force: usize,
    /// The text that was voted. Not in lists, and missing if the listing was annulled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_part: Option<Value>,
    /// What the entry has beyond that text, because others were merged into it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub merged_details: Vec<MergedDetail>,
    /// The leaf of its listing in the public log.
    pub public_leaf: u64,
    /// The leaves about it in the public log. Not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub history: Vec<u64>,
    /// Its links in both directions. Not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ties: Vec<Tie>,
    /// The annulled entries whose subjects its text still names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub names_annulled: Vec<EntryId>,
    #[serde(skip)]
    bytes: Vec<u8>,
    #[serde(skip)]
    supplies: MergerInputs,
}

states! {
    pub enum EntryStatus { Listed = "listed", Delisted = "delisted", Merged = "merged" }
}

/// Which entries are listed. The default is those that are on the list now.
#[derive(Debug, Clone, Default)]
pub struct EntryFilter {
    /// Whether to include entries that were delisted or merged.
    pub all: bool,
    /// A part of one of the subject's names. Empty for all.
    pub name: String,
    pub status: Option<EntryStatus>,
}

impl Entry {
    /// The ground of the decision at `end_time`.
    pub fn ground_at_end(&self) -> Option<Ground> {
        if self.annul_time.is_some() { self.first_ground } else { self.ground }
    }

    pub async fn get(node: &Node, id: &EntryId) -> Result<Self, CallError> {
        Self::read(node.list().get_entry(v1::GetEntryRequest { id: id.to_string() }).await?.into_inner())
    }

    /// These entries with their texts, in the same order.
    pub async fn with_texts(node: &Node, ids: &[EntryId]) -> Result<Vec<Self>, CallError> {
        const AT_ONCE: usize = 8;
        let mut found = Vec::new();
        for some in ids.chunks(AT_ONCE) {
            let get = |(node, id): (Node, EntryId)| tokio::spawn(async move { Self::get(&node, &id).await });
            for call in Vec::from_iter(some.iter().map(|id| get((node.clone(), id.clone())))) {
                found.push(call.await.map_err(|error| tonic::Status::cancelled(error.to_string()))??);
            }
        }
        Ok(found)
    }

    /// Up to `limit` entries, and whether there are more.
    pub async fn list(node: &Node, filter: &EntryFilter, limit: usize) -> Result<(Vec<Self>, bool), CallError> {
        collect(limit, |size, token| list_entries(node, filter, size, token)).await
    }

    /// One page of entries, and the token of the next page. The first and the last token are empty.
    pub async fn page(
        node: &Node,
        filter: &EntryFilter,
        size: usize,
        token: &str,
    ) -> Result<(Vec<Self>, String), CallError> {
        full_page(size, token, |size, token| list_entries(node, filter, size, token)).await
    }

    /// Gets the entries among these that exist, whatever their status, without their texts. They are read from the
    /// node's own copy.
    pub async fn several(node: &Node, ids: &[EntryId]) -> Result<Vec<Self>, CallError> {
        let mut found = Vec::new();
        for some in ids.chunks(IDS_MAX) {
            let ids = some.iter().map(ToString::to_string).collect();
            found.extend(all_of(node, v1::ListEntriesRequest { all: true, ids, ..Default::default() }).await?);
        }
        Ok(found)
    }

    /// The entries on which this member has a measure that is not over.
    pub async fn with_own_measure(node: &Node) -> Result<Vec<Self>, CallError> {
        all_of(node, v1::ListEntriesRequest { all: true, with_own_measure: true, ..Default::default() }).await
    }

    /// The delisted entries on which this member has a measure that is not over. They are read from the node's own copy.
    pub async fn delisted_with_own_measure(node: &Node) -> Result<Vec<Self>, CallError> {
        let status = EntryStatus::Delisted.as_str().to_owned();
        all_of(node, v1::ListEntriesRequest { status, with_own_measure: true, ..Default::default() }).await
    }

    /// The entries that this member proposed, and that still name the subject of an annulled one.
    pub async fn to_amend(node: &Node) -> Result<Vec<Self>, CallError> {
        all_of(node, v1::ListEntriesRequest { to_amend: true, ..Default::default() }).await
    }

    /// The measures of a member that it can still end.
    pub fn measures_of(&self, member: MemberId) -> impl Iterator<Item = &ShownMeasure> {
        self.measures.iter().filter(move |it| it.member == member && it.ended.is_none() && !it.status.is_over())
    }

    /// Requests approval for recording that this member has reviewed an entry and keeps it.
    pub async fn review(node: &Node, id: &EntryId, reasons: Option<NewReviewReasons>) -> Result<Approval, CallError> {
        let reasons = reasons.map(NewReviewReasons::into_wire);
        let request = v1::ReviewEntryRequest { entry: id.to_string(), reasons, request_id: node.request_id() };
        Approval::try_from(node.list().review_entry(request).await?.into_inner())
    }

    /// Why a filter does not take it into a set of reviews: its review would end a task of every member. It needs an
    /// entry from [`Self::get`] or [`Self::several`].
    pub fn needs_own_review(&self) -> Option<CautionCode> {
        let is_bare = !self.measures.is_empty() && self.measures.iter().all(|it| it.status.is_over());
        let names = (!self.names_annulled.is_empty()).then(|| self.names_annulled.clone());
        is_bare.then_some(CautionCode::NoMeasureLeft).or(names.map(|entries| CautionCode::NamesAnnulled { entries }))
    }

    pub fn is_listed(&self) -> bool {
        self.status == EntryStatus::Listed
    }

    /// The whole text. The voted one is checked by the rules for public parts.
    pub fn text(&self) -> Result<ConsolidatedText, Violations> {
        Ok(ConsolidatedText::new(PublicPart::from_json(&self.bytes)?, self.supplies.clone()))
    }

    /// Identifies the voted text that was read.
    pub fn text_sha256(&self) -> canonical::Hex32 {
        canonical::Hex32(comity_core::sha256(&self.bytes))
    }

    /// The text, even if it breaks a rule. `None` if it is missing or has another form.
    pub fn unchecked_text(&self) -> Option<ConsolidatedText> {
        Some(ConsolidatedText::new(canonical::from_slice(&self.bytes).ok()?, self.supplies.clone()))
    }

    pub(crate) fn read(entry: v1::Entry) -> Result<Self, CallError> {
        let measures: Vec<ShownMeasure> =
            entry.measures.into_iter().map(super::measure::read).collect::<Result<_, _>>()?;
        let supplies =
            MergerInputs::from_bytes(&entry.supplies).ok_or(CallError::InvalidAnswer { field: "supplies" })?;
        let voted = (!supplies.is_empty()).then(|| canonical::from_slice(&entry.public_part).ok()).flatten();
        let whole = voted.map(|voted| ConsolidatedText::new(voted, supplies.clone()));
        Ok(Self {
            id: parse("id", &entry.id)?,
            status: EntryStatus::from_word(&entry.status),
            ground: entry.ground.parse().ok(),
            merged_into: parse_optional("merged_into", &entry.merged_into)?,
            end_time: instant(entry.end_time.as_ref()),
            first_ground: entry.first_ground.parse().ok(),
            annul_time: instant(entry.annul_time.as_ref()),
            proposer: parse("proposer", &entry.proposer)?,
            ballot: parse("ballot", &entry.ballot)?,
            proposal: parse("proposal", &entry.proposal)?,
            consents: parse_all("consents", &entry.consents)?,
            silent: parse_all("silent", &entry.silent)?,
            absent: parse_all("absent", &entry.absent)?,
            list_time: instant(entry.list_time.as_ref()),
            review_due_time: instant(entry.review_due_time.as_ref()),
            agreed: entry.agreed,
            subject: entry.subject,
            subject_kind: entry.subject_kind.parse().ok(),
            measures_in_force: measures.iter().filter(|measure| measure.is_in_force()).count(),
            measures,
            public_part: document_json(&entry.public_part),
            public_leaf: entry.public_leaf,
            history: entry.history,
            ties: entry.ties.into_iter().map(tie).collect::<Result<_, _>>()?,
            names_annulled: parse_all("names_annulled", &entry.names_annulled)?,
            merged_details: whole.map(|text| text.merged_details().to_vec()).unwrap_or_default(),
            bytes: entry.public_part,
            supplies,
        })
    }
}

fn tie(tie: v1::Tie) -> Result<Tie, CallError> {
    let status = serde_json::from_value(Value::String(tie.status)).unwrap_or(EndStatus::NameOnly);
    let end = End { status, name: tie.name, entry: parse_optional("ties.entry", &tie.entry)? };
    let (from, until) = (parse_optional("ties.from", &tie.from)?, parse_optional("ties.until", &tie.until)?);
    let relation = Relation { code: tie.relation, is_reversed: tie.is_reversed };
    Ok(Tie { relation, end, period: Period { from, until } })
}

async fn all_of(node: &Node, request: v1::ListEntriesRequest) -> Result<Vec<Entry>, CallError> {
    let pages = collect(usize::MAX, |page_size, page_token| {
        let request = v1::ListEntriesRequest { page_size, page_token, ..request.clone() };
        async move {
            let page = node.list().list_entries(local_read(request)).await?.into_inner();
            Ok((page.entries, page.next_page_token))
        }
    });
    pages.await?.0.into_iter().map(Entry::read).collect()
}

async fn list_entries(
    node: &Node,
    filter: &EntryFilter,
    page_size: i32,
    page_token: String,
) -> Result<(Vec<Entry>, String), CallError> {
    let status = filter.status.map_or("", EntryStatus::as_str).to_owned();
    let request = v1::ListEntriesRequest {
        page_size,
        page_token,
        all: filter.all,
        name: filter.name.clone(),
        status,
        ..Default::default()
    };
    let page = node.list().list_entries(request).await?.into_inner();
    Ok((page.entries.into_iter().map(Entry::read).collect::<Result<_, _>>()?, page.next_page_token))
}

fn kind_or_empty<S: Serializer>(kind: &Option<SubjectKind>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(kind.map_or("", SubjectKind::as_str))
}
