//! Finds the ids of records, entries and ballots in any text.

use std::collections::BTreeSet;

use crate::RecordId;
use crate::list::{BallotId, EntryId};

/// Word processors put these in the place of a hyphen.
const DASHES: [char; 6] = ['-', '\u{2010}', '\u{2011}', '\u{2012}', '\u{2013}', '\u{2212}'];

/// The ids as comity writes them, whatever their letter case in the text. An id need not exist.
pub fn mentioned_ids(text: &str) -> BTreeSet<String> {
    let mut ids = BTreeSet::new();
    for word in text.split(|c: char| !c.is_ascii_alphanumeric() && !DASHES.contains(&c)) {
        let parts: Vec<&str> = word.split(DASHES).collect();
        // The ids of records and of entries both have three parts, and a file's name can have more around them.
        for three in parts.windows(3) {
            let id = three.join("-").to_ascii_uppercase();
            let record = id.parse::<RecordId>().map(|id| id.to_string());
            ids.extend(record.ok().or_else(|| Some(id.parse::<EntryId>().ok()?.to_string())));
        }
        let digests = parts.into_iter().filter(|part| part.len() == 2 * size_of::<BallotId>());
        ids.extend(digests.filter_map(|part| Some(part.to_ascii_lowercase().parse::<BallotId>().ok()?.to_string())));
    }
    ids
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_is_found_in_any_sentence_and_no_part_of_one_is() {
        let ballot = "ab".repeat(32);
        for (text, expected) in [
            ("See CW-2026-0001's file (cw\u{2011}2026\u{2011}0002).", &["CW-2026-0001", "CW-2026-0002"][..]),
            ("annex-CW-2026-0001-b.pdf, agreed:CW-2026-0001", &["CW-2026-0001"]),
            ("القيدCW-2026-0001،fr-p-8k3m9qxt2v4n6r7w", &["CW-2026-0001", "FR-P-8K3M9QXT2V4N6R7W"]),
            (&format!("ballot {}.", ballot.to_uppercase()), &[&ballot]),
            ("CW-2026-001, CW-2026-0001a, FR-P-8K3M, 2026-11-02, abababab", &[]),
        ] {
            assert_eq!(Vec::from_iter(mentioned_ids(text)), expected, "{text}");
        }
    }
}
