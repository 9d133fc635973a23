//! Cleans each designation before it is checked: texts become one line, duplicates are removed, and values without a field go into the
//! notes. Official lists break names over lines, repeat rows, and contain invisible characters.

use std::collections::HashMap;
use std::mem;

use comity_core::designation::Designation;
use comity_core::subject::{
    Address, FALSE_SCHEME, Identifier, Name, NameKind, NameQuality, Subject, SubjectKind, is_filler, is_rounded,
};

use crate::checked_number;
use crate::text::{make_clean, number_as_issued, title};

/// Cleans a designation. Returns the values that were too long for their fields, with their places, for the notes.
pub(crate) fn tidy(designation: &mut Designation) -> Vec<(String, String)> {
    let mut lines = Lines::default();
    lines.subject(&mut designation.subject);
    designation.legal_basis.retain_mut(|act| lines.fits("legal_basis", act));
    // Rules look for these words, and people type them with the apostrophe of their keyboard.
    designation.legal_basis.iter_mut().for_each(straighten_apostrophes);
    once(&mut designation.legal_basis);
    once(&mut designation.imposes);
    prose(&mut designation.reasons, Designation::REASONS_MAX_CHARS);
    lines.for_notes
}

/// [`title`], in place: most have no apostrophe.
fn straighten_apostrophes(text: &mut String) {
    if !text.is_ascii() || text.contains('`') {
        *text = title(text);
    }
}

/// Cleans texts of several lines. A text that is too long is split, so that nothing is lost.
pub(crate) fn prose(texts: &mut Vec<String>, max_chars: usize) {
    texts.iter_mut().for_each(|text| make_clean(text, true));
    once(texts);
    *texts = texts.iter().flat_map(|text| pieces(text, max_chars)).collect();
}

#[derive(Default)]
struct Lines {
    for_notes: Vec<(String, String)>,
}

impl Lines {
    fn subject(&mut self, subject: &mut Subject) {
        self.names(&mut subject.names);
        subject.birth_places.retain_mut(|place| self.fits("birth_places", place));
        self.optional("gender", &mut subject.gender);
        subject.positions.retain_mut(|position| self.fits("positions", position));
        let kind = subject.kind;
        subject.identifiers.retain_mut(|identifier| {
            self.optional("identifiers", &mut identifier.scheme);
            let number = number_as_issued(&identifier.value);
            if *number != *identifier.value {
                identifier.value = number.into_owned();
            }
            checked_number::name(identifier, kind);
            self.fits(identifier.kind.as_str(), &mut identifier.value) && self.can_identify(identifier, kind)
        });
        subject.addresses.retain_mut(|address| {
            let Address { street, city, region, postal_code, country: _, remark } = address;
            for part in [street, city, region, postal_code, remark] {
                self.optional("addresses", part);
            }
            *address != Address::default()
        });
        subject.contacts.retain_mut(|contact| self.fits(contact.kind.as_str(), &mut contact.value));
        subject.programmes.retain_mut(|programme| self.fits("programmes", &mut programme.code));
        subject.programmes.iter_mut().for_each(|programme| straighten_apostrophes(&mut programme.code));
        subject.links.retain_mut(|link| self.fits(link.relation.as_str(), &mut link.name));
        if let Some(craft) = &mut subject.craft {
            for part in [
                &mut craft.call_sign,
                &mut craft.craft_type,
                &mut craft.tonnage,
                &mut craft.gross_tonnage,
                &mut craft.flag,
                &mut craft.owner,
            ] {
                self.optional("craft", part);
            }
        }
        once(&mut subject.birth_dates);
        once(&mut subject.birth_places);
        once(&mut subject.nationalities);
        once(&mut subject.positions);
        once(&mut subject.identifiers);
        once(&mut subject.addresses);
        once(&mut subject.contacts);
        once(&mut subject.programmes);
        once(&mut subject.links);
        once(&mut subject.source_records);
    }

    /// Cleans the names. A repeated name keeps its better kind and quality.
    fn names(&mut self, names: &mut Vec<Name>) {
        let mut kept: Vec<Name> = Vec::new();
        let mut places: HashMap<String, usize> = HashMap::new();
        for mut name in mem::take(names) {
            make_clean(&mut name.full, false);
            if name.full.chars().count() > Name::MAX_CHARS {
                self.for_notes.push(("names".to_owned(), name.full.clone()));
                if name.kind != NameKind::Primary {
                    continue;
                }
                // Cut the primary name, because a record without one is refused.
                name.full = name.full.chars().take(Name::MAX_CHARS).collect();
            }
            if name.full.is_empty() {
                continue;
            }
            match places.get(&name.full).and_then(|at| kept.get_mut(*at)) {
                Some(known) => {
                    if name.kind == NameKind::Primary {
                        known.kind = name.kind;
                    }
                    if name.quality == NameQuality::Strong {
                        known.quality = name.quality;
                    }
                    known.language = known.language.take().or(name.language);
                }
                None => {
                    places.insert(name.full.clone(), kept.len());
                    kept.push(name);
                }
            }
        }
        // If several names are primary, only the first stays so.
        let mut has_primary = false;
        for name in &mut kept {
            if name.kind == NameKind::Primary && mem::replace(&mut has_primary, true) {
                name.kind = NameKind::Alias;
                self.for_notes.push(("names".to_owned(), format!("{}: primary, too", name.full)));
            }
        }
        // If no name is primary, take the first, preferring a strong one.
        if !has_primary {
            let strong = kept.iter().position(|name| name.quality == NameQuality::Strong);
            if let Some(name) = kept.get_mut(strong.unwrap_or_default()) {
                name.kind = NameKind::Primary;
                name.quality = NameQuality::Strong;
                self.for_notes.push(("names".to_owned(), format!("{}: no name is marked as primary", name.full)));
            }
        }
        *names = kept;
    }

    fn optional(&mut self, place: &str, text: &mut Option<String>) {
        if text.as_mut().is_some_and(|text| !self.fits(place, text)) {
            *text = None;
        }
    }

    /// Whether a number can identify a subject. A rounded number or a filler would make two persons match.
    fn can_identify(&mut self, identifier: &Identifier, subject: SubjectKind) -> bool {
        let value = &identifier.value;
        let why = if is_rounded(value) {
            "rounded by a spreadsheet, its digits are lost"
        } else if subject == SubjectKind::Person && is_filler(value) {
            "no number, typed to fill the field"
        } else {
            return true;
        };
        self.for_notes.push((identifier.kind.to_string(), format!("{value} ({why})")));
        false
    }

    /// Cleans a text, and returns whether it fits into its field.
    fn fits(&mut self, place: &str, text: &mut String) -> bool {
        make_clean(text, false);
        let fits = text.len() <= Subject::TEXT_MAX_CHARS || text.chars().count() <= Subject::TEXT_MAX_CHARS;
        if !fits {
            self.for_notes.push((place.to_owned(), mem::take(text)));
        }
        fits && !text.is_empty()
    }
}

/// In English, and in French for France's register.
const FALSE_WORDS: [&str; 17] = [
    "false",
    "fake",
    "forged",
    "forgery",
    "falsified",
    "fraudulent",
    "fraudulently",
    "counterfeit",
    "bogus",
    "faux",
    "fausse",
    "falsifié",
    "falsifiée",
    "frauduleux",
    "frauduleuse",
    "frauduleusement",
    "contrefait",
];

/// Marks documents that the list calls false (`false Indonesian passport number S335026`), because somebody else with that number is not
/// the same person. The mark replaces the scheme, which goes into the notes.
pub(crate) fn mark_false_papers(designation: &mut Designation) {
    let Designation { subject, reasons, .. } = designation;
    let can_be_marked = |paper: &Identifier| match paper.scheme.as_deref() {
        None => true,
        Some(FALSE_SCHEME) => false,
        Some(_) => matches!(paper.kind.as_str(), "passport" | "national_id" | "other_id"),
    };
    if !subject.identifiers.iter().any(can_be_marked) {
        return;
    }
    let texts = subject.notes.iter().chain(reasons.iter());
    let texts: Vec<&String> = texts.filter(|text| may_say_false(text)).collect();
    let mut schemes = Vec::new();
    for paper in subject.identifiers.iter_mut().filter(|paper| can_be_marked(paper)) {
        if texts.iter().any(|text| says_false(text, &paper.value)) {
            let scheme = paper.scheme.replace(FALSE_SCHEME.to_owned());
            schemes.extend(scheme.map(|scheme| format!("{} {}: {scheme}", paper.kind, paper.value)));
        }
    }
    subject.notes.extend(schemes);
}

/// Whether a remark on one document calls it false.
pub(crate) fn calls_false(remark: &str) -> bool {
    remark.split(is_between).any(is_false)
}

/// A quick check whether a text contains one of the words. It runs for every text of a list.
fn may_say_false(text: &str) -> bool {
    let bytes = text.as_bytes();
    let begins = |at: usize| {
        let is_one =
            |word: &&str| bytes.get(at..at + word.len()).is_some_and(|part| part.eq_ignore_ascii_case(word.as_bytes()));
        FALSE_WORDS.iter().any(is_one)
    };
    bytes.iter().enumerate().any(|(at, byte)| matches!(byte, b'f' | b'F' | b'c' | b'C' | b'b' | b'B') && begins(at))
}

fn is_between(c: char) -> bool {
    !c.is_alphanumeric()
}

fn is_false(word: &str) -> bool {
    FALSE_WORDS.iter().any(|known| known.eq_ignore_ascii_case(word))
}

/// Whether a text calls a number false: shortly before it, in the brackets after it, or anywhere in a note about only
/// that document (`passport N001: REMARK`).
fn says_false(text: &str, number: &str) -> bool {
    const NEAR_WORDS: usize = 5;
    text.match_indices(number).any(|(at, _)| {
        let (before, after) = (text.get(..at).unwrap_or_default(), text.get(at + number.len()..).unwrap_or_default());
        if before.ends_with(|c: char| c.is_alphanumeric()) || after.starts_with(|c: char| c.is_alphanumeric()) {
            return false;
        }
        if before.split_whitespace().nth(1).is_none() && after.strip_prefix(": ").is_some_and(calls_false) {
            return true;
        }
        let before = before.rsplit(['(', ')', ';', ':']).next().unwrap_or_default();
        let in_brackets = after.trim_start().strip_prefix('(').and_then(|rest| rest.split(')').next());
        let words =
            |text: &str| text.split(is_between).filter(|word| !word.is_empty()).map(is_false).collect::<Vec<_>>();
        words(before).into_iter().rev().take(NEAR_WORDS).any(|found| found)
            || words(in_brackets.unwrap_or_default()).into_iter().take(NEAR_WORDS).any(|found| found)
    })
}

/// Removes duplicates, and keeps the order.
fn once<T: PartialEq>(items: &mut Vec<T>) {
    let mut kept: Vec<T> = Vec::with_capacity(items.len());
    mem::take(items).into_iter().for_each(|item| push_once(&mut kept, item));
    *items = kept;
}

/// Adds an item that is not there yet.
pub(crate) fn push_once<T: PartialEq>(items: &mut Vec<T>, item: T) {
    // A subject with more is refused anyway, and comparing all pairs would be too slow.
    if items.len() > Subject::MAX_ITEMS || !items.contains(&item) {
        items.push(item);
    }
}

/// Adds an item, unless there are already more than a subject may have. Such a subject is refused later; until then, many references to one
/// long text could use all memory.
pub(crate) fn push_within<T>(items: &mut Vec<T>, make: impl FnOnce() -> T) {
    if items.len() <= Subject::MAX_ITEMS {
        items.push(make());
    }
}

/// Copies a text that many records may refer to. A long one is cut, but stays too long for its field.
pub(crate) fn shared(text: &str) -> String {
    text.chars().take(Subject::TEXT_MAX_CHARS + 1).collect()
}

fn pieces(text: &str, max_chars: usize) -> Vec<String> {
    let chars: Vec<char> = text.chars().collect();
    chars
        .chunks(max_chars)
        .map(|piece| piece.iter().collect())
        .filter(|piece: &String| !piece.trim().is_empty())
        .collect()
}

#[cfg(test)]
mod tests {
    use comity_core::subject::SourceRecord;

    use super::*;

    fn designation() -> Designation {
        let record = SourceRecord { list: "un-sc".parse().unwrap(), id: "QDi.001".to_owned() };
        Designation::new(record, Subject::new(SubjectKind::Person))
    }

    fn name(full: &str, kind: NameKind, quality: NameQuality) -> Name {
        Name { full: full.to_owned(), kind, quality, script: None, language: None }
    }

    #[test]
    fn a_name_over_two_lines_is_one_name() {
        let mut designation = designation();
        designation.subject.names = vec![
            name("Institute of\nAtomic\u{A0} Reactors ", NameKind::Alias, NameQuality::Weak),
            name("\u{202B}Institute of Atomic Reactors\u{202C}", NameKind::Primary, NameQuality::Strong),
            name(" \u{200E}", NameKind::Alias, NameQuality::Strong),
        ];
        assert_eq!(tidy(&mut designation), []);
        let expected = [name("Institute of Atomic Reactors", NameKind::Primary, NameQuality::Strong)];
        assert_eq!(designation.subject.names, expected);
        designation.check().unwrap();
    }

    #[test]
    fn the_first_strong_name_becomes_primary_if_none_is() {
        let mut designation = designation();
        designation.subject.names = vec![
            name("Annie", NameKind::Alias, NameQuality::Weak),
            name("ORLO Ann", NameKind::Alias, NameQuality::Strong),
        ];
        let notes = tidy(&mut designation);
        assert_eq!(notes, [("names".to_owned(), "ORLO Ann: no name is marked as primary".to_owned())]);
        assert_eq!(designation.subject.primary_name(), "ORLO Ann");
        designation.check().unwrap();
    }

    #[test]
    fn too_long_values_become_notes() {
        let long = "y".repeat(1_001);
        let mut designation = designation();
        designation.subject.names = vec![
            name(&long, NameKind::Primary, NameQuality::Strong),
            name(&long.replace('y', "z"), NameKind::Alias, NameQuality::Strong),
        ];
        designation.subject.positions = vec!["Minister".to_owned(), long.clone()];
        let identifier =
            Identifier { kind: "passport".parse().unwrap(), value: long.clone(), country: None, scheme: None };
        designation.subject.identifiers = vec![identifier];
        let places: Vec<String> = tidy(&mut designation).into_iter().map(|(place, _)| place).collect();
        assert_eq!(places, ["names", "names", "positions", "passport"]);
        assert_eq!(designation.subject.names.len(), 1);
        assert_eq!(designation.subject.positions, ["Minister"]);
        designation.check().unwrap();
    }

    #[test]
    fn numbers_changed_by_spreadsheets_and_keyboards_are_restored() {
        let mut designation = designation();
        let passport = |value: &str| Identifier {
            kind: "passport".parse().unwrap(),
            value: value.to_owned(),
            country: None,
            scheme: None,
        };
        designation.subject.identifiers =
            ["4.78882E+05", "478883.0", "٤٧٨٨٨٤", "2.87E+11", "N0478885"].map(passport).to_vec();
        let notes = tidy(&mut designation);
        let values: Vec<_> = designation.subject.identifiers.iter().map(|paper| paper.value.as_str()).collect();
        assert_eq!(values, ["478882", "478883", "478884", "N0478885"]);
        assert!(notes.iter().any(|(_, note)| note.contains("2.87E+11")), "{notes:?}");
    }

    #[test]
    fn a_document_is_marked_if_the_list_calls_it_false() {
        for (scheme, note, expected) in [
            (None, "N001: fraudulently obtained and since cancelled", Some("false")),
            (None, "passport N001: Issued in Homs; forged", Some("false")),
            (Some("diplomatic"), "passport N001: False passport", Some("false")),
            (None, "appears in false Syrian passport number N001", Some("false")),
            (None, "N001 (fake)", Some("false")),
            (Some("diplomatic"), "passport N001: expired", Some("diplomatic")),
            (None, "passport N0012: forged", None),
            (None, "He has passport N001: with it he sold forged papers", None),
        ] {
            let mut designation = designation();
            let (kind, scheme) = ("passport".parse().unwrap(), scheme.map(str::to_owned));
            let had_scheme = scheme.is_some();
            designation.subject.identifiers = vec![Identifier { kind, value: "N001".into(), country: None, scheme }];
            designation.subject.notes = vec![note.to_owned()];
            mark_false_papers(&mut designation);
            let Subject { identifiers, notes, .. } = designation.subject;
            assert_eq!(identifiers[0].scheme.as_deref(), expected, "{note}");
            let is_noted = notes.contains(&"passport N001: diplomatic".to_owned());
            assert_eq!(is_noted, had_scheme && expected == Some("false"), "{note}");
        }
    }

    #[test]
    fn long_texts_are_split_without_loss() {
        let mut texts = vec![" a\r\n\r\nb\u{7} c ".to_owned(), "é".repeat(25), " ".to_owned(), "a\nb c".to_owned()];
        prose(&mut texts, 10);
        assert_eq!(texts, ["a\nb c", &"é".repeat(10), &"é".repeat(10), &"é".repeat(5)]);
    }
}
