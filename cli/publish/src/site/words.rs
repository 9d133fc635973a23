//! The site's own texts in each language. Texts that the members decided are not translated.

mod ar;
mod en;
mod fr;
mod texts;

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::LazyLock;

use comity_core::MemberId;
use comity_core::list::entry_graph::Relation;
use comity_core::subjects::subject::CountryCode;

pub(crate) use self::texts::Words;

const SHARED_NAMES: &str = include_str!("../../../../node/core/data/names.tsv");

/// A language of the site.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Language {
    English,
    French,
    Arabic,
}

impl Language {
    pub(crate) const ALL: [Self; 3] = [Self::English, Self::French, Self::Arabic];

    /// BCP 47, and the folder that holds its pages.
    pub(crate) const fn code(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::French => "fr",
            Self::Arabic => "ar",
        }
    }

    /// The value of HTML's `dir` attribute.
    pub(crate) const fn direction(self) -> &'static str {
        match self {
            Self::English | Self::French => "ltr",
            Self::Arabic => "rtl",
        }
    }

    /// The name of the language in that language.
    pub(crate) const fn own_name(self) -> &'static str {
        match self {
            Self::English => "English",
            Self::French => "Français",
            Self::Arabic => "العربية",
        }
    }

    pub(crate) const fn words(self) -> &'static Words {
        match self {
            Self::English => &en::WORDS,
            Self::French => &fr::WORDS,
            Self::Arabic => &ar::WORDS,
        }
    }

    /// The label for a code of a document, such as `asset_freeze` in the group `imposes`. A code without a label is shown unchanged.
    pub(crate) fn term(self, group: &str, code: &str) -> Cow<'static, str> {
        match self.known_term(group, code) {
            Some(word) => Cow::Borrowed(word),
            None => Cow::Owned(code.replace(['_', '-'], " ")),
        }
    }

    pub(crate) fn known_term(self, group: &str, code: &str) -> Option<&'static str> {
        let (_, terms) = self.words().terms.iter().find(|(known, _)| *known == group)?;
        terms.iter().find(|(known, _)| *known == code).map(|(_, word)| *word)
    }

    pub(crate) fn relation(self, relation: &Relation) -> String {
        relation.words().into_iter().nth(self as usize).unwrap_or_default()
    }

    pub(crate) fn country(self, country: CountryCode) -> &'static str {
        self.named("region", country.as_str()).unwrap_or(country.as_str())
    }

    pub(crate) fn member(self, member: MemberId) -> String {
        self.named("region", member.as_str()).map_or_else(|| member.to_string(), str::to_owned)
    }

    /// The name of a region, script or language from Unicode's CLDR 48. If the United Nations use another English name, it is theirs.
    pub(crate) fn named(self, sort: &str, code: &str) -> Option<&'static str> {
        static NAMES: LazyLock<HashMap<(&str, &str), [&str; 3]>> = LazyLock::new(|| {
            let row = |line: &'static str| {
                let mut cells = line.split('\t');
                let key = (cells.next()?, cells.next()?);
                Some((key, [cells.next()?, cells.next()?, cells.next()?]))
            };
            SHARED_NAMES.lines().filter_map(row).collect()
        });
        NAMES.get(&(sort, code))?.get(self as usize).copied()
    }

    /// Joins items with the language's separator.
    pub(crate) fn listed<T: AsRef<str>>(self, things: &[T]) -> String {
        things.iter().map(AsRef::as_ref).collect::<Vec<&str>>().join(if self == Self::Arabic { "، " } else { ", " })
    }

    /// A number as the language groups its digits.
    pub(crate) fn number(self, number: u64) -> String {
        let digits = number.to_string();
        let mut grouped = String::new();
        for (digit, left) in digits.chars().zip((0..digits.len()).rev()) {
            grouped.push(digit);
            if left > 0 && left % 3 == 0 {
                grouped.push(if self == Self::French { '\u{202F}' } else { ',' });
            }
        }
        grouped
    }
}

/// The sort key for names: `É` beside `E`; Arabic by its own letters, without the article.
pub(super) fn order_of(name: &str) -> String {
    if name.chars().any(|c| ('\u{600}'..'\u{700}').contains(&c)) {
        return name.strip_prefix("ال").unwrap_or(name).replace(['أ', 'إ', 'آ'], "ا");
    }
    any_ascii::any_ascii(name).to_lowercase()
}

#[cfg(test)]
mod tests {
    use comity_core::list::{Ground, Measure};
    use comity_core::records::proposal::Involvement;
    use comity_core::subjects::subject::country_codes;

    use super::*;

    /// If this fails, pages have changed. Change the hash only together with the site's version, or while that is not
    /// released.
    #[test]
    fn regions_scripts_and_languages_keep_their_names() {
        let names = |line: &'static str| {
            let (sort, rest) = line.split_once('\t')?;
            let (code, _) = rest.split_once('\t')?;
            Language::ALL.iter().map(|language| language.named(sort, code)).collect::<Option<String>>()
        };
        let all: String = SHARED_NAMES.lines().filter_map(names).collect();
        let sha256 = comity_core::values::canonical::Hex32(comity_core::sha256(all.as_bytes()));
        assert_eq!(sha256.to_string(), "3351654048a1cbc4dccf2bdf589aeb2cfbb3866a6bb78ced13d6075e65e51d51");
    }

    #[test]
    fn every_language_has_a_word_for_every_code() {
        for language in Language::ALL {
            let known = |group: &str, code: &str| {
                assert!(language.known_term(group, code).is_some(), "{language:?}: {group} {code}")
            };
            Measure::KINDS.iter().for_each(|kind| known("imposes", kind));
            Involvement::ALL.iter().for_each(|involvement| known("involvement", involvement.as_str()));
            Ground::ALL.iter().for_each(|ground| known("ground", ground.as_str()));
            for kind in ["person", "organization", "vessel", "aircraft", "public_body"] {
                known("kind", kind);
                known("on_list", kind);
            }
            country_codes().for_each(|code| assert!(language.named("region", code).is_some(), "{language:?}: {code}"));
            let groups = |language: Language| -> Vec<Vec<&str>> {
                let terms = language.words().terms.iter();
                terms
                    .map(|(group, terms)| std::iter::once(*group).chain(terms.iter().map(|(code, _)| *code)).collect())
                    .collect()
            };
            assert_eq!(groups(language), groups(Language::English), "{language:?}");
        }
    }

    /// Otherwise a line could break before the sign.
    #[test]
    fn french_punctuation_uses_no_break_spaces() {
        let text = include_str!("words/fr.rs");
        for parted in [" :", " ;", " !", " ?", " »", "« "] {
            assert!(!text.contains(parted), "`{parted}`: write a no-break space");
        }
    }

    #[test]
    fn numbers_are_grouped_as_each_language_does() {
        let numbers = Language::ALL.map(|language| language.number(1_234_567));
        assert_eq!(numbers, ["1,234,567", "1\u{202F}234\u{202F}567", "1,234,567"]);
        assert_eq!(Language::French.number(999), "999");
    }

    #[test]
    fn the_site_has_the_terms_of_the_console() {
        let mut different = Vec::new();
        for line in include_str!("../../../../node/console/src/language/terms.tsv").lines() {
            let [group, code, english, french] = Vec::from_iter(line.split('\t'))[..] else { panic!("{line}") };
            let differs = |language: Language, theirs: &str| {
                language.known_term(group, code).is_some_and(|ours| ours.to_lowercase() != theirs.to_lowercase())
            };
            if differs(Language::English, english) || differs(Language::French, french) {
                different.push((group, code));
            }
        }
        // The public is also told what follows from a weak name.
        assert_eq!(different, [("quality", "weak")]);
    }
}
