//! Decisions without a seal, and `screen renew`. Earlier versions wrote the receipts and decisions that are used here.

use super::receipts::RECEIPTS;
use super::*;

const TESTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/screen/tests");

/// A folder with the key, the decisions and one receipt of an earlier version, and the options that repeat its run.
fn kept(matcher: &str, file: &str) -> (TempDir, String) {
    let home = tempfile::tempdir().unwrap();
    fs::write(home.path().join("key"), comity_screen::ReceiptKey::file_text([7; 32])).unwrap();
    fs::create_dir(home.path().join("receipts")).unwrap();
    for from in fs::read_dir(format!("{TESTS}/{matcher}")).unwrap().map(Result::unwrap) {
        fs::copy(from.path(), home.path().join("receipts").join(from.file_name())).unwrap();
    }
    fs::rename(home.path().join(format!("receipts/{file}.jsonl")), home.path().join("receipts/receipt-0.jsonl"))
        .unwrap();
    fs::copy(format!("{TESTS}/matcher-1/list.json"), home.path().join("list.json")).unwrap();
    (home, format!("--customers ~/receipts/{file}.csv --list ftm:~/list.json"))
}

async fn renew(home: &TempDir, options: &str) -> (Exit, String) {
    let (exit, said) = comity(home, &format!("renew ~/receipts/receipt-0.jsonl --key ~/key --by Ada {options}")).await;
    (exit, said.out() + &said.err())
}

#[tokio::test]
async fn an_earlier_decision_stands_beside_its_hit_and_clears_nobody_until_a_person_renews_it() {
    let (home, inputs) = kept("matcher-5", "customers");
    for format in ["table", "csv", "json", "yaml", "jsonl", "html"] {
        let (exit, said) = comity(&home, &format!("{inputs} {RECEIPTS} -o {format}")).await;
        assert_eq!(exit, Exit::Hit, "{format}");
        assert!(said.out().contains("passport"), "{format}: {}", said.out());
        assert!((said.out() + &said.err()).contains("3 shown beside their alerts, 1 with no alert"), "{}", said.err());
    }
    let (exit, said) = renew(&home, &inputs).await;
    assert_eq!(exit, Exit::Usage, "nobody has agreed: {said}");
    assert!(said.contains("row 2: K1; Oskar Dravenne; Town: Bremen"), "{said}");
    assert!(said.contains("its code stands in several rows"), "{said}");
    assert!(said.contains("This receipt lacks 1 other"), "{said}");

    assert_eq!(renew(&home, &format!("{inputs} --yes")).await.0, Exit::Ok);
    let said = comity(&home, &format!("{inputs} {RECEIPTS}")).await.1.out();
    assert!(said.contains("4 customers: 3 possible, 1 dismissed.\nConfirmed as true: 1 hit."), "{said}");
    assert!(renew(&home, &format!("{inputs} --yes")).await.1.contains("0 decisions can be renewed"));

    let customers = home.path().join("receipts/customers.csv");
    fs::write(&customers, fs::read_to_string(&customers).unwrap().replace("Bremen", "Tellban")).unwrap();
    assert!(comity(&home, &format!("{inputs} {RECEIPTS}")).await.1.out().contains("4 customers: 4 possible."));
}

#[tokio::test]
async fn a_row_that_is_read_in_another_way_today_is_renewed_by_its_results_and_the_same_list() {
    let (home, inputs) = kept("matcher-5", "companies");
    fs::write(home.path().join("map"), "'Customer No' = 'id'").unwrap();
    let results = "--results ~/receipts/companies-results.csv";
    assert!(renew(&home, &format!("{inputs} --map ~/map")).await.1.contains("its hit is not found again"));
    assert!(renew(&home, &format!("{inputs} {results}")).await.1.contains("no id or account is declared"));

    let list = fs::read_to_string(home.path().join("list.json")).unwrap();
    fs::write(home.path().join("list.json"), format!("{list}\n")).unwrap();
    assert!(renew(&home, &format!("{inputs} --map ~/map {results}")).await.1.contains("its hit is not found again"));
    fs::write(home.path().join("list.json"), list).unwrap();
    assert_eq!(renew(&home, &format!("{inputs} --map ~/map {results} --yes")).await.0, Exit::Ok);
    assert_eq!(comity(&home, &format!("{inputs} --map ~/map {RECEIPTS}")).await.0, Exit::Ok);
}

#[tokio::test]
async fn the_hits_of_an_earlier_receipt_are_not_new() {
    let (home, inputs) = kept("matcher-5", "customers");
    let said = comity(&home, &format!("{inputs} {RECEIPTS} --since ~/receipts/receipt-0.jsonl")).await.1.out();
    assert!(said.contains("3 new, 1 still open, 0 gone"), "{said}");
}

#[tokio::test]
async fn a_decision_that_was_made_after_the_upgrade_stays_and_the_others_are_renewed() {
    let (home, inputs) = kept("matcher-5", "customers");
    let results = comity(&home, &format!("{inputs} {RECEIPTS} -o jsonl")).await.1.out();
    let first: serde_json::Value = serde_json::from_str(results.lines().find(|it| it.contains("K1")).unwrap()).unwrap();
    let alert = first["hits"][0]["alert"].as_str().unwrap();
    assert_eq!(comity(&home, &format!("confirm {alert} {RECEIPTS} --by Ada --reason Him")).await.0, Exit::Ok);
    let (exit, said) = renew(&home, &format!("{inputs} --yes")).await;
    assert_eq!(exit, Exit::Ok, "{said}");
    assert!(said.contains("somebody has decided its alert since"), "{said}");
    assert!(said.contains("Sealed 1 decision"), "{said}");
}

#[tokio::test]
async fn the_code_in_filed_results_takes_a_renewed_dismissal_back() {
    let (home, inputs) = kept("matcher-5", "customers");
    assert_eq!(renew(&home, &format!("{inputs} --yes")).await.0, Exit::Ok);
    let decision = format!("HBAE549E7B5403C3C54E2 {RECEIPTS} --by Ada --reason Him");
    assert_eq!(comity(&home, &format!("confirm {decision}")).await.0, Exit::Error);
    assert!(comity(&home, &format!("dismiss --undo {decision}")).await.1.out().contains("is a hit again"));
    assert!(comity(&home, &format!("{inputs} {RECEIPTS}")).await.1.out().contains("4 customers: 4 possible."));
}
