//! The parties of a customer's row, and whose data a column has.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;
use std::str::FromStr;
use std::sync::LazyLock;

use comity_core::canonical;
use comity_import::spreadsheet::{ColumnField, header_key};
use comity_names::Customer;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::customer_field::{self, CustomerField, HEADER_MAX_BYTES};

/// What a party is to the customer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// The customer, or one of several.
    #[default]
    Holder,
    Company,
    Owner,
    Director,
    Consignee,
    EndUser,
    /// Whoever a text names.
    Text,
}

/// Each role, its text in a map, and the keys of the headers that name such a party.
const ROLES: [(Role, &str, &[&str]); 6] = [
    (Role::Holder, "holder", &PLAIN_HOLDERS),
    (Role::Company, "company", &["company", "organisation", "organization", "business", "firma", "société"]),
    (Role::Owner, "owner", &["ultimatebeneficialowner", "beneficialowner", "owner", "ubo", "shareholder"]),
    (Role::Director, "director", &["managingdirector", "director", "ceo", "geschäftsführer", "dirigeant", "gérant"]),
    (Role::Consignee, "consignee", &["ultimateconsignee", "intermediateconsignee", "consignee", "shipto", "deliverto"]),
    (Role::EndUser, "end_user", &["enduser", "endcustomer", "endverwender", "utilisateurfinal"]),
];
/// The words for the party whose columns need no such word.
const PLAIN_HOLDERS: [&str; 6] = ["accountholder", "holder", "customer", "client", "kontoinhaber", "titulaire"];
/// The words for a holder in trade, each with the first version of the matcher that knows it.
const IN_TRADE: [(&str, u32); 2] = [("soldto billto buyer supplier vendor", 1), ("shipper", FIRST_WITH_ACCOUNTS)];
/// The words for a party to a payment, each with the first version of the matcher that knows it.
const IN_PAYMENTS: [(&str, u32); 2] = [
    ("counterparty payee payer beneficiary empfänger", 1),
    (
        "creditor debtor empfaenger zahlungsempfänger zahlungsempfaenger begünstigter beguenstigter zahler \
         zahlungspflichtiger gläubiger schuldner gegenpartei bénéficiaire beneficiaire payeur créancier creancier \
         débiteur debiteur contrepartie beneficiario beneficiário ordenante ordinante pagador acreedor deudor \
         creditore debitore contraparte controparte begunstigde tegenpartij получатель плательщик",
        FIRST_WITH_ACCOUNTS,
    ),
];
/// How further words for such a party begin. Their columns are searched as texts.
const STEMS_OF_PAYMENTS: &str = "beneficiar counterpart recipient receiver sender ordering remit cdtr dbtr \
    begünstig beguenstig auftraggeber zahlungsbeteiligt zahlungspflichtig destinata получател odbiorc płatnik příjemc \
    alıcı mottag modtag saaja δικαιούχ المستفيد 收款 付款";
/// What a header calls an account, before or after the word for its party.
const ACCOUNTS: &str = "iban account accountno accountnumber accountiban acct acctno bankaccount konto kontonummer \
    kontonr compte cuenta conto счет счёт";

/// The first version of the matcher that reads accounts, and tells a payer's number from an id.
pub(crate) const FIRST_WITH_ACCOUNTS: u32 = 5;

/// What stands before a role in place of a number after it.
const ORDINALS: [(u8, &[&str]); 3] =
    [(1, &["first", "1st", "primary", "main"]), (2, &["second", "2nd", "joint", "co"]), (3, &["third", "3rd"])];

impl Role {
    /// The text in a map.
    pub fn as_str(self) -> &'static str {
        ROLES.iter().find(|(role, ..)| *role == self).map_or(CustomerField::Text.as_str(), |(_, text, _)| text)
    }
}

/// One of those whom a row names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Party {
    pub role: Role,
    pub customer: Customer,
    /// Its bank accounts, in capitals and digits. They are not screened as its identifiers.
    pub accounts: Vec<String>,
    /// Whether the number of the row's first party identifies it, too.
    pub belongs_to_customer: bool,
}

impl Party {
    /// A text in which names may stand.
    pub fn text(text: String) -> Self {
        let customer = Customer { name: text, is_text: true, ..Customer::default() };
        Self { role: Role::Text, customer, ..Self::default() }
    }

    /// All that it is screened by as a name.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        let Customer { name, aliases, further_names, .. } = &self.customer;
        [name].into_iter().chain(aliases).chain(further_names).map(String::as_str)
    }
}

/// What a column contains, and of whom. A map writes it as `name`, `director` or `owner2.birth_date`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PartyField {
    /// `None` if the header does not say it.
    pub(crate) role: Option<Role>,
    /// The header's word for the role, unless it is the plain one. It tells `Bill-to` from `Sold-to`, also in a map.
    pub(crate) word: &'static str,
    pub(crate) number: Option<u8>,
    pub(crate) field: CustomerField,
}

impl From<CustomerField> for PartyField {
    fn from(field: CustomerField) -> Self {
        Self { role: None, word: "", number: None, field }
    }
}

impl PartyField {
    /// Whether it is the whole name of a party with a role.
    pub(crate) fn is_party(self) -> bool {
        self.role.is_some() && self.field == CustomerField::Name
    }

    /// Reads `director2dob`, `secondholder` or `nameofowner`, given the text before and after the role.
    fn around(role: Role, word: &'static str, before: &str, after: &str) -> Option<Self> {
        let ordinal = ORDINALS.iter().find(|(_, words)| words.contains(&before)).map(|(number, _)| *number);
        let before = match ordinal {
            Some(_) => "",
            None => ["ofthe", "of", "du", "dela"].iter().find_map(|it| before.strip_suffix(it)).unwrap_or(before),
        };
        let rest = after.trim_start_matches(|c: char| c.is_ascii_digit());
        let number = ordinal.or_else(|| after.strip_suffix(rest)?.parse().ok());
        // A plain holder's account is often that of the bank's own customer, beside the name of somebody else.
        let is_account = |key: &str| {
            ACCOUNTS.split(' ').any(|account| account == key) && named_holders().any(|(named, _)| named == word)
        };
        let field = match (before, rest) {
            ("", key) | (key, "") if is_account(key) => CustomerField::Account,
            ("", "" | "s") => CustomerField::Name,
            ("", rest) => customer_field::of_key(rest).or_else(|| customer_field::of_key(rest.strip_prefix('s')?))?,
            (before, "") => customer_field::of_key(before)?,
            _ => return None,
        };
        Some(Self::of_party(role, word, number, field))
    }

    fn of_party(role: Role, word: &'static str, number: Option<u8>, field: CustomerField) -> Self {
        let is_plain = word == role.as_str() || PLAIN_HOLDERS.contains(&word);
        Self { role: Some(role), word: if is_plain { "" } else { word }, number, field }
    }

    /// Whether this version of the matcher knows the role.
    pub(crate) fn is_known_to(self, matcher: u32) -> bool {
        let is_later_word = || named_holders().any(|(word, first)| word == self.word && first > matcher);
        matcher >= FIRST_WITH_ACCOUNTS || !(self.field == CustomerField::Account || is_later_word())
    }

    /// The field as it is read if a reference is the customer's own number.
    pub(crate) fn with_reference_as_id(self) -> Self {
        if self.field == CustomerField::Reference { Self { field: CustomerField::Id, ..self } } else { self }
    }
}

/// Every word for a party, in the order in which headers are searched for them.
fn role_words() -> impl Iterator<Item = (Role, &'static str)> {
    static WORDS: LazyLock<Vec<(Role, &str)>> = LazyLock::new(|| {
        let listed = ROLES.iter().flat_map(|(role, _, words)| words.iter().map(move |word| (*role, *word)));
        let (plain, others): (Vec<_>, Vec<_>) = listed.partition(|(role, _)| *role == Role::Holder);
        plain.into_iter().chain(named_holders().map(|(word, _)| (Role::Holder, word))).chain(others).collect()
    });
    WORDS.iter().copied()
}

/// The words for a holder that tell it from others, each with the first version of the matcher that knows it.
fn named_holders() -> impl Iterator<Item = (&'static str, u32)> {
    let groups = IN_TRADE.into_iter().chain(IN_PAYMENTS);
    groups.flat_map(|(words, first)| words.split(' ').map(move |word| (word, first)))
}

/// Whether a word in lower case, with any ending, means somebody who pays or is paid.
pub(crate) fn is_word_of_payments(word: &str) -> bool {
    let known = IN_PAYMENTS.iter().flat_map(|(words, _)| words.split(' '));
    known.chain(STEMS_OF_PAYMENTS.split(' ')).any(|known| word.starts_with(known))
}

impl ColumnField for PartyField {
    const IGNORE: Self = Self { role: None, word: "", number: None, field: CustomerField::Ignore };

    fn of_header(header: &str) -> Option<Self> {
        // Every cell of a file is tried as a header, and many are numbers or dates.
        let key =
            (header.len() <= HEADER_MAX_BYTES && header.contains(char::is_alphabetic)).then(|| header_key(header))?;
        customer_field::of_key(&key).map(Self::from).or_else(|| {
            role_words().filter(|(_, word)| word.len() <= key.len()).find_map(|(role, word)| {
                let (before, after) = key.contains(word).then(|| key.split_once(word))??;
                Self::around(role, word, before, after)
            })
        })
    }
}

/// A text of a map is no field.
#[derive(Debug, thiserror::Error)]
#[error(
    "unknown field: expected one of {}; or a party ({}), as in `director`, `owner2` or `owner2.birth_date`",
    CustomerField::ALL.map(CustomerField::as_str).join(", "),
    ROLES.map(|(_, text, _)| text).join(", ")
)]
pub struct InvalidField;

impl FromStr for PartyField {
    type Err = InvalidField;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let field = |text: &str| CustomerField::ALL.into_iter().find(|field| field.as_str() == text);
        if let Some(field) = field(text) {
            return Ok(field.into());
        }
        let (party, named) = text.split_once('.').unwrap_or((text, "name"));
        let (word, number) = party.split_at(party.trim_end_matches(|c: char| c.is_ascii_digit()).len());
        let number = (!number.is_empty()).then(|| number.parse().map_err(|_| InvalidField)).transpose()?;
        let field = field(named).filter(|field| *field != CustomerField::Ignore).ok_or(InvalidField)?;
        if let Some((role, ..)) = ROLES.iter().find(|(_, text, _)| *text == word) {
            return Ok(Self { role: Some(*role), word: "", number, field });
        }
        let (role, word) = role_words().find(|(_, known)| *known == word).ok_or(InvalidField)?;
        Ok(Self::of_party(role, word, number, field))
    }
}

impl fmt::Display for PartyField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(role) = self.role {
            let party = if self.word.is_empty() { role.as_str() } else { self.word };
            write!(f, "{party}{}.", self.number.map(|it| it.to_string()).unwrap_or_default())?;
        }
        f.write_str(self.field.as_str())
    }
}

impl Serialize for PartyField {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for PartyField {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        canonical::parse_str(deserializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_header_says_whose_column_it_is_and_a_map_can_say_the_same() {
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
            ("Customer IBAN", None),
            ("Account Owner", None),
            ("Company phone", None),
            ("Ownership", None),
        ] {
            assert_eq!(PartyField::of_header(header).map(|it| it.to_string()).as_deref(), expected, "{header}");
            assert_eq!(expected.map(|it| it.parse().unwrap()), PartyField::of_header(header));
        }
        assert_eq!("owner2".parse::<PartyField>().unwrap().to_string(), "owner2.name");
        assert!(
            ["boss", "owner.ignore", "reference", "ownerx", "name.owner", ""]
                .iter()
                .all(|it| it.parse::<PartyField>().is_err())
        );
    }
}
