//! Languages by the names and codes that lists give them.

use comity_core::subjects::subject::Slug;

/// The names of languages in lists (English, or the three letters of ISO 639-2), with their BCP 47 codes.
#[rustfmt::skip]
const NAMES: &[(&str, &str)] = &[
    ("Arabic", "ar"), ("ara", "ar"), ("Armenian", "hy"), ("hye", "hy"), ("Azerbaijani", "az"), ("aze", "az"),
    ("Belarusian", "be"), ("Belarussian", "be"), ("bel", "be"), ("Bulgarian", "bg"), ("bul", "bg"), ("Burmese", "my"), ("mya", "my"),
    ("Chinese", "zh"), ("zho", "zh"), ("Dari", "prs"), ("English", "en"), ("eng", "en"), ("Farsi", "fa"), ("French", "fr"),
    ("fra", "fr"), ("fre", "fr"), ("Georgian", "ka"), ("kat", "ka"), ("German", "de"), ("deu", "de"), ("ger", "de"),
    ("Hebrew", "he"), ("heb", "he"), ("Italian", "it"), ("ita", "it"), ("Korean", "ko"), ("kor", "ko"), ("Pashto", "ps"),
    ("pus", "ps"), ("Persian", "fa"), ("fas", "fa"), ("per", "fa"), ("Polish", "pl"), ("pol", "pl"), ("Portuguese", "pt"), ("por", "pt"),
    ("Romanian", "ro"), ("ron", "ro"), ("Russian", "ru"), ("rus", "ru"), ("Serbian", "sr"), ("srp", "sr"), ("Spanish", "es"),
    ("spa", "es"), ("Turkish", "tr"), ("tur", "tr"), ("Ukrainian", "uk"), ("ukr", "uk"), ("Urdu", "ur"), ("urd", "ur"),
];

/// The language of that name or code, if there is one.
pub(crate) fn code(text: &str) -> Option<Slug> {
    let text = text.trim();
    let named = NAMES.iter().find(|(known, _)| known.eq_ignore_ascii_case(text)).map(|(_, code)| *code);
    let two_letters =
        || (text.len() == 2 && text.bytes().all(|b| b.is_ascii_alphabetic())).then(|| text.to_ascii_lowercase());
    named.map(str::to_owned).or_else(two_letters)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_names_and_codes() {
        for (text, expected) in [
            ("Russian", Some("ru")),
            ("RUS", Some("ru")),
            ("FR", Some("fr")),
            ("", None),
            ("Klingon", None),
            ("é", None),
        ] {
            assert_eq!(code(text).as_ref().map(Slug::as_str), expected, "{text}");
        }
    }
}
