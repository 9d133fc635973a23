//! `comity evidence conditions`.

use clap::Args;
use comity_client::answer::Record;
use comity_core::RecordId;
use comity_core::records::conditions::ConditionChange;
use comity_offline::failure::Failure;
use comity_offline::member_codes;
use comity_offline::page::Page;
use serde_json::json;

use super::own::fetch_own_evidence;
use crate::approvals::approve::warnings::is_condition;
use crate::connection::session::Session;
use crate::records::call_context;

/// The options of `comity evidence conditions`.
#[derive(Debug, Clone, Args)]
pub(crate) struct Options {
    /// One of this member's references
    id: RecordId,
    /// Add this condition
    #[arg(long, value_name = "TEXT", conflicts_with = "remove")]
    add: Option<String>,
    /// Remove the condition with this number; approvers still see it, with your reason
    #[arg(long, value_name = "N", requires = "reason", value_parser = clap::value_parser!(u32).range(1..))]
    remove: Option<u32>,
    /// Why it no longer applies
    #[arg(long, value_name = "TEXT", requires = "remove")]
    reason: Option<String>,
}

pub(super) async fn run(
    session: &mut Session<'_>,
    Options { id, add, remove, reason }: Options,
) -> Result<(), Failure> {
    let (is_new, removal) = (add.is_some(), remove.zip(reason).map(|(at, reason)| ConditionChange::Remove(at, reason)));
    if let Some(change) = add.map(ConditionChange::Add).or(removal) {
        Record::change_conditions(&session.node().await?, id, change)
            .await
            .map_err(|error| call_context(id).refused(error))?;
    }
    let (_, Record { mut cautions, all_shares, .. }) = fetch_own_evidence(session, id).await?;
    cautions.retain(is_condition);
    session.output.show(&json!({ "conditions": cautions }), |style| {
        let mut page = Page::new(style);
        cautions.iter().for_each(|condition| page.prose(&condition.english));
        if cautions.is_empty() { "no conditions".to_owned() } else { page.finish() }
    })?;
    // A share that gives nothing today takes effect with a wider policy.
    let shared_with = Vec::from_iter(all_shares.iter().map(|share| share.party));
    if is_new && !shared_with.is_empty() {
        let parties = member_codes::joined(&shared_with, ", ");
        session
            .output
            .note(&format!("warning: it stays shared with {parties}. To end that:  comity recall start --help"));
    }
    Ok(())
}
