//! Cleans each designation before it is checked: texts become one line, duplicates are removed, and values without a field go into the
//! notes. Official lists break names over lines, repeat rows, and contain invisible characters.

mod false_papers;
#[cfg(test)]
mod format_tests;
mod mention;
mod noted_numbers;
mod shared_codes;

use std::borrow::Cow;
use std::collections::HashMap;
use std::mem;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{
    Address, Identifier, Name, NameKind, NameQuality, Subject, SubjectKind, is_filler, is_rounded,
};

pub(crate) use self::false_papers::{calls_false, mark_false_papers};
pub(crate) use self::noted_numbers::add_noted_numbers;
pub(crate) use self::shared_codes::mark_shared_codes;
use crate::checked_number;
use crate::element::non_placeholder;
use crate::text::{make_clean, number_as_issued, title, without_entities};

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

/// Cleans a text, and empties it if it says nothing. Importers that split texts have removed the entities before, for their semicolons.
fn clean(text: &mut String, keeps_lines: bool) {
    if let Cow::Owned(plain) = without_entities(text) {
        *text = plain;
    }
    make_clean(text, keeps_lines);
    if non_placeholder(text).is_none() {
        text.clear();
    }
}

/// Removes the dash that stands for a missing first or last part of a name: `- Vale`, `VALE, -`.
fn trim_dashes(name: &mut String) {
    let is_dash = |word: &str| word.chars().all(|c| matches!(c, '-' | '‐'..='―' | '−'));
    let mut rest = name.as_str();
    while let Some((_, after)) = rest.split_once(' ').filter(|(first, _)| is_dash(first.trim_end_matches(','))) {
        rest = after;
    }
    while let Some((before, _)) = rest.rsplit_once(' ').filter(|(_, last)| is_dash(last)) {
        rest = before.trim_end_matches(',');
    }
    if rest.len() < name.len() {
        *name = rest.to_owned();
    }
}

/// [`title`], in place: most have no apostrophe.
fn straighten_apostrophes(text: &mut String) {
    if !text.is_ascii() || text.contains('`') {
        *text = title(text);
    }
}

/// Cleans texts of several lines. A text that is too long is split, so that nothing is lost.
pub(crate) fn prose(texts: &mut Vec<String>, max_chars: usize) {
    texts.iter_mut().for_each(|text| clean(text, true));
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
            clean(&mut name.full, false);
            trim_dashes(&mut name.full);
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
        clean(text, false);
        let fits = text.len() <= Subject::TEXT_MAX_CHARS || text.chars().count() <= Subject::TEXT_MAX_CHARS;
        if !fits {
            self.for_notes.push((place.to_owned(), mem::take(text)));
        }
        fits && !text.is_empty()
    }
}

/// Removes duplicates, and keeps the order.
pub(crate) fn once<T: PartialEq>(items: &mut Vec<T>) {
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
pub(crate) fn copy_shared_text(text: &str) -> String {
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
    use comity_core::subjects::subject::SourceRecord;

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
    fn entities_and_dashes_are_not_taken_for_values() {
        let mut designation = designation();
        let names = ["Reed &amp; Sons", "–", "(-)", "N/A", "[n/a]", "Na", "- Na", "Na, –"];
        designation.subject.names = names.map(|full| name(full, NameKind::Alias, NameQuality::Strong)).to_vec();
        designation.subject.identifiers =
            vec![Identifier { kind: "passport".parse().unwrap(), value: "--".to_owned(), country: None, scheme: None }];
        designation.subject.addresses = vec![Address { city: Some("-".to_owned()), ..Address::default() }];
        designation.reasons = vec!["-".to_owned(), "Sold &quot;valves&quot;".to_owned()];
        tidy(&mut designation);
        let Subject { names, identifiers, addresses, .. } = &designation.subject;
        assert_eq!(names.iter().map(|name| name.full.as_str()).collect::<Vec<_>>(), ["Reed & Sons", "Na"]);
        assert_eq!((identifiers.len(), addresses.len()), (0, 0));
        assert_eq!(designation.reasons, ["Sold \"valves\""]);
    }

    #[test]
    fn long_texts_are_split_without_loss() {
        let mut texts = vec![" a\r\n\r\nb\u{7} c ".to_owned(), "é".repeat(25), " ".to_owned(), "a\nb c".to_owned()];
        prose(&mut texts, 10);
        assert_eq!(texts, ["a\nb c", &"é".repeat(10), &"é".repeat(10), &"é".repeat(5)]);
    }
}
