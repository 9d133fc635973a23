//! The terms that records refer to by number.

use std::collections::HashMap;

use crate::element::Element;
use crate::tidy::copy_shared_text;

/// By the element's name and the number.
#[derive(Default)]
pub(super) struct Words(HashMap<String, HashMap<u64, String>>);

impl Words {
    /// Adds a set, such as `CountryValues`.
    pub(super) fn add(&mut self, set: &Element) {
        for value in set.all_children() {
            let text = value.attribute("Description").or_else(|| value.text()).map(copy_shared_text);
            let known = self.0.entry(value.name.clone()).or_default();
            known.extend(number(value, "ID").zip(text));
        }
    }

    /// The text for a number of this kind.
    pub(super) fn text(&self, kind: &str, id: Option<u64>) -> Option<&str> {
        self.0.get(kind)?.get(&id?).map(String::as_str)
    }
}

/// The number that an attribute holds.
pub(super) fn number(element: &Element, attribute: &str) -> Option<u64> {
    element.attribute(attribute)?.parse().ok()
}
