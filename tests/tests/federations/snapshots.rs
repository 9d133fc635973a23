//! Two published snapshots of an official list are compared. Exactly the changes between them are reported.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::support::Setup;
use comity_core::Role::Operator;
use comity_core::official::designation::Designation;
use comity_import::{Format, Progress};
use comity_testkit::{Need, need};

fn read(files: &str) -> BTreeMap<String, Designation> {
    let format: Format = "ofac-csv".parse().unwrap();
    let mut all = BTreeMap::new();
    let mut take = |designation: Designation| {
        all.insert(designation.record.id.clone(), designation);
        Ok(())
    };
    let (list, files) = (format.list().parse().unwrap(), [PathBuf::from(files)]);
    comity_import::read(format, list, &files, &Progress::default(), &mut take).unwrap();
    all
}

/// The numbers in the first column of the list's main file.
fn numbers(files: &str) -> BTreeSet<String> {
    let text = std::fs::read(Path::new(files).join("sdn.csv")).unwrap();
    let rows = text.split(|byte| *byte == b'\n').filter(|row| row.first().is_some_and(u8::is_ascii_digit));
    let number = |row: &[u8]| String::from_utf8_lossy(row.split(|byte| *byte == b',').next().unwrap()).into_owned();
    rows.map(number).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs outside test data"]
async fn ofacs_changes_from_2019_to_2021_are_reported() {
    let folder = need(Need::Data("data/lists"));
    let [before, after] = ["us-ofac-sdn-2019-01", "us-ofac-sdn-2021-07"].map(|list| format!("{folder}/{list}"));
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    for list in [&before, &after] {
        setup.ok("FR", Operator, &["import", "ofac-csv", list]).await;
    }
    let diff = setup.ok("FR", Operator, &["import", "diff", "us-ofac-sdn"]).await;
    let told = |what: &str| -> BTreeSet<String> {
        diff[what].as_array().unwrap().iter().map(|record| record["record"].as_str().unwrap().to_owned()).collect()
    };
    let (old, new) = (numbers(&before), numbers(&after));
    assert_eq!(told("added"), new.difference(&old).cloned().collect());
    assert_eq!(told("removed"), old.difference(&new).cloned().collect());
    let (old, new) = (read(&before), read(&after));
    let changed = old.iter().filter(|(id, designation)| new.get(*id).is_some_and(|now| now != *designation));
    assert_eq!(told("changed"), changed.map(|(id, _)| id.clone()).collect());
    assert!(told("changed").len() > 800, "{}", told("changed").len());
}
