//! As much of a record as leaves in a dossier.

use std::collections::BTreeSet;

use comity_core::records::document::{Document, LinkTarget, ReadBody, SourcesBody};
use comity_core::sharing::dossier::{Chosen, Selection};
use comity_core::values::canonical::Hex32;
use comity_core::{Marking, MemberId, RecordId, VersionId};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// INVARIANT: it has no locator, no partner and no id of a partner's record, and source fields only if they were approved.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Exhibit {
    pub(crate) number: u32,
    pub(crate) record: RecordId,
    version: VersionId,
    pub(crate) marking: Marking,
    pub(crate) text: ReadBody,
    pub(crate) sources: Option<SourcesBody>,
    /// The numbers of the incidents that it is evidence on.
    pub(crate) concerns: Vec<u32>,
    /// The path of its material, if that is enclosed.
    pub(crate) material: Option<String>,
}

impl Exhibit {
    pub fn new(selection: &Selection, number: u32, chosen: &Chosen, document: &Document) -> serde_json::Result<Self> {
        let mut sources = chosen.with_sources.then(|| document.sources_body());
        if let Some(SourcesBody::Sources(sources)) = &mut sources {
            sources.iter_mut().for_each(|source| source.locator = None);
        }
        let linked = selection.numbered().filter(|(_, it)| document.links().contains(&LinkTarget::Record(it.record)));
        let mut exhibit = serde_json::to_value(Self {
            number,
            record: chosen.record,
            version: chosen.version,
            marking: Marking { releasable_to: BTreeSet::new(), ..document.marking().clone() },
            text: document.read_body(),
            sources,
            concerns: linked.map(|(number, _)| number).collect(),
            material: None,
        })?;
        remove_partners_ids(&mut exhibit, chosen.record.originator());
        serde_json::from_str(&exhibit.to_string())
    }

    pub fn marking(&self) -> &Marking {
        &self.marking
    }

    /// Returns false if it has no hash to check material by, or if the ending is invalid.
    pub fn enclose(&mut self, ending: &str) -> bool {
        self.material = (self.sha256().is_some() && is_ending(ending)).then(|| material_path(self.number, ending));
        self.material.is_some()
    }

    pub(crate) fn sha256(&self) -> Option<Hex32> {
        match self.sources.as_ref()? {
            SourcesBody::Evidence(sources) => sources.sha256,
            SourcesBody::Sources(_) => None,
        }
    }

    pub(crate) fn path(&self) -> String {
        format!("exhibits/{:03}.json", self.number)
    }
}

/// Material is named by its exhibit, because its own name can reveal a source.
pub fn material_path(exhibit: u32, ending: &str) -> String {
    format!("material/{exhibit:03}{ending}")
}

/// `/` for a folder; for a file nothing, or an extension with its dot.
pub fn is_ending(text: &str) -> bool {
    let is_extension = |it: &str| (1..=8).contains(&it.len()) && it.bytes().all(|byte| byte.is_ascii_alphanumeric());
    matches!(text, "" | "/") || text.strip_prefix('.').is_some_and(is_extension)
}

/// People also cite records in their texts.
fn remove_partners_ids(value: &mut Value, own: MemberId) {
    match value {
        Value::String(text) => {
            let mut ids = BTreeSet::new();
            for word in text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-') {
                ids.extend(word.split('-').collect::<Vec<_>>().windows(3).map(|parts| parts.join("-")));
            }
            ids.retain(|id| id.to_ascii_uppercase().parse::<RecordId>().is_ok_and(|id| id.originator() != own));
            ids.iter().for_each(|id| *text = text.replace(id, "[removed]"));
        }
        Value::Array(values) => values.iter_mut().for_each(|value| remove_partners_ids(value, own)),
        Value::Object(fields) => fields.values_mut().for_each(|value| remove_partners_ids(value, own)),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}
