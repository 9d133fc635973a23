//! The names of states inside a sentence, with their articles and prepositions.

use crate::language::Language;
use crate::language::texts::begins_with_vowel;

/// The codes of the names that take "the" in English.
const WITH_THE: &str =
    "AE AX BQ BS CC CD CF CG CK DO EU FK FO GB GM HM IM IO KM KY MH MP MV NL OPCW PH PN SB TC TF UM US VG VI";
/// The codes of French names that have no article, are plural, or have the other gender than their first word's ending suggests.
const WITHOUT_ARTICLE: &str = "AG AI AW BH BL CU CW CY DJ GG GI GU HK HT IL JE KI KN LC MC MF MG MO MS MT MU NR NU OM PM PR RE SG SH SJ SM ST SX TT TW VC WF YT";
const PLURAL: &str =
    "AE AS AX BM BQ BS CC CK FJ FK FO HM KM KY MH MP MV NL PH PN PW SB SC TC TF TK TO TV UM US VG VI WS";
const MASCULINE: &str = "BZ IO KH MX MZ SR ZW";
const FEMININE: &str = "GW SL";

/// The French definite article.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Article {
    Le,
    La,
    Elided,
    Les,
    Without,
}

impl Article {
    fn of(code: &str) -> Self {
        let name = Language::French.member(code);
        let ends_in_e = name.split(' ').next().is_some_and(|word| word.ends_with('e'));
        if has(WITHOUT_ARTICLE, code) || (name == code && !has(WITH_THE, code)) {
            Self::Without
        } else if has(PLURAL, code) {
            Self::Les
        } else if begins_with_vowel(name) {
            Self::Elided
        } else if has(FEMININE, code) || (ends_in_e && !has(MASCULINE, code)) {
            Self::La
        } else {
            Self::Le
        }
    }
}

fn has(codes: &str, code: &str) -> bool {
    codes.split(' ').any(|known| known == code)
}

impl Language {
    /// "the United Kingdom", "la France".
    pub(crate) fn the(self, code: &str) -> String {
        let article = match (self, Article::of(code)) {
            (Self::English, _) if has(WITH_THE, code) => "the ",
            (Self::English, _) | (Self::French, Article::Without) => "",
            (Self::French, Article::Le) => "le ",
            (Self::French, Article::La) => "la ",
            (Self::French, Article::Elided) => "l’",
            (Self::French, Article::Les) => "les ",
        };
        format!("{article}{}", self.member(code))
    }

    /// "of France", "du Canada".
    pub(crate) fn of_state(self, code: &str) -> String {
        let name = self.member(code);
        match (self, Article::of(code)) {
            (Self::English, _) => format!("of {}", self.the(code)),
            (Self::French, Article::Le) => format!("du {name}"),
            (Self::French, Article::Les) => format!("des {name}"),
            (Self::French, Article::Without) if begins_with_vowel(name) => format!("d’{name}"),
            (Self::French, _) => format!("de {}", self.the(code)),
        }
    }

    /// The state as the one that receives something: "to France", "aux États-Unis".
    pub(crate) fn to_state(self, code: &str) -> String {
        match (self, Article::of(code)) {
            (Self::English, _) => format!("to {}", self.the(code)),
            (Self::French, Article::Le) => format!("au {}", self.member(code)),
            (Self::French, Article::Les) => format!("aux {}", self.member(code)),
            (Self::French, _) => format!("à {}", self.the(code)),
        }
    }

    /// Whether the verb after the name is plural: "les États-Unis ont", but "the United States has".
    pub(crate) fn is_plural(self, code: &str) -> bool {
        self == Self::French && Article::of(code) == Article::Les
    }

    /// "France and the United Kingdom", "la France et le Royaume-Uni".
    pub(crate) fn the_states(self, codes: impl IntoIterator<Item = impl AsRef<str>>) -> String {
        self.and_list(codes.into_iter().map(|code| self.the(code.as_ref())).collect())
    }

    /// "of France and Canada", "de la France et du Canada".
    pub(crate) fn of_states(self, codes: impl IntoIterator<Item = impl AsRef<str>>) -> String {
        self.with_preposition(codes, Self::of_state)
    }

    /// "to France and Canada", "à la France et au Canada".
    pub(crate) fn to_states(self, codes: impl IntoIterator<Item = impl AsRef<str>>) -> String {
        self.with_preposition(codes, Self::to_state)
    }

    /// The states from which something is taken back: "from France", "à la France".
    pub(crate) fn away_from(self, codes: impl IntoIterator<Item = impl AsRef<str>>) -> String {
        match self {
            Self::English => format!("from {}", self.the_states(codes)),
            Self::French => self.to_states(codes),
        }
    }

    /// French repeats the preposition before each name.
    fn with_preposition(
        self,
        codes: impl IntoIterator<Item = impl AsRef<str>>,
        one: fn(Self, &str) -> String,
    ) -> String {
        let names = codes.into_iter().enumerate().map(|(place, code)| {
            if place == 0 || self == Self::French { one(self, code.as_ref()) } else { self.the(code.as_ref()) }
        });
        self.and_list(names.collect())
    }

    /// "a, b and c".
    pub(crate) fn and_list(self, mut items: Vec<String>) -> String {
        let last = items.pop().unwrap_or_default();
        let and = if self == Self::French { "et" } else { "and" };
        if items.is_empty() { last } else { format!("{} {and} {last}", items.join(", ")) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn states_have_their_articles_and_prepositions() {
        let forms = |language: Language, code| {
            [language.the(code), language.of_state(code), language.to_state(code)].join(", ")
        };
        for (code, french) in [
            ("FR", "la France, de la France, à la France"),
            ("DE", "l’Allemagne, de l’Allemagne, à l’Allemagne"),
            ("GB", "le Royaume-Uni, du Royaume-Uni, au Royaume-Uni"),
            ("US", "les États-Unis, des États-Unis, aux États-Unis"),
            ("MX", "le Mexique, du Mexique, au Mexique"),
            ("HU", "la Hongrie, de la Hongrie, à la Hongrie"),
            ("MT", "Malte, de Malte, à Malte"),
            ("IL", "Israël, d’Israël, à Israël"),
            ("XYZ", "XYZ, de XYZ, à XYZ"),
        ] {
            assert_eq!(forms(Language::French, code), french);
        }
        assert_eq!(Language::English.of_states(["FR", "CA", "NL"]), "of France, Canada and the Netherlands");
        assert_eq!(Language::French.to_states(["FR", "CA"]), "à la France et au Canada");
        assert_eq!([Language::French, Language::English].map(|language| language.is_plural("US")), [true, false]);
    }
}
