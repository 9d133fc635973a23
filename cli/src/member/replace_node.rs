//! `comity member replace-node`: the recovery key authorizes a new node in place of a lost one.

mod left_over;

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::invitation::Invitation;
use comity_client::{signing, write_whole};
use comity_core::dsse::PublicKey;
use comity_core::genesis::RosterMember;
use comity_core::list::{Command, ReplaceNode};
use comity_core::roster::{MemberStatus, Standing};
use comity_core::{KeyId, MemberId};
use comity_identity::{Authority, SigningKeyFile, pki as authority};
use serde::Serialize;

use self::left_over::LeftOver;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::member::invite;
use crate::member::join;
use crate::member::submit::COMMAND_FILE;
use crate::page::Page;
use crate::pki::{self, DECISION_KEY_FILE, MEMBER_FILE, NODE_KEY_FILE};
use crate::session::Session;

/// The options of `comity member replace-node`.
#[derive(Debug, Clone, Args)]
pub(crate) struct ReplaceNodeOptions {
    /// An invitation that another member made today with `comity member invite`; it has this member's current entry in
    /// the roster
    invite: PathBuf,
    /// The code of the member whose node is lost
    #[arg(long, value_name = "CODE")]
    member: MemberId,
    /// The member's recovery key, mode 0600
    #[arg(long, value_name = "FILE")]
    recovery_key: PathBuf,
    /// The federation's name, or at least its first 8 digits, as you received it through a separate channel [default:
    /// you are asked]
    #[arg(long, value_name = "HEX")]
    federation: Option<String>,
    /// A folder with any of the old node's ca.key, ca.pem and signing-decision.key, which are then kept. Leave it out
    /// if somebody else may have the old machine [default: make new ones]
    #[arg(long, value_name = "DIR")]
    keys: Option<PathBuf>,
    /// Where the other members reach the new node [default: the old node's address]
    #[arg(long, value_name = "HOST:PORT")]
    endpoint: Option<String>,
    /// The folder for the new node's keys; it must not contain keys yet [default: the code in lower case and the node's
    /// number, such as fr-2]
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
}

pub(super) fn run(options: &ReplaceNodeOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let invitation = invite::read(session, &options.invite)?;
    join::compare(session, &invitation, options.federation.as_deref())?;
    let standing = replaceable(&invitation, options.member)?;
    let recovery = recovery_key(&options.recovery_key, standing)?;
    let incarnation = standing.incarnation + 1;
    let folder = options.dir.clone();
    let folder = folder.unwrap_or_else(|| format!("{}-{incarnation}", options.member.to_lowercase()).into());
    if let Some(there) =
        [MEMBER_FILE, NODE_KEY_FILE, COMMAND_FILE].map(|name| folder.join(name)).iter().find(|f| f.exists())
    {
        let message = format!("{}: already exists; nothing was written", there.display());
        return Err(Failure::error(message).next("comity member replace-node ... --dir ANOTHER"));
    }
    let kept = LeftOver::find(options.keys.as_deref(), standing)?;
    let parts = NewNode::make(kept, standing, options.endpoint.clone())?;
    let command = parts.command(&invitation, incarnation)?;
    invitation.list.state.ensure_rules_know(&command).map_err(|refusal| {
        Failure::new(Exit::Conflict, format!("{refusal}; nothing was written")).next(by_ballot(options.member))
    })?;
    let mut envelope = command.sign(recovery.signing_key());
    envelope.add_signature(parts.node.signing_key());
    if parts.decision_is_new {
        envelope.add_signature(parts.decision.signing_key());
    }
    parts.save(&folder)?;
    let file = folder.join(COMMAND_FILE);
    write_whole(&file, &envelope.to_bytes())
        .map_err(|e| Failure::error(format!("{}: cannot be written: {e}", file.display())))?;
    report(session, &parts, &command, &folder)
}

/// The member's state in the roster, if its node can be replaced.
fn replaceable(invitation: &Invitation, member: MemberId) -> Result<&Standing, Failure> {
    let standing = invitation.list.state.roster().get(member).ok_or_else(|| {
        Failure::new(Exit::NotFound, format!("{member} is neither a member nor a recipient of this federation"))
            .next("comity member join --help")
    })?;
    let conflict = |why: &str| Failure::new(Exit::Conflict, format!("{member} is {}: {why}", standing.status));
    match standing.status {
        MemberStatus::Active => Ok(standing),
        MemberStatus::Suspended => Err(conflict("the members must readmit it first").next(format!(
            "ask another member for  comity member readmit {member} --statement TEXT, then for a new invitation"
        ))),
        MemberStatus::Expelled => Err(conflict("it must join again as a new member")
            .next(format!("comity member join INVITE --member {member} --endpoint HOST:PORT"))),
    }
}

fn recovery_key(path: &Path, standing: &Standing) -> Result<SigningKeyFile, Failure> {
    let key = signing::load(path)?;
    let (found, expected) = (PublicKey(key.verifying_key()), standing.row.recovery_key);
    if found == expected {
        return Ok(key);
    }
    let member = standing.row.member;
    let message = format!(
        "{}: key {}, and the recovery key of {member} is {}: nothing was written",
        path.display(),
        KeyId::of(&found.0),
        KeyId::of(&expected.0)
    );
    Err(Failure::new(Exit::Conflict, message).next(by_ballot(member)))
}

/// Describes the alternative: three new keys, adopted by ballot.
fn by_ballot(member: MemberId) -> String {
    format!(
        "without it the members decide:  comity pki init --member {member} --dir new, and another member's operator runs  comity member \
         replace-keys {member} new/{}/{MEMBER_FILE} --next-incarnation --statement TEXT",
        member.to_lowercase()
    )
}

/// The new node's authority and keys, each either kept or new.
struct NewNode {
    authority: Authority,
    decision: SigningKeyFile,
    node: SigningKeyFile,
    authority_is_new: bool,
    decision_is_new: bool,
    endpoint_is_new: bool,
    /// The member's roster row after the replacement.
    row: RosterMember,
}

impl NewNode {
    fn make(kept: LeftOver, standing: &Standing, endpoint: Option<String>) -> Result<Self, Failure> {
        let mut row = standing.row.clone();
        let (authority_is_new, decision_is_new) = (kept.authority.is_none(), kept.decision.is_none());
        let authority = match kept.authority {
            Some(authority) => authority,
            None => Authority::create(row.member, &row.trust_domain, pki::now(), authority::AUTHORITY_VALID_DAYS)
                .map_err(Failure::error)?,
        };
        let decision = match kept.decision {
            Some(key) => key,
            None => SigningKeyFile::generate().map_err(Failure::error)?,
        };
        let node = SigningKeyFile::generate().map_err(Failure::error)?;
        if authority_is_new {
            row.roots_pem = vec![authority.certificate_pem().to_owned()];
        }
        row.decision_key = PublicKey(decision.verifying_key());
        row.node_key = PublicKey(node.verifying_key());
        let endpoint_is_new = endpoint.as_ref().is_some_and(|endpoint| *endpoint != row.endpoint);
        row.endpoint = endpoint.unwrap_or(row.endpoint);
        Ok(Self { authority, decision, node, authority_is_new, decision_is_new, endpoint_is_new, row })
    }

    fn command(&self, invitation: &Invitation, incarnation: u32) -> Result<Command, Failure> {
        Ok(Command::ReplaceNode(ReplaceNode {
            federation: invitation.genesis.federation(),
            command_id: signing::command_id()?,
            member: self.row.member,
            incarnation,
            node_key: self.row.node_key,
            decision_key: self.decision_is_new.then_some(self.row.decision_key),
            roots_pem: self.authority_is_new.then(|| self.row.roots_pem.clone()),
            endpoint: self.endpoint_is_new.then(|| self.row.endpoint.clone()),
        }))
    }

    fn save(&self, folder: &Path) -> Result<(), Failure> {
        fs::create_dir_all(folder)
            .map_err(|e| Failure::error(format!("{}: cannot be created: {e}", folder.display())))?;
        self.authority.save(folder, false).map_err(Failure::error)?;
        self.decision.save(&folder.join(DECISION_KEY_FILE), false).map_err(Failure::error)?;
        self.node.save(&folder.join(NODE_KEY_FILE), false).map_err(Failure::error)?;
        let mut json = serde_json::to_vec_pretty(&self.row)
            .map_err(|e| Failure::error(format!("{MEMBER_FILE} cannot be written as JSON: {e}")))?;
        json.push(b'\n');
        // Written last, so that if this file exists, all the others do.
        authority::write_public(&folder.join(MEMBER_FILE), &json, false).map_err(Failure::error)
    }
}

fn report(session: &mut Session<'_>, parts: &NewNode, command: &Command, folder: &Path) -> Result<(), Failure> {
    let made = |is_new: bool| if is_new { "new" } else { "kept" };
    let view = ReplacementView {
        member: parts.row.member.to_string(),
        folder: folder.display().to_string(),
        file: folder.join(COMMAND_FILE).display().to_string(),
        says: signing::in_words(command),
        authority: made(parts.authority_is_new),
        decision_key: made(parts.decision_is_new),
        endpoint: parts.row.endpoint.clone(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: signed, not yet submitted", view.file));
        page.field("command", &view.says);
        page.field("authority", view.authority);
        page.field("decision key", view.decision_key);
        page.field("node key", "new");
        page.finish()
    })?;
    session.output.note(&format!(
        "next:  give {} to another member, whose administrator runs\n       comity member submit {COMMAND_FILE}\n       comity member invite -O \
         invite.json\n       and with that invitation you run  comity member join invite.json --member {} --endpoint {} --dir {}",
        view.file, view.member, view.endpoint, view.folder
    ));
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct ReplacementView {
    member: String,
    folder: String,
    file: String,
    says: String,
    authority: &'static str,
    decision_key: &'static str,
    endpoint: String,
}
