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
