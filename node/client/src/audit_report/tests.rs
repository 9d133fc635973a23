use comity_core::audit::access::review::{Review, SIGNED_OFF};
use comity_core::audit::access::{
    APPROVER_PREFIX, AccessRecord, AccessedResource, NOT_RELEASED, Outcome, RECORD_ERASED, TAKEN_BACK,
};
use comity_core::messages::rpc::RPCS;
use comity_core::values::canonical::Hex32;

use super::*;

fn day(n: i64) -> Timestamp {
    Timestamp::from_micros(n * 86_400_000_000).unwrap()
}

fn auditor() -> SpiffeId {
    "spiffe://fr.example/auditor/audit-1".parse().unwrap()
}

/// Leaf 3 signs off the first two leaves and the days up to the tenth.
fn previous() -> SignOff {
    let (root, report_sha256) = (Hex32([1; 32]), Hex32([2; 32]));
    let review = Review {
        since: None,
        until: day(10),
        origin: "o".to_owned(),
        size: 2,
        root,
        report_sha256,
        unread_archives: false,
    };
    SignOff { leaf: 3, who: auditor(), at: day(12), review }
}

fn read_on(n: i64) -> Option<AccessRecord> {
    Some(AccessRecord { who: Some(auditor()), ..AccessRecord::new(day(n), "x", "RecordService/GetRecord") })
}

fn signed(touched: Vec<AccessedResource>) -> Option<AccessRecord> {
    Some(AccessRecord { action: SIGNED_OFF.to_owned(), touched, ..read_on(12)? })
}

/// `None` stands for an archived leaf.
fn counted(since: Option<i64>, until: i64, log: &[Option<AccessRecord>]) -> FigureCounter {
    let options = ReportOptions {
        since: None,
        until: None,
        zone: TimeZone::UTC,
        rules: None,
        older: Vec::new(),
        archives: Vec::new(),
    };
    let period = Selection::after(Some(&previous()), since.map(day), day(until));
    let mut counting = FigureCounter::new(Selection { size: log.len() as u64, ..period }, &options, Some(previous()));
    for (number, record) in (0..).zip(log) {
        counting.take(number, record.as_ref().map(|record| AccessLeaf::new(record, [Hex32([0; 32]); 2])).as_ref());
    }
    counting
}

#[test]
fn the_next_period_has_what_was_logged_after_a_review_with_an_earlier_time() {
    let log = [read_on(5), read_on(11), read_on(4), signed(previous().review.touched()), read_on(30)];
    for (since, until, accesses, late) in [(None, 20, 2, 1), (Some(5), 20, 3, 1), (Some(12), 30, 1, 0), (None, 9, 2, 0)]
    {
        let counting = counted(since, until, &log);
        let all: u64 = counting.figures.rows().map(|(_, seen)| seen.times).sum();
        assert_eq!((all, counting.late, counting.fault.is_none()), (accesses, late, true), "{since:?} to {until}");
    }
}

#[test]
fn a_sign_off_that_the_log_does_not_have_is_a_fault() {
    let shorter = Review { until: day(9), ..previous().review };
    let begin = [read_on(1), read_on(2), read_on(3)];
    for end in [vec![], vec![read_on(12)], vec![signed(shorter.touched())]] {
        assert!(matches!(counted(None, 20, &[&begin[..], &end].concat()).fault, Some(LogFault::SignOff)));
    }
}

#[test]
fn an_archived_sign_off_hides_no_leaf_that_can_be_read() {
    let counting = counted(None, 20, &[None, None, None, None, read_on(4)]);
    assert_eq!((counting.late, counting.fault.is_none(), counting.unread_archives().is_some()), (1, true, true));
    let forged = SignOff { review: Review { size: 5, ..previous().review }, ..previous() };
    let options = ReportOptions {
        since: None,
        until: None,
        zone: TimeZone::UTC,
        rules: None,
        older: Vec::new(),
        archives: Vec::new(),
    };
    assert!(matches!(FigureCounter::new(counting.selection, &options, Some(forged)).fault, Some(LogFault::SignOff)));
}

#[test]
fn leaves_with_a_time_in_the_future_are_pointed_out() {
    assert_eq!(counted(None, 20, &[read_on(11), read_on(30), read_on(100_000)]).ahead, 1);
}

#[test]
fn archives_are_named_only_if_they_may_reach_into_the_period() {
    let unread = |since, log: &[_]| counted(since, 20, log).unread_archives().map(|it| (it.before_leaf, it.before));
    let log = [None, None, read_on(8), signed(previous().review.touched())];
    assert_eq!((unread(None, &log), unread(Some(8), &log)), (None, Some((2, Some(day(8))))));
    assert_eq!(unread(None, &[None, read_on(2), None, None, read_on(9)]), Some((4, Some(day(9)))));
}

#[test]
fn a_week_begins_on_monday_in_the_readers_zone() {
    let access =
        Access { leaf: 0, record: AccessRecord { at: "2026-12-27T23:30:00Z".parse().unwrap(), ..read_on(0).unwrap() } };
    for (hours, monday) in [(0, "2026-12-21"), (1, "2026-12-28")] {
        let zone = TimeZone::fixed(jiff::tz::offset(hours));
        assert_eq!(Figure::week(monday.parse().unwrap()).rows(&access, &zone).len(), 1);
    }
}

#[test]
fn each_leaf_is_in_one_row_and_an_own_recall_is_no_refusal() {
    let leaf = |action: &str, outcome, view: &str, because: &str| {
        let thing = AccessedResource {
            because: vec![because.to_owned()],
            ..AccessedResource::resource("FR-P-0000000000000001").by(view)
        };
        Some(AccessRecord { action: action.to_owned(), outcome, touched: vec![thing; 2], ..read_on(15)? })
    };
    let log = [
        leaf("RecordService/ExportDrafts", Outcome::Allowed, "read", ""),
        leaf("RecordService/ExportDrafts", Outcome::Failed, "read", ""),
        leaf("ApprovalService/DecideApproval", Outcome::Allowed, "erased", ""),
        leaf(NOT_RELEASED, Outcome::Denied, "", TAKEN_BACK),
        leaf(NOT_RELEASED, Outcome::Denied, "", "hard:above-ceiling"),
        leaf("an action of a later version", Outcome::Allowed, "", ""),
    ];
    let counting = counted(None, 20, &log);
    let rows = counting.leaves.iter().map(|(it, count)| format!("{}{} {}: {count}", it.subject, it.object, it.kind));
    let expected = [
        "allowed an action of a later version: 1",
        "allowed share ended: 1",
        "failed RecordService/ExportDrafts: 1",
        "exports : 2",
        "refusals : 1",
    ];
    assert_eq!(Vec::from_iter(rows), expected);
}

#[test]
fn every_export_and_every_erasure_is_counted_under_its_person() {
    let figures = |leaf: AccessRecord| {
        let mut found = Vec::new();
        Figure::each(&leaf, &TimeZone::UTC, |figure, _| found.push(figure));
        found.retain(|figure| figure.section == Section::Exports);
        Vec::from_iter(found.into_iter().map(|figure| (figure.subject, figure.kind)))
    };
    let read = AccessedResource::resource("FR-P-0000000000000001").by("read");
    let leaf = AccessRecord { touched: vec![read.clone()], ..read_on(15).unwrap() };
    let person = leaf.who.clone().unwrap().to_string();
    // Dossiers have a section of their own, and the agreed list is public.
    let elsewhere = ["DossierService/ExportDossier", "ListService/ExportList"];
    for rpc in RPCS.iter().filter(|rpc| rpc.name.contains("/Export") && !elsewhere.contains(&rpc.name)) {
        let counted = figures(AccessRecord { action: rpc.name.to_owned(), ..leaf.clone() });
        assert!(matches!(&counted[..], [(subject, _)] if *subject == person), "{}: {counted:?}", rpc.name);
    }
    let other = AccessedResource::resource("FR-P-0000000000000002").by("read");
    let touched = vec![read.clone(), read.clone(), other];
    let copy = AccessRecord { action: "PersonalDataService/ExportRecord".to_owned(), touched, ..leaf.clone() };
    assert_eq!(figures(copy), vec![(person.clone(), "records_copied".to_owned()); 2]);
    let erased = AccessedResource { because: vec![format!("{APPROVER_PREFIX}{person}")], ..read.by("erased") };
    let by_the_node = AccessRecord { action: RECORD_ERASED.to_owned(), who: None, touched: vec![erased], ..leaf };
    assert_eq!(figures(by_the_node), [(person, "records_erased".to_owned())]);
}

#[test]
fn findings_go_into_the_file_once() {
    let file = with_findings(b"{\n  \"late\": 0\n}\n", " Ask \"desk-7\".\r\nSoon. ").unwrap();
    let expected = serde_json::json!({ "late": 0, "auditor_findings": "Ask \"desk-7\".\nSoon." });
    assert_eq!(serde_json::from_slice::<serde_json::Value>(&file).unwrap(), expected);
    assert_eq!(with_findings(&file, "Ask \"desk-7\".\nSoon."), Ok(file.clone()));
    assert_eq!(with_findings(&file, "Nothing."), Err(NotSignable::OtherFindings));
}

#[test]
fn a_loss_counts_for_the_period_that_it_reaches_into_although_it_was_declared_later() {
    let lost =
        vec![comity_core::audit::access::LostRange { origin: "o".into(), first: 2, end: 9, root: Hex32([1; 32]) }];
    let loss = DeclaredLoss {
        incarnation: 2,
        lost,
        declared_by: auditor(),
        approved_by: auditor(),
        reason: String::new(),
        signature: String::new(),
    };
    let log = [read_on(1), read_on(3), Some(AccessRecord { loss: Some(Box::new(loss)), ..read_on(9).unwrap() })];
    assert_eq!([2, 5, 9].map(|until| counted(Some(0), until, &log).losses.len()), [0, 1, 1]);
}
