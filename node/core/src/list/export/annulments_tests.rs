use super::*;
use crate::list::export::repeated_ids::in_memory;
use crate::list::export::{
    ExportedPublication, ExportedText, KnownVoterRule, ListExport, PublishedStatus, VerifiedList,
};
use crate::list::{Ground, Motion};
use crate::members::contact::Contact;
use crate::members::member::MemberId;
use crate::members::rule::Rules;
use crate::signatures::checkpoint::Checkpoint;
use crate::signatures::merkle;
use crate::testing::{Depth, Federation, History, Say, Snapshot, measure, member, proposal_id, statement_text};

/// Five members that have agreed on two entries.
fn agreed() -> (History, [EntryId; 2]) {
    let mut history = History::new(Federation::with(5, |document| {
        document.rules = Rules::uniform("quorum(1/2)".parse().unwrap());
        document.rules_version = 2;
    }));
    let entries = [history.list(member("FR")), history.list(member("FR"))];
    (history, entries)
}

fn annul(history: &mut History, entry: &EntryId) {
    history.decide(member("DE"), Motion::Delist { entry: entry.clone(), ground: Ground::MistakenIdentity });
}

fn export(now: &History, agreed: &History, depth: Depth) -> ListExport {
    let cosigners: Vec<MemberId> = agreed.federation.voters();
    now.export_agreed_at(agreed, depth, &cosigners)
}

fn verify(history: &History, export: &ListExport) -> Result<VerifiedList, UnprovenExport> {
    ListExport::verify(&export.to_bytes(), &history.federation.genesis)
}

fn events(export: &ListExport) -> Vec<&'static str> {
    export
        .annulments
        .iter()
        .flat_map(|annulments| &annulments.publications)
        .map(|one| Publication::from_bytes(one.leaf.as_bytes()).unwrap().event.name())
        .collect()
}

#[test]
fn an_annulled_entry_is_withheld_and_nothing_else_changes() {
    let (agreed, [mistaken, other]) = agreed();
    let (mut now, fr) = (agreed.clone(), member("FR"));
    let new = now.list(fr);
    now.say(fr, Say::Attach(other.clone(), measure("A")));
    now.say(fr, Say::Attach(mistaken.clone(), measure("B")));
    now.say(fr, Say::Contact(Contact { email: Some("list@fr.example".into()), ..Contact::default() }));
    now.decide(fr, Motion::Amend { entry: mistaken.clone(), proposal: proposal_id(fr, 900) });
    now.decide(member("DE"), Motion::Delist { entry: other.clone(), ground: Ground::Death });
    annul(&mut now, &new);
    assert_eq!(export(&now, &agreed, Depth::Public).to_bytes(), export(&agreed, &agreed, Depth::Public).to_bytes());

    annul(&mut now, &mistaken);
    now.decide(fr, Motion::Suspend { target: member("AU") });
    let file = export(&now, &agreed, Depth::Public);
    assert_eq!(events(&file), ["delisted"]);
    let (before, after) =
        (verify(&agreed, &export(&agreed, &agreed, Depth::Public)).unwrap(), verify(&now, &file).unwrap());
    let entry = after.list.get(&mistaken).unwrap();
    assert_eq!((&entry.status, entry.whole_text()), (&PublishedStatus::Withheld, None));
    assert_eq!((after.list.get(&other), after.list.entries().len()), (before.list.get(&other), 2));
    assert_eq!(
        (after.root, after.list.list_time(), &after.voters),
        (before.root, before.list.list_time(), &before.voters)
    );

    // Once it is agreed, the same verifier goes on.
    let voters: Vec<MemberId> = now.state.roster().voters().keys().copied().collect();
    let later = now
        .export(Depth::Public, &voters)
        .prove_beyond(&now.federation.genesis, &crate::list::export::KnownVoterRule::FOUNDERS, after)
        .unwrap();
    assert_eq!(later.list.get(&mistaken).unwrap().status, PublishedStatus::Delisted(Ground::MistakenIdentity));
}

#[test]
fn an_entry_is_withheld_that_was_merged_into_a_new_one_by_other_voters() {
    let (agreed, [merged, other]) = agreed();
    let (mut now, fr) = (agreed.clone(), member("FR"));
    now.list(fr);
    now.decide(fr, Motion::Suspend { target: member("AU") });
    let new = now.list(fr);
    now.decide(fr, Motion::Merge { entry: merged.clone(), into: new.clone() });
    annul(&mut now, &new);
    let file = export(&now, &agreed, Depth::Public);
    assert_eq!(events(&file), ["suspended", "listed", "merged", "delisted"]);
    let list = verify(&now, &file).unwrap().list;
    assert_eq!(list.withheld().collect::<Vec<_>>(), [&merged]);
    assert_eq!(list.entries().map(|entry| &entry.id).collect::<Vec<_>>(), [&merged, &other]);
}

#[test]
fn a_text_is_withheld_only_if_a_majority_has_cosigned_its_annulment() {
    let (agreed, [mistaken, _]) = agreed();
    let mut now = agreed.clone();
    annul(&mut now, &mistaken);
    let (origin, voters) = (now.federation.genesis.public_log_origin(), now.federation.voters());
    let with = |edit: &dyn Fn(&mut ExportedAnnulments)| {
        let mut file = export(&now, &agreed, Depth::Public);
        edit(file.annulments.as_mut().unwrap());
        verify(&now, &file).map(drop).map_err(|error| error.to_string())
    };
    let by = |count: usize| now.note(origin.clone(), now.state.public_log(), &voters[..count]);
    assert_eq!(with(&|later| later.checkpoint = by(3)), Ok(()));
    assert!(
        with(&|later| later.checkpoint = by(2))
            .unwrap_err()
            .contains("2 of the members countersigned their checkpoint, 3")
    );

    // The commands are validly signed, but the nodes have cosigned another log.
    let mut real = agreed.clone();
    real.list(member("FR"));
    let cosigned = real.note(origin.clone(), real.state.public_log(), &voters);
    assert!(with(&|later| later.checkpoint.clone_from(&cosigned)).unwrap_err().contains("later public log"));
    let listing = Publication::leaf_hash(real.state.publication(2).unwrap());
    let in_that_log =
        |later: &mut ExportedAnnulments| (later.checkpoint, later.leaf_hashes) = (cosigned.clone(), vec![listing]);
    assert!(with(&in_that_log).unwrap_err().contains("not in the log that the members countersigned"));
}

/// All nodes cosign each of these forgeries.
#[test]
fn a_text_is_withheld_only_with_the_commands_that_annul_it() {
    let (agreed, [mistaken, other]) = agreed();
    let mut now = agreed.clone();
    annul(&mut now, &mistaken);
    let (good, whole) = (export(&now, &agreed, Depth::Public), export(&agreed, &agreed, Depth::Public));
    let refused = |edit: &dyn Fn(&mut ListExport)| {
        let mut file = good.clone();
        edit(&mut file);
        verify(&now, &file).unwrap_err().to_string()
    };
    assert!(refused(&|file| file.annulments = None).contains("its text is missing"));
    assert!(refused(&|file| file.publications[1].text = None).contains("its text is missing"));
    assert!(refused(&|file| file.publications.clone_from(&whole.publications)).contains("its text is there"));

    let instead = |publication: ExportedPublication| {
        let leaves = good.publications.iter().chain([&publication]);
        let leaves: Vec<_> = leaves.map(|one| Publication::leaf_hash(one.leaf.as_bytes())).collect();
        let (origin, root) = (now.federation.genesis.public_log_origin(), merkle::root_of(leaves.clone()));
        let checkpoint = now.federation.cosigned(Checkpoint { origin, size: 3, root }, &now.federation.voters());
        let annulments =
            ExportedAnnulments { checkpoint, leaf_hashes: vec![leaves[2]], publications: vec![publication] };
        refused(&|file| file.annulments = Some(annulments.clone()))
    };
    let annulment = good.annulments.clone().unwrap().publications.remove(0);
    let text = Some(ExportedText::from(&statement_text(1)));
    assert!(instead(ExportedPublication { text, ..annulment.clone() }).contains("it has a text"));
    let leaf = annulment.leaf.replace(&mistaken.to_string(), &other.to_string());
    assert!(instead(ExportedPublication { leaf, ..annulment }).contains("it was tabled to"));
    let last = |mut file: ListExport| ExportedPublication { text: None, ..file.publications.pop().unwrap() };
    assert!(instead(last(now.export_with_fewer_consents(1, &[]))).contains("1 consents, 3 are needed"));

    let mut delisted = agreed.clone();
    delisted.decide(member("DE"), Motion::Delist { entry: mistaken, ground: Ground::Death });
    assert!(instead(last(delisted.export(Depth::Public, &[]))).contains("annul no entry"));
}

#[test]
fn an_invitation_has_the_commands_after_the_agreed_position() {
    let (agreed, [mistaken, _]) = agreed();
    let mut now = agreed.clone();
    annul(&mut now, &mistaken);
    now.decide(member("FR"), Motion::Suspend { target: member("AU") });
    let genesis = &now.federation.genesis;
    let never_agreed = now.export_agreed_at(&History::new(now.federation.clone()), Depth::Members, &[]);
    assert!(matches!(verify(&now, &never_agreed), Err(UnprovenExport::Checkpoint(_))), "it proves no list");
    for (mut file, agreed_commands) in
        [(export(&now, &agreed, Depth::Members), agreed.accepted.len()), (never_agreed, 0)]
    {
        // Nobody has cosigned the suspension, so a newcomer must compare it.
        assert!(matches!(ListExport::replay(&file.to_bytes(), genesis), Err(UnprovenExport::TooFewKnown(_))));
        let replayed =
            ListExport::replay_from(&mut file.to_bytes().as_slice(), genesis, &KnownVoterRule::OWN_NODE, &in_memory)
                .unwrap();
        assert_eq!(
            (Snapshot::from(&replayed.state), replayed.agreed_commands),
            (now.snapshot(), agreed_commands as u64)
        );
        // Votes without their tabling.
        file.commands.as_mut().unwrap().later.remove(0);
        let error = ListExport::replay(&file.to_bytes(), genesis).unwrap_err();
        assert!(matches!(error, UnprovenExport::Command { leaf, .. } if leaf == agreed_commands as u64), "{error}");
    }
    let too_few = now.export_agreed_at(&agreed, Depth::Members, &now.federation.voters()[..3]);
    assert!(matches!(ListExport::replay(&too_few.to_bytes(), genesis), Err(UnprovenExport::NotAgreed { .. })));
}
