//! The steps of docs/how-to/bring-existing-list.md on the published official lists: five members list the network of Syria's Scientific Studies
//! and Research Center, each with its own measures, in a few commands.
#![allow(clippy::print_stderr, reason = "the test prints the commands that it counts")]

mod two_years_later;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs;
use std::process::Stdio;
use std::time::Instant;

use comity_core::Role::{self, Approver, Operator};
use comity_testkit::{Need, need};
use serde_json::Value;

use crate::support::Setup;

const PROPOSER: &str = "US";
const MEMBERS: [&str; 5] = [PROPOSER, "GB", "CA", "AU", "FR"];
const SUBJECTS_MIN: usize = 300;
const PROPOSER_COMMANDS_MAX: usize = 20;
const OTHER_COMMANDS_MAX: usize = 8;
const STATEMENT: &str = "The subject works for or supplies a programme of chemical weapons.";

/// A member's own list.
struct OfficialList {
    member: &'static str,
    format: &'static str,
    file: &'static str,
}

/// France has none among these files: it only votes.
const LISTS: [OfficialList; 4] = [
    OfficialList { member: "US", format: "ofac-csv", file: "us-ofac-sdn-2019-01" },
    OfficialList { member: "GB", format: "uk-ofsi-csv", file: "uk/ofsi-sanctionsconlist-2018-04-13.csv" },
    OfficialList { member: "CA", format: "ca-xml", file: "ca/sema-lmes-2025-05.xml" },
    OfficialList { member: "AU", format: "au-xlsx", file: "au/regulation8_consolidated-2024.xlsx" },
];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough; needs outside test data"]
async fn five_members_list_three_hundred_real_subjects_in_a_few_commands() {
    let folder = need(Need::Data("data/lists"));
    let setup = Setup::start(&MEMBERS, "unanimity").await;
    let ministries = MEMBERS.map(|member| Ministry::new(&setup, member));
    let proposer = &ministries[0];

    for list in &LISTS {
        proposer.import(&folder, list);
    }
    draft(proposer);
    let tabled = proposer.request_and_approve(&["proposal", "table", "--all-drafts"]);
    assert!(tabled >= SUBJECTS_MIN, "{tabled} subjects are tabled");
    for ministry in &ministries {
        assert_eq!(ministry.request_and_approve(&["ballot", "vote", "--all-open", "yes", "--from", PROPOSER]), tabled);
    }
    let mut attached = 0;
    for (ministry, list) in ministries.iter().zip(&LISTS) {
        if list.member != PROPOSER {
            ministry.import(&folder, list);
        }
        attached += ministry.attach_measures();
    }

    setup.agreed(PROPOSER).await;
    let [published, genesis] = ["published", "genesis.json"].map(|name| setup.file_at(name).display().to_string());
    let counts = proposer.json(Operator, &["list", "publish", &published])["counts"].clone();
    assert_eq!(counts["entries"], tabled, "{counts}");
    let verified = proposer.run(Operator, &["list", "verify", &published, "--genesis", &genesis, "--require-pages"]);
    assert!(verified.starts_with("PROVEN"), "{verified}");

    // What follows is the test's own check, and is not counted.
    let listed = setup.ok("FR", Operator, &["list", "list"]).await;
    let entries = listed["entries"].as_array().unwrap();
    let measures: Vec<usize> = entries.iter().map(|entry| entry["measures"].as_array().unwrap().len()).collect();
    let with_measures = measures.iter().filter(|count| **count > 0).count();
    eprintln!("{tabled} subjects are listed, {with_measures} of them with {attached} measures");
    assert!(with_measures >= SUBJECTS_MIN);
    assert_eq!(measures.iter().sum::<usize>(), attached);
    for Ministry { member, commands, .. } in &ministries {
        let missing = setup.ok(member, Operator, &["gaps", "--kind", "missing_measure", "--member", member]).await;
        assert_eq!(missing["gaps"], serde_json::json!([]), "{member}");
        let most = if *member == PROPOSER { PROPOSER_COMMANDS_MAX } else { OTHER_COMMANDS_MAX };
        eprintln!("{member}: {} commands, of at most {most}", commands.get());
        assert!(commands.get() <= most);
    }

    // The others have one list each. France imports the proposer's files only now, and has drafted nothing.
    let late = &ministries[4];
    LISTS.iter().for_each(|list| late.import(&folder, list));
    for ministry in &ministries {
        let mut kinds = BTreeMap::<String, usize>::new();
        for gap in ministry.json(Operator, &["gaps"])["gaps"].as_array().unwrap() {
            *kinds.entry(gap["kind"].as_str().unwrap().to_owned()).or_default() += 1;
        }
        eprintln!("gaps of {}: {kinds:?}", ministry.member);
    }
    let of_texts = "missing_detail,withdrawn_detail,new_at_source,changed_at_source,delisted_at_source";
    assert_eq!(late.json(Operator, &["gaps", "--kind", of_texts])["gaps"], serde_json::json!([]));
}

/// Makes a complete draft for each subject in the scope.
fn draft(proposer: &Ministry<'_>) {
    let scope = proposer.setup.file("scope.toml", &proposer.run(Operator, &["gaps", "scope", "show", "--example"]));
    proposer.run(Operator, &["gaps", "scope", "apply", &scope]);
    let accept = ["match", "accept", "--reason", "checked against the legal acts"];
    let shown = proposer.json(Operator, &accept);
    // Namesakes of employees of the research centre.
    let is_in = |field: &str, number: u32| shown[field].to_string().contains(&format!("\"us-ofac-sdn:{number}\""));
    for number in [21905, 22111, 22119, 22148] {
        assert!(!is_in("pairs", number), "{number}");
    }
    // Only this one has a name that is close enough to be offered to a person.
    assert!(is_in("to_decide_singly", 22119));
    proposer.run(Operator, &[&accept[..], &["--shown", shown["code"].as_str().unwrap()]].concat());
    proposer.run(Operator, &["gaps", "draft", "--kind", "missing_entry", "--tier", "official"]);
    let complete = ["proposal", "complete", "--incomplete", "--statement", STATEMENT, "--involvement", "associated"];
    proposer.run(Operator, &complete);

    // One statement is corrected in the spreadsheet. All other texts come back unchanged.
    let sheet = proposer.setup.file_at("drafts.csv").display().to_string();
    proposer.run(Operator, &["proposal", "export", &sheet, "--all"]);
    let corrected = fs::read_to_string(&sheet).unwrap().replacen("works for or supplies", "works for", 1);
    fs::write(&sheet, corrected).unwrap();
    let imported = proposer.json(Operator, &["proposal", "import", &sheet]);
    let changed: Vec<&Value> =
        imported["rows"].as_array().unwrap().iter().filter(|row| row["result"] != "unchanged").collect();
    assert!(matches!(changed[..], [only] if only["result"] == "changed"), "{changed:?}");
}

/// A member's people, and how many commands they have typed.
struct Ministry<'a> {
    setup: &'a Setup,
    member: &'static str,
    commands: Cell<usize>,
    /// How many of them were an approver's.
    approvals: Cell<usize>,
}

impl<'a> Ministry<'a> {
    fn new(setup: &'a Setup, member: &'static str) -> Self {
        Self { setup, member, commands: Cell::new(0), approvals: Cell::new(0) }
    }

    fn begin_counting(&self) {
        self.commands.set(0);
        self.approvals.set(0);
    }

    /// Runs the program, which must succeed. Returns its output.
    fn run(&self, role: Role, arguments: &[&str]) -> String {
        self.commands.set(self.commands.get() + 1);
        self.approvals.set(self.approvals.get() + usize::from(role == Approver));
        let begin = Instant::now();
        let output = self.setup.process(self.member, role, arguments).stdin(Stdio::null()).output().unwrap();
        let (member, number, seconds) = (self.member, self.commands.get(), begin.elapsed().as_secs_f64());
        eprintln!("{member} {number:2} {seconds:5.1} s  comity {}", arguments.join(" "));
        let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert!(output.status.success(), "{out}{err}");
        out
    }

    fn json(&self, role: Role, arguments: &[&str]) -> Value {
        serde_json::from_str(&self.run(role, &[arguments, &["-o", "json"]].concat())).unwrap()
    }

    fn import(&self, folder: &str, list: &OfficialList) {
        let encoding = comity_testkit::list_encoding(list.format);
        self.run(Operator, &["import", list.format, &format!("{folder}/{}", list.file), "--encoding", encoding]);
    }

    /// Returns how many items were done. None may be left out.
    fn request_and_approve(&self, request: &[&str]) -> usize {
        let requested = self.json(Operator, request);
        assert_eq!(requested["left_out"], serde_json::json!([]));
        self.approve(&requested["id"])
    }

    /// Returns how many were attached. The act and the date are invented, and are used only where the list gives none.
    fn attach_measures(&self) -> usize {
        let given = ["--legal-act", "Test Act 1", "--from", "2017-04-24"];
        let drafted = self.json(Operator, &[&["gaps", "draft"][..], &given].concat());
        assert_eq!(drafted["incomplete"], serde_json::json!([]));
        self.approve(&drafted["approvals"][0])
    }

    fn approve_one(&self, requested: &Value) {
        self.run(Approver, &["approve", "show", requested["id"].as_str().unwrap()]);
        self.run(Approver, &["approve", "yes", requested["id"].as_str().unwrap()]);
    }

    fn approve(&self, approval: &Value) -> usize {
        self.run(Approver, &["approve", "show", approval.as_str().unwrap()]);
        let set = self.json(Approver, &["approve", "yes", approval.as_str().unwrap()])["set"].clone();
        assert_eq!(set["done"], set["items"], "{set}");
        usize::try_from(set["done"].as_u64().unwrap()).unwrap()
    }
}
