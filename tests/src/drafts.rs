//! Many complete drafts about invented people, for tests and benchmarks of sets.

use comity_proto::v1;
use tokio::task::JoinSet;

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
    let (mut calls, mut ids) = (JoinSet::new(), Vec::new());
    for number in 0..count {
        if calls.len() == CONCURRENT_CALLS {
            ids.extend(calls.join_next().await.transpose()?.transpose()?);
        }
        let staff = staff.clone();
        calls
            .spawn(async move { staff.draft(v1::RecordKind::Proposal, &document(number)).await.map(|draft| draft.id) });
    }
    while let Some(drafted) = calls.join_next().await {
        ids.push(drafted??);
    }
    Ok(ids)
}

fn document(number: usize) -> String {
    let name = format!("{}, {}", word(2 * number).to_uppercase(), word(2 * number + 1));
    let statement = "The person procured precursors for the programme, and knew what they were for. ".repeat(8);
    let document = serde_json::json!({
        "title": name,
        "marking": { "tier": "official" },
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
