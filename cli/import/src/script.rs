//! Which script a name is written in.

use comity_core::subjects::subject::Script;
use unicode_script::{Script as Written, UnicodeScript as _};

/// The script of most letters of a text (ISO 15924). `None` if it has no letters.
pub(crate) fn of(text: &str) -> Option<Script> {
    let mut counts: Vec<(Written, usize)> = Vec::new();
    // Most letters need no table lookup.
    let script = |c: char| match c {
        'A'..='Z' | 'a'..='z' => Written::Latin,
        _ if c.is_ascii() => Written::Common,
        _ => c.script(),
    };
    for script in text.chars().map(script) {
        if matches!(script, Written::Common | Written::Inherited | Written::Unknown) {
            continue;
        }
        match counts.iter_mut().find(|(known, _)| *known == script) {
            Some((_, count)) => *count += 1,
            None => counts.push((script, 1)),
        }
    }
    // If two scripts have equally many letters, take the first.
    let (script, _) = counts.into_iter().rev().max_by_key(|(_, count)| *count)?;
    script.short_name().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_script_is_detected_from_the_letters() {
        for (text, expected) in [
            ("AL-HASSAN, Bassam", Some("Latn")),
            ("بسام الحسن", Some("Arab")),
            ("Башар Асад", Some("Cyrl")),
            ("김정은 (K)", Some("Hang")),
            ("12-3", None),
        ] {
            assert_eq!(of(text).map(|s| s.to_string()).as_deref(), expected, "{text}");
        }
    }
}
