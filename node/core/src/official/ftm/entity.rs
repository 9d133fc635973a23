//! An entity, and the schemas of subjects.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::official::ftm::link;
use crate::subjects::subject::SubjectKind;

/// One line of an `entities.ftm.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entity {
    /// Unique among all entities that are exchanged together.
    pub id: String,
    /// The name that people see.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub caption: String,
    /// `Person`, `Sanction`, …
    pub schema: Cow<'static, str>,
    /// Its ids elsewhere, such as in official lists.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub referents: Vec<String>,
    /// The data sets that it comes from.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub datasets: Vec<String>,
    /// When it was first in the data set, such as `2026-03-01T00:00:00`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_seen: Option<String>,
    /// When it last changed in the data set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_change: Option<String>,
    /// Whether the list is about it. False if it is only mentioned.
    #[serde(default)]
    pub target: bool,
    /// Each property can have several values.
    pub properties: BTreeMap<Cow<'static, str>, Vec<String>>,
}

impl Entity {
    /// An entity without properties.
    pub fn new(id: String, schema: &'static str) -> Self {
        Self {
            id,
            caption: String::new(),
            schema: Cow::Borrowed(schema),
            referents: Vec::new(),
            datasets: Vec::new(),
            first_seen: None,
            last_change: None,
            target: false,
            properties: BTreeMap::new(),
        }
    }

    pub fn values(&self, property: &str) -> &[String] {
        self.properties.get(property).map_or(&[], Vec::as_slice)
    }

    pub fn first(&self, property: &str) -> Option<&str> {
        self.values(property).first().map(String::as_str)
    }

    /// The ids of the entities that it refers to. Readers use them to group entities.
    pub fn references(&self) -> impl Iterator<Item = &str> {
        let properties = ["entity", "holder", "addressEntity", "involved"].into_iter().chain(link::ends());
        properties.flat_map(|property| self.values(property)).map(String::as_str)
    }

    pub fn add(&mut self, property: &'static str, value: impl Into<String>) {
        let (values, value) = (self.properties.entry(Cow::Borrowed(property)).or_default(), value.into());
        if !values.contains(&value) {
            values.push(value);
        }
    }
}

/// The schema of a kind of subject.
pub const fn schema_of(kind: SubjectKind) -> &'static str {
    match kind {
        SubjectKind::Person => "Person",
        SubjectKind::Organization => "Organization",
        SubjectKind::PublicBody => "PublicBody",
        SubjectKind::Vessel => "Vessel",
        SubjectKind::Aircraft => "Airplane",
    }
}

/// The kind of subject that a schema stands for. `None` if it is not a subject, such as a `Security`.
pub fn kind_of(schema: &str) -> Option<SubjectKind> {
    match schema {
        "Person" => Some(SubjectKind::Person),
        "Organization" | "Company" | "LegalEntity" => Some(SubjectKind::Organization),
        "PublicBody" => Some(SubjectKind::PublicBody),
        "Vessel" => Some(SubjectKind::Vessel),
        "Airplane" => Some(SubjectKind::Aircraft),
        _ => None,
    }
}
