//! Numbers with nouns: `1 gap`, `2 gaps`.

/// `thing` is the singular, such as `record` or `pair of records`.
pub fn counted(number: impl ToString, thing: &str) -> String {
    let number = number.to_string();
    if number == "1" {
        return format!("1 {thing}");
    }
    let (noun, rest) = thing.split_at(thing.find(" of ").unwrap_or(thing.len()));
    format!("{number} {}{rest}", plural(noun))
}

fn plural(noun: &str) -> String {
    let ends_with = |ends: &[&str]| ends.iter().any(|end| noun.ends_with(end));
    match noun.strip_suffix('y') {
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{stem}ies"),
        _ if ends_with(&["s", "x", "ch", "sh"]) => format!("{noun}es"),
        _ => format!("{noun}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_is_singular_and_other_counts_are_plural() {
        for (thing, expected) in [
            ("gap", "gaps"),
            ("entry", "entries"),
            ("day", "days"),
            ("access", "accesses"),
            ("log entry", "log entries"),
            ("pair of records", "pairs of records"),
        ] {
            assert_eq!(counted(1_u64, thing), format!("1 {thing}"));
            assert_eq!(counted(0_usize, thing), format!("0 {expected}"));
            assert_eq!(counted(12, thing), format!("12 {expected}"));
        }
    }
}
