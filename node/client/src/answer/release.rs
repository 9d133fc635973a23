//! Requests for the onward release of a record, and their answers.

use comity_core::records::document::{IntendedUse, Purpose};
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::approval::Approval;
use super::titles::Titles;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{instant, parse, parse_optional, states, text_or_empty, to_wire};

#[derive(Debug, Clone, Serialize)]
pub struct OnwardRelease {
    /// `None` if the originator acted without a request.
    #[serde(serialize_with = "crate::wire::or_empty")]
    pub request: Option<RecordId>,
    /// The answer, also if it is a refusal.
    #[serde(serialize_with = "crate::wire::or_empty")]
    pub grant: Option<RecordId>,
    pub record: RecordId,
    pub requested_by: MemberId,
    pub to: MemberId,
    /// The purpose or, for a refusal, the reason.
    pub purpose: String,
    /// As granted, or else as requested.
    #[serde(rename = "use", skip_serializing_if = "Option::is_none")]
    pub intended_use: Option<IntendedUse>,
    pub until: Option<Timestamp>,
    pub state: ReleaseState,
}

states! {
    pub enum ReleaseState from v1::ReleaseState {
        Open = "open",
        Granted = "granted",
        Refused = "refused",
        /// It was granted, and has expired.
        Ended = "ended",
    }
}

/// A request that the originator release its record to a third party.
#[derive(Debug, Clone)]
pub struct NewReleaseRequest {
    pub record: RecordId,
    pub to: MemberId,
    pub purpose: String,
    pub intended_use: Option<IntendedUse>,
    pub until: Option<Timestamp>,
}

/// The terms on which a release is granted. What is `None` is taken from the request.
#[derive(Debug, Clone, Default)]
pub struct ReleaseTerms {
    pub to: Option<MemberId>,
    pub purpose: Option<String>,
    pub intended_use: Option<IntendedUse>,
    pub until: Option<Timestamp>,
}

impl OnwardRelease {
    /// Whether no answer will come, because the record is gone. An earlier answer may be gone with it.
    pub fn has_lapsed(&self, titles: &Titles) -> bool {
        self.state == ReleaseState::Open && titles.of(self.record).is_none()
    }

    /// The requests that this member made and received, and the releases that it granted without a request.
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let pages = collect(usize::MAX, |_, page_token| async move {
            // The node reads all releases for every page, so it is asked for all at once.
            let request = v1::ListReleasesRequest { page_size: 0, page_token };
            let page = node.releases().list_releases(request).await?.into_inner();
            Ok((page.releases, page.next_page_token))
        });
        pages.await?.0.into_iter().map(Self::read).collect()
    }

    /// Requests approval to send a request to the record's originator.
    pub async fn request(node: &Node, new: NewReleaseRequest) -> Result<Approval, CallError> {
        let request = v1::RequestReleaseRequest {
            record: new.record.to_string(),
            to: new.to.to_string(),
            purpose: new.purpose,
            intended_use: text_or_empty(new.intended_use),
            until: new.until.map(to_wire),
            request_id: node.request_id(),
        };
        node.releases().request_release(request).await?.into_inner().try_into()
    }

    /// Requests approval to grant a request, or to release one of this member's records without one.
    pub async fn grant(node: &Node, about: RecordId, terms: ReleaseTerms) -> Result<Approval, CallError> {
        let request = v1::AnswerReleaseRequest {
            about: about.to_string(),
            grant: true,
            to: text_or_empty(terms.to),
            purpose: terms.purpose.unwrap_or_default(),
            intended_use: text_or_empty(terms.intended_use),
            until: terms.until.map(to_wire),
            request_id: node.request_id(),
        };
        node.releases().answer_release(request).await?.into_inner().try_into()
    }

    /// Requests approval to refuse a request.
    pub async fn refuse(node: &Node, request: RecordId, reason: String) -> Result<Approval, CallError> {
        let request = v1::AnswerReleaseRequest {
            about: request.to_string(),
            grant: false,
            purpose: reason,
            request_id: node.request_id(),
            ..Default::default()
        };
        node.releases().answer_release(request).await?.into_inner().try_into()
    }

    fn read(release: v1::OnwardRelease) -> Result<Self, CallError> {
        let Purpose { intended_use, text: purpose } = Purpose::from_text(&release.purpose);
        Ok(Self {
            request: parse_optional("request", &release.request)?,
            grant: parse_optional("grant", &release.grant)?,
            record: parse("record", &release.record)?,
            requested_by: parse("requested_by", &release.requested_by)?,
            to: parse("to", &release.to)?,
            purpose,
            intended_use,
            until: instant(release.until.as_ref()),
            state: release.state().into(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_open_request_has_the_released_json() {
        let release = v1::OnwardRelease {
            request: "DE-Q-8K3M9QXT2V4N6R7W".into(),
            record: "FR-E-8K3M9QXT2V4N6R7W".into(),
            requested_by: "DE".into(),
            to: "CA".into(),
            purpose: "a trial".into(),
            state: v1::ReleaseState::Open.into(),
            ..Default::default()
        };
        assert_eq!(
            serde_json::to_string(&OnwardRelease::read(release).unwrap()).unwrap(),
            r#"{"request":"DE-Q-8K3M9QXT2V4N6R7W","grant":"","record":"FR-E-8K3M9QXT2V4N6R7W","requested_by":"DE","to":"CA","purpose":"a trial","until":null,"state":"open"}"#
        );
    }
}
