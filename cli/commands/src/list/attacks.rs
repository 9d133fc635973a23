//! `comity list attacks`: the attacks that listed entries name.

use comity_client::answer::ListedAttack;
use comity_client::wire::text_or_empty;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// The most entries that a row of the table names.
const NAMED_MAX: usize = 2;

#[derive(Debug, Serialize)]
struct AttacksView {
    attacks: Vec<ListedAttack>,
}

pub(super) async fn run(session: &mut Session<'_>) -> Result<(), Failure> {
    let found = ListedAttack::list(&session.node().await?).await;
    let view =
        AttacksView { attacks: found.map_err(|e| CallContext::about("attacks", "comity list status").refused(e))? };
    let headings = ["DATE", "PLACE", "COUNTRY", "AGENT", "ENTRIES"];
    session.output.show(&view, |style| table(style, &headings, view.attacks.iter().map(row).collect()))
}

fn row(ListedAttack { mention, entries, .. }: &ListedAttack) -> Vec<String> {
    let mut named = Vec::from_iter(entries.iter().take(NAMED_MAX).map(ToString::to_string));
    named.extend((entries.len() > NAMED_MAX).then(|| format!("and {} more", entries.len() - NAMED_MAX)));
    let (country, agent) = (text_or_empty(mention.country), text_or_empty(mention.agent.as_ref()));
    vec![mention.date.to_string(), mention.place.clone(), country, agent, named.join(", ")]
}
