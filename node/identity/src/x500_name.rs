//! The names of authorities, compared as RFC 5280 demands (section 7.1).

use x509_parser::x509::{AttributeTypeAndValue, RelativeDistinguishedName, X509Name};

/// A name without its case, its extra spaces and the types of its strings. An authority that gets a new key often
/// writes its name with another type.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct X500Name(Vec<Vec<Attribute>>);

/// Its OID and its value.
type Attribute = (Vec<u8>, Vec<u8>);

impl X500Name {
    pub(crate) fn of(name: &X509Name<'_>) -> Self {
        Self(name.iter().map(attributes).collect())
    }
}

fn attributes(part: &RelativeDistinguishedName<'_>) -> Vec<Attribute> {
    let mut all = Vec::from_iter(part.iter().map(|it| (it.attr_type().as_bytes().to_vec(), value(it))));
    all.sort();
    all
}

fn value(attribute: &AttributeTypeAndValue<'_>) -> Vec<u8> {
    let in_utf16 = || attribute.attr_value().clone().bmpstring().ok().map(|text| text.string());
    let text = str::from_utf8(attribute.as_slice()).ok().map(str::to_owned);
    match in_utf16().or(text) {
        Some(text) => Vec::from_iter(text.to_lowercase().split_whitespace()).join(" ").into_bytes(),
        None => attribute.as_slice().to_vec(),
    }
}
