//! Several values in one cell: `(1) Chaman (2) Spin Boldak`, `1) Mullah, 2) Maulavi`, `a) Germany b) Algeria`.

use crate::element::non_placeholder;

/// Splits a cell with numbered values. Returns the whole text if it has no numbers. `(1)-(3) Algeria (4) Morocco` has four values.
pub(crate) fn split(text: &str) -> Vec<&str> {
    places(text).into_iter().flatten().collect()
}

/// Like [`split`], with `None` for a number without a value, as in `(1) - (2) Kabul`. For cells whose values belong to those of another.
pub(crate) fn places(text: &str) -> Vec<Option<&str>> {
    let Some((mut number, mut rest)) = marker(text.trim_start(), 1) else {
        return value(text).into_iter().map(Some).collect();
    };
    let mut values = Vec::new();
    loop {
        let first = number;
        // `(1)-(3)`, `(1) to (3)`, `(1) (2)`: the next value applies to all these numbers.
        while let Some((last, after)) = range(rest, number + 1) {
            (number, rest) = (last, after);
        }
        let next = rest.char_indices().skip(1).find_map(|(at, _)| {
            let (before, after) = rest.split_at_checked(at)?;
            // A marker with an opening bracket can be anywhere; one without it must follow a space.
            let may_begin = after.starts_with('(') || before.ends_with(|c: char| c.is_whitespace());
            let (following, after) = marker(after, number + 1).filter(|_| may_begin)?;
            Some((before, following, after))
        });
        let text = next.map_or(rest, |(before, ..)| before);
        values.extend((first..=number).map(|_| value(text)));
        match next {
            Some((_, following, after)) => (number, rest) = (following, after),
            None => return values,
        }
    }
}

/// Reads `(2)`, `2)` or `b)`, if it is the expected number.
fn marker(text: &str, due: u32) -> Option<(u32, &str)> {
    let inner = text.strip_prefix('(').unwrap_or(text);
    let (label, rest) = [1, 2].into_iter().find_map(|digits| {
        let (label, rest) = inner.split_at_checked(digits)?;
        Some((label, rest.strip_prefix(')')?))
    })?;
    let number = match label.as_bytes() {
        [letter @ b'a'..=b'z'] => u32::from(letter - b'a') + 1,
        digits if digits.iter().all(u8::is_ascii_digit) => label.parse().ok()?,
        _ => return None,
    };
    (number == due).then_some((number, rest))
}

fn range(text: &str, from: u32) -> Option<(u32, &str)> {
    const MOST: u32 = 30;
    // `(1) - (2) Shabwa` has a dash for the first value, and `(1)-(2) Algeria` is a range.
    if text.strip_prefix(" - ").is_some_and(|rest| marker(rest, from).is_some()) {
        return None;
    }
    let text = text.trim_start();
    let text = ["-", "–", "to ", "and ", ""].into_iter().find_map(|word| text.strip_prefix(word))?.trim_start();
    (from..=from.saturating_add(MOST)).find_map(|number| marker(text, number))
}

fn value(text: &str) -> Option<&str> {
    let text = text.trim_matches(|c: char| c.is_whitespace() || matches!(c, ',' | ';'));
    non_placeholder(text).filter(|text| text.chars().any(char::is_alphanumeric))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn reads_every_way_of_numbering() {
        for (text, expected) in [
            ("Kandahar", vec!["Kandahar"]),
            (" - ", vec![]),
            ("1) Saudi Arabia 2) Qatar", vec!["Saudi Arabia", "Qatar"]),
            ("(1) Germany (b) Algeria", vec!["Germany", "Algeria"]),
            ("a) General b)Major General", vec!["General", "Major General"]),
            ("1) Mullah, 2) Maulavi, 3) Haji.", vec!["Mullah", "Maulavi", "Haji."]),
            (
                "(1) MM611523 (Filipino) (2004) (2) EE947317 (2000-2001)",
                vec!["MM611523 (Filipino) (2004)", "EE947317 (2000-2001)"],
            ),
            ("(1)-(2) Indonesia", vec!["Indonesia", "Indonesia"]),
            ("(1) (2) Egypt", vec!["Egypt", "Egypt"]),
            ("(1) to (3) Algeria (4) Morocco", vec!["Algeria", "Algeria", "Algeria", "Morocco"]),
            ("(1) Haidra (2)-(3) -", vec!["Haidra"]),
            ("Unit (2) of the guard", vec!["Unit (2) of the guard"]),
        ] {
            assert_eq!(split(text), expected, "{text}");
        }
    }

    #[test]
    fn a_dash_keeps_the_place_of_a_value() {
        assert_eq!(places("(1) - (2) Shabwa (3)-(4) - (5) Aden"), [None, Some("Shabwa"), None, None, Some("Aden")]);
    }

    proptest! {
        #[test]
        fn splitting_restores_numbered_values(values in prop::collection::vec("[A-Z][a-z]{2,8}( [A-Z][a-z]{2,8})?", 1..9)) {
            let text: Vec<String> = values.iter().zip(1..).map(|(value, number)| format!("({number}) {value}")).collect();
            let text = text.join(" ");
            prop_assert_eq!(split(&text), values);
        }

        #[test]
        fn splitting_never_panics(text in "[0-9a-c()é, -]{0,60}") {
            split(&text);
        }
    }
}
