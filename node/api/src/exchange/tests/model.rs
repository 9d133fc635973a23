//! What `docs/explanation/sharing.md`, `docs/reference/policies.md` and `docs/explanation/restore.md` say. It uses no code of the node.
//!
//! Where the manual leaves two results open, the model allows both and follows the node.

use std::collections::BTreeMap;

use comity_core::sharing::release::ReleaseLevel;
use serde::Deserialize;

use super::steps::{Hour, PARTIES, Pair, Policy, RECORDS, Request, pairs};

/// Steps have numbers. A version has that of the step that made it, and a grant that of its request.
pub(super) type Number = usize;

#[derive(Debug, Clone, Default, Deserialize)]
pub(super) struct Model {
    pub(super) now: Hour,
    pub(super) step: Number,
    pub(super) is_annulled: bool,
    pub(super) parties: [Party; PARTIES.len()],
    store: Store,
    backup: Store,
    erasures: Vec<Erasure>,
    erasures_in_backup: usize,
    /// The step of the last restore, and the lines that it had to do without.
    #[serde(default)]
    last_restore: (Number, Vec<Erasure>),
}

/// What a backup has.
#[derive(Debug, Clone, Default, Deserialize)]
struct Store {
    records: [Record; RECORDS],
    policies: [Option<Policy>; PARTIES.len()],
    /// When each was applied.
    policies_since: [Number; PARTIES.len()],
}

#[derive(Debug, Clone, Default, Deserialize)]
struct Record {
    version: Number,
    earlier_versions: Vec<Number>,
    /// Whether the present version was ever shared.
    was_shared: bool,
    is_withdrawn: bool,
    #[serde(default)]
    is_erased: bool,
    /// A restore has lost a later version, and nobody has saved it since.
    is_replaced: bool,
    shares: [Option<Share>; PARTIES.len()],
    /// When it was taken back from each party, unless it was shared again.
    taken_back: [Option<Number>; PARTIES.len()],
    /// Whether the node knows that each party has a copy, or people have said so.
    is_with: [bool; PARTIES.len()],
}

#[derive(Debug, Clone, Copy, Deserialize)]
struct Share {
    terms: Terms,
    approved: Number,
    is_after_annulment: bool,
    /// The most that it gives, by a policy whose approver could not see the condition.
    cap: Option<ReleaseLevel>,
    restored: Restored,
    /// The end on which `erasures` says that it was given again.
    #[serde(default)]
    renewed_until: Option<Hour>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
enum Restored {
    No,
    Paused,
    /// The party has shown the same version on terms that the share keeps, but not all that the policy will allow.
    MayBePaused,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
pub(super) struct Terms {
    pub(super) until: Option<Hour>,
    pub(super) grant: Option<Number>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub(super) struct Held {
    pub(super) version: Number,
    pub(super) view: ReleaseLevel,
    pub(super) terms: Terms,
}

#[derive(Debug, Clone, Default, Deserialize)]
pub(super) struct Party {
    pub(super) is_suspended: bool,
    pub(super) is_cut_off: bool,
    /// FR was restored, and has not heard what the party holds.
    pub(super) owes_report: bool,
    pub(super) holds: [Option<Held>; RECORDS],
    /// When it got each copy.
    since: [Number; RECORDS],
    /// It has reported a lost version, and nobody has decided on that.
    has_lost_version: [bool; RECORDS],
    /// It has reported the present version, for which the store had no share or a shorter one, and nobody has
    /// decided on that.
    has_lost_share: [bool; RECORDS],
    /// That lost share is an extension of one that the store has.
    #[serde(default)]
    has_extended_share: [bool; RECORDS],
    /// Whether a policy for it has had a rule with an end. A paused copy on other terms may go with that.
    had_timed_rule: bool,
    /// Whether the party may have destroyed its copy, after which it does not accept the record again.
    may_have_destroyed: [bool; RECORDS],
    /// The terms of its last copy, until both people have been shown that they end.
    unshown_terms: [Terms; RECORDS],
    /// When it last reported what it holds.
    reported: Number,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
enum Erasure {
    Replaced(usize, Number),
    Withdrawn(usize),
    TakenBack(Pair),
    Renewed(Pair, Terms),
    Erased(usize),
    GrantErased(Number),
}

impl Share {
    /// The share from a backup, after a line that renews it with the same grant.
    fn renewed_on(self, terms: Terms) -> Self {
        let narrower = if terms.are_within(self.terms) { terms } else { self.terms };
        Self { terms: narrower, renewed_until: terms.until, ..self }
    }

    /// Whether a copy that the party got in this step shows that people have extended the share since.
    fn is_extended_by(self, copy: Terms, since: Number) -> bool {
        let is_within_renewal = self.renewed_until.is_none_or(|end| !copy.hold_at(end));
        since > self.approved && copy.grant == self.terms.grant && copy.loosen(self.terms) && is_within_renewal
    }
}

impl Terms {
    fn hold_at(self, hour: Hour) -> bool {
        self.until.is_none_or(|until| hour < until)
    }

    pub(super) fn loosen(self, earlier: Self) -> bool {
        earlier.until.is_some_and(|end| self.hold_at(end)) || (earlier.grant.is_some() && self.grant != earlier.grant)
    }

    fn are_within(self, other: Self) -> bool {
        self.grant == other.grant && other.until.is_none_or(|end| !self.hold_at(end))
    }
}

impl Model {
    pub(super) fn version(&self, record: usize) -> Number {
        self.store.records[record].version
    }

    /// Whether a request of that step must be carried out now, or must be refused. `None` if the manual does not say.
    pub(super) fn must_succeed(&self, request: Request, asked: Number) -> Option<bool> {
        match request {
            Request::Share(pair, until) => self.must_share(pair, Terms { until, grant: None }, asked),
            Request::Grant(pair, until) => self.must_share(pair, Terms { until, grant: Some(asked) }, asked),
            Request::Handover(record) => self.goes_nowhere(record).then_some(false),
            Request::Correction(record) => self.must_correct(record, asked),
            Request::TakeBack((record, party)) => {
                let stored = &self.store.records[record];
                let is_known = self.parties[party].holds[record].is_some() && !self.parties[party].owes_report;
                (!stored.is_withdrawn && (is_known || stored.shares[party].is_some())).then_some(true)
            }
            Request::Recall(record) => {
                let is_held = self.parties.iter().any(|party| party.holds[record].is_some() && !party.owes_report);
                (is_held && !self.store.records[record].is_withdrawn).then_some(true)
            }
            // A request is void once the policy that it would replace has changed.
            Request::Policy { party, .. } if self.store.policies_since[party] > asked => None,
            Request::Policy { policy, .. } => (self.now < policy.until).then_some(true),
        }
    }

    fn must_share(&self, (record, party): Pair, terms: Terms, asked: Number) -> Option<bool> {
        let stored = &self.store.records[record];
        let is_overtaken = stored.version > asked
            || stored.taken_back[party] > Some(asked)
            || stored.shares[party].is_some_and(|share| share.approved > asked && share.terms != terms);
        if is_overtaken || self.goes_nowhere(record) {
            return Some(false);
        }
        // If the party has reported its terms since the request, the author could not have been shown them.
        if self.parties[party].reported >= asked {
            return None;
        }
        // A grant that would give nothing may be refused.
        let is_empty_grant = terms.grant.is_some() && self.allowed(party, self.now).is_none();
        (!self.parties[party].is_suspended && !is_empty_grant && terms.hold_at(self.now)).then_some(true)
    }

    fn must_correct(&self, record: usize, asked: Number) -> Option<bool> {
        let stored = &self.store.records[record];
        let in_force = || stored.shares.iter().flatten().filter(|share| share.terms.hold_at(self.now));
        let is_annulled = record == 0 && self.is_annulled && in_force().any(|share| !share.is_after_annulment);
        if self.goes_nowhere(record) || stored.version > asked || is_annulled {
            return Some(false);
        }
        if self.parties.iter().any(|party| party.has_lost_share[record]) {
            return None;
        }
        // A pause by a restore may have ended, and a later share may be with a party that the author knew of.
        in_force().all(|share| share.restored == Restored::No && share.approved < asked).then_some(true)
    }

    fn goes_nowhere(&self, record: usize) -> bool {
        self.store.records[record].is_withdrawn || self.store.records[record].is_replaced
    }

    pub(super) fn is_withdrawn(&self, record: usize) -> bool {
        self.store.records[record].is_withdrawn
    }

    pub(super) fn carry_out(&mut self, request: Request, asked: Number) {
        match request {
            Request::Share(pair, until) => self.share(pair, Terms { until, grant: None }),
            Request::Grant(pair, until) => self.share(pair, Terms { until, grant: Some(asked) }),
            Request::Handover(record) | Request::Correction(record) => self.revise(record, true),
            Request::TakeBack(pair) => {
                self.take_back(pair);
                self.store.records[pair.0].is_with[pair.1] |= self.parties[pair.1].is_suspended;
                self.erasures.push(Erasure::TakenBack(pair));
            }
            Request::Recall(record) => {
                self.withdraw(record);
                self.parties.iter_mut().for_each(|party| party.may_have_destroyed[record] = true);
            }
            Request::Policy { party, policy, is_hidden } => self.apply(party, policy, is_hidden),
        }
    }

    fn share(&mut self, (record, party): Pair, terms: Terms) {
        let last_line = self
            .erasures
            .iter()
            .rfind(|line| matches!(line, Erasure::TakenBack(of) | Erasure::Renewed(of, _) if *of == (record, party)));
        let outlasts_line =
            matches!(last_line, Some(Erasure::Renewed(_, old)) if old.grant == terms.grant && terms.loosen(*old));
        let stored = &mut self.store.records[record];
        let extends_renewal = outlasts_line && stored.shares[party].is_some();
        stored.was_shared = true;
        stored.shares[party] = Some(Share {
            terms,
            approved: self.step,
            is_after_annulment: self.is_annulled,
            cap: Some(ReleaseLevel::ReadSources),
            restored: Restored::No,
            renewed_until: None,
        });
        if stored.taken_back[party].take().is_some() || extends_renewal {
            self.erasures.push(Erasure::Renewed((record, party), terms));
        }
        self.parties[party].has_lost_version[record] = false;
        self.parties[party].has_lost_share[record] = false;
    }

    fn take_back(&mut self, (record, party): Pair) {
        self.store.records[record].shares[party] = None;
        self.store.records[record].taken_back[party] = Some(self.step);
        self.parties[party].has_lost_version[record] = false;
        self.parties[party].has_lost_share[record] = false;
    }

    /// An edit ends all shares, and a handover or a correction none.
    pub(super) fn revise(&mut self, record: usize, keeps_shares: bool) {
        let stored = &mut self.store.records[record];
        if stored.was_shared {
            self.erasures.push(Erasure::Replaced(record, stored.version));
        }
        stored.earlier_versions.push(stored.version);
        stored.version = self.step;
        stored.is_replaced = false;
        stored.shares = stored.shares.map(|share| share.filter(|share| keeps_shares && share.terms.hold_at(self.now)));
        stored.was_shared = stored.shares.iter().any(Option::is_some);
        self.end_lost_shares(record);
    }

    fn end_lost_shares(&mut self, record: usize) {
        self.parties.iter_mut().for_each(|party| party.has_lost_share[record] = false);
    }

    pub(super) fn withdraw(&mut self, record: usize) {
        self.store.records[record].is_withdrawn = true;
        self.erasures.push(Erasure::Withdrawn(record));
    }

    pub(super) fn erase(&mut self, record: usize) {
        self.repeat(Erasure::Erased(record));
        self.erasures.push(Erasure::Erased(record));
    }

    pub(super) fn is_erased(&self, record: usize) -> bool {
        self.store.records[record].is_erased
    }

    pub(super) fn erase_grant(&mut self, grant: Number) {
        self.erasures.push(Erasure::GrantErased(grant));
    }

    pub(super) fn is_grant_erased(&self, grant: Number) -> bool {
        self.erasures.contains(&Erasure::GrantErased(grant))
    }

    pub(super) fn is_in_force(&self, grant: Number) -> bool {
        let mut shares = self.store.records.iter().filter(|it| !it.is_withdrawn).flat_map(|it| it.shares).flatten();
        shares.any(|share| share.terms.grant == Some(grant) && share.terms.hold_at(self.now))
    }

    fn apply(&mut self, party: usize, policy: Policy, is_hidden: bool) {
        let before = self.views_ahead((0, party));
        self.store.policies[party] = Some(policy);
        self.store.policies_since[party] = self.step;
        self.parties[party].had_timed_rule |= policy.first != policy.then;
        let after = self.views_ahead((0, party));
        let gives_more = before.iter().zip(after).any(|(old, new)| new > *old && new > before[0]);
        if let Some(share) = self.store.records[0].shares[party].as_mut().filter(|_| is_hidden && gives_more) {
            share.cap = before[0];
        }
    }

    /// The most that an active party has now, and in each hour in which anything can still end.
    pub(super) fn views_ahead(&self, pair: Pair) -> [Option<ReleaseLevel>; 4] {
        let mut model = self.clone();
        std::array::from_fn(|_| {
            let held = model.for_active_party(pair).into_iter().flatten().max_by_key(|held| held.view);
            model.parties[pair.1].holds[pair.0] = held;
            model.pass_hour();
            held.map(|held| held.view)
        })
    }

    /// A party's own node ends an expired copy.
    pub(super) fn pass_hour(&mut self) {
        self.now += 1;
        for held in self.parties.iter_mut().flat_map(|party| &mut party.holds) {
            *held = held.filter(|held| held.terms.hold_at(self.now));
        }
    }

    pub(super) fn lose_store_of(&mut self, party: usize) {
        self.parties[party].holds = Default::default();
    }

    pub(super) fn back_up(&mut self) {
        self.backup = self.store.clone();
        self.erasures_in_backup = self.erasures.len();
    }

    pub(super) fn restore(&mut self, has_erasures: bool) {
        self.store = self.backup.clone();
        for share in self.store.records.iter_mut().flat_map(|record| &mut record.shares).flatten() {
            share.restored = Restored::Paused;
        }
        for party in &mut self.parties {
            party.owes_report = true;
            // The store may have lost the terms of a copy that is gone.
            party.unshown_terms = party.holds.map(|held| held.map(|held| held.terms).unwrap_or_default());
        }
        let lost = if has_erasures { Vec::new() } else { self.erasures.split_off(self.erasures_in_backup) };
        self.last_restore = (self.step, lost);
        for line in self.erasures.clone().split_off(self.erasures_in_backup) {
            self.repeat(line);
        }
    }

    fn repeat(&mut self, line: Erasure) {
        match line {
            Erasure::Replaced(record, _) => self.note_replaced(record),
            Erasure::Withdrawn(record) => self.store.records[record].is_withdrawn = true,
            Erasure::TakenBack(pair) => self.take_back(pair),
            Erasure::Renewed((record, party), terms) => {
                let stored = &mut self.store.records[record];
                let share = self.backup.records[record].shares[party].filter(|share| share.terms.grant == terms.grant);
                stored.taken_back[party] = share.is_none().then_some(0);
                let paused = share.map(|share| Share { restored: Restored::Paused, ..share.renewed_on(terms) });
                stored.shares[party] = paused.filter(|_| !stored.is_replaced);
            }
            Erasure::Erased(record) => {
                self.store.records[record].is_withdrawn = true;
                self.store.records[record].is_erased = true;
            }
            Erasure::GrantErased(grant) => {
                for (record, party) in pairs() {
                    let share = &mut self.store.records[record].shares[party];
                    self.parties[party].owes_report |= share.take_if(|it| it.terms.grant == Some(grant)).is_some();
                }
            }
        }
    }

    /// No late line undoes a decision on a share that people have made since the restore. `shared` are the pairs that
    /// the node still shares afterwards.
    pub(super) fn merge_late_erasures(&mut self, shared: &[Pair]) {
        let restored = self.last_restore.0;
        let lines = std::mem::take(&mut self.last_restore.1);
        let mut last_of_pairs = BTreeMap::new();
        let mut of_records = Vec::new();
        for line in lines {
            match line {
                Erasure::TakenBack(pair) | Erasure::Renewed(pair, _) => last_of_pairs.extend([(pair, line)]),
                _ => of_records.push(line),
            }
        }
        for (pair @ (record, party), line) in last_of_pairs {
            let stored = &self.store.records[record];
            let decided = stored.shares[party].map(|share| share.approved).max(stored.taken_back[party]);
            if decided <= Some(restored) {
                self.erasures.push(line);
                self.repeat_late_share(pair, line, shared.contains(&pair));
            }
        }
        for line in of_records {
            self.erasures.push(line);
            // A version that was saved after the restore is later than every lost one.
            if !matches!(line, Erasure::Replaced(record, _) if self.store.records[record].version > restored) {
                self.repeat(line);
            }
        }
    }

    fn repeat_late_share(&mut self, pair @ (record, party): Pair, line: Erasure, is_still_shared: bool) {
        let Erasure::Renewed(_, terms) = line else { return self.take_back(pair) };
        let state = &mut self.parties[party];
        let stored = &mut self.store.records[record];
        match &mut stored.shares[party] {
            Some(share) if share.terms.grant == terms.grant => {
                *share = share.renewed_on(terms);
                let is_beyond_renewal = state.holds[record].is_some_and(|held| held.terms.loosen(terms));
                state.has_lost_share[record] &= !(is_beyond_renewal && state.has_extended_share[record]);
            }
            // A paused share gives nothing new, so it may stay.
            Some(share) if share.restored != Restored::No && is_still_shared => {}
            _ if state.has_lost_share[record] || state.has_lost_version[record] => {}
            share => {
                *share = None;
                stored.taken_back[party] = Some(0);
            }
        }
    }

    fn note_replaced(&mut self, record: usize) {
        self.store.records[record].is_replaced = true;
        self.store.records[record].shares = Default::default();
        self.end_lost_shares(record);
    }

    /// A party calls FR. An active one reports what it holds, if FR was restored.
    pub(super) fn call(&mut self, party: usize) {
        if !self.parties[party].is_suspended && std::mem::take(&mut self.parties[party].owes_report) {
            self.parties[party].reported = self.step;
            (0..RECORDS).for_each(|record| self.report((record, party)));
        }
    }

    fn report(&mut self, (record, party): Pair) {
        let Some(held) = self.parties[party].holds[record] else { return };
        let since = self.parties[party].since[record];
        let most_allowed = self.allowed(party, self.now).max(self.allowed(party, Hour::MAX));
        let stored = &mut self.store.records[record];
        let is_lost = held.version != stored.version && !stored.earlier_versions.contains(&held.version);
        self.parties[party].has_lost_version[record] = is_lost && stored.taken_back[party] < Some(since);
        let share = stored.shares[party].filter(|it| it.terms.hold_at(self.now) || it.approved > since);
        let is_extended =
            held.version == stored.version && share.is_some_and(|it| it.is_extended_by(held.terms, since));
        self.parties[party].has_extended_share[record] = is_extended;
        let has_share = share.is_some() && !is_extended;
        let is_share_lost = held.version == stored.version && !stored.is_replaced && !has_share;
        self.parties[party].has_lost_share[record] = is_share_lost && stored.taken_back[party] < Some(since);
        stored.was_shared |= self.parties[party].has_lost_share[record];
        if (is_lost || is_share_lost) && stored.taken_back[party] < Some(since) {
            stored.taken_back[party] = None;
        }
        match &mut stored.shares[party] {
            _ if is_lost && stored.version <= since => self.note_replaced(record),
            Some(share) if is_lost || is_extended || share.terms.loosen(held.terms) => {
                share.restored = Restored::Paused
            }
            Some(share) if share.restored == Restored::No => {}
            Some(share) if held.version == stored.version && share.terms.are_within(held.terms) => {
                let has_all = Some(held.view) == most_allowed && share.terms == held.terms;
                let is_steady = self.store.policies[party].is_some_and(|policy| policy.at(self.now) == most_allowed);
                share.restored = if has_all && is_steady { Restored::No } else { Restored::MayBePaused };
            }
            Some(_) | None => {}
        }
    }

    fn allowed(&self, party: usize, hour: Hour) -> Option<ReleaseLevel> {
        self.store.policies[party]?.at(hour)
    }

    /// What a party may hold after this step. It is one thing, unless the manual leaves it open.
    pub(super) fn expected(&self, (record, party): Pair) -> Vec<Option<Held>> {
        let stored = &self.store.records[record];
        let state = &self.parties[party];
        let held = state.holds[record];
        let mut expected = match state {
            Party { is_cut_off: true, .. } => vec![held],
            Party { is_suspended: false, .. } => self.for_active_party((record, party)),
            _ if stored.is_with[party] && (stored.is_withdrawn || stored.taken_back[party] > Some(0)) => vec![None],
            // A restored node does not know all that the party has, nor all that it has lost.
            Party { owes_report: true, .. } => vec![held, None],
            _ => vec![held],
        };
        if state.may_have_destroyed[record] {
            expected.push(None);
        }
        expected
    }

    fn for_active_party(&self, (record, party): Pair) -> Vec<Option<Held>> {
        let stored = &self.store.records[record];
        let held = self.parties[party].holds[record];
        let allowed = self.allowed(party, self.now);
        if stored.is_withdrawn {
            return vec![None];
        }
        if let Some(lost) = held.filter(|_| self.parties[party].has_lost_version[record]) {
            let is_named = self.erasures.contains(&Erasure::Replaced(record, lost.version));
            return vec![held.filter(|_| Some(lost.view) <= allowed && !is_named)];
        }
        if self.parties[party].has_lost_share[record] {
            let kept = held.filter(|held| Some(held.view) <= allowed);
            // If the backup shows that the party has nothing newer, it loses the copy together with its grant.
            let has_erased_grant = held.and_then(|held| held.terms.grant).is_some_and(|it| self.is_grant_erased(it));
            return if has_erased_grant { vec![kept, None] } else { vec![kept] };
        }
        let Some(share) = stored.shares[party].filter(|share| share.terms.hold_at(self.now)) else { return vec![None] };
        let as_shared = held.filter(|held| held.version == stored.version && share.terms.are_within(held.terms));
        let mut view = allowed.min(share.cap);
        if record == 0 && self.is_annulled && !share.is_after_annulment {
            view = view.min(as_shared.map(|held| held.view));
        }
        let sent = view.map(|view| Held { version: stored.version, view, terms: share.terms });
        let paused = match held {
            None => vec![None],
            Some(held) if as_shared.is_some() && view <= Some(held.view) => vec![sent],
            // A change of policy takes the copy away, and the report alone does not.
            Some(copy) if view < Some(copy.view) => vec![None, held],
            Some(_) if as_shared.is_none() && self.parties[party].had_timed_rule => vec![None, held],
            Some(_) => vec![held],
        };
        match share.restored {
            Restored::No => vec![sent],
            Restored::Paused => paused,
            Restored::MayBePaused => [vec![sent], paused].concat(),
        }
    }

    pub(super) fn is_certain(&self, (record, party): Pair) -> bool {
        let share = self.store.records[record].shares[party];
        let Party { owes_report, has_lost_share, .. } = &self.parties[party];
        share.is_none_or(|share| share.restored == Restored::No) && !owes_report && !has_lost_share[record]
    }

    pub(super) fn may_have_destroyed(&self, (record, party): Pair) -> bool {
        self.parties[party].may_have_destroyed[record] && !self.is_withdrawn(record)
    }

    pub(super) fn observe(&mut self, (record, party): Pair, held: Option<Held>) {
        if !self.parties[party].owes_report {
            self.store.records[record].is_with[party] = held.is_some();
        }
        let party = &mut self.parties[party];
        // A restored node cannot learn the terms of a copy that is gone before it is reported.
        if party.owes_report && held.is_none() {
            party.unshown_terms[record] = Terms::default();
        }
        if std::mem::replace(&mut party.holds[record], held) != held {
            party.since[record] = self.step;
            party.unshown_terms[record] = held.map_or(party.unshown_terms[record], |held| held.terms);
        }
    }

    pub(super) fn unshown_terms(&self, (record, party): Pair) -> Terms {
        self.parties[party].unshown_terms[record]
    }

    /// Both people have been shown terms that their decision ends.
    pub(super) fn note_shown(&mut self, (record, party): Pair) {
        self.parties[party].unshown_terms[record] = Terms::default();
    }
}
