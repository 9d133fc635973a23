//! What a header that nobody has declared suggests about its column.
//!
//! INVARIANT: a guess can add a hit, and never removes one. So a word that is missing here needs no mending: its
//! column is still searched as a text, and a map can declare it.

use std::collections::HashMap;
use std::sync::LazyLock;

use comity_core::subjects::subject::SubjectKind;
use comity_import::spreadsheet::{self, ColumnField, Field, header_key};

use crate::customer_field::CustomerField;
use crate::party::{PartyField, Role, role_words};

/// No header that is known is longer.
pub(super) const HEADER_MAX_BYTES: usize = 80;

/// Each field, the fields of a coalition's spreadsheet whose headers mean it, and the headers that only banks use.
const HEADERS: [(CustomerField, &[Field], &str); 11] = [
    (
        CustomerField::Id,
        &[],
        "id|unique id|customer id|customer no|customer number|client id|client no|client number|kundennummer|\
         vendor no|vendor number|supplier no|supplier number",
    ),
    (CustomerField::Reference, &[Field::Reference], ""),
    (CustomerField::Name, &[Field::Name], "customer name|client name|legal name"),
    (CustomerField::GivenNames, &[Field::GivenNames], ""),
    (CustomerField::FamilyName, &[Field::FamilyName], ""),
    (CustomerField::Aliases, &[Field::Aliases], "trading name|former name"),
    (CustomerField::Kind, &[Field::Kind], "customer type|client type"),
    (CustomerField::BirthDate, &[Field::BirthDates], "birthday"),
    (CustomerField::Country, &[Field::Country, Field::Nationalities], "country code|country of residence"),
    (
        CustomerField::Identifier,
        &[Field::Passports, Field::NationalIds, Field::RegistrationNumbers, Field::ImoNumber],
        "identifier|identifiers|document number|tax id|lei|call sign|tail number|tail no|aircraft registration|ticker",
    ),
    (
        CustomerField::Text,
        &[],
        "text|payment text|payment reference|payment details|remittance information|narrative|verwendungszweck",
    ),
];
/// What a header calls an account, before or after the word for its party.
const ACCOUNTS: &str = "iban account accountno accountnumber bankaccount konto kontonummer compte";
/// What stands before a role in place of a number after it.
const ORDINALS: [(u8, &str); 3] = [(1, "first 1st primary main"), (2, "second 2nd joint co"), (3, "third 3rd")];
/// The words for a ship that mean one anywhere in a header, unlike `ship` itself.
const SHIPS: &str = "vessel vessels vsl ships tanker navire schiff buque";
/// The words for an amount, or for the day of a payment.
const OF_PAYMENTS: &str = "amount amt balance betrag saldo umsatz montant solde buchungstag buchungsdatum valuta";
/// The words that make a date the day of a payment.
const PAYMENT_DAYS: &str = "value booking posting payment transaction txn valeur";
/// With one of these in its header, a date says who somebody is.
const LASTING: &str = "birth born dob geb naiss incorporat found regist";

/// Whether the cells of a column differ from day to day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ColumnVariation {
    /// It has amounts, or the days of payments.
    Surely,
    /// It has dates, which could also be those of birth.
    Perhaps,
}

impl ColumnField for PartyField {
    const IGNORE: Self = Self { role: None, word: "", number: None, field: CustomerField::Ignore };

    fn of_header(header: &str) -> Option<Self> {
        // Every cell of a file is tried as a header, and many are numbers or dates.
        let key =
            (header.len() <= HEADER_MAX_BYTES && header.contains(char::is_alphabetic)).then(|| header_key(header))?;
        static WORDS: LazyLock<Vec<(Role, &str)>> = LazyLock::new(|| role_words().collect());
        of_key(&key).map(Self::from).or_else(|| {
            WORDS.iter().filter(|(_, word)| word.len() <= key.len()).find_map(|(role, word)| {
                let (before, after) = key.contains(word).then(|| key.split_once(word))??;
                around(*role, word, before, after)
            })
        })
    }
}

/// Reads `director2dob`, `secondholder` or `nameofowner`, given the text before and after the role.
fn around(role: Role, word: &'static str, before: &str, after: &str) -> Option<PartyField> {
    let ordinal = ORDINALS.iter().find(|(_, words)| is_in(words, before)).map(|(number, _)| *number);
    let before = match ordinal {
        Some(_) => "",
        None => ["ofthe", "of", "du", "dela"].iter().find_map(|it| before.strip_suffix(it)).unwrap_or(before),
    };
    let rest = after.trim_start_matches(|c: char| c.is_ascii_digit());
    let number = ordinal.or_else(|| after.strip_suffix(rest)?.parse().ok());
    let field = match (before, rest) {
        ("", key) | (key, "") if role == Role::Holder && is_in(ACCOUNTS, key) => CustomerField::Account,
        ("", "" | "s") => CustomerField::Name,
        ("", rest) => of_key(rest).or_else(|| of_key(rest.strip_prefix('s')?))?,
        (before, "") => of_key(before)?,
        _ => return None,
    };
    Some(PartyField::of_party(role, word, number, field))
}

/// The field of a header, given as its [`header_key`].
fn of_key(key: &str) -> Option<CustomerField> {
    static OWN: LazyLock<HashMap<String, CustomerField>> = LazyLock::new(|| {
        let own =
            HEADERS.iter().flat_map(|(field, _, own)| own.split_terminator('|').map(|it| (header_key(it), *field)));
        own.collect()
    });
    let usual = || Field::of_header(key).and_then(|it| HEADERS.iter().find(|(_, fields, _)| fields.contains(&it)));
    OWN.get(key.trim_end_matches(|c: char| c.is_ascii_digit())).copied().or_else(|| usual().map(|(field, ..)| *field))
}

/// Whether a word is among those of a list that spaces separate.
pub(super) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

/// Whether a header says that its column has a surname which a person had before.
pub(super) fn is_former_surname(header: &str) -> bool {
    const FORMER: &str = "former|maiden|birth|prev|prior|old|geburts|mädchen|früher|naissance|jeunefille";
    let key = header_key(header);
    let has = |words: &str| words.split('|').any(|word| key.replace("holder", "").contains(word));
    key == "née" || (has(FORMER) && has("name|nom") && !has("mother|mutter|mère"))
}

/// Whether the header says that a column names ships or aircraft.
pub(super) fn is_of_craft(header: &str) -> bool {
    let key = header_key(header);
    let word = key.trim_start_matches("nameof").trim_end_matches("name");
    matches!(spreadsheet::subject_kind(word), Ok(SubjectKind::Vessel | SubjectKind::Aircraft))
}

/// Whether a column's cells may be ships: `Ocean Vessel`, `Vessel / Voyage` and `Name of ship`, but not `Ship City`.
pub(super) fn has_ships(header: &str) -> bool {
    let mut words = header_words(header);
    words.retain(|word| word != "of" && word != "the" && word != "s");
    let is_of_ship = |pair: &[String]| pair == ["ship", "name"] || pair == ["ship", "voyage"];
    is_of_craft(header)
        || words.iter().any(|word| is_in(SHIPS, word))
        || words.windows(2).any(is_of_ship)
        || words.last().is_some_and(|word| word == "ship")
        || header_key(header) == "mv"
}

pub(super) fn varying(header: &str) -> Option<ColumnVariation> {
    let key = header_key(header);
    let words = header_words(header);
    let has = |list: &str| words.iter().any(|word| is_in(list, word));
    if LASTING.split(' ').any(|stem| key.contains(stem)) {
        None
    } else if has(OF_PAYMENTS) || (has("date") && has(PAYMENT_DAYS)) {
        Some(ColumnVariation::Surely)
    } else {
        has("date datum").then_some(ColumnVariation::Perhaps)
    }
}

/// Each way to split a header such as `Guarantor Last Name 2` or `Prénom du conjoint` into whose name it is, and which
/// part. There can be several, because `First Name (Spouse)` also begins with `First Names`.
pub(super) fn as_name_part(header: &str) -> Vec<(String, CustomerField)> {
    let (digits, letters): (String, String) = header_key(header).chars().partition(char::is_ascii_digit);
    let part_of = |key: &str| match key {
        "first" | "given" | "fname" | "firstnm" => Some(CustomerField::GivenNames),
        "last" | "family" | "lname" | "lastnm" => Some(CustomerField::FamilyName),
        _ => of_key(key).filter(|field| field.is_name()),
    };
    halves(&letters).filter_map(|(whose, part)| part_of(part).map(|part| (format!("{whose}{digits}"), part))).collect()
}

/// Whether a header begins or ends with words that are a header for names by themselves.
pub(super) fn has_word_for_name(header: &str) -> bool {
    let letters = header_key(header).replace(|c: char| c.is_ascii_digit(), "");
    let is_ambiguous = |part: &str| matches!(part, "first" | "given" | "middle" | "last" | "family");
    halves(&letters).any(|(_, part)| !is_ambiguous(part) && of_key(part).is_some_and(CustomerField::is_name))
}

/// Each way to split a key in two, in both orders.
fn halves(key: &str) -> impl Iterator<Item = (&str, &str)> {
    let halves = key.char_indices().take(HEADER_MAX_BYTES).map(|(at, _)| key.split_at(at));
    halves.flat_map(|(first, second)| [(first, second), (second, first)])
}

/// The words of a header in lower case, also those of `shipName` and `SHIP_NAME`.
fn header_words(header: &str) -> Vec<String> {
    let characters: Vec<char> = header.chars().take(HEADER_MAX_BYTES).collect();
    let is_one_word =
        |a: &char, b: &char| a.is_alphabetic() && b.is_alphabetic() && !(a.is_lowercase() && b.is_uppercase());
    let runs = characters.chunk_by(is_one_word).map(|run| run.iter().collect::<String>().to_lowercase());
    runs.filter(|run| run.starts_with(char::is_alphabetic)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_header_suggests_whose_column_it_is_and_a_map_can_say_the_same() {
        for (header, expected) in [
            ("Name 2", Some("name")),
            ("Customer No.", Some("id")),
            ("Company Number", Some("identifier")),
            ("Account Holder 2", Some("holder2.name")),
            ("Joint holder DOB", Some("holder2.birth_date")),
            ("Company Name", Some("company.name")),
            ("ShipToName", Some("shipto.name")),
            ("End User", Some("enduser.name")),
            ("Name of the Beneficial Owner", Some("beneficialowner.name")),
            ("UBO 3 - Date of birth", Some("ubo3.birth_date")),
            ("Director's surname", Some("director.family_name")),
            ("Director(s)", Some("director.name")),
            ("Creditor Name", Some("creditor.name")),
            ("Beneficiary IBAN", Some("beneficiary.account")),
            ("IBAN Zahlungsempfänger", Some("zahlungsempfänger.account")),
            ("Account of the payee", Some("payee.account")),
            ("IBAN", None),
            ("Account Owner", None),
            ("Company phone", None),
            ("Ownership", None),
        ] {
            assert_eq!(PartyField::of_header(header).map(|it| it.to_string()).as_deref(), expected, "{header}");
            assert_eq!(expected.map(|it| it.parse().unwrap()), PartyField::of_header(header));
        }
    }
}
