//! Numbers that do not identify a subject, because different subjects have them.

/// The scheme of a document that is forged according to its own list. The true holder is somebody else.
pub const FALSE_SCHEME: &str = "false";

/// The scheme of a number that its list gives only in a remark or in its reasons.
pub const NOTED_SCHEME: &str = "from a remark";

/// Whether a spreadsheet or a program has rounded a number: `2.87E+11`, `2,87E+11` or `2.87E11`. The missing digits distinguished one
/// person from another. Blanks are ignored.
pub fn is_rounded(text: &str) -> bool {
    let text: String = text.split_whitespace().collect();
    let Some((number, exponent)) = text.split_once(['E', 'e']) else { return false };
    let (first, decimals) = number.split_once(['.', ',']).unwrap_or((number, ""));
    let are_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    // Without the plus sign, `1E5` can be a normal number with a letter in it.
    let power = exponent.strip_prefix('+').unwrap_or(if decimals.is_empty() { "" } else { exponent });
    first.len() == 1 && are_digits(first) && are_digits(decimals) && matches!(power.len(), 1..=3) && are_digits(power)
}

/// Whether a number was typed only to fill a field: the same digit repeated, or digits in order, such as `1234567891011`.
pub fn is_filler(text: &str) -> bool {
    const SAME_MIN: usize = 5;
    const COUNTED_MIN: usize = 7;
    const COUNTS: [&str; 4] = [
        "12345678910111213141516171819202122232425",
        "12345678901234567890123456789012345",
        "01234567890123456789",
        "98765432109876543210",
    ];
    let digits: String = text.chars().filter(|c| !matches!(c, ' ' | '-' | '.' | '/')).collect();
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return false;
    }
    let is_one_digit = digits.len() >= SAME_MIN && digits.bytes().all(|byte| Some(byte) == digits.bytes().next());
    is_one_digit || (digits.len() >= COUNTED_MIN && COUNTS.iter().any(|count| count.starts_with(&digits)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounded_and_filler_numbers_are_recognized() {
        for text in ["2.87E+11", "2,87E+11", "3E+14", "1.234567E+15", "2.87E11", "2.87e11"] {
            assert!(is_rounded(text), "{text}");
        }
        for text in ["2870E11", "E+11", "12.5E+3", "AE+11", "287000000000", "1E5", "2.E", "2.5E-3", "é2.8E+11"] {
            assert!(!is_rounded(text), "{text}");
        }
        for text in ["1234567891011", "123456789", "0000000", "11111", "9876543210", "123-456-789"] {
            assert!(is_filler(text), "{text}");
        }
        for text in ["123456", "0000", "5430312277059", "A1234567", "", "1223334444"] {
            assert!(!is_filler(text), "{text}");
        }
    }
}
