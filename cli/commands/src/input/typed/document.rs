//! Normalizes the values of a YAML, JSON or TOML document according to their fields.

use std::borrow::Cow;
use std::ops::Range;

use comity_core::RecordId;
use comity_core::subjects::subject::CountryCode;
use comity_import::{text, typed_date};
use granit_parser::{Event, Parser, ScalarStyle};

use super::arguments::word;
use crate::input::time_argument;

/// Fields with lower-case keywords.
const LOWER_CASE: [&str; 14] = [
    "tier",
    "handling",
    "caveats",
    "kind",
    "quality",
    "language",
    "relation",
    "involvement",
    "material",
    "stance",
    "list",
    "expect",
    "decision",
    "ceiling",
];
/// Fields with the codes of parties, in capitals.
const UPPER_CASE: [&str; 3] = ["releasable_to", "party", "member"];
/// Fields with either a code or id in capitals, or free text.
const CODE: [&str; 4] = ["to", "reliability", "about", "request"];
/// Fields with country codes, for which people often write names.
const COUNTRIES: [&str; 2] = ["country", "nationalities"];
/// Fields with dates.
const DATES: [&str; 2] = ["date", "birth_dates"];
/// Fields with instants.
const TIMES: [&str; 2] = ["at", "until"];
/// The field with the code of a script, which begins with a capital.
const TITLE: &str = "script";

/// The deepest nesting that is normalized. No valid document is deeper.
const MAX_DEPTH: usize = 32;
/// The most keys, values and brackets that are normalized. No valid document has more.
const MAX_EVENTS: usize = 500_000;
/// No known field has a longer name.
const FIELD_MAX_BYTES: usize = 64;

/// A list that no valid document can have. It is reported before the rest of the document is read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LongList {
    /// The fields that it is in, as `subject.names`.
    pub(crate) path: String,
}

impl LongList {
    pub(crate) const MAX_ITEMS: usize = 5_000;
}

/// Normalizes the keywords, ids and dates in known fields.
pub(super) fn normalize_values(typed: &str) -> Result<String, LongList> {
    let mut changed = String::with_capacity(typed.len());
    let mut copied = 0;
    for (range, value) in changes(typed)? {
        let Some(before) = typed.get(copied..range.start) else { continue };
        changed.push_str(before);
        changed.push_str(&value);
        copied = range.end;
    }
    changed.push_str(typed.get(copied..).unwrap_or_default());
    Ok(changed)
}

/// Removes a Markdown code fence around a copied document. Line numbers do not change.
fn without_fence(typed: &str) -> Cow<'_, str> {
    const FENCE: &str = "```";
    let Some((opening, rest)) = typed.split_once('\n').filter(|(opening, _)| opening.trim_start().starts_with(FENCE))
    else {
        return Cow::Borrowed(typed);
    };
    let language = opening.trim().trim_start_matches('`');
    match rest.trim_end().strip_suffix(FENCE) {
        Some(document) if language.chars().all(char::is_alphanumeric) => Cow::Owned(format!("\n{document}")),
        _ => Cow::Borrowed(typed),
    }
}

/// Replaces special spaces and removes invisible characters. Direction overrides stay, so that validation can report
/// them.
pub(crate) fn plain_characters(typed: &str) -> String {
    // Old Macintosh programs end a line with a carriage return alone.
    let has_old_ends = !typed.contains('\n');
    let spaces = |c: char| match c {
        '\r' if has_old_ends => '\n',
        '\n' | '\r' | '\t' => c,
        c if c.is_whitespace() => ' ',
        c => c,
    };
    text::without_invisible(&without_fence(typed).chars().map(spaces).collect::<String>())
}

/// A value in straight quotes.
pub(super) fn quoted(value: &str) -> String {
    // A JSON string is also a valid YAML and TOML string.
    serde_json::Value::from(value).to_string()
}

enum OpenCollection {
    Mapping {
        /// The field that contains it. Empty in a list.
        field: String,
        /// The key whose value comes next; `None` if a key comes next.
        key: Option<String>,
    },
    Sequence {
        /// The field that contains the list.
        field: String,
        /// How many items were read.
        items: usize,
    },
}

fn path_of(open: &[OpenCollection]) -> String {
    let fields = open
        .iter()
        .map(|(OpenCollection::Mapping { field, .. } | OpenCollection::Sequence { field, .. })| field.as_str());
    fields.filter(|field| !field.is_empty()).collect::<Vec<_>>().join(".")
}

/// The byte ranges of the keys and values to normalize, with their replacements.
fn changes(document: &str) -> Result<Vec<(Range<usize>, String)>, LongList> {
    let mut found = Vec::new();
    let mut open: Vec<OpenCollection> = Vec::new();
    for event in Parser::new_from_str(document).take(MAX_EVENTS) {
        // The real parser reports invalid YAML later, with its position.
        let Ok((event, span)) = event else { break };
        if open.len() > MAX_DEPTH {
            break;
        }
        let field = match open.last_mut() {
            Some(OpenCollection::Mapping { key, .. }) => key.take(),
            Some(OpenCollection::Sequence { field, items }) => {
                *items += usize::from(matches!(event, Event::Scalar { .. } | Event::MappingStart { .. }));
                if *items > LongList::MAX_ITEMS {
                    return Err(LongList { path: path_of(&open) });
                }
                Some(field.clone())
            }
            None => None,
        };
        match event {
            Event::Scalar { value, style, .. } => {
                // Values over several lines stay unchanged, to keep the line numbers.
                let is_line = |range: &Range<usize>| document.get(range.clone()).is_some_and(|it| !it.contains('\n'));
                let range = span.byte_range().filter(is_line);
                match (open.last_mut(), field) {
                    (Some(OpenCollection::Mapping { key, .. }), None) => {
                        let name = field_name(&value);
                        if let (Cow::Owned(name), Some(range)) = (&name, range) {
                            let is_plain = matches!(style, ScalarStyle::Plain { .. });
                            found.push((range, if is_plain { name.clone() } else { quoted(name) }));
                        }
                        // The name is copied for each item of its list.
                        *key = Some(if name.len() > FIELD_MAX_BYTES { String::new() } else { name.into_owned() });
                    }
                    (_, Some(field)) if !matches!(style, ScalarStyle::Literal { .. } | ScalarStyle::Folded { .. }) => {
                        if let (Cow::Owned(meant), Some(range)) = (normalized_value(&field, &value), range) {
                            found.push((range, quoted(&meant)));
                        }
                    }
                    _ => {}
                }
            }
            Event::MappingStart { .. } => {
                let is_item = matches!(open.last(), Some(OpenCollection::Sequence { .. }));
                open.push(OpenCollection::Mapping { field: field.filter(|_| !is_item).unwrap_or_default(), key: None });
            }
            Event::SequenceStart { .. } => {
                open.push(OpenCollection::Sequence { field: field.unwrap_or_default(), items: 0 })
            }
            Event::MappingEnd { .. } | Event::SequenceEnd { .. } => drop(open.pop()),
            Event::Alias { .. } => {}
            // This event is not a value, so the key still waits for one.
            _ => {
                if let (Some(OpenCollection::Mapping { key, .. }), Some(field)) = (open.last_mut(), field) {
                    *key = Some(field);
                }
            }
        }
    }
    Ok(found)
}

/// Normalizes a key typed with capitals or spaces, as in `Statement of case`.
fn field_name(typed: &str) -> Cow<'_, str> {
    let is_typed = |c: char| c.is_ascii_uppercase() || c == ' ';
    let is_words = typed.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, ' ' | '_' | '-'));
    if is_words && typed.contains(is_typed) {
        Cow::Owned(typed.trim().to_lowercase().replace(' ', "_"))
    } else {
        Cow::Borrowed(typed)
    }
}

/// The normalized value for a field.
fn normalized_value<'a>(field: &str, value: &'a str) -> Cow<'a, str> {
    let single = if value.contains("  ") && !value.contains('\n') {
        Cow::Owned(value.split(' ').filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" "))
    } else {
        Cow::Borrowed(value)
    };
    let cased = if LOWER_CASE.contains(&field) {
        let word = text::word(&single);
        if field == "stance" { word.replace([' ', '_'], "-") } else { word.replace(' ', "_") }
    } else if UPPER_CASE.contains(&field) || (CODE.contains(&field) && is_code(&single)) {
        single.to_uppercase()
    } else if COUNTRIES.contains(&field) {
        let code = single.to_uppercase();
        match CountryCode::of_text(&single) {
            Some(country) if code.parse::<CountryCode>().is_err() => country.to_string(),
            _ if code.len() == 2 => code,
            _ => return single,
        }
    } else if field == TITLE {
        let (first, rest) = single.split_at_checked(1).unwrap_or_default();
        first.to_uppercase() + &rest.to_lowercase()
    } else if TIMES.contains(&field) {
        return time_argument::with_zone(&single).map_or(single, Cow::Owned);
    } else if field == "value" {
        let number = text::number_as_issued(&single);
        let issued = (*number != *single).then(|| number.into_owned());
        return issued.map_or(single, Cow::Owned);
    } else if DATES.contains(&field) {
        let date = typed_date(&single).map(|date| date.to_string());
        return date.filter(|date| *date != single).map_or(single, Cow::Owned);
    } else {
        return single;
    };
    if cased == value { Cow::Borrowed(value) } else { Cow::Owned(cased) }
}

fn is_code(text: &str) -> bool {
    text.len() <= 2 || word::<RecordId>(text).is_ok()
}
