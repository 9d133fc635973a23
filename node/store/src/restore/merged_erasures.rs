//! Merges copies of the file `erasures` from different times, for a store that is restored from a backup.

use std::cmp::Reverse;

use crate::restore::erasure_journal::is_whole;

/// Whether a text can be a file of erasures. A crash can leave incomplete lines, but only with characters of ids, or zeros.
pub fn is_erasures(text: &str) -> bool {
    let mut lines = text.lines().map(|line| line.trim_matches('\0')).filter(|line| !line.is_empty()).peekable();
    let is_of_ids = |byte: u8| byte.is_ascii_alphanumeric() || b"- \n\r\0".contains(&byte);
    text.bytes().all(is_of_ids) && (lines.peek().is_none() || lines.any(is_whole))
}

/// Appends to the backup's own file what the others have beyond it.
///
/// INVARIANT: the backup's bytes stay at the beginning, because its database knows the file by its length. A line that the backup has,
/// too, is appended again if it comes later in another file: the record may have been shared again in between.
pub fn merge_erasures(of_backup: String, mut others: Vec<String>) -> String {
    // The longest continuation first, so that the result begins with it: a PostgreSQL database may be newer than the backup.
    others.sort_by_key(|other| Reverse((other.starts_with(&of_backup), other.len())));
    let mut merged = of_backup;
    for other in others {
        if other.starts_with(&merged) {
            merged = other;
            continue;
        }
        let pairs = other.split_inclusive('\n').zip(merged.split_inclusive('\n'));
        let same = pairs.take_while(|(theirs, ours)| theirs == ours).count();
        for line in other.lines().skip(same).filter(|line| is_whole(line)) {
            merged.extend(["\n", line, "\n"]);
        }
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_store::{record, version};

    /// Odd numbers are destroyed copies, even ones are own records that were taken back or erased.
    fn file(numbers: &[u8]) -> String {
        let line = |n: &u8| match n % 2 {
            1 => format!("\n{}\n", record("DE", *n)),
            _ if *n == 6 => format!("\n{} {} erased\n", record("FR", *n), "ab".repeat(32)),
            _ if *n == 4 => format!("\n{} all\n", record("FR", *n)),
            _ => format!("\n{} {}\n", record("FR", *n), version(1)),
        };
        numbers.iter().map(line).collect()
    }

    #[test]
    fn copies_of_one_file_give_the_newest_in_any_order() {
        for others in [[&[1][..], &[1, 2, 3], &[1, 2, 3, 2]], [&[1, 2, 3, 2], &[], &[1, 2, 3]]] {
            assert_eq!(merge_erasures(file(&[1, 2]), others.map(file).to_vec()), file(&[1, 2, 3, 2]));
        }
    }

    #[test]
    fn files_that_differ_lose_no_line_and_the_backups_bytes_come_first() {
        let merged = merge_erasures(file(&[1, 2]), vec![file(&[7]), file(&[1, 4, 6, 5]), file(&[1, 2, 3])]);
        assert_eq!(merged, file(&[1, 2, 3, 4, 6, 5, 7]));
    }

    #[test]
    fn an_incomplete_line_does_not_swallow_the_next() {
        let torn = format!("{}\nDE-P-Z", file(&[1]));
        assert!(is_erasures(&torn));
        assert_eq!(merge_erasures(torn.clone(), vec![file(&[1, 3])]), torn + &file(&[3]));
    }

    #[test]
    fn other_files_are_not_erasures() {
        assert!(is_erasures("") && is_erasures(&file(&[1, 2])));
        assert!(!is_erasures("member = \"FR\"\n") && !is_erasures("some words\n"));
    }
}
