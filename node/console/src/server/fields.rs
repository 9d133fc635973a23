//! The fields of a form or an address, as a browser sends them.

use std::collections::HashMap;

/// Names and values, in the order of the form. One name may be there several times.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Fields {
    all: Vec<(String, String)>,
    /// The positions of each name in `all`.
    places: HashMap<String, Vec<usize>>,
}

impl Fields {
    /// More than any form of the console has.
    const MAX: usize = 20_000;

    /// Reads `application/x-www-form-urlencoded`. Line ends become `\n`.
    pub(crate) fn read(encoded: &[u8]) -> Self {
        Self::of(form_urlencoded::parse(encoded).map(|(name, value)| (name.into_owned(), value.into_owned())))
    }

    /// Reads `multipart/form-data`. A file is a field with its text.
    pub(crate) async fn read_parts(form: Vec<u8>, boundary: String) -> Result<Self, multer::Error> {
        let mut parts = multer::Multipart::new(futures::stream::iter([Ok::<_, multer::Error>(form)]), boundary);
        let mut fields = Vec::new();
        while let Some(part) = parts.next_field().await? {
            fields.push((part.name().unwrap_or_default().to_owned(), part.text().await?));
        }
        Ok(Self::of(fields))
    }

    pub(crate) fn of(fields: impl IntoIterator<Item = (String, String)>) -> Self {
        let fields = fields.into_iter().take(Self::MAX);
        let all = Vec::from_iter(fields.map(|(name, value)| (name, value.replace("\r\n", "\n"))));
        let mut places = HashMap::<_, Vec<_>>::new();
        for (at, (name, _)) in all.iter().enumerate() {
            places.entry(name.clone()).or_default().push(at);
        }
        Self { all, places }
    }

    /// The first value with this name, without spaces around it. Empty if there is none.
    pub(crate) fn get(&self, name: &str) -> &str {
        self.raw(name).unwrap_or_default().trim()
    }

    /// The first value with this name, unchanged.
    pub(crate) fn raw(&self, name: &str) -> Option<&str> {
        self.all(name).next()
    }

    /// All values with this name.
    pub(crate) fn all<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        self.places.get(name).into_iter().flatten().filter_map(|at| Some(self.all.get(*at)?.1.as_str()))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.all.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }
}

/// An address of the console, with values after `?` if there are any.
pub(crate) fn address<'a>(path: &str, values: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let mut encoded = form_urlencoded::Serializer::new(String::new());
    let values = encoded.extend_pairs(values).finish();
    if values.is_empty() { path.to_owned() } else { format!("{path}?{values}") }
}

/// Whether an address belongs to this console. Addresses such as `//host/` belong to another one.
pub(crate) fn is_own(address: &str) -> bool {
    address.starts_with('/') && !address.starts_with("//") && !address.contains(['\\', '\n', '\r', '\t'])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_keep_the_typed_values() {
        let fields = Fields::read("with=DE&with=CA&reason=%20two%0D%0Alines%20&x=%D8%B9".as_bytes());
        assert_eq!(fields.all("with").collect::<Vec<_>>(), ["DE", "CA"]);
        assert_eq!((fields.get("reason"), fields.raw("reason")), ("two\nlines", Some(" two\nlines ")));
        assert_eq!((fields.get("x"), fields.get("y")), ("ع", ""));
    }
}
