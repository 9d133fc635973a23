//! Names in parts, each with its spellings in other scripts and languages.

use comity_core::subjects::subject::{Name, NameKind, NameQuality, Slug, Subject};

use crate::element::Element;
use crate::tidy::push_once;
use crate::{languages, script};

const NAME_MAX_BYTES: usize = 4 * Name::MAX_CHARS;

/// A language and a script, as the source names them.
type LanguageAndScript<'a> = (Option<&'a str>, Option<&'a str>);

/// A part of a name: its kind, and its spellings with language and script.
struct Part<'a> {
    value: &'a str,
    spellings: Vec<(LanguageAndScript<'a>, &'a str)>,
}

impl<'a> Part<'a> {
    /// Its spellings in one language and script.
    fn written_in(&self, way: LanguageAndScript<'_>) -> Vec<&'a str> {
        self.spellings.iter().filter(|(own, _)| *own == way).map(|(_, text)| *text).collect()
    }
}

/// Adds a name to the subject. Only the primary name of the main identity becomes the primary name.
pub(super) fn add(name: &Element, is_main: bool, subject: &mut Subject) {
    name.skip_attributes(&["ssid"]);
    let has_primary = subject.names.iter().any(|name| name.kind == NameKind::Primary);
    let kind = match name.attribute("name-type") {
        Some("primary-name") | None if is_main && !has_primary => NameKind::Primary,
        Some("formerly-known-as") => NameKind::Former,
        _ => NameKind::Alias,
    };
    let quality = if name.attribute("quality") == Some("low") { NameQuality::Weak } else { NameQuality::Strong };
    let language = name.attribute("lang").and_then(languages::code);
    let (parts, titles) = parts(name);
    subject.positions.extend(titles.into_iter().map(str::to_owned));
    let values: Vec<&str> = parts.iter().map(|part| part.value).collect();
    subject.names.push(name_from_parts(&values, kind, quality, language));

    // Skip the other spellings of a name that is already too long for its field.
    if values.iter().map(|value| value.len() + 1).sum::<usize>() > NAME_MAX_BYTES {
        return;
    }
    let mut ways: Vec<LanguageAndScript<'_>> = Vec::new();
    for (way, _) in parts.iter().flat_map(|part| &part.spellings) {
        push_once(&mut ways, *way);
    }
    // A subject with more names is refused anyway.
    for way in ways.into_iter().take(Subject::MAX_ITEMS + 1) {
        let spellings: Vec<Vec<&str>> = parts.iter().map(|part| part.written_in(way)).collect();
        let most = spellings.iter().map(Vec::len).max().unwrap_or_default();
        for at in 0..most.min(Subject::MAX_ITEMS + 1) {
            if subject.names.len() > Subject::MAX_ITEMS {
                return;
            }
            // A part with fewer spellings uses its first one, or its text in the name itself.
            let texts = parts.iter().zip(&spellings);
            let texts: Vec<&str> =
                texts.map(|(part, own)| own.get(at).or(own.first()).copied().unwrap_or(part.value)).collect();
            let kind = if kind == NameKind::Former { kind } else { NameKind::Alias };
            subject.names.push(name_from_parts(&texts, kind, quality, way.0.and_then(languages::code)));
        }
    }
}

/// The whole name as it is listed.
pub(super) fn full(name: &Element) -> String {
    let values: Vec<&str> = parts(name).0.into_iter().map(|part| part.value).collect();
    values.join(" ")
}

fn name_from_parts(parts: &[&str], kind: NameKind, quality: NameQuality, language: Option<Slug>) -> Name {
    let full = parts.join(" ");
    Name { script: script::of(&full), full, kind, quality, language }
}

/// The parts of a name in their order, and separately its titles.
fn parts(name: &Element) -> (Vec<Part<'_>>, Vec<&str>) {
    let mut titles = Vec::new();
    let mut parts: Vec<(u32, Part<'_>)> = Vec::new();
    for part in name.children("name-part") {
        let order = part.attribute("order").and_then(|order| order.parse().ok()).unwrap_or(u32::MAX);
        let is_title = part.attribute("name-part-type") == Some("title");
        let Some(value) = part.child_text("value") else { continue };
        let spellings = part.children("spelling-variant").filter_map(|spelling| {
            spelling.skip_attributes(&["ssid", "spelling-variant-type"]);
            Some(((spelling.attribute("lang"), spelling.attribute("script")), spelling.text()?))
        });
        let part = Part { value, spellings: spellings.collect() };
        if is_title {
            titles.push(value);
        } else {
            parts.push((order, part));
        }
    }
    parts.sort_by_key(|(order, _)| *order);
    (parts.into_iter().map(|(_, part)| part).collect(), titles)
}
