use proptest::prelude::*;

use super::*;

#[test]
fn all_forms_of_unicode_give_the_same_text() {
    let text = "title: José Orlo\nplace: “Homs” – Syria\n";
    let utf_16 = |to_bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(to_bytes).collect::<Vec<u8>>();
    for bytes in [
        text.as_bytes().to_vec(),
        format!("\u{FEFF}{text}").into_bytes(),
        [vec![0xFF, 0xFE], utf_16(u16::to_le_bytes)].concat(),
        [vec![0xFE, 0xFF], utf_16(u16::to_be_bytes)].concat(),
        text.replace("José", "JosÃ©").into_bytes(),
    ] {
        assert_eq!(decode(&bytes).as_deref(), Ok(text), "{bytes:?}");
    }
    assert_eq!(decode(b"a\nJos\xE9").unwrap_err().line, 2);
    assert_eq!(decode(&utf_16(u16::to_le_bytes)).unwrap_err().line, 1);
}

#[test]
fn invisible_characters_are_removed_unless_they_affect_letters() {
    for (text, expected) in [
        ("  ORLAN\u{200B}TE,\u{A0}\u{A0}Mira ", "ORLANTE, Mira"),
        ("N0478\u{2060}882\u{AD}", "N0478882"),
        ("Jose\u{301}", "José"),
        ("\u{202B}A\u{202C}", "A"),
        ("Or\u{200D}lo", "Orlo"),
        ("علی\u{200C}رضا", "علی\u{200C}رضا"),
        ("a\r\nb", "a b"),
    ] {
        assert_eq!(clean(text, false), expected, "{text:?}");
    }
    assert_eq!(without_invisible("a\u{200B}  b\n\u{202E}"), "a  b\n\u{202E}");
    assert_eq!(title("l’emploi\u{A0} d’armes"), "l'emploi d'armes");
}

#[test]
fn double_encoded_texts_are_restored() {
    for (text, expected) in [
        ("JosÃ© ORLANTE", "José ORLANTE"),
        ("ÐœÐ¸Ñ€Ð° Ðž", "Мира О"),
        ("itâ€™s", "it’s"),
        ("« CAFÉ »", "« CAFÉ »"),
        ("CAFÉ»", "CAFÉ»"),
        ("JOSÉ”", "JOSÉ”"),
        ("São Tomé", "São Tomé"),
        ("Ångström, Æther", "Ångström, Æther"),
    ] {
        assert_eq!(repair_mojibake(text), expected, "{text}");
    }
}

proptest! {
    #[test]
    fn decoding_never_panics(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        if let Ok(text) = decode(&bytes) {
            clean(&text, true);
        }
    }

    #[test]
    fn the_core_converts_utf_16_as_the_importer_does(
        mark in prop::sample::select(vec![[0xFF_u8, 0xFE], [0xFE, 0xFF]]),
        text in prop::collection::vec(prop::sample::select(vec![0_u8, b'a', 0xD8, 0xDC, 0xFE, 0xFF]), 0..12),
    ) {
        let bytes = [&mark[..], &text[..]].concat();
        let expected = encoding_rs::UTF_8.decode(&bytes).0.into_owned();
        prop_assert_eq!(comity_core::text::unicode::in_utf_8(bytes), expected.into_bytes());
    }

    #[test]
    fn utf_8_stays_as_it_is(text in "[ -~А-яא-ת\n]{0,60}") {
        prop_assert_eq!(decode(text.as_bytes()), Ok(text));
    }
}

#[test]
fn zero_decimals_are_removed_from_whole_numbers() {
    assert_eq!((whole_number("910001.0"), whole_number("1.05"), whole_number(".0")), ("910001", "1.05", ".0"));
}

#[test]
fn changes_from_copying_are_undone() {
    for (text, expected) in [
        ("Homs;\u{A0}Aleppo\u{202F}2", "Homs; Aleppo 2"),
        ("Jose\u{301}", "José"),
        ("Ｉｎｄｉｖｉｄｕａｌ ７７", "Individual 77"),
        ("\u{1B}[1;32mOrlo\u{1B}[0m Anna", "Orlo Anna"),
        ("two\nlines", "two\nlines"),
        ("東京　１", "東京 1"),
    ] {
        assert_eq!(normalise_pasted(text), expected, "{text:?}");
    }
    assert_eq!((word("Individual."), word("Low–Quality")), ("individual".to_owned(), "low-quality".to_owned()));
}

#[test]
fn spreadsheet_formatting_is_removed_from_record_numbers() {
    for shown in ["900002", "900002.0", "900,002", "900.002", "900 002", "900’002", "9.00002E+05", "9,00002E+05"] {
        assert_eq!(record_number(shown), "900002", "{shown}");
    }
    // These have lost digits, or are not formatted numbers.
    for other in ["9.0E+05", "1.05", "12,34", "4e0f1c", "12E+1", "QDi.399", "1,2345"] {
        assert_eq!(record_number(other), other);
    }
}
