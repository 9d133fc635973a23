use super::*;
use crate::list::Motion;
use crate::members::roster::{MemberStatus, roster_leaves};
use crate::signatures::dsse::PublicKey;
use crate::testing::{Depth, Federation, History, MemberKeys, Say, member, members, roster_member};

/// What a member's node sends.
struct Offer {
    roster: Vec<u8>,
    note: String,
    publications: Vec<ExportedPublication>,
}

impl Offer {
    fn of(history: &History, cosigners: &[MemberId]) -> Self {
        let genesis = &history.federation.genesis;
        let roster = KeptRoster::for_recipients(&history.state).to_bytes(genesis.federation());
        let checkpoint = roster_checkpoint(genesis, history.state.roster().version(), &roster);
        let all = history.export(Depth::Public, cosigners).publications;
        let publications =
            roster_leaves(&history.state).into_iter().map(|leaf| all[usize::try_from(leaf).unwrap()].clone());
        Self { roster, note: history.federation.cosigned(checkpoint, cosigners), publications: publications.collect() }
    }

    fn prove(&self, known: &History) -> Result<KeptRoster, UnprovenRoster> {
        let in_force = Arc::new(KeptRoster::for_recipients(&known.state));
        let proof = RosterProof::new(&known.federation.genesis, in_force, &self.roster, self.note.as_bytes())?;
        self.publications.iter().try_fold(proof, RosterProof::follow)?.finish()
    }
}

fn rotate_node_key(history: &mut History, member: MemberId, n: usize) {
    let key = MemberKeys::of(n).node;
    let command = Say::Rotate(None, Some(PublicKey(key.verifying_key())));
    let id = crate::testing::command_id(history.serial());
    let command = command.command(history.federation.genesis.federation(), id, member);
    let mut envelope = command.sign(&history.federation.keys(member).decision);
    envelope.add_signature(&key);
    history.accept(&crate::list::Submission { envelope: envelope.to_bytes(), public_text: None });
    history.federation.keys.get_mut(&member).unwrap().node = key;
}

fn admit(history: &mut History, n: usize, newcomer: MemberId) {
    history.federation.keys.insert(newcomer, MemberKeys::of(n));
    history.decide(member("FR"), Motion::Admit { member: Box::new(roster_member(n, newcomer)) });
}

#[test]
fn a_roster_is_proven_after_every_known_voter_has_changed_its_key() {
    let (known, all) = (History::new(Federation::new(4)), members(5));
    let mut history = known.clone();
    let entry = history.list(all[0]);
    history.say(all[1], Say::Review(entry));
    for (n, member) in all[..4].iter().enumerate() {
        rotate_node_key(&mut history, *member, 50 + n);
    }
    admit(&mut history, 4, all[4]);
    history.decide(all[0], Motion::Suspend { target: all[1] });
    let offer = Offer::of(&history, &[all[0], all[2], all[4]]);
    assert_eq!(offer.publications.len(), 6, "none about entries");
    let proven = offer.prove(&known).unwrap();
    assert_eq!(proven.roster().voters(), history.state.roster().voters());
    assert_eq!(proven.roster().get(all[1]).unwrap().status, MemberStatus::Suspended);
    assert_eq!(proven.to_bytes(known.federation.genesis.federation()), offer.roster);

    // Neither half of the voters nor a suspended member is enough.
    let by_half = Offer::of(&history, &[all[0], all[1], all[2]]).prove(&known).unwrap_err();
    assert_eq!(by_half, UnprovenRoster::TooFewCosigners { found: 2, needed: 3 });
}

#[test]
fn the_roster_for_recipients_changes_only_with_its_version() {
    let (mut history, all) = (History::new(Federation::new(3)), members(3));
    history.decide(all[0], Motion::Suspend { target: all[2] });
    let before = Offer::of(&history, &all[..2]).roster;
    history.decide(all[0], Motion::List { proposal: crate::testing::proposal_id(all[0], 1) });
    assert_eq!(Offer::of(&history, &all[..2]).roster, before);
}

#[test]
fn an_edited_or_incomplete_offer_is_refused() {
    let (known, all) = (History::new(Federation::new(3)), members(3));
    let mut history = known.clone();
    history.decide(all[0], Motion::Suspend { target: all[2] });
    let refusal = |edit: &dyn Fn(&mut Offer)| {
        let mut offer = Offer::of(&history, &all[..2]);
        edit(&mut offer);
        offer.prove(&known).unwrap_err()
    };
    let other_port = |offer: &mut Offer| {
        offer.roster = String::from_utf8_lossy(&offer.roster).replace(":7443", ":7444").into_bytes()
    };
    assert_eq!(refusal(&other_port), UnprovenRoster::OtherDigest);
    assert_eq!(refusal(&|offer| offer.publications.clear()), UnprovenRoster::OtherPublications);
    assert_eq!(
        refusal(&|offer| offer.publications.push(offer.publications[0].clone())),
        UnprovenRoster::OtherPublications
    );
    assert!(matches!(
        refusal(&|offer| drop(offer.publications[0].evidence.pop())),
        UnprovenRoster::Publication { number: 0, .. }
    ));
    assert!(matches!(refusal(&|offer| offer.roster.truncate(100)), UnprovenRoster::Roster(_)));
}

#[test]
fn a_recipient_never_goes_back_or_over_to_another_history() {
    let (mut known, all) = (History::new(Federation::new(4)), members(4));
    let mut other = known.clone();
    known.decide(all[0], Motion::Suspend { target: all[3] });
    let older = Offer::of(&known, &all);
    known.decide(all[0], Motion::Readmit { target: all[3] });
    assert_eq!(older.prove(&known).unwrap_err(), UnprovenRoster::NotNewer { found: 1, known: 2 });
    other.decide(all[0], Motion::Suspend { target: all[2] });
    other.decide(all[0], Motion::Readmit { target: all[2] });
    other.decide(all[0], Motion::Suspend { target: all[2] });
    assert_eq!(Offer::of(&other, &all).prove(&known).unwrap_err(), UnprovenRoster::OtherHistory);
}

#[test]
fn after_a_ballot_of_an_old_electorate_most_known_voters_must_cosign() {
    let (mut history, all) = (History::new(Federation::new(2)), members(7));
    let newcomer = member("OPCW");
    history.federation.keys.insert(newcomer, MemberKeys::of(20));
    let of_founders = history.motion(all[0], Motion::Admit { member: Box::new(roster_member(20, newcomer)) });
    for (n, member) in all.iter().enumerate().skip(2) {
        admit(&mut history, n, *member);
    }
    let known = history.clone();
    history.say_yes(of_founders);
    history.decide(all[0], Motion::Suspend { target: all[6] });
    let with_newcomer = Offer::of(&history, &[all[0], all[1], all[2], newcomer]).prove(&known).unwrap_err();
    assert_eq!(with_newcomer, UnprovenRoster::TooFewKnownCosigners { found: 3, needed: 4 });
    Offer::of(&history, &all[..4]).prove(&known).unwrap();
}
