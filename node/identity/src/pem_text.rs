//! PEM as Windows saves it.

const BEGIN: &[u8] = b"-----BEGIN ";
const UTF_8_MARK: &[u8] = "\u{feff}".as_bytes();

/// Makes ASCII of PEM that is in UTF-16 or has byte order marks, also between files that were appended. Anything else stays as it is. It
/// makes no copy, because the text may be a private key.
pub(crate) fn make_plain(bytes: &mut Vec<u8>) {
    let is_plain = |byte: &u8| byte.is_ascii() && *byte != 0;
    let is_marked =
        comity_core::text::unicode::has_mark(bytes) || bytes.windows(UTF_8_MARK.len()).any(|it| it == UTF_8_MARK);
    let begins = |line: &[u8]| line.iter().filter(|byte| is_plain(byte)).take(BEGIN.len()).eq(BEGIN);
    if is_marked && bytes.split(|byte| *byte == b'\n').any(begins) {
        bytes.retain(is_plain);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_pem_is_changed() {
        let plain = |mut bytes: Vec<u8>| {
            make_plain(&mut bytes);
            String::from_utf8(bytes).unwrap()
        };
        let pem = "-----BEGIN X-----\r\nAA==\r\n-----END X-----\r\n";
        assert_eq!(plain(format!("{pem}\u{feff}{pem}").into()), pem.repeat(2));
        assert_eq!(plain(format!("\u{feff}{pem}").encode_utf16().flat_map(u16::to_le_bytes).collect()), pem);
        let json = format!("\u{feff}[\"é\", {pem:?}]");
        assert_eq!(plain(json.clone().into()), json);
    }
}
