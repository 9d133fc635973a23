//! Folders of lists under version 4 of the rules.

use std::collections::BTreeMap;

use comity_core::list::{Ground, Motion};
use comity_core::testing::{Federation, History, member};
use serde_json::json;

use crate::independent::assert_accepted;
use crate::support::{Coalition, apply, contents, full, person, replayed, text};

pub(crate) fn coalition() -> Coalition {
    Coalition { history: History::new(Federation::with(3, |document| document.rules_version = 4)) }
}

#[test]
#[ignore = "needs Python"]
fn every_file_with_a_link_has_its_dates_and_edition_seven_is_refused() {
    let (home, mut coalition, mut commander) = (tempfile::tempdir().unwrap(), coalition(), person("Vek"));
    let (dir, unit) = (home.path().join("list"), coalition.list(&person("Orlo")));
    commander["subject"]["links"] =
        json!([{ "relation": "commands", "name": unit, "from": "2013~", "until": "2015-06" }]);
    coalition.list(&commander);
    coalition.publish_site(&dir);
    let (files, page) = (contents(&dir), format!("en/entry/{unit}.html"));
    for (file, dates) in [
        ("links.csv", r#""2013~","2015-06""#),
        ("list.xml", r#"from="2013~" until="2015-06""#),
        ("entities.ftm.json", r#""endDate":["2015-06"]"#),
        (&page, "about 2013 – June 2015"),
        (&page, "(2013 – 2015) Vek"),
    ] {
        assert!(text(&files, file).contains(dates), "{file}: {dates}");
    }
    assert_accepted(&coalition, &dir);
}

#[test]
#[ignore = "needs Python"]
fn the_annulment_of_a_former_entry_takes_its_name_out_of_every_file() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), coalition());
    let (dir, entry) = (home.path().join("list"), coalition.list(&person("Orlante")));
    coalition.list(&person("Vek"));
    for ground in [Ground::Death, Ground::CourtAnnulment] {
        coalition.publish_site(&dir);
        coalition.delist(&entry, ground);
    }
    let (index, files) = (coalition.publish_site(&dir).index, contents(&dir));
    assert!(files.values().all(|bytes| !String::from_utf8_lossy(bytes).contains("Orlante")));
    assert!(text(&files, "feed.atom").contains("was annulled: court annulment"));
    let page = text(&files, &format!("en/entry/{entry}.html"));
    let (delisting, annulment) = page.split_once("<dt>Annulled on</dt>").unwrap();
    assert!(delisting.contains("<dt>Ground</dt>") && !delisting.contains("a court annulled"), "{delisting}");
    assert!(annulment.contains("a court annulled"), "{annulment}");
    assert_eq!((replayed(&dir, &index), coalition.problem(&dir)), (full(&dir), None));
    assert_accepted(&coalition, &dir);
}

#[test]
#[ignore = "needs Python"]
fn erased_texts_leave_every_file_and_both_old_and_new_readers_of_deltas_get_the_full_list() {
    let (home, mut coalition, mut held) = (tempfile::tempdir().unwrap(), coalition(), BTreeMap::new());
    let dir = home.path().join("list");
    let mut has = |coalition: &Coalition, name: &str| {
        let (index, files) = (coalition.publish_site(&dir).index, contents(&dir));
        apply(&text(&files, &index.deltas.last().unwrap().name), &mut held);
        let followed = String::from_iter(held.values().flatten().flat_map(|line| [line.as_str(), "\n"]));
        assert_eq!((followed, replayed(&dir, &index), coalition.problem(&dir)), (full(&dir), full(&dir), None));
        assert_accepted(coalition, &dir);
        files.values().any(|bytes| String::from_utf8_lossy(bytes).contains(name))
    };
    let (entry, mut agent) = (coalition.list(&person("Orlante")), person("Vek"));
    agent["subject"]["links"] = json!([{ "relation": "acts_for", "name": entry }]);
    coalition.list(&agent);
    assert!(has(&coalition, "Orlante"));
    coalition.amend(&entry, &person("Meridan"));
    assert!(has(&coalition, "Orlante"));
    coalition.history.decide(member("DE"), Motion::EraseTexts { entry: entry.clone(), count: 1 });
    assert!(!has(&coalition, "Orlante"));
    coalition.delist(&entry, Ground::Death);
    assert!(has(&coalition, "Meridan"));
    coalition.history.decide(member("DE"), Motion::EraseTexts { entry, count: 2 });
    assert!(!has(&coalition, "Meridan"));
}
