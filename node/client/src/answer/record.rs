//! A record of this member, or what a partner released of one.

pub(super) mod calls;
pub(super) mod conversation;
pub(super) mod drafts;
pub(super) mod feed;
pub(super) mod filtered;

use std::collections::BTreeSet;

use comity_core::approvals::approval::ApprovalId;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{BallotId, EntryId};
use comity_core::records::conversation::Message;
use comity_core::records::document::{Document, IntendedUse, LinkTarget, Purpose, ReadBody, SourcesBody, Title};
use comity_core::records::proposal::Proposal;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::view::{DiscoverView, LinksView, ReadSourcesView, ReadView, ViewName};
use comity_core::values::canonical;
use comity_core::{Marking, MemberId, RecordId, RecordKind, VersionId, Violations};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use serde_json::Value;

use super::holder::Holder;
use crate::coded::Coded;
use crate::refusal::CallError;
use crate::wire::{document_json, instant, parse, parse_optional, states};

states! {
    /// For what became of a tabled proposal, see `ProposalStatus`.
    pub enum RecordState from v1::RecordState {
        Draft = "draft",
        Shared = "shared",
        /// It was tabled at least once, whatever the result.
        Tabled = "tabled",
        Withdrawn = "withdrawn",
        /// A partner's record.
        Received = "received",
        Recalled = "recalled",
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct Record {
    pub id: RecordId,
    /// The id of a delisting request or refusal has the letter of opinions.
    pub kind: RecordKind,
    /// The member that it belongs to.
    pub originator: MemberId,
    pub state: RecordState,
    /// The current version. A change must name it.
    pub etag: VersionId,
    /// Empty if the partner released only that the record exists.
    pub title: Coded<Title>,
    /// The marking, in one line.
    pub banner: String,
    /// The record of another member that it answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub about: Option<RecordId>,
    /// Only for own records. Not in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub document: Option<Value>,
    /// The documents of a partner's record that were released. Not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub views: Vec<ViewDocument>,
    /// The SPIFFE id of the person who drafted it.
    pub author: String,
    pub create_time: Option<Timestamp>,
    /// When it was last changed.
    pub update_time: Option<Timestamp>,
    /// For a partner's record that was corrected: when the first version came that the reader is cleared for. Not in
    /// lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_receive_time: Option<Timestamp>,
    /// Whether it is a question without a reply. Only when the opinions about one proposal are listed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_open_question: bool,
    /// Whether it is support from before the present version of its proposal. Only in such a list.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_earlier_support: bool,
    #[serde(skip)]
    deliveries: Vec<Message>,
    /// The parties that it is shared with, and that get something of it or still have that.
    pub shared_with: Vec<MemberId>,
    /// Who has an own record, whether or not it is still shared with them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub held_by: Vec<Holder>,
    /// The node's store has lost something, so there may be further holders. Not in lists.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub held_by_may_be_incomplete: bool,
    /// Whether any party has ever received an own record. False in lists.
    #[serde(skip)]
    pub was_released: bool,
    /// Whether the node would refuse its recall, because it has never left. Only from [`Self::get_with_grants`].
    #[serde(skip)]
    pub has_nothing_to_recall: bool,
    /// Its consents and onward grants. Only from [`Self::get_with_grants`].
    #[serde(skip)]
    pub grants: Vec<Coded<CautionCode>>,
    /// Shares that have special terms, or whose party gets nothing now.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub shares: Vec<Share>,
    /// The ballot on an own proposal, if it is open or adopted it.
    #[serde(serialize_with = "crate::wire::or_empty")]
    pub ballot: Option<BallotId>,
    /// When this member must delete it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
    /// The purpose of its onward release.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub purpose: String,
    /// The use that its onward release names.
    #[serde(rename = "use", skip_serializing_if = "Option::is_none")]
    pub intended_use: Option<IntendedUse>,
    /// Every share, including those without special terms.
    #[serde(skip)]
    pub all_shares: Vec<Share>,
    /// The entry that a proposal was drafted to amend. Not in lists.
    #[serde(skip)]
    pub amends: Option<EntryId>,
    /// The provider's conditions on own evidence, and how the entry of an amendment has changed. Not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cautions: Vec<Coded<CautionCode>>,
    /// Whether an approver struck this version of a proposal from a set.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_struck: bool,
    /// Whether a filter has left a proposal out for its marking, which is not lower since.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub was_left_out: bool,
    /// The batch from which this version was struck, if the reader may see that batch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub struck_from: Option<ApprovalId>,
    #[serde(skip)]
    own_marking: Option<Marking>,
    #[serde(skip)]
    bytes: Vec<u8>,
}

impl Record {
    pub fn is_withdrawn_or_recalled(&self) -> bool {
        matches!(self.state, RecordState::Withdrawn | RecordState::Recalled)
    }

    /// The parties that get an own record, or can still read a copy of any version.
    pub fn readers(&self) -> Vec<MemberId> {
        let holders = self.held_by.iter().filter(|holder| holder.can_read()).map(|holder| holder.party);
        Vec::from_iter(BTreeSet::from_iter(self.shared_with.iter().copied().chain(holders)))
    }

    /// Whether it has shares that an edit would end.
    pub fn has_shares_in_force(&self) -> bool {
        self.all_shares.iter().any(|share| share.until.is_none_or(|until| until > Timestamp::now()))
    }

    /// Whether it has shares that [`Self::correct`] would keep.
    pub fn has_shares_to_keep(&self) -> bool {
        self.kind.can_be_corrected() && self.has_shares_in_force()
    }

    /// The parties that lose it with an edit.
    pub fn losing_by_edit(&self) -> Vec<MemberId> {
        let shares = self.all_shares.iter().filter(|share| !share.sees_nothing && !share.is_inactive());
        shares.map(|share| share.party).collect()
    }

    /// The parties that keep this version after an edit, because they are suspended or expelled.
    pub fn keeping_after_edit(&self) -> Vec<MemberId> {
        let shares = self.all_shares.iter().filter(|share| !share.sees_nothing && share.is_inactive());
        shares.map(|share| share.party).collect()
    }

    /// The record's cautions about a version which the node's store has lost.
    pub fn cautions_of_lost_version(&self) -> Vec<Coded<CautionCode>> {
        let is_of_lost =
            |caution: &&Coded<CautionCode>| caution.code.as_ref().is_some_and(CautionCode::is_of_lost_version);
        self.cautions.iter().filter(is_of_lost).cloned().collect()
    }

    /// Whether a later version was lost, so that it must be saved again even if nothing is changed. False in lists.
    pub fn must_be_saved_again(&self) -> bool {
        let mut cautions = self.cautions.iter();
        cautions.any(|caution| matches!(caution.code, Some(CautionCode::LostVersion { is_saved_again: false, .. })))
    }

    /// The cautions for whoever is about to withdraw or recall it: the last copies which that ends. Not in lists.
    pub fn last_copies_ended(&self) -> Vec<Coded<CautionCode>> {
        let copies = self.cautions.iter().filter_map(|caution| caution.code.as_ref()?.last_copy());
        let ended = copies.map(|(record, party)| CautionCode::LastCopy { record, party, is_ended: true });
        ended.map(|caution| Coded { english: caution.to_string(), code: Some(caution) }).collect()
    }

    /// When it was created or first received or, if the node does not say that, when it was last changed.
    pub fn write_time(&self) -> Option<Timestamp> {
        self.first_receive_time.or(self.create_time).or(self.update_time)
    }

    /// The checked document of an own record. A delisting request or refusal in the form of an opinion is given as what it is.
    pub fn own_document(&self) -> Result<Document, Violations> {
        Document::from_json(self.kind, &self.bytes).map(Document::upgraded)
    }

    /// The checked document of an own proposal.
    pub fn own_proposal(&self) -> Result<Proposal, Violations> {
        Proposal::from_json(&self.bytes)
    }

    /// The content of an own record, or of a partner's if it was released. `None` in lists.
    pub fn body(&self) -> Option<ReadBody> {
        self.read_body().or_else(|| Some(self.own_document().ok()?.read_body()))
    }

    /// What a partner released in the view `read`.
    pub fn read_body(&self) -> Option<ReadBody> {
        canonical::from_slice::<ReadView>(self.view(ViewName::Read)?).ok().map(|view| view.body.upgraded())
    }

    /// What a partner released in the view `read_sources`.
    pub fn sources_body(&self) -> Option<SourcesBody> {
        canonical::from_slice::<ReadSourcesView>(self.view(ViewName::ReadSources)?).ok().map(|view| view.body)
    }

    /// What an evidence reference is about, as far as the reader may know. Empty in lists.
    pub fn links(&self) -> Vec<LinkTarget> {
        match self.view(ViewName::Links) {
            Some(view) => canonical::from_slice::<LinksView>(view).map(|view| view.links).unwrap_or_default(),
            None => self.own_document().map(|own| own.links().to_vec()).unwrap_or_default(),
        }
    }

    /// The marking of an own record, or of a partner's. In lists only that of an own one.
    pub fn marking(&self) -> Option<Marking> {
        match self.view(ViewName::Discover) {
            Some(view) => canonical::from_slice::<DiscoverView>(view).ok().map(|view| view.marking),
            None if self.own_marking.is_some() => self.own_marking.clone(),
            None => serde_json::from_value(self.document.as_ref()?.get("marking")?.clone()).ok(),
        }
    }

    /// Those of these parties that its marking names, and the others.
    pub fn named_and_others(&self, parties: &[MemberId]) -> (Vec<MemberId>, Vec<MemberId>) {
        let named = self.marking().map(|marking| marking.releasable_to).unwrap_or_default();
        parties.iter().partition(|party| named.contains(party))
    }

    fn view(&self, name: ViewName) -> Option<&[u8]> {
        self.views.iter().find(|view| view.view == name.as_str()).map(|view| view.bytes.as_slice())
    }
}

/// A released document.
#[derive(Debug, Clone, Serialize)]
pub struct ViewDocument {
    /// `discover`, `read`, `read_sources` or `links`.
    pub view: String,
    /// As the originator signed it.
    pub document: Option<Value>,
    #[serde(skip)]
    bytes: Vec<u8>,
}

/// A released document, parsed.
#[derive(Debug, Clone)]
pub enum ReleasedDocument {
    Discover(Box<DiscoverView>),
    Read(Box<ReadView>),
    ReadSources(Box<ReadSourcesView>),
    Links(Box<LinksView>),
}

impl ViewDocument {
    /// `None` if this version does not know the view, or cannot read its document.
    pub fn read(&self) -> Option<ReleasedDocument> {
        match self.view.as_str() {
            "discover" => canonical::from_slice(&self.bytes).ok().map(ReleasedDocument::Discover),
            "read" => canonical::from_slice(&self.bytes).ok().map(ReleasedDocument::Read),
            "read_sources" => canonical::from_slice(&self.bytes).ok().map(ReleasedDocument::ReadSources),
            "links" => canonical::from_slice(&self.bytes).ok().map(ReleasedDocument::Links),
            _ => None,
        }
    }
}

/// A share with one party, and its terms.
#[derive(Debug, Clone, Serialize)]
pub struct Share {
    pub party: MemberId,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
    /// The grant that allowed its onward release.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grant: Option<RecordId>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub purpose: String,
    /// The use that its onward release names.
    #[serde(rename = "use", skip_serializing_if = "Option::is_none")]
    pub intended_use: Option<IntendedUse>,
    /// The party gets nothing now, and has no copy that it can read.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub sees_nothing: bool,
    /// The party sees nothing only because its node is too old to read the record.
    #[serde(skip)]
    pub is_held_back: bool,
    /// Why the party gets nothing now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<NoAccess>,
    /// Whether a restore has lost the share. Its terms are then those that the party has reported.
    #[serde(rename = "lost", skip_serializing_if = "std::ops::Not::not")]
    pub is_lost: bool,
}

impl Share {
    /// Whether its party is suspended or expelled.
    pub fn is_inactive(&self) -> bool {
        matches!(self.cause, Some(NoAccess::Suspended | NoAccess::Expelled))
    }

    fn read(share: &v1::Share) -> Result<Self, CallError> {
        let Purpose { intended_use, text: purpose } = Purpose::from_text(&share.purpose);
        Ok(Self {
            party: parse("shares.party", &share.party)?,
            until: instant(share.until.as_ref()),
            grant: parse_optional("shares.grant", &share.grant)?,
            purpose,
            intended_use,
            sees_nothing: share.sees_nothing,
            is_held_back: share.held_back,
            cause: share.cause.parse().ok(),
            is_lost: share.is_lost,
        })
    }
}

impl Record {
    pub(crate) fn read(record: v1::Record) -> Result<Self, CallError> {
        let id: RecordId = parse("id", &record.id)?;
        let about = parse_optional("about", &record.about)?;
        let shares = record.shares.iter().map(Share::read).collect::<Result<Vec<_>, _>>()?;
        let has_terms = |share: &&Share| {
            share.until.is_some() || share.grant.is_some() || share.sees_nothing || share.cause.is_some()
        };
        let view = |v: v1::ViewDocument| ViewDocument {
            view: v.view,
            document: document_json(&v.document),
            bytes: v.document,
        };
        let Purpose { intended_use, text: purpose } = Purpose::from_text(&record.purpose);
        let message = |delivery: &v1::MessageDelivery| {
            let sent = instant(delivery.send_time.as_ref()).map(comity_core::Timestamp::from_jiff);
            Ok(Message { record: id, partner: parse("deliveries.partner", &delivery.partner)?, sent })
        };
        Ok(Self {
            id,
            deliveries: record.deliveries.iter().map(message).collect::<Result<_, CallError>>()?,
            is_open_question: record.is_open_question,
            is_earlier_support: record.is_earlier_support,
            first_receive_time: instant(record.first_receive_time.as_ref()),
            kind: RecordKind::ALL.into_iter().find(|kind| wire_kind(*kind) == record.kind).unwrap_or(id.kind()),
            originator: id.originator(),
            state: record.state().into(),
            etag: parse("etag", &record.etag)?,
            title: Coded::read(record.title_code, record.title),
            // INVARIANT: a record is shown as shared only with parties that see something of it.
            shared_with: shares.iter().filter(|share| !share.sees_nothing).map(|share| share.party).collect(),
            // A share without special terms is shown only by its party's code.
            shares: shares.iter().filter(has_terms).cloned().collect(),
            all_shares: shares,
            was_released: record.was_released,
            has_nothing_to_recall: record.has_nothing_to_recall,
            held_by: record.holders.iter().map(Holder::read).collect::<Result<_, _>>()?,
            held_by_may_be_incomplete: record.may_have_more_holders,
            grants: super::approval::read_cautions(record.grants),
            document: document_json(&record.document),
            create_time: instant(record.create_time.as_ref()),
            update_time: instant(record.update_time.as_ref()),
            until: instant(record.until.as_ref()),
            views: record.views.into_iter().map(view).collect(),
            bytes: record.document,
            amends: parse_optional("amends", &record.amends)?,
            cautions: super::approval::read_cautions(record.cautions),
            was_left_out: record.was_left_out,
            is_struck: record.is_struck || !record.struck_from.is_empty(),
            struck_from: parse_optional("struck_from", &record.struck_from)?,
            own_marking: canonical::from_slice(&record.marking).ok(),
            ballot: parse_optional("ballot", &record.ballot)?,
            banner: record.banner,
            about,
            author: record.author,
            purpose,
            intended_use,
        })
    }
}

/// The number of the kind that has the same name on the wire.
fn wire_kind(kind: RecordKind) -> i32 {
    let name = format!("RECORD_KIND_{}", kind.as_str().to_ascii_uppercase());
    v1::RecordKind::from_str_name(&name).unwrap_or_default().into()
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(in crate::answer) const PROPOSAL: &str = "FR-P-8K3M9QXT2V4N6R7W";

    pub(in crate::answer) fn proposal() -> v1::Record {
        v1::Record { id: PROPOSAL.to_owned(), etag: "ab".repeat(16), ..Default::default() }
    }

    #[test]
    fn a_party_that_sees_nothing_is_not_listed_as_shared_with() {
        let share = |party: &str, sees_nothing| v1::Share { party: party.into(), sees_nothing, ..Default::default() };
        let shares = vec![share("CA", true), share("DE", false)];
        let json = serde_json::to_value(Record::read(v1::Record { shares, ..proposal() }).unwrap()).unwrap();
        assert_eq!(json["shared_with"], serde_json::json!(["DE"]));
        assert_eq!(json["shares"], serde_json::json!([{ "party": "CA", "sees_nothing": true }]));
        assert_eq!((json["ballot"].as_str(), json.get("about")), (Some(""), None));
    }

    #[test]
    fn an_invalid_id_is_an_invalid_answer() {
        let error = Record::read(v1::Record { ballot: "3f9a".to_owned(), ..proposal() }).unwrap_err();
        assert_eq!(error, CallError::InvalidAnswer { field: "ballot" });
    }
}
