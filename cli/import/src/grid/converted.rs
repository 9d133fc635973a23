//! Texts that a spreadsheet program converts, and what it makes of them. CSV shows that only by their form.

use crate::dates::any_month;

/// Spreadsheets convert no longer text.
const CONVERTED_MAX_CHARS: usize = 30;

/// Whether a spreadsheet may read this text in CSV as a number, a date or a boolean: `007`, `May 15`, `True`.
pub fn is_converted(text: &str) -> bool {
    let is_digit = |c: char| c.is_ascii_digit();
    let is_boolean = ["true", "false", "vrai", "faux", "wahr", "falsch"].iter().any(|it| it.eq_ignore_ascii_case(text));
    text.chars().nth(CONVERTED_MAX_CHARS).is_none()
        && (is_boolean || text.starts_with(is_digit) || (text.contains(is_digit) && has_only_months(text)))
}

/// Whether a text has a form in which spreadsheets save dates, and nobody writes a name: `05/15/26`, `15-May`, `15. Mai`.
pub fn looks_like_date(text: &str) -> bool {
    let parts: Vec<&str> = text.split(['/', '-', '.']).map(str::trim).filter(|it| !it.is_empty()).take(4).collect();
    let is_number = |part: &str| matches!(part.len(), 1 | 2 | 4) && part.bytes().all(|byte| byte.is_ascii_digit());
    let numbers = parts.iter().filter(|part| is_number(part)).count();
    match (parts.len(), numbers) {
        (3, 3) => true,
        (3, 2) | (2, 1) => parts.iter().any(|part| part.len() >= 3 && any_month(part).is_some()),
        _ => false,
    }
}

/// Whether a text is what a failed formula shows, in any language, or a column that is too narrow.
pub fn is_formula_error(text: &str) -> bool {
    /// Those without punctuation.
    const WORDS: [&str; 5] = ["NV", "YOK", "HIÁNYZIK", "NEDOSTUPNÝ", "PUUTTUU"];
    let Some(name) = text.strip_prefix('#') else {
        // LibreOffice numbers its own.
        let (word, number) = text.split_once(':').unwrap_or_default();
        return matches!(word.trim(), "Err" | "Fehler") && matches!(number.trim().parse(), Ok(500..600_u16));
    };
    let is_capitals =
        name.contains(char::is_uppercase) && !name.contains(|c: char| c.is_lowercase() || matches!(c, '1'..='9'));
    (is_capitals && (name.ends_with(['!', '?']) || name.contains(['/', '_']) || WORDS.contains(&name)))
        || (name.len() > 1 && name.bytes().all(|byte| byte == b'#'))
}

fn has_only_months(text: &str) -> bool {
    let mut words = text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
    words.all(|word| word.len() >= 3 && any_month(word).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_only(is: fn(&str) -> bool, these: &str, others: &str) {
        these.split('|').for_each(|text| assert!(is(text), "{text}"));
        others.split('|').for_each(|text| assert!(!is(text), "{text}"));
    }

    #[test]
    fn errors_are_known_in_any_language() {
        let errors = "#N/A|#NV|#BEZUG!|#SPILL!|#DIV/0!|#¿NOMBRE?|#Н/Д|#ÜBERLAUF!|#GETTING_DATA|#####|Err:502|Err :522";
        assert_only(is_formula_error, errors, "#|#12/B|#MAHER|#Why?|#04-01 HARBOUR RD!|Room:502");
    }

    #[test]
    fn names_that_become_dates_are_told_from_what_they_become() {
        assert_only(is_converted, "May 15|SEPT2|mars 23|007|(12)|True", "May|Unit 450|FR-P-0123|X-0123");
        let dates = "05/15/26|15.05.2026|2026-05-15|15-May|15. Mai|15-févr.|May-15|15-May-26";
        assert_only(looks_like_date, dates, "May 15|17 November|M-19|X-1|450|7-Eleven");
    }
}
