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
            pub(crate) const fn of(language: $crate::texts::Language) -> &'static Self {
                const ENGLISH: &$name = &$name { $($text: $english,)* };
                const FRENCH: &$name = &$name { $($text: $french,)* };
                match language {
                    $crate::texts::Language::English => ENGLISH,
                    $crate::texts::Language::French => FRENCH,
                }
            }
        }
    };
}

pub(crate) use texts;

/// Replaces each `{}` by one value, in order.
pub(crate) fn fill(text: &str, values: &[&str]) -> String {
    let mut values = values.iter();
    let mut parts = text.split("{}");
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        filled.push_str(values.next().copied().unwrap_or_default());
        filled.push_str(part);
    }
    filled
}

#[cfg(test)]
mod tests {
    use super::fill;

    #[test]
    fn placeholders_are_filled_in_order_and_only_once() {
        assert_eq!(fill("{} gets {}.", &["{}", "x"]), "{} gets x.");
        assert_eq!(fill("plain", &[]), "plain");
    }
}
