//! Version 4 of the rules: the annulment of a former entry, one beside another ballot, and the erasure of texts.

use super::{ca, de, fr};
use crate::list::export::{ListExport, PublishedStatus};
use crate::list::{
    BallotOutcome, Choice, Delisting, EntryId, EntryStatus, Event, Ground, MootReason, Motion, Procedure, Refusal,
};
use crate::members::calendar::days_after;
use crate::testing::{Depth, Federation, History, Say, measure, proposal_id};

/// Three members, and an entry of FR.
fn listed(version: u32) -> (History, EntryId) {
    let mut history = History::new(Federation::with(3, |document| document.rules_version = version));
    let entry = history.list(fr());
    (history, entry)
}

fn end_a_measure(history: &mut History, entry: &EntryId) {
    history.say(de(), Say::Attach(entry.clone(), measure("A")));
    history.say(de(), Say::End(entry.clone(), "A".into()));
}

fn delist(entry: &EntryId, ground: Ground) -> Motion {
    Motion::Delist { entry: entry.clone(), ground }
}

fn status(history: &History, export: &ListExport, entry: &EntryId) -> Result<PublishedStatus, String> {
    let verified = ListExport::verify(&export.to_bytes(), &history.federation.genesis).map_err(|e| e.to_string())?;
    Ok(verified.list.get(entry).unwrap().status.clone())
}

#[test]
fn a_former_entry_is_annulled_once_with_the_statement_of_its_delisting_and_keeps_the_day_on_which_it_left() {
    let [(old, _), (mut history, entry)] = [3, 4].map(|version| {
        let (mut history, entry) = listed(version);
        history.decide(de(), delist(&entry, Ground::Death));
        (history, entry)
    });
    let (annulment, left) = (delist(&entry, Ground::CourtAnnulment), history.state.list_time());
    assert!(matches!(old.state.enactable(&annulment), Err(Refusal::EntryOffTheList { .. })));
    assert!(history.state.enactable(&delist(&entry, Ground::Other)).is_err());
    let texts = Vec::from_iter(history.state.ballots().map(|ballot| ballot.public_part));
    history.pass_time(days_after(left, 700));
    let events = history.decide(de(), annulment.clone()).events;
    assert!(texts.iter().all(|text| events.contains(&Event::TextErased(*text))));
    assert_eq!(history.state.erased_texts(), texts);
    assert!(matches!(history.state.entry(&entry).unwrap().status, EntryStatus::Delisted { at, .. } if at == left));
    assert_eq!(Delisting::of(&history.state, &entry).unwrap().at, days_after(left, 700));
    assert!(history.state.enactable(&annulment).is_err());
}

#[test]
fn only_its_proposer_annuls_a_former_entry_by_reverse_silence_and_the_verifier_knows_that() {
    let (mut history, entry) = listed(4);
    end_a_measure(&mut history, &entry);
    history.decide(ca(), delist(&entry, Ground::Death));
    for (member, is_proven) in [(fr(), true), (ca(), false)] {
        let (mut history, voters) = (history.clone(), history.federation.voters());
        let ballot = history.motion(member, delist(&entry, Ground::CourtAnnulment));
        assert_eq!(matches!(history.ballot(ballot).procedure, Procedure::ReverseSilence(_)), is_proven);
        history.vote_all(&[member, de()], ballot, Choice::Yes);
        let mut export = history.export(Depth::Public, &voters);
        let leaf = &mut export.publications.last_mut().unwrap().leaf;
        let procedure =
            serde_json::from_str::<serde_json::Value>(leaf).unwrap()["by"]["ballot"]["procedure"].to_string();
        *leaf = leaf.replace(&procedure, "\"early_delisting\"");
        history.seal(&mut export, &voters);
        let refusal = status(&history, &export, &entry).err();
        assert_eq!(refusal.map(|it| it.contains("do not delist this")), (!is_proven).then_some(true));
    }
}

#[test]
fn an_entry_is_withheld_whether_or_not_its_delisting_is_agreed() {
    let (before, entry) = listed(4);
    let (mut now, voters) = (before.clone(), before.federation.voters());
    end_a_measure(&mut now, &entry);
    now.decide(ca(), delist(&entry, Ground::Death));
    let delisted = now.clone();
    now.decide(de(), delist(&entry, Ground::CourtAnnulment));
    for agreed in [&before, &delisted] {
        let export = now.export_agreed_at(agreed, Depth::Public, &voters);
        assert!(export.publications.iter().all(|it| it.text.is_none()));
        assert_eq!(status(&now, &export, &entry), Ok(PublishedStatus::Withheld));
    }
    let mut export = delisted.export(Depth::Public, &voters);
    export.publications.last_mut().unwrap().text = None;
    assert!(status(&now, &export, &entry).unwrap_err().contains("its text is missing"));
}

#[test]
fn an_annulment_closes_an_amendment_that_has_been_open_since_before_the_raise() {
    let (mut history, entry) = listed(3);
    let amendment = history.motion(ca(), Motion::Amend { entry: entry.clone(), proposal: proposal_id(ca(), 900) });
    let annulment = delist(&entry, Ground::CourtAnnulment);
    assert!(history.state.ballot_in_the_way(&annulment).is_some());
    history.live(&[fr(), de(), ca()], "2026-11-23T10:00:00Z");
    history.decide(fr(), Motion::RaiseVersion { version: 4 });
    assert!(history.state.ballot_in_the_way(&delist(&entry, Ground::Death)).is_some());
    let (events, amendment) = (history.decide(de(), annulment).events, history.ballot(amendment));
    assert_eq!(amendment.state.outcome(), Some(BallotOutcome::Moot { reason: MootReason::NotListed }));
    assert!(events.contains(&Event::TextErased(amendment.public_part)));
}

fn erase(entry: &EntryId, count: u32) -> Motion {
    Motion::EraseTexts { entry: entry.clone(), count }
}

#[test]
fn a_last_text_goes_only_after_the_delisting_and_the_day_on_which_the_last_measure_ends() {
    let (mut history, entry) = listed(4);
    let merged = history.list(fr());
    history.decide(de(), Motion::Merge { entry: merged.clone(), into: entry.clone() });
    assert_eq!(history.state.enactable(&erase(&entry, 1)), Err(Refusal::TextInUse));
    history.say(de(), Say::Attach(entry.clone(), measure("A")));
    history.decide(ca(), delist(&entry, Ground::Death));
    assert_eq!(history.state.enactable(&erase(&entry, 1)), Err(Refusal::TextInUse));
    history.say(de(), Say::End(entry.clone(), "A".into()));
    history.pass_time(days_after(history.state.list_time(), 3_000));
    let (texts, announced) = (history.state.entry_texts(&entry), ["2099".parse().ok()].into_iter());
    assert_eq!(texts.check_erasure(1, announced, history.state.list_time()), Err(Refusal::TextInUse));
    assert!(!history.state.is_without_text(&merged));
    history.decide(de(), erase(&entry, 1));
    assert!(history.state.is_without_text(&merged));
    assert_eq!(history.state.enactable(&erase(&merged, 1)), Err(Refusal::TextInUse));
    assert!(matches!(listed(3).0.state.enactable(&erase(&entry, 1)), Err(Refusal::RulesTooOld { .. })));
}

#[test]
fn a_proof_lacks_exactly_the_texts_whose_erasure_is_agreed() {
    let (mut history, entry) = listed(4);
    for serial in [900, 901] {
        history.decide(fr(), Motion::Amend { entry: entry.clone(), proposal: proposal_id(fr(), serial) });
    }
    let voters = history.federation.voters();
    let before = history.export(Depth::Public, &voters);
    assert!(!history.decide(de(), erase(&entry, 1)).events.iter().any(|it| matches!(it, Event::TextErased(_))));
    assert_eq!([3, 4].map(|size| history.state.erased_by_motion(0..size).len()), [0, 1]);
    let after = history.export(Depth::Members, &voters);
    assert_eq!(status(&history, &after, &entry), Ok(PublishedStatus::Listed));
    let first = before.publications[0].text.clone();
    for (mut export, leaf, text, problem) in
        [(before, 0, None, "is missing"), (after.clone(), 1, None, "is missing"), (after, 0, first, "is there")]
    {
        export.publications[leaf].text = text;
        assert!(status(&history, &export, &entry).unwrap_err().contains(problem));
    }
}

#[test]
fn a_merger_does_not_overtake_an_annulment() {
    let (mut history, entry) = listed(4);
    let into = history.list(fr());
    let merger = history.motion(ca(), Motion::Merge { entry: entry.clone(), into });
    let annulment = history.motion(de(), delist(&entry, Ground::MistakenIdentity));
    for ballot in [merger, annulment] {
        history.vote_all(&[de(), ca()], ballot, Choice::Yes);
    }
    assert_eq!(history.ballot(merger).state.outcome(), Some(BallotOutcome::Moot { reason: MootReason::AnnulmentOpen }));
    assert!(history.state.is_annulled(&entry));
}

#[test]
fn a_later_merger_or_amendment_is_no_origin_of_the_entry_as_it_was() {
    let (mut history, entry) = listed(4);
    let other = history.list(fr());
    let then = history.state.list_time();
    let id = crate::list::CaseId::Entry(entry.clone());
    let before = Vec::from_iter(crate::list::Case::of(&history.state, &id).ids());
    history.pass_time(days_after(then, 1));
    history.decide(de(), Motion::Merge { entry: other, into: entry.clone() });
    history.decide(fr(), Motion::Amend { entry: entry.clone(), proposal: proposal_id(fr(), 900) });
    assert_eq!(crate::list::Case::of(&history.state, &id).proposals.len(), 3);
    let is_earlier = |at| at <= then;
    assert_eq!(Vec::from_iter(crate::list::CaseIndex::by(&history.state, &is_earlier).case(&id).ids()), before);
}

#[test]
fn every_id_of_a_case_leads_to_all_of_them_and_to_no_other() {
    use crate::list::{Case, CaseId};

    let (mut history, entry) = listed(4);
    let [merged, _stranger] = [(); 2].map(|()| history.list(fr()));
    history.decide(de(), Motion::Merge { entry: merged, into: entry.clone() });
    history.decide(fr(), Motion::Amend { entry: entry.clone(), proposal: proposal_id(fr(), 900) });
    let case = Case::of(&history.state, &CaseId::Entry(entry));
    assert_eq!([case.entries.len(), case.proposals.len(), case.ballots.len()], [2, 3, 4]);
    assert_eq!(case.ballots_of_entry().len(), 3);
    for id in case.ids() {
        assert!(Case::of(&history.state, &id).ids().eq(case.ids()), "{id}");
    }
    assert_eq!(Case::of(&history.state, &CaseId::Proposal(proposal_id(fr(), 901))).ids().count(), 0);
}

#[test]
fn a_failed_amendment_that_is_listed_by_itself_leaves_only_its_ballot_in_the_case() {
    use crate::list::{Case, CaseId};

    let (mut history, entry) = listed(4);
    let proposal = proposal_id(fr(), 900);
    let failed = history.motion(fr(), Motion::Amend { entry: entry.clone(), proposal });
    for voter in [de(), ca()] {
        if history.ballot(failed).is_open() {
            history.vote(voter, failed, Choice::No);
        }
    }
    let id = CaseId::Entry(entry);
    assert!(Case::of(&history.state, &id).proposals.contains(&proposal));

    history.decide(fr(), Motion::List { proposal });
    let case = Case::of(&history.state, &id);
    assert_eq!([case.entries.len(), case.proposals.len(), case.ballots.len()], [1, 1, 2]);
    assert_eq!(case.ballots[1].id, failed);
}
