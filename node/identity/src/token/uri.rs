//! The part of RFC 7512 that names a token and a key in it. Anything else is refused, so that nothing is ignored.

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;
use std::str::FromStr;

use percent_encoding::percent_decode_str;

const PATH_ATTRIBUTES: &[&str] = &["token", "manufacturer", "model", "serial", "object", "id", "type"];
const QUERY_ATTRIBUTES: &[&str] = &["module-path", "pin-source"];

/// Such as `pkcs11:token=comity?module-path=/usr/lib/vendor.so&pin-source=/var/lib/comity/keys/token.pin`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TokenUri {
    text: String,
    attributes: BTreeMap<String, Vec<u8>>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidUri {
    #[error("expected pkcs11:token=LABEL?module-path=LIBRARY&pin-source=FILE")]
    Form,
    #[error("`{0}` is repeated or not supported: expected {path} before the ?, and {query} after it",
        path = PATH_ATTRIBUTES.join(", "), query = QUERY_ATTRIBUTES.join(", "))]
    Attribute(String),
    #[error("it needs {0}, with a path that begins with /")]
    Path(&'static str),
}

impl TokenUri {
    pub(super) fn get(&self, attribute: &str) -> Option<&[u8]> {
        self.attributes.get(attribute).map(Vec::as_slice)
    }

    /// The vendor's library.
    pub(super) fn module(&self) -> &Path {
        self.path("module-path")
    }

    /// The id names one key of a token.
    pub(crate) fn is_same_but_for_id(&self, other: &Self) -> bool {
        self.with_id(&[]).attributes == other.with_id(&[]).attributes
    }

    pub fn pin_file(&self) -> &Path {
        self.path("pin-source")
    }

    fn path(&self, attribute: &str) -> &Path {
        let text = self.get(attribute).and_then(|value| str::from_utf8(value).ok()).unwrap_or_default();
        Path::new(text.strip_prefix("file://").or_else(|| text.strip_prefix("file:")).unwrap_or(text))
    }

    /// The key with this id in the same token.
    pub(super) fn with_id(&self, id: &[u8]) -> Self {
        let (path, query) = self.text.trim_start_matches("pkcs11:").split_once('?').unwrap_or_default();
        let others = path.split(';').filter(|part| !part.is_empty() && !part.starts_with("id="));
        let others = String::from_iter(others.flat_map(|part| [part, ";"]));
        let encoded = String::from_iter(id.iter().map(|byte| format!("%{byte:02X}")));
        let mut attributes = self.attributes.clone();
        attributes.insert("id".to_owned(), id.to_vec());
        Self { text: format!("pkcs11:{others}id={encoded}?{query}"), attributes }
    }
}

impl FromStr for TokenUri {
    type Err = InvalidUri;

    fn from_str(text: &str) -> Result<Self, InvalidUri> {
        let rest = text.strip_prefix("pkcs11:").filter(|rest| !rest.contains(char::is_control));
        let (path, query) = rest.and_then(|rest| rest.split_once('?')).ok_or(InvalidUri::Form)?;
        let mut uri = Self { text: text.to_owned(), attributes: BTreeMap::new() };
        for (parts, known) in [(path.split(';'), PATH_ATTRIBUTES), (query.split('&'), QUERY_ATTRIBUTES)] {
            for part in parts.filter(|part| !part.is_empty()) {
                let (name, value) = part.split_once('=').ok_or(InvalidUri::Form)?;
                let earlier = uri.attributes.insert(name.to_owned(), percent_decode_str(value).collect());
                if earlier.is_some() || !known.contains(&name) {
                    return Err(InvalidUri::Attribute(name.to_owned()));
                }
            }
        }
        match QUERY_ATTRIBUTES.iter().find(|name| !uri.path(name).is_absolute()) {
            Some(name) => Err(InvalidUri::Path(name)),
            None => Ok(uri),
        }
    }
}

impl fmt::Display for TokenUri {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = "pkcs11:id=%01;token=My%20HSM+1?module-path=/lib/p11.so&pin-source=file:/etc/token.pin";

    #[test]
    fn a_uri_is_decoded_and_gets_the_id_of_a_new_key() {
        let uri = GOOD.parse::<TokenUri>().unwrap().with_id(&[0xff, b';']);
        assert_eq!(uri.get("token").unwrap(), b"My HSM+1");
        assert_eq!(uri.pin_file(), Path::new("/etc/token.pin"));
        assert_eq!(uri.to_string().parse(), Ok(uri));
    }

    #[test]
    fn nothing_is_ignored_and_no_pin_is_taken() {
        let refused = |from, to| GOOD.replace(from, to).parse::<TokenUri>().unwrap_err();
        assert_eq!(refused("pin-source", "pin-value"), InvalidUri::Attribute("pin-value".to_owned()));
        assert_eq!(refused("id=", "token="), InvalidUri::Attribute("token".to_owned()));
        assert_eq!(refused("/lib/", ""), InvalidUri::Path("module-path"));
        assert_eq!(refused("?", "\n?"), InvalidUri::Form);
    }
}
