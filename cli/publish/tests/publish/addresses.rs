//! Addresses of the public site stay valid when their entries change or leave the list.

use comity_core::list::Ground;
use comity_core::testing::{Say, member};

use crate::support::{Coalition, contents, person, text};

#[test]
fn former_entries_keep_their_pages_and_annulled_names_are_erased() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let names = ["Former", "Wrongly", "Alias of Wrongly", "Double", "Stays"];
    let [former, wrong, alias, double, stays] = names.map(|name| coalition.list(&person(name)));
    coalition.publish_site(&dir);
    coalition.delist(&former, Ground::Death);
    coalition.merge(&alias, &wrong);
    coalition.delist(&wrong, Ground::CourtAnnulment);
    coalition.merge(&double, &stays);
    coalition.publish_site(&dir);
    assert_eq!(coalition.problem(&dir), None);
    let files = contents(&dir);

    let page = |id: &comity_core::list::EntryId| text(&files, &format!("en/entry/{id}.html"));
    for id in [&former, &wrong, &alias, &double] {
        assert!(page(id).contains("<meta name=\"robots\" content=\"noindex\">"), "{id}");
        for hidden in ["P-", "Street of", "What "] {
            assert!(!page(id).contains(hidden), "{id} still says {hidden}");
        }
    }
    assert!(!page(&stays).contains("noindex"));
    assert!(page(&former).contains("Former") && page(&former).contains("No longer on this list"));
    assert!(page(&double).contains(&format!("entry/{stays}.html")));
    for id in [&wrong, &alias] {
        assert!(page(id).contains("Annulled: do not rely on this entry any more"), "{}", page(id));
        assert!(page(id).contains("a court annulled the listing"), "{}", page(id));
    }
    for (path, bytes) in &files {
        assert!(!String::from_utf8_lossy(bytes).contains("Wrongly"), "{path} still names who was annulled");
    }
    let index = text(&files, "assets/index.js");
    assert!(index.contains("Former") && !index.contains("What Former did"));
    for annulled in [&wrong, &alias] {
        assert!(index.contains(&format!("[\"{annulled}\",3,[],[],[],[],[],[],[]]")), "{annulled}");
    }
}

/// Links stay valid: the page says that it has no entries.
#[test]
fn pages_of_countries_and_states_stay_when_empty() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let (ada, bob) = (coalition.list(&person("Ada")), coalition.list(&person("Bob")));
    coalition.attach("DE", &ada, "DE-1");
    let mut moved = person("Bob");
    moved["subject"]["addresses"][0]["country"] = "LB".into();
    coalition.amend(&bob, &moved);
    coalition.publish_site(&dir);
    let before = contents(&dir);
    coalition.history.say(member("DE"), Say::End(ada.clone(), "DE-1".to_owned()));
    coalition.delist(&ada, Ground::Death);
    coalition.delist(&bob, Ground::CriteriaNoLongerMet);
    coalition.publish_site(&dir);
    assert_eq!(coalition.problem(&dir), None);
    let files = contents(&dir);
    assert!(before.keys().all(|path| files.contains_key(path)));
    for page in ["country/sy/index.html", "country/lb/index.html", "state/de/index.html"] {
        assert!(text(&before, &format!("en/{page}")).contains("entry/CW"), "{page}");
        assert!(text(&files, &format!("en/{page}")).contains("There is no entry here."), "{page}");
    }
    assert!(!text(&files, "en/countries.html").contains("country/sy"));
}

/// Long lists are divided by letters. A page stays when its last name is changed or delisted.
#[test]
#[ignore = "slow"]
fn letter_pages_stay_when_empty() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    // So many names have the same first letter that they are divided by the second.
    let many: Vec<_> = (0..205).map(|n| coalition.list(&person(&format!("Aa{n}")))).collect();
    let [amended, left, merged] = ["Ab", "Ac", "Quentin"].map(|name| coalition.list(&person(name)));
    coalition.publish_site(&dir);
    let before = contents(&dir);
    for page in ["begins-a", "begins-ab", "begins-ac", "begins-q", "begins-x", "begins-7"] {
        for list in ["names", "country/sy", "incident/2017-04-04-sy-khan-shaykhun"] {
            assert!(before.contains_key(&format!("ar/{list}/{page}.html")), "{list}/{page}");
        }
    }
    coalition.amend(&amended, &person("Zoe"));
    coalition.delist(&left, Ground::Death);
    coalition.merge(&merged, &many[0]);
    coalition.publish_site(&dir);
    assert_eq!(coalition.problem(&dir), None);
    let after = contents(&dir);
    let gone: Vec<&String> = before.keys().filter(|path| !after.contains_key(*path)).collect();
    assert_eq!(gone, Vec::<&String>::new());
    for letters in ["ab", "ac", "q"] {
        assert!(
            text(&after, &format!("en/names/begins-{letters}.html")).contains("There is no entry here."),
            "{letters}"
        );
    }
    assert!(text(&after, "en/names/begins-z.html").contains("Zoe"));
    // No link leads to an empty page.
    assert!(!text(&after, "en/names/index.html").contains("begins-q"));

    // Only an annulment removes a page, because no trace of the name may remain.
    let wrong = coalition.list(&person("Ad"));
    coalition.publish_site(&dir);
    assert!(contents(&dir).contains_key("en/names/begins-ad.html"));
    coalition.delist(&wrong, Ground::MistakenIdentity);
    coalition.publish_site(&dir);
    assert!(!contents(&dir).contains_key("en/names/begins-ad.html"));
}
