//! The tables that the records of Switzerland's list refer to by number.

use std::collections::HashMap;

use comity_core::subjects::subject::{CountryCode, Programme};

use super::names;
use crate::countries;
use crate::element::Element;
use crate::error::ImportError;
use crate::source::Source;
use crate::tidy::copy_shared_text;
use crate::xml::Document;

/// The most spellings of one place that are kept.
const SPELLINGS_MAX: usize = 20;

/// Measures of one ordinance.
pub(super) struct Set {
    pub(super) programme: Programme,
    /// The ordinance, and the parts of it that apply.
    pub(super) title: String,
}

/// A place of birth or of an address.
#[derive(Default, Clone)]
pub(super) struct Place {
    pub(super) location: Option<String>,
    pub(super) area: Option<String>,
    pub(super) country: Option<CountryCode>,
    /// The country's name, and other spellings of the place.
    pub(super) country_name: Option<String>,
    pub(super) more: Vec<String>,
}

impl Place {
    /// Reads a place, or the values beside a reference to one.
    pub(super) fn of(element: &Element) -> Self {
        let text = |name| element.child_text(name).map(copy_shared_text);
        let country = element.child("country");
        let code = country.and_then(|country| country.attribute("iso-code")).and_then(|code| code.parse().ok());
        let country_name = country.and_then(Element::text).map(copy_shared_text);
        let code = code.or_else(|| country_name.as_deref().and_then(countries::code));
        Self { location: text("location"), area: text("area"), country: code, country_name, more: Vec::new() }
    }

    /// Merges in the values beside the reference to this place.
    pub(super) fn with(mut self, other: Self) -> Self {
        self.location = other.location.or(self.location);
        self.area = other.area.or(self.area);
        self.country = other.country.or(self.country);
        self.country_name = other.country_name.or(self.country_name);
        self
    }
}

/// Everything that records refer to by number.
#[derive(Default)]
pub(super) struct Tables {
    sets: HashMap<String, Set>,
    places: HashMap<String, Place>,
    names: HashMap<String, String>,
}

impl Tables {
    /// Reads the file once, without the records themselves.
    pub(super) fn read(source: &Source<'_>) -> Result<Self, ImportError> {
        let mut tables = Self::default();
        // Progress is shown for the second reading, which takes longer.
        let mut document = Document::open(source.open_first_pass()?)?;
        while let Some(element) = document.next_element(&[])? {
            match element.name.as_str() {
                "sanctions-program" => tables.add_programme(&element),
                "place" => tables.add_place(&element),
                "target" => tables.add_name(&element),
                other => {
                    let problem = format!("`{other}`: expected a sanctions-program, a target or a place");
                    return Err(document.malformed_at(&element, problem));
                }
            }
        }
        Ok(tables)
    }

    pub(super) fn set(&self, id: &str) -> Option<&Set> {
        self.sets.get(id)
    }

    pub(super) fn place(&self, id: &str) -> Option<&Place> {
        self.places.get(id)
    }

    /// The primary name of a subject.
    pub(super) fn name(&self, id: &str) -> Option<&str> {
        self.names.get(id).map(String::as_str)
    }

    fn add_programme(&mut self, element: &Element) {
        let code = in_english(element, "program-key").unwrap_or_default();
        let ordinance = copy_shared_text(in_english(element, "program-name").unwrap_or(code));
        let mut titles: HashMap<&str, &str> = HashMap::new();
        for set in element.children("sanctions-set") {
            let (Some(id), Some(title)) = (set.attribute("ssid"), set.text()) else { continue };
            if set.attribute("lang") == Some("eng") || !titles.contains_key(id) {
                titles.insert(id, title);
            }
        }
        for (id, title) in titles {
            let programme = Programme { authority: "CH-SECO".to_owned(), code: copy_shared_text(code) };
            self.sets
                .insert(id.to_owned(), Set { programme, title: copy_shared_text(&format!("{ordinance}: {title}")) });
        }
    }

    fn add_place(&mut self, element: &Element) {
        let Some(id) = element.attribute("ssid") else { return };
        let mut place = Place::of(element);
        let more =
            element.unread().into_iter().filter(|(at, _)| !at.contains('@')).map(|(_, text)| copy_shared_text(&text));
        place.more = more.take(SPELLINGS_MAX).collect();
        self.places.insert(id.to_owned(), place);
    }

    fn add_name(&mut self, element: &Element) {
        let identity = element.all_children().flat_map(|body| body.children("identity"));
        let main = identity.flat_map(|identity| identity.children("name")).next();
        if let (Some(id), Some(name)) = (element.attribute("ssid"), main) {
            self.names.insert(id.to_owned(), copy_shared_text(&names::full(name)));
        }
    }
}

fn in_english<'a>(element: &'a Element, name: &'a str) -> Option<&'a str> {
    let english = element.children(name).find(|text| text.attribute("lang") == Some("eng"));
    english.or_else(|| element.child(name)).and_then(Element::text)
}
