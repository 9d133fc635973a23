//! Writes the files with which later versions are compared. tests/README.md says how to use it.

use std::fs;

use serde_json::Value;

use crate::released::Release;
use crate::released::answers::questions;
use crate::released::command_lines::{commands, examples};
use crate::released::interface::todays_interface;
use crate::released::kept::Kept;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "writes a new version into tests/released, named by COMITY_RELEASED"]
async fn keep_this_version() {
    let release =
        Release::named(&std::env::var("COMITY_RELEASED").expect("COMITY_RELEASED names a folder of tests/released"));
    let write = |file: &str, lines: Vec<String>| fs::write(release.folder.join(file), lines.join("\n") + "\n").unwrap();
    write("interface.txt", todays_interface().into_iter().collect());
    write("commands.tsv", commands());
    write("examples.txt", examples());
    let kept = Kept::start(&release).await;
    fs::create_dir_all(release.folder.join("expected")).unwrap();
    for [name, context, command] in questions(&release.read("questions.tsv")) {
        let answer: Value = kept.ask(context, command).unwrap();
        write(&format!("expected/{name}.json"), vec![serde_json::to_string_pretty(&answer).unwrap()]);
    }
}
