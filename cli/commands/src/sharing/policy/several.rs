//! Simulates and applies one policy for several partners.

use comity_client::answer::{PoliciesPreview, PoliciesRequest};
use comity_core::MemberId;
use comity_core::members::party_group::PartyOrGroup;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style};

use super::file::{COMMENT, read_policy};
use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::records::draft_file::{VersionedDocument, name_of, without_version_line};
use crate::sharing::{party_groups, policy_preview};

/// The partner, if only one code is named.
pub(super) fn only_party(named: &[PartyOrGroup]) -> Option<MemberId> {
    match named.first() {
        Some(first @ PartyOrGroup::Party(party)) if named.iter().all(|item| item == first) => Some(*party),
        _ => None,
    }
}

/// The value of `--party` in a suggested command. PowerShell needs the quotes, and other shells accept them.
pub(super) fn as_argument(named: &[PartyOrGroup]) -> String {
    let list = named.iter().map(ToString::to_string).collect::<Vec<_>>().join(",");
    if list.contains(['@', ',']) { format!("\"{list}\"") } else { list }
}

pub(super) async fn simulate(session: &mut Session<'_>, parties: Vec<PartyOrGroup>, file: &str) -> Result<(), Failure> {
    let text = without_version_line(&read_policy(file)?, COMMENT).document;
    let request = PoliciesRequest { parties, text };
    let view = preview(session, &request, file).await?;
    session
        .output
        .show(&view, |style| page(style, &view) + &policy_preview::changes(style, &view.changes, view.unnamed))?;
    crate::approvals::approve::warnings::caution(session, &view.cautions);
    let parties = as_argument(&request.parties);
    session.output.note(&format!("nothing was applied\nnext:  comity policy apply --party {parties} {file}"));
    Ok(())
}

pub(super) async fn apply(session: &mut Session<'_>, parties: Vec<PartyOrGroup>, file: &str) -> Result<(), Failure> {
    let VersionedDocument { version, document: text } = without_version_line(&read_policy(file)?, COMMENT);
    if let Some(version) = version {
        let message = format!(
            "{}: replaces version {version} of one partner's policy, but each partner has its own versions",
            name_of(file)
        );
        return Err(Failure::usage(message)
            .next(format!("remove the line `{COMMENT} comity: replaces version {version}`, then repeat this")));
    }
    let request = PoliciesRequest { parties, text };
    let previews = preview(session, &request, file).await?;
    let node = session.node_for_long().await?;
    let approval = request.send(&node).await.map_err(|error| call_context(&request, file).refused(error))?;
    let shown = page(&Style { colour: false, is_terminal: false }, &previews);
    session.output.note(shown.trim_end());
    approve::report_pending(session, &node, approval, |_| false).await
}

async fn preview(session: &mut Session<'_>, request: &PoliciesRequest, file: &str) -> Result<PoliciesPreview, Failure> {
    // The node expands the groups itself. This says who is left out.
    party_groups::expand_for_policy(session, &request.parties).await?;
    let node = session.node_for_long().await?;
    session.output.working("checking what each partner would see");
    request.preview(&node).await.map_err(|error| call_context(request, file).refused(error))
}

fn call_context(request: &PoliciesRequest, file: &str) -> CallContext {
    let parties = as_argument(&request.parties);
    CallContext::about(format!("policy for {parties}"), format!("comity policy check --party {parties} {file}"))
}

fn page(style: &Style, view: &PoliciesPreview) -> String {
    let mut page = Page::new(style);
    policy_preview::show(&mut page, &view.previews);
    page.finish()
}
