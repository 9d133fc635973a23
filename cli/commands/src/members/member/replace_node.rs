//! `comity member replace-node`: the recovery key authorizes a new node in place of a lost one.

mod left_over;
mod new_node;
mod options;
mod signed;

use std::fs;
use std::path::{Path, PathBuf};

use comity_client::invitation::Invitation;
use comity_core::members::roster::{MemberState, MemberStatus};
use comity_core::signatures::dsse::PublicKey;
use comity_core::{KeyId, MemberId};
use comity_identity::decision_key::DecisionKey;
use comity_identity::{Authority, SigningKeyFile, passphrase, pki as authority};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::file::write_whole;

use self::left_over::LeftOver;
use self::new_node::{NewNode, NodeAuthority};
pub(crate) use self::options::ReplaceNodeOptions;
use self::signed::SignedReplacementView;
use crate::connection::session::Session;
use crate::members::member::keys_folder::{self, REPLACEMENT_FOLDER};
use crate::members::member::submit::COMMAND_FILE;
use crate::members::member::{decision_key, join};
use crate::members::pki::{self, MEMBER_FILE, NODE_KEY_FILE, RECOVERY_KEY_FILE};

pub(super) fn run(options: &ReplaceNodeOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let federation = options.federation.as_deref();
    let trust = join::Trust { federation, compared: &options.compared, allow_older: options.allow_older };
    let invitation = join::confirmed_invitation(session, &options.invite, &trust)?;
    let standing = replaceable(&invitation, options.member)?;
    // The folder that has the member's subfolder. Then the new keys wait in that, and `member join --keys` moves them up.
    let keys = options.keys.as_deref().filter(|keys| {
        let own = keys_folder::of(keys, options.member);
        options.dir.is_none() && own != **keys && own.is_dir()
    });
    let folder = match (&options.dir, keys) {
        (Some(dir), _) => dir.clone(),
        (None, Some(keys)) => keys_folder::of(keys, options.member).join(REPLACEMENT_FOLDER),
        (None, None) => format!("{}-{}", options.member.to_lowercase(), standing.incarnation + 1).into(),
    };
    if keys.is_some() && folder.join(COMMAND_FILE).exists() {
        let signed = SignedReplacementView::read(&invitation, &folder)?;
        signed.ensure_as_asked(options, standing)?;
        return signed.show(session, keys);
    }
    if keys.is_some() && folder.exists() {
        // An interrupted run left it, before it signed.
        fs::remove_dir_all(&folder).map_err(|error| keys_folder::not_deleted(&folder, &error))?;
    }
    sign(session, options, &invitation, standing, &folder)?;
    SignedReplacementView::read(&invitation, &folder)?.show(session, keys)
}

/// Writes the new node's keys and the signed command.
fn sign(
    session: &mut Session<'_>,
    options: &ReplaceNodeOptions,
    invitation: &Invitation,
    standing: &MemberState,
    folder: &Path,
) -> Result<(), Failure> {
    let recovery_file = recovery_file(options);
    let recovery = recovery_key(session, options, &recovery_file, standing)?;
    if let Some(there) =
        [MEMBER_FILE, NODE_KEY_FILE, COMMAND_FILE].map(|name| folder.join(name)).iter().find(|f| f.exists())
    {
        let message = format!("{}: already exists; nothing was written", there.display());
        return Err(Failure::error(message).next("comity member replace-node ... --dir ANOTHER"));
    }
    let kept = LeftOver::find(session, options, standing)?;
    let authority = match kept.authority {
        Some(folder) => NodeAuthority::Kept(folder),
        None => {
            let row = &standing.row;
            let new =
                Authority::create(row.member, &row.trust_domain, comity_system::now(), authority::AUTHORITY_VALID_DAYS);
            let encrypt = options.encrypt || passphrase::is_encrypted(&recovery_file).unwrap_or(false);
            let passphrase = options.passphrase.for_new_keys(session, encrypt)?;
            NodeAuthority::New(Box::new(new.map_err(Failure::error)?.with_passphrase(passphrase)))
        }
    };
    let decision_is_new = kept.decision.is_none();
    let decision = kept.decision.map_or_else(|| new_decision_key(options, standing), Ok)?;
    if let DecisionKey::Token(key) = &decision {
        session.output.note(&format!("the new node needs the token, the library and the PIN of {}", key.uri()));
    }
    let parts = NewNode::make(authority, decision, standing, options.endpoint.clone())?;
    let command = parts.command(invitation, standing)?;
    invitation.list.state.ensure_rules_know(&command).map_err(|refusal| {
        Failure::new(Exit::Conflict, format!("{refusal}; nothing was written")).next(by_ballot(options.member))
    })?;
    let mut envelope = command.sign(recovery.signing_key());
    envelope.add_signature(parts.node.signing_key());
    if decision_is_new {
        envelope.signatures.push(parts.decision.sign(&command).map_err(Failure::error)?);
    }
    parts.save(folder)?;
    let file = folder.join(COMMAND_FILE);
    write_whole(&file, &envelope.to_bytes())
        .map_err(|e| Failure::error(format!("{}: cannot be written: {e}", file.display())))
}

fn new_decision_key(options: &ReplaceNodeOptions, standing: &MemberState) -> Result<DecisionKey, Failure> {
    let folder = match &options.keys {
        Some(keys) => keys_folder::of(keys, options.member),
        None => comity_system::file::folder_of(&recovery_file(options)).to_owned(),
    };
    let usual = || decision_key::usual_place(&folder, standing.row.decision_key);
    decision_key::generate(&options.token.clone().map_or_else(usual, Ok)?)
}

fn recovery_file(options: &ReplaceNodeOptions) -> PathBuf {
    let keys = options.keys.clone().unwrap_or_default();
    let (own, beside) = (keys_folder::of(&keys, options.member).join(RECOVERY_KEY_FILE), keys.join(RECOVERY_KEY_FILE));
    options.recovery_key.clone().unwrap_or(if !own.exists() && beside.exists() { beside } else { own })
}

/// The member's state in the roster, if its node can be replaced.
fn replaceable(invitation: &Invitation, member: MemberId) -> Result<&MemberState, Failure> {
    let standing = invitation.list.state.roster().get(member).ok_or_else(|| {
        Failure::new(Exit::NotFound, format!("{member} is neither a member nor a recipient of this coalition"))
            .next("comity member join --help")
    })?;
    let conflict = |why: &str| Failure::new(Exit::Conflict, format!("{member} is {}: {why}", standing.status));
    match standing.status {
        MemberStatus::Active => Ok(standing),
        MemberStatus::Suspended => Err(conflict("the members must readmit it first").next(format!(
            "ask another member for  comity member readmit {member} --statement TEXT, then for a new invitation"
        ))),
        MemberStatus::Expelled => Err(conflict("it must join again as a new member")
            .next(format!("comity member join INVITE --member {member} --endpoint HOST:PORT --keys DIR"))),
    }
}

fn recovery_key(
    session: &mut Session<'_>,
    options: &ReplaceNodeOptions,
    path: &Path,
    standing: &MemberState,
) -> Result<SigningKeyFile, Failure> {
    let key = pki::open_signing_key(session, path, &options.passphrase)?;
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
        "without it the members decide:  comity pki init --member {member} --dir new, and another member's desk \
         officer runs  comity member replace-keys {member} new/{}/{MEMBER_FILE} --next-incarnation --statement TEXT",
        member.to_lowercase()
    )
}
