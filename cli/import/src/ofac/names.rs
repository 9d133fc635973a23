//! Names as OFAC writes them.

use comity_core::subjects::subject::{Name, NameKind, NameQuality};

use crate::script;

/// The kind of name for `a.k.a.`, `aka`, `F.K.A.` and so on.
pub(crate) fn name_kind(word: &str) -> Option<NameKind> {
    let letters = word.bytes().filter(u8::is_ascii_alphabetic).map(|letter| letter.to_ascii_lowercase());
    match letters.take(4).collect::<Vec<u8>>().as_slice() {
        b"aka" | b"dba" => Some(NameKind::Alias),
        b"fka" => Some(NameKind::Former),
        b"nka" => Some(NameKind::Current),
        _ => None,
    }
}

/// A full name as OFAC writes it: `SURNAME, Given`, or only the surname.
pub(crate) fn full_name(last: Option<&str>, first: Option<&str>) -> Option<String> {
    match (last, first) {
        (Some(last), Some(first)) => Some(format!("{last}, {first}")),
        (one, other) => one.or(other).map(str::to_owned),
    }
}

pub(crate) fn name(full: String, kind: NameKind, quality: NameQuality) -> Name {
    let script = script::of(&full);
    Name { full, kind, quality, script, language: None }
}
