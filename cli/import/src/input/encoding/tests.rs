use std::io::{Read as _, Write as _};

use proptest::prelude::*;

use super::*;
use crate::input::{Input, Progress};

/// The text of a file, or the message about it.
fn read(bytes: &[u8], named: &str) -> String {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, bytes).unwrap();
    let named = (!named.is_empty()).then(|| named.parse().unwrap());
    if let Err(error) = crate::ensure_text(file.path(), named) {
        return error.to_string().split_once(": ").unwrap().1.to_owned();
    }
    let mut text = String::new();
    Input::open(file.path(), named, &Progress::default()).unwrap().into_reader().read_to_string(&mut text).unwrap();
    text
}

#[test]
fn a_mark_decides_then_the_user_then_the_declaration() {
    let declared = |label: &str, name: &[u8]| [format!("<?xml encoding = '{label}'?>").as_bytes(), name].concat();
    for (bytes, named) in [
        ("Šime".as_bytes().to_vec(), ""),
        ("\u{feff}Šime".as_bytes().to_vec(), "windows-1251"),
        ("\u{feff}Šime".encode_utf16().flat_map(u16::to_be_bytes).collect(), "cp850"),
        ("Šime".encode_utf16().flat_map(u16::to_le_bytes).collect(), "utf-16le"),
        (b"\x8Aime".to_vec(), "1250"),
        (b"\xE6ime".to_vec(), "IBM852"),
        (declared("iso-8859-2", b"\xA9ime"), ""),
        (declared("iso-8859-2", b"\x8Aime"), "windows-1250"),
        (declared("iso-8859-2", "Šime".as_bytes()), "utf-8"),
        (declared("utf-16", "Šime".as_bytes()), ""),
    ] {
        assert_eq!(read(&bytes, named).rsplit('>').next(), Some("Šime"), "{bytes:?} as {named}");
    }
}

#[test]
fn other_bytes_are_refused_with_their_line_and_both_remedies() {
    let expected =
        "line 2: not UTF-8 text: save the file as UTF-8 (\"CSV UTF-8\" in a spreadsheet), or name its encoding";
    assert_eq!(read(b"name\nJos\xE9\n", ""), expected);
    let late = ["name\n".repeat(50_000).as_bytes(), b"Jos\xC3"].concat();
    for (bytes, named, expected) in [
        (late.as_slice(), "", "line 50001: not UTF-8 text:"),
        (b"\xEF\xBB\xBFname\nJos\xE9", "windows-1252", "line 2: not UTF-8 text:"),
        (b"n\0a\0m\0e\0", "", "line 1: not UTF-8 text, because it has a NUL byte"),
        (b"\xFF\xFE\0\0n\0\0\0", "", "line 1: not UTF-16LE text, because it has a NUL byte"),
        (b"name\n\xD5\n", "cp857", "line 2: not cp857 text"),
        (b"<?xml encoding='klingon'?>", "", "line 1: the XML declares the unknown encoding `klingon`"),
    ] {
        assert!(read(bytes, named).starts_with(expected), "{}", read(bytes, named));
    }
}

#[test]
fn utf_8_is_refused_under_a_legacy_encoding_also_if_it_is_packed() {
    let text = format!("{}Šime", "name\n".repeat(50_000));
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::none());
    packed.write_all(text.as_bytes()).unwrap();
    let declared = "<?xml encoding='windows-1250'?>Šime".as_bytes().to_vec();
    for (bytes, named) in [(text.into_bytes(), "windows-1250"), (packed.finish().unwrap(), "cp1250"), (declared, "")] {
        assert_eq!(read(&bytes, named), "it is in UTF-8, and not in windows-1250: name the encoding utf-8");
    }
    assert_eq!(read(b"name", "windows-1250"), "name");
}

#[test]
fn every_offered_encoding_is_known() {
    for (name, _) in Encoding::CHOICES {
        assert_eq!(name.parse::<Encoding>().unwrap().to_string().to_lowercase(), name);
    }
}

proptest! {
    #[test]
    fn the_size_of_the_pieces_changes_nothing(text in "[a-z\nä-ü東京김]{0,40}", size in 1_usize..8) {
        for (encoding, bytes) in [
            (Encoding::UTF_8, text.as_bytes().to_vec()),
            ("utf-16le".parse().unwrap(), text.encode_utf16().flat_map(u16::to_le_bytes).collect()),
            ("gb18030".parse().unwrap(), encoding_rs::GB18030.encode(&text).0.into_owned()),
        ] {
            let mut read = String::new();
            DecodingReader::new(io::BufReader::with_capacity(size, bytes.as_slice()), encoding).read_to_string(&mut read)?;
            prop_assert_eq!(&read, &text);
        }
    }
}
