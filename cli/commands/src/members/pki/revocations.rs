//! `comity pki revocations`: the revocation lists in force at the node, and which partners have them.

use comity_client::answer::{RevocationListInfo, RevocationStatus};
use comity_core::MemberId;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, table};

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;

pub(super) async fn run(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = Box::pin(session.node()).await?;
    let status = RevocationStatus::get(&node).await.map_err(|error| call_context().refused(error))?;
    session.output.show(&status, |style| {
        let mut page = Page::new(style);
        page.heading("Partners");
        page.fields("have all lists", names(&status.confirmed));
        page.fields("not confirmed", names(&status.unconfirmed));
        let lists = match status.lists.as_slice() {
            [] => "no revocation list is in force".to_owned(),
            lists => lists_table(style, lists),
        };
        format!("{}\n\n{}", lists.trim_end(), page.finish())
    })?;
    Ok(())
}

pub(super) fn call_context() -> CallContext {
    CallContext::about("revocation lists", "comity pki revocations")
}

pub(super) fn lists_table(style: &Style, lists: &[RevocationListInfo]) -> String {
    let now = jiff::Timestamp::now();
    let row = |list: &RevocationListInfo| {
        let kind = if list.is_of_root { "root" } else { "intermediate" };
        let overdue = if list.next_due.is_some_and(|due| due < now) { ", overdue" } else { "" };
        let partition = list.partition.as_ref().map(|scope| format!(", partition {scope}")).unwrap_or_default();
        vec![
            list.member.to_string(),
            format!("{kind} {}{partition}", list.issuer),
            list.number.clone(),
            list.revoked.to_string(),
            time_argument::minute(list.made_at),
            time_argument::minute(list.next_due) + overdue,
        ]
    };
    table(style, &["MEMBER", "SIGNED BY", "NUMBER", "REVOKED", "MADE", "NEXT DUE"], lists.iter().map(row).collect())
}

fn names(members: &[MemberId]) -> Option<String> {
    (!members.is_empty()).then(|| members.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
}
