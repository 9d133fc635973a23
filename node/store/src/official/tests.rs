use std::collections::BTreeMap;

use comity_core::subjects::subject::{Name, NameKind, NameQuality, Subject, SubjectKind};
use proptest::prelude::*;

use super::*;
use crate::test_store::{TestStore, at, person};

fn list() -> Slug {
    "un-sc".parse().unwrap()
}

fn designated(id: &str, name: &str) -> Designation {
    let record = SourceRecord { list: list(), id: id.to_owned() };
    let mut subject = Subject::new(SubjectKind::Person);
    subject.names.push(Name {
        full: name.to_owned(),
        kind: NameKind::Primary,
        quality: NameQuality::Strong,
        script: None,
        language: None,
    });
    Designation::new(record, subject)
}

fn new(published: Option<&str>, second: i64) -> NewSnapshot {
    NewSnapshot {
        member: None,
        published: published.map(|date| date.parse().unwrap()),
        programmes: Vec::new(),
        sources: BTreeMap::new(),
        unread: None,
        has_only_official_columns: true,
        author: person("operator", "desk-7"),
        at: at(second),
    }
}

/// The names of subjects, by id.
type Says = BTreeMap<String, String>;

async fn import(test: &TestStore, says: &Says) -> ImportResult {
    let mut import = test.store.official_lists().begin(list()).await.unwrap();
    for (id, name) in says {
        import.put(vec![designated(id, name)]).await.unwrap();
    }
    import.finish(new(None, 1), true).await.unwrap()
}

fn of(pairs: &[(&str, &str)]) -> Says {
    pairs.iter().map(|(id, name)| ((*id).to_owned(), (*name).to_owned())).collect()
}

fn name(designation: &Designation) -> String {
    designation.subject.primary_name().to_owned()
}

async fn whole(test: &TestStore, number: u64) -> Says {
    let (mut found, mut after) = (Says::new(), String::new());
    loop {
        let page = test.store.official_lists().designations(&list(), number, &after, 2).await.unwrap();
        let Some((last, _)) = page.last() else { return found };
        after.clone_from(&last.record.id);
        found.extend(page.iter().filter(|(_, gone)| gone.is_none()).map(|(d, _)| (d.record.id.clone(), name(d))));
    }
}

#[tokio::test]
async fn a_list_that_lost_one_of_its_sources_is_refused() {
    let test = TestStore::new().await;
    let import = async |records: usize, sources: &[(&str, u64)], anyway| {
        let mut import = test.store.official_lists().begin(list()).await.unwrap();
        import.put((0..records).map(|n| designated(&n.to_string(), "One")).collect()).await.unwrap();
        let sources = sources.iter().map(|(name, rows)| ((*name).to_owned(), *rows)).collect();
        import.finish(NewSnapshot { sources, ..new(None, 1) }, anyway).await
    };
    import(9, &[], false).await.unwrap();
    import(9, &[("large", 200), ("small", 8), ("tiny", 1)], false).await.unwrap();
    for (sources, gone) in [(&[("large", 200)][..], "small"), (&[("large", 20), ("small", 8)], "large")] {
        let refused = import(8, sources, false).await.unwrap_err();
        assert!(matches!(&refused, ImportError::SourceGone { name, .. } if name == gone), "{refused}");
    }
    import(8, &[("large", 190), ("small", 7), ("middle", 40)], false).await.unwrap();
    let refused = import(7, &[("large", 190), ("small", 7), ("middle", 1)], false).await.unwrap_err();
    assert!(matches!(&refused, ImportError::SourceGone { name, .. } if name == "middle"), "{refused}");
    import(7, &[("large", 190)], true).await.unwrap();
}

#[tokio::test]
async fn an_unchanged_list_makes_no_snapshot() {
    let test = TestStore::new().await;
    let says = of(&[("a", "One"), ("b", "Two")]);
    let ImportResult::New(first) = import(&test, &says).await else { panic!("it is new") };
    assert_eq!((first.number, first.records, first.added, first.changed, first.removed), (1, 2, 2, 0, 0));
    assert_eq!(import(&test, &says).await, ImportResult::Unchanged(first.clone()));
    assert_eq!(test.store.official_lists().snapshots(&list(), None, 10).await.unwrap(), [first]);
}

#[tokio::test]
async fn each_version_of_a_record_is_there_with_its_snapshot() {
    let test = TestStore::new().await;
    let lists = test.store.official_lists();
    for says in [of(&[("a", "One"), ("b", "Two")]), of(&[("a", "Uno")]), of(&[("a", "Uno"), ("b", "Zwei")])] {
        import(&test, &says).await;
        // A record that was removed from its list is shown as it was.
        let last = lists.designation(&SourceRecord { list: list(), id: "b".into() }).await.unwrap().unwrap();
        assert_eq!(name(&last), says.get("b").map_or("Two", String::as_str));
        let number = lists.current().await.unwrap()[0].number;
        let all = lists.designations(&list(), number, "", 10).await.unwrap();
        let gone: Vec<_> = all.iter().map(|(d, gone)| (d.record.id.as_str(), *gone)).collect();
        assert_eq!(gone, [("a", None), ("b", if says.contains_key("b") { None } else { Some(2) })]);
    }
    let versions = lists.versions(&SourceRecord { list: list(), id: "b".into() }).await.unwrap();
    let versions: Vec<_> = versions.iter().map(|v| (v.snapshot.number, v.is_there)).collect();
    assert_eq!(versions, [(3, true), (2, false), (1, true)]);
    let absent = SourceRecord { list: list(), id: "c".into() };
    assert!(lists.versions(&absent).await.unwrap().is_empty());
    assert_eq!(lists.designation(&absent).await.unwrap(), None);
    let current = lists.current().await.unwrap();
    assert_eq!((current.len(), current[0].number, current[0].records, current[0].added), (1, 3, 2, 1));
}

#[tokio::test]
async fn an_import_that_fails_leaves_the_list_as_it_was() {
    let test = TestStore::new().await;
    let says = of(&[("a", "One"), ("b", "Two")]);
    import(&test, &says).await;
    let lists = test.store.official_lists();
    let mut broken = lists.begin(list()).await.unwrap();
    broken.put(vec![designated("a", "Uno"), designated("c", "Three")]).await.unwrap();
    assert!(matches!(lists.begin("au-dfat".parse().unwrap()).await, Err(ImportError::Busy)));
    let twice = broken.put(vec![designated("c", "Three")]).await;
    assert!(matches!(&twice, Err(ImportError::Record { id, .. }) if id == "c"), "{twice:?}");
    drop(broken);
    assert_eq!(whole(&test, 1).await, says);
    assert!(lists.versions(&SourceRecord { list: list(), id: "c".into() }).await.unwrap().is_empty());
    // What a failed import left does not appear in the next one.
    let test = test.reopen().await;
    let says = of(&[("a", "One"), ("d", "Four")]);
    let ImportResult::New(second) = import(&test, &says).await else { panic!("it is new") };
    assert_eq!((second.number, second.added, second.changed, second.removed), (2, 1, 0, 1));
    assert_eq!(whole(&test, 2).await, says);
    let mut foreign = designated("a", "One");
    foreign.record.list = "au-dfat".parse().unwrap();
    let mut import = test.store.official_lists().begin(list()).await.unwrap();
    assert!(matches!(import.put(vec![foreign]).await, Err(ImportError::Record { .. })));
}

#[tokio::test]
async fn earlier_contents_need_a_newer_date_and_an_import_without_changes_counts() {
    let test = TestStore::new().await;
    let lists = test.store.official_lists();
    let imported = async |ids: &[&str], published, second| {
        let mut import = lists.begin(list()).await.unwrap();
        import.put(ids.iter().map(|id| designated(id, "One")).collect()).await.unwrap();
        import.finish(new(published, second), false).await
    };
    let (first, second) = (["a", "b", "c"], ["a", "b", "d"]);
    imported(&first, None, 1).await.unwrap();
    imported(&second, None, 2).await.unwrap();
    for published in [None, Some("1969")] {
        assert!(matches!(imported(&first, published, 3).await, Err(ImportError::Earlier { number: 1 })));
    }
    assert_eq!(lists.settings().await.unwrap()[&list()].0.at, at(2));
    let settings = ListSettings { is_retired: Some(true), max_age_days: Some(30) };
    lists.set(list(), settings).await.unwrap();
    lists.set(list(), ListSettings::default()).await.unwrap();
    assert!(matches!(imported(&second, None, 4).await, Ok(ImportResult::Unchanged(_))));
    assert_eq!(
        lists.settings().await.unwrap()[&list()],
        (crate::official::LastImport { at: at(4), unread: None, has_only_official_columns: true }, settings)
    );
    imported(&first, Some("2099-01-01"), 5).await.unwrap();
    assert!(matches!(imported(&second, Some("2099-01-01"), 6).await, Err(ImportError::Earlier { number: 2 })));
    imported(&second, Some("2099-01-02"), 7).await.unwrap();
}

#[tokio::test]
async fn an_older_or_undated_import_is_refused_unless_forced() {
    let test = TestStore::new().await;
    let lists = test.store.official_lists();
    let imported = async |published, name: &str, anyway| {
        let mut import = lists.begin(list()).await.unwrap();
        import.put(vec![designated("a", name)]).await.unwrap();
        import.finish(new(published, 1), anyway).await
    };
    imported(Some("2026-02-27"), "One", false).await.unwrap();
    let older = imported(Some("2020-03-20"), "Two", false).await;
    assert!(matches!(older, Err(ImportError::Older { .. })), "{older:?}");
    assert_eq!(whole(&test, 1).await, of(&[("a", "One")]));
    let undated = imported(None, "Two", false).await;
    assert!(matches!(undated, Err(ImportError::Undated { .. })), "{undated:?}");
    for (published, anyway) in [(Some("2026"), false), (None, true), (Some("2020-03-20"), false), (None, true)] {
        let name = format!("{published:?} {anyway}");
        assert!(matches!(imported(published, &name, anyway).await.unwrap(), ImportResult::New(_)));
    }
    let kept = NewSnapshot { programmes: vec!["SYRIA".into()], ..new(None, 1) };
    let mut import = lists.begin(list()).await.unwrap();
    import.put(vec![designated("b", "Other")]).await.unwrap();
    assert!(matches!(import.finish(kept, false).await, Err(ImportError::OtherProgrammes)));
    let mut many = lists.begin(list()).await.unwrap();
    many.put((0..120).map(|n| designated(&format!("{n}"), "One")).collect()).await.unwrap();
    many.finish(new(None, 1), false).await.unwrap();
    let mut half = lists.begin(list()).await.unwrap();
    half.put((0..50).map(|n| designated(&format!("{n}"), "One")).collect()).await.unwrap();
    let half = half.finish(new(None, 1), false).await;
    assert!(matches!(half, Err(ImportError::Shrunk { removed: 70, records: 120 })), "{half:?}");
    let empty = lists.begin(list()).await.unwrap().finish(new(None, 1), false).await;
    assert!(matches!(empty, Err(ImportError::Empty)), "{empty:?}");
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// Compares the store with maps in memory.
    #[test]
    fn any_two_snapshots_are_compared_correctly(
        lists in prop::collection::vec(prop::collection::btree_map("[a-e]", "[XY]", 1..5), 1..6),
        limit in 1..4_usize,
    ) {
        tokio::runtime::Runtime::new().unwrap().block_on(async {
            let test = TestStore::new().await;
            let mut snapshots = vec![Says::new()];
            for says in lists {
                let imported = import(&test, &says).await;
                prop_assert_eq!(matches!(imported, ImportResult::Unchanged(_)), snapshots.last() == Some(&says));
                if let ImportResult::New(_) = imported {
                    snapshots.push(says);
                }
            }
            for (to, new) in snapshots.iter().enumerate() {
                prop_assert_eq!(&whole(&test, to as u64).await, new);
                for (from, old) in snapshots.iter().enumerate().take(to) {
                    let ids: std::collections::BTreeSet<&String> = old.keys().chain(new.keys()).collect();
                    let expected: Vec<_> = ids
                        .into_iter()
                        .map(|id| (id.clone(), old.get(id).cloned(), new.get(id).cloned()))
                        .filter(|(_, before, after)| before != after)
                        .collect();
                    let (mut found, mut after) = (Vec::new(), String::new());
                    loop {
                        let between = (from as u64, to as u64);
                        let page = test.store.official_lists().changes(&list(), between, &after, limit).await.unwrap();
                        let Some(last) = page.last() else { break };
                        after.clone_from(&last.id);
                        found.extend(page.into_iter().map(|c| {
                            (c.id, c.before.as_ref().map(name), c.after.as_ref().map(name))
                        }));
                    }
                    prop_assert_eq!(found, expected);
                }
            }
            Ok(())
        })?;
    }
}
