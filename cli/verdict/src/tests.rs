//! Every state of a list and of a dossier, with its exit code, its colour and its heading.

use comity_core::Timestamp;
use comity_core::list::Ground;
use comity_core::list::export::PublishedStatus;

use crate::list_standing::{ListDoubt, ListStanding, MaxAge};
use crate::standing::{Doubt, EntryChangeKind, Findings};
use crate::tone::Tone;

const OLD: ListDoubt = ListDoubt::Old { max_age_days: MaxAge(7) };

#[test]
fn each_state_of_a_list_has_one_exit_code_colour_and_heading() {
    let unconfirmed = |why: &str| (11, Tone::Caution, format!("NOT CONFIRMED: this is a list of P, but {why}"));
    for (doubts, is_older, expected) in [
        (vec![], false, (0, Tone::Good, "PROVEN: the list of P".to_owned())),
        (vec![], true, (0, Tone::Good, "PROVEN: an earlier list of P".to_owned())),
        (vec![OLD], false, unconfirmed("the list is over 7 days old")),
        (vec![OLD, ListDoubt::UnprovenPages], true, unconfirmed("the list is over 7 days old")),
        (vec![ListDoubt::Future], false, unconfirmed("the list is dated in this computer's future")),
        (vec![ListDoubt::UnprovenPages], false, unconfirmed("this version cannot prove the pages of its site")),
        (
            vec![ListDoubt::UnmetStart],
            false,
            unconfirmed("too few voters of your trusted checkpoint have countersigned the list"),
        ),
        (
            vec![ListDoubt::ContradictedStart],
            false,
            unconfirmed("your trusted checkpoint contradicts what this machine has verified"),
        ),
    ] {
        let standing = ListStanding { doubts, is_older };
        assert_eq!((standing.tone().exit_code(), standing.tone(), standing.heading_of("P")), expected);
    }
    // A refusal has this colour.
    assert_eq!(Tone::Bad.exit_code(), 8);
}

#[test]
fn each_state_of_a_dossier_has_one_exit_code_colour_and_heading() {
    let today = Ok(Timestamp::MAX);
    let listed = PublishedStatus::Listed;
    let annulled = PublishedStatus::Delisted(Ground::CourtAnnulment);
    let changed = |what: &str| (9, Tone::Changed, format!("CHANGED: {what} has changed since this genuine dossier"));
    let off = |how: &str| (9, Tone::OffTheList, format!("OFF THE LIST: the entry was {how}"));
    let unconfirmed = |why: &str| (11, Tone::Caution, format!("NOT CONFIRMED: the dossier is signed, but {why}"));
    let no_later = "no later list has been countersigned yet, or you gave an earlier one";
    for (confirmed, status, change, expected) in [
        (today, &listed, None, (0, Tone::Good, "PROVEN: genuine, and unchanged as of today".to_owned())),
        (today, &listed, Some(EntryChangeKind::Entry), changed("the entry")),
        (today, &listed, Some(EntryChangeKind::Network), changed("the entry's network")),
        (today, &listed, Some(EntryChangeKind::Sender), changed("the sender's address")),
        (today, &annulled, Some(EntryChangeKind::Entry), off("ANNULLED by a court")),
        (Err(Doubt::NoList), &annulled, None, off("ANNULLED by a court")),
        (today, &PublishedStatus::Withheld, None, off("ANNULLED, on a ground that this list does not have yet")),
        (
            today,
            &PublishedStatus::Delisted(Ground::Death),
            None,
            off("DELISTED: its subject has died, or was dissolved"),
        ),
        (Err(Doubt::NoList), &listed, None, unconfirmed("today's list is missing")),
        (Err(Doubt::NoLaterList), &listed, None, unconfirmed(no_later)),
        (Err(Doubt::List(OLD)), &listed, Some(EntryChangeKind::Entry), unconfirmed("the list is over 7 days old")),
        (Err(Doubt::ReplacedKey), &listed, None, unconfirmed("the key that signed it was replaced")),
    ] {
        let findings = Findings { confirmed, status: status.clone(), changed: change };
        let tone = findings.tone();
        assert_eq!((tone.exit_code(), tone, findings.heading(|_| "today".to_owned())), expected);
    }
}

#[test]
fn a_finding_that_the_heading_leaves_out_is_named_below_it() {
    let beside = |confirmed, status, changed| Findings { confirmed, status, changed }.beside_heading();
    let annulled = PublishedStatus::Delisted(Ground::CourtAnnulment);
    let doubt = beside(Err(Doubt::ReplacedKey), annulled.clone(), None);
    assert_eq!(doubt.as_deref(), Some("the dossier is NOT CONFIRMED: the key that signed it was replaced"));
    let change = beside(Err(Doubt::List(OLD)), PublishedStatus::Listed, Some(EntryChangeKind::Entry));
    assert_eq!(change.as_deref(), Some("the entry has CHANGED since"));
    assert_eq!(beside(Ok(Timestamp::MAX), annulled, Some(EntryChangeKind::Entry)), None);
}
