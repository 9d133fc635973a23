//! The release decision.

mod memory;

use std::collections::BTreeMap;
use std::sync::Arc;

use cedar_policy::{Authorizer, Response};
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::release::{HardRule, Party, PartyStatus, RecordHeader, ReleaseLevel, Share, hard_rules};
use comity_core::{MemberId, Timestamp};

pub(crate) use memory::{Answer, Verdict};
use memory::{Key, Memory};

use crate::by_action::ByAction;
use crate::delivery::Permission;
use crate::partner_policy::PartnerPolicy;
use crate::policy_id::PolicyId;
use crate::schema::model;

/// A decision and its reasons. The reasons are for the access log and the policy officer, never for the partner.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decision {
    pub allow: bool,
    /// The sorted ids of the policies that decided, or one of: `hard:…` (a rule that no policy can change), `default-deny` (no policy
    /// permits), `error:POLICY-ID` (a policy could not be evaluated). Never empty.
    pub because: Vec<String>,
    /// The instant at which it must be decided again: when the share or the next policy in the party's file ends. `None` if neither ends.
    /// It must also be decided again when policy, roster, share or record change.
    pub until: Option<Timestamp>,
}

impl Decision {
    pub(crate) fn deny(reason: impl Into<String>) -> Self {
        Self { allow: false, because: vec![reason.into()], until: None }
    }

    pub(crate) fn hard(rule: HardRule) -> Self {
        Self::deny(rule.as_str())
    }
}

/// How much of a record a party may have, and why.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Level {
    /// The highest action that is allowed together with all lower ones. `None` if the party must not learn that the record exists.
    pub action: Option<ReleaseLevel>,
    /// The reasons for that action or, if nothing is allowed, for refusing `discover`. As in [`Decision::because`].
    pub because: Vec<String>,
    /// As in [`Decision::until`].
    pub until: Option<Timestamp>,
}

/// A member's policy files, one for each partner. A clone is cheap. To change a file, make a new value.
///
/// Answers are kept in memory, which clones share. A new value starts without any.
#[derive(Debug, Clone)]
pub struct Policies {
    partners: Arc<BTreeMap<MemberId, Arc<PartnerPolicy>>>,
    version: [u8; 32],
    memory: Arc<Memory>,
}

impl Default for Policies {
    fn default() -> Self {
        Self::new([])
    }
}

impl Policies {
    /// Puts the files together. If a partner has two, the later one counts.
    pub fn new(files: impl IntoIterator<Item = PartnerPolicy>) -> Self {
        Self::of(files.into_iter().map(|file| (file.party(), Arc::new(file))).collect())
    }

    /// A copy with one file added or replaced.
    #[must_use]
    pub fn with(&self, file: PartnerPolicy) -> Self {
        self.with_all([file])
    }

    /// Like [`Self::with`], for several partners.
    #[must_use]
    pub fn with_all(&self, files: impl IntoIterator<Item = PartnerPolicy>) -> Self {
        let mut partners = BTreeMap::clone(&self.partners);
        partners.extend(files.into_iter().map(|file| (file.party(), Arc::new(file))));
        Self::of(partners)
    }

    fn of(partners: BTreeMap<MemberId, Arc<PartnerPolicy>>) -> Self {
        let mut bytes = Vec::new();
        for (party, file) in &partners {
            // Codes have no zero byte and all digests have the same length, so different files never give the same bytes.
            bytes.extend_from_slice(party.as_str().as_bytes());
            bytes.push(0);
            bytes.extend_from_slice(&file.sha256());
        }
        Self { partners: Arc::new(partners), version: comity_core::sha256(&bytes), memory: Arc::default() }
    }

    pub fn get(&self, party: MemberId) -> Option<&PartnerPolicy> {
        self.partners.get(&party).map(Arc::as_ref)
    }

    /// The files, in the order of the parties.
    pub fn iter(&self) -> impl Iterator<Item = &PartnerPolicy> {
        self.partners.values().map(Arc::as_ref)
    }

    /// The digest of all files. When it changes, earlier decisions must not be used any more.
    pub fn version(&self) -> [u8; 32] {
        self.version
    }

    /// Whether `own` may do `action` with the record for `party`, at an instant. `share` says that two people decided to share it with the
    /// party.
    pub fn decide(
        &self,
        own: MemberId,
        party: &Party,
        action: ReleaseLevel,
        header: &RecordHeader,
        share: Option<&Share>,
        at: Timestamp,
    ) -> Decision {
        let until = self.until(party, share, at);
        match self.ask(own, party, header, share, at) {
            Ok(answer) => {
                let Verdict { allow, because } = answer.on(action).clone();
                Decision { allow, because, until }
            }
            Err(refusal) => Decision { until, ..Decision::deny(refusal) },
        }
    }

    /// How much of the record `own` may give `party`, at an instant.
    pub fn level(
        &self,
        own: MemberId,
        party: &Party,
        header: &RecordHeader,
        share: Option<&Share>,
        at: Timestamp,
    ) -> Level {
        let until = self.until(party, share, at);
        let answer = match self.ask(own, party, header, share, at) {
            Ok(answer) => answer,
            Err(refusal) => return Level { action: None, because: vec![refusal.to_owned()], until },
        };
        let allowed = ReleaseLevel::ALL.into_iter().take_while(|action| answer.on(*action).allow).last();
        let because = answer.on(allowed.unwrap_or(ReleaseLevel::Discover)).because.clone();
        Level { action: allowed, because, until }
    }

    /// [`Self::level`] for the party as if it were active, and the same as the input of [`crate::deliver`].
    pub fn permission(
        &self,
        own: MemberId,
        party: &Party,
        header: &RecordHeader,
        share: Option<&Share>,
        at: Timestamp,
    ) -> (Permission, Level) {
        let party = Party { status: PartyStatus::Active, ..party.clone() };
        let level = self.level(own, &party, header, share, at);
        if let Some(action) = level.action {
            return (Ok(action), level);
        }
        // An old node is the cause only if its upgrade would help.
        let is_too_old = header.document_version > party.document_version;
        let upgraded = Party { document_version: header.document_version, ..party };
        let cause = match hard_rules(own, &upgraded, header, share, at) {
            Err(rule) => NoAccess::of_rule(rule, upgraded.status),
            Ok(()) if is_too_old && self.level(own, &upgraded, header, share, at).action.is_some() => {
                NoAccess::HeldBack
            }
            Ok(()) => NoAccess::Policy,
        };
        (Err(cause), level)
    }

    /// When the decision must be made again: when the share or any policy in the party's file ends, even one that did not decide.
    fn until(&self, party: &Party, share: Option<&Share>, at: Timestamp) -> Option<Timestamp> {
        let share = share.filter(|share| share.holds(at)).and_then(|share| share.until);
        let policy = self.get(party.member).and_then(|file| file.term(at).until);
        [share, policy].into_iter().flatten().min()
    }

    /// Asks the policies, unless a hard rule forbids it.
    fn ask(
        &self,
        own: MemberId,
        party: &Party,
        header: &RecordHeader,
        share: Option<&Share>,
        at: Timestamp,
    ) -> Result<Arc<Answer>, &'static str> {
        // INVARIANT: the hard rules are checked first and are never cached, so that nothing can change their result.
        hard_rules(own, party, header, share, at).map_err(HardRule::as_str)?;
        let file = self.get(party.member).ok_or(PolicyId::RESERVED)?;
        let (term, onward) = (file.term(at), share.is_some_and(|share| share.granted));
        let key = Key::new(party, header, onward, term.number, file.names(header.id));
        if let Some(answer) = self.memory.get(&key) {
            return Ok(answer);
        }
        let answer = Arc::new(answer(term.policies, party, header, onward)?);
        self.memory.put(key, Arc::clone(&answer));
        Ok(answer)
    }
}

/// The answer of a set of policies for every action.
pub(crate) fn answer(
    policies: &ByAction,
    party: &Party,
    header: &RecordHeader,
    onward: bool,
) -> Result<Answer, &'static str> {
    let model = model().ok_or("error:entities")?;
    let entities = model.entities(party, header, onward).ok_or("error:entities")?;
    let verdict = |action| -> Result<Verdict, &'static str> {
        let request = model.request(party, action, header).ok_or("error:request")?;
        Ok(verdict(&Authorizer::new().is_authorized(&request, policies.on(action), &entities)))
    };
    Ok(Answer {
        discover: verdict(ReleaseLevel::Discover)?,
        read: verdict(ReleaseLevel::Read)?,
        read_sources: verdict(ReleaseLevel::ReadSources)?,
    })
}

fn verdict(response: &Response) -> Verdict {
    // INVARIANT: an error denies. Cedar ignores a policy that has an error, so a `forbid` with an error would forbid nothing.
    let mut errors: Vec<String> = response.diagnostics().errors().map(failed).collect();
    if !errors.is_empty() {
        errors.sort();
        return Verdict { allow: false, because: errors };
    }
    let mut because: Vec<String> = response.diagnostics().reason().map(ToString::to_string).collect();
    because.sort();
    let allow = response.decision() == cedar_policy::Decision::Allow;
    if because.is_empty() {
        because.push(PolicyId::RESERVED.to_owned());
    }
    Verdict { allow, because }
}

fn failed(error: &cedar_policy::AuthorizationError) -> String {
    match error {
        cedar_policy::AuthorizationError::PolicyEvaluationError(error) => format!("error:{}", error.policy_id()),
    }
}

#[cfg(test)]
mod tests;
