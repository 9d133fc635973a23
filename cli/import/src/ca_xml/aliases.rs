//! Aliases in one text: `Anna Orlova, Russian: Анна Орлова or Анна Орло; Annie`.

use comity_core::subjects::subject::{Name, NameKind, NameQuality, Slug};

use crate::element::non_blank;
use crate::{languages, script};

/// Legal forms, which a comma may separate from the name of an organisation.
const LEGAL_FORMS: &[&str] = &[
    "ao", "ab", "ag", "bv", "co", "corp", "fsue", "fze", "fzco", "gmbh", "inc", "jsc", "kg", "limited", "llc", "llp",
    "lp", "ltd", "oao", "ooo", "pao", "pjsc", "plc", "pte ltd", "sa", "sao", "sarl", "srl", "zao", "ао", "гуп", "зао",
    "мк", "нао", "оао", "ооо", "пао", "сао", "фгуп",
];

/// The names in a text. A single word for a person is only a part of a name, so it is a weak alias.
pub(super) fn split(text: &str, is_person: bool) -> Vec<Name> {
    let mut names = Vec::new();
    for (language, text) in by_language(text) {
        for full in parts(text, is_person) {
            let is_part = is_person && !full.contains(char::is_whitespace);
            let quality = if is_part { NameQuality::Weak } else { NameQuality::Strong };
            let script = script::of(full);
            names.push(Name {
                full: full.to_owned(),
                kind: NameKind::Alias,
                quality,
                script,
                language: language.clone(),
            });
        }
    }
    names
}

/// Splits a text at labels such as `Belarusian: `. Returns each part with its language.
fn by_language(text: &str) -> Vec<(Option<Slug>, &str)> {
    let mut found = Vec::new();
    let (mut language, mut from) = (None, 0);
    for (colon, _) in text.match_indices(':') {
        let before = text.get(from..colon).unwrap_or_default().trim_end();
        let word = before.rfind(|c: char| !c.is_alphabetic()).map_or(before, |at| before.get(at..).unwrap_or_default());
        let word = word.trim_start_matches(|c: char| !c.is_alphabetic());
        // Two letters would be read as a language code, but here they are part of a name.
        if let Some(code) = languages::code(word).filter(|_| word.len() > 3) {
            found.push((language.replace(code), before.strip_suffix(word).unwrap_or(before)));
            from = colon + 1;
        }
    }
    found.push((language, text.get(from..).unwrap_or_default()));
    found
}

/// `Dux JSC (also known as Duks)`: the name, and those in the brackets.
pub(super) fn within(name: &str) -> (&str, Option<&str>) {
    let Some((before, inside)) = name.split_once("(also known as ") else { return (name, None) };
    (before.trim_end(), Some(inside.trim_end().trim_end_matches(')')))
}

fn parts(text: &str, is_person: bool) -> Vec<&str> {
    let words: &[&str] = if is_person { &[" or ", " and "] } else { &[" or "] };
    let mut parts: Vec<&str> = Vec::new();
    let (mut from, mut is_quoted, mut brackets) = (0, false, 0_u32);
    for (at, c) in text.char_indices() {
        let rest = text.get(at..).unwrap_or_default();
        let is_within = is_quoted || brackets > 0;
        let separator = match c {
            '"' => {
                is_quoted = !is_quoted;
                continue;
            }
            '“' | '«' | '”' | '»' => {
                is_quoted = matches!(c, '“' | '«');
                continue;
            }
            '(' => {
                brackets += 1;
                continue;
            }
            ')' => {
                brackets = brackets.saturating_sub(1);
                continue;
            }
            ';' => 1,
            ',' if !is_within => {
                let before = text.get(from..at).unwrap_or_default();
                if !is_person && (is_legal_form(before) || is_legal_form(next_part(rest))) {
                    continue;
                }
                1
            }
            _ => match words.iter().find(|word| !is_within && rest.starts_with(**word)) {
                Some(word) => word.len(),
                None => continue,
            },
        };
        if at >= from {
            parts.extend(text.get(from..at));
            from = at + separator;
        }
        if c == ';' {
            (is_quoted, brackets) = (false, 0);
        }
    }
    parts.extend(text.get(from..));
    let without_lead = |part: &str| -> Option<usize> {
        let part = part.trim_start().to_lowercase();
        ["also ", "or ", "and "].into_iter().find(|lead| part.starts_with(lead)).map(str::len)
    };
    parts
        .into_iter()
        .filter_map(|part| {
            let part = part.trim_start();
            non_blank(part.get(without_lead(part).unwrap_or(0)..)?)
        })
        .filter(|part| part.chars().any(char::is_alphanumeric))
        .collect()
}

const LEGAL_FORM_MAX_BYTES: usize = 64;

/// The text after a comma, up to the next name or the length of the longest legal form.
fn next_part(rest: &str) -> &str {
    let rest = rest.get(..rest.floor_char_boundary(LEGAL_FORM_MAX_BYTES)).unwrap_or(rest);
    let next = rest.trim_start_matches([',', ' ']);
    let ends = [",", ";", " or ", " \"", " “", " «"].into_iter().filter_map(|end| next.find(end));
    next.get(..ends.min().unwrap_or(next.len())).unwrap_or(next)
}

/// Whether a text is only a legal form, such as `АО`. As a name it would match thousands of organisations.
fn is_legal_form(text: &str) -> bool {
    text.len() <= LEGAL_FORM_MAX_BYTES && LEGAL_FORMS.contains(&text.replace('.', "").to_lowercase().trim())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn read(text: &str, is_person: bool) -> Vec<String> {
        let shown = |name: Name| {
            let language = name.language.map_or(String::new(), |language| format!("{language}:"));
            let quality = if name.quality == NameQuality::Weak { " (weak)" } else { "" };
            format!("{language}{}{quality}", name.full)
        };
        split(text, is_person).into_iter().map(shown).collect()
    }

    #[test]
    fn aliases_of_persons_are_split() {
        for (text, expected) in [
            ("Anna Orlova", vec!["Anna Orlova"]),
            (
                " Anna Orlova, Belarusian: Ганна Орлова or Орло, Russian\u{A0}: Анна Орлова",
                vec!["Anna Orlova", "be:Ганна Орлова", "be:Орло (weak)", "ru:Анна Орлова"],
            ),
            ("also Anna Orlo; Анна Орло", vec!["Anna Orlo", "Анна Орло"]),
            ("Ann Orlo and Anna Orlov Arabic:آنا أورلو", vec!["Ann Orlo", "Anna Orlov", "ar:آنا أورلو"]),
            ("Annie, ", vec!["Annie (weak)"]),
        ] {
            assert_eq!(read(text, true), expected, "{text}");
        }
    }

    #[test]
    fn commas_within_the_names_of_organisations_stay() {
        for (text, expected) in [
            ("Reed, Reed Works", vec!["Reed", "Reed Works"]),
            ("Рид Заря, АО; Завод \"Рид, Заря\"", vec!["Рид Заря, АО", "Завод \"Рид, Заря\""]),
            ("Рид, АО or Общество «Рид»", vec!["Рид, АО", "Общество «Рид»"]),
            ("Reed Co., Ltd., Reed and Sons", vec!["Reed Co., Ltd.", "Reed and Sons"]),
            ("ООО Рид: РД", vec!["ООО Рид: РД"]),
            ("АО, Рид; Заря (ЗРД, АО)", vec!["АО, Рид", "Заря (ЗРД, АО)"]),
        ] {
            assert_eq!(read(text, false), expected, "{text}");
        }
    }

    proptest! {
        #[test]
        fn splitting_loses_no_word(words in prop::collection::vec("[A-Za-zА-я]{3,7}|[,;:\"»]|or|and|Russian:", 0..12), is_person: bool) {
            let text = words.join(" ");
            let names = read(&text, is_person).join(" ");
            for word in words.iter().filter(|word| word.chars().all(char::is_alphabetic) && word.len() > 3) {
                prop_assert!(names.contains(word.as_str()) || languages::code(word).is_some(), "{word} of {text} is not in {names}");
            }
        }
    }
}
