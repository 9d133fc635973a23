//! `comity policy group`: this member's groups of partners, and the decision on states that join one.

use clap::Subcommand;
use comity_client::Node;
use comity_client::answer::PartyGroups;
use comity_core::MemberId;
use comity_core::members::party_group::{GroupName, PartyGroup};
use comity_offline::failure::Failure;
use comity_offline::member_codes::joined;
use comity_offline::page::table;
use serde::Serialize;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::sharing::party_groups::{LIST_COMMAND, note_left_out, unknown};

/// The verbs of `comity policy group`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum GroupCommand {
    /// List @all and the named groups, with the partners that each stands for
    List,
    /// Create a group, or replace its members; no policy, marking or share changes
    #[command(after_long_help = "Examples:\n  comity policy group set eu DE,FR,IT")]
    Set {
        /// The group; the @ can be left out
        group: GroupName,
        /// All its members, by code; they need not be in the coalition yet
        #[arg(value_name = "PARTY", value_delimiter = ',', required = true)]
        members: Vec<MemberId>,
    },
    /// Delete a group; its members keep their policies
    Delete {
        /// The group; the @ can be left out
        group: GroupName,
    },
    /// Apply a group's policy to the states that joined the group later; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity policy group extend all\n  comity policy group extend eu --party IT"
    )]
    Extend {
        /// The group; the @ can be left out
        group: GroupName,
        /// Only these [default: all that are undecided]
        #[arg(long, value_name = "PARTY", value_delimiter = ',')]
        party: Vec<MemberId>,
    },
    /// Decide that the states that joined a group later do not get its policy
    #[command(after_long_help = "Examples:\n  comity policy group decline eu --party IT")]
    Decline {
        /// The group; the @ can be left out
        group: GroupName,
        /// Only these [default: all that are undecided]
        #[arg(long, value_name = "PARTY", value_delimiter = ',')]
        party: Vec<MemberId>,
    },
}

pub(super) async fn run(command: GroupCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    match command {
        GroupCommand::List => list(session, &node).await,
        GroupCommand::Set { group, members } => set(session, &node, &group, &members).await,
        GroupCommand::Delete { group } => {
            PartyGroups::delete(&node, &group).await.map_err(|error| call_context(&group).refused(error))?;
            let view = DeletedView { deleted: group };
            session.output.show(&view, |_| format!("{}  deleted: its members keep their policies", view.deleted))
        }
        GroupCommand::Extend { group, party } => {
            let approval = PartyGroups::extend_policy(&node, &group, &party).await;
            let approval = approval.map_err(|error| call_context(&group).refused(error))?;
            approve::report_pending(session, &node, approval, |_| false).await
        }
        GroupCommand::Decline { group, party } => decline(session, &node, &group, party).await,
    }
}

async fn list(session: &mut Session<'_>, node: &Node) -> Result<(), Failure> {
    let view = all(node).await?;
    session.output.show(&view, |style| {
        let rows = view.groups.iter().map(|group| {
            let left_out = [(&group.suspended, "suspended"), (&group.outside, "not in the coalition")];
            let left_out = left_out.iter().filter(|(parties, _)| !parties.is_empty());
            let left_out: Vec<String> =
                left_out.map(|(parties, why)| format!("{} ({why})", joined(parties, ", "))).collect();
            let policy = group.policy_sha256.map(|digest| wire::digits(&digest.to_string())).unwrap_or_default();
            vec![group.name.to_string(), joined(&group.parties, ", "), left_out.join("; "), policy]
        });
        table(style, &["GROUP", "PARTNERS", "LEFT OUT", "POLICY"], rows.collect())
    })?;
    view.groups.iter().for_each(|group| note_undecided(session, group));
    Ok(())
}

async fn set(session: &mut Session<'_>, node: &Node, name: &GroupName, members: &[MemberId]) -> Result<(), Failure> {
    let before = all(node).await?.groups.into_iter().find(|group| group.name == *name);
    let group = PartyGroups::set(node, name, members).await.map_err(|error| call_context(name).refused(error))?;
    session.output.show(&group, |_| match group.parties.as_slice() {
        [] => format!("{name}  stands for no active partner"),
        parties => format!("{name}  stands for {}", joined(parties, ", ")),
    })?;
    note_left_out(session, &group);
    let mut removed = before.map(|before| [before.parties, before.suspended].concat()).unwrap_or_default();
    removed.retain(|party| !members.contains(party));
    if !removed.is_empty() {
        session
            .output
            .note(&format!("no longer in {name}: {}. Their policies and shares stay", joined(&removed, ", ")));
    }
    note_undecided(session, &group);
    Ok(())
}

async fn decline(
    session: &mut Session<'_>,
    node: &Node,
    name: &GroupName,
    mut parties: Vec<MemberId>,
) -> Result<(), Failure> {
    if parties.is_empty() {
        let group = all(node).await?.groups.into_iter().find(|group| group.name == *name);
        parties = group.ok_or_else(|| unknown(name))?.undecided;
    }
    let group =
        PartyGroups::decline_policy(node, name, &parties).await.map_err(|error| call_context(name).refused(error))?;
    session.output.show(&group, |_| format!("{name}  its policy is not applied to {}", joined(&parties, ", ")))?;
    note_undecided(session, &group);
    Ok(())
}

/// Names the states that wait for a decision on a group's policy.
pub(super) async fn note_all_undecided(session: &mut Session<'_>, node: &Node) -> Result<(), Failure> {
    all(node).await?.groups.iter().for_each(|group| note_undecided(session, group));
    Ok(())
}

fn note_undecided(session: &mut Session<'_>, group: &PartyGroup) {
    if !group.undecided.is_empty() {
        let (parties, name) = (joined(&group.undecided, ", "), group.name.as_str());
        session.output.note(&format!(
            "to decide: {parties} joined @{name} after its policy was applied: any earlier policy stays in force\n\
             next:  comity policy group extend {name}, or  comity policy group decline {name}"
        ));
    }
}

async fn all(node: &Node) -> Result<PartyGroups, Failure> {
    PartyGroups::get(node).await.map_err(|error| CallContext::about("groups", "comity node status").refused(error))
}

fn call_context(name: &GroupName) -> CallContext {
    CallContext::about(format!("group {name}"), LIST_COMMAND)
}

#[derive(Debug, Clone, Serialize)]
struct DeletedView {
    deleted: GroupName,
}
