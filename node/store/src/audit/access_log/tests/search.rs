//! Searching leaves, and the index for it.

use comity_core::audit::access::ArchivedSegment;
use comity_core::{Role, Timestamp};

use super::*;

#[tokio::test]
async fn queries_find_by_person_partner_record_time_and_outcome() {
    let test = filled(60).await;
    let log = test.store.access_log();
    let find = async |filter: AccessFilter, order, stretch, limit| {
        log.query(&filter, order, stretch, limit).await.unwrap().iter().map(|leaf| leaf.n).collect::<Vec<_>>()
    };
    let all = AccessFilter::default();
    assert_eq!(find(all.clone(), Order::NewestFirst, 0..60, 3).await, [59, 58, 57]);
    assert_eq!(find(all.clone(), Order::NewestFirst, 0..57, 2).await, [56, 55]);
    assert_eq!(find(all.clone(), Order::OldestFirst, 58..99, 9).await, [58, 59]);
    let filter = AccessFilter {
        who: Some(person("operator", "desk-0")),
        role: Some(Role::Operator),
        member: Some(member("DE")),
        action: Some("List*".into()),
        outcome: Some(Outcome::Allowed),
        since: Some(at(3)),
        until: Some(at(27)),
        resource: None,
    };
    assert_eq!(find(filter.clone(), Order::OldestFirst, 0..60, 9).await, [3, 9, 21, 27]);
    let one = AccessFilter { resource: Some("R-2".to_owned()), ..filter };
    assert_eq!(find(one, Order::OldestFirst, 0..60, 9).await, [9]);
    let none = AccessFilter { resource: Some("R-%".to_owned()), ..all };
    assert!(find(none, Order::OldestFirst, 0..60, 9).await.is_empty());
}

/// A simple second implementation of filters.
fn matches(filter: &AccessFilter, record: &AccessRecord) -> bool {
    let action = |wanted: &ActionFilter| match wanted {
        ActionFilter::Is(action) => record.action == *action,
        ActionFilter::BeginsWith(beginning) => record.action.starts_with(beginning.as_str()),
    };
    let who = record.who.as_ref();
    filter.who.as_ref().is_none_or(|wanted| who == Some(wanted))
        && filter.role.is_none_or(|role| who.is_some_and(|who| who.role() == role))
        && filter.member.is_none_or(|member| record.member == Some(member))
        && filter.action.as_ref().is_none_or(action)
        && filter.outcome.is_none_or(|outcome| record.outcome == outcome)
        && filter.resource.as_ref().is_none_or(|wanted| record.touched.iter().any(|t| t.resource == *wanted))
        && filter.since.is_none_or(|since| record.at >= since)
        && filter.until.is_none_or(|until| record.at <= until)
}

/// Filters of every kind, and combinations of two.
fn filters() -> Vec<AccessFilter> {
    let none = AccessFilter::default;
    let single = [
        none(),
        AccessFilter { who: Some(person("operator", "desk-1")), ..none() },
        AccessFilter { role: Some(Role::Auditor), ..none() },
        AccessFilter { role: Some(Role::Operator), ..none() },
        AccessFilter { member: Some(member("DE")), ..none() },
        AccessFilter { action: Some("ListProposals".into()), ..none() },
        AccessFilter { action: Some("List*".into()), ..none() },
        AccessFilter { action: Some("*".into()), ..none() },
        AccessFilter { action: Some("L_st*".into()), ..none() },
        AccessFilter { outcome: Some(Outcome::Denied), ..none() },
        AccessFilter { outcome: Some(Outcome::Allowed), ..none() },
        AccessFilter { resource: Some("R-3".into()), ..none() },
        AccessFilter { since: Some(at(10)), ..none() },
        AccessFilter { until: Some(at(20)), ..none() },
        AccessFilter { since: Some(at(17)), until: Some(at(17)), ..none() },
    ];
    let both = |a: &AccessFilter, b: &AccessFilter| AccessFilter {
        who: a.who.clone().or_else(|| b.who.clone()),
        role: a.role.or(b.role),
        member: a.member.or(b.member),
        action: a.action.clone().or_else(|| b.action.clone()),
        outcome: a.outcome.or(b.outcome),
        resource: a.resource.clone().or_else(|| b.resource.clone()),
        since: a.since.or(b.since),
        until: a.until.or(b.until),
    };
    single.iter().flat_map(|a| single.iter().map(move |b| both(a, b))).collect()
}

#[tokio::test]
async fn every_filter_finds_what_matches_and_nothing_else() {
    let test = filled(40).await;
    let log = test.store.access_log();
    for filter in filters() {
        let expected: Vec<u64> = (0..40_u64).filter(|n| matches(&filter, &access(*n as i64))).collect();
        let mut newest = expected.clone();
        newest.reverse();
        for (order, expected) in [(Order::OldestFirst, &expected), (Order::NewestFirst, &newest)] {
            let found = log.query(&filter, order, 0..40, 100).await.unwrap();
            assert_eq!(found.iter().map(|leaf| leaf.n).collect::<Vec<_>>(), *expected, "{filter:?} {order:?}");
            let mut walked = Vec::new();
            for start in (0..40).step_by(7) {
                let found = log.query(&filter, order, start..start + 7, 100).await.unwrap();
                walked.extend(found.iter().map(|leaf| leaf.n));
            }
            walked.sort_unstable();
            assert_eq!(walked, newest.iter().rev().copied().collect::<Vec<_>>(), "{filter:?} in stretches");
        }
    }
}

/// Changes to the search index. After 40 leaves there are two runs of 16.
#[tokio::test]
async fn a_changed_index_is_found_by_comparing_it_with_the_leaves_on_sqlite() {
    let all = "key = CAST('tR-all' AS BLOB)";
    let cases = [
        (format!("DELETE FROM access_key WHERE run = 16 AND {all}"), Tampering::Found { n: 16 }),
        // Leaf 19 is at the fourth position.
        (
            format!(
                "UPDATE access_key SET leaves = CAST(substr(leaves, 1, 6) || substr(leaves, 9) AS BLOB) WHERE run = 16 AND {all}"
            ),
            Tampering::Found { n: 19 },
        ),
        (
            "INSERT INTO access_key (run, key, leaves) VALUES (16, CAST('tR-other' AS BLOB), x'0003')".to_owned(),
            Tampering::Found { n: 19 },
        ),
        (
            "INSERT INTO access_key (run, key, leaves) VALUES (17, CAST('tR-all' AS BLOB), x'0003')".to_owned(),
            Tampering::Stray { table: "access_key", n: 17 },
        ),
        ("UPDATE access_run SET latest = latest - 1 WHERE first = 16".to_owned(), Tampering::Found { n: 16 }),
        ("UPDATE access_run SET stop = 12 WHERE first = 0".to_owned(), Tampering::Found { n: 12 }),
        ("DELETE FROM access_run WHERE first = 0".to_owned(), Tampering::Found { n: 0 }),
        // A run inside another one would hide the leaves after it.
        ("INSERT INTO access_run (first, stop) VALUES (17, 40)".to_owned(), Tampering::Found { n: 17 }),
        ("INSERT INTO access_run (first, stop) VALUES (33, 40)".to_owned(), Tampering::Found { n: 32 }),
        ("UPDATE access_leaf SET salt = x'00' WHERE n = 19".to_owned(), Tampering::Leaf { n: 19 }),
        (
            "UPDATE access_run SET stop = 41 WHERE first = 16".to_owned(),
            Tampering::Stray { table: "access_run", n: 41 },
        ),
    ];
    for (sql, expected) in cases {
        let test = filled(40).await;
        assert!(test.store.access_log().verify_stored().await.unwrap().is_sound());
        test.tamper(sql.clone().leak()).await;
        let found = test.store.access_log().verify_stored().await.unwrap();
        assert!(found.faults.contains(&expected), "{sql}: {:?}", found.faults);
    }
}

#[tokio::test]
async fn a_missing_index_is_built_again_at_the_next_start_on_sqlite() {
    let test = filled(100).await;
    test.tamper("DELETE FROM access_run; DELETE FROM access_key WHERE run > 20").await;
    let test = test.reopen().await;
    let log = test.store.access_log();
    assert!(log.verify_stored().await.unwrap().is_sound());
    let filter = AccessFilter { resource: Some("R-3".into()), ..AccessFilter::default() };
    let found = log.query(&filter, Order::NewestFirst, 0..100, 100).await.unwrap();
    assert!(found.iter().map(|leaf| leaf.n).eq((0..100).rev().filter(|n| n % 7 == 3)));
}

/// The result of a search does not depend on how many leaves are in the index or in archives.
#[tokio::test]
async fn leaves_are_found_in_archived_runs_as_in_others() {
    let test = filled(70).await;
    let log = test.store.access_log();
    log.checkpoint_now(ORIGIN, &key()).await.unwrap();
    for (first, end) in [(0, 20), (20, 37)] {
        let segment = ArchivedSegment { first, end, file: "a.bundle".into(), digest: Hex32([4; 32]) };
        let archived = Some(segment);
        let named = AccessRecord { archived, ..AccessRecord::new(at(100), "a test", "archive segment") };
        log.archive(named).await.unwrap();
    }
    let test = test.reopen().await;
    let log = test.store.access_log();
    assert!(log.verify_stored().await.unwrap().is_sound());
    for filter in filters() {
        let expected: Vec<u64> = (37..70_u64).filter(|n| matches(&filter, &access(*n as i64))).collect();
        let found = log.query(&filter, Order::OldestFirst, 0..70, 100).await.unwrap();
        assert_eq!(found.iter().map(|leaf| leaf.n).collect::<Vec<_>>(), expected, "{filter:?}");
    }
}

#[tokio::test]
async fn leaves_are_found_by_time_even_if_times_are_out_of_order() {
    let test = TestStore::new().await;
    let log = test.store.access_log();
    let times = [5, 7, 6, 9, 8, 8, 12];
    for time in times {
        log.append(AccessRecord::new(at(time), "a", "b")).await.unwrap();
    }
    for time in 4..14 {
        let first = times.iter().position(|t| *t >= time).map(|n| n as u64);
        let last = times.iter().rposition(|t| *t <= time).map(|n| n as u64);
        assert_eq!(log.first_since(at(time)).await.unwrap(), first, "since {time}");
        assert_eq!(log.last_until(at(time)).await.unwrap(), last, "until {time}");
    }
    assert_eq!(log.first_since(Timestamp::from_micros(i64::MAX / 2).unwrap_or(at(99))).await.unwrap(), None);
}
