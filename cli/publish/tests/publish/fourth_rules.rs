//! Folders of lists under version 4 of the rules.

use comity_core::list::Ground;
use comity_core::testing::{Federation, History};
use comity_publish::{Edition, PublishError, publish};
use serde_json::json;

use crate::independent::assert_accepted;
use crate::support::{Coalition, FILES_ALONE, contents, full, person, replayed, text};

fn coalition() -> Coalition {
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
        ("links.csv", ",2013~,2015-06"),
        ("list.xml", r#"from="2013~" until="2015-06""#),
        ("entities.ftm.json", r#""endDate":["2015-06"]"#),
        (&page, "about 2013 – June 2015"),
        (&page, "(2013 – 2015) Vek"),
    ] {
        assert!(text(&files, file).contains(dates), "{file}: {dates}");
    }
    assert_accepted(&coalition, &dir);
    let older = publish(&home.path().join("older"), &coalition.proven().with_edition(Edition::Seventh), FILES_ALONE);
    assert!(matches!(older, Err(PublishError::EditionTooOld(7))));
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
    assert_eq!((replayed(&dir, &index), coalition.problem(&dir)), (full(&dir), None));
    assert_accepted(&coalition, &dir);
}
