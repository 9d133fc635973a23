//! Divides prose into sentences, to quote those that have changed.

/// The sentences of a text. Together they are the whole text: each has the space that follows it.
pub fn sentences(text: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut start = 0;
    let mut end = 0;
    let mut has_ended = false;
    for word in text.split_inclusive(|c: char| c.is_whitespace() || c == '。') {
        // The full stop of an abbreviation, as in "No. 4", ends no sentence.
        has_ended &= !word.starts_with(|c: char| c.is_numeric() || c.is_lowercase());
        if has_ended && !word.trim().is_empty() {
            found.extend(text.get(start..end));
            start = end;
            has_ended = false;
        }
        end += word.len();
        has_ended |= word.trim_end_matches(' ').ends_with(['.', '!', '?', '؟', '。', '\n']);
    }
    found.extend(text.get(start..));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_full_stop_of_an_abbreviation_ends_no_sentence() {
        assert_eq!(sentences("He led it. No. 4 was his unit."), ["He led it. ", "No. 4 was his unit."]);
    }
}
