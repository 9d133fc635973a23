//! How the details of two texts about a subject are compared.

use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::normalise::words;
use crate::subjects::subject::{Address, CountryCode, Identifier, Name, NameQuality, Slug};
use crate::values::edtf::DateRange;

/// A sort of detail.
pub(super) trait Compared {
    type Key: PartialEq;

    fn key(&self) -> Self::Key;

    /// Whether a known detail says all that another one does.
    fn covers(known: &Self::Key, other: &Self::Key) -> bool {
        known == other
    }

    /// Whether it is a weak name, or the number of a forged document.
    fn is_doubted(&self) -> bool {
        false
    }

    /// What a list remarks on it, such as that the person who lived there has died.
    fn remark(&self) -> &str {
        ""
    }

    /// The detail for people, and its text in the id of a gap.
    fn missing_detail(&self) -> (MissingDetail, String);
}

impl Compared for Name {
    type Key = Vec<String>;

    fn key(&self) -> Self::Key {
        words(&self.full)
    }

    fn is_doubted(&self) -> bool {
        self.quality == NameQuality::Weak
    }

    fn missing_detail(&self) -> (MissingDetail, String) {
        (MissingDetail::Name { text: self.full.clone() }, self.key().join(" "))
    }
}

impl Compared for DateRange {
    type Key = Self;

    fn key(&self) -> Self {
        *self
    }

    /// A day includes the information of its year. It does not stand for several years, or for about a year, because a
    /// screening would then clear those who were born in the other years.
    fn covers(known: &Self, other: &Self) -> bool {
        let (first, last) = other.span();
        if other.from.is_approximate() {
            return known.from.is_approximate() && known.span() == other.span();
        }
        known.span() == other.span() || (first.0 == last.0 && first <= known.span().0 && known.span().1 <= last)
    }

    fn missing_detail(&self) -> (MissingDetail, String) {
        (MissingDetail::BirthDate { text: self.to_string() }, self.to_string())
    }
}

/// A place of birth.
impl Compared for String {
    type Key = Vec<String>;

    fn key(&self) -> Self::Key {
        words(self)
    }

    fn covers(known: &Self::Key, other: &Self::Key) -> bool {
        other.iter().all(|word| known.contains(word))
    }

    fn missing_detail(&self) -> (MissingDetail, String) {
        (MissingDetail::BirthPlace { text: self.clone() }, self.key().join(" "))
    }
}

/// A nationality.
impl Compared for CountryCode {
    type Key = Self;

    fn key(&self) -> Self {
        *self
    }

    fn missing_detail(&self) -> (MissingDetail, String) {
        (MissingDetail::Nationality { text: self.to_string() }, self.to_string())
    }
}

impl Compared for Identifier {
    type Key = (Slug, String, Option<CountryCode>);

    fn key(&self) -> Self::Key {
        (self.kind.clone(), self.normal_form(), self.country)
    }

    fn covers(known: &Self::Key, other: &Self::Key) -> bool {
        let issuers_agree = known.2.is_none() || other.2.is_none() || known.2 == other.2;
        (&known.0, &known.1) == (&other.0, &other.1) && issuers_agree
    }

    fn is_doubted(&self) -> bool {
        self.is_forged()
    }

    fn missing_detail(&self) -> (MissingDetail, String) {
        let country = self.country.map(|country| format!(" ({country})")).unwrap_or_default();
        let text = format!("{} {}{country}", self.kind.as_str().replace('_', " "), self.value);
        let key = format!("{} {} {}", self.kind, self.normal_form(), self.country.map_or("", CountryCode::as_str));
        (MissingDetail::Identifier { text }, key)
    }
}

impl Compared for Address {
    type Key = (Vec<String>, Option<CountryCode>);

    fn key(&self) -> Self::Key {
        let mut all: Vec<String> = parts(self).flat_map(words).collect();
        if all.is_empty() && self.country.is_none() {
            all = self.remark.as_deref().map(words).unwrap_or_default();
        }
        all.sort_unstable();
        all.dedup();
        (all, self.country)
    }

    /// `Damascus` adds nothing if there is a street in Damascus.
    fn covers(known: &Self::Key, other: &Self::Key) -> bool {
        (other.1.is_none() || known.1 == other.1) && other.0.iter().all(|word| known.0.binary_search(word).is_ok())
    }

    fn remark(&self) -> &str {
        self.remark.as_deref().unwrap_or_default()
    }

    fn missing_detail(&self) -> (MissingDetail, String) {
        let line = parts(self).chain(self.country.map(CountryCode::as_str)).collect::<Vec<_>>().join(", ");
        let text = if line.is_empty() { self.remark.clone().unwrap_or_default() } else { line };
        let key = format!("{} {}", self.key().0.join(" "), self.country.map_or("", CountryCode::as_str));
        (MissingDetail::Address { text }, key)
    }
}

fn parts(address: &Address) -> impl Iterator<Item = &str> {
    [&address.street, &address.city, &address.region, &address.postal_code].into_iter().flatten().map(String::as_str)
}
