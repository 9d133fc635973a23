//! What partners hold of this member's records that its node's store has lost.

use comity_core::records::document::{IntendedUse, Purpose, Title};
use comity_core::sharing::holder::AfterRestore;
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::titles::{RecordTitle, Titles};
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse, parse_all, parse_optional};

#[derive(Debug, Clone, Default, Serialize)]
pub struct LostRecords {
    pub records: Vec<LostRecord>,
    pub withheld: Vec<WithheldShare>,
}

impl LostRecords {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let (mut lost, mut page_token) = (Self::default(), String::new());
        loop {
            let request = v1::ListLostRecordsRequest { page_token, ..Default::default() };
            let page = node.recalls().list_lost_records(request).await?.into_inner();
            for record in page.records {
                lost.records.push(LostRecord {
                    record: parse("record", &record.record)?,
                    parties: parse_all("parties", &record.parties)?,
                    recall: parse_optional("recall", &record.recall)?,
                });
            }
            for share in page.withheld {
                lost.withheld.push(WithheldShare::read(&share)?);
            }
            page_token = page.next_page_token;
            if page_token.is_empty() {
                break;
            }
        }
        let titles = Titles::get(node, lost.withheld.iter().map(|share| share.record)).await?;
        for share in &mut lost.withheld {
            if let Some(RecordTitle { title, banner }) = titles.of(share.record) {
                share.title = Some(title.clone());
                share.banner = Some(banner.clone());
            }
        }
        Ok(lost)
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct LostRecord {
    pub record: RecordId,
    /// Who holds it.
    pub parties: Vec<MemberId>,
    pub recall: Option<RecordId>,
}

/// A record that the node's store has, and on which a restore has left a decision.
#[derive(Debug, Clone, Serialize)]
pub struct WithheldShare {
    pub record: RecordId,
    /// The parties in any of the record's situations. They get nothing new of it.
    pub parties: Vec<MemberId>,
    pub situations: Vec<SituationAfterRestore>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<Coded<Title>>,
    /// The marking, in one line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub banner: Option<String>,
}

#[derive(Debug, Clone, Serialize)]
pub struct SituationAfterRestore {
    pub situation: AfterRestore,
    pub parties: Vec<MemberId>,
    /// The terms that parties have reported for a lost share, or for a copy that the policy has ended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub terms: Vec<ReportedTerms>,
}

/// The terms on which a party has proven to have a record.
#[derive(Debug, Clone, Serialize)]
pub struct ReportedTerms {
    pub party: MemberId,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
    /// The purpose, if the party got the record by an onward release.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub purpose: String,
    #[serde(rename = "use", skip_serializing_if = "Option::is_none")]
    pub intended_use: Option<IntendedUse>,
}

impl ReportedTerms {
    fn read(terms: &v1::ReportedTerms) -> Result<Self, CallError> {
        let Purpose { intended_use, text: purpose } = Purpose::from_text(&terms.purpose);
        let party = parse("terms.party", &terms.party)?;
        Ok(Self { party, until: instant(terms.until.as_ref()), purpose, intended_use })
    }
}

impl WithheldShare {
    fn read(share: &v1::WithheldShare) -> Result<Self, CallError> {
        let parties: Vec<MemberId> = parse_all("parties", &share.parties)?;
        let mut situations = Vec::new();
        for v1::SituationAfterRestore { situation, parties, terms } in &share.situations {
            let situation = situation.parse().unwrap_or(AfterRestore::Unknown);
            let parties = parse_all("situations.parties", parties)?;
            let terms = terms.iter().map(ReportedTerms::read).collect::<Result<_, _>>()?;
            situations.push(SituationAfterRestore { situation, parties, terms });
        }
        Ok(Self { record: parse("record", &share.record)?, parties, situations, title: None, banner: None })
    }
}
