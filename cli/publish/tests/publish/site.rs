//! The pages of the public site: their texts, their links, and the pages that a change rewrites.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use calamine::{Data, DataType as _, Reader as _, Xlsx, open_workbook};
use comity_core::list::export::KnownVoterRule;
use comity_core::list::{EntryId, Ground};
use comity_core::members::contact::Contact;
use comity_core::testing::{Depth, Federation, History, Say, member};
use comity_core::values::canonical::Hex32;
use comity_publish::{
    FollowedFolder, FollowedList, How, KnownFolder, Pages, PublishError, RenderCounts, publish, publish_after,
};
use comity_testkit::{Need, need};
use serde_json::json;

use crate::support::large::{everything, large_list};
use crate::support::{Coalition, contents, person, text};

const SITE: How = How { pages: Pages::With, replaces_edited: false };

/// The values of `href` and `src` in a page.
fn links(page: &str) -> impl Iterator<Item = &str> {
    let after = page.split(" href=\"").skip(1).chain(page.split(" src=\"").skip(1));
    after.map(|rest| rest.split('"').next().unwrap())
}

/// The file that a link on a page leads to.
fn target(page: &str, link: &str) -> String {
    let mut folders: Vec<&str> = page.split('/').collect();
    folders.pop();
    let path = link.split('#').next().unwrap();
    if path.is_empty() {
        return page.to_owned();
    }
    for part in path.split('/') {
        match part {
            ".." => assert!(folders.pop().is_some(), "{page}: {link} leads out of the folder"),
            part => folders.push(part),
        }
    }
    folders.join("/")
}

#[test]
#[ignore = "slow"]
fn a_large_site_is_the_same_from_every_member_and_has_no_broken_links() {
    let home = tempfile::tempdir().unwrap();
    let (ours, theirs) = (home.path().join("ours"), home.path().join("theirs"));
    let coalition = large_list();
    let mut list = FollowedList::new(&coalition.history.federation.genesis, KnownVoterRule::FOUNDERS, None);
    // Each member's node has collected other signatures.
    for (dir, cosigners) in [(&ours, ["FR", "DE"]), (&theirs, ["DE", "CA"])] {
        let export = coalition.history.export(Depth::Public, &cosigners.map(member)).to_bytes();
        publish(dir, list.prove(export).unwrap(), SITE).unwrap();
    }
    let files = contents(&ours);
    let other = contents(&theirs).into_iter().filter(|(path, bytes)| files.get(path) != Some(bytes));
    assert_eq!(other.map(|(path, _)| path).collect::<Vec<_>>(), ["index.json", "proof.json"]);
    // This also verifies the second export from its beginning.
    assert_eq!(coalition.problem(&theirs), None);

    for (path, bytes) in files.iter().filter(|(path, _)| path.ends_with(".html")) {
        let page = std::str::from_utf8(bytes).unwrap();
        // A table of entries by states has the whole of a usual list, to be printed at once.
        assert!(bytes.len() < 100_000 || path.contains("/states"), "{path}: {} bytes", bytes.len());
        assert!(!page.to_lowercase().contains("not sanctioned"), "{path}");
        for link in links(page) {
            assert!(!link.contains(':') && !link.starts_with('/'), "{path}: {link} is not relative");
            let target = target(path, link);
            assert!(files.contains_key(&target), "{path}: {link} leads to {target}, which is not there");
            if let Some((_, place)) = link.split_once('#') {
                assert!(text(&files, &target).contains(&format!("id=\"{place}\"")), "{path}: {link}");
            }
        }
    }
    // Every entry is found without a script.
    for language in ["en", "fr", "ar"] {
        let lists = files.iter().filter(|(path, _)| path.starts_with(&format!("{language}/names/")));
        let pages: Vec<(&str, String)> =
            lists.map(|(path, bytes)| (path.as_str(), String::from_utf8(bytes.clone()).unwrap())).collect();
        let found: BTreeSet<String> =
            pages.iter().flat_map(|(path, page)| links(page).map(|link| target(path, link))).collect();
        let entries = files.keys().filter(|path| path.starts_with(&format!("{language}/entry/")));
        let listed = entries.filter(|path| !text(&files, path).contains("noindex"));
        assert!(listed.clone().count() > 1_900 && listed.clone().all(|path| found.contains(path)), "{language}");
    }
}

#[test]
fn an_entry_page_begins_with_who_and_why_and_names_the_states() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&everything("Ada"));
    coalition.attach("DE", &ada, "DE-1");
    coalition.attach_so("FR", &ada, "FR-1", |measure| measure.from = "2099-01-01".parse().unwrap());
    let bob = coalition.list(&person("Bob"));
    coalition.publish_site(&dir);
    let files = contents(&dir);

    let page = text(&files, &format!("en/entry/{ada}.html"));
    let main = &page[page.find("<main").unwrap()..];
    let first = |word: &str| main.find(word).unwrap_or_else(|| panic!("{word} is missing:\n{main}"));
    let order = [
        "Director of Branch 450",
        "Yes, this person is on this list.",
        "Wrong, or not you?",
        "Khan Shaykhun",
        "States that have measures in force",
        "Germany",
        "Who it is",
        "Many people share a name",
        "What each state has imposed",
    ];
    assert!(order.map(first).is_sorted(), "{main}");
    assert!(main.contains("<li data-state=\"FR\" hidden>"), "what begins in 2099 is in force:\n{main}");
    assert!(text(&files, &format!("en/entry/{bob}.html")).contains("<strong>No measure known here.</strong>"));
    for (language, answer) in
        [("fr", "Oui, cette personne figure sur cette liste."), ("ar", "نعم، هذا الشخص مدرج في هذه القائمة.")]
    {
        assert!(text(&files, &format!("{language}/entry/{ada}.html")).contains(answer));
    }
    for (page, heading) in [
        (format!("ar/entry/{ada}"), "\"ar\">أمجد العباس"),
        (format!("ar/entry/{bob}"), "\"\">Bob"),
        (format!("fr/entry/{ada}"), "\"\">Ada"),
    ] {
        assert!(text(&files, &format!("{page}.html")).contains(&format!("<h1><bdi lang={heading}<")), "{page}");
    }
    let incident = text(&files, "en/incident/2017-04-04-sy-khan-shaykhun/index.html");
    for said in ["4 April 2017", "sarin", "Germany", &ada.to_string(), &bob.to_string()] {
        assert!(incident.contains(said), "{said}:\n{incident}");
    }
}

#[test]
#[ignore = "needs jq"]
fn the_commands_on_the_pages_find_an_entry_and_a_removal() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let [_, bob, _] = ["Ada", "Bob", "Eve"].map(|name| coalition.list(&person(name)));
    coalition.pass(2 * 24 * 3600);
    coalition.delist(&bob, Ground::Death);
    coalition.publish_site(&dir);
    let run = |page: &str, word: &str, from: &Path| {
        let page = fs::read_to_string(dir.join(page)).unwrap();
        let mut commands = page.split("<code>").skip(1).map(|rest| rest.split_once("</code>").unwrap().0);
        let command = quick_xml::escape::unescape(commands.find(|command| command.contains(word)).unwrap()).unwrap();
        String::from_utf8(Command::new("sh").args(["-c", &command]).current_dir(from).output().unwrap().stdout).unwrap()
    };
    let entry = run("en/check.html", "sed -n", home.path());
    assert!(entry.contains("What Ada did.") && !entry.contains("Eve"), "{entry}");
    need(Need::Program("jq"));
    let changes = run("en/data.html", "proof.json", &dir);
    assert_eq!(changes.split_once('\t').unwrap().1, format!("{bob}\tdelisted\n"));
}

#[test]
fn the_instructions_on_the_site_require_proven_pages() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    Coalition::new().publish_site(&dir);
    let files = contents(&dir);
    for language in ["en", "fr", "ar"] {
        for page in ["check.html", "position.html"] {
            let page = text(&files, &format!("{language}/{page}"));
            assert!(page.contains("comity list verify ./list --genesis genesis.json --require-pages<"), "{page}");
        }
    }
}

#[test]
fn workbooks_have_translated_texts_real_dates_and_the_right_direction() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&everything("=Ada()"));
    coalition.attach("DE", &ada, "DE-1");
    coalition.publish_site(&dir);
    for (language, state, imposed) in
        [("en", "Germany", "asset freeze"), ("fr", "Allemagne", "gel des avoirs"), ("ar", "ألمانيا", "تجميد الأصول")]
    {
        let mut workbook: Xlsx<_> = open_workbook(dir.join(language).join("list.xlsx")).unwrap();
        let sheets = workbook.worksheets();
        assert_eq!(sheets.len(), 7);
        let about = &sheets[0].1;
        assert!(about.rows().any(|row| row[1].to_string().contains("Testing federation")), "{about:?}");
        let row = |sheet: usize| sheets[sheet].1.rows().nth(1).unwrap();
        assert_eq!((&row(1)[0], &row(1)[1]), (&Data::String(ada.to_string()), &Data::String("=Ada()".to_owned())));
        assert!(row(1)[5].is_datetime(), "the day of the listing is no date: {:?}", row(1));
        assert!(row(3).contains(&Data::String("N 002/345-a".to_owned())), "{:?}", row(3));
        let measure = row(5);
        assert_eq!((measure[2].to_string(), measure[4].to_string()), (state.to_owned(), imposed.to_owned()));
        assert!(measure[8].is_datetime(), "{measure:?}");
        // The workbook's own texts have its language's direction, even if they begin with a word in another script.
        let direction = if language == "ar" { "readingOrder=\"2\"" } else { "readingOrder=\"1\"" };
        let bytes = fs::read(dir.join(language).join("list.xlsx")).unwrap();
        // The workbook's parts are not compressed.
        assert!(String::from_utf8_lossy(&bytes).contains(direction), "{language}");
    }
}

#[test]
#[ignore = "slow"]
fn a_small_change_rewrites_few_pages() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let entries: Vec<_> = (b'A'..=b'Z')
        .cycle()
        .take(300)
        .map(|letter| coalition.list(&person(&format!("{} Person", char::from(letter)))))
        .collect();
    let mut folder = FollowedFolder::new(&dir, None);
    let whole = folder.publish(&coalition.proven(), SITE).unwrap().made;
    let before = contents(&dir);
    for entry in entries.iter().take(10) {
        coalition.attach("DE", entry, &format!("DE/{entry}"));
    }
    let made = folder.publish(&coalition.proven(), SITE).unwrap().made;
    let after = contents(&dir);
    assert_eq!(coalition.problem(&dir), None);
    // Every file with the whole list has three pieces, and the ten entries are in the first.
    assert_eq!(
        (made.pieces * 3, whole.pages),
        (whole.pieces, before.keys().filter(|path| path.contains('/')).count() + 1)
    );
    assert!(made.pages < whole.pages / 5, "{made:?} of {whole:?}");
    // Another run continues from the saved state.
    let (again, _) = publish_after(&dir, &coalition.proven(), SITE, folder.end()).unwrap();
    assert_eq!(again.made, RenderCounts::default());
    let changed: Vec<&String> = after
        .iter()
        .filter(|(path, bytes)| path.ends_with(".html") && before.get(*path) != Some(bytes))
        .map(|(path, _)| path)
        .collect();
    // The pages of the entries, the incident, the states, the position and the changes, and the front page, in three languages.
    assert!(changed.len() <= 3 * (10 + 9), "{changed:#?}");
}

/// Unchanged files are reused from the previous folder. Every page still equals the one made from scratch.
#[test]
#[ignore = "slow"]
fn incremental_and_full_publication_give_the_same_site() {
    const DAY_SECONDS: i64 = 24 * 3600;
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    // Just enough names to need a page for each letter.
    let entries: Vec<EntryId> = (0..203)
        .map(|n: u8| {
            coalition.list(&person(&format!("{}{} Person", char::from(b'A' + n % 26), char::from(b'a' + n / 26))))
        })
        .collect();
    let soon = coalition.history.state.list_time().as_micros() + 2 * DAY_SECONDS * 1_000_000;
    let soon = comity_core::Timestamp::from_micros(soon).unwrap().to_string()[..10].parse().unwrap();
    let mut elsewhere = person("Zz Moved");
    elsewhere["subject"]["addresses"][0]["country"] = "LB".into();
    elsewhere["incidents"] = json!([{"date": "2017-04-04", "place": "KHAN SHAYKHUN", "country": "SY"}, {"date": "2018-04-07", "place": "Douma"}]);
    let contact = Contact { email: Some("sanctions@ministry.example".into()), ..Contact::default() };

    type Step<'s> = (&'static str, Box<dyn Fn(&mut Coalition) + 's>);
    let steps: Vec<Step<'_>> = vec![
        ("the whole list", Box::new(|_| {})),
        ("nothing", Box::new(|_| {})),
        (
            "a measure that begins soon",
            Box::new(|c| c.attach_so("DE", &entries[1], "DE-1", |measure| measure.from = soon)),
        ),
        (
            "another entry after it began",
            Box::new(|c| {
                c.pass(4 * DAY_SECONDS);
                c.attach("FR", &entries[2], "FR-1");
            }),
        ),
        ("another name, country and attack", Box::new(|c| c.amend(&entries[0], &elsewhere))),
        ("one more", Box::new(|c| drop(c.list(&person("Ab Person the Second"))))),
        ("two are one", Box::new(|c| c.merge(&entries[3], &entries[4]))),
        ("the other has another name", Box::new(|c| c.amend(&entries[4], &person("Renamed")))),
        (
            "a measure ended",
            Box::new(|c| drop(c.history.say(member("DE"), Say::End(entries[1].clone(), "DE-1".to_owned())))),
        ),
        (
            "so few that one page holds all names",
            Box::new(|c| entries[10..14].iter().for_each(|id| c.delist(id, Ground::Death))),
        ),
        ("an address for the public", Box::new(|c| c.write_to("FR", contact.clone()))),
        ("an annulment", Box::new(|c| c.delist(&entries[4], Ground::CourtAnnulment))),
    ];
    let mut list = FollowedList::new(&coalition.history.federation.genesis, KnownVoterRule::FOUNDERS, None);
    let mut known: Option<KnownFolder> = None;
    for (what, change) in steps {
        change(&mut coalition);
        known = publish_after(&dir, list.prove(coalition.export(Depth::Public)).unwrap(), SITE, known).unwrap().1;
        assert!(known.is_some(), "{what}");
        assert_eq!(coalition.problem(&dir), None, "{what}");
    }

    // An edit is detected even if the page's modification time is restored.
    let page = dir.join(format!("en/entry/{}.html", entries[20]));
    let (bytes, modified) = (fs::read(&page).unwrap(), fs::metadata(&page).unwrap().modified().unwrap());
    fs::write(&page, [&bytes[..bytes.len() - 1], b"!"].concat()).unwrap();
    fs::File::options().write(true).open(&page).unwrap().set_modified(modified).unwrap();
    let refused = publish_after(&dir, &coalition.proven(), SITE, known);
    assert!(matches!(&refused, Err(PublishError::Edited(edited)) if *edited == page), "{refused:?}");
}

/// `pages.sha256` is changed to match, so only the proof shows that the page is false.
#[test]
fn a_forged_page_is_not_proven_and_is_never_published_again() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    let page = format!("en/entry/{ada}.html");
    let forge = |coalition: &Coalition| {
        let files = contents(&dir);
        let (true_page, list) = (text(&files, &page), text(&files, "pages.sha256"));
        let forged = true_page.replace("Ada", "Eve");
        let hash = |page: &str| Hex32(comity_core::sha256(page.as_bytes())).to_string();
        fs::write(dir.join("pages.sha256"), list.replace(&hash(&true_page), &hash(&forged))).unwrap();
        fs::write(dir.join(&page), forged).unwrap();
        assert!(coalition.problem(&dir).unwrap().starts_with(&page));
    };
    // This machine remembers the folder as it published it, in a file or while it follows the list.
    let (_, known) = publish_after(&dir, &coalition.proven(), SITE, None).unwrap();
    forge(&coalition);
    let (_, known) = publish_after(&dir, &coalition.proven(), SITE, Some(known.unwrap())).unwrap();
    assert_eq!(coalition.problem(&dir), None);
    let mut followed = FollowedFolder::new(&dir, known);
    followed.publish(&coalition.proven(), SITE).unwrap();
    assert!(followed.known().is_some());
    forge(&coalition);
    coalition.list(&person("Bob"));
    followed.publish(&coalition.proven(), SITE).unwrap();
    assert_eq!(coalition.problem(&dir), None);
}

/// The second folder only saves time. Changes to it are never published.
#[test]
fn changes_to_the_second_folder_are_not_published() {
    let home = tempfile::tempdir().unwrap();
    let (dir, beside) = (home.path().join("list"), home.path().join(".list.part"));
    let mut coalition = Coalition::new();
    let entries: Vec<EntryId> = (0..3).map(|n| coalition.list(&person(&format!("Person {n}")))).collect();
    let page = format!("en/entry/{}.html", entries[0]);
    let mut followed = FollowedFolder::new(&dir, None);
    let meddling: [(&str, &dyn Fn()); 4] = [
        ("nothing", &|| {}),
        ("a file more", &|| fs::write(beside.join("en/entry/mine.html"), "mine").unwrap()),
        ("another page", &|| {
            fs::remove_file(beside.join(&page)).unwrap();
            fs::write(beside.join(&page), "mine").unwrap();
        }),
        ("no folder", &|| fs::remove_dir_all(&beside).unwrap()),
    ];
    followed.publish(&coalition.proven(), SITE).unwrap();
    for (number, (what, meddle)) in meddling.into_iter().enumerate() {
        // The second folder exists once the next publication is prepared.
        assert!(followed.known().is_some(), "{what}");
        meddle();
        coalition.attach("DE", &entries[1], &format!("DE-{number}"));
        followed.publish(&coalition.proven(), SITE).unwrap();
        assert_eq!(coalition.problem(&dir), None, "{what}");
    }
    // Both folders have the same page.
    assert!(followed.known().is_some());
    fs::write(beside.join(&page), "mine").unwrap();
    let refused = followed.publish(&coalition.proven(), SITE);
    assert!(matches!(&refused, Err(PublishError::Edited(edited)) if *edited == dir.join(&page)), "{refused:?}");
    drop(followed);
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 1);
}

#[test]
fn a_former_entry_shows_state_measures_still_in_force() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let (ada, wrong) = (coalition.list(&person("Ada")), coalition.list(&person("Wrong")));
    for entry in [&ada, &wrong] {
        coalition.attach("DE", entry, &format!("DE/{entry}"));
        coalition.attach_so("FR", entry, &format!("FR/{entry}"), |measure| {
            measure.until = Some("2026-11-02".parse().unwrap())
        });
    }
    coalition.delist(&ada, Ground::CriteriaNoLongerMet);
    coalition.delist(&wrong, Ground::MistakenIdentity);
    coalition.publish_site(&dir);
    let files = contents(&dir);
    let page = text(&files, &format!("en/entry/{ada}.html"));
    assert!(page.contains("No longer on this list") && page.contains("<li data-state=\"DE\">"), "{page}");
    // The subject can write only to Germany, which decides on its own measure.
    assert_eq!(page.matches("It took a measure").count(), 1, "{page}");
    assert!(page.contains("<li><strong>Germany</strong>") && !page.contains("It proposed the entry"), "{page}");
    let annulled = text(&files, &format!("en/entry/{wrong}.html"));
    assert!(!annulled.contains("Germany") && !annulled.contains("DE/"), "{annulled}");
    // List time passes the last day of a measure, without a decision on the entry.
    coalition.pass(400 * 24 * 3600);
    coalition.list(&person("Later"));
    coalition.publish_site(&dir);
    assert!(!text(&contents(&dir), &format!("en/entry/{ada}.html")).contains("France"));
}

#[test]
fn a_merged_entry_links_to_its_target_and_is_not_shown_as_delisted() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let (ada, double) = (coalition.list(&person("Ada")), coalition.list(&person("Double")));
    coalition.merge(&double, &ada);
    coalition.publish_site(&dir);
    let page = fs::read_to_string(dir.join(format!("en/entry/{double}.html"))).unwrap();
    assert!(page.contains(&format!("entry/{ada}.html")) && page.contains("<dt>Merged with another entry"), "{page}");
    assert!(!page.contains("Delisted on"), "{page}");
}

#[test]
fn an_entry_on_which_forty_states_have_a_measure_is_under_100_kb() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition { history: History::new(Federation::ruled(40, "quorum(1/2)")) };
    let ada = coalition.list(&everything("Ada"));
    let contact = Contact {
        email: Some("sanctions@ministry.example".into()),
        web: Some("https://ministry.example/sanctions".into()),
        post: Some("Ministry of Foreign Affairs, 1 Example Street, 12345 Capital".into()),
    };
    for state in coalition.history.federation.voters() {
        coalition.write_to(state.as_str(), contact.clone());
        coalition.attach_so(state.as_str(), &ada, "2026-14", |measure| {
            measure.imposes.push("travel_ban".parse().unwrap());
        });
    }
    coalition.publish_site(&dir);
    // Arabic letters take two bytes each.
    let bytes = fs::metadata(dir.join(format!("ar/entry/{ada}.html"))).unwrap().len();
    assert!(bytes < 100_000, "{bytes}");
}

#[test]
fn an_edited_folder_is_named_and_replaced_only_when_asked() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    coalition.publish_site(&dir);
    // The second delta has to keep its number.
    coalition.attach("DE", &ada, "DE-1");
    coalition.publish_site(&dir);
    let whole = contents(&dir);
    let page = dir.join(format!("en/entry/{ada}.html"));
    for path in [page.as_path(), &dir.join("names.txt"), &dir.join("index.json")] {
        let bytes = fs::read(path).unwrap();
        // A hard link to an older folder's page must not be written through.
        fs::remove_file(path).unwrap();
        fs::write(path, [bytes.as_slice(), b"edited"].concat()).unwrap();
        assert!(coalition.problem(&dir).is_some(), "{}", path.display());
        assert!(
            matches!(publish(&dir, &coalition.proven(), SITE), Err(PublishError::Edited(edited)) if edited == *path)
        );
        publish(&dir, &coalition.proven(), How { replaces_edited: true, ..SITE }).unwrap();
        assert!(contents(&dir) == whole);
    }
    let (names, index) = (dir.join("pages.sha256"), dir.join("index.json"));
    fs::remove_file(&names).unwrap();
    assert!(matches!(publish(&dir, &coalition.proven(), SITE), Err(PublishError::Edited(edited)) if edited == names));
    publish(&dir, &coalition.proven(), How { replaces_edited: true, ..How::default() }).unwrap();
    assert!(contents(&dir) == whole);
    fs::remove_file(&index).unwrap();
    let refused = publish(&dir, &coalition.proven(), How { replaces_edited: true, ..SITE });
    assert!(matches!(refused, Err(PublishError::NoIndex(_))), "{refused:?}");
    fs::write(&index, &whole["index.json"]).unwrap();

    fs::write(dir.join("en/entry/note.html"), "mine").unwrap();
    assert!(coalition.problem(&dir).unwrap().starts_with("en/entry/note.html"));
    assert!(matches!(
        publish(&dir, &coalition.proven(), How { replaces_edited: true, ..SITE }),
        Err(PublishError::Stranger(_))
    ));
}

#[test]
fn any_changed_or_missing_page_is_detected() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    coalition.publish_site(&dir);
    for (path, bytes) in contents(&dir)
        .into_iter()
        .filter(|(path, _)| path.contains(['/']) || path.starts_with("pages") || path == "index.html")
    {
        let file = dir.join(&path);
        let mut changed = bytes.clone();
        let last = changed.len() - 1;
        changed[last / 2] ^= 1;
        fs::write(&file, changed).unwrap();
        assert!(coalition.problem(&dir).is_some(), "{path} was changed, and nobody saw it");
        fs::remove_file(&file).unwrap();
        assert!(coalition.problem(&dir).is_some(), "{path} is missing, and nobody saw it");
        fs::write(&file, bytes).unwrap();
    }
    assert_eq!(coalition.problem(&dir), None);
}

#[test]
fn a_folder_without_pages_gets_them_only_on_request() {
    let home = tempfile::tempdir().unwrap();
    let (old, new) = (home.path().join("old"), home.path().join("new"));
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    let publish =
        |dir: &Path, pages| publish(dir, &coalition.proven(), How { pages, replaces_edited: false }).unwrap().pages;
    publish(&old, Pages::Without);
    assert_eq!((publish(&old, Pages::AsBefore), publish(&new, Pages::AsBefore) > 0), (0, true));
    let files = contents(&old);
    assert!(publish(&old, Pages::With) > 0 && publish(&old, Pages::AsBefore) > 0);
    assert_eq!(publish(&old, Pages::Without), 0);
    assert!(contents(&old) == files, "pages change a file beside them");
}

#[test]
fn markup_and_formulas_in_any_text_stay_text() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let evil = "</bdi><script>alert(1)</script>\" onload=\"x\" =1+1 &amp; {{ x }}";
    let part = json!({
        "subject": {
            "kind": "person",
            "names": [{"full": evil, "kind": "primary", "language": "x-evil"}, {"full": "=".repeat(500)}],
            "identifiers": [{"kind": "passport", "value": evil, "scheme": evil}],
            "addresses": [{"street": evil, "remark": evil}],
            "positions": [evil], "notes": [evil], "birth_places": [evil], "gender": evil,
        },
        "statement_of_case": evil,
        "incidents": [{"date": "2017-04-04", "place": evil, "agent": evil, "finding": evil}],
        "measures": [{"kind": "asset_freeze", "note": evil}],
    });
    let entry = coalition.list(&part);
    coalition.attach_so("DE", &entry, "DE-1", |measure| measure.legal_act = evil.to_owned());
    coalition.publish_site(&dir);
    assert_eq!(coalition.problem(&dir), None);
    for (path, bytes) in contents(&dir).iter().filter(|(path, _)| path.ends_with(".html")) {
        let page = std::str::from_utf8(bytes).unwrap();
        assert!(!page.contains("<script>") && !page.contains("\" onload"), "{path}");
    }
}

/// The list of pages is from another version, or is damaged. Unknown and edited files are still detected.
#[test]
fn unknown_and_edited_files_are_detected_despite_a_bad_list_of_pages() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    let proven = coalition.proven();
    publish(&dir, &proven, SITE).unwrap();
    let whole = contents(&dir);
    let (names, page, note) =
        (dir.join("pages.sha256"), dir.join(format!("en/entry/{ada}.html")), dir.join("en/entry/note.html"));
    let replacing = How { replaces_edited: true, ..SITE };
    let said = fs::read_to_string(&names).unwrap();
    let other_edition = said.replacen("edition 12", "edition 999", 1);
    assert_ne!(other_edition, said);
    let damaged = said.replacen("  en/entry/", "  en entry/", 1);
    let edit = |path: &Path, text: &str| {
        fs::remove_file(path).unwrap();
        fs::write(path, text).unwrap();
    };

    for (named, asked) in [(&other_edition, SITE), (&other_edition, replacing), (&damaged, replacing)] {
        edit(&names, named);
        fs::write(&note, "mine").unwrap();
        let refused = publish(&dir, &proven, asked);
        assert!(matches!(&refused, Err(PublishError::Stranger(file)) if *file == note), "{refused:?}");
        assert_eq!(fs::read_to_string(&note).unwrap(), "mine");
        fs::remove_file(&note).unwrap();
    }
    edit(&names, &damaged);
    assert!(matches!(publish(&dir, &proven, SITE), Err(PublishError::Pages { .. })));
    edit(&names, &other_edition);
    edit(&page, "edited");
    assert!(matches!(publish(&dir, &proven, SITE), Err(PublishError::Edited(edited)) if edited == page));
    for named in [&other_edition, &damaged, &String::new()] {
        edit(&names, named);
        publish(&dir, &proven, replacing).unwrap();
        assert!(contents(&dir) == whole);
    }

    // An unedited folder of another edition is updated without an option.
    edit(&names, &other_edition);
    publish(&dir, &proven, SITE).unwrap();
    let index = dir.join("index.json");
    let said = fs::read_to_string(&index).unwrap();
    edit(&index, &said.replace("  \"", "\""));
    assert!(matches!(publish(&dir, &proven, SITE), Err(PublishError::Edited(edited)) if edited == index));
}

#[test]
fn an_entry_says_where_to_write_to_the_proposer_and_to_each_state_with_a_measure() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let ada = coalition.list(&person("Ada"));
    coalition.attach("DE", &ada, "DE-1");
    let contact = Contact {
        email: Some("sanctions@ministry.example".into()),
        web: Some("https://ministry.example/sanctions".into()),
        post: Some("1 Example Street, Paris".into()),
    };
    coalition.write_to("FR", contact);
    coalition.publish_site(&dir);
    assert_eq!(coalition.problem(&dir), None);
    let files = contents(&dir);
    for (language, none) in
        [("en", "It gives no address here"), ("fr", "n’indique pas d’adresse"), ("ar", "لا تذكر هذه الدولة عنوانًا")]
    {
        let page = text(&files, &format!("{language}/entry/{ada}.html"));
        for said in [
            "href=\"mailto:sanctions@ministry.example\"",
            "href=\"https://ministry.example/sanctions\"",
            "1 Example Street",
        ] {
            assert!(page.contains(said), "{language}: {said}");
        }
        assert!(text(&files, &format!("{language}/data.html")).contains("href=\"../contacts.json\""), "{language}");
        // Germany has given no address.
        assert_eq!(page.matches(none).count(), 1, "{language}");
    }
}
