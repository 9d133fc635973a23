//! Fields with one item on each line, such as names and dates. An unchanged line keeps the details that it does not
//! show.

use comity_core::list::EntryId;
use comity_core::subjects::subject::{Contact, CountryCode, Name, NameKind, NameQuality, Subject};
use comity_core::values::edtf::{DateRange, PartialDate};
use unicode_script::{Script, UnicodeScript as _};

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    line: "“{}”: {}", "« {} » : {}";
    country: "this country is not recognised. Enter its usual name, such as Syria.", "ce pays n’est pas reconnu. Saisissez son nom usuel, par exemple Syrie.";
    which_country: "specify which state you mean: {}.", "précisez de quel État il s’agit : {}.";
    too_many: "There are {} lines. Enter no more than {}.", "Ce champ compte {} lignes. Saisissez-en {} au plus.";
    or: " or ", " ou ";
    kind: "start with the type and a colon, as in the example.", "commencez par le type, suivi d’un deux-points, comme dans l’exemple.";
    entry: "enter the number of an entry, such as CW-2026-0001.",
        "saisissez le numéro d’une inscription, par exemple CW-2026-0001.";
} }

/// An item that is written on one line.
pub(crate) trait Line: Clone + PartialEq {
    fn write(&self, language: Language) -> String;

    /// Reads it from a line. The error says what is wrong.
    fn read(language: Language, line: &str) -> Result<Self, String>;
}

/// Writes each item on a line.
pub(crate) fn write<T: Line>(language: Language, items: &[T]) -> String {
    items.iter().map(|item| item.write(language)).collect::<Vec<_>>().join("\n")
}

/// Reads the typed lines. `before` are the previous items. The error names every line that is wrong.
pub(crate) fn read<T: Line>(language: Language, typed: &str, before: &[T]) -> Result<Vec<T>, String> {
    let lines = typed.lines().map(str::trim).filter(|line| !line.is_empty());
    // Counted first, because each line is compared with all others.
    let count = lines.clone().count();
    if count > Subject::MAX_ITEMS {
        return Err(fill(Words::of(language).too_many, &[&count.to_string(), &Subject::MAX_ITEMS.to_string()]));
    }
    let before: Vec<(String, &T)> = before.iter().map(|item| (item.write(language), item)).collect();
    let (mut items, mut wrong) = (Vec::new(), Vec::new());
    for line in lines {
        // Two items may differ only in fields that their lines do not show.
        let same = before.iter().filter(|(written, _)| written == line).map(|(_, item)| *item);
        let same = same.min_by_key(|item| items.contains(*item));
        match same.map_or_else(|| T::read(language, &line.replace('\t', " ")), |item| Ok(item.clone())) {
            Ok(item) if items.contains(&item) => {}
            Ok(item) => items.push(item),
            Err(why) => wrong.push(fill(Words::of(language).line, &[line, &why])),
        }
    }
    if wrong.is_empty() { Ok(items) } else { Err(wrong.join(" ")) }
}

impl Line for String {
    fn write(&self, _: Language) -> String {
        self.clone()
    }

    fn read(_: Language, line: &str) -> Result<Self, String> {
        Ok(line.to_owned())
    }
}

impl Line for EntryId {
    fn write(&self, _: Language) -> String {
        self.to_string()
    }

    fn read(language: Language, line: &str) -> Result<Self, String> {
        line.to_uppercase().parse().map_err(|_| Words::of(language).entry.to_owned())
    }
}

impl Line for PartialDate {
    fn write(&self, language: Language) -> String {
        language.date(*self)
    }

    fn read(language: Language, line: &str) -> Result<Self, String> {
        Ok(language.read_date(line)?)
    }
}

impl Line for DateRange {
    fn write(&self, language: Language) -> String {
        language.dates(*self)
    }

    fn read(language: Language, line: &str) -> Result<Self, String> {
        Ok(language.read_dates(line)?)
    }
}

impl Line for CountryCode {
    fn write(&self, language: Language) -> String {
        language.member(self.as_str()).to_owned()
    }

    fn read(language: Language, line: &str) -> Result<Self, String> {
        CountryCode::of_text(line).ok_or_else(|| no_country(language, line))
    }
}

/// Says why a text names no country, with those that may be meant.
fn no_country(language: Language, text: &str) -> String {
    let words = Words::of(language);
    let mut meant = language.regions_with(text);
    meant.extend(CountryCode::with_nationality(text).map(|country| language.member(country.as_str())));
    meant.sort_unstable();
    meant.dedup();
    match meant.as_slice() {
        names @ ([_] | [_, _] | [_, _, _]) => fill(words.which_country, &[&names.join(words.or)]),
        _ => words.country.to_owned(),
    }
}

impl Line for Contact {
    fn write(&self, language: Language) -> String {
        format!("{}: {}", language.term("contact", self.kind.as_str()), self.value)
    }

    fn read(language: Language, line: &str) -> Result<Self, String> {
        let read = line.split_once(':').filter(|(_, text)| !text.trim().is_empty()).and_then(|(kind, text)| {
            let kind = Language::term_code("contact", kind.trim())?.parse().ok()?;
            Some(Self { kind, value: text.trim().to_owned() })
        });
        read.ok_or_else(|| Words::of(language).kind.to_owned())
    }
}

impl Line for Name {
    fn write(&self, _: Language) -> String {
        self.full.clone()
    }

    fn read(_: Language, line: &str) -> Result<Self, String> {
        Ok(name(line, NameKind::Alias))
    }
}

/// A typed name, with its script unless that is Latin.
pub(crate) fn name(full: &str, kind: NameKind) -> Name {
    let script = other_script(full).and_then(|script| script.short_name().parse().ok());
    Name { full: full.to_owned(), kind, quality: NameQuality::Strong, script, language: None }
}

/// The script of the first letter that is not Latin.
pub(crate) fn other_script(text: &str) -> Option<Script> {
    let is_other =
        |script: &Script| !matches!(script, Script::Latin | Script::Common | Script::Inherited | Script::Unknown);
    text.chars().map(|c| c.script()).find(is_other)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn again<T: Line + std::fmt::Debug>(line: &str) -> T {
        let item = T::read(Language::English, line).unwrap();
        let written = item.write(Language::French);
        assert_eq!(T::read(Language::English, &written).unwrap(), item, "{written}");
        item
    }

    #[test]
    fn lines_are_read_as_people_write_them_in_either_language() {
        assert_eq!(again::<Contact>("Site web : https://example.org").value, "https://example.org");
        assert!(CountryCode::read(Language::English, "Atlantis").is_err());
        assert_eq!(again::<CountryCode>("Syrian Arab Republic").as_str(), "SY");
    }

    #[test]
    fn an_ambiguous_country_name_is_refused() {
        let french = Language::French;
        for wrong in [CountryCode::read(french, "Congo").err(), CountryCode::read(french, "congolaise").err()] {
            assert!(wrong.unwrap().ends_with("République du Congo ou République démocratique du Congo."));
        }
        let typed = read::<CountryCode>(french, "Egypte\négyptienne\netats unis\nRDC\nÉgypte", &[]).unwrap();
        assert_eq!(typed.into_iter().map(CountryCode::as_str).collect::<Vec<_>>(), ["EG", "US", "CD"]);
    }

    #[test]
    fn more_lines_than_a_subject_can_have_are_refused_before_they_are_read() {
        let typed = |count: usize| (0..count).map(|n| format!("Name {n}\n\n")).collect::<String>();
        assert_eq!(read::<Name>(Language::English, &typed(500), &[]).unwrap().len(), 500);
        assert_eq!(
            read::<Name>(Language::English, &typed(501), &[]).unwrap_err(),
            "There are 501 lines. Enter no more than 500."
        );
        let countries = read::<CountryCode>(Language::French, &typed(60_000), &[]);
        assert_eq!(countries.unwrap_err(), "Ce champ compte 60000 lignes. Saisissez-en 500 au plus.");
    }

    #[test]
    fn an_unchanged_line_keeps_its_hidden_fields() {
        let before = vec![Name { quality: NameQuality::Weak, ..name("ABU SAHN", NameKind::Former) }];
        let names = read(Language::English, "ABU SAHN\n\n بحور قصرلي ", &before).unwrap();
        assert_eq!(names[0], before[0]);
        assert_eq!(names[1].script.as_ref().unwrap().to_string(), "Arab");
        let wrong = read::<CountryCode>(Language::English, "Atlantis\nSyria\nLemuria", &[]).unwrap_err();
        assert!(wrong.starts_with("“Atlantis”: ") && wrong.contains(" “Lemuria”: "), "{wrong}");
    }
}
