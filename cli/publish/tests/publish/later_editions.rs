//! From edition 10 on, merged copies follow amendments. Only edition 10 calls measures replaced.

use std::fs;
use std::path::Path;

use comity_core::list::{EntryId, Measure};
use comity_core::testing::{Say, member};
use comity_publish::{Edition, publish};
use serde_json::{Value, json};

use crate::independent::assert_accepted;
use crate::support::{Coalition, FILES_ALONE, person};

fn with_details(name: &str, is_doubted: bool) -> Value {
    let mut part = person(name);
    let quality = if is_doubted { "weak" } else { "strong" };
    part["subject"]["names"] = json!([{"full": name, "kind": "primary"}, {"full": "Tarek Olm", "quality": quality}]);
    part["subject"]["identifiers"] = json!([{"kind": "passport", "value": "N77", "country": "SY"}]);
    if is_doubted {
        part["subject"]["identifiers"][0]["scheme"] = "false".into();
    }
    part
}

fn imposing(kinds: &[&str]) -> impl FnOnce(&mut Measure) {
    |measure| measure.imposes = kinds.iter().map(|kind| kind.parse().unwrap()).collect()
}

/// Each step is published, so that the deltas have every state.
fn eventful(folders: &[(&Path, Edition)]) -> (Coalition, EntryId) {
    let mut coalition = Coalition::new();
    let publish_all = |coalition: &Coalition| {
        for (dir, edition) in folders {
            publish(dir, &coalition.proven().with_edition(*edition), FILES_ALONE).unwrap();
        }
    };
    let [last, between, first] = [person("Ada"), with_details("Ivo", false), with_details("Eve", false)];
    let [last, between, first] = [last, between, first].map(|part| coalition.list(&part));
    coalition.attach_so("FR", &first, "old", imposing(&["asset_freeze"]));
    coalition.merge(&first, &between);
    publish_all(&coalition);
    coalition.amend(&between, &with_details("Ivo", true));
    publish_all(&coalition);
    coalition.merge(&between, &last);

    coalition.attach_so("FR", &last, "wide", imposing(&["asset_freeze", "travel_ban"]));
    coalition.attach_so("FR", &last, "narrow", imposing(&["travel_ban"]));
    coalition.attach_so("DE", &last, "other", imposing(&["asset_freeze", "travel_ban"]));
    coalition.attach_so("FR", &last, "later", |measure| {
        imposing(&["asset_freeze", "travel_ban"])(measure);
        measure.from = "2099".parse().unwrap();
    });
    for id in ["old", "wide"] {
        coalition.history.say(member("FR"), Say::End(last.clone(), id.to_owned()));
    }
    publish_all(&coalition);
    (coalition, last)
}

#[test]
fn doubts_are_carried_over_from_the_tenth_edition_on_and_only_that_announces_a_replacement() {
    let home = tempfile::tempdir().unwrap();
    let [ninth, tenth, eleventh] = ["ninth", "tenth", "eleventh"].map(|name| home.path().join(name));
    eventful(&[(&ninth, Edition::Ninth), (&tenth, Edition::Tenth), (&eleventh, Edition::Eleventh)]);
    for (dir, copies, first_end) in [
        (ninth, 2, "ended its measure old<"),
        (tenth, 1, "replaced its measure old by wide<"),
        (eleventh, 1, "ended its measure old<"),
    ] {
        let [xml, feed] = ["list.xml", "feed.atom"].map(|name| fs::read_to_string(dir.join(name)).unwrap());
        assert_eq!(xml.matches(">N77<").count(), copies);
        assert_eq!(xml.matches(">Tarek Olm<").count(), copies);
        assert!(feed.contains(first_end), "{feed}");
        // The others are narrower, another member's, or not in force yet.
        assert!(feed.contains("FR ended its measure wide<"), "{feed}");
    }
}

#[test]
fn the_site_says_which_details_come_from_a_merger() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let (coalition, entry) = eventful(&[]);
    coalition.publish_site(&dir);
    let page = fs::read_to_string(dir.join(format!("en/entry/{entry}.html"))).unwrap();
    let (_, merged) = page.split_once("From a merged entry").unwrap();
    assert!(merged.contains("N77"), "{merged}");
    assert!(!page.contains("eplace"), "{page}");
}

#[test]
#[ignore = "slow; needs Python"]
fn the_independent_verifier_proves_each_edition() {
    let home = tempfile::tempdir().unwrap();
    let [ninth, tenth, eleventh] = ["ninth", "tenth", "eleventh"].map(|name| home.path().join(name));
    let (coalition, _) =
        eventful(&[(&ninth, Edition::Ninth), (&tenth, Edition::Tenth), (&eleventh, Edition::Eleventh)]);
    for dir in [ninth, tenth, eleventh] {
        assert_accepted(&coalition, &dir);
    }
}
