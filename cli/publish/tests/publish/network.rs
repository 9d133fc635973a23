//! Links on the pages of both their ends.

use comity_core::list::{EntryId, Ground};
use comity_publish::{FollowedFolder, How, Pages};
use serde_json::{Value, json};

use crate::support::{Coalition, contents, person, text};

fn front(name: &str, of: &EntryId) -> Value {
    let mut part = person(name);
    part["subject"]["links"] =
        json!([{ "relation": "front_for", "name": of, "record": { "list": "agreed", "id": of } }]);
    part
}

#[test]
fn a_renewed_folder_has_the_present_names_and_no_annulled_one() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    let dir = home.path().join("list");
    let mut folder = FollowedFolder::new(&dir, None);
    // Verifying compares each file with a fresh one, and refuses any other file.
    let mut renew = |coalition: &Coalition| {
        folder.publish(&coalition.proven(), How { pages: Pages::With, replaces_edited: false }).unwrap();
        assert_eq!(coalition.problem(&dir), None);
        contents(&dir)
    };
    let hub = coalition.list(&person("Meridan"));
    assert_eq!(hub.to_string(), "CW-2026-0001", "the random histories link to such numbers");
    renew(&coalition);
    let fronts: Vec<EntryId> = (0..21).map(|n| coalition.list(&front(&format!("Front {n}"), &hub))).collect();
    let (of_hub, of_front, all) =
        (format!("fr/entry/{hub}.html"), format!("en/entry/{}.html", fronts[0]), format!("ar/links/{hub}-1.html"));
    let files = renew(&coalition);
    assert!(text(&files, &of_hub).contains("Utilise comme écran") && text(&files, &of_hub).contains(">21 au total<"));
    assert!(fronts.iter().all(|id| text(&files, &all).contains(&format!("../entry/{id}.html"))));

    coalition.amend(&hub, &person("Meridan </text><script>"));
    let page = text(&renew(&coalition), &of_front);
    assert!(page.contains("Meridan &#60;/text&#62;") && !page.contains("<script>") && page.contains("lists nobody"));
    for id in &fronts[1..3] {
        coalition.amend(id, &person("No front"));
        let files = renew(&coalition);
        assert!(!files.contains_key(&all) && !text(&files, &of_hub).contains(&id.to_string()));
    }

    coalition.delist(&hub, Ground::MistakenIdentity);
    for (path, bytes) in renew(&coalition) {
        assert!(!String::from_utf8_lossy(&bytes).contains("Meridan"), "{path}");
    }
}

#[test]
fn a_centre_shows_its_director_and_fronts_by_name_and_its_staff_as_a_group_with_a_list() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    let (centre, dir) = (coalition.list(&person("Centre")), home.path().join("list"));
    let groups = [("Employee", "employed_by", 101), ("Front", "front_for", 4), ("Head", "director_of", 1)];
    for (name, relation, count) in groups {
        for number in 0..count {
            let mut part = front(&format!("{name} {number}"), &centre);
            part["subject"]["links"][0]["relation"] = relation.into();
            coalition.list(&part);
        }
    }
    coalition.publish_site(&dir);
    let files = contents(&dir);
    let page = text(&files, &format!("en/entry/{centre}.html"));
    let (picture, list) = page.split_once("id=\"all-ties\"").unwrap();
    assert_eq!([">Head ", ">Front ", ">Employee ", ">101 in all<"].map(|it| picture.matches(it).count()), [1, 4, 0, 1]);
    assert!([">Head ", ">Front ", ">Employee "].map(|it| list.find(it).unwrap()).is_sorted());
    let staff =
        [1, 2].map(|page| text(&files, &format!("en/links/{centre}-{page}.html")).matches(">Employee ").count());
    assert_eq!(staff, [95, 6]);
}
