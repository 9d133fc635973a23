//! A breadth-first search through all states of a share, with every event in each. The rules are sentences of the
//! manual, and speak of what the party really has.

mod events;
mod world;

use std::collections::{BTreeMap, VecDeque};

use comity_core::Timestamp;
use comity_core::sharing::share_terms::KnownTerms;

use self::events::Event;
use self::world::{Line, Noted, Policy, Sharing, Terms, Version, View, World, now, rule_end};
use super::DeliveryInputs;
use crate::comparison::{Comparison, compare, gains_by_share};
use comity_core::sharing::effective_time::EffectiveTime;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Rule {
    /// “Three things decide together what Germany sees: the record's marking, the share, and the policy.”
    OnlyWhatIsSharedAndAllowed,
    /// “After a plain edit, partners lose a shared record”, and they lose “what they may no longer see”.
    NoCopyOutlastsItsShareOrPolicy,
    /// “A paused share gives a partner nothing new, until two people share the record again.”
    APausedShareGivesNothingNew,
    /// A provider's conditions stand first in the approval “of a policy that would give a partner more of it”.
    OnlyWhatTwoPeopleSaw,
    /// Withdrawing, taking back and recalling “reach a suspended or expelled party”.
    WhatWasTakenBackStaysSo,
    /// “Nothing else does.”
    ASuspendedPartyKeepsTheRest,
    /// “A partner that gets nothing is not ‘shared with’.”
    SharedWithMeansItArrives,
    /// “`simulate` says what the partner would newly see and what it would lose.”
    ThePreviewIsTheOutcome,
    /// “A partner keeps a version that your node has lost”, and whoever ends that “is told that it may be the last copy”.
    NoNewestVersionGoesUntold,
    /// A party that has nothing, and has taken all that there is for it, is not named as a holder.
    OnlyHoldersAreNamed,
    /// “No party gets looser terms than its last copy had, unless both people were shown that.”
    LooserTermsWereShown,
    /// “A restore takes no copy from a partner, unless a person's decision, the copy's own end or the present policy does.”
    /// Nor does it shorten one.
    ARestoreTakesNoCopy,
}

/// An error in what people are told. The sender has none of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fault {
    RestoreIgnored,
    LossAtOnce,
    OnlyNow,
    PolicyNamesNoLastCopy,
    ShareOnlyNow,
    OnlyTermsInForce,
}

/// The answers to people.
#[derive(Clone, Copy)]
struct Answers(Option<Fault>);

impl Answers {
    fn inputs(self, world: &World) -> DeliveryInputs {
        let mut inputs = world.inputs();
        inputs.pauses.by_restore &= self.0 != Some(Fault::RestoreIgnored);
        inputs
    }

    /// Whether this event comes with a warning that it ends the party's lost version.
    fn tells_of_last_copy(self, world: &World, event: Event, preview: &Comparison) -> bool {
        let inputs = self.inputs(world);
        match event {
            Event::Share | Event::Grant | Event::TakeBack | Event::Withdraw => {
                inputs.keeps_last_copy(world.delivery(&inputs))
            }
            Event::Policy { is_hidden: false, .. } => {
                preview.ends_last_copy && self.0 != Some(Fault::PolicyNamesNoLastCopy)
            }
            _ => false,
        }
    }

    /// Whether the people who share the record without terms are shown earlier ones.
    fn shows_earlier_terms(self, world: &World) -> bool {
        if self.0 == Some(Fault::OnlyTermsInForce) {
            return world.sharing == Sharing::On(Terms::Strict);
        }
        world.row.known_terms().replaced_by(&Terms::Plain.stored().terms(), world.row.is_paused, None)
            != KnownTerms::default()
    }

    fn says_shared_with(self, world: &World) -> bool {
        let inputs = self.inputs(world);
        inputs.cause_of(world.delivery(&inputs)).is_none()
    }

    fn preview(self, world: &World, new: Policy) -> Comparison {
        let inputs = self.inputs(world);
        let steps = world.steps(new);
        match self.0 {
            Some(Fault::LossAtOnce) => compare(&inputs.as_if_active(), &steps),
            Some(Fault::OnlyNow) => compare(&inputs, &steps[..1]),
            _ => compare(&inputs, &steps),
        }
    }

    fn preview_of_share(self, world: &World, terms: Terms) -> Comparison {
        let shared = self.inputs(world).shared_on(terms.share());
        let permissions = world.permissions();
        let times = if self.0 == Some(Fault::ShareOnlyNow) { 1 } else { permissions.len() };
        Comparison { changes: gains_by_share(&shared, &permissions[..times]), ..Comparison::default() }
    }
}

/// A rule that is broken, and a shortest way there.
#[derive(Debug)]
struct Broken {
    rule: Rule,
    events: Vec<Event>,
}

/// Returns all states that can be reached.
fn search(answers: Answers) -> Result<Vec<World>, Broken> {
    let events = Event::all();
    let mut came_by = BTreeMap::from([(World::START, None)]);
    let mut waiting = VecDeque::from([World::START]);
    while let Some(world) = waiting.pop_front() {
        for &event in events.iter().filter(|event| event.is_possible(&world)) {
            let next = step(answers, world, event)
                .map_err(|rule| Broken { rule, events: [way_to(world, &came_by), vec![event]].concat() })?;
            came_by.entry(next).or_insert_with(|| {
                waiting.push_back(next);
                Some((world, event))
            });
        }
    }
    Ok(came_by.into_keys().collect())
}

fn way_to(mut world: World, came_by: &BTreeMap<World, Option<(World, Event)>>) -> Vec<Event> {
    let mut events = Vec::new();
    while let Some((earlier, event)) = came_by[&world] {
        events.insert(0, event);
        world = earlier;
    }
    events
}

fn step(answers: Answers, world: World, event: Event) -> Result<World, Rule> {
    let preview = match event {
        Event::Policy { new, .. } => answers.preview(&world, new),
        Event::Share => answers.preview_of_share(&world, Terms::Plain),
        Event::Grant => answers.preview_of_share(&world, Terms::Strict),
        _ => Comparison::default(),
    };
    let mut changed = event.happen(world, &preview);
    changed.is_strictness_unshown &= !(event == Event::Share && answers.shows_earlier_terms(&world));
    let mut next = event.exchange(changed);
    if let Some(copy) = next.copy.filter(|_| next.copy != changed.copy) {
        ensure(copy.terms == Terms::Strict || !changed.is_strictness_unshown, Rule::LooserTermsWereShown)?;
        next.is_strictness_unshown = copy.terms == Terms::Strict;
    }
    next.is_told |= answers.tells_of_last_copy(&world, event, &preview) || nobody_can_be_told(&changed, event);
    if changed.version() == Some(Version::Lost) {
        ensure(next.copy == changed.copy || next.is_told, Rule::NoNewestVersionGoesUntold)?;
    }
    next.is_told &= next.version() == Some(Version::Lost);
    next.must_keep_copy &= !may_end_copy(&changed, event);
    let keeps_terms = next.copy.is_some_and(|copy| changed.copy.is_some_and(|before| before.terms == copy.terms));
    ensure(!next.must_keep_copy || keeps_terms, Rule::ARestoreTakesNoCopy)?;
    check_what_arrives(&changed, &next)?;
    check_what_is_left(&changed, &next)?;
    ensure(!next.is_retracting, Rule::OnlyHoldersAreNamed)?;
    if next.line == Line::Open && answers.says_shared_with(&next) {
        ensure(next.has_it_as_shared() && next.view() == next.policy.now, Rule::SharedWithMeansItArrives)?;
    }
    if matches!(event, Event::Policy { is_hidden: false, .. }) {
        check_preview(world, next, &preview)?;
    }
    // The doubt ends when the party has shown “that it still has as much, in the same version”.
    let may_have = if next.is_annulled { changed.view() } else { next.policy.now };
    let may_have = next.cap.map_or(may_have, |cap| may_have.min(cap));
    if next.line == Line::Open && changed.has_it_as_shared() && changed.view() >= may_have {
        next.decided.is_in_doubt = false;
    }
    Ok(next.without_past_annulment())
}

/// The node cannot name a copy that the party has not reported, so the declaration of the loss warns of all that ends
/// one. And a policy must take effect on a record that is hidden from its approver.
fn nobody_can_be_told(changed: &World, event: Event) -> bool {
    let is_unreported = matches!(changed.line, Line::AwaySinceRestore(_));
    let allows_less = changed.policy.now.min(changed.policy.later) < changed.view();
    match event {
        Event::TakeBack | Event::Withdraw => is_unreported,
        Event::BackupAndRestore { .. } => allows_less,
        Event::Policy { is_hidden, .. } => allows_less && (is_hidden || is_unreported),
        _ => false,
    }
}

/// Whether a person's decision, an end that people have set, or the present policy may take the party's copy.
fn may_end_copy(changed: &World, event: Event) -> bool {
    let is_decision = matches!(
        event,
        Event::Share | Event::Grant | Event::Edit | Event::Handover | Event::TakeBack | Event::Withdraw
    );
    // Whoever approved the policy has left a cap in its place.
    let allowed = changed.cap.map_or(changed.policy.now, |cap| cap.min(changed.policy.now));
    is_decision || matches!(event, Event::Expiry | Event::AskAgain) || allowed < changed.view()
}

fn ensure(holds: bool, rule: Rule) -> Result<(), Rule> {
    if holds { Ok(()) } else { Err(rule) }
}

/// The rules for an exchange that gives the party more, another version or looser terms.
fn check_what_arrives(before: &World, after: &World) -> Result<(), Rule> {
    let Some(new) = after.copy else { return Ok(()) };
    let is_new = before.copy.is_none_or(|old| {
        let is_looser = old.terms != Terms::Plain && new.terms == Terms::Plain;
        new.view > old.view || new.version != old.version || is_looser
    });
    if !is_new {
        return Ok(());
    }
    let is_shared = after.line == Line::Open && after.has_it_as_shared();
    ensure(is_shared && after.view() <= after.policy.now, Rule::OnlyWhatIsSharedAndAllowed)?;
    ensure(!before.is_annulled && !before.decided.is_in_doubt, Rule::APausedShareGivesNothingNew)?;
    ensure(after.view() <= before.decided.most_seen, Rule::OnlyWhatTwoPeopleSaw)
}

fn check_what_is_left(before: &World, after: &World) -> Result<(), Rule> {
    let is_taken_back = matches!(after.sharing, Sharing::TakenBack | Sharing::Withdrawn);
    match after.line {
        Line::AwaySinceRestore(_) => Ok(()),
        Line::Open | Line::Suspended if is_taken_back => ensure(after.copy.is_none(), Rule::WhatWasTakenBackStaysSo),
        Line::Suspended => ensure(after.copy == before.copy, Rule::ASuspendedPartyKeepsTheRest),
        Line::Open if after.has_lost_version() => {
            let is_allowed = after.version() == Some(Version::Lost) && after.view() <= after.policy.now;
            ensure(is_allowed, Rule::NoCopyOutlastsItsShareOrPolicy)
        }
        Line::Open if after.noted == Noted::LostShare => {
            ensure(after.view() <= after.policy.now, Rule::NoCopyOutlastsItsShareOrPolicy)
        }
        // What the party got after a backup, it got under a policy that is lost.
        Line::Open if after.decided.is_in_doubt => Ok(()),
        Line::Open => {
            let is_allowed = after.copy.is_none() || (after.has_it_as_shared() && after.view() <= after.policy.now);
            ensure(is_allowed || after.row.is_paused, Rule::NoCopyOutlastsItsShareOrPolicy)
        }
    }
}

/// Follows the world with the new policy and the one without it: through a readmission, and to the end of their rules.
fn check_preview(mut without: World, mut with: World, preview: &Comparison) -> Result<(), Rule> {
    let held = without.view();
    let times = match without.line {
        // The node cannot know what the party has. That it gains nothing unseen is checked when it calls.
        Line::AwaySinceRestore(_) => return Ok(()),
        Line::Open => [EffectiveTime::Now, EffectiveTime::At(rule_end())],
        Line::Suspended => {
            without = follow(without, Event::Readmit);
            with = follow(with, Event::Readmit);
            [EffectiveTime::OnReadmission; 2]
        }
    };
    for change in &preview.changes {
        ensure(change.when == times[usize::from(change.at != now())], Rule::ThePreviewIsTheOutcome)?;
    }
    check_time(now(), held, without.view(), with.view(), preview)?;
    let still_held = if times[0] == EffectiveTime::Now { with.view() } else { with.view().min(held) };
    let [without, with] = [without, with].map(|world| follow(world, Event::RuleEnds).view());
    check_time(rule_end(), still_held, without, with, preview)
}

fn follow(world: World, event: Event) -> World {
    if event.is_possible(&world) { event.exchange(event.happen(world, &Comparison::default())) } else { world }
}

/// `held` is what the party has just before the time. `without` and `with` are what it has afterwards.
fn check_time(at: Timestamp, held: View, without: View, with: View, preview: &Comparison) -> Result<(), Rule> {
    let said = preview.changes.iter().find(|change| change.at == at);
    let is_right = match said {
        Some(change) if change.is_gain() => change.after == with,
        Some(change) => change.after == with && change.before <= held,
        None if with > without.max(held) => preview.changes.iter().any(|it| it.is_gain() && it.after >= with),
        None => with >= without.min(held),
    };
    ensure(is_right, Rule::ThePreviewIsTheOutcome)
}

#[test]
fn every_rule_of_the_manual_holds_after_every_event_in_every_state() {
    let states = search(Answers(None)).unwrap_or_else(|broken| panic!("{:?} after {:#?}", broken.rule, broken.events));
    let has_all_pauses = |world: &World| world.is_annulled && world.row.is_paused && world.cap.is_some();
    assert!(states.iter().any(|world| has_all_pauses(world) && world.line == Line::Suspended && world.copy.is_some()));
}

#[test]
fn the_search_finds_a_paused_record_that_is_called_shared() {
    let broken = search(Answers(Some(Fault::RestoreIgnored))).unwrap_err();
    assert!(matches!(broken.rule, Rule::SharedWithMeansItArrives | Rule::ThePreviewIsTheOutcome), "{broken:?}");
    assert!(broken.events.contains(&Event::Report), "{:?}", broken.events);
}

#[test]
fn the_search_finds_the_end_of_a_last_copy_of_which_nobody_is_told() {
    let broken = search(Answers(Some(Fault::PolicyNamesNoLastCopy))).unwrap_err();
    assert_eq!(broken.rule, Rule::NoNewestVersionGoesUntold);
    assert!(broken.events.contains(&Event::Report), "{:?}", broken.events);
}

#[test]
fn the_search_finds_a_loss_that_is_promised_for_a_suspended_party() {
    let broken = search(Answers(Some(Fault::LossAtOnce))).unwrap_err();
    assert_eq!(broken.rule, Rule::ThePreviewIsTheOutcome);
    assert!(broken.events.contains(&Event::Suspend), "{:?}", broken.events);
}

#[test]
fn the_search_finds_a_gain_at_the_end_of_a_rule_that_no_preview_shows() {
    let broken = search(Answers(Some(Fault::OnlyNow))).unwrap_err();
    assert_eq!(broken.rule, Rule::ThePreviewIsTheOutcome);
    assert!(matches!(broken.events[..], [Event::Share, Event::Policy { new, .. }] if new.later > new.now));
}

#[test]
fn the_search_finds_a_gain_at_the_end_of_a_rule_that_the_approval_of_a_share_does_not_show() {
    let broken = search(Answers(Some(Fault::ShareOnlyNow))).unwrap_err();
    assert_eq!(broken.rule, Rule::OnlyWhatTwoPeopleSaw);
    assert!(matches!(broken.events[..], [Event::Policy { .. }, Event::Share, Event::RuleEnds]), "{broken:?}");
}

#[test]
fn the_search_finds_terms_that_are_forgotten_with_their_share() {
    let broken = search(Answers(Some(Fault::OnlyTermsInForce))).unwrap_err();
    assert_eq!(broken.rule, Rule::LooserTermsWereShown);
}
