use super::in_force::{PinsInForce, PinsVersion};
use super::*;
use crate::Timestamp;
use crate::audit::access::AccessRecord;
use crate::messages::rpc::{Listener, RPCS};

fn key(n: u8) -> Hex32 {
    Hex32([n; 32])
}

fn id(role_and_name: &str) -> SpiffeId {
    format!("spiffe://fr.example/{role_and_name}").parse().unwrap()
}

fn day(n: i64) -> Timestamp {
    Timestamp::from_micros(n * 86_400_000_000).unwrap()
}

fn enforced(all: &[(&str, u8)]) -> Pins {
    let mut pins = Pins { enforced: true, ..Pins::default() };
    for (who, n) in all {
        let who = id(who);
        pins.keys.entry(who.name().to_owned()).or_default().entry(who.role()).or_default().insert(key(*n));
    }
    pins
}

fn then(last: Option<&PinsInForce>, pins: Pins, on: i64) -> PinsInForce {
    PinsInForce::approved(last, PinsVersion::after(last.map(|it| &it.applied), pins, None, day(on)), day(on))
}

#[test]
fn a_key_is_admitted_only_under_its_name_and_role() {
    let pins = enforced(&[("approver/a", 1), ("operator/b", 2)]);
    assert_eq!(pins.admits(&id("approver/a"), key(1)), Ok(()));
    for (who, n) in [("approver/a", 2), ("operator/a", 1), ("approver/b", 1), ("operator/c", 3)] {
        assert_eq!(pins.admits(&id(who), key(n)), Err(NotAdmitted::NotPinned), "{who}");
        assert_eq!(Pins { enforced: false, ..pins.clone() }.admits(&id(who), key(n)), Ok(()));
    }
}

#[test]
fn only_revocation_and_status_are_exempt_and_a_job_only_imports() {
    let open = |pins: &Pins, n| {
        let of_people = RPCS.iter().filter(|rpc| rpc.listener == Listener::Operator);
        let admitted = of_people.filter(|rpc| pins.admits_call(&id("operator/job"), key(n), rpc).is_ok());
        Vec::from_iter(admitted.filter_map(|rpc| rpc.name.split('/').nth(1)))
    };
    let exempt = ["SubmitRevocationList", "GetRevocationList", "GetRevocationStatus", "GetNodeStatus"];
    let imports = [&["ImportList", "ListSnapshots"][..], &exempt].concat();
    let pins = Pins { imports_only: ["job".to_owned()].into(), ..enforced(&[("operator/job", 1)]) };
    assert_eq!((open(&pins, 2), open(&pins, 1)), (exempt.to_vec(), imports.clone()));
    assert_eq!(open(&Pins { enforced: false, ..pins }, 2), imports);
}

#[test]
fn one_key_is_one_person() {
    let read = |pins: Pins| Pins::from_json(&crate::values::canonical::to_vec(&pins)).map_err(|it| it.to_string());
    read(enforced(&[("approver/a", 1), ("operator/a", 1)])).unwrap();
    assert!(read(enforced(&[("approver/a", 1), ("operator/b", 1)])).unwrap_err().contains("keys.b.operator"));
    assert!(read(enforced(&[("node/a", 1)])).unwrap_err().contains("keys.a.node"));
    let misspelt = Pins { imports_only: ["Import Job".to_owned()].into(), ..Pins::default() };
    assert!(read(misspelt).unwrap_err().contains("imports_only.Import Job"));
}

#[test]
fn an_approver_gains_only_the_key_and_role_of_their_call() {
    let before = enforced(&[("operator/a", 2)]);
    for (after, gains) in [
        (&[("approver/a", 1), ("operator/a", 2), ("operator/b", 3)][..], false),
        (&[], false),
        (&[("approver/a", 1), ("approver/a", 3)], true),
        (&[("policy/a", 1)], true),
        (&[("operator/b", 2)], true),
        (&[("operator/b", 1)], true),
    ] {
        assert_eq!(enforced(after).gives_more_to(&id("approver/a"), key(1), &before), gains, "{after:?}");
    }
    let off = Pins { enforced: false, ..before.clone() };
    assert!(before.gives_more_to(&id("approver/a"), key(1), &off), "nobody vouches for a key from while it was off");
}

#[test]
fn a_request_counts_only_if_every_key_that_could_have_made_it_is_still_pinned() {
    let both = enforced(&[("operator/a", 1), ("operator/b", 2), ("operator/b", 3)]);
    let off = then(None, Pins { enforced: false, ..both.clone() }, 1);
    assert!(off.vouches_for(&id("operator/anybody"), day(0)));
    let on = then(Some(&off), both, 3);
    let changed = then(Some(&on), enforced(&[("operator/a", 1), ("operator/a", 4), ("operator/b", 2)]), 5);
    for (who, on, counts) in [("a", 2, false), ("a", 4, true), ("b", 4, false), ("b", 6, true), ("c", 6, false)] {
        assert_eq!(changed.vouches_for(&id(&format!("operator/{who}")), day(on)), counts, "{who} {on}");
    }
}

#[test]
fn no_later_change_lets_a_new_key_end_the_warning_early() {
    let on = then(None, enforced(&[("auditor/a", 1), ("admin/b", 2)]), 1);
    let by_root = |last: &PinsInForce, pins| {
        PinsInForce::from_file(Some(last), PinsVersion::after(Some(&last.applied), pins, None, day(0)), day(2))
    };
    let off = by_root(&on, Pins::default());
    assert!(off.applied.at > on.applied.at, "also with a clock that was put back");
    let forged = enforced(&[("auditor/a", 3)]);
    let later = by_root(&then(Some(&off), forged.clone(), 2), forged).unconfirmed.unwrap();
    assert!(later.is_off);
    assert_eq!([1, 2, 3].map(|n| later.confirmable_from(key(n))), [None, Some(day(16)), Some(day(16))]);
}

#[test]
fn the_largest_change_fits_into_a_leaf() {
    let full = |letter: &str| {
        let row = |n: usize| {
            let name = format!("{n:03}{}", letter.repeat(60));
            let key = Hex32(crate::sha256(name.as_bytes()));
            (name, BTreeMap::from([(Role::Approver, BTreeSet::from([key]))]))
        };
        Pins { keys: (0..Pins::MAX_ITEMS).map(row).collect(), ..Pins::default() }
    };
    full("a").check().unwrap();
    let touched = full("a").changes(&full("b"));
    assert_eq!(touched.len(), 2 * Pins::MAX_ITEMS + 1);
    let leaf = AccessRecord { touched, ..AccessRecord::new(day(1), "this node", PINS_APPLIED) };
    assert!(crate::values::canonical::to_vec(&leaf).len() < 256 * 1024);
}

#[test]
fn a_system_changes_nothing_but_drafts_and_signs_nothing_for_outsiders() {
    let pins = Pins::from_json(br#"{"enforced":false,"read_only":["mirror"],"drafts_only":["cases"]}"#).unwrap();
    let calls = |who: &str, is_admitted: bool, is_change: bool| {
        let rows = RPCS.iter().filter(|rpc| rpc.is_repeatable == is_change);
        let rows = rows.filter(|rpc| pins.admits_call(&id(who), key(1), rpc).is_ok() == is_admitted);
        Vec::from_iter(rows.filter_map(|rpc| rpc.name.split('/').nth(1)))
    };
    assert_eq!(calls("approver/mirror", true, true), ["SubmitRevocationList"]);
    assert_eq!(
        calls("operator/cases", true, true),
        ["CreateRecord", "UpdateRecord", "SaveDrafts", "SubmitRevocationList"]
    );
    for who in ["operator/mirror", "operator/cases"] {
        assert_eq!(calls(who, false, false), ["ExportDossier", "Invite"]);
    }
    let views = Vec::from_iter(Pins::default().changes(&pins).into_iter().filter_map(|touched| touched.view));
    assert_eq!(views, ["not_read_only", "not_drafts_only"]);
}

#[test]
fn a_name_has_one_restriction_and_unused_ones_are_left_out() {
    let refused = Pins::from_json(br#"{"enforced":false,"read_only":["a"],"drafts_only":["a"]}"#).unwrap_err();
    assert!(refused.to_string().contains("drafts_only.a: is in read_only, too"), "{refused}");
    assert_eq!(
        crate::values::canonical::to_vec(&Pins::default()),
        br#"{"enforced":false,"keys":{},"imports_only":[]}"#
    );
}
