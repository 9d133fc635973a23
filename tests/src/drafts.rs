//! Many complete drafts about invented people, for tests and benchmarks of sets.

use comity_proto::v1;
use futures::{StreamExt as _, TryStreamExt as _, stream};

use crate::Problem;
use crate::staff::Staff;

const CONCURRENT_CALLS: usize = 16;
const CONSONANTS: &[u8] = b"bdfgklmnprstvz";
const VOWELS: &[u8] = b"aeiou";

/// Drafts this many proposals that can be tabled, each about another person. Returns their ids.
///
/// # Errors
/// The error of the node or of the connection.
pub async fn draft_many(staff: &Staff, count: usize) -> Result<Vec<String>, Problem> {
    let marking = serde_json::json!({ "tier": "official" });
    draft_each(staff, v1::RecordKind::Proposal, (0..count).map(|number| proposal(number, &marking))).await
}

/// Drafts these documents, several at a time. Returns their ids in the same order.
///
/// # Errors
/// The error of the node or of the connection.
pub async fn draft_each(
    staff: &Staff,
    kind: v1::RecordKind,
    documents: impl Iterator<Item = String>,
) -> Result<Vec<String>, Problem> {
    let draft = async |document: String| staff.draft(kind, &document).await.map(|draft| draft.id);
    Ok(stream::iter(documents).map(draft).buffered(CONCURRENT_CALLS).try_collect().await?)
}

/// A proposal about the person with this number.
pub fn proposal(number: usize, marking: &serde_json::Value) -> String {
    let name = format!("{}, {}", word(2 * number).to_uppercase(), word(2 * number + 1));
    let statement = "The person procured precursors for the programme, and knew what they were for. ".repeat(8);
    let document = serde_json::json!({
        "title": name,
        "marking": marking,
        "subject": { "kind": "person", "names": [{ "full": name, "kind": "primary" }] },
        "statement_of_case": statement.trim_end(),
        "involvement": ["produces"],
        "assessment": "Two services report this independently of each other.",
    });
    document.to_string()
}

/// Four syllables that depend on the number.
fn word(number: usize) -> String {
    let digest = comity_core::sha256(number.to_string().as_bytes());
    let alphabets = [CONSONANTS, VOWELS].into_iter().cycle().take(8);
    let letters = alphabets.zip(digest).filter_map(|(letters, byte)| letters.get(usize::from(byte) % letters.len()));
    letters.map(|letter| char::from(*letter)).collect()
}
