//! The texts of pages. Each text has all languages on one line, so that a missing translation does not compile.

/// A language of the pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Language {
    /// English.
    English,
    /// French.
    French,
}

/// Makes a struct of texts, which `of(language)` gives in one language:
///
/// ```text
/// texts! { struct Words {
///     title: "Approvals", "Approbations";
/// } }
/// let title = Words::of(visit.language).title;
/// ```
macro_rules! texts {
    ($visibility:vis struct $name:ident { $($text:ident: $english:literal, $french:literal;)* }) => {
        #[derive(Debug)]
        $visibility struct $name {
            $(pub(crate) $text: &'static str,)*
        }

        impl $name {
            pub(crate) const fn of(language: $crate::language::texts::Language) -> &'static Self {
                const ENGLISH: &$name = &$name { $($text: $english,)* };
                const FRENCH: &$name = &$name { $($text: $french,)* };
                match language {
                    $crate::language::texts::Language::English => ENGLISH,
                    $crate::language::texts::Language::French => FRENCH,
                }
            }
        }
    };
}

pub(crate) use texts;

/// Replaces each `{}` by one value, in order. The French `de` and `que` are elided before a vowel.
pub(crate) fn fill(text: &str, values: &[&str]) -> String {
    let mut values = values.iter();
    let mut parts = text.split("{}");
    let mut filled = parts.next().unwrap_or_default().to_owned();
    let mut is_elidable = ends_elidably(&filled);
    for part in parts {
        let value = values.next().copied().unwrap_or_default();
        if is_elidable && begins_with_vowel(value) {
            filled.truncate(filled.len() - "e ".len());
            filled.push('’');
        }
        filled.extend([value, part]);
        is_elidable = ends_elidably(part);
    }
    filled
}

fn ends_elidably(text: &str) -> bool {
    matches!(text.strip_suffix(' ').and_then(|text| text.rsplit(' ').next()), Some("de" | "que"))
}

/// Whether French elides a word before this name.
pub(crate) fn begins_with_vowel(name: &str) -> bool {
    let first = name.chars().flat_map(char::to_lowercase).next();
    first.is_some_and(|letter| "aàâäáeéèêëiîïíoôöóœuùûüú".contains(letter)) || name == "Haïti"
}

#[cfg(test)]
mod tests {
    use super::fill;

    #[test]
    fn placeholders_are_filled_in_order_and_only_once() {
        assert_eq!(fill("{} gets {}.", &["{}", "x"]), "{} gets x.");
        assert_eq!(fill("plain", &[]), "plain");
    }

    #[test]
    fn french_is_elided_before_a_vowel() {
        assert_eq!(fill("en tant que {}", &["Antoine"]), "en tant qu’Antoine");
        assert_eq!(fill("la fusion de {} et de {}", &["Élise", "Maya"]), "la fusion d’Élise et de Maya");
        assert_eq!(fill("la demande {}, {}{}", &["A-1", "Ana de ", "Ott"]), "la demande A-1, Ana de Ott");
    }
}
