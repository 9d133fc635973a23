//! Generates the JSON Schemas of the documents that people write. `COMITY_WRITE_GENERATED=1` writes them.

use std::borrow::Cow;

use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};

use super::{Evidence, Incident, Inquiry, LinkTarget};
use crate::list::EntryId;
use crate::records::marking::Compartment;
use crate::records::proposal::Proposal;
use crate::subjects::subject::country::country_codes;
use crate::subjects::subject::{CountryCode, Script, Slug};
use crate::values::canonical::{Hex32, SafeInt};
use crate::values::edtf::{DateRange, PartialDate};
use crate::{MemberId, Timestamp};

const DATE: &str = "[0-9]{4}(-(0[1-9]|1[0-2])(-(0[1-9]|[12][0-9]|3[01]))?)?~?";
const TIME: &str = "[0-9]{4}-[0-9]{2}-[0-9]{2}[Tt ][0-9:.,]+([Zz]|[+-][0-9:]+).*";
const ENTRY: &str = "[A-Z]{1,8}-[0-9]{4}-[0-9]{4,7}";

/// For the types that parse themselves.
macro_rules! schemas {
    ($($name:ident => $schema:expr,)+) => {$(
        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                $schema
            }
        }
    )+};
}

schemas! {
    Compartment => or_number(text("[A-Z0-9-]{1,32}", "Capitals, digits and hyphens."), 0, u32::MAX),
    CountryCode => json_schema!({ "description": "ISO 3166-1 alpha-2.", "enum": Vec::from_iter(country_codes()) }),
    DateRange => or_number(text(&format!("{DATE}(/{DATE})?"), "1961, 1961-02-07, 1961~ or 1960/1962."), 1000, 9999),
    EntryId => text(ENTRY, "A number on the agreed list, such as CW-2026-0001."),
    Hex32 => text("[0-9a-f]{64}", "64 hexadecimal digits in lower case."),
    LinkTarget => text(&format!("({ENTRY}|[A-Z]+-[PI]-[0-9A-Z]{{16}})"), "The id of an entry, proposal or incident."),
    MemberId => text("([A-Z]{2,}|@.+)", "The code of a state or recipient, or @ and the name of a group."),
    PartialDate => or_number(text(DATE, "1961, 1961-02, 1961-02-07 or 1961~."), 1000, 9999),
    SafeInt => json_schema!({ "type": "integer", "minimum": 0 }),
    Script => text("[A-Z][a-z]{3}", "ISO 15924, such as Arab."),
    Slug => text("[a-z][a-z0-9_-]{0,47}", "One word in lower case."),
    Timestamp => text(TIME, "A time with its zone, such as 2017-04-04T06:30:00Z."),
}

fn text(pattern: &str, description: &str) -> Schema {
    json_schema!({ "description": description, "type": "string", "pattern": format!("^{pattern}$") })
}

fn or_number(mut text: Schema, minimum: u32, maximum: u32) -> Schema {
    text.insert("type".to_owned(), json!(["string", "integer"]));
    text.insert("minimum".to_owned(), minimum.into());
    text.insert("maximum".to_owned(), maximum.into());
    text
}

/// An editor takes a passport's number without quotes for a number. comity reads it as the text that was typed.
fn allow_numbers_as_text(schema: &mut Schema) {
    if ["enum", "const", "pattern"].iter().any(|keyword| schema.get(*keyword).is_some()) {
        return;
    }
    match schema.get_mut("type") {
        Some(types) if *types == "string" => *types = json!(["string", "number"]),
        Some(Value::Array(types)) if types.contains(&json!("string")) => types.push(json!("number")),
        _ => {}
    }
}

/// In draft 7, which all editors know.
fn schema_of<T: JsonSchema>() -> String {
    let settings = SchemaSettings::draft07().with_transform(RecursiveTransform(allow_numbers_as_text));
    let mut schema = settings.into_generator().into_root_schema_for::<T>();
    let version = json!({ "description": "In a file that is edited: the version that it replaces." });
    schema.get_mut("properties").unwrap()["version"] = version;
    serde_json::to_string_pretty(&schema).unwrap() + "\n"
}

#[test]
#[allow(clippy::disallowed_methods, reason = "it compares files of the checkout")]
fn the_schemas_are_what_the_types_say() {
    for (name, made) in [
        ("proposal", schema_of::<Proposal>()),
        ("incident", schema_of::<Incident>()),
        ("evidence", schema_of::<Evidence>()),
        ("inquiry", schema_of::<Inquiry>()),
    ] {
        let path = format!("{}/../../proto/schemas/{name}.schema.json", env!("CARGO_MANIFEST_DIR"));
        if std::env::var_os("COMITY_WRITE_GENERATED").is_some() {
            std::fs::write(&path, &made).unwrap();
        }
        assert!(std::fs::read_to_string(&path).unwrap() == made, "{path}: run this with COMITY_WRITE_GENERATED=1");
    }
}
