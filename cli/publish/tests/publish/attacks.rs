//! The events of one attack have a common key, which is the name of its page.

use std::path::Path;

use comity_testkit::{Need, need};
use serde_json::Value;

use crate::followthemoney::assert_read;
use crate::independent::assert_accepted;
use crate::support::{Coalition, full, person, replayed};

fn attacker(place: &str) -> Value {
    let mut part = person("Ada");
    part["incidents"][0]["place"] = place.into();
    part
}

fn keys(dir: &Path) -> Vec<String> {
    let entities: Vec<Value> = full(dir).lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let events = entities.iter().filter(|entity| entity["schema"] == "Event");
    events.map(|event| event["properties"]["recordId"][0].as_str().unwrap().to_owned()).collect()
}

#[test]
fn two_spellings_stay_apart_until_an_amendment_joins_them() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    let dir = home.path().join("list");
    let [.., odd] = ["Khan Shaykhun", "KHĀN SHAYKHŪN", "Khan Sheikhoun"].map(|it| coalition.list(&attacker(it)));
    coalition.publish_site(&dir);
    let usual = "2017-04-04-sy-khan-shaykhun";
    assert_eq!(keys(&dir), [usual, usual, "2017-04-04-sy-khan-sheikhoun"]);
    assert!(keys(&dir).iter().all(|key| dir.join(format!("ar/incident/{key}/index.html")).is_file()));

    coalition.amend(&odd, &attacker("Khan Shaykhun"));
    let index = coalition.publish_site(&dir).index;
    assert_eq!(keys(&dir), [usual; 3]);
    assert_eq!(replayed(&dir, &index), full(&dir));
}

#[test]
#[ignore = "needs FollowTheMoney, Python"]
fn other_programs_read_and_derive_the_key_of_any_place() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    for place in ["خان شيخون", "Солсбери", "Al-Laţāminah (south)", "松本", "?", &"near Douma, ".repeat(9)]
    {
        coalition.list(&attacker(place.trim()));
    }
    let dir = home.path().join("list");
    coalition.publish(&dir);
    assert_read(&need(Need::FollowTheMoney), &dir);
    assert_accepted(&coalition, &dir);
}
