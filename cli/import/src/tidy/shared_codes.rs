//! Codes that many firms have in common: those of a tax office, a municipality, an industry or a bank. Lists give them as tax or
//! registration numbers, which would say that only one firm has them.

use comity_core::subjects::subject::{Identifier, Subject, SubjectKind};

use super::mention::Mention;
use crate::label::Label;

const CLASSIFICATION: &str = "classification_code";
const KPP: &str = "KPP";

/// Each code's name, its kind, and the terms that lists have for it.
const CODES: &[(&str, &str, &[&str])] = &[
    // `PPC` and `checkpoint` are how the EU and the UK translate it.
    (
        KPP,
        CLASSIFICATION,
        &["kpp", "кпп", "ppc", "checkpoint", "motif d enregistrement", "reason code", "registration reason"],
    ),
    ("OKTMO", CLASSIFICATION, &["oktmo", "октмо"]),
    ("OKATO", CLASSIFICATION, &["okato", "окато"]),
    ("OKOGU", CLASSIFICATION, &["okogu", "окогу"]),
    ("OKVED", CLASSIFICATION, &["okved", "okved2", "оквэд"]),
    ("OKONH", CLASSIFICATION, &["okonh", "okonkh", "оконх"]),
    ("OKOPF", CLASSIFICATION, &["okopf", "окопф"]),
    ("OKFS", CLASSIFICATION, &["okfs", "окфс"]),
    ("OKED", CLASSIFICATION, &["oked", "окэд"]),
    ("KVED", CLASSIFICATION, &["kved", "квед"]),
    ("KOATUU", CLASSIFICATION, &["koatuu", "коатуу"]),
    ("NACE", CLASSIFICATION, &["nace", "code naf", "code ape"]),
    ("NAICS", CLASSIFICATION, &["naics"]),
    ("SIC", CLASSIFICATION, &["sic code"]),
    ("BIK", "bank_code", &["bik", "бик", "bic", "bank identification code", "bank identifier code"]),
    ("MFO", "bank_code", &["mfo", "мфо"]),
];

/// The kinds under which lists give these codes.
const MISTAKEN: [&str; 5] = ["tax_id", "vat_number", "registration_number", "national_id", "other_id"];

/// Gives each shared code its own kind, and its name as scheme if it has none.
pub(crate) fn mark_shared_codes(subject: &mut Subject) {
    let Subject { kind, identifiers, notes, .. } = subject;
    // A subject with more is refused anyway, and each number is looked for in all notes.
    for number in identifiers.iter_mut().take(Subject::MAX_ITEMS).filter(|number| may_be_code(number)) {
        let remarks = notes.iter().flat_map(|note| Mention::all(note, &number.value)).filter_map(|it| it.own_remark());
        let words_in_value = number.value.replace(|c: char| c.is_ascii_digit(), " ");
        let said = remarks.chain(number.scheme.as_deref()).chain([words_in_value.as_str()]);
        let labels: Vec<Label> = said.map(|text| Label::of(&number.value, text)).collect();
        let named = CODES.iter().find(|(.., terms)| labels.iter().any(|label| label.says_any(terms)));
        let by_form = (*kind != SubjectKind::Person && has_form_of_kpp(number)).then_some((KPP, CLASSIFICATION));
        if let Some((name, kind)) = named.map(|(name, kind, _)| (*name, *kind)).or(by_form)
            && let Ok(kind) = kind.parse()
        {
            number.kind = kind;
            number.scheme.get_or_insert_with(|| name.to_owned());
        }
    }
}

/// No code has as many digits as a Russian tax number (10 or 12) or registration number (13 or 15), which are often labelled `INN/KPP`.
fn may_be_code(number: &Identifier) -> bool {
    let digits = number.value.bytes().filter(u8::is_ascii_digit).count();
    MISTAKEN.contains(&number.kind.as_str()) && matches!(digits, 2..=9 | 11)
}

/// OFAC gives a KPP as `Tax ID No.` It has four digits for the tax office, two for the reason of the registration, and three that count
/// the firm's registrations there.
fn has_form_of_kpp(number: &Identifier) -> bool {
    const REASONS: [&str; 11] = ["01", "02", "03", "04", "05", "31", "32", "43", "44", "45", "50"];
    let value = number.value.as_str();
    number.country.is_some_and(|country| country.as_str() == "RU")
        && value.len() == 9
        && value.bytes().all(|byte| byte.is_ascii_digit())
        && value.get(4..6).is_some_and(|reason| REASONS.contains(&reason))
        && value.get(6..7) == Some("0")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_known_by_its_label_its_remark_or_its_form() {
        for (value, country, scheme, note, expected) in [
            ("779901001", None, Some("Russia KPP"), "", "classification_code Russia KPP"),
            (
                "779901001",
                None,
                Some("Code du motif d’enregistrement"),
                "",
                "classification_code Code du motif d’enregistrement",
            ),
            ("45399000", None, None, "tax_id 45399000: issuedBy Rosstat; OKTMO", "classification_code OKTMO"),
            ("45299565000", None, None, "tax_id 45299565000: ОКАТО 45299565000", "classification_code OKATO"),
            ("4219914 (OKOGU)", None, None, "", "classification_code OKOGU"),
            ("OKVED 20.59", None, None, "", "classification_code OKVED"),
            ("044599001", None, Some("BIK"), "", "bank_code BIK"),
            ("779901001", Some("RU"), None, "", "classification_code KPP"),
            ("779901001", Some("BY"), None, "", "tax_id -"),
            // A tax number that lost its first zero.
            ("299936534", Some("RU"), None, "", "tax_id -"),
            ("7799123405", Some("RU"), Some("INN/KPP"), "", "tax_id INN/KPP"),
            ("79912340", None, None, "tax_id 79912340: OKPO; KPP - 779901001", "tax_id -"),
            ("79912340", None, None, "Its KPP is unknown, its number is 79912340", "tax_id -"),
            ("79912340", None, Some("Bikaner register"), "", "tax_id Bikaner register"),
        ] {
            let mut subject = Subject::new(SubjectKind::Organization);
            subject.identifiers.push(Identifier {
                kind: "tax_id".parse().unwrap(),
                value: value.to_owned(),
                country: country.map(|country| country.parse().unwrap()),
                scheme: scheme.map(str::to_owned),
            });
            subject.notes.push(note.to_owned());
            mark_shared_codes(&mut subject);
            let Identifier { kind, scheme, .. } = &subject.identifiers[0];
            assert_eq!(format!("{kind} {}", scheme.as_deref().unwrap_or("-")), expected, "{value} {note}");
        }
    }
}
