//! The titles of records. People write some of them, and the others follow from the document.

use crate::list::EntryId;
use crate::members::member::MemberId;
use crate::records::document::stance::Stance;
use crate::records::record::RecordId;

crate::values::code::codes! {
    #[derive(thiserror::Error)]
    pub enum Title {
        /// What its author wrote.
        #[error("{text}")]
        Text = "TEXT" { text: String },
        #[error("{stance} on {proposal}")]
        Opinion = "OPINION" { stance: Stance, proposal: RecordId },
        #[error("covering note on {proposal}")]
        CoveringNote = "COVERING_NOTE" { proposal: RecordId },
        #[error("request to delist {entry}")]
        DelistingRequest = "DELISTING_REQUEST" { entry: EntryId },
        #[error("refusal of delisting request {request}")]
        DelistingRefusal = "DELISTING_REFUSAL" { request: RecordId },
        #[error("request for assistance {case}")]
        Inquiry = "INQUIRY" { case: String },
        #[error("request for assistance {inquiry}: answered")]
        InquiryAnswered = "INQUIRY_ANSWERED" { inquiry: RecordId },
        #[error("request for assistance {inquiry}: declined")]
        InquiryDeclined = "INQUIRY_DECLINED" { inquiry: RecordId },
        #[error("{record} for {to}")]
        ReleaseRequest = "RELEASE_REQUEST" { record: RecordId, to: MemberId },
        #[error("{record} for {to}: granted")]
        ReleaseGranted = "RELEASE_GRANTED" { record: RecordId, to: MemberId },
        #[error("{record} for {to}: refused")]
        ReleaseRefused = "RELEASE_REFUSED" { record: RecordId, to: MemberId },
        #[error("recall of {record}")]
        Recall = "RECALL" { record: RecordId },
    }
}
