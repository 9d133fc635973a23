//! `comity member join`: uses an invitation to set up a folder in which the new member's node can start.

mod agreed_keys;
mod existing;
mod files;

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::invitation::Invitation;
use comity_client::{Context, ContextsFile, read_row, write_whole};
use comity_core::counted;
use comity_core::genesis::RosterMember;
use comity_core::roster::{MemberStatus, Standing};
use comity_core::{MemberId, Role, Tier, TrustDomain};
use comity_identity::{Authority, pki as authority};
use serde::Serialize;

use self::files::{CONFIG_FILE, CONTEXTS_FILE, GENESIS_FILE, LIST_FILE};
use crate::exit::Exit;
use crate::failure::Failure;
use crate::member::invite::{self, CommandsView};
use crate::member::submit::COMMAND_FILE;
use crate::node_process;
use crate::page::Page;
use crate::pki::{self, DECISION_KEY_FILE, Founding, MEMBER_FILE, NODE_KEY_FILE, RECOVERY_KEY_FILE};
use crate::session::Session;

/// The name in the node's certificate.
const NODE_NAME: &str = "node-1";
/// The first people: enough to request and approve actions, and to run the node.
const FIRST_PEOPLE: [(Role, &str); 3] =
    [(Role::Operator, "desk-1"), (Role::Approver, "desk-2"), (Role::Admin, "ops-1")];
/// How many digits of the federation's name a person compares.
const COMPARED_DIGITS: usize = 8;

/// The options of `comity member join`.
#[derive(Debug, Clone, Args)]
pub(crate) struct JoinOptions {
    /// The invitation, made by `comity member invite`
    invite: PathBuf,
    /// The code of the member that joins
    #[arg(long, value_name = "CODE")]
    member: MemberId,
    /// Where the other members' nodes reach its node
    #[arg(long, value_name = "HOST:PORT")]
    endpoint: String,
    /// Where its node listens for peers [default: every address, at the port of --endpoint]
    #[arg(long, value_name = "ADDR:PORT")]
    listen: Option<String>,
    /// Where its node listens for its own people
    #[arg(long, default_value = "127.0.0.1:7444", value_name = "ADDR:PORT")]
    operator_listen: String,
    /// A loopback address on which its node reports its health [default: none]
    #[arg(long, value_name = "ADDR:PORT")]
    health_listen: Option<String>,
    /// The federation's name, or at least its first 8 digits, as you received it through a separate channel [default:
    /// you are asked]
    #[arg(long, value_name = "HEX")]
    federation: Option<String>,
    /// The folder for all files; existing ones are kept [default: the code in lower case]
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// The trust domain of its people and nodes [default: jp.comity.example for JP]
    #[arg(long, value_name = "DOMAIN")]
    trust_domain: Option<TrustDomain>,
    /// The highest tier that its node is accredited for
    #[arg(long, default_value = "secret", value_name = "TIER")]
    ceiling: Tier,
    /// Join as a recipient, which receives records and has no vote. Its node learns the members from the invitation.
    /// When their keys or addresses change, run this again with a newer invitation, and with the folder of its
    /// node.toml as --dir
    #[arg(long)]
    recipient: bool,
    /// Start the node right away, and keep it running here until it is stopped
    #[arg(long)]
    run: bool,
}

pub(super) async fn run(options: JoinOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let invitation = invite::read(session, &options.invite)?;
    compare(session, &invitation, options.federation.as_deref())?;
    let folder = options.dir.clone().unwrap_or_else(|| PathBuf::from(options.member.to_lowercase()));
    if let Some(standing) = existing::recipient_without_authority(&invitation, options.member, &folder) {
        renew_list(session, &invitation, standing, &folder)?;
        return run_if_asked(&options, session, &folder.join(CONFIG_FILE)).await;
    }
    agreed_keys::ensure_here(&invitation, options.member, &folder)?;
    fs::create_dir_all(&folder).map_err(|e| Failure::error(format!("{}: cannot be created: {e}", folder.display())))?;
    let (authority, row) = identity(session, &options, &folder)?;
    ensure_submitted(&invitation, &row, &folder)?;
    let place = check_roster(&invitation, &row)?;
    let certificates = certificates(&authority, &folder)?;
    write(&folder.join(GENESIS_FILE), &invitation.genesis_bytes)?;
    write_list(&invitation, &folder.join(LIST_FILE))?;
    let config = folder.join(CONFIG_FILE);
    if config.exists() {
        let known = existing::ensure_fits(&config, &row, place.incarnation)?;
        session.output.note(&format!("{}: {known}", config.display()));
    } else {
        if place.is_in_roster && !row.voting {
            session.output.note(&format!(
                "warning: {} is in the roster already. If its node is set up in another folder, do not start this second, empty one: repeat this \
                 with --dir and the folder of its {CONFIG_FILE}",
                row.member
            ));
        }
        write(&config, config_text(&options, &row, place.incarnation).as_bytes())?;
    }
    contexts(&options, &folder)?;
    report(session, &invitation, &options, &row, place, &folder, certificates)?;
    run_if_asked(&options, session, &config).await
}

async fn run_if_asked(options: &JoinOptions, session: &mut Session<'_>, config: &Path) -> Result<(), Failure> {
    if !options.run {
        return Ok(());
    }
    session.output.flush()?;
    node_process::run(config).await
}

/// Writes the invitation's list for a recipient's node, and no other file.
fn renew_list(
    session: &mut Session<'_>,
    invitation: &Invitation,
    standing: &Standing,
    folder: &Path,
) -> Result<(), Failure> {
    let (config, list) = (folder.join(CONFIG_FILE), folder.join(LIST_FILE));
    let known = existing::ensure_fits(&config, &standing.row, standing.incarnation)?;
    write_list(invitation, &list)?;
    let view = RenewedView {
        member: standing.row.member.to_string(),
        federation: invitation.genesis.federation().to_string(),
        config: config.display().to_string(),
        list: list.display().to_string(),
        commands: CommandsView::of(&invitation.list),
    };
    session.output.show(&view, |_| {
        format!(
            "{}: the list for the node of {}; {}, {}",
            view.list,
            view.member,
            view.commands.count(),
            view.commands.replayed()
        )
    })?;
    session.output.note(&format!("{}: {known}", view.config));
    Ok(())
}

/// All trust depends on the genesis, so a person compares its hash with one received through another channel.
pub(super) fn compare(
    session: &mut Session<'_>,
    invitation: &Invitation,
    expected: Option<&str>,
) -> Result<(), Failure> {
    invite::warn(session, &invitation.list);
    let name = invitation.genesis.federation().to_string();
    if let Some(expected) = expected {
        let expected = expected.trim().to_ascii_lowercase();
        if expected.len() >= COMPARED_DIGITS && name.starts_with(&expected) {
            return Ok(());
        }
        let message = if name.starts_with(&expected) {
            format!("--federation {expected}: give at least {COMPARED_DIGITS} digits")
        } else {
            format!("the invitation is to federation {name}, not to {expected}; nothing was written")
        };
        return Err(
            Failure::new(Exit::VerificationFailed, message).next("ask the inviting member for the federation's name")
        );
    }
    session.output.note(&format!(
        "{}: founded by {}; invited by {} at {}\nfederation {name}",
        invitation.genesis.document().name,
        invitation.genesis.members().keys().map(ToString::to_string).collect::<Vec<_>>().join(", "),
        invitation.inviter.member,
        invitation.inviter.endpoint,
    ));
    if !session.output.can_ask() {
        return Err(Failure::usage("there is no terminal to confirm that this is the right federation")
            .next("repeat this with --federation HEX, as you received it through a separate channel"));
    }
    let digits: String = name.chars().take(COMPARED_DIGITS).collect();
    session.confirm(
        "compare the federation's name with the one that you received through a separate channel",
        &digits,
        false,
    )
}

/// Loads the authority and the roster row, or makes them and the keys if they do not exist.
fn identity(
    session: &mut Session<'_>,
    options: &JoinOptions,
    folder: &Path,
) -> Result<(Authority, RosterMember), Failure> {
    let (path, member) = (folder.join(MEMBER_FILE), options.member);
    if !path.exists() {
        if folder.join(authority::AUTHORITY_KEY_FILE).exists() {
            let message = format!("{}: contains an authority but no {MEMBER_FILE}", folder.display());
            return Err(Failure::error(message)
                .next(format!("comity member join ... --dir ANOTHER, or comity pki init --member {member}")));
        }
        let trust_domain = match &options.trust_domain {
            Some(domain) => domain.clone(),
            None => pki::default_trust_domain(member)?,
        };
        let (endpoint, ceiling, voting) = (options.endpoint.clone(), options.ceiling, !options.recipient);
        return pki::found(Founding { member, trust_domain, endpoint, ceiling, voting }, folder, false);
    }
    let mut row = read_row(&path)?;
    if row.member != member {
        return Err(Failure::new(Exit::Conflict, format!("{}: belongs to {}", path.display(), row.member))
            .next(format!("comity member join ... --member {member} --dir ANOTHER")));
    }
    let authority = Authority::load(folder).map_err(|e| Failure::error(e).next("comity pki show FILE"))?;
    session.output.note(&format!("{}: keys and authority already exist and are kept", folder.display()));
    if row.endpoint != options.endpoint {
        row.endpoint.clone_from(&options.endpoint);
        let json = serde_json::to_vec_pretty(&row)
            .map_err(|e| Failure::error(format!("{MEMBER_FILE} cannot be written as JSON: {e}")))?;
        write(&path, &json)?;
    }
    Ok((authority, row))
}

/// A replacement node needs an invitation made after the replacement. An older one has the lost node's keys.
fn ensure_submitted(invitation: &Invitation, row: &RosterMember, folder: &Path) -> Result<(), Failure> {
    let command = folder.join(COMMAND_FILE);
    if !command.exists() || invitation.list.state.roster().keyring().knows(row.node_key) {
        return Ok(());
    }
    let message = format!("the invitation is from before {} was submitted", command.display());
    Err(Failure::new(Exit::Conflict, message).next(format!(
        "ask another member's administrator for  comity member submit {COMMAND_FILE}, and then for a new invitation"
    )))
}

/// The joining node's status in the roster.
#[derive(Debug, Clone, Copy)]
struct RosterStatus {
    /// The number of this node among the member's nodes.
    incarnation: u32,
    /// Whether the roster already has these keys, for example after they were replaced.
    is_in_roster: bool,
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
        let message = format!("{member} is {} in this federation, with different keys", standing.status);
        return Err(Failure::new(Exit::Conflict, message).next(format!(
            "ask a member for  comity member replace-keys {member} {MEMBER_FILE} --next-incarnation --statement TEXT, and once it \
             is adopted for a new invitation"
        )));
    }
    match roster.iter().find(|other| other.row.member != member && other.row.trust_domain == row.trust_domain) {
        Some(other) => {
            let message = format!("the trust domain {} belongs to {}", row.trust_domain, other.row.member);
            Err(Failure::new(Exit::Conflict, message)
                .next("comity member join ... --trust-domain DOMAIN --dir ANOTHER"))
        }
        // An expelled member returns with the next incarnation.
        None => {
            Ok(RosterStatus { incarnation: known.map_or(1, |standing| standing.incarnation + 1), is_in_roster: false })
        }
    }
}

/// Issues the missing certificates of the node and of the first people.
fn certificates(authority: &Authority, folder: &Path) -> Result<Vec<String>, Failure> {
    let mut ids = Vec::new();
    for (role, name) in std::iter::once((Role::Node, NODE_NAME)).chain(FIRST_PEOPLE) {
        if folder.join(format!("{role}-{name}.pem")).exists() {
            continue;
        }
        let issued =
            authority.issue(role, name, pki::now(), authority::default_validity(role)).map_err(Failure::error)?;
        issued.save(folder, false).map_err(Failure::error)?;
        ids.push(issued.id.to_string());
    }
    Ok(ids)
}

fn config_text(options: &JoinOptions, row: &RosterMember, incarnation: u32) -> String {
    let port = row.endpoint.rsplit_once(':').map_or("7443", |(_, port)| port);
    let listen = options.listen.clone().unwrap_or_else(|| format!("0.0.0.0:{port}"));
    let quoted = |text: &str| toml::Value::String(text.to_owned()).to_string();
    let health = match &options.health_listen {
        Some(address) => format!("\n[health]\nlisten = {}\n", quoted(address)),
        None => String::new(),
    };
    let read = if row.voting {
        "once, while the node has none of its own"
    } else {
        "at each start: replace it with a newer one when the members' keys or endpoints have changed"
    };
    format!(
        "# The node of {member}, which joins by invitation. Every key: deploy/node.toml.\n\
         member = \"{member}\"\ndata_dir = \"data\"\ngenesis = \"{GENESIS_FILE}\"\npolicy_dir = \"policies\"\n\
         # The list as it was when {member} was invited: read {read}.\n\
         bootstrap = \"{LIST_FILE}\"\nmember_file = \"{MEMBER_FILE}\"\nincarnation = {incarnation}\n\n\
         [tls]\ncertificate = \"node-{NODE_NAME}.pem\"\nkey = \"node-{NODE_NAME}.key\"\n\n\
         [keys]\nnode = \"{NODE_KEY_FILE}\"\ndecision = \"{DECISION_KEY_FILE}\"\n\n\
         [peer]\nlisten = {listen}\n\n[operator]\nlisten = {operator}\n{health}",
        member = row.member,
        listen = quoted(&listen),
        operator = quoted(&options.operator_listen),
    )
}

/// Adds a context for each of the first people to the folder's contexts file.
fn contexts(options: &JoinOptions, folder: &Path) -> Result<(), Failure> {
    let mut file = ContextsFile::read_or_new(&folder.join(CONTEXTS_FILE))?;
    for (role, name) in FIRST_PEOPLE {
        let context = format!("{}-{name}", options.member.to_lowercase());
        if file.contexts().any(|(known, _)| known == context) {
            continue;
        }
        let context_of = Context {
            endpoint: options.operator_listen.clone(),
            certificate: format!("{role}-{name}.pem").into(),
            key: format!("{role}-{name}.key").into(),
            genesis: GENESIS_FILE.into(),
            member: Some(MEMBER_FILE.into()),
            signing_key: None,
        };
        file.add(&context, &context_of)?;
    }
    Ok(())
}

fn write(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    write_whole(path, bytes).map_err(|e| Failure::error(format!("{}: cannot be written: {e}", path.display())))
}

fn write_list(invitation: &Invitation, path: &Path) -> Result<(), Failure> {
    invitation.write_export(path).map_err(|e| Failure::error(format!("{}: cannot be written: {e}", path.display())))
}

fn report(
    session: &mut Session<'_>,
    invitation: &Invitation,
    options: &JoinOptions,
    row: &RosterMember,
    place: RosterStatus,
    folder: &Path,
    issued: Vec<String>,
) -> Result<(), Failure> {
    let at = |name: &str| folder.join(name).display().to_string();
    let view = JoinView {
        member: row.member.to_string(),
        federation: invitation.genesis.federation().to_string(),
        name: invitation.genesis.document().name.clone(),
        folder: folder.display().to_string(),
        member_file: at(MEMBER_FILE),
        config: at(CONFIG_FILE),
        contexts: at(CONTEXTS_FILE),
        commands: CommandsView::of(&invitation.list),
        entries: invitation.list.state.entry_count(),
        issued,
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{} joins {}", view.member, view.name));
        page.field("federation", &view.federation);
        page.field(
            "list",
            format!("{}; {}, {}", counted(view.entries, "entry"), view.commands.count(), view.commands.replayed()),
        );
        view.commands.add_state(&mut page);
        page.field("folder", &view.folder);
        if !place.is_in_roster {
            page.field("to be admitted", format!("{MEMBER_FILE} (public)"));
        }
        page.field("node", format!("{CONFIG_FILE}; peers reach it at {}", row.endpoint));
        page.field("people", format!("{CONTEXTS_FILE}; the node listens for them on {}", options.operator_listen));
        page.fields("issued", &view.issued);
        page.finish()
    })?;
    session.output.note(&format!(
        "keep {RECOVERY_KEY_FILE} offline, away from this machine: it can revoke the other two, and replace a lost node"
    ));
    let mut steps = Vec::new();
    if !options.run {
        steps.push(format!("comity-node run --config {}", view.config));
    }
    if !place.is_in_roster {
        steps.push(format!(
            "send {} to {}, whose operator runs  comity member admit {MEMBER_FILE} --statement TEXT",
            view.member_file, invitation.inviter.member
        ));
    }
    steps.push(format!("comity --config {} node status", view.contexts));
    for (i, step) in steps.iter().enumerate() {
        session.output.note(&format!("{}{step}", if i == 0 { "next:  " } else { "       " }));
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct RenewedView {
    member: String,
    federation: String,
    config: String,
    list: String,
    #[serde(flatten)]
    commands: CommandsView,
}

#[derive(Debug, Clone, Serialize)]
struct JoinView {
    member: String,
    federation: String,
    name: String,
    folder: String,
    member_file: String,
    config: String,
    contexts: String,
    #[serde(flatten)]
    commands: CommandsView,
    entries: usize,
    issued: Vec<String>,
}
