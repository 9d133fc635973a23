//! What a dossier's index said before a change, beside what it would say afterwards.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The lines of one fact that have gone and come. They quote the index, so they are in English.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    /// Its label in the index.
    pub fact: String,
    pub was: Vec<String>,
    pub now: Vec<String>,
}

/// As an argument of a code it is absent if there are none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Differences(Option<Vec<Difference>>);

impl Differences {
    /// Every fact is named. Their lines share `max_chars`, and end with an ellipsis where something is left out.
    pub fn new(mut all: Vec<Difference>, max_chars: usize) -> Self {
        let mut sides = Vec::from_iter(all.iter_mut().flat_map(|it| [&mut it.was, &mut it.now]));
        // What a short side does not need is left for the longer ones.
        sides.sort_by_key(|lines| lines.iter().map(String::len).sum::<usize>());
        let mut room = max_chars;
        for (sides_left, lines) in (1..=sides.len()).rev().zip(sides) {
            room -= abridge(lines, room / sides_left);
        }
        Self(Some(all).filter(|all| !all.is_empty()))
    }

    pub fn as_slice(&self) -> &[Difference] {
        self.0.as_deref().unwrap_or_default()
    }
}

/// Returns how many characters it has kept.
fn abridge(lines: &mut Vec<String>, max_chars: usize) -> usize {
    let mut kept = 0;
    for (at, line) in lines.iter_mut().enumerate() {
        if let Some((end, _)) = line.char_indices().nth(max_chars - kept) {
            line.replace_range(end.., "[…]");
            lines.truncate(at + 1);
            return max_chars;
        }
        kept += line.chars().count();
    }
    kept
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quoted = |lines: &[String]| format!("“{}”", lines.join("”, “"));
        match (self.was.as_slice(), self.now.as_slice()) {
            ([], now) => write!(f, "{}: added {}", self.fact, quoted(now)),
            (was, []) => write!(f, "{}: removed {}", self.fact, quoted(was)),
            (was, now) => write!(f, "{}: was {}, now {}", self.fact, quoted(was), quoted(now)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sharing::dossier::DossierChange;
    use crate::values::code::{Code as _, RawCode};

    #[test]
    fn a_long_text_does_not_crowd_out_a_short_fact_and_the_differences_can_be_absent() {
        let added = |fact: &str, line: String| Difference { fact: fact.into(), was: Vec::new(), now: vec![line] };
        let all = vec![added("Notes", "é".repeat(99)), added("Events", "acquittal".into())];
        let entry = "CW-2026-0001";
        let change = DossierChange::Amended { entry: entry.parse().unwrap(), differences: Differences::new(all, 18) };
        let words = "CW-2026-0001 was amended. Notes: added “ééééééééé[…]”. Events: added “acquittal”";
        assert_eq!(change.in_words(), words);
        assert_eq!(DossierChange::from_raw(&change.to_raw()), Some(change));

        let bare = RawCode::new("AMENDED").with("entry", &entry);
        assert_eq!(DossierChange::from_raw(&bare).unwrap().to_raw(), bare);
    }
}
