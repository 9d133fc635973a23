//! The commands that read a list from files.

use std::fs;

use comity_core::testing::{Depth, Federation, History, member};
use comity_offline::exit::Exit;
use comity_offline::output::{CapturedOutput, Output};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::node::demonstration::no_demonstration;

/// Runs `comity list`, with `~` for the folder.
async fn list(home: &TempDir, options: &str) -> (Exit, CapturedOutput) {
    let line = format!("comity list {options} --genesis ~/genesis.json --state ~/state");
    let arguments = line.split(' ').map(|word| word.replace('~', home.path().to_str().unwrap()));
    let (mut output, captured) = Output::captured();
    (crate::run(arguments, &mut output, no_demonstration).await, captured)
}

fn export(home: &TempDir, name: &str, history: &History) {
    let export = history.export(Depth::Public, &history.federation.voters());
    fs::write(home.path().join(name), export.to_bytes()).unwrap();
}

fn proposal(name: &str) -> Vec<u8> {
    let subject = json!({"kind": "person", "names": [{"full": name, "kind": "primary"}]});
    json!({"subject": subject, "statement_of_case": "Invented."}).to_string().into()
}

#[tokio::test]
async fn a_list_that_is_older_than_one_verified_before_is_refused_or_named_as_older() {
    let home = tempfile::tempdir().unwrap();
    let mut history = History::new(Federation::ruled(3, "quorum(1/2)"));
    let genesis = comity_core::values::canonical::to_vec(history.federation.genesis.document());
    fs::write(home.path().join("genesis.json"), genesis).unwrap();
    let entry = history.list_text(member("FR"), proposal("DRAVENNE, Oskar"));
    export(&home, "monday.json", &history);
    history.list_text(member("FR"), proposal("TERN, Ada"));
    export(&home, "tuesday.json", &history);
    assert_eq!(list(&home, "verify ~/tuesday.json").await.0, Exit::Incomplete, "the history of tests is old");
    assert_eq!(list(&home, "publish ~/copy --from ~/tuesday.json").await.0, Exit::Incomplete);
    assert_eq!(list(&home, "verify ~/tuesday.json --max-age 60000 --report ~/report.html").await.0, Exit::Ok);
    let report = fs::read_to_string(home.path().join("report.html")).unwrap();
    assert!(["PROVEN: the list of", "TERN, Ada", "France"].iter().all(|words| report.contains(words)), "{report}");
    for verb in ["verify", "publish ~/copy --from"] {
        assert_eq!(list(&home, &format!("{verb} ~/monday.json --max-age 60000")).await.0, Exit::VerificationFailed);
    }
    assert!(!home.path().join("copy").exists());

    let (_, captured) = list(&home, "diff ~/monday.json ~/monday.json -o json").await;
    let view: Value = serde_json::from_str(&captured.out()).unwrap();
    let older = json!({"than": "verified", "position": history.state.public_log().size(), "is_part": true});
    assert_eq!(view["older"].as_object().unwrap().values().collect::<Vec<_>>(), [&older]);
    let publish = "publish ~/copy --from ~/monday.json --allow-older --max-age 60000";
    for options in [&format!("network {entry} --from ~/monday.json"), publish] {
        let (exit, captured) = list(&home, options).await;
        assert_eq!(exit, Exit::Ok, "{options}: {}", captured.err());
        assert!(captured.err().contains("is older"), "{options}: {}", captured.err());
    }
}
