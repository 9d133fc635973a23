use super::*;
use crate::testing::member;
use crate::{RecordId, RecordKind, Timestamp, VersionId};

const VERSION: VersionId = VersionId::new([1; 16]);
const FACTS: StoreFacts = StoreFacts { version: VERSION, is_withdrawn: false, is_replaced: false, newest_approval: 5 };

fn day(day: i64) -> Timestamp {
    Timestamp::from_micros(day * 86_400_000_000).unwrap()
}

fn grant() -> RecordId {
    RecordId::new(member("FR"), RecordKind::Grant, [1; 10])
}

fn until(end: i64) -> StoredShare {
    StoredShare { until: Some(day(end)), onward: None }
}

fn granted() -> StoredShare {
    StoredShare { until: None, onward: Some(Onward { grant: grant(), purpose: "a trial".to_owned() }) }
}

/// A share on day 1.
fn share(terms: StoredShare) -> ShareEvent {
    ShareEvent::Share { terms, at: day(1), approval: None, after_annulment: None, last_line: None }
}

fn take_back() -> ShareEvent {
    ShareEvent::TakeBack { at: day(2), is_blind: false }
}

fn renewed(end: i64, is_late: bool) -> ShareEvent {
    ShareEvent::Line { line: ShareLine::Renewed { grant: None, until: Some(day(end)) }, at: day(4), is_late }
}

/// A report on day 5 of a copy without a purpose, which the share would only shorten.
fn report(sent: i64, end: Option<i64>) -> ShareEvent {
    let copy = ProvenCopy { version: VERSION, until: end.map(day), purpose: None, sent_at: day(sent) };
    ShareEvent::ReportedStoredVersion { copy, at: day(5), is_as_shared: true, is_ended_by_policy: false }
}

fn after(events: &[ShareEvent]) -> Transition {
    let start = Transition { row: ShareRow::default(), is_queued: false, line: None };
    events.iter().fold(start, |before, event| next(before.row, event, FACTS).unwrap())
}

fn is_extension(row: &ShareRow) -> bool {
    row.reported.as_ref().is_some_and(|report| report.copy.extends_share)
}

#[test]
fn only_a_taking_back_and_the_share_after_it_are_written_to_the_file_of_erasures() {
    assert_eq!(after(&[share(until(10))]).line, None);
    assert_eq!(after(&[share(until(10)), take_back()]).line, Some(ShareLine::Ended));
    let again = after(&[take_back(), share(granted())]);
    assert_eq!(again.line, Some(ShareLine::Renewed { grant: Some(grant()), until: None }));
    assert_eq!(after(&[ShareEvent::Line { line: ShareLine::Ended, at: day(2), is_late: false }]).line, None);
}

#[test]
fn an_approval_undoes_no_decision_that_came_after_its_request() {
    let refusal = |before: &[ShareEvent], approval| {
        let event = ShareEvent::Share {
            terms: until(10),
            at: day(3),
            approval: Some(approval),
            after_annulment: None,
            last_line: None,
        };
        next(after(before).row, &event, FACTS).err()
    };
    assert_eq!(refusal(&[take_back()], 5), Some(LaterDecision::TakenBack));
    assert_eq!(refusal(&[take_back()], 6), None);
    assert_eq!(refusal(&[share(until(9))], 5), Some(LaterDecision::OtherTerms));
    assert_eq!(refusal(&[share(until(10))], 5), None);
}

#[test]
fn every_end_of_a_grant_keeps_its_terms_without_its_purpose() {
    for end in [
        take_back(),
        renewed(10, false),
        ShareEvent::Revised { keeps_this_share: false, keeps_any_share: true },
        ShareEvent::VersionReplaced,
        ShareEvent::WithdrawnAfterBackup { at: day(2) },
        ShareEvent::GrantErased { grant: grant(), at: day(2) },
    ] {
        let ended = after(&[share(granted()), end.clone()]);
        assert_eq!(ended.row.share(), None, "{end:?}");
        assert_eq!(ended.row.last_grant(), Some(grant()), "{end:?}");
        assert!(ended.is_queued, "{end:?}");
    }
}

#[test]
fn the_erasure_of_another_grant_changes_nothing() {
    let erased = ShareEvent::GrantErased { grant: grant(), at: day(2) };
    assert_eq!(after(&[share(until(10)), erased]).row, after(&[share(until(10))]).row);
}

#[test]
fn an_erasure_leaves_only_a_taking_back() {
    let capped = ShareEvent::Capped(ShareCap { most: None, number: 1 });
    let everything = [share(until(10)), capped, ShareEvent::Restored { at: day(4) }, report(3, Some(90))];
    assert_eq!(after(&[&everything[..], &[ShareEvent::Erased]].concat()).row, ShareRow::default());
    let taken_back = after(&[share(granted()), take_back(), ShareEvent::Erased]).row;
    assert_eq!(taken_back, after(&[take_back()]).row);
}

#[test]
fn a_copy_shows_an_extension_only_if_it_was_sent_after_the_share_and_ends_later() {
    for (sent, end, is_extended) in [(3, Some(90), true), (3, None, true), (0, Some(90), false), (3, Some(10), false)] {
        let row = after(&[share(until(10)), ShareEvent::Restored { at: day(4) }, report(sent, end)]).row;
        assert_eq!(is_extension(&row), is_extended, "{sent} {end:?}");
        assert_eq!(row.is_paused, is_extended, "{sent} {end:?}");
        assert_eq!(row.share().unwrap().terms, until(10));
    }
}

#[test]
fn no_copy_extends_a_share_beyond_its_renewal_whether_the_line_or_the_report_comes_first() {
    for (renewed_until, is_extended) in [(90, true), (30, false), (7, false)] {
        let line_first = [share(until(10)), renewed(renewed_until, false), report(3, Some(90))];
        let report_first = [share(until(10)), report(3, Some(90)), renewed(renewed_until, true)];
        for events in [line_first, report_first] {
            let row = after(&events).row;
            assert_eq!(is_extension(&row), is_extended, "{events:?}");
            assert_eq!(row.share().unwrap().terms, until(renewed_until.min(10)));
        }
    }
}

#[test]
fn a_copy_counts_after_a_taking_back_only_if_it_was_sent_later() {
    let earlier = after(&[take_back(), report(1, None)]).row;
    assert_eq!(earlier, after(&[take_back()]).row);
    let later = after(&[take_back(), report(3, None)]).row;
    assert_eq!(later.decision, ShareDecision::None);
    assert!(later.reported.is_some());
}

#[test]
fn a_later_end_than_that_of_the_last_renewal_gets_a_line_of_its_own() {
    let last_line = Some(ShareLine::Renewed { grant: None, until: Some(day(20)) });
    let line_for = |terms| {
        let again = ShareEvent::Share { terms, at: day(3), approval: None, after_annulment: None, last_line };
        after(&[share(until(20)), again]).line
    };
    assert_eq!(line_for(until(90)), Some(ShareLine::Renewed { grant: None, until: Some(day(90)) }));
    assert_eq!(line_for(until(20)), None);
    assert_eq!(line_for(granted()), None);
}

#[test]
fn the_terms_of_an_extension_are_kept_for_whoever_shares_again() {
    let kept = after(&[share(until(10)), report(3, Some(90))]).row.kept.unwrap();
    assert_eq!((kept.until, kept.reported), (Some(day(90)), Some(day(5))));
}

#[test]
fn a_copy_by_an_erased_grant_is_no_lost_share_and_one_by_another_grant_is() {
    for (purpose, is_lost_share) in [("a trial", false), ("an inquiry", true)] {
        let copy = ProvenCopy { version: VERSION, until: None, purpose: Some(purpose.to_owned()), sent_at: day(3) };
        let report =
            ShareEvent::ReportedStoredVersion { copy, at: day(5), is_as_shared: false, is_ended_by_policy: false };
        let row = after(&[share(granted()), ShareEvent::GrantErased { grant: grant(), at: day(4) }, report]).row;
        assert_eq!(row.reported.is_some(), is_lost_share, "{purpose}");
    }
}
