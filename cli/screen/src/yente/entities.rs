//! Entries as yente's entities.

use std::collections::BTreeMap;

use comity_core::official::ftm::{self, Entity};
use comity_core::subjects::subject::{SourceRecord, Subject};
use serde_json::{Map, Value, json};

use crate::lists::{Entry, StateMeasure};

type Properties = BTreeMap<String, Vec<Value>>;

/// An agreed entry has its number, as in `entities.ftm.json`.
pub(super) fn id(entry: &Entry) -> String {
    match entry.list.as_str() {
        SourceRecord::AGREED => entry.record.clone(),
        list => format!("{list}:{}", entry.record),
    }
}

pub(super) fn ids(entry: &Entry) -> impl Iterator<Item = String> {
    entry.merged.iter().cloned().chain([id(entry)])
}

/// A nested entity contains its addresses, documents and measures.
pub(super) fn of(entry: &Entry, subject: &Subject, is_nested: bool) -> Map<String, Value> {
    let mut entities = ftm::subject_without_links(&id(entry), subject).into_iter();
    let Some(mut main) = entities.next() else { return Map::new() };
    main.referents.extend_from_slice(&entry.merged);
    // Addresses cannot be fetched by their ids.
    main.properties.remove("addressEntity");
    if entry.former && entry.measures.is_empty() {
        main.target = false;
        main.properties.remove("topics");
    }
    let mut nested = Properties::new();
    if is_nested {
        for entity in entities.chain(entry.measures.iter().zip(1..).map(|(measure, n)| sanction(entry, measure, n))) {
            let property = match &*entity.schema {
                "Address" => "addressEntity",
                "Sanction" => "sanctions",
                "CryptoWallet" => "cryptoWallets",
                _ => "identification",
            };
            nested.entry(property.to_owned()).or_default().push(object(entry, entity, Properties::new()).into());
        }
    }
    let mut main = object(entry, main, nested);
    main.insert("former".to_owned(), entry.former.into());
    main
}

fn sanction(entry: &Entry, measure: &StateMeasure, number: usize) -> Entity {
    let authority = measure.state.map_or_else(|| entry.list.to_string(), |state| state.to_string());
    let properties = [
        ("entity", vec![id(entry)]),
        ("authority", vec![authority.clone()]),
        ("provisions", measure.imposes.iter().map(ToString::to_string).collect()),
        ("description", Vec::from_iter(measure.legal_act.clone())),
        ("startDate", measure.begins.iter().map(ToString::to_string).collect()),
    ];
    let properties = properties.into_iter().filter(|(_, values)| !values.is_empty());
    Entity {
        caption: authority,
        properties: properties.map(|(name, values)| (name.into(), values)).collect(),
        ..Entity::new(format!("{}-measure-{number}", id(entry)), "Sanction")
    }
}

/// yente also writes the fields that are empty.
fn object(entry: &Entry, entity: Entity, nested: Properties) -> Map<String, Value> {
    let own = entity.properties.into_iter().map(|(name, values)| (name.into_owned(), Value::from(values)));
    let fields = [
        ("id", entity.id.into()),
        ("caption", entity.caption.into()),
        ("schema", entity.schema.into()),
        ("properties", own.chain(nested.into_iter().map(|(name, values)| (name, values.into()))).collect()),
        ("datasets", json!([entry.list])),
        ("referents", entity.referents.into()),
        ("target", entity.target.into()),
        ("first_seen", Value::Null),
        ("last_seen", Value::Null),
        ("last_change", Value::Null),
    ];
    fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}
