//! Shows the two entries of a merger to those who decide on it.

use comity_client::Node;
use comity_client::answer::Entry;
use comity_core::list::Motion;
use comity_offline::failure::Failure;
use comity_offline::output::Format;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::records::documents;

/// It shows nothing for any other motion, and if a text is missing.
pub(crate) async fn show_entries(
    session: &mut Session<'_>,
    node: &Node,
    motion: Option<&Motion>,
) -> Result<(), Failure> {
    if session.output.format() != Format::Table {
        return Ok(());
    }
    let Some(Motion::Merge { entry, into }) = motion else { return Ok(()) };
    let entries = Entry::with_texts(node, &[entry.clone(), into.clone()]).await;
    let entries = entries.map_err(|error| CallContext::about("entries", "comity list status").refused(error))?;
    let texts: Vec<_> = entries.iter().filter_map(Entry::unchecked_text).collect();
    let [goes, stays] = texts.as_slice() else { return Ok(()) };
    let headings = [format!("{entry}, which is merged"), format!("{into}, which stays")];
    let headings = headings.each_ref().map(String::as_str);
    let table = documents::side_by_side(&session.output.style(), headings, [&goes.subject, &stays.subject]);
    session.output.line(&format!("\n{table}"))
}
