//! `comity member`: who belongs to the federation, founding one, joining one, and a member's own keys, people and address.

mod contact;
mod decision_key;
mod federation_name;
pub(crate) mod genesis;

mod invite;
mod join;
mod keys;
mod keys_folder;
mod raise_version;
mod replace_node;
mod roster;
mod submit;

use std::path::PathBuf;

use clap::Subcommand;
use comity_core::MemberId;
use comity_core::list::{Motion, ReplacedKeys};
use comity_core::members::rule::{BallotKind, Rule};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::roster_files::read_genesis;

use crate::connection::session::Session;
use crate::list::motions;

/// The verbs of `comity member`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum MemberCommand {
    /// Create a coalition's founding file from each member's member.json
    ///
    /// Every member must receive exactly this file through a channel that it trusts. Everything is verified against it,
    /// and its SHA-256 is the founding file's fingerprint. The rules are unanimity, quorum(N/D) and no_objection, whose
    /// parameters may be given as in no_objection(period=10,notice=5,presence=2/3,closing=17,hold=6,extension=3). The
    /// kinds of ballot are list, amend, delist, merge, admit, suspend, expel, replace_keys, change_rule and
    /// raise_version.
    #[command(after_long_help = "Examples:\n  \
        comity member genesis pki/*/member.json --name 'Partnership' -O genesis.json\n  \
        comity member genesis pki/*/member.json --name 'Partnership' --rule 'quorum(2/3)' \\\n      \
        --rule-for 'list=no_objection' --rule-for 'change_rule=unanimity' -O genesis.json\n  \
        comity member genesis fr.json de.json ca.json --name 'Partnership' \\\n      \
        --endpoint FR=node.fr.example:7101 --endpoint DE=node.de.example:7101 -O genesis.json")]
    Genesis(genesis::GenesisOptions),
    /// List the current members and recipients of the coalition
    #[command(
        after_long_help = "Examples:\n  comity member list\n  comity member list --genesis genesis.json     # its founders; no node is called"
    )]
    List {
        /// List the founders in this founding file, without calling a node
        #[arg(long, value_name = "FILE")]
        genesis: Option<PathBuf>,
    },
    /// Show a member or recipient: its keys, its people, and the last time that its node attested
    #[command(after_long_help = "Examples:\n  comity member show DE")]
    Show {
        /// The code of the member or recipient
        member: MemberId,
    },
    /// Write an invitation: one file with what a new member needs to join, which it can verify against the founding
    /// file
    ///
    /// The file contains the founding file and the whole list. Nothing in it is secret from members. When you send it,
    /// compare the founding file's fingerprint through a separate channel.
    #[command(after_long_help = "Examples:\n  comity member invite -O invite.json")]
    Invite {
        /// The file to write, compressed if its name ends in .gz
        #[arg(short = 'O', long, value_name = "FILE")]
        out: PathBuf,
        /// Replace the file if it exists
        #[arg(long)]
        force: bool,
    },
    /// Make everything that a new member's node needs, from an invitation
    ///
    /// The new member runs this. It verifies the list against the founding file, and shows the founding file's
    /// fingerprint for you to compare. It makes the certificate authority, the keys and the first people's
    /// certificates, unless they exist. It writes node.toml, contexts.toml and member.json, which the members need for
    /// the admission. The node waits until the members have decided. With --keys, the node's folder gets only the keys
    /// that the node uses. On a server, `comity-node setup` runs this command.
    #[command(
        after_long_help = "Examples:\n  comity member join invite.json --member JP --endpoint node.jp.example:7101 --keys /media/safe --ceiling secret\n  comity member join invite.json --member JP --endpoint node.jp.example:7101 --operator-listen 127.0.0.1:7444 --keys /media/safe --dir jp --run"
    )]
    Join(join::JoinOptions),
    /// Table a motion to admit a member or recipient; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity member admit jp/member.json --statement 'Japan has applied for membership.'"
    )]
    Admit {
        /// Its member.json, made by `comity member join` or `comity pki init`
        file: PathBuf,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
    },
    /// Table a motion to suspend a member or recipient; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity member suspend DE --statement 'Its node was taken over on 3 May.'"
    )]
    Suspend {
        /// The code of the member or recipient
        member: MemberId,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
    },
    /// Table a motion to readmit a suspended member or recipient; another person must approve
    #[command(after_long_help = "Examples:\n  comity member readmit DE --statement 'Its keys were replaced.'")]
    Readmit {
        /// The code of the member or recipient
        member: MemberId,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
    },
    /// Table a motion to expel a member or recipient; another person must approve
    ///
    /// Once expelled, it no longer belongs to the coalition. Its earlier votes can still be verified. Its node does
    /// not have to be reachable.
    #[command(after_long_help = "Examples:\n  comity member expel DE --statement 'It left the partnership.'")]
    Expel {
        /// The code of the member or recipient
        member: MemberId,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Table a motion to replace a member's lost keys; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity member replace-keys DE de/member.json --statement 'Its keys were lost in a fire.' --next-incarnation"
    )]
    ReplaceKeys {
        /// The member's code
        member: MemberId,
        /// Its new member.json, made by `comity pki init`
        file: PathBuf,
        /// Its machine was also lost: it will set up a new node, which gets the next number
        #[arg(long)]
        next_incarnation: bool,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
    },
    /// Table a motion to change the rule for one kind of ballot; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity member change-rule list 'no_objection(period=10)' --statement 'As agreed in plenary.'"
    )]
    ChangeRule {
        /// The kind of ballot: list, amend, delist, merge, admit, suspend, expel, replace_keys, change_rule or
        /// raise_version
        kind: BallotKind,
        /// The new rule: unanimity, quorum(N/D) or no_objection(...)
        rule: Rule,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
    },
    /// Table a motion to raise the version of the rules; another person must approve
    ///
    /// The command first explains the consequences for others, and names the members whose nodes do not support the
    /// version yet.
    #[command(after_long_help = "Examples:\n  comity member raise-version 4 --statement 'All nodes can follow it.'")]
    RaiseVersion {
        /// The next version
        #[arg(value_name = "VERSION")]
        next: u32,
        /// Has no effect: every node can follow every version
        #[arg(long, value_name = "PARTY", value_delimiter = ',', hide = true)]
        leave_behind: Vec<MemberId>,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
    },
    /// Replace this member's own keys, certificate authority or endpoint; another person must approve
    ///
    /// New keys are made on this machine, with mode 0600. Each signs the request, to prove that this member has it.
    /// Before the approval, copy them into the folder of the node's old keys. The node switches by itself.
    #[command(
        after_long_help = "Examples:\n  comity member rotate-keys --decision --dir fr\n  comity member rotate-keys --decision --node --dir fr\n  comity member rotate-keys --endpoint node2.fr.example:7101\n  comity member rotate-keys --root fr/ca.pem --root fr/ca-2027.pem"
    )]
    RotateKeys(keys::RotateOptions),
    /// Revoke this member's decision or node key immediately, with its recovery key
    ///
    /// This needs no approval, so that a stolen key can be revoked without delay. To get new keys, see
    /// `member replace-node`.
    #[command(
        after_long_help = "Examples:\n  comity member revoke-keys --decision --node --recovery-key /media/safe/signing-recovery.key"
    )]
    RevokeKeys(keys::RevokeOptions),
    /// Replace this member's lost node, using its recovery key instead of a ballot
    ///
    /// The member that lost its node runs this; it needs no running node. It makes the new node's keys, and writes a
    /// signed command that any other member can submit with `comity member submit`. Needs version 2 of the rules or
    /// later.
    #[command(
        after_long_help = "Examples:\n  comity member replace-node invite.json --member FR --keys /media/safe\n  comity member replace-node invite.json --member FR --recovery-key /media/safe/signing-recovery.key --keys /etc/comity --dir new/fr"
    )]
    ReplaceNode(replace_node::ReplaceNodeOptions),
    /// Submit the command that replaces another member's lost node, signed with that member's recovery key
    ///
    /// This needs no approval: it is that member's own decision, and is valid only with the signature of its recovery
    /// key.
    #[command(after_long_help = "Examples:\n  comity member submit replace-node.json", alias = "hand-in")]
    Submit {
        /// The file that `comity member replace-node` wrote
        file: PathBuf,
    },
    /// Change this member's address for the public; another person must approve
    ///
    /// The address is published with the list, for listed persons, banks and people with the same name as a listed
    /// person. Parts that you do not give stay unchanged. Needs version 2 of the rules or later.
    #[command(
        after_long_help = "Examples:\n  comity member contact --email sanctions@ministry.example\n  comity member contact --web https://ministry.example/sanctions --post '1 Example Street, 75007 Paris, France'"
    )]
    Contact(contact::ContactOptions),
    /// Register a person's signing key; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity pki person --name desk-7 -O desk-7.key\n  comity member enroll desk-7 --role operator --key desk-7.key"
    )]
    Enroll(keys::EnrollOptions),
    /// Revoke a person's signing key; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity member show FR     # names each person's key\n  comity member revoke-person 9f3c..."
    )]
    RevokePerson {
        /// The key: 64 hexadecimal digits
        key: comity_core::signatures::dsse::PublicKey,
    },
    /// Set whether this member's decisions need the signatures of two enrolled people; another person must approve
    #[command(after_long_help = "Examples:\n  comity member require-signatures on")]
    RequireSignatures {
        /// Whether the signatures are required
        #[arg(value_enum)]
        required: keys::Switch,
    },
}

pub(crate) async fn run(command: MemberCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        MemberCommand::Genesis(options) => genesis::run(options, session),
        MemberCommand::List { genesis: Some(path) } => genesis::show(session, &read_genesis(&path)?),
        MemberCommand::List { genesis: None } => roster::list(session).await,
        MemberCommand::Show { member } => roster::show(session, member).await,
        MemberCommand::Invite { out, force } => invite::run(session, &out, force).await,
        MemberCommand::Join(options) => join::run(options, session).await,
        MemberCommand::Admit { file, statement } => {
            let row = crate::members::pki::read_usable_row(&file)?;
            if row.endpoint.is_empty() {
                return Err(Failure::error(format!("{}: no endpoint", file.display()))
                    .next("comity pki init --member CODE --endpoint HOST:PORT"));
            }
            table(session, Motion::Admit { member: Box::new(row) }, statement).await
        }
        MemberCommand::Suspend { member, statement } => {
            table(session, Motion::Suspend { target: member }, statement).await
        }
        MemberCommand::Readmit { member, statement } => {
            table(session, Motion::Readmit { target: member }, statement).await
        }
        MemberCommand::Expel { member, statement, yes } => {
            let what = format!("once adopted, {member} no longer belongs to the coalition, which cannot be undone");
            session.confirm(&what, member.as_str(), yes)?;
            table(session, Motion::Expel { target: member }, statement).await
        }
        MemberCommand::ReplaceKeys { member, file, next_incarnation, statement } => {
            let motion = replacement(session, member, &file, next_incarnation).await?;
            table(session, motion, statement).await
        }
        MemberCommand::ChangeRule { kind, rule, statement } => {
            table(session, Motion::ChangeRule { kind, rule }, statement).await
        }
        MemberCommand::RaiseVersion { next, statement, leave_behind: _ } => {
            raise_version::run(session, next, statement).await
        }
        MemberCommand::ReplaceNode(options) => replace_node::run(&options, session),
        MemberCommand::Submit { file } => submit::run(session, &file).await,
        MemberCommand::Contact(options) => contact::run(session, options).await,
        MemberCommand::RotateKeys(options) => keys::rotate(session, options).await,
        MemberCommand::RevokeKeys(options) => keys::revoke(session, options).await,
        MemberCommand::Enroll(options) => keys::enroll(session, options).await,
        MemberCommand::RevokePerson { key } => keys::revoke_person(session, key).await,
        MemberCommand::RequireSignatures { required } => keys::require_signatures(session, required).await,
    }
}

async fn table(session: &mut Session<'_>, motion: Motion, statement: String) -> Result<(), Failure> {
    let look = match motion.target() {
        Some(member) if !matches!(motion, Motion::Admit { .. }) => format!("comity member show {member}"),
        _ => "comity member list".to_owned(),
    };
    motions::table(session, &motion, statement, &look).await
}

async fn replacement(
    session: &Session<'_>,
    member: MemberId,
    file: &std::path::Path,
    next_incarnation: bool,
) -> Result<Motion, Failure> {
    let row = crate::members::pki::read_usable_row(file)?;
    if row.member != member {
        return Err(Failure::usage(format!("{}: the keys of {}, not of {member}", file.display(), row.member)));
    }
    let current = roster::of(&session.node().await?, member).await?;
    if current.trust_domain != row.trust_domain.to_string() {
        let message = format!(
            "{}: the trust domain is {}, but that of {member} must remain {}",
            file.display(),
            row.trust_domain,
            current.trust_domain
        );
        let next = format!("comity pki init --member {member} --trust-domain {}", current.trust_domain);
        return Err(Failure::new(Exit::Conflict, message).next(next));
    }
    let endpoint = if row.endpoint.is_empty() { current.endpoint } else { row.endpoint };
    let keys = ReplacedKeys {
        decision_key: row.decision_key,
        node_key: row.node_key,
        recovery_key: row.recovery_key,
        roots_pem: row.roots_pem,
        endpoint,
        incarnation: current.incarnation + u32::from(next_incarnation),
    };
    Ok(Motion::ReplaceKeys { target: member, keys: Box::new(keys) })
}
