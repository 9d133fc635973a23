//! Shows what an open amendment would change in its entry.

use comity_client::answer::Entry;
use comity_client::{Node, TabledCommand, TabledText};
use comity_core::list::Motion;
use comity_core::list::consolidated_text::Amendment;
use comity_core::records::proposal::PublicPart;
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::Page;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// It shows nothing for any other motion, and if a text is missing.
pub(super) async fn show(session: &mut Session<'_>, node: &Node, tabled: &TabledCommand) -> Result<(), Failure> {
    if session.output.format() != Format::Table {
        return Ok(());
    }
    let Motion::Amend { entry, .. } = tabled.motion() else { return Ok(()) };
    let TabledText::Subject(new) = tabled.text() else { return Ok(()) };
    let entries = Entry::with_texts(node, std::slice::from_ref(entry)).await;
    let entries = entries.map_err(|error| CallContext::about("entries", "comity list status").refused(error))?;
    let Some(old) = entries.first().and_then(Entry::unchecked_text) else { return Ok(()) };
    let style = session.output.style();
    let mut page = Page::new(&style);
    approve::show_amendment(&mut page, &Amendment::new(old, PublicPart::clone(new)), true);
    session.output.line(&format!("\n{}", page.finish().trim_end()))
}
