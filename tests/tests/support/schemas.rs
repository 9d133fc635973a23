//! Holds documents against the JSON Schemas that editors get.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use boon::{Compiler, SchemaIndex, Schemas};
use serde_json::Value;

static BY_KIND: LazyLock<(Schemas, BTreeMap<&str, SchemaIndex>)> = LazyLock::new(|| {
    let mut schemas = Schemas::new();
    let indexes = ["proposal", "incident", "evidence", "inquiry"].map(|kind| {
        let path = format!("{}/../proto/schemas/{kind}.schema.json", env!("CARGO_MANIFEST_DIR"));
        let path = std::fs::canonicalize(path).unwrap();
        (kind, Compiler::new().compile(path.to_str().unwrap(), &mut schemas).unwrap())
    });
    (schemas, indexes.into())
});

/// What the schema of its kind says against a document. Nothing, for a kind without a schema.
pub fn objection(kind: &str, document: &Value) -> Option<String> {
    let (schemas, indexes) = &*BY_KIND;
    schemas.validate(document, *indexes.get(kind)?).err().map(|error| format!("{error:#}"))
}
