//! The table of entries by states, and the front page.

use calamine::{Reader as _, Xlsx, open_workbook};
use comity_core::list::{Ground, Motion};
use comity_core::testing::member;
use comity_publish::{FollowedFolder, How, Pages};

use crate::support::{Coalition, contents, person, text};

#[test]
fn each_state_counts_once_for_each_listed_entry_on_which_its_measure_is_in_force() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    let dir = home.path().join("list");
    let [bob, ada, former] = ["Bob", "Ada <b>", "Former"].map(|name| coalition.list(&person(name)));
    for (n, (state, entry)) in
        [("DE", &ada), ("DE", &ada), ("CA", &ada), ("DE", &bob), ("FR", &former)].into_iter().enumerate()
    {
        coalition.attach(state, entry, &format!("M-{n}"));
    }
    coalition.attach_so("FR", &bob, "later", |measure| measure.from = "2099-01-01".parse().unwrap());
    coalition.delist(&former, Ground::Death);
    coalition.history.decide(member("FR"), Motion::Suspend { target: member("CA") });
    let export = coalition.history.export(comity_core::testing::Depth::Public, &["FR", "DE"].map(member)).to_bytes();
    let proven = comity_publish::ProvenList::new(&export, &coalition.history.federation.genesis).unwrap();
    comity_publish::publish(&dir, &proven, How { pages: Pages::With, replaces_edited: false }).unwrap();
    let files = contents(&dir);

    let (table, front) = (text(&files, "en/states.html"), text(&files, "en/index.html"));
    let in_order = |page: &str, texts: &[&str]| {
        texts.iter().fold(page, |rest, text| rest.split_once(text).unwrap_or_else(|| panic!("{text} in {page}")).1);
        assert!(!page.replace("Former entries are", "").contains("Former"), "{page}");
    };
    let rows = ["<td>2</td><td>✓</td><td></td><td>✓</td>", "<td>1</td><td></td><td></td><td>✓</td>"];
    in_order(&table, &["Canada", "France", "Germany", "Ada &#60;b", rows[0], "Bob", rows[1]]);
    let bars = ["Person</span> <strong>2<", "Germany</a> <strong>2<", "\"100%\"", "Canada</a> <strong>1<", "\"50%\""];
    in_order(
        &front,
        &[
            &["Members: 2", "<p>France, Germany</p>"][..],
            &bars,
            &["Latest changes", &former.to_string(), "4 April 2017"],
        ]
        .concat(),
    );

    let mut book: Xlsx<_> = open_workbook(dir.join("fr/list.xlsx")).unwrap();
    let sheet = book.worksheet_range("Qui sanctionne qui").unwrap();
    let rows = sheet.rows().map(|row| Vec::from_iter(row[1..].iter().map(ToString::to_string)).join("|"));
    assert_eq!(Vec::from_iter(rows), ["Nom|Nombre d’États|Allemagne|Canada|France", "Bob|1|✓||", "Ada <b>|2|✓|✓|"]);
}

#[test]
#[ignore = "slow"]
fn a_renewed_table_links_to_its_new_page() {
    let (home, mut coalition) = (tempfile::tempdir().unwrap(), Coalition::new());
    let dir = home.path().join("list");
    let mut folder = FollowedFolder::new(&dir, None);
    for (entries, is_divided) in [(500, false), (1, true)] {
        (0..entries).for_each(|_| drop(coalition.list(&person("Ada"))));
        folder.publish(&coalition.proven(), How { pages: Pages::With, replaces_edited: false }).unwrap();
        assert_eq!(std::fs::read_to_string(dir.join("en/states.html")).unwrap().contains("states-2.html"), is_divided);
    }
    assert_eq!(coalition.problem(&dir), None);
}

#[test]
fn cited_states_that_are_no_members_are_set_apart_dated_and_not_counted() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let mut part = person("Ada");
    let records = ["ch-seco", "fr-tresor", "own-notes"].map(|list| serde_json::json!({ "list": list, "id": "1" }));
    part["subject"]["source_records"] = records.to_vec().into();
    coalition.list(&part);
    coalition.publish_site(&dir);
    let table = text(&contents(&dir), "en/states.html");
    let order =
        ["Nobody keeps that up to date", "Germany", "cited\"><span>Switzerland", "<td>0</td>", "○", "2026</td>"];
    crate::attribution::assert_in_order(&table, &order);
    assert_eq!(table.matches("○</td>").count(), 1, "{table}");
}
