//! The other end of a link, with its present name.

use comity_client::Node;
use comity_client::answer::Entry;
use comity_core::list::EntryId;
use comity_core::subjects::subject::Link;
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::Page;
pub(crate) use comity_offline::subject_page::{end, relation, tie};
use serde::{Deserialize as _, Serialize};
use serde_json::Value;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// Says below a page who the entries are that its texts link to. The texts themselves are shown as they are stored and signed.
pub(crate) async fn show_ends(
    session: &mut Session<'_>,
    node: &Node,
    shown: &(impl Serialize + Sync),
) -> Result<(), Failure> {
    if session.output.format() != Format::Table {
        return Ok(());
    }
    let numbers = numbers_in(&serde_json::to_value(shown).unwrap_or_default());
    let ends = Entry::ends(node, numbers)
        .await
        .map_err(|error| CallContext::about("entries", "comity list status").refused(error))?;
    if ends.is_empty() {
        return Ok(());
    }
    let mut page = Page::new(&session.output.style());
    page.heading("The entries in the links");
    ends.iter().for_each(|(number, found)| page.field(&number.to_string(), end(found)));
    session.output.line(&format!("\n{}", page.finish()))
}

fn numbers_in(value: &Value) -> Vec<EntryId> {
    match value {
        Value::Object(fields) if fields.contains_key("relation") => {
            Link::deserialize(value).iter().filter_map(Link::number).collect()
        }
        Value::Object(fields) => fields.values().flat_map(numbers_in).collect(),
        Value::Array(items) => items.iter().flat_map(numbers_in).collect(),
        _ => Vec::new(),
    }
}
