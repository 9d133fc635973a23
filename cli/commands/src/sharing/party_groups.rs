//! Expands groups of partners such as `@eu` to codes, in options and in documents. The node gets only the codes.

use comity_client::answer::PartyGroups;
use comity_core::members::party_group::{
    Expansion, GroupName, InvalidPartyOrGroup, PartyGroup, PartyOrGroup, UnusableGroup,
};
use comity_core::records::document::Document;
use comity_core::{MemberId, RecordKind, VersionId};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::member_codes::joined;
use serde::de::DeserializeOwned;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::typed::{self, PartyList};
use crate::records::draft_file::{DraftFileError, DraftText, VersionedDocument};

pub(crate) const LIST_COMMAND: &str = "comity policy group list";

/// Parses a code or a group in any letter case.
pub(crate) fn party_or_group(text: &str) -> Result<PartyOrGroup, InvalidPartyOrGroup> {
    if text.trim().starts_with('@') { text.trim().parse() } else { Ok(PartyOrGroup::Party(typed::word(text)?)) }
}

/// The codes, each once. Says which members of a group are left out. Calls the node only if a group is named.
pub(crate) async fn expand(session: &mut Session<'_>, named: &[PartyOrGroup]) -> Result<Vec<MemberId>, Failure> {
    let groups = named_groups(session, named).await?;
    expand_with(session, named, &groups)
}

/// As [`expand`], with the suspended members of the groups.
pub(crate) async fn expand_for_policy(
    session: &mut Session<'_>,
    named: &[PartyOrGroup],
) -> Result<Vec<MemberId>, Failure> {
    let groups: Vec<_> = named_groups(session, named).await?.into_iter().map(PartyGroup::including_suspended).collect();
    expand_with(session, named, &groups)
}

async fn named_groups(session: &mut Session<'_>, named: &[PartyOrGroup]) -> Result<Vec<PartyGroup>, Failure> {
    let mut groups = Vec::new();
    if named.iter().any(|item| matches!(item, PartyOrGroup::Group(_))) {
        let asked = CallContext::about("groups", "comity node status");
        groups = PartyGroups::get(&session.node().await?).await.map_err(|error| asked.refused(error))?.groups;
        groups.retain(|group| named.contains(&PartyOrGroup::Group(group.name.clone())));
    }
    Ok(groups)
}

fn expand_with(
    session: &mut Session<'_>,
    named: &[PartyOrGroup],
    groups: &[PartyGroup],
) -> Result<Vec<MemberId>, Failure> {
    groups.iter().for_each(|group| note_left_out(session, group));
    Expansion::of(named, groups).map(|expansion| expansion.parties).map_err(unusable)
}

pub(crate) fn note_left_out(session: &mut Session<'_>, group: &PartyGroup) {
    for (parties, why) in [(&group.suspended, "suspended"), (&group.outside, "not in the coalition")] {
        if !parties.is_empty() {
            session.output.note(&format!("{} leaves out {}: {why}", group.name, joined(parties, ", ")));
        }
    }
}

pub(crate) fn unknown(name: &GroupName) -> Failure {
    unusable(UnusableGroup::Unknown(name.clone()))
}

fn unusable(problem: UnusableGroup) -> Failure {
    let exit = match problem {
        UnusableGroup::Unknown(_) => Exit::NotFound,
        UnusableGroup::Empty(_) => Exit::Error,
    };
    Failure::new(exit, problem).next(LIST_COMMAND)
}

/// Reads and checks the document of a record, with the groups in its marking expanded.
pub(crate) async fn read_document(
    session: &mut Session<'_>,
    kind: RecordKind,
    source: &str,
) -> Result<VersionedDocument<Document, VersionId>, Failure> {
    let example = format!("comity {kind} {} --example", if kind == RecordKind::Proposal { "draft" } else { "add" });
    read_expanded(session, source, &example).await?.document(kind).map_err(|error| invalid(error, &example))
}

/// Parses any document, with the groups in its markings expanded. `example` is the command that prints a valid one.
pub(crate) async fn read_as<T: DeserializeOwned>(
    session: &mut Session<'_>,
    source: &str,
    example: &str,
) -> Result<T, Failure> {
    read_expanded(session, source, example).await?.parse().map_err(|error| invalid(error, example))
}

async fn read_expanded(session: &mut Session<'_>, source: &str, example: &str) -> Result<DraftText, Failure> {
    let draft = DraftText::read(source).map_err(|error| invalid(error, example))?;
    let lists = PartyList::with_groups(&draft.text);
    if lists.is_empty() {
        return Ok(draft);
    }
    let mut text = draft.text;
    // From the end, so that the places of the other lists stay the same.
    for list in lists.iter().rev() {
        let named = list.items.iter().map(|item| party_or_group(item)).collect::<Result<Vec<_>, _>>();
        let named = named.map_err(|error| Failure::error(format!("{}: marking.releasable_to: {error}", draft.file)))?;
        list.replace(&mut text, &expand(session, &named).await?);
    }
    // A group without quotes is not YAML, so the text after it was not normalized yet.
    DraftText::normalized(draft.file, &text).map_err(|error| invalid(error, example))
}

fn invalid(error: DraftFileError, example: &str) -> Failure {
    Failure::error(error).next(example)
}
