//! Converts to and from wire types. Parse errors name the field. No prost type leaves this crate.

mod ballots;
mod batches;
mod codes;
mod fields;
mod gaps;
mod imports;
mod items;
mod lists;
mod matches;
mod members;
mod policies;
mod records;
mod reviews;
pub(crate) mod screening;

pub(crate) use self::ballots::{ballot, ballot_state, consequences, from_choice, with_consequences};
pub(crate) use self::batches::{approval_item, item_signatures, left_out, set_decision, with_attention};
pub(crate) use self::codes::{cautions, code, raw_code};
pub(crate) use self::fields::{
    access_record, approval, deadline, from_time, limit, page_size, parse, parse_optional, policy, policy_version,
    segment, signature, time,
};
pub(crate) use self::gaps::{
    compared_measure, drafting, gap, gap_drafts, gap_filter, gap_judgement, scope_preview, scope_version,
};
pub(crate) use self::imports::{newest_snapshot, snapshot};
pub(crate) use self::items::{held_copy, proven_items, sealed_item};
pub(crate) use self::lists::{entry, entry_status, from_measure, list_status, publication, quorum};
pub(crate) use self::matches::{candidate, matched_subject};
pub(crate) use self::members::members;
pub(crate) use self::policies::{case_outcome, effective_time, explanation, party_group, policies_preview, simulation};
pub(crate) use self::records::{
    delisting_request, held_record, kind, lost_record, message, onward_release, parse_standing, recall,
    received_recall, record, record_because, release_preview, retained_copy, withheld_share,
};
pub(crate) use self::reviews::{from_review_reasons, review_reasons};
