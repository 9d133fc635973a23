//! The joining member's keys and its row for the roster, and whether the federation has them already.

use std::path::Path;

use comity_client::invitation::Invitation;
use comity_core::Tier;
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::members::roster::MemberStatus;
use comity_identity::pki::AUTHORITY_KEY_FILE;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::roster_files::read_row;

use super::files::write;
use super::options::JoinOptions;
use crate::connection::session::Session;
use crate::members::member::keys_folder;
use crate::members::member::submit::COMMAND_FILE;
use crate::members::pki::{self, AuthorityParameters, MEMBER_FILE};

/// Reads the row in the folder of keys, or makes it and the keys. It is changed only if it fits the roster.
pub(super) fn row_for_invitation(
    session: &mut Session<'_>,
    options: &JoinOptions,
    invitation: &Invitation,
    folder: &Path,
) -> Result<(RosterMember, RosterStatus), Failure> {
    let found = if folder.join(MEMBER_FILE).exists() {
        existing(session, options, folder)?
    } else {
        create(session, options, folder)?
    };
    let row =
        RosterMember { endpoint: options.endpoint.clone().unwrap_or_else(|| found.endpoint.clone()), ..found.clone() };
    if row.endpoint.is_empty() {
        return Err(no_endpoint());
    }
    // A replacement node needs an invitation made after the replacement. An older one has the lost node's keys.
    let (command, roster) = (folder.join(COMMAND_FILE), invitation.list.state.roster());
    if command.exists() && !roster.keyring().knows(row.node_key) {
        return Err(keys_folder::not_submitted(&command));
    }
    let status = check_roster(invitation, &row)?;
    if status.is_in_roster && roster.get(row.member).is_some_and(|it| it.row.node_key != row.node_key) {
        let message = format!("{}: its node key is not the one in the invitation", folder.join(MEMBER_FILE).display());
        return Err(Failure::new(Exit::Conflict, message)
            .next("ask for a new invitation; if the node is lost:  comity-node setup --replace INVITE"));
    }
    // A replacement of the keys leaves the ceiling as it is, whatever the new member.json says.
    let agreed = roster.get(row.member).filter(|_| status.is_in_roster);
    let row = RosterMember { ceiling: agreed.map_or(row.ceiling, |standing| standing.row.ceiling), ..row };
    if row != found {
        save(&row, folder)?;
    }
    Ok((row, status))
}

/// The row in the genesis, if it is the one that this member sent. Only its endpoint and what it implements may be set there.
pub(super) fn founder(
    session: &mut Session<'_>,
    options: &JoinOptions,
    genesis: &Genesis,
    folder: &Path,
) -> Result<(RosterMember, RosterStatus), Failure> {
    let (own, member, path) = (existing(session, options, folder)?, options.member, folder.join(MEMBER_FILE));
    let row = genesis.member(member).filter(|row| {
        **row == RosterMember { endpoint: row.endpoint.clone(), implements: row.implements.clone(), ..own.clone() }
    });
    let Some(row) = row else {
        let message =
            format!("the founding file does not have {member} as it is in {}; nothing was written", path.display());
        return Err(Failure::new(Exit::Conflict, message)
            .next("send that file to the founder who writes the founding file, and ask for a new one"));
    };
    if let Some(given) = options.endpoint.as_ref().filter(|given| **given != row.endpoint) {
        let message = format!("the founding file has the node of {member} at {}, not at {given}", row.endpoint);
        return Err(Failure::new(Exit::Conflict, message)
            .next("repeat this without --endpoint, or ask for a new founding file"));
    }
    if *row != own {
        save(row, folder)?;
    }
    Ok((row.clone(), RosterStatus { incarnation: 1, is_in_roster: true }))
}

fn existing(session: &mut Session<'_>, options: &JoinOptions, folder: &Path) -> Result<RosterMember, Failure> {
    let (path, member) = (folder.join(MEMBER_FILE), options.member);
    let row = read_row(&path)?;
    if row.member != member {
        return Err(Failure::new(Exit::Conflict, format!("{}: belongs to {}", path.display(), row.member))
            .next(format!("comity member join ... --member {member} --keys ANOTHER")));
    }
    let is_known = |root: &String| row.roots_pem.iter().any(|known| known.trim() == root.trim());
    if !pki::read_roots(&options.root)?.iter().all(is_known) {
        let message = format!("{}: already exists with another root certificate; nothing was written", path.display());
        return Err(Failure::new(Exit::Conflict, message).next("repeat this with another --keys"));
    }
    session.output.note(&format!("{}: keys and authority already exist and are kept", folder.display()));
    Ok(row)
}

fn create(session: &mut Session<'_>, options: &JoinOptions, folder: &Path) -> Result<RosterMember, Failure> {
    let member = options.member;
    if folder.join(AUTHORITY_KEY_FILE).exists() {
        let message = format!("{}: contains an authority but no {MEMBER_FILE}", folder.display());
        return Err(Failure::error(message)
            .next(format!("comity member join ... --keys ANOTHER, or comity pki init --member {member}")));
    }
    let founding = AuthorityParameters {
        member,
        trust_domain: options.trust_domain.clone().map_or_else(|| pki::default_trust_domain(member), Ok)?,
        endpoint: options.endpoint.clone().ok_or_else(no_endpoint)?,
        ceiling: options.ceiling.map_or_else(|| ask_for_ceiling(session), Ok)?,
        voting: !options.recipient,
        roots_pem: pki::read_roots(&options.root)?,
        passphrase: options.passphrase.for_new_keys(session, options.encrypt)?,
    };
    pki::create_member_keys(founding, folder, false).map(|(_, row)| row)
}

fn ask_for_ceiling(session: &mut Session<'_>) -> Result<Tier, Failure> {
    if !session.output.can_ask() {
        return Ok(RosterMember::DEFAULT_CEILING);
    }
    let typed = session.ask(&format!("{} [{}]: ", RosterMember::CEILING_QUESTION, RosterMember::DEFAULT_CEILING))?;
    match typed.trim() {
        "" => Ok(RosterMember::DEFAULT_CEILING),
        tier => tier.parse().map_err(|error| Failure::usage(error).next("repeat this with --ceiling TIER")),
    }
}

fn no_endpoint() -> Failure {
    Failure::usage("the other members need the address of the node").next("repeat this with --endpoint HOST:PORT")
}

fn save(row: &RosterMember, folder: &Path) -> Result<(), Failure> {
    let json = serde_json::to_vec_pretty(row)
        .map_err(|e| Failure::error(format!("{MEMBER_FILE} cannot be written as JSON: {e}")))?;
    write(&folder.join(MEMBER_FILE), &json)
}

/// The joining node's status in the roster.
#[derive(Debug, Clone, Copy)]
pub(super) struct RosterStatus {
    /// The number of this node among the member's nodes.
    pub(super) incarnation: u32,
    /// Whether the roster already has these keys, for example after they were replaced.
    pub(super) is_in_roster: bool,
}

/// Checks that the row is compatible with the roster in the invitation.
fn check_roster(invitation: &Invitation, row: &RosterMember) -> Result<RosterStatus, Failure> {
    let member = row.member;
    let roster = invitation.list.state.roster();
    let known = roster.get(member);
    if let Some(standing) = known.filter(|standing| standing.status != MemberStatus::Expelled) {
        if standing.row.decision_key == row.decision_key && standing.row.endpoint == row.endpoint {
            return Ok(RosterStatus { incarnation: standing.incarnation, is_in_roster: true });
        }
        if standing.row.decision_key == row.decision_key {
            let there = &standing.row.endpoint;
            let message = format!("the members reach the node of {member} at {there}, not at {}", row.endpoint);
            return Err(
                Failure::new(Exit::Conflict, message).next(format!("comity member join ... --endpoint {there}"))
            );
        }
        let message = format!("{member} is {} in this coalition, with different keys", standing.status);
        return Err(Failure::new(Exit::Conflict, message).next(format!(
            "ask a member for  comity member replace-keys {member} {MEMBER_FILE} --next-incarnation --statement TEXT, and once it \
             is adopted for a new invitation"
        )));
    }
    match roster.iter().find(|other| other.row.member != member && other.row.trust_domain == row.trust_domain) {
        Some(other) => {
            let message = format!("the trust domain {} belongs to {}", row.trust_domain, other.row.member);
            Err(Failure::new(Exit::Conflict, message)
                .next("comity member join ... --trust-domain DOMAIN --keys ANOTHER"))
        }
        // An expelled member returns with the next incarnation.
        None => {
            Ok(RosterStatus { incarnation: known.map_or(1, |standing| standing.incarnation + 1), is_in_roster: false })
        }
    }
}
