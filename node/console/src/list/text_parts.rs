//! Names parts of an entry's text within a sentence.

use comity_core::records::proposal::lost::Parts;

use crate::language::Language;
use crate::language::texts::texts;

texts! { struct Words {
    nothing: "nothing", "néant";
    more: "more that is not shown here", "d’autres éléments non affichés ici";
    links: "links", "liens";
    between: "; ", " ; ";
} }

impl Language {
    /// Each is in quotation marks, so that somebody's text does not read as the program's own sentence.
    pub(crate) fn quotations(self, texts: &[String]) -> String {
        self.and_list(texts.iter().map(|text| self.value_of("", text)).collect())
    }

    /// `names (“Ali” and “Doranek”); nationalities (Syria)`.
    pub(crate) fn parts(self, texts: &[String], fields: &[String]) -> String {
        let words = Words::of(self);
        if texts.is_empty() {
            return words.nothing.to_owned();
        }
        let fields = fields.iter().map(String::as_str).chain(std::iter::repeat(""));
        let parts: Vec<(&str, &String)> = fields.zip(texts).collect();
        let by_field = parts.chunk_by(|one, other| one.0 == other.0).map(|run| {
            let values = self.and_list(run.iter().map(|(field, text)| self.value_of(field, text)).collect());
            match run.first() {
                Some(("", _)) | None => values,
                Some(("links", _)) => format!("{} ({values})", words.links),
                Some((field, _)) => format!("{} ({values})", self.term("field", field)),
            }
        });
        by_field.collect::<Vec<_>>().join(words.between)
    }

    fn value_of(self, field: &str, text: &str) -> String {
        let in_words = match field {
            "" if text == Parts::MORE => Some(Words::of(self).more.to_owned()),
            "nationalities" => Some(self.member(text).to_owned()),
            "birth_dates" => text.parse().ok().map(|dates| self.dates(dates)),
            "measures" => match text.split_once(", ") {
                Some((kind, note)) => {
                    self.known_term("imposes", kind).map(|kind| format!("{kind}, {}", self.quoted(note)))
                }
                None => self.known_term("imposes", text).map(str::to_owned),
            },
            "involvement" | "gender" | "kind" | "language" => self.known_term(field, text).map(str::to_owned),
            _ => None,
        };
        in_words.unwrap_or_else(|| self.quoted(text))
    }
}
