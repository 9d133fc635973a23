//! Checks that a publication is proved by enough signed commands of members.

use std::collections::BTreeSet;

use crate::list::export::entries::{PublicList, PublishedStatus};
use crate::list::export::format::{ExportedPublication, ExportedText};
use crate::list::export::public_roster::PublicRoster;
use crate::list::{
    AdoptedBallot, CheckedCommand, Choice, Command, Consent, DecidedBy, Motion, Publication, PublishedEvent,
    PublishedMember, PublishedProcedure, Statement, check_for_replay, public_part_digest,
};
use crate::members::member::MemberId;
use crate::members::rule::Rule;
use crate::records::proposal::PublicPart;
use crate::signatures::dsse::PublicKey;
use crate::values::canonical::Hex32;

/// What the earlier publications say. A publication is checked against it.
pub(super) struct Proof<'a> {
    pub(super) federation: Hex32,
    pub(super) roster: &'a PublicRoster,
    pub(super) list: &'a PublicList,
}

impl Proof<'_> {
    pub(super) fn check(&self, publication: &Publication, exported: &ExportedPublication) -> Result<(), String> {
        match &publication.by {
            DecidedBy::Member(_) if exported.text.is_some() => {
                Err("a text stands beside what no ballot decided".into())
            }
            DecidedBy::Member(consent) => self.by_member(&publication.event, consent, &exported.evidence),
            DecidedBy::Ballot(decided) => {
                let motion = self.by_ballot(&publication.event, decided, &exported.evidence)?;
                match &exported.text {
                    Some(text) => check_text(text, decided, &motion),
                    // Whether it may be missing is checked at the end.
                    None if publication.event.has_text_of_subject() => Ok(()),
                    None => Err("its statement is missing".into()),
                }
            }
        }
    }

    /// The same, for a publication that is exported without its text.
    pub(super) fn check_commands(&self, publication: &Publication, evidence: &[String]) -> Result<(), String> {
        match &publication.by {
            DecidedBy::Member(consent) => self.by_member(&publication.event, consent, evidence),
            DecidedBy::Ballot(decided) => self.by_ballot(&publication.event, decided, evidence).map(drop),
        }
    }

    /// Parses a command and checks that the member signed it with a key that it has or had.
    fn command(&self, envelope: &str, consent: &Consent) -> Result<CheckedCommand, String> {
        let checked = check_for_replay(self.federation, envelope.as_bytes()).map_err(|e| e.to_string())?;
        let (command, member) = (checked.command(), consent.member);
        if command.needs_rules().0 > self.list.rules_version() {
            return Err(format!("a command `{}` stands where the rules did not know it yet", command.name()));
        }
        if command.member() != member {
            return Err(format!("a command of {} stands for {member}", command.member()));
        }
        let keys: Vec<PublicKey> = match command {
            Command::RevokeKeys(_) | Command::ReplaceNode(_) => {
                self.roster.published(member).map(|row| row.recovery_key).into_iter().collect()
            }
            _ => self.roster.decision_keys(member).to_vec(),
        };
        let signed = |key: &PublicKey| checked.envelope().verify(&key.0).is_ok();
        if !keys.iter().any(signed) {
            return Err(format!("the command of {member} is not signed with a key of its own"));
        }
        if checked.leaf_hash() != consent.command {
            return Err(format!("the command of {member} is not the one that was published"));
        }
        Ok(checked)
    }

    fn by_member(&self, event: &PublishedEvent, consent: &Consent, evidence: &[String]) -> Result<(), String> {
        let [envelope] = evidence else {
            return Err(format!("{} commands: a member that acts alone signs one", evidence.len()));
        };
        let checked = self.command(envelope, consent)?;
        let says_so = match (event, checked.command()) {
            (PublishedEvent::MeasureAttached { entry, measure }, Command::AttachMeasure(c)) => {
                c.entry == *entry && c.measure == *measure
            }
            (PublishedEvent::MeasureEnded { entry, measure, ended }, Command::EndMeasure(c)) => {
                c.entry == *entry && c.measure == *measure && c.ended == *ended
            }
            (PublishedEvent::Reviewed { entry }, Command::Review(c)) => c.entry == *entry,
            (PublishedEvent::KeysRevoked { member, decision, node }, Command::RevokeKeys(c)) => {
                c.member == *member && c.decision == *decision && c.node == *node
            }
            (PublishedEvent::KeysRotated { member }, Command::RotateKeys(c)) => {
                self.roster.published(c.member).is_some_and(|before| {
                    let expected = PublishedMember {
                        decision_key: c.decision_key.unwrap_or(before.decision_key),
                        node_key: c.node_key.unwrap_or(before.node_key),
                        ..before.clone()
                    };
                    *member == expected
                })
            }
            (PublishedEvent::NodeReplaced { member }, Command::ReplaceNode(c)) => {
                self.roster.published(c.member).is_some_and(|before| {
                    let expected = PublishedMember {
                        decision_key: c.decision_key.unwrap_or(before.decision_key),
                        node_key: c.node_key,
                        ..before.clone()
                    };
                    *member == expected
                })
            }
            (PublishedEvent::ContactChanged { member, contact }, Command::ChangeContact(c)) => {
                c.member == *member && c.contact == *contact
            }
            _ => false,
        };
        if says_so { Ok(()) } else { Err(format!("the command of {} does not say so", consent.member)) }
    }

    /// Returns the motion that was adopted.
    fn by_ballot(
        &self,
        event: &PublishedEvent,
        decided: &AdoptedBallot,
        evidence: &[String],
    ) -> Result<Motion, String> {
        let expected = 1 + decided.consents.len() + decided.silent.len();
        let [tabling, rest @ ..] = evidence else { return Err("its tabling is missing".into()) };
        if evidence.len() != expected {
            return Err(format!("{} commands, expected {expected}", evidence.len()));
        }
        let motion = self.tabling(tabling, decided)?;
        if !self.proposes(&motion, event) {
            return Err(format!("it was tabled to {motion}, which is not what is published"));
        }
        let mut consents = BTreeSet::new();
        for (envelope, consent) in rest.iter().zip(&decided.consents) {
            let checked = self.command(envelope, consent)?;
            let is_yes = matches!(checked.command(), Command::Vote(vote) if vote.choice == Choice::Yes);
            if !is_yes || checked.command().ballot() != Some(decided.ballot) || !consents.insert(consent.member) {
                return Err(format!("the vote of {} is not a consent to this", consent.member));
            }
        }
        let mut silent = BTreeSet::new();
        for (envelope, consent) in rest.iter().skip(decided.consents.len()).zip(&decided.silent) {
            let checked = self.command(envelope, consent)?;
            // A member that objected, or that acted on another member's hold, was not silent.
            let has_acknowledged = match checked.command() {
                Command::Table(_) => checked.payload_hash() == decided.ballot,
                Command::Acknowledge(notice) => notice.ballot == decided.ballot,
                Command::Hold(hold) => hold.ballot == decided.ballot,
                Command::Vote(vote) => vote.ballot == decided.ballot && vote.choice != Choice::No,
                _ => false,
            };
            if !has_acknowledged || !silent.insert(consent.member) {
                return Err(format!(
                    "the command of {} does not show that it acknowledged this ballot",
                    consent.member
                ));
            }
        }
        self.enough(event, decided, &motion, &consents, &silent)?;
        Ok(motion)
    }

    /// Whether the event is what carrying out the motion does.
    fn proposes(&self, motion: &Motion, event: &PublishedEvent) -> bool {
        match (motion, event) {
            (Motion::List { .. }, PublishedEvent::Listed { .. }) => true,
            (Motion::Amend { entry, .. }, PublishedEvent::Amended { entry: found }) => entry == found,
            (Motion::Delist { entry, ground }, PublishedEvent::Delisted { entry: found, ground: why }) => {
                entry == found && ground == why
            }
            (Motion::Merge { entry, into }, PublishedEvent::Merged { entry: found, into: other }) => {
                entry == found && into == other
            }
            (Motion::EraseTexts { entry, count }, PublishedEvent::TextsErased { entry: found, count: erased }) => {
                entry == found && count == erased
            }
            (Motion::Admit { member }, PublishedEvent::Admitted { member: found }) => {
                PublishedMember::from(&**member) == *found
            }
            (Motion::Suspend { target }, PublishedEvent::Suspended { member })
            | (Motion::Readmit { target }, PublishedEvent::Readmitted { member })
            | (Motion::Expel { target }, PublishedEvent::Expelled { member }) => target == member,
            (Motion::ReplaceKeys { target, keys }, PublishedEvent::KeysReplaced { member }) => {
                // A rotation changes only the keys of a member, not the name under which it cosigns or whether it votes.
                self.roster.published(*target).is_some_and(|before| {
                    let expected = PublishedMember {
                        decision_key: keys.decision_key,
                        node_key: keys.node_key,
                        recovery_key: keys.recovery_key,
                        ..before.clone()
                    };
                    *member == expected
                })
            }
            (Motion::ChangeRule { kind, rule }, PublishedEvent::RuleChanged { kind: found, rule: other }) => {
                kind == found && rule == other
            }
            (Motion::RaiseVersion { version }, PublishedEvent::VersionRaised { version: found }) => version == found,
            _ => false,
        }
    }

    fn tabling(&self, envelope: &str, decided: &AdoptedBallot) -> Result<Motion, String> {
        let checked = check_for_replay(self.federation, envelope.as_bytes()).map_err(|e| format!("tabling: {e}"))?;
        let Command::Table(table) = checked.command() else {
            return Err("it was not tabled by the command that it names".into());
        };
        let names_it = checked.payload_hash() == decided.ballot
            && table.public_part == decided.public_part
            && table.member == decided.proposer;
        if !names_it {
            return Err("the tabling command is of another ballot or text".into());
        }
        let signed = |key: &PublicKey| checked.envelope().verify(&key.0).is_ok();
        if !self.roster.decision_keys(table.member).iter().any(signed) {
            return Err(format!("the tabling is not signed with a decision key of {}", table.member));
        }
        if checked.command().needs_rules().0 > decided.rules_version {
            return Err(format!("version {} of the rules did not know what was tabled", decided.rules_version));
        }
        Ok(table.motion.clone())
    }

    fn enough(
        &self,
        event: &PublishedEvent,
        decided: &AdoptedBallot,
        motion: &Motion,
        consents: &BTreeSet<MemberId>,
        silent: &BTreeSet<MemberId>,
    ) -> Result<(), String> {
        if !self.roster.had_electorate(&decided.electorate, motion.excluded()) {
            return Err("its electorate is none that the members ever were".into());
        }
        if !self.list.had_rules_version(decided.rules_version) {
            return Err(format!("version {} of the rules was never in force before it", decided.rules_version));
        }
        let electorate: BTreeSet<MemberId> = decided.electorate.iter().copied().collect();
        if let Some(stranger) = consents.union(silent).find(|member| !electorate.contains(member)) {
            return Err(format!("{stranger} does not decide it"));
        }
        match &decided.procedure {
            PublishedProcedure::Rule(rule) => {
                if !self.roster.had_rule(motion.kind(), rule) {
                    return Err(format!("ballots of kind {} were never decided by {rule}", motion.kind()));
                }
                match rule {
                    Rule::NoObjection(parameters) => {
                        let absent: BTreeSet<MemberId> = decided.absent.iter().copied().collect();
                        let complete = (silent | &absent) == electorate && silent.is_disjoint(&absent);
                        let needed = parameters.presence.of(electorate.len()).max(1);
                        if complete && silent.len() >= needed {
                            Ok(())
                        } else {
                            Err(format!("{} were present, {needed} are needed", silent.len()))
                        }
                    }
                    Rule::Unanimity | Rule::Quorum(_) => {
                        let needed = rule.needed(electorate.len()).unwrap_or(usize::MAX).max(1);
                        if consents.len() >= needed && silent.is_empty() {
                            Ok(())
                        } else {
                            Err(format!("{} consents, {needed} are needed", consents.len()))
                        }
                    }
                }
            }
            PublishedProcedure::ReverseSilence { days } => {
                let fits = self.is_for_reverse_silence(event, decided) && *days == self.roster.reverse_silence_days;
                if fits && somebody_agreed(decided, &electorate, consents) {
                    Ok(())
                } else {
                    Err("reverse silence does not decide this".into())
                }
            }
            PublishedProcedure::EarlyDelisting => {
                let was_mistaken = matches!(event, PublishedEvent::Delisted { ground, .. } if ground.annuls());
                let own = || event.entry().is_some_and(|id| self.list.has_proposed_all_of(id, decided.proposer));
                let enough = consents.len() * 2 > electorate.len()
                    || was_mistaken && consents.iter().any(|member| *member != decided.proposer) && own();
                if decided.rules_version >= 2 && self.is_for_reverse_silence(event, decided) && enough {
                    Ok(())
                } else {
                    Err(format!("{} consents do not delist this before its time", consents.len()))
                }
            }
        }
    }

    fn is_for_reverse_silence(&self, event: &PublishedEvent, decided: &AdoptedBallot) -> bool {
        matches!(event, PublishedEvent::Delisted { .. })
            && event.entry().and_then(|id| self.list.get(id)).is_some_and(|entry| {
                entry.proposer == decided.proposer
                    || entry.status == PublishedStatus::Listed && entry.all_measures_ended(decided.proposer)
            })
    }
}

/// From version 2 of the rules on, absent members do not consent. So at least one other member must be left that may have consented,
/// unless there are no others.
fn somebody_agreed(decided: &AdoptedBallot, electorate: &BTreeSet<MemberId>, consents: &BTreeSet<MemberId>) -> bool {
    let absent: BTreeSet<MemberId> = decided.absent.iter().copied().collect();
    let mut others = electorate.iter().filter(|member| **member != decided.proposer).peekable();
    let alone = others.peek().is_none();
    decided.rules_version < 2
        || absent.is_subset(electorate)
            && absent.is_disjoint(consents)
            && (alone || others.any(|member| !absent.contains(member)))
}

fn check_text(text: &ExportedText, decided: &AdoptedBallot, motion: &Motion) -> Result<(), String> {
    if public_part_digest(text.salt, text.text.as_bytes()) != decided.public_part {
        return Err("the text is not the one that was agreed".into());
    }
    let read = match motion.has_subject() {
        true => PublicPart::from_json(text.text.as_bytes()).map(drop),
        false => Statement::from_json(text.text.as_bytes()).map(drop),
    };
    read.map_err(|e| e.to_string())
}
