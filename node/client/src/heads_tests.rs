use std::collections::HashMap;

use comity_core::audit::access::log_origin;
use comity_core::testing::{AccessLogOf, Federation, MemberKeys, member, roster_member};
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use super::*;

/// The number of keys that are not in the genesis.
const NEW_KEYS: usize = 99;

fn genesis_trust() -> Trust {
    let federation = Federation::new(3);
    Trust { federation: federation.genesis.federation(), roster: LogRoster::of_genesis(&federation.genesis) }
}

fn note(owner: &str, size: u64, cosigners: &[&str]) -> SignedCheckpoint {
    let cosigners: Vec<MemberId> = cosigners.iter().map(|code| member(code)).collect();
    AccessLogOf::sample(member(owner), member("CA"), size).head(&Federation::new(3), size, &cosigners)
}

fn with_new_key(note: SignedCheckpoint) -> SignedCheckpoint {
    let mut note = SignedCheckpoint::unsigned(note.checkpoint);
    note.sign(&MemberKeys::of(NEW_KEYS).node);
    note
}

/// FR's log of 20 leaves, of which these members cosigned 10.
fn cosigned_by(cosigners: &[&str]) -> Heads {
    Heads { head: note("FR", 20, &[]), witnessed: Some(note("FR", 10, cosigners)) }
}

#[test]
fn the_list_is_needed_if_the_genesis_does_not_verify_every_checkpoint() {
    let roster = genesis_trust().roster;
    let good = cosigned_by(&["DE", "CA"]);
    assert!(!good.needs_list(&roster, &[note("FR", 5, &[])], false));
    assert!(good.needs_list(&roster, &[with_new_key(note("FR", 5, &[]))], false));
    assert!(Heads { head: with_new_key(note("FR", 20, &[])), ..good }.needs_list(&roster, &[], true));
    // The missing cosignature may be by a key that only the list has.
    assert!(cosigned_by(&["DE"]).needs_list(&roster, &[], true));
    let uncosigned = Heads { head: note("FR", 20, &[]), witnessed: None };
    assert!(uncosigned.needs_list(&roster, &[], false));
    assert!(!uncosigned.needs_list(&roster, &[], true));
}

#[test]
fn the_list_is_needed_for_a_restored_log() {
    let origin = log_origin(&roster_member(0, member("FR")).trust_domain, 2);
    let mut head = SignedCheckpoint::unsigned(Checkpoint { origin, ..note("FR", 20, &[]).checkpoint });
    head.sign(&Federation::new(3).keys(member("FR")).node);
    let roster = genesis_trust().roster;
    assert_eq!(roster.attest(&head).unwrap().incarnation, 2);
    assert!(Heads { head, ..cosigned_by(&["DE", "CA"]) }.needs_list(&roster, &[], true));
}

#[test]
fn the_genesis_replaces_the_list_only_if_nothing_is_agreed() {
    let refused = |reason: &str| {
        let mut details = ErrorDetails::new();
        details.set_error_info(reason, "comity", HashMap::<String, String>::new());
        NoList::Call(Status::with_error_details(Code::FailedPrecondition, "refused", details).into())
    };
    assert!(is_nothing_agreed(&refused("NOTHING_AGREED")));
    for error in
        [refused("NO_QUORUM"), NoList::Call(Status::unavailable("").into()), NoList::TooLarge, NoList::TimedOut]
    {
        assert!(!is_nothing_agreed(&error), "{error}");
    }
}

#[test]
fn the_head_must_be_signed_with_the_present_key_of_this_node() {
    let (fr, mut trust) = (member("FR"), genesis_trust());
    let of_another = Heads { head: note("DE", 20, &[]), witnessed: None };
    assert_eq!(of_another.verify_with(trust.clone(), fr, true).unwrap_err(), WrongSignatures::NotPresentKey(fr));

    trust.roster.put_newer(&roster_member(NEW_KEYS, fr));
    let old = cosigned_by(&["DE", "CA"]);
    assert_eq!(old.clone().verify_with(trust.clone(), fr, true).unwrap_err(), WrongSignatures::NotPresentKey(fr));
    // The cosigned checkpoint may be signed with an earlier key.
    let new = Heads { head: with_new_key(note("FR", 20, &[])), ..old };
    assert!(new.verify_with(trust, fr, false).unwrap().cosigned.is_confirmed);
}

#[test]
fn too_few_cosignatures_are_refused_unless_accepted_and_never_confirm() {
    let verify = |heads: Heads, accepts: bool| heads.verify_with(genesis_trust(), member("FR"), accepts);
    let cosigned = verify(cosigned_by(&["DE", "CA"]), false).unwrap().cosigned;
    assert_eq!((cosigned.checkpoint.size, cosigned.is_confirmed), (10, true));
    for few in [cosigned_by(&["DE"]), Heads { head: note("FR", 20, &[]), witnessed: None }] {
        let refused = verify(few.clone(), false);
        assert!(matches!(refused, Err(WrongSignatures::TooFewCosigners(_))), "{refused:?}");
        assert!(!verify(few, true).unwrap().cosigned.is_confirmed);
    }
}

#[test]
fn a_log_must_not_be_shorter_than_what_was_cosigned() {
    let heads = Heads { head: note("FR", 5, &[]), ..cosigned_by(&["DE", "CA"]) };
    let begun = heads.verify_with(genesis_trust(), member("FR"), false).unwrap().begin_proof(Vec::new());
    assert!(matches!(begun, Err(Tampering::RolledBack { had: 10, has: 5, .. })), "{begun:?}");
}
