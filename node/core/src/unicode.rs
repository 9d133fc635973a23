//! Detects the form of Unicode that a file has, and converts it to UTF-8.

/// A form of Unicode.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    Utf8,
    Utf16LittleEndian,
    Utf16BigEndian,
}

/// The form that the first bytes of a file show, and the length of its byte order mark. UTF-16 without a mark is detected because every
/// other byte is 0, which no other text has.
pub fn form_of(start: &[u8]) -> Option<(Form, usize)> {
    const LOOKED_AT: usize = 4096;
    match start {
        [0xEF, 0xBB, 0xBF, ..] => return Some((Form::Utf8, 3)),
        [0xFF, 0xFE, ..] => return Some((Form::Utf16LittleEndian, 2)),
        [0xFE, 0xFF, ..] => return Some((Form::Utf16BigEndian, 2)),
        _ => {}
    }
    let start = start.get(..LOOKED_AT).unwrap_or(start);
    let zeros = |first: usize| start.iter().skip(first).step_by(2).filter(|byte| **byte == 0).count();
    let (even, odd, pairs) = (zeros(0), zeros(1), start.len() / 2);
    let is_every_other = |these: usize, others: usize| pairs > 1 && these * 4 >= pairs && others * 50 <= pairs;
    if is_every_other(odd, even) {
        Some((Form::Utf16LittleEndian, 0))
    } else if is_every_other(even, odd) {
        Some((Form::Utf16BigEndian, 0))
    } else {
        None
    }
}

/// Removes a byte order mark, and converts UTF-16 to UTF-8. Other bytes stay as they are.
pub fn in_utf_8(mut bytes: Vec<u8>) -> Vec<u8> {
    let Some((form, mark_bytes)) = form_of(&bytes) else { return bytes };
    bytes.drain(..mark_bytes);
    match form {
        Form::Utf8 => bytes,
        Form::Utf16LittleEndian => from_utf_16(&bytes, u16::from_le_bytes).into_bytes(),
        Form::Utf16BigEndian => from_utf_16(&bytes, u16::from_be_bytes).into_bytes(),
    }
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
    fn utf_16_is_converted_with_and_without_a_mark() {
        for bytes in [&b"\xFF\xFEa\0\xE9\0"[..], b"\xFE\xFF\0a\0\xE9", b"a\0\xE9\0", b"\0a\0\xE9"] {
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
