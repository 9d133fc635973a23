//! Whether a command's member may send it, and whether the right keys signed.

use std::collections::BTreeSet;

use crate::list::checked::CheckedCommand;
use crate::list::command::Command;
use crate::list::refusal::Refusal;
use crate::list::state::ListState;
use crate::members::roster::{MemberState, MemberStatus, PersonName};
use crate::signatures::dsse::{KeyId, PublicKey};
use crate::values::fault::{self, Fault};

impl ListState {
    /// Checks that the member's status lets it send this command.
    pub(super) fn sender(&self, command: &Command) -> Result<&MemberState, Refusal> {
        let member = command.member();
        let standing = self.roster.get(member).ok_or(Refusal::NotAMember(member))?;
        match standing.status {
            MemberStatus::Active => {}
            _ if fault::is(Fault::HearTheExpelled) => {}
            // Its keys may have been stolen, so it can revoke them while suspended.
            MemberStatus::Suspended if matches!(command, Command::RevokeKeys(_)) => {}
            MemberStatus::Suspended => return Err(Refusal::Suspended(member)),
            MemberStatus::Expelled => return Err(Refusal::Expelled(member)),
        }
        if command.is_deciding() {
            let is_housekeeping = matches!(
                command,
                Command::RotateKeys(_)
                    | Command::EnrollPerson(_)
                    | Command::RevokePerson(_)
                    | Command::RequireSignatures(_)
            );
            // Recipients can change their own keys, and decide nothing.
            if !is_housekeeping && !standing.is_voter() {
                return Err(Refusal::NotAMember(member));
            }
            if standing.decision_revoked {
                return Err(Refusal::KeyRevoked { member, which: "decision" });
            }
        }
        Ok(standing)
    }

    /// Checks the member's status and the signatures. Returns the member's decision key.
    pub(super) fn authorize(&self, checked: &CheckedCommand) -> Result<PublicKey, Refusal> {
        let command = checked.command();
        let (member, standing) = (command.member(), self.sender(command)?);
        match command {
            Command::AttestTime(_) if !standing.is_voter() => return Err(Refusal::NotAMember(member)),
            Command::AttestTime(_) => {
                if standing.node_revoked {
                    return Err(Refusal::KeyRevoked { member, which: "node" });
                }
                only_signed_by(checked, &standing.row.node_key, "node")?;
            }
            Command::RevokeKeys(_) => only_signed_by(checked, &standing.row.recovery_key, "recovery")?,
            Command::ReplaceNode(replace) => {
                must_sign(checked, &standing.row.recovery_key, "recovery")?;
                let new_keys = new_keys([("new node", Some(replace.node_key)), ("new decision", replace.decision_key)]);
                let accounted = signed_by_new(checked, &standing.row.recovery_key, &new_keys)?;
                no_stranger(&signers(checked), &accounted, checked)?;
            }
            _ => signed_by_member(checked, standing)?,
        }
        Ok(standing.row.decision_key)
    }
}

fn refused(checked: &CheckedCommand, problem: String) -> Refusal {
    Refusal::Signature { member: checked.command().member(), problem }
}

fn must_sign(checked: &CheckedCommand, key: &PublicKey, which: &str) -> Result<(), Refusal> {
    if checked.is_signed_by(key) {
        return Ok(());
    }
    Err(refused(checked, format!("not signed with the {which} key {} of the member list", KeyId::of(&key.0))))
}

fn only_signed_by(checked: &CheckedCommand, key: &PublicKey, which: &str) -> Result<(), Refusal> {
    must_sign(checked, key, which)?;
    match checked.envelope().signatures.len() {
        1 => Ok(()),
        count => Err(refused(checked, format!("{count} signatures: the {which} key alone signs this"))),
    }
}

/// New keys in a command, each with the name of its field.
type NewKeys = Vec<(&'static str, PublicKey)>;

fn new_keys<const N: usize>(keys: [(&'static str, Option<PublicKey>); N]) -> NewKeys {
    keys.into_iter().filter_map(|(which, key)| Some((which, key?))).collect()
}

fn signers(checked: &CheckedCommand) -> BTreeSet<KeyId> {
    checked.envelope().signatures.iter().map(|signature| signature.keyid).collect()
}

/// Checks that each new key signed, and the key that signs for the member. Returns their ids.
fn signed_by_new(checked: &CheckedCommand, speaks: &PublicKey, new: &NewKeys) -> Result<BTreeSet<KeyId>, Refusal> {
    let mut accounted = BTreeSet::from([KeyId::of(&speaks.0)]);
    for (which, key) in new {
        let id = KeyId::of(&key.0);
        if !checked.is_signed_by(key) {
            let problem = format!("not signed with the {which} key {id}, which must prove that it is held");
            return Err(refused(checked, problem));
        }
        accounted.insert(id);
    }
    Ok(accounted)
}

fn no_stranger(signed: &BTreeSet<KeyId>, accounted: &BTreeSet<KeyId>, checked: &CheckedCommand) -> Result<(), Refusal> {
    match signed.difference(accounted).next() {
        Some(stranger) => Err(refused(checked, format!("key {stranger} is none that signs this command"))),
        None => Ok(()),
    }
}

/// INVARIANT: the decision key signed, each new key signed (which proves that somebody holds it), and two different registered people
/// signed if the member requires it. There is no other signature, so nobody can add one to an accepted envelope.
fn signed_by_member(checked: &CheckedCommand, standing: &MemberState) -> Result<(), Refusal> {
    let command = checked.command();
    must_sign(checked, &standing.row.decision_key, "decision")?;
    let new_keys = match command {
        Command::RotateKeys(rotate) => new_keys([("new decision", rotate.decision_key), ("new node", rotate.node_key)]),
        Command::EnrollPerson(enroll) => new_keys([("person's", Some(enroll.key))]),
        _ => NewKeys::new(),
    };
    let mut accounted = signed_by_new(checked, &standing.row.decision_key, &new_keys)?;
    let signed = signers(checked);
    let mut people: BTreeSet<&PersonName> = BTreeSet::new();
    for person in standing.enrolled() {
        let id = KeyId::of(&person.key.0);
        if signed.contains(&id) && !accounted.contains(&id) {
            must_sign(checked, &person.key, "person's")?;
            accounted.insert(id);
            people.insert(&person.name);
        }
    }
    no_stranger(&signed, &accounted, checked)?;
    // One person can acknowledge a ballot. Decisions need two.
    let needed = if matches!(command, Command::Acknowledge(_)) { 1 } else { 2 };
    if standing.personal_signatures && people.len() < needed && !fault::is(Fault::OnePersonIsEnough) {
        let (member, found) = (command.member(), people.len());
        return Err(Refusal::PersonalSignatures { member, needed, found });
    }
    Ok(())
}
