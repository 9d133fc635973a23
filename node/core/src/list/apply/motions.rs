//! Checks whether a motion can be carried out: when it is tabled, and again when it is adopted.

use crate::list::command::{ERASURE_OF_TEXTS, Motion, RULE_WITH_DAYS_OFF, ReplacedKeys};
use crate::list::refusal::Refusal;
use crate::list::state::{ListState, Matter};
use crate::members::genesis::{Genesis, RosterMember};
use crate::members::member::MemberId;
use crate::members::roster::{MAX_INCARNATION, MemberState, MemberStatus};
use crate::signatures::dsse::{KeyId, PublicKey};

impl ListState {
    /// Checks whether a motion can be carried out now.
    ///
    /// # Errors
    /// Why it cannot.
    pub fn enactable(&self, motion: &Motion) -> Result<(), Refusal> {
        self.enactable_under(motion, self.rules_version)
    }

    /// The same, for a ballot that was tabled under a version of the rules.
    pub(super) fn enactable_under(&self, motion: &Motion, version: u32) -> Result<(), Refusal> {
        match motion {
            Motion::List { proposal } => match self.adopted.get(proposal) {
                Some(ballot) => Err(Refusal::AlreadyTabled(*ballot)),
                None => Ok(()),
            },
            Motion::Amend { entry, proposal } => {
                self.listed_entry(entry)?;
                match self.adopted.get(proposal) {
                    Some(ballot) => Err(Refusal::AlreadyTabled(*ballot)),
                    None => Ok(()),
                }
            }
            Motion::Delist { entry, .. } if motion.annuls() && version >= 4 && self.is_only_delisted(entry) => Ok(()),
            Motion::Delist { entry, .. } => self.listed_entry(entry).map(drop),
            Motion::Merge { entry, into } => {
                self.listed_entry(entry)?;
                if self.matters.contains_key(&Matter::Annulment(entry.clone())) {
                    return Err(Refusal::AnnulmentOpen(entry.clone()));
                }
                self.listed_entry(into).map(drop)
            }
            Motion::EraseTexts { .. } if version < 4 => {
                Err(Refusal::RulesTooOld { what: ERASURE_OF_TEXTS, needed: 4, in_force: version })
            }
            Motion::EraseTexts { entry, count } => self.erasable(entry, *count),
            Motion::Admit { member } => self.admissible(member),
            Motion::Suspend { target } => {
                self.standing(*target, "active", |status| status == MemberStatus::Active).map(drop)
            }
            Motion::Readmit { target } => {
                self.standing(*target, "suspended", |status| status == MemberStatus::Suspended).map(drop)
            }
            Motion::Expel { target } => {
                let stands = self.standing(*target, "active or suspended", |status| status != MemberStatus::Expelled);
                stands.map(drop)
            }
            Motion::ReplaceKeys { target, keys } => {
                let standing =
                    self.standing(*target, "active or suspended", |status| status != MemberStatus::Expelled)?;
                self.replaceable(standing, keys)
            }
            Motion::ChangeRule { rule, .. } if rule.needs_rules() > self.rules_version => {
                let (what, needed, in_force) = (RULE_WITH_DAYS_OFF, rule.needs_rules(), self.rules_version);
                Err(Refusal::RulesTooOld { what, needed, in_force })
            }
            Motion::ChangeRule { kind, rule } if self.roster.rules().of(*kind) == *rule => {
                Err(Refusal::NoChange("this is the rule already"))
            }
            Motion::ChangeRule { .. } => Ok(()),
            Motion::RaiseVersion { version } => self.raisable(*version),
        }
    }

    fn standing(
        &self,
        member: MemberId,
        expected: &'static str,
        fits: impl FnOnce(MemberStatus) -> bool,
    ) -> Result<&MemberState, Refusal> {
        let standing = self.roster.get(member).ok_or_else(|| Refusal::Standing {
            member,
            found: "not in the member list".to_owned(),
            expected,
        })?;
        if fits(standing.status) {
            Ok(standing)
        } else {
            Err(Refusal::Standing { member, found: standing.status.to_string(), expected })
        }
    }

    fn admissible(&self, row: &RosterMember) -> Result<(), Refusal> {
        let member = row.member;
        if let Some(standing) = self.roster.get(member) {
            if standing.status != MemberStatus::Expelled {
                let expected = "not in the member list, or expelled";
                return Err(Refusal::Standing { member, found: standing.status.to_string(), expected });
            }
            if standing.incarnation >= MAX_INCARNATION {
                return Err(Refusal::Bound {
                    what: "incarnations of one member's node",
                    limit: MAX_INCARNATION as usize,
                });
            }
        } else if self.roster.iter().count() >= Genesis::MAX_MEMBERS {
            return Err(Refusal::Bound { what: "members and recipients", limit: Genesis::MAX_MEMBERS });
        }
        // A trust domain belongs to one member for ever: certificates of an expelled member must never count as another's.
        if self.roster.domains.get(&row.trust_domain).is_some_and(|owner| *owner != member) {
            return Err(Refusal::TrustDomainTaken(row.trust_domain.clone()));
        }
        row.keys().into_iter().try_for_each(|(field, key)| self.fresh_key(field, key))
    }

    fn replaceable(&self, standing: &MemberState, keys: &ReplacedKeys) -> Result<(), Refusal> {
        let now = standing.incarnation;
        let next = now.saturating_add(1).min(MAX_INCARNATION);
        if keys.incarnation != now && keys.incarnation != next {
            return Err(Refusal::Incarnation { found: keys.incarnation, now, next });
        }
        let all =
            [("decision_key", keys.decision_key), ("node_key", keys.node_key), ("recovery_key", keys.recovery_key)];
        for (at, (field, key)) in all.into_iter().enumerate() {
            self.fresh_key(field, key)?;
            if all.iter().take(at).any(|(_, other)| *other == key) {
                return Err(Refusal::KeyInUse { field, key: KeyId::of(&key.0) });
            }
        }
        Ok(())
    }

    /// INVARIANT: a key belongs to one owner and one purpose for ever, so that an old signature never counts as another's.
    pub(super) fn fresh_key(&self, field: &'static str, key: PublicKey) -> Result<(), Refusal> {
        if self.roster.keyring().knows(key) { Err(Refusal::KeyInUse { field, key: KeyId::of(&key.0) }) } else { Ok(()) }
    }

    fn raisable(&self, version: u32) -> Result<(), Refusal> {
        let fail = |problem: String| Err(Refusal::RulesVersion { version, problem });
        let next = self.rules_version.saturating_add(1);
        if version != next {
            return fail(format!("version {} is in force: the next is {next}", self.rules_version));
        }
        let behind = self.roster.voters().keys().copied();
        let behind: Vec<String> = behind
            .filter(|member| self.attested(*member).is_none_or(|attested| attested.supports < version))
            .map(|member| member.to_string())
            .collect();
        if behind.is_empty() {
            return Ok(());
        }
        let last = Self::SUPPORTED_RULES;
        let unknown =
            if version > last { format!("{last} is the last that this software knows; ") } else { String::new() };
        fail(format!("{unknown}the nodes of these voting members cannot follow it yet: {}", behind.join(", ")))
    }
}
