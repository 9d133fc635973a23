//! The differences between two sets of facts.

use std::collections::BTreeSet;

use comity_core::sharing::dossier::Difference;

use crate::facts::Facts;

/// Of a longer line that has changed, the equal sentences at its beginning and end are left out.
const WHOLE_LINE_MAX_BYTES: usize = 300;

/// The order of a fact's lines does not count.
pub(crate) fn differences(before: &Facts, after: &Facts) -> Vec<Difference> {
    let mut seen = BTreeSet::new();
    let labels = after.0.iter().chain(&before.0).map(|(label, _)| *label).filter(|label| seen.insert(*label));
    let mut found = Vec::new();
    for label in labels {
        let old_lines = lines(before, label);
        let new_lines = lines(after, label);
        let mut was = Vec::from_iter(old_lines.difference(&new_lines).cloned());
        let mut now = Vec::from_iter(new_lines.difference(&old_lines).cloned());
        if let ([old], [new]) = (was.as_mut_slice(), now.as_mut_slice())
            && old.len().min(new.len()) > WHOLE_LINE_MAX_BYTES
        {
            [*old, *new] = changed_sentences(old, new);
        }
        if !was.is_empty() || !now.is_empty() {
            found.push(Difference { fact: label.to_owned(), was, now });
        }
    }
    found
}

fn lines(facts: &Facts, wanted: &str) -> BTreeSet<String> {
    let lines = facts.0.iter().filter(|(label, _)| *label == wanted).flat_map(|(_, lines)| lines);
    lines.map(|parts| parts.join("; ")).collect()
}

/// Both texts from the first sentence that differs to the last. Each keeps at least one.
fn changed_sentences(old: &str, new: &str) -> [String; 2] {
    let [old, new] = [old, new].map(|text| Vec::from_iter(text.split_inclusive(". ")));
    let spare = old.len().min(new.len()).saturating_sub(1);
    let head = old.iter().zip(&new).take(spare).take_while(|(old, new)| old == new).count();
    let tail = old.iter().rev().zip(new.iter().rev()).take(spare - head).take_while(|(old, new)| old == new).count();
    [old, new].map(|sentences| {
        let changed = sentences.get(head..sentences.len() - tail).unwrap_or_default().concat();
        format!("{}{changed}{}", if head > 0 { "… " } else { "" }, if tail > 0 { "…" } else { "" })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_equal_sentences_at_the_ends_are_left_out() {
        assert_eq!(changed_sentences("A. He did. C.", "A. He did not. C."), ["… He did. …", "… He did not. …"]);
        assert_eq!(changed_sentences("A. B.", "A. B. C."), ["… B.", "… B. C."]);
        assert_eq!(changed_sentences("A. B. C.", "X. B. Y."), ["A. B. C.", "X. B. Y."]);
    }
}
