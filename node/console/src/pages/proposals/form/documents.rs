//! The rows for a subject's identity documents and other numbers.

use comity_core::subjects::subject::typed_number::plain_digits;
use comity_core::subjects::subject::{CountryCode, FALSE_SCHEME, Identifier, is_rounded};

use crate::language::texts::texts;
use crate::layout::parts::Choice;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::lines::Line as _;
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::EditorContext;

texts! { struct Words {
    numbered: "Document {}", "Document {}";
    new: "Add an identity document or number", "Ajouter un document ou un numéro d’identification";
    kind: "Type of document", "Type de document";
    value: "Number", "Numéro";
    value_hint: "Only the number, such as N0012345.", "Le numéro seul, par exemple N0012345.";
    country: "Issuing country (optional)", "Pays de délivrance (facultatif)";
    scheme: "Issuing authority, register or currency (optional)",
        "Autorité de délivrance, registre ou monnaie (facultatif)";
    forgery: "Forgery", "Faux document";
    forged: "It is forged, and its number may belong to somebody else",
        "Il s’agit d’un faux, dont le numéro peut appartenir à un tiers";
    no_scheme: "Leave this blank for a forged document.", "Laissez ce champ vide pour un faux document.";
    dates: "Dates of issue and expiry go into a remark, in the next section.",
        "Les dates de délivrance et d’expiration font l’objet d’une remarque, à la rubrique suivante.";
    no_value: "Enter the number.", "Saisissez le numéro.";
    not_bare: "Enter one number and nothing else, or banks will not find it. Put the country into its own field. If \
        all of this is the number, leave out its spaces and punctuation.",
        "Saisissez un seul numéro, sans rien d’autre, sinon les banques ne le trouveront pas. Indiquez le pays dans le \
        champ prévu. Si tout cela constitue le numéro, omettez-en les espaces et la ponctuation.";
    rounded: "A spreadsheet has rounded this number. Enter all its digits.",
        "Un tableur a arrondi ce numéro. Saisissez tous ses chiffres.";
} }

const LIST: &str = "subject.identifiers";
/// A word of this length is a number by itself.
const WHOLE_MIN_CHARS: usize = 6;
/// The longest code of a register or a series, such as `HRB`.
const CODE_MAX_CHARS: usize = 3;

pub(super) fn groups(editor: &EditorContext<'_>, identifiers: &[Identifier]) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    let mut groups = editor.items(LIST, [words.numbered, words.new], identifiers, |at, it| {
        let forged = it.is_some_and(Identifier::is_forged).then_some(FALSE_SCHEME);
        let line = |name: &str, label, text: Option<String>| {
            Input::line(&format!("{at}.{name}"), label, text.unwrap_or_default())
        };
        vec![
            Input::term(
                language,
                &format!("{at}.kind"),
                words.kind,
                "identifier",
                it.map_or("", |it| it.kind.as_str()),
            ),
            line("value", words.value, it.map(|it| it.value.clone())).hint(words.value_hint),
            line("country", words.country, it.and_then(|it| Some(it.country?.write(language)))),
            line("scheme", words.scheme, it.filter(|_| forged.is_none()).and_then(|it| it.scheme.clone())),
            Input::many(&format!("{at}.forged"), words.forgery, vec![Choice::new(FALSE_SCHEME, words.forged)], forged),
        ]
    });
    if let Some(new) = groups.last_mut() {
        new.hint = words.dates;
    }
    groups
}

/// A stored number stays as its source wrote it.
pub(super) fn read(reader: &mut FormReader, stored: &[Identifier]) -> Vec<Identifier> {
    let words = Words::of(reader.language);
    reader.items(LIST, |reader, at| {
        let (kind, field) = (reader.code(&format!("{at}.kind")), format!("{at}.value"));
        let mut value = reader.required(&field, words.no_value);
        if stored.iter().all(|known| known.value != value) {
            value = plain_digits(&value).into_owned();
            if is_rounded(&value) {
                reader.wrong(&field, words.rounded);
            } else if !is_bare(&value) {
                reader.wrong(&field, words.not_bare);
            }
        }
        let (country, scheme) = (reader.value(&format!("{at}.country")), reader.optional(&format!("{at}.scheme")));
        let forged = reader.optional(&format!("{at}.forged"));
        if forged.is_some() && scheme.is_some() {
            reader.wrong(&format!("{at}.scheme"), words.no_scheme);
        }
        Some(Identifier { kind: kind?, value, country, scheme: forged.or(scheme) })
    })
}

/// Whether a text is one number, without a label, a country, a date or a second number. Screening compares all its
/// letters and digits, so with any of those it would match nobody.
fn is_bare(text: &str) -> bool {
    let parts = Vec::from_iter(text.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty()));
    let is_prose = |(at, part): (usize, &&str)| {
        let length = part.chars().count();
        // A VAT number begins with its country.
        let is_country = at > 0 && at + 1 == parts.len() && CountryCode::of_text(part).is_some();
        let is_word = length > CODE_MAX_CHARS || length > 1 && !part.chars().all(char::is_uppercase);
        part.chars().all(char::is_alphabetic) && (is_word || is_country)
    };
    let is_whole = |word: &&str| word.chars().count() >= WHOLE_MIN_CHARS;
    let words = Vec::from_iter(text.split_whitespace());
    let has_label = match words.as_slice() {
        [first, second, ..] => {
            let may_be_country = first.len() > 2 || second.starts_with(char::is_alphabetic);
            matches!(first.trim_end_matches('.'), "NO" | "NR" | "ID")
                || may_be_country && CountryCode::of_text(first).is_some()
        }
        _ => false,
    };
    // A number of Hong Kong has its check digit in brackets.
    let has_remark = text.split('(').skip(1).any(|rest| rest.chars().take_while(|c| *c != ')').count() > 1);
    !(text.contains([',', '،', ';', ':', '°', 'º', '№', '#'])
        || has_remark
        || has_label
        || words.iter().rev().skip(1).any(is_whole)
        || text.contains('/') && parts.iter().copied().filter(is_whole).count() > 1
        || parts.len() > 1 && parts.iter().enumerate().any(is_prose))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::language::Language;
    use crate::server::fields::Fields;

    #[test]
    fn only_a_number_by_itself_is_bare() {
        let bare = "N0012345|N-2019-4788|HRB 12345|DE 123 456 789|IMO 9074729|A123456(7)|12.345.678/0001-95|CMSYSYDA|\
            1BoatSLRHtKNngkdXEeobR76b53LETtpyT|45 08 123456|YK-AGA|n0012345";
        for text in bare.split('|') {
            assert!(is_bare(text), "{text}");
        }
        let more = "N0012345, Syria, expires 12 May 2029|N0012345 (Syria)|N0012345 SYRIA|N0012345/SYR|No. 12345|\
            N° 12345|Passport: N0012345|N0012345 exp 2029|N0012345 12.05.2029|N0012345 N0054321|N0012345/N0054321|\
            N0012345 (2029)|N0012345 سوريا|N0012345 EXP 2029|N0012345 12 MAY 2029|N0012345 05/29|\
            SYR N0012345|SY N0012345|NO. 12345|123456 654321";
        for text in more.split('|') {
            assert!(!is_bare(text), "{text}");
        }
    }

    #[test]
    fn a_typed_number_is_checked_and_a_stored_one_stays() {
        let read = |value: &str, stored: &[Identifier]| {
            let typed = format!("{LIST}[0].kind=passport&{LIST}[0].value={value}&{LIST}[0].country=Syrie");
            let mut reader = FormReader::new(Language::English, Fields::read(typed.as_bytes()));
            let document = read(&mut reader, stored);
            reader.check().is_ok().then_some(document)
        };
        let mut stored = read("N٠٠١٢", &[]).unwrap();
        assert_eq!((stored[0].value.as_str(), stored[0].country), ("N0012", "SY".parse().ok()));
        assert_eq!(["12 (old)", "2.87E11", ""].map(|value| read(value, &stored)), [None, None, None]);
        stored[0].value = "12 (old)".to_owned();
        assert_eq!(read("12 (old)", &stored), Some(stored));
    }
}
