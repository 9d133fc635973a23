//! A job imports the replaced files of a folder, under a name that can do nothing else.

use std::fs::{self, File};
use std::time::{Duration, SystemTime};

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator, Policy};
use serde_json::Value;

use crate::support::Setup;

fn list_of(name: &str) -> String {
    format!(
        r#"<CONSOLIDATED_LIST dateGenerated="2026-01-01T00:00:00Z"><INDIVIDUALS><INDIVIDUAL>
        <FIRST_NAME>{name}</FIRST_NAME><REFERENCE_NUMBER>1</REFERENCE_NUMBER>
        </INDIVIDUAL></INDIVIDUALS></CONSOLIDATED_LIST>"#
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn a_job_imports_only_replaced_files_and_can_do_nothing_else() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let pins = setup.file("pins.yaml", "enforced: false\nimports_only: [desk-1]\n");
    setup.approved("FR", Policy, &["policy", "pins", "--apply", &pins]).await;
    let forced = ["import", "un-xml", &setup.file("forced.xml", &list_of("ADA DOE")), "--force"];
    for command in [&["proposal", "list"][..], &["ballot", "list"], &["import", "retire", "one"], &forced] {
        setup.refused(Exit::RoleMayNot, "FR", Operator, command, &["IMPORTS_ONLY"]).await;
    }

    let folder = setup.file_at("lists");
    fs::create_dir(&folder).unwrap();
    fs::write(folder.join("lists.txt"), "\u{feff}# Ours\r\nun-xml 1.xml --list one\r\n\r\nun-xml 2.xml --list two\r\n")
        .unwrap();
    let put = |name: &str, text: &str, hours_ago: u64| {
        fs::write(folder.join(name), text).unwrap();
        let then = SystemTime::now() - Duration::from_secs(hours_ago * 3_600);
        File::options().write(true).open(folder.join(name)).unwrap().set_modified(then).unwrap();
    };
    let run = async |member| {
        let said = setup.run(member, Operator, &["import", "folder", folder.to_str().unwrap(), "-o", "json"]).await;
        let shown: Value = serde_json::from_str(&said.out).unwrap();
        let statuses = shown["lists"].as_array().unwrap().iter().map(|row| row["status"].as_str().unwrap());
        (said.exit, Vec::from_iter(statuses).join(" "))
    };
    let last_imports = async || setup.ok("FR", Approver, &["import", "lists"]).await;
    put("1.xml", "<CONSOLIDATED_LIST><INDIVID", 9);
    put("2.xml", &list_of("ADA DOE"), 9);
    assert_eq!(run("FR").await, (Exit::Error, "failed imported".into()));
    put("1.xml", &list_of("RITA ROE"), 8);
    assert_eq!(run("FR").await, (Exit::Ok, "imported not_replaced".into()));
    let before = last_imports().await;
    assert_eq!(run("FR").await.1, "not_replaced not_replaced");
    assert_eq!(last_imports().await, before, "a file that was not replaced does not make its list fresh");
    put("1.xml", &list_of("RITA ROE"), 7);
    put("2.xml", &list_of("ADA DAY"), 7);
    assert_eq!(run("FR").await.1, "unchanged imported");
    let reassigned = ["import", "un-xml", forced[2], "--list", "two", "--member", "FR"];
    setup.refused(Exit::RoleMayNot, "FR", Operator, &reassigned, &["IMPORTS_ONLY"]).await;
    // Germany's node lacks these imports, as one that was restored would.
    assert_eq!(run("DE").await.1, "imported imported");
}
