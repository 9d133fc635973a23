use super::*;
use crate::audit::access::{AccessedResource, NOT_RELEASED, Outcome, TAKEN_BACK};
use crate::audit::anomaly::access::READS;
use crate::members::spiffe::SpiffeId;
use crate::values::timestamp::Timestamp;

const MINUTE: i64 = 60 * 1_000_000;

fn at(text: &str) -> Timestamp {
    text.parse().unwrap()
}

fn person(name: &str) -> SpiffeId {
    format!("spiffe://fr.comity.example/operator/{name}").parse().unwrap()
}

fn read(at: Timestamp, who: &str, n: u64) -> AccessRecord {
    AccessRecord {
        who: Some(person(who)),
        touched: vec![AccessedResource::resource(format!("FR-P-{n:016}"))],
        ..AccessRecord::new(at, "10.0.0.1:1", READS[0])
    }
}

fn run(rules: Rules, records: &[AccessRecord]) -> (Vec<Finding>, u64) {
    let mut detector = Detector::new(rules);
    let mut findings = Vec::new();
    for (record, leaf) in records.iter().zip(100..) {
        findings.extend(detector.take(leaf, record));
    }
    let forgotten = detector.forgotten();
    findings.extend(detector.finish());
    (findings, forgotten)
}

fn later(from: &str, minutes: i64) -> Timestamp {
    Timestamp::from_micros(at(from).as_micros() + minutes * MINUTE).unwrap()
}

#[test]
fn working_hours_are_in_the_time_zone_and_not_at_weekends() {
    let rule = OutOfHours {
        zone: jiff::tz::TimeZone::fixed(jiff::tz::offset(2)),
        days: [true, true, true, true, true, false, false],
        from_minute: 7 * 60,
        to_minute: 20 * 60,
        reads: 0,
        window_micros: MINUTE,
    };
    for (time, is_at_work) in [
        ("2026-11-23T05:00:00Z", true),  // Monday, 07:00 there
        ("2026-11-23T04:59:59Z", false), // a second earlier
        ("2026-11-23T17:59:59Z", true),
        ("2026-11-23T18:00:00Z", false),
        ("2026-11-20T23:00:00Z", false), // Saturday there
        ("2026-11-22T10:00:00Z", false), // Sunday
    ] {
        assert_eq!(rule.is_at_work(at(time)), is_at_work, "{time}");
    }
}

#[test]
fn a_count_equal_to_the_threshold_is_not_a_finding() {
    let rules = || Rules {
        mass_export: Some(MassExport { by_person: 3, to_partner: 3, window_micros: 10 * MINUTE }),
        ..Rules::default()
    };
    let reads = |n: u64| (0..n).map(|n| read(later("2026-11-23T09:00:00Z", n as i64), "desk-1", n)).collect::<Vec<_>>();
    assert_eq!(run(rules(), &reads(3)).0, []);
    let (findings, _) = run(rules(), &reads(4));
    let [finding] = findings.as_slice() else { panic!("{findings:?}") };
    assert_eq!((finding.count, finding.threshold), (4, 3));
    assert_eq!((finding.leaves.as_slice(), finding.last_leaf), ([100, 101, 102, 103].as_slice(), 103));
    assert!(finding.sentence.contains("read 4 records within 10 minutes: more than 3"), "{}", finding.sentence);
    // Reading the same record several times counts once.
    let same: Vec<_> = (0..9).map(|n| read(later("2026-11-23T09:00:00Z", n), "desk-1", 1)).collect();
    assert_eq!(run(rules(), &same).0, []);
}

#[test]
fn a_rule_that_is_off_finds_nothing() {
    let reads: Vec<_> = (0..50).map(|n| read(later("2026-11-22T02:00:00Z", 0), "desk-1", n)).collect();
    assert_eq!(run(Rules::default(), &reads).0, []);
}

#[test]
fn a_reader_counts_as_new_again_after_a_long_absence() {
    let rules = Rules {
        first_time_reader: Some(FirstTimeReader { baseline_micros: 30 * 24 * 60 * MINUTE }),
        ..Rules::default()
    };
    let records = [
        read(at("2026-01-01T09:00:00Z"), "desk-1", 1),
        read(at("2026-01-20T09:00:00Z"), "desk-1", 2),
        read(at("2026-03-01T09:00:00Z"), "desk-1", 2),
    ];
    let (findings, _) = run(rules, &records);
    assert_eq!(findings.iter().map(|f| f.last_leaf).collect::<Vec<_>>(), [100, 102]);
    assert!(findings[0].sentence.contains("before which nothing was looked at"), "{}", findings[0].sentence);
    assert!(findings[1].sentence.ends_with("for the first time in 30 days"), "{}", findings[1].sentence);
}

#[test]
fn unknown_callers_are_counted_by_address() {
    let rules = Rules { denial_run: Some(DenialRun { denials: 5, window_micros: 10 * MINUTE }), ..Rules::default() };
    let refused = |port: u16, count| AccessRecord {
        outcome: Outcome::Denied,
        count,
        ..AccessRecord::new(at("2026-11-23T09:00:00Z"), format!("192.0.2.7:{port}"), "handshake")
    };
    let (findings, _) = run(rules, &[refused(1, 2), refused(2, 3)]);
    assert_eq!(findings.len(), 1, "{findings:?}");
    assert_eq!((findings[0].who.to_string().as_str(), findings[0].count), ("192.0.2.7", 5));
}

#[test]
fn memory_is_bounded_and_forgotten_identities_are_counted() {
    let rules = Rules {
        denial_run: Some(DenialRun { denials: 2, window_micros: MINUTE }),
        first_time_reader: Some(FirstTimeReader { baseline_micros: MINUTE }),
        ..Rules::default()
    };
    let now = at("2026-11-23T09:00:00Z");
    let mut detector = Detector::new(rules);
    let mut found = 0;
    for n in 0..IDENTITIES_MAX as u64 * 2 {
        let source = format!("10.{}.{}.{}:1", n >> 16, n >> 8 & 255, n & 255);
        let denied = AccessRecord { outcome: Outcome::Denied, count: 2, ..AccessRecord::new(now, source, "handshake") };
        found += detector.take(n, &denied).len();
    }
    let forgotten = detector.forgotten();
    assert!(forgotten >= IDENTITIES_MAX as u64, "{forgotten}");
    assert!(detector.denials.len() <= IDENTITIES_MAX);
    // Findings of forgotten identities were returned before.
    found += detector.finish().len();
    assert_eq!(found, IDENTITIES_MAX * 2);
}

#[test]
fn a_connection_ends_no_run_of_denials_and_an_older_key_counts_on_its_own_port() {
    use crate::audit::access::certificate::{LoggedCertificate, Port};
    let denial_run = Some(DenialRun { denials: 5, window_micros: 10 * MINUTE });
    let mut detector = Detector::new(Rules { denial_run, older_key: true, ..Rules::default() });
    let (now, who) = (at("2026-11-23T09:00:00Z"), "spiffe://fr.comity.example/approver/desk-2".parse().ok());
    let by_desk = |action| AccessRecord { who: Option::clone(&who), ..AccessRecord::new(now, "192.0.2.7:1", action) };
    let connections = [(Port::Operator, 1), (Port::Console, 2), (Port::Operator, 1), (Port::Operator, 3)];
    let mut found = Vec::new();
    for (n, (port, key)) in (0..).zip(connections.into_iter().chain([(Port::Operator, 1)])) {
        let key = crate::values::canonical::Hex32([key; 32]);
        let touched = LoggedCertificate { key, serial: "4f".to_owned(), issued: now }.touched();
        found.extend(detector.take(2 * n, &AccessRecord { touched, ..by_desk(port.action()) }));
        found.extend(detector.take(2 * n + 1, &AccessRecord { outcome: Outcome::Denied, ..by_desk("a call") }));
    }
    assert_eq!(Vec::from_iter(detector.new_keys().map(|it| it.leaf)), [0, 2, 6]);
    found.extend(detector.finish());
    let found = Vec::from_iter(found.iter().map(|it| (it.rule, it.last_leaf)));
    assert_eq!(found, [(Rule::KeyOnOtherPort, 2), (Rule::OlderKey, 8), (Rule::DenialRun, 9)]);
}

#[test]
fn a_known_key_on_another_port_and_its_renewals_are_no_finding() {
    use crate::audit::access::certificate::{LoggedCertificate, Port};
    let now = at("2026-11-23T09:00:00Z");
    let log = [(Port::Operator, 1), (Port::Operator, 2), (Port::Console, 1), (Port::Console, 3)].map(|(port, key)| {
        let key = crate::values::canonical::Hex32([key; 32]);
        let touched = LoggedCertificate { key, serial: "4f".to_owned(), issued: now }.touched();
        AccessRecord { action: port.action().to_owned(), touched, ..read(now, "desk-1", 0) }
    });
    assert_eq!(run(Rules { older_key: true, ..Rules::default() }, &log).0, []);
    let mut keys = super::keys::Keys::default();
    for record in &log {
        keys.take(0, record);
    }
    assert_eq!(Vec::from_iter(keys.new.iter().map(|it| it.is_known)), [false, false, true, false]);
}

#[test]
fn the_other_calls_of_a_page_end_no_run_of_refusals_and_own_recalls_are_none() {
    let rules = Rules { denial_run: Some(DenialRun { denials: 5, window_micros: MINUTE }), ..Rules::default() };
    let refused = AccessRecord { outcome: Outcome::Denied, ..read(at("2026-11-23T09:00:00Z"), "desk-1", 1) };
    let case = AccessRecord { action: "CaseService/GetCase".to_owned(), outcome: Outcome::Allowed, ..refused.clone() };
    let mut recalled = AccessRecord { who: None, action: NOT_RELEASED.to_owned(), ..refused.clone() };
    recalled.touched[0].because.push(TAKEN_BACK.to_owned());
    let (findings, _) = run(rules, &vec![vec![refused, case, recalled]; 12].concat());
    assert_eq!(
        Vec::from_iter(findings.into_iter().map(|it| (it.who, it.count))),
        [(Identity::Id(person("desk-1")), 12)]
    );
}
