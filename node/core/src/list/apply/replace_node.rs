//! Replaces a member's lost node by a new one. The member's recovery key decides this alone, without a ballot.
//!
//! The exact rule, from version 2 of the rules on:
//!
//! - The member is active. A suspended or expelled member cannot change its row. Recipients can use the command, too.
//! - The recovery key that is in the roster now signs, each new key signs, and no other key does. An older recovery key is not accepted.
//! - The command names the next number (incarnation) of the member's node. So each loss is replaced once: the same envelope again changes
//!   nothing, and another command for the same number is refused.
//! - The node key is new: nobody ever had it. From now on, nothing that the lost node signs counts: no attestation, no cosignature, no
//!   page. Consensus accepts only the new number, so the old machine has no part in it if it comes back.
//! - The decision key stays, unless the command has a new one. A revoked decision key stays revoked until then.
//! - The recovery key, the trust domain, the ceiling, the vote, the address for the public, the member's people and whether they must sign
//!   stay. So if a member requires personal signatures, a thief of the recovery key alone decides nothing.
//! - The member's votes and holds stay. Its acknowledgements of open ballots do not: the lost node could neither hold nor object, so the
//!   member is absent until it acknowledges again. The attestations of the lost node are forgotten. List time does not go back.

use std::sync::Arc;

use crate::list::apply::Step;
use crate::list::command::ReplaceNode;
use crate::list::publication::{Consent, DecidedBy, PublishedEvent, PublishedMember};
use crate::list::refusal::Refusal;
use crate::list::state::ListState;
use crate::members::roster::MAX_INCARNATION;
use crate::signatures::dsse::KeyId;

impl ListState {
    pub(super) fn replace_node(&mut self, replace: &ReplaceNode, step: &mut Step<'_>) -> Result<(), Refusal> {
        let member = replace.member;
        let standing = self.roster.get(member).ok_or(Refusal::NotAMember(member))?;
        if standing.incarnation >= MAX_INCARNATION {
            return Err(Refusal::Bound { what: "incarnations of one member's node", limit: MAX_INCARNATION as usize });
        }
        let next = standing.incarnation + 1;
        if replace.incarnation != next {
            return Err(Refusal::NotTheNextNode { member, found: replace.incarnation, next });
        }
        self.fresh_key("node_key", replace.node_key)?;
        if let Some(key) = replace.decision_key {
            self.fresh_key("decision_key", key)?;
            if key == replace.node_key {
                return Err(Refusal::KeyInUse { field: "decision_key", key: KeyId::of(&key.0) });
            }
        }
        // Nothing is refused after this line.
        let mut row = standing.row.clone();
        row.node_key = replace.node_key;
        row.decision_key = replace.decision_key.unwrap_or(row.decision_key);
        row.roots_pem = replace.roots_pem.clone().unwrap_or(row.roots_pem);
        row.endpoint = replace.endpoint.clone().unwrap_or(row.endpoint);
        Arc::make_mut(&mut self.roster.keyring).add_row(&row);
        let (published, recovery_key) = (PublishedMember::from(&row), row.recovery_key);
        if let Some(standing) = self.roster.members.get_mut(&member) {
            standing.row = row;
            standing.incarnation = next;
            standing.node_revoked = false;
            standing.decision_revoked &= replace.decision_key.is_none();
        }
        self.attested.remove(&member);
        self.mark_absent(member);
        self.roster_changed(step);
        let by = DecidedBy::Member(Consent { member, command: step.checked.public_hash(&recovery_key) });
        self.publish(PublishedEvent::NodeReplaced { member: published }, by, step);
        Ok(())
    }
}
