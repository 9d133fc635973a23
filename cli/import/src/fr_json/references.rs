//! References to the lists of the EU and the UN. Their fields sometimes have a sentence instead.

use comity_core::subjects::subject::SourceRecord;

use crate::element::non_blank;
use crate::source::record_of;
use crate::{eu_fsf, un_reference};

/// The records that a field refers to, and whether it says nothing else. A number later in a sentence may be that of somebody else.
pub(super) fn read(text: &str) -> (Vec<SourceRecord>, bool) {
    let parts = text.split([',', ';', '/', '\n']).flat_map(|part| part.split(" et ")).filter_map(non_blank);
    let mut records = Vec::new();
    for mut rest in parts {
        while !rest.is_empty() {
            let Some((record, from)) = after_label(rest) else { return (records, false) };
            let after = from.strip_prefix(record.id.as_str());
            records.push(record);
            match after.filter(|after| after.is_empty() || after.starts_with(char::is_whitespace)) {
                Some(after) => rest = after.trim_start(),
                None => return (records, false),
            }
        }
    }
    (records, true)
}

/// The reference at the beginning of a text or after a label such as `Réf. ONU :`, and the text from there.
fn after_label(mut text: &str) -> Option<(SourceRecord, &str)> {
    const WORDS: &[&str] =
        &["réf", "ref", "référence", "reference", "numéro", "no", "n", "de", "l", "permanent", "onu", "un", "ue", "eu"];
    loop {
        text = text.trim_start_matches(|c: char| c.is_whitespace() || matches!(c, '.' | ':' | '°' | '-' | '\'' | '’'));
        if let Some(record) = of_eu(text).or_else(|| un_reference::record(text)) {
            return Some((record, text));
        }
        let (word, rest) = text.split_at(text.find(|c: char| !c.is_alphabetic())?);
        text = WORDS.contains(&word.to_lowercase().as_str()).then_some(rest)?;
    }
}

/// `EU.4262.62`, at the beginning of a text.
fn of_eu(text: &str) -> Option<SourceRecord> {
    fn number(text: &str) -> Option<(&str, &str)> {
        let text = text.trim_start_matches(['.', ' ']);
        text.split_at_checked(text.bytes().take_while(u8::is_ascii_digit).count())
            .filter(|(digits, _)| !digits.is_empty())
    }
    let (name, rest) = text.split_at_checked(2)?;
    let (first, rest) = number(rest).filter(|_| ["EU", "UE"].iter().any(|known| known.eq_ignore_ascii_case(name)))?;
    let (second, _) = number(rest.strip_prefix('.')?)?;
    record_of(eu_fsf::LIST, &format!("EU.{first}.{second}"))
}
