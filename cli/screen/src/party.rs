//! The parties of a customer's row, and whose data a column has.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;
use std::str::FromStr;

use comity_core::subjects::subject::SubjectKind;
use comity_core::values::canonical;
use comity_names::Customer;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::customer_field::CustomerField;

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

/// Each role, its text in a map, and the words for such a party. A longer word comes before one that it contains.
const ROLES: [(Role, &str, &[&str]); 6] = [
    (Role::Holder, "holder", &[PLAIN_HOLDERS, SALE_HOLDERS, PAYMENT_HOLDERS]),
    (Role::Company, "company", &["company organisation organization business firma société"]),
    (Role::Owner, "owner", &["ultimatebeneficialowner beneficialowner owner ubo shareholder"]),
    (Role::Director, "director", &["managingdirector director ceo geschäftsführer dirigeant gérant"]),
    (Role::Consignee, "consignee", &["ultimateconsignee intermediateconsignee consignee shipto deliverto"]),
    (Role::EndUser, "end_user", &["enduser endcustomer endverwender utilisateurfinal"]),
];
/// The words for the party whose columns need no such word.
const PLAIN_HOLDERS: &str = "accountholder holder customer client kontoinhaber titulaire";
/// The words for a party to a sale.
const SALE_HOLDERS: &str = "soldto billto buyer supplier vendor shipper";
/// The words for a party to a payment.
const PAYMENT_HOLDERS: &str = "counterparty payee payer beneficiary \
    empfänger creditor debtor empfaenger zahlungsempfänger zahlungsempfaenger begünstigter beguenstigter zahler \
    zahlungspflichtiger gläubiger schuldner gegenpartei bénéficiaire beneficiaire payeur créancier creancier débiteur \
    debiteur contrepartie beneficiario beneficiário ordenante ordinante pagador acreedor deudor creditore debitore \
    contraparte controparte begunstigde tegenpartij получатель плательщик";

impl Role {
    /// The text in a map.
    pub fn as_str(self) -> &'static str {
        ROLES.iter().find(|(role, ..)| *role == self).map_or(CustomerField::Text.as_str(), |(_, text, _)| text)
    }
}

/// Every word for a party, in the order in which headers are searched for them.
pub(crate) fn role_words() -> impl Iterator<Item = (Role, &'static str)> {
    let lists = ROLES.iter().flat_map(|(role, _, lists)| lists.iter().map(move |list| (*role, *list)));
    lists.flat_map(|(role, list)| list.split(' ').map(move |word| (role, word)))
}

/// One of those whom a row names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ScreenedParty {
    pub role: Role,
    pub customer: Customer,
    /// Its declared bank accounts, in capitals and digits. They are not screened as its identifiers.
    pub accounts: Vec<String>,
    /// The kind that undeclared columns suggest. It only shows whether a map would spare a hit.
    pub guessed_kind: Option<SubjectKind>,
}

impl ScreenedParty {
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

/// What tells the parties of a table apart: the role, its word and its number.
pub(crate) type PartyKey = (Role, &'static str, u8);

impl From<CustomerField> for PartyField {
    fn from(field: CustomerField) -> Self {
        Self { role: None, word: "", number: None, field }
    }
}

impl PartyField {
    /// The party of `name`, and so of every field without a role.
    pub(crate) const PLAIN_HOLDER: PartyKey = (Role::Holder, "", 1);

    pub(crate) fn of_party(role: Role, word: &'static str, number: Option<u8>, field: CustomerField) -> Self {
        let is_plain = word == role.as_str() || PLAIN_HOLDERS.split(' ').any(|plain| plain == word);
        Self { role: Some(role), word: if is_plain { "" } else { word }, number, field }
    }

    /// The field that a header declares by having comity's own name for it: `birth_date` or `Owner.Birth_Date`.
    pub(crate) fn of_own_name(header: &str) -> Option<Self> {
        let own: Self = header.trim().to_lowercase().parse().ok()?;
        // A bare role, such as `Owner`, is a usual header that can have anything.
        let is_bare_role = own.role.is_some() && !header.contains('.');
        (!is_bare_role && !own.field.is_only_for_maps()).then_some(own)
    }

    pub(crate) fn party(self) -> PartyKey {
        (self.role.unwrap_or_default(), self.word, self.number.unwrap_or(1))
    }

    pub(crate) fn is_of_payment(self) -> bool {
        PAYMENT_HOLDERS.split(' ').any(|word| word == self.word)
    }

    /// Whether it is the whole name of a party with a role.
    pub(crate) fn is_party(self) -> bool {
        self.role.is_some() && self.field == CustomerField::Name
    }
}

/// A text of a map is no field.
#[derive(Debug, thiserror::Error)]
#[error(
    "unknown field: expected one of {}; or a party ({}, payee, payer), as in `director`, `owner2` or \
     `owner2.birth_date`",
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
        let field = field(named).filter(|field| !field.is_only_for_maps()).ok_or(InvalidField)?;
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
    fn a_map_has_only_known_words() {
        assert_eq!("owner2".parse::<PartyField>().unwrap().to_string(), "owner2.name");
        for wrong in ["boss", "owner.ignore", "owner.varies", "reference", "ownerx", "name.owner", ""] {
            assert!(wrong.parse::<PartyField>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn only_comitys_own_names_declare_a_column() {
        for (header, expected) in [
            ("ID", Some("id")),
            ("Birth_Date", Some("birth_date")),
            ("Owner2.Birth_Date", Some("owner2.birth_date")),
            ("payee.account", Some("payee.account")),
            ("Birth date", None),
            ("Owner", None),
            ("ignore", None),
            ("varies", None),
        ] {
            assert_eq!(PartyField::of_own_name(header).map(|it| it.to_string()).as_deref(), expected, "{header}");
        }
    }
}
