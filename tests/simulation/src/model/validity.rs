//! Whether a node must accept a new and correctly signed command.

use comity_core::MemberId;
use comity_core::list::{Command, EntryId, Motion};
use comity_core::members::roster::MemberStatus;
use comity_core::signatures::dsse::PublicKey;

use super::{Model, subject};

impl Model {
    /// Checks the command against the current state.
    pub(crate) fn check_valid(&self, command: &Command) -> Result<(), String> {
        let by = command.member();
        if self.used_ids.contains(&command.id()) {
            return Err(format!("id {} is spent", command.id()));
        }
        if self.is_allowed(by, command) {
            return Ok(());
        }
        Err(format!("{} of {by} cannot be taken as things stand: {command:?}", command.name()))
    }

    fn is_allowed(&self, by: MemberId, command: &Command) -> bool {
        let Some(party) = self.party(by) else { return false };
        match command {
            Command::RevokeKeys(c) => c.decision && !party.decision_revoked || c.node && !party.node_revoked,
            Command::RotateKeys(c) => {
                c.decision_key.is_none_or(|key| self.is_fresh(&key))
                    && c.node_key.is_none_or(|key| self.is_fresh(&key))
                    && (c.decision_key.is_none() || c.decision_key != c.node_key)
            }
            Command::ReplaceNode(c) => {
                let is_next = self.version >= 2 && c.incarnation == party.incarnation + 1;
                is_next && self.is_fresh(&c.node_key) && c.decision_key.is_none_or(|key| self.is_fresh(&key))
            }
            Command::EnrollPerson(c) => self.is_fresh(&c.key),
            Command::RevokePerson(c) => {
                let counts = party.enrolled().any(|person| person.key == c.key);
                counts && (!party.personal || party.people_without(Some(&c.key)) >= 2)
            }
            Command::RequireSignatures(c) => {
                party.personal != c.required && (!c.required || party.people_without(None) >= 2)
            }
            _ if !party.is_voter() => false,
            // From version 3 on, an attestation expires after a day.
            Command::AttestTime(c)
                if self.version >= 3 && self.now.as_micros() - c.time.as_micros() > 86_400_000_000 =>
            {
                false
            }
            Command::AttestTime(c) => party.attested.is_none_or(|last| {
                // From version 2 on, a node can correct an attestation that is more than an hour ahead of list time.
                let ahead = last.as_micros() - self.now.as_micros() > 3_600_000_000;
                c.time.as_micros() - last.as_micros() >= 60_000_000 || self.version >= 2 && ahead && c.time < last
            }),
            Command::Table(c) => {
                let open = self
                    .ballots
                    .iter()
                    .any(|b| b.is_open() && subject(&b.motion, b.version) == subject(&c.motion, self.version));
                let own = c.motion.proposal().is_none_or(|proposal| proposal.originator() == by);
                let new_text = self.ballots.iter().all(|ballot| ballot.text != c.public_part);
                !open && own && new_text && self.can_be_done(&c.motion, self.version) && c.motion.excluded() != Some(by)
            }
            Command::Withdraw(c) => self.ballot(c.ballot).is_some_and(|b| b.is_open() && b.proposer == by),
            Command::AttachMeasure(c) => {
                self.is_listed(&c.entry) && !self.names.contains(&(by, c.measure.id.to_string()))
            }
            Command::EndMeasure(c) => self.entry(&c.entry).is_some_and(|entry| {
                entry.into.is_none() && entry.measures.contains(&(by, c.measure.to_string(), false))
            }),
            Command::Review(c) => self.is_listed(&c.entry),
            Command::ChangeContact(c) => self.version >= 2 && party.contact.as_ref() != Some(&c.contact),
            other => {
                let ballot = other.ballot().and_then(|id| self.ballot(id)).filter(|ballot| ballot.is_open());
                ballot.is_some_and(|ballot| ballot.electorate.contains(&by) && ballot.accepts(by, other))
            }
        }
    }

    fn is_fresh(&self, key: &PublicKey) -> bool {
        !self.keys.contains(key.0.as_bytes())
    }

    fn is_listed(&self, id: &EntryId) -> bool {
        self.entry(id).is_some_and(|entry| !entry.gone)
    }

    fn is(&self, member: MemberId, fits: impl FnOnce(MemberStatus) -> bool) -> bool {
        self.party(member).is_some_and(|party| fits(party.status))
    }

    /// Whether a motion, adopted now, could be carried out.
    pub(super) fn can_be_done(&self, motion: &Motion, tabled_under: u32) -> bool {
        if motion.proposal().is_some_and(|proposal| self.adopted.contains(&proposal)) {
            return false;
        }
        match motion {
            Motion::List { .. } => true,
            Motion::Delist { entry, ground } if ground.annuls() && tabled_under >= 4 => {
                self.entry(entry).is_some_and(|entry| entry.into.is_none() && !entry.annulled)
            }
            Motion::Amend { entry, .. } | Motion::Delist { entry, .. } => self.is_listed(entry),
            Motion::Merge { entry, into } => {
                let mut annulments = self.ballots.iter().filter(|it| it.is_open() && it.motion.annuls());
                entry != into
                    && self.is_listed(entry)
                    && self.is_listed(into)
                    && !annulments.any(|it| it.motion.entry() == Some(entry))
            }
            // No simulated member tables it.
            Motion::EraseTexts { .. } => false,
            Motion::Suspend { target } => self.is(*target, |status| status == MemberStatus::Active),
            Motion::Readmit { target } => self.is(*target, |status| status == MemberStatus::Suspended),
            Motion::Expel { target } => self.is(*target, |status| status != MemberStatus::Expelled),
            Motion::Admit { member } => {
                let keys = [&member.decision_key, &member.node_key, &member.recovery_key];
                self.party(member.member).is_none_or(|party| party.status == MemberStatus::Expelled)
                    && keys.into_iter().all(|key| self.is_fresh(key))
            }
            Motion::ReplaceKeys { target, keys: new } => {
                let keys = [&new.decision_key, &new.node_key, &new.recovery_key];
                self.party(*target).is_some_and(|party| {
                    party.status != MemberStatus::Expelled
                        && (party.incarnation..=party.incarnation + 1).contains(&new.incarnation)
                }) && keys.into_iter().all(|key| self.is_fresh(key))
            }
            Motion::ChangeRule { kind, rule } => self.rules.of(*kind) != *rule,
            // Every simulated node supports version 4 and no later one, and says so when it attests.
            Motion::RaiseVersion { version } => {
                let mut voters = self.roster.iter().filter(|party| party.is_voter());
                *version == self.version + 1 && *version <= 4 && voters.all(|party| party.attested.is_some())
            }
        }
    }
}
