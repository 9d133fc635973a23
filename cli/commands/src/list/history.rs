//! `comity list history`: everything that was published about an entry, and what each publication changed.

use comity_client::answer::{Publication, PublicationJson, TextHistory};
use comity_client::changes;
use comity_core::list::EntryId;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style};
use serde::Serialize;
use serde_json::{Value, json};

use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument;
use crate::list::publication::{authority, in_words, leaves, parties};

/// The most publications about one entry that are shown.
pub(super) const LEAVES_MAX: u64 = 10_000;

pub(super) async fn run(session: &mut Session<'_>, entry: &EntryId) -> Result<(), Failure> {
    let node = session.node().await?;
    let own = leaves(&node, Some(entry), LEAVES_MAX).await?;
    let mut texts = TextHistory::new(entry, &own);
    while let Some(merged) = texts.next_merged() {
        texts.add(&leaves(&node, Some(&merged), LEAVES_MAX).await?);
    }
    let publications = own.iter().zip(changes_of_voted_text(&own));
    let view = HistoryView {
        entry: entry.to_string(),
        publications: publications.map(|(leaf, changed)| PublicationView { what: leaf.to_json(), changed }).collect(),
    };
    session.output.show(&view, |style| page(style, entry, &own, &texts))
}

/// Which fields of the voted text each publication changed, as the JSON form has them beside that text.
fn changes_of_voted_text(leaves: &[Publication]) -> Vec<Vec<String>> {
    let mut before: Option<Value> = None;
    let changed = leaves.iter().map(|leaf| {
        let text = leaf.sets_text().then(|| wire::document_json(&leaf.text)).flatten();
        let fields = match (&before, &text) {
            (Some(before), Some(text)) => changes::changed_fields(before, text),
            _ => Vec::new(),
        };
        before = text.or_else(|| before.take());
        fields
    });
    changed.collect()
}

fn page(style: &Style, entry: &EntryId, leaves: &[Publication], texts: &TextHistory) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("History of {entry}, by confirmed time"));
    for leaf in leaves {
        let publication = &leaf.publication;
        page.heading(&format!("{}  {}", time_argument::local_core(publication.list_time), in_words(publication)));
        page.field("decision no.", format!("{}{}", leaf.number, if leaf.agreed { "" } else { " (not yet confirmed)" }));
        page.field("by", authority(&publication.by));
        for (label, who) in parties(&publication.by) {
            page.field(label, who);
        }
        if let Some([old, new]) = texts.around(leaf) {
            page.fields("changed", changes::changed_fields(&json!(*old), &json!(*new)));
        }
        if let Some(statement) = leaf.statement() {
            page.field("statement", statement);
        }
    }
    page.finish()
}

#[derive(Debug, Clone, Serialize)]
struct HistoryView {
    entry: String,
    publications: Vec<PublicationView>,
}

#[derive(Debug, Clone, Serialize)]
struct PublicationView {
    #[serde(flatten)]
    what: PublicationJson,
    /// The changed fields, if the text replaced an earlier one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    changed: Vec<String>,
}
