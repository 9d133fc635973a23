mod daily;
mod dead_data;
mod decisions;
mod older_lists;
mod own_list;
mod page;
mod payments;
mod receipts;
mod renewal;
mod service;

use std::fs;

use comity_core::list::EntryId;
use comity_core::list::{Ground, Motion};
use comity_core::testing::{Depth, Federation, History, Say, measure, member};
use comity_publish::{How, Pages, ProvenList, publish};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::exit::Exit;
use crate::output::{CapturedOutput, Output};

const FOLDER: &str = "--folder ~/list --genesis ~/genesis.json --state ~/state";
/// The history of the tests was cosigned long ago.
const ANY_AGE: &str = "--max-age agreed=60000";

/// A published folder with a listed, a merged, a delisted and an annulled entry.
fn published() -> TempDir {
    published_with_history().0
}

fn published_with_history() -> (TempDir, History) {
    let mut history = History::new(Federation::ruled(3, "quorum(1/2)"));
    let [listed, merged, delisted, annulled] = ["DRAVENNE, Oskar", "QUILLON, Bram", "HALDEN, Ivo", "ORLANTE, Mira"]
        .map(|name| list_person(&mut history, name));
    for (state, from) in [("FR", "2020-01-01"), ("DE", "2020-01-01"), ("CA", "2099-01-01")] {
        let mut measure = measure("A");
        (measure.imposes, measure.from) = (vec!["asset_freeze".parse().unwrap()], from.parse().unwrap());
        history.say(member(state), Say::Attach(listed.clone(), measure));
    }
    history.decide(member("FR"), Motion::Merge { entry: merged, into: listed });
    history.decide(member("DE"), Motion::Delist { entry: delisted, ground: Ground::Death });
    history.decide(member("DE"), Motion::Delist { entry: annulled, ground: Ground::MistakenIdentity });
    let (home, genesis) = (tempfile::tempdir().unwrap(), &history.federation.genesis);
    republish(&home, &history);
    fs::write(home.path().join("genesis.json"), comity_core::values::canonical::to_vec(genesis.document())).unwrap();
    (home, history)
}

fn list_person(history: &mut History, name: &str) -> EntryId {
    let subject =
        json!({"kind": "person", "names": [{"full": name, "kind": "primary"}], "birth_dates": ["1961-03-04"]});
    history.list_text(member("FR"), json!({"subject": subject, "statement_of_case": "Invented."}).to_string().into())
}

fn republish(home: &TempDir, history: &History) {
    let export = history.export(Depth::Public, &history.federation.voters()).to_bytes();
    let proven = ProvenList::new(&export, &history.federation.genesis).unwrap();
    publish(&home.path().join("list"), &proven, How { pages: Pages::Without, replaces_edited: false }).unwrap();
}

fn arguments(home: &TempDir, options: &str) -> Vec<String> {
    let words = ["comity", "screen"].into_iter().chain(options.split_whitespace());
    words.map(|word| word.replace('~', home.path().to_str().unwrap())).collect()
}

async fn comity(home: &TempDir, options: &str) -> (Exit, CapturedOutput) {
    let (mut output, captured) = Output::captured();
    (crate::run(arguments(home, options), &mut output).await, captured)
}

async fn screen(home: &TempDir, customers: &str, options: &str) -> (Exit, CapturedOutput) {
    fs::write(home.path().join("customers.csv"), customers).unwrap();
    comity(home, &format!("{FOLDER} {ANY_AGE} --customers ~/customers.csv {options}")).await
}

const CUSTOMERS: &str = "id,name,birth_date\na,Oskar Dravenne,1961-03-04\nb,Bram Quillon,\nc,Ivo Halden,1961-03-04\n\
    d,Mira Orlante,1961-03-04\ne,,soon\n=1+1,@SUM(A1) \u{1b}[2J Tern,\n";

#[tokio::test]
async fn programs_get_every_customer_and_no_annulled_entry() {
    let home = published();
    let (exit, said) = screen(&home, CUSTOMERS, "-o jsonl").await;
    assert_eq!(exit.code(), 10, "{}", said.err());
    let lines: Vec<Value> = said.out().lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let short = |it: &Value| {
        json!([it["id"], it["verdict"], it["hits"][0]["primary_name"], it["hits"][0]["former"], it["not_checked"]])
    };
    let expected = json!([
        ["a", "certain", "DRAVENNE, Oskar", false, null],
        ["b", "possible", "DRAVENNE, Oskar", false, null],
        ["c", "possible", "HALDEN, Ivo", true, null],
        ["d", "none", null, null, null],
        ["e", "none", null, null, "no_name"],
        ["=1+1", "none", null, null, null],
    ]);
    assert_eq!(lines.iter().map(short).collect::<Value>(), expected);
    for note in [
        "1 possible, 1 former entry, 1 NOT CHECKED",
        "Owners are not checked",
        "more than 7 days old",
        "the date of birth of 1 customer is not usable and was left out, first in row 6: “soon”",
    ] {
        assert!(said.err().contains(note), "{note}: {}", said.err());
    }
    let json: Value = serde_json::from_str(&screen(&home, CUSTOMERS, "-o json").await.1.out()).unwrap();
    let yaml: Value = serde_saphyr::from_str(&screen(&home, CUSTOMERS, "-o yaml").await.1.out()).unwrap();
    assert_eq!((&json["customers"], &json["counts"]["possible"], &yaml), (&json!(lines), &json!(2), &json));
}

#[tokio::test]
async fn csv_says_what_measures_require_and_has_no_formulas() {
    let text = screen(&published(), CUSTOMERS, "-o csv").await.1.out();
    let rows: Vec<_> = csv::Reader::from_reader(text.as_bytes()).records().map(Result::unwrap).collect();
    let verdicts: Vec<&str> = rows.iter().map(|row| &row[2]).collect();
    assert_eq!(verdicts, ["certain", "possible", "former entry", "nothing found", "not checked", "nothing found"]);
    assert_eq!(&rows[0][6], "same name; same day of birth");
    assert_eq!(&rows[0][7], "FR, DE: asset freeze; CA: asset freeze, not in force before 2099-01-01");
    assert!(rows[0][8].contains("freeze all that the subject owns"));
    assert!(&rows[5][0] == "'=1+1" && rows[5][1].starts_with("'@SUM") && !text.contains('\u{1b}'));
}

#[tokio::test]
async fn exit_code_0_needs_a_proven_folder_and_a_checked_customer() {
    let home = published();
    assert_eq!(screen(&home, "name\nMira Orlante\n", "").await.0, Exit::Ok);
    assert_eq!(screen(&home, "name\nTrading Company\n", "").await.0, Exit::Error);
    for no_date in ["1900-01-01", "1970-01-01", "2061-03-04"] {
        assert_eq!(screen(&home, &format!("name,birth_date\nOskar Dravenne,{no_date}\n"), "").await.0, Exit::Hit);
    }
    assert_eq!(screen(&home, "name\n", "").await.0, Exit::Error);
    assert_eq!(screen(&home, CUSTOMERS, "--kind person").await.0, Exit::Usage);
    assert_eq!(screen(&home, CUSTOMERS, "--list un-xml:~/genesis.json").await.0, Exit::Error);
    let unfinished = format!("id,name\n{}2,\"Ivo\nHalden\n", "1,Mira Orlante\n".repeat(1_200));
    let (exit, said) = screen(&home, &unfinished, "-o jsonl").await;
    assert!(exit == Exit::Error && said.err().contains("line 1202") && said.err().contains("NOT screened"));

    let proof = home.path().join("list/proof.json");
    fs::write(&proof, fs::read_to_string(&proof).unwrap().replace("DRAVENNE", "DRAVENNA")).unwrap();
    let (exit, said) = screen(&home, CUSTOMERS, "-o jsonl").await;
    assert_eq!((exit, said.out().as_str()), (Exit::VerificationFailed, ""));
}

#[tokio::test]
async fn the_exit_code_is_11_if_there_is_no_hit_and_somebody_was_not_checked() {
    let home = published();
    fs::write(home.path().join("map"), "name = 'name'\nAgent = 'ignore'").unwrap();
    let with_agent = "name,Agent\nAda Tern,Oskar Dravenne\n";
    for (customers, options, code, words) in [
        ("name,City\nAda Tern,New York\n", "--strict", 0, "1 with nothing found"),
        (with_agent, "", 10, "column B (Agent) “Oskar Dravenne”"),
        ("Kunde,Agent\nAda Tern,Oskar Dravenne\n", "", 10, "all cells were searched only as texts"),
        ("Kunde,Agent\nAda Tern,Ali Nour\n", "", 1, "no column is known to have the names"),
        (with_agent, "--map ~/map", 0, "Left out: column B (Agent)"),
        ("name,Owner\nAda Tern,\nAda Tern,J#rgen Lind\n", "", 11, "owner “J#rgen Lind”"),
        ("name,Agent,End user\nAda Tern,Ali Nour,Oskar Dravenne\n", "", 10, "end user “Oskar Dravenne”"),
    ] {
        let (exit, said) = screen(&home, customers, &format!("{options} -o csv")).await;
        assert!(exit.code() == code && (said.out() + &said.err()).contains(words), "{words}: {}", said.err());
    }
}

#[tokio::test]
async fn a_text_is_searched_for_names_and_an_excluded_namesake_is_named() {
    let home = published();
    for (customers, code, words) in [
        ("id,Payment reference\n1,Rent of May for Oskar Dravenne (why?)\n", 10, "the part “Oskar Dravenne”"),
        ("name,text\nAda Tern,/RFB/4711/DRAVENE OSKAR//RENT\n", 10, "text “DRAVENE OSKAR”"),
        ("name,text\nAda Tern,4711\nAda Tern,\n", 0, "2 with nothing found"),
        ("name,birth_date\nOskar Dravenne,1994\n", 0, "only the date of birth excludes DRAVENNE, Oskar"),
        ("name,dob\nOskar Dravenne,1994\n", 10, "A map may spare hits of 1 customer"),
        ("name,dob\nOskar Dravenne,1961-03-04\n", 10, "1 certain"),
    ] {
        let (exit, said) = screen(&home, customers, "-o csv").await;
        assert!(exit.code() == code && (said.out() + &said.err()).contains(words), "{words}: {}", said.out());
    }
    assert_eq!(comity(&home, &format!("{FOLDER} --text Rent/May/Oskar/Dravenne")).await.0, Exit::Hit);
}

#[tokio::test]
async fn a_map_is_proposed_without_lists_and_a_file_without_a_header_needs_its_number_of_rows() {
    let home = published();
    fs::write(home.path().join("export.csv"), "K1,Ada Tern\nK2,Helga Brandt\n").unwrap();
    let (exit, said) = comity(&home, "--customers ~/export.csv --print-map").await;
    assert_eq!(exit, Exit::Ok, "{}", said.err());
    let map = said.out().replace("# \"column B\" = \"text\"", "\"column B\" = \"name\"");
    fs::write(home.path().join("map.toml"), map).unwrap();
    for (rows, expected) in [("", Exit::Incomplete), ("--rows 3", Exit::Incomplete), ("--rows 2", Exit::Ok)] {
        let options = format!("{FOLDER} {ANY_AGE} --customers ~/export.csv --map ~/map.toml {rows}");
        assert_eq!(comity(&home, &options).await.0, expected, "{rows}");
    }
}
