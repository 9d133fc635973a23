//! A record of a source as a small tree. It remembers which parts were read, so that nothing is dropped silently.

use std::borrow::Cow;
use std::cell::Cell;

use crate::text::{is_invisible, normalise_pasted};

/// An XML element, or an object of another format in the same form. Names are local names.
#[derive(Debug, Default)]
pub(crate) struct Element {
    /// Its name, without the namespace.
    pub(crate) name: String,
    /// The line where it begins, from 1.
    pub(crate) line: u64,
    attributes: Vec<Item>,
    children: Vec<Element>,
    text: String,
    is_read: Cell<bool>,
}

#[derive(Debug)]
struct Item {
    name: String,
    value: String,
    is_read: Cell<bool>,
}

impl Element {
    pub(crate) fn new(name: &str, line: u64) -> Self {
        Self { name: name.to_owned(), line, ..Self::default() }
    }

    pub(crate) fn push_attribute(&mut self, name: &str, value: &str) {
        self.attributes.push(Item {
            name: name.to_owned(),
            value: normalise_pasted(value).into_owned(),
            is_read: Cell::new(false),
        });
    }

    pub(crate) fn push_child(&mut self, child: Element) {
        self.children.push(child);
    }

    pub(crate) fn push_text(&mut self, text: impl Into<String> + AsRef<str>) {
        if let Cow::Owned(text) = normalise_pasted(text.as_ref()) {
            self.text.push_str(&text);
        } else if self.text.is_empty() {
            self.text = text.into();
        } else {
            self.text.push_str(text.as_ref());
        }
    }

    /// The element after its last text. XML gives `&amp;quot;` in two pieces, so only the whole text shows the HTML entity.
    pub(crate) fn ended(mut self) -> Self {
        if self.text.contains('&') {
            self.text = normalise_pasted(&self.text).into_owned();
        }
        self
    }

    /// An attribute's trimmed text. `None` if it is missing or [says nothing](stated).
    pub(crate) fn attribute(&self, name: &str) -> Option<&str> {
        let item = self.attributes.iter().find(|item| item.name == name)?;
        item.is_read.set(true);
        non_placeholder(&item.value)
    }

    /// Whether it has the attribute, even an empty one.
    pub(crate) fn has_attribute(&self, name: &str) -> bool {
        self.attributes.iter().any(|item| item.name == name)
    }

    /// Whether it has this name, or an element at any depth within it has.
    pub(crate) fn is_or_has(&self, name: &str) -> bool {
        self.name == name || self.children.iter().any(|child| child.is_or_has(name))
    }

    /// Its own text and that of all elements within it, with spaces between them.
    pub(crate) fn all_text(&self) -> String {
        self.children.iter().fold(self.text.clone(), |text, child| text + " " + &child.all_text())
    }

    /// An attribute of XML Schema's type `boolean`, which is also written `1` or `0`.
    pub(crate) fn flag(&self, name: &str) -> Option<bool> {
        match self.attribute(name)? {
            "true" | "1" => Some(true),
            "false" | "0" => Some(false),
            _ => None,
        }
    }

    /// Its own trimmed text. `None` if it [says nothing](stated).
    pub(crate) fn text(&self) -> Option<&str> {
        self.is_read.set(true);
        non_placeholder(&self.text)
    }

    /// Its own text, without marking it as read.
    pub(crate) fn peek(&self) -> Option<&str> {
        non_placeholder(&self.text)
    }

    /// Its own text, not trimmed, for a text that continues in the next element.
    pub(crate) fn raw_text(&self) -> &str {
        self.is_read.set(true);
        &self.text
    }

    /// The first child of that name.
    pub(crate) fn child(&self, name: &str) -> Option<&Element> {
        self.children.iter().find(|child| child.name == name)
    }

    /// Every child of that name.
    pub(crate) fn children<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Element> {
        self.children.iter().filter(move |child| child.name == name)
    }

    pub(crate) fn all_children(&self) -> impl Iterator<Item = &Element> {
        self.children.iter()
    }

    /// The text of the first child of that name.
    pub(crate) fn child_text(&self, name: &str) -> Option<&str> {
        self.child(name)?.text()
    }

    /// The texts of all children of that name.
    pub(crate) fn child_texts<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.children(name).filter_map(Element::text)
    }

    /// How much memory it takes, roughly.
    pub(crate) fn held_bytes(&self) -> usize {
        let attributes = self.attributes.iter().map(|item| size_of::<Item>() + item.name.len() + item.value.len());
        let children = self.children.iter().map(Element::held_bytes);
        size_of::<Self>() + self.name.len() + self.text.len() + attributes.chain(children).sum::<usize>()
    }

    /// How much memory the paths of all its contents would take if nothing were read. For nested long names, this is far more than the
    /// names themselves.
    pub(crate) fn place_bytes(&self) -> usize {
        self.place_bytes_below(0)
    }

    fn place_bytes_below(&self, above: usize) -> usize {
        let own = above + self.name.len() + 1;
        let children = self.children.iter().map(|child| child.place_bytes_below(own));
        children.fold(own * (1 + self.attributes.len()), usize::saturating_add)
    }

    /// Marks all its contents as read. For values that are repeated elsewhere, or mean nothing to a reader.
    pub(crate) fn skip(&self) {
        self.is_read.set(true);
        self.attributes.iter().for_each(|item| item.is_read.set(true));
        self.children.iter().for_each(Element::skip);
    }

    /// Marks these attributes as read.
    pub(crate) fn skip_attributes(&self, names: &[&str]) {
        for item in self.attributes.iter().filter(|item| names.contains(&item.name.as_str())) {
            item.is_read.set(true);
        }
    }

    /// Marks these attributes as read, here and in all descendants.
    pub(crate) fn skip_all_attributes(&self, names: &[&str]) {
        self.skip_attributes(names);
        self.children.iter().for_each(|child| child.skip_all_attributes(names));
    }

    /// The values that were not read, each with its path below this element, such as `address/@zipCode`.
    pub(crate) fn unread(&self) -> Vec<(String, String)> {
        let mut found = Vec::new();
        self.collect_unread("", &mut found);
        found
    }

    fn collect_unread(&self, place: &str, found: &mut Vec<(String, String)>) {
        for item in self.attributes.iter().filter(|item| !item.is_read.get()) {
            if let Some(text) = non_placeholder(&item.value) {
                found.push((format!("{place}@{}", item.name), text.to_owned()));
            }
        }
        if let Some(text) = non_placeholder(&self.text).filter(|_| !self.is_read.get()) {
            let place = place.strip_suffix('/').unwrap_or(place);
            found.push((if place.is_empty() { self.name.clone() } else { place.to_owned() }, text.to_owned()));
        }
        for child in &self.children {
            child.collect_unread(&format!("{place}{}/", child.name), found);
        }
    }
}

/// Trims white space, no-break spaces and padding characters. `None` if nothing is left.
pub(crate) fn non_blank(text: &str) -> Option<&str> {
    let text = text.trim_matches(|c: char| c.is_whitespace() || c.is_control() || is_invisible(c, None));
    (!text.is_empty()).then_some(text)
}

/// Like [`non_blank`], and `None` for what lists write into a field that has no value: `-`, `(-)`, `n/a`. `Na` is a name, and `NA` a country.
pub(crate) fn non_placeholder(text: &str) -> Option<&str> {
    let is_stroke = |c: char| c.is_whitespace() || matches!(c, '-' | '‐'..='―' | '−' | '_' | '/' | '.' | '?');
    let is_word =
        |text: &str| matches!(text, "na" | "-0-") || ["n/a", "n.a."].iter().any(|it| it.eq_ignore_ascii_case(text));
    non_blank(text).filter(|text| {
        let bare = text.strip_prefix(['(', '[']).and_then(|text| text.strip_suffix([')', ']'])).unwrap_or(text);
        !bare.chars().all(is_stroke) && !is_word(bare)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unread_values_are_reported_with_their_paths() {
        let mut address = Element::new("address", 2);
        address.push_attribute("city", "Homs");
        address.push_attribute("zip", "123");
        address.push_text(" \u{A0}\n");
        let mut remark = Element::new("remark", 3);
        remark.push_text("near the river");
        address.push_child(remark);
        let mut entity = Element::new("entity", 1);
        entity.push_child(address);
        assert_eq!(entity.child("address").and_then(|a| a.attribute("city")), Some("Homs"));
        let expected = [("address/@zip", "123"), ("address/remark", "near the river")];
        let expected: Vec<_> = expected.iter().map(|(a, b)| ((*a).to_owned(), (*b).to_owned())).collect();
        assert_eq!(entity.unread(), expected);
        entity.skip();
        assert_eq!(entity.unread(), []);
    }
}
