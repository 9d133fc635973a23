//! Converts a text with a byte order mark to UTF-8.

const UTF_8_MARK: &[u8] = b"\xEF\xBB\xBF";
const LITTLE_ENDIAN_MARK: &[u8] = b"\xFF\xFE";
const BIG_ENDIAN_MARK: &[u8] = b"\xFE\xFF";

/// Whether a text begins with the byte order mark of UTF-8 or UTF-16.
pub fn has_mark(bytes: &[u8]) -> bool {
    [UTF_8_MARK, LITTLE_ENDIAN_MARK, BIG_ENDIAN_MARK].iter().any(|mark| bytes.starts_with(mark))
}

/// Removes a byte order mark, and converts the UTF-16 that follows one to UTF-8. Other bytes stay as they are.
pub fn in_utf_8(mut bytes: Vec<u8>) -> Vec<u8> {
    if let Some(text) = bytes.strip_prefix(LITTLE_ENDIAN_MARK) {
        return from_utf_16(text, u16::from_le_bytes).into_bytes();
    }
    if let Some(text) = bytes.strip_prefix(BIG_ENDIAN_MARK) {
        return from_utf_16(text, u16::from_be_bytes).into_bytes();
    }
    if bytes.starts_with(UTF_8_MARK) {
        bytes.drain(..UTF_8_MARK.len());
    }
    bytes
}

/// Each invalid character becomes one U+FFFD, as in the WHATWG Encoding Standard.
fn from_utf_16(bytes: &[u8], unit_of: fn([u8; 2]) -> u16) -> String {
    let (pairs, rest) = bytes.as_chunks();
    let units: Vec<u16> = pairs.iter().copied().map(unit_of).collect();
    let mut text = String::from_utf16_lossy(&units);
    // A single byte after the first half of a surrogate pair belongs to the same character, which is replaced already.
    if !rest.is_empty() && !matches!(units.last(), Some(0xD800..=0xDBFF)) {
        text.push(char::REPLACEMENT_CHARACTER);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_is_removed_and_other_encodings_stay() {
        assert_eq!(in_utf_8(b"\xEF\xBB\xBF{}".to_vec()), b"{}");
        assert_eq!(in_utf_8(b"\xE9".to_vec()), b"\xE9");
    }

    #[test]
    fn utf_16_is_converted_in_both_byte_orders() {
        for bytes in [&b"\xFF\xFEa\0\xE9\0"[..], b"\xFE\xFF\0a\0\xE9"] {
            assert_eq!(in_utf_8(bytes.to_vec()), "aé".as_bytes(), "{bytes:?}");
        }
    }

    #[test]
    fn a_character_that_is_cut_off_is_replaced_once() {
        for bytes in [&b"\xFF\xFEa\0b"[..], b"\xFF\xFEa\0\x3D\xD8", b"\xFF\xFEa\0\x3D\xD8\x01"] {
            assert_eq!(in_utf_8(bytes.to_vec()), "a\u{FFFD}".as_bytes(), "{bytes:?}");
        }
    }
}
