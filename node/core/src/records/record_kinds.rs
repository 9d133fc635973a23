//! The kinds of records. New kinds are added here. The methods of each document are in its own file under `document/`.

/// Passes all kinds to a macro: a description, the name in documents and policies, the letter in ids, the type of the document, and the
/// type of what the `read` view shows. A new kind takes the letter of the kind as which policies are to decide it
/// ([`crate::RecordKind::base`]).
macro_rules! record_kinds {
    ($receiver:ident) => {
        $receiver! {
            /// A member's reasons for designating a subject.
            Proposal, "proposal", "P", Box<Proposal>, Box<ProposalRead>;
            /// A partner's answer to a shared proposal. It has no legal effect.
            Opinion, "opinion", "O", Opinion, Opinion;
            /// An attack: when, where, with what, and who found what.
            Incident, "incident", "I", Incident, IncidentRead;
            /// A reference to material that stays with its originator.
            Evidence, "evidence", "E", Box<Evidence>, EvidenceRead;
            /// A request to the originator to release a record to another party.
            Request, "request", "Q", Request, Request;
            /// The originator's answer to a request.
            Grant, "grant", "G", Grant, Grant;
            /// The originator wants a record to be deleted by everybody who received it.
            Recall, "recall", "R", Recall, Recall;
            /// A request that an entry be removed from the list, for the member that proposed it.
            DelistingRequest, "delisting_request", "O", DelistingRequest, DelistingRequest;
            /// The answer that the entry stays on the list.
            DelistingRefusal, "delisting_refusal", "O", DelistingRefusal, DelistingRefusal;
            /// A request for assistance.
            Inquiry, "inquiry", "O", Inquiry, Inquiry;
            /// That a request for assistance was answered by sharing records, or is declined.
            InquiryReply, "inquiry_reply", "O", InquiryReply, InquiryReply;
        }
    };
}
pub(crate) use record_kinds;
