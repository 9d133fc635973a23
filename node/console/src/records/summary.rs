//! Who a text is about and why, in a few lines.

use comity_core::subjects::subject::{Subject, SubjectKind};

use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};

texts! { struct Words {
    born: "born {}", "naissance : {}";
    or: " or ", " ou ";
} }

/// The longest description of a subject.
const WHO_MAX_CHARS: usize = 200;

/// The beginning of a text, as one paragraph.
#[derive(Debug, Default)]
pub(crate) struct Excerpt {
    pub(crate) text: String,
    /// Whether the text goes on.
    pub(crate) is_cut: bool,
}

impl Excerpt {
    /// It ends with a whole word, unless that would lose half of it.
    pub(crate) fn of(text: &str, max_chars: usize) -> Self {
        let text = Vec::from_iter(text.split_whitespace()).join(" ");
        let Some((end, _)) = text.char_indices().nth(max_chars) else { return Self { text, is_cut: false } };
        let start = text.get(..end).unwrap_or_default();
        let words = start.rsplit_once(' ').map(|(words, _)| words).filter(|words| words.len() > end / 2);
        Self { text: format!("{} […]", words.unwrap_or(start)), is_cut: true }
    }
}

/// `Person · Pilot · born 1984 · Syria`
pub(crate) fn who(language: Language, subject: &Subject) -> String {
    let words = Words::of(language);
    let is_person = subject.kind == SubjectKind::Person;
    let dates = subject.birth_dates.iter().filter(|_| is_person);
    let dates = Vec::from_iter(dates.map(|date| language.dates(*date)));
    let seat = subject.addresses.iter().find_map(|address| address.country).filter(|_| !is_person);
    let countries = subject.nationalities.iter().copied().chain(seat);
    let parts = [
        Some(capitalised(&language.term("kind", subject.kind.as_str()))),
        subject.positions.first().cloned(),
        (!dates.is_empty()).then(|| fill(words.born, &[&dates.join(words.or)])),
    ];
    let parts = parts.into_iter().flatten().chain(countries.map(|code| language.member(code.as_str()).to_owned()));
    Excerpt::of(&Vec::from_iter(parts).join(" · "), WHO_MAX_CHARS).text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_cut_at_a_word_and_says_so() {
        let cut = |text, max_chars| {
            let Excerpt { text, is_cut } = Excerpt::of(text, max_chars);
            format!("{text} {is_cut}")
        };
        assert_eq!(cut("He\n\n signed.", 10), "He signed. false");
        assert_eq!(cut("He signed nothing.", 12), "He signed […] true");
        assert_eq!(cut("他 签署了所有的文件", 5), "他 签署了 […] true");
    }

    #[test]
    fn a_person_has_a_post_and_all_dates_and_a_company_its_seat() {
        let who = |subject| who(Language::English, &serde_json::from_value(subject).unwrap());
        let (names, addresses) = (serde_json::json!([{ "full": "A" }]), serde_json::json!([{ "country": "MT" }]));
        let person = serde_json::json!({
            "kind": "person", "names": names, "addresses": addresses, "positions": ["Pilot"],
            "birth_dates": ["1984", "1985"], "nationalities": ["SY"],
        });
        assert_eq!(who(person), "Person · Pilot · born 1984 or 1985 · Syria");
        let company = serde_json::json!({ "kind": "organization", "names": names, "addresses": addresses });
        assert!(who(company).ends_with(" · Malta"));
    }
}
