//! `--since`, confirmations, and the report to file.

use super::receipts::{RECEIPTS, UN, verify, with_receipt};
use super::*;

pub(super) const TWO: &str = "id,name,birth_date\nK1,Oskar Dravenne,1961-03-04\nK2,Ada Tern,\n";

/// Screens since the last results, and replaces them. Returns the exit code, and the new, open and gone alerts.
async fn next_day(home: &TempDir, last: &mut Value, customers: &str) -> Value {
    let (exit, results) = with_receipt(home, customers, &format!("--since {}", receipt(last))).await;
    *last = results;
    json!([
        exit.code(),
        last["since"]["new"],
        last["since"]["still_open"],
        last["since"]["gone"].as_array().unwrap().len()
    ])
}

fn receipt(results: &Value) -> &str {
    results["receipt"].as_str().unwrap()
}

/// Makes a key. Returns the results of the first screening, and the hit of K1.
pub(super) async fn first_day(home: &TempDir) -> (Value, Value) {
    comity(home, "key ~/key").await;
    let results = with_receipt(home, TWO, "").await.1;
    (results.clone(), results["customers"][0]["hits"][0].clone())
}

pub(super) async fn decide(home: &TempDir, verb: &str, hit: &Value) -> Exit {
    comity(
        home,
        &format!("{verb} {} --receipts ~/receipts --key ~/key --by Ada --reason seen", hit["alert"].as_str().unwrap()),
    )
    .await
    .0
}

#[tokio::test]
async fn a_listing_and_a_changed_measure_are_new_once_and_an_annulled_entry_is_gone() {
    let (home, mut history) = published_with_history();
    let (last, first_hit) = &mut first_day(&home).await;
    assert_eq!(next_day(&home, last, TWO).await, json!([11, 0, 1, 0]), "nobody has decided the hit");
    decide(&home, "confirm", first_hit).await;
    assert_eq!(next_day(&home, last, TWO).await, json!([0, 0, 1, 0]));
    let entry = list_person(&mut history, "TERN, Ada");
    republish(&home, &history);
    assert_eq!(next_day(&home, last, TWO).await, json!([10, 1, 1, 0]));
    let hit = last["customers"][1]["hits"][0].clone();
    assert_eq!((&hit["status"], decide(&home, "confirm", &hit).await), (&json!("new"), Exit::Ok));
    assert_eq!(next_day(&home, last, TWO).await, json!([0, 0, 2, 0]));

    let mut ban = measure("B");
    ban.imposes = vec!["travel_ban".parse().unwrap()];
    history.say(member("FR"), Say::Attach(entry.clone(), ban));
    republish(&home, &history);
    assert_eq!(next_day(&home, last, TWO).await, json!([10, 1, 1, 0]));
    history.decide(member("DE"), Motion::Delist { entry, ground: Ground::MistakenIdentity });
    republish(&home, &history);
    assert_eq!(next_day(&home, last, TWO).await, json!([0, 0, 1, 1]));
    assert_eq!(last["since"]["gone"], json!([{"alert": hit["alert"], "same_customer": true, "confirmed": true}]));
}

#[tokio::test]
async fn an_undone_dismissal_and_a_hit_without_an_id_are_new() {
    let home = published();
    let (last, hit) = &mut first_day(&home).await;
    for (verbs, expected) in [
        (&["dismiss"][..], [0, 0, 0, 0]),
        (&["dismiss --undo"], [10, 1, 0, 0]),
        (&["dismiss", "dismiss --undo"], [10, 1, 0, 0]),
        (&[], [11, 0, 1, 0]),
    ] {
        for verb in verbs {
            decide(&home, verb, hit).await;
        }
        assert_eq!(next_day(&home, last, TWO).await, json!(expected), "{verbs:?}");
    }
    assert_eq!(verify(&home, last, TWO, "--key ~/key").await.0, Exit::Ok);
    for expected in [[10, 1, 1, 0], [11, 0, 2, 0]] {
        assert_eq!(next_day(&home, last, &format!("{TWO}K1,Oskar Dravenne,1961-03-04\n")).await, json!(expected));
    }
    assert!(last["customers"][0]["hits"][0]["open_since"].as_str() < last["since"]["at"].as_str());
    for gone in [1, 0] {
        assert_eq!(next_day(&home, last, "name\nOskar Dravenne\n").await, json!([10, 1, 0, gone]));
    }
    // An open hit does not hide that another party of its row was not checked.
    for exit in [10, 11] {
        assert_eq!(next_day(&home, last, "id,name,director\nK1,Oskar Dravenne,J#rgen M#ller\n").await[0], exit);
    }
}

#[tokio::test]
async fn lost_customers_and_lists_are_warned_of_and_an_edited_receipt_is_refused() {
    let home = published();
    comity(&home, "key ~/key").await;
    let results = with_receipt(&home, TWO, &format!("--list un-xml:{UN}")).await.1;
    let since = format!("{RECEIPTS} --since {} -o csv", receipt(&results));
    let said = screen(&home, "id,name\nK2,Ada Tern\n", &since).await.1.err();
    for words in
        ["customers have dwindled from 2 to 1", "the list “UN Security Council” is missing", "Gone: H", "is missing or"]
    {
        assert!(said.contains(words), "{words}: {said}");
    }
    assert!(screen(&home, TWO, &since).await.1.out().contains("still open"));
    fs::write(receipt(&results), fs::read_to_string(receipt(&results)).unwrap().replace("true", "false")).unwrap();
    assert_eq!(screen(&home, TWO, &since).await.0, Exit::VerificationFailed);
}

#[tokio::test]
async fn a_decision_on_an_alert_of_another_folder_warns() {
    let (home, other) = (published(), published());
    for (hit, is_unknown) in [(first_day(&home).await.1, false), (first_day(&other).await.1, true)] {
        let alert = hit["alert"].as_str().unwrap();
        let said =
            comity(&home, &format!("confirm {alert} --receipts ~/receipts --key ~/key --by Ada --reason seen")).await.1;
        assert_eq!(said.err().contains("warning: no receipt in"), is_unknown, "{}", said.err());
    }
}

#[tokio::test]
async fn a_confirmed_hit_stays_a_hit_and_a_dismissed_certain_one_stays_in_the_summary() {
    let home = published();
    let hit = &first_day(&home).await.1;
    let all_say = async |expected, words: &str| {
        for format in ["table", "csv", "jsonl", "html"] {
            let (exit, said) = screen(&home, TWO, &format!("{RECEIPTS} -o {format}")).await;
            let summary = if ["table", "html"].contains(&format) { said.out() } else { said.err() };
            assert!(exit == expected && summary.contains(words), "{summary}");
        }
    };
    assert_eq!((decide(&home, "dismiss", hit).await, decide(&home, "confirm", hit).await), (Exit::Ok, Exit::Error));
    all_say(Exit::Ok, "CERTAIN BUT DISMISSED").await;
    decide(&home, "dismiss --undo", hit).await;
    assert_eq!((decide(&home, "confirm", hit).await, decide(&home, "dismiss", hit).await), (Exit::Ok, Exit::Error));
    all_say(Exit::Hit, "Confirmed as true: 1 hit").await;
}

#[tokio::test]
async fn a_report_has_the_hash_of_its_receipt_keeps_text_as_text_and_tells_of_an_early_end() {
    let home = published();
    comity(&home, "key ~/key").await;
    let customers = "id,name,Agent\n<img src=x>,Oskar Dravenne <script>,Ivo Halden\n<img>,,Ivo Halden\n";
    let (exit, said) = screen(&home, customers, &format!("{RECEIPTS} -o html")).await;
    let receipt =
        fs::read(fs::read_dir(home.path().join("receipts")).unwrap().next().unwrap().unwrap().path()).unwrap();
    let (page, hash) = (said.out(), hex::encode(comity_core::sha256(&receipt)));
    for words in [
        &hash,
        &hex::encode(comity_core::sha256(customers.as_bytes())),
        "It is verified as the list of",
        "at version",
        "is more than 7 days old",
        "1 name, and 1 former entry",
        "CW-",
        "column C (Agent)",
        "DRAVENNE, Oskar",
        "asset freeze",
        "so not cleared",
        "img src",
    ] {
        assert!(page.contains(words), "{words}: {page}");
    }
    assert!(exit == Exit::Hit && page.is_ascii() && !page.contains("<img") && !page.contains("<script"));

    let unfinished = format!("id,name\n{}2,\"Ivo\nHalden\n", "1,Mira Orlante\n".repeat(1_200));
    assert!(screen(&home, &unfinished, "-o html").await.1.out().contains("were NOT screened"));
}
