//! The main use with real input: subjects of the official OFAC list are imported, tabled through three nodes, and
//! appear complete on every member's list.

use std::collections::BTreeMap;
use std::path::Path;

use crate::support::Setup;
use comity_core::Role;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::Subject;
use comity_import::{Format, Progress};
use comity_testkit::{Need, need};

const UIDS: [u64; 6] = [21623, 16235, 9352, 22253, 20069, 28264];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs outside test data"]
async fn six_real_subjects_are_complete_on_every_members_list() {
    let folder_text = need(Need::Data("data/lists/us-ofac-sdn-2021-07"));
    let folder = Path::new(&folder_text);
    let official = subjects(folder);
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let proposer = setup.context("FR", Role::Operator);
    for (place, uid) in UIDS.into_iter().enumerate() {
        let uid_text = uid.to_string();
        let import = ["import", "ofac-csv", &folder_text, "--record", &uid_text, "--draft", "--tier", "official"];
        let draft = setup.ok("FR", Role::Operator, &import).await;
        let proposal = draft["id"].as_str().unwrap();
        setup.complete("FR", proposal).await;
        let ballot = setup.table("FR", proposal).await;
        setup.vote("FR", &ballot).await;
        setup.vote("DE", &ballot).await;
        setup.runner.until("the entry", &proposer, &["list", "list"], |list| list["entries"][place].is_object()).await;
    }
    for member in ["FR", "DE", "CA"] {
        let operator = setup.context(member, Role::Operator);
        let listed = setup
            .runner
            .until("six agreed entries", &operator, &["list", "list"], |answer| {
                let entries = answer["entries"].as_array();
                entries.is_some_and(|e| e.len() == UIDS.len() && e.iter().all(|e| e["agreed"] == true))
            })
            .await;
        for (uid, entry) in UIDS.iter().zip(listed["entries"].as_array().unwrap()) {
            let id = entry["id"].as_str().unwrap();
            let shown = setup.ok(member, Role::Operator, &["list", "show", id]).await;
            let subject = &shown["public_part"]["subject"];
            // The whole subject as the importer reads it from the official files: names, dates, identifiers, addresses,
            // programmes, links, notes.
            let mut expected = serde_json::to_value(&official[&uid.to_string()]).unwrap();
            // A link to the research centre carries its number if the centre was listed first.
            let links = expected.get_mut("links").and_then(|links| links.as_array_mut()).into_iter().flatten();
            for link in links.filter(|link| link["record"]["id"] == "9352" && UIDS[3..].contains(uid)) {
                link["name"] = listed["entries"][2]["id"].clone();
                link["record"] = serde_json::json!({ "list": "agreed", "id": link["name"] });
            }
            assert_eq!(*subject, expected, "uid {uid} as {id} on the list of {member}");
        }
        spot_checks(&setup, member, &listed).await;
    }
}

/// The subjects of the official list, by id, as the importer reads them.
fn subjects(folder: &Path) -> BTreeMap<String, Subject> {
    let format: Format = "ofac-csv".parse().unwrap();
    let mut found = BTreeMap::new();
    let mut take = |designation: Designation| {
        found.insert(designation.record.id, designation.subject);
        Ok(())
    };
    let files = [folder.to_owned()];
    comity_import::read(format, format.list().parse().unwrap(), &files, &Progress::default(), &mut take).unwrap();
    found
}

/// Compares with values that were taken directly from the official files, so that an error of the importer is found,
/// too.
async fn spot_checks(setup: &Setup, member: &str, listed: &serde_json::Value) {
    let expected: [(&str, &[&str], &[&str]); 6] = [
        (
            "METALLIC MANUFACTURING FACTORY",
            &["29 May Street", "P.O. Box 12184", "NPWMD", "MECHANICAL CONSTRUCTION FACTORY"],
            &[],
        ),
        (
            "AL-HASSAN, Bassam",
            &[
                "HASSAN, Bassam",
                "HASAN, Bassam",
                "HASAN, Basam",
                "1960",
                "1961",
                "1962",
                "Homs",
                "\"SYRIA\"",
                "Brigadier General",
            ],
            &["\"addresses\""],
        ),
        (
            "SCIENTIFIC STUDIES AND RESEARCH CENTER",
            &["CENTRE D'ETUDES ET RECHERCHES", "SSRC", "weak", "P.O. Box 4470", "Damascus"],
            &[],
        ),
        (
            "QUWAYDIR, Muhammed Bin-Muhammed Faris",
            &[
                "KWEIDER, Muhammad",
                "QUAYDIR, Muhammad",
                "KWEITER, Muhammad",
                "QASSAR, Samir",
                "004123298",
                "1967-07-21",
                "Damascus",
            ],
            &[],
        ),
        ("MAHROUS, Iyad Mohammad Esam", &["MAHRUS, Iyad", "N006478882", "1971-05-12"], &["\"addresses\""]),
        (
            "LI, Jiadong",
            &[
                "DPRK3",
                "CYBER2",
                "1EfMVkxQQuZfBdocpJu6RUsCJvenQWbQyE",
                "8613314257947",
                "210302198701102136",
                "blackjack1987",
                "khaleesi",
                "LAZARUS GROUP",
                "Anshan",
            ],
            &[],
        ),
    ];
    for ((name, holds, lacks), entry) in expected.iter().zip(listed["entries"].as_array().unwrap()) {
        assert_eq!(entry["subject"], *name);
        let shown = setup.ok(member, Role::Operator, &["list", "show", entry["id"].as_str().unwrap()]).await;
        let text = shown["public_part"]["subject"].to_string();
        holds.iter().for_each(|word| assert!(text.contains(word), "{word} of {name} on the list of {member}:\n{text}"));
        lacks
            .iter()
            .for_each(|word| assert!(!text.contains(word), "{word} of {name} on the list of {member}:\n{text}"));
    }
}
