//! Receipts and dismissals.

use super::*;

pub(super) const RECEIPTS: &str = "--receipts ~/receipts --key ~/key";
pub(super) const UN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../import/samples/un-xml/consolidated.xml");

pub(super) async fn with_receipt(home: &TempDir, customers: &str, options: &str) -> (Exit, Value) {
    let (exit, said) = screen(home, customers, &format!("{RECEIPTS} -o json {options}")).await;
    (exit, serde_json::from_str(&said.out()).unwrap_or_else(|_| panic!("{}", said.err())))
}

pub(super) async fn verify(home: &TempDir, results: &Value, customers: &str, options: &str) -> (Exit, String) {
    fs::write(home.path().join("then.csv"), customers).unwrap();
    let receipt = results["receipt"].as_str().unwrap();
    let (exit, said) = comity(home, &format!("verify {receipt} --customers ~/then.csv {FOLDER} {options}")).await;
    (exit, said.out() + &said.err())
}

#[tokio::test]
async fn a_receipt_names_nobody_and_fits_only_its_own_customers_lists_and_key() {
    let (home, mut history) = published_with_history();
    for (file, expected) in [("key", Exit::Ok), ("other", Exit::Ok), ("key", Exit::Error)] {
        assert_eq!(comity(&home, &format!("key ~/{file}")).await.0, expected);
    }
    let (exit, results) = with_receipt(&home, CUSTOMERS, &format!("--list un-xml:{UN} --min-score 70")).await;
    let path = results["receipt"].as_str().unwrap();
    let text = fs::read_to_string(path).unwrap();
    let entry = results["customers"][0]["hits"][0]["record"].as_str().unwrap();
    assert!(
        exit == Exit::Hit && ["ravenne", "RAVENNE", "1961-03", entry].iter().all(|it| !text.contains(it)),
        "{text}"
    );

    fs::write(home.path().join("un.xml"), fs::read_to_string(UN).unwrap() + "\n").unwrap();
    let same = &format!("--key ~/key --list un-xml:{UN}");
    for (customers, options, expected, words) in [
        (CUSTOMERS, same.as_str(), Exit::Ok, "does not prove"),
        (&CUSTOMERS.replace(',', ";"), same, Exit::Ok, "--min-score 70"),
        (&CUSTOMERS.replace("Mira", "Mina"), same, Exit::Different, "row 5, id d"),
        (&format!("{CUSTOMERS}g,Ada Tern,\n"), same, Exit::Different, "ends before"),
        (CUSTOMERS.split("=1").next().unwrap(), same, Exit::Different, "6 customers"),
        (CUSTOMERS, "--key ~/key --list un-xml:~/un.xml", Exit::Different, "it has un-sc"),
        (CUSTOMERS, &format!("{same} --list un-xml:~/un.xml"), Exit::Different, "does not have un-sc"),
        (CUSTOMERS, "--key ~/other", Exit::VerificationFailed, "another key"),
    ] {
        let (exit, said) = verify(&home, &results, customers, options).await;
        assert!(exit == expected && said.contains(words), "{words}: {said}");
    }
    history.list(member("FR"));
    republish(&home, &history);
    assert!(verify(&home, &results, CUSTOMERS, same).await.1.contains("it has agreed"));
    fs::write(path, text.replace("\"min_score\":70", "\"min_score\":60")).unwrap();
    assert_eq!(verify(&home, &results, CUSTOMERS, same).await.0, Exit::VerificationFailed);
}

#[tokio::test]
async fn a_run_without_a_hit_has_a_receipt_with_its_settings_and_an_unfinished_run_has_none() {
    let home = published();
    comity(&home, "key ~/key").await;
    let unfinished = format!("id,name\n{}2,\"Ivo\nHalden\n", "1,Mira Orlante\n".repeat(1_200));
    assert_eq!(screen(&home, &unfinished, RECEIPTS).await.0, Exit::Error);
    assert_eq!(fs::read_dir(home.path().join("receipts")).unwrap().count(), 0);
    assert_eq!(screen(&home, CUSTOMERS, "--receipts ~ --key ~/key").await.0, Exit::Usage);

    fs::write(home.path().join("map"), "Wer = 'name'\nWann = 'birth_date'").unwrap();
    let customers = "Wer,Wann\nAda Tern,03/04/1961\n";
    let (exit, results) = with_receipt(&home, customers, "--map ~/map --dates month-first --encoding cp850").await;
    assert_eq!((exit, verify(&home, &results, customers, "--key ~/key").await.0), (Exit::Ok, Exit::Ok));
}

#[tokio::test]
async fn a_false_alarm_stays_dismissed_until_the_customer_or_the_entry_changes() {
    const ONE: &str = "id,name\nK1,Oskar Dravenne\n";
    let (home, mut history) = published_with_history();
    comity(&home, "key ~/key").await;
    let hit = with_receipt(&home, ONE, "").await.1["customers"][0]["hits"][0].clone();
    let dismiss = async |alert: &Value, more: &str| {
        let line = format!(
            "dismiss {} --receipts ~/receipts --key ~/key --by Ada --reason namesake {more}",
            alert.as_str().unwrap()
        );
        comity(&home, &line).await.1.out()
    };
    assert!(dismiss(&hit["alert"], "").await.contains("is dismissed"));
    assert!(dismiss(&hit["alert"], "").await.contains("already"));
    let (exit, results) = with_receipt(&home, ONE, "").await;
    assert_eq!((exit, &results["customers"][0]["dismissed"][0]["dismissal"]["by"]), (Exit::Ok, &json!("Ada")));
    assert!(screen(&home, ONE, &format!("{RECEIPTS} -o csv")).await.1.out().contains("namesake (Ada, "));
    for (customers, expected) in [
        ("id,name\nK0,Ada Tern\nK1,Oskar Dravenne\n", Exit::Ok),
        ("id,name\nK2,Oskar Dravenne\n", Exit::Hit),
        ("id,name,dob\nK1,Oskar Dravenne,1961\n", Exit::Hit),
    ] {
        assert_eq!(with_receipt(&home, customers, "").await.0, expected, "{customers}");
    }
    dismiss(&hit["alert"], "--undo").await;
    assert_eq!(with_receipt(&home, ONE, "").await.0, Exit::Hit);
    assert!(verify(&home, &results, ONE, "--key ~/key").await.1.contains("1 dismissed"));

    // A customer without an id cannot be dismissed, not even with the alert's code from the receipt.
    let without_id = with_receipt(&home, "name\nOskar Dravenne\n", "").await.1;
    let receipt = fs::read_to_string(without_id["receipt"].as_str().unwrap()).unwrap();
    dismiss(&serde_json::from_str::<Value>(receipt.lines().nth(1).unwrap()).unwrap()["hits"][0]["alert"], "").await;
    assert_eq!(with_receipt(&home, "name\nOskar Dravenne\n", "").await.0, Exit::Hit);

    dismiss(&hit["alert"], "").await;
    let entry = list_person(&mut history, "TERN, Ada");
    republish(&home, &history);
    assert_eq!(with_receipt(&home, ONE, "").await.0, Exit::Ok);
    history.decide(member("FR"), Motion::Merge { entry, into: hit["record"].as_str().unwrap().parse().unwrap() });
    republish(&home, &history);
    assert_eq!(with_receipt(&home, ONE, "").await.0, Exit::Hit);
}

#[tokio::test]
async fn a_receipt_says_what_was_left_out_and_a_dismissal_covers_one_party() {
    const ROW: &str = "id,name,Director,Agent\nK1,Oskar Dravenne & Oscar Dravenne,Oskar Dravenne,Ada Tern\n";
    let home = published();
    comity(&home, "key ~/key").await;
    fs::write(home.path().join("map"), "id = 'id'\nname = 'name'\nDirector = 'director'\nAgent = 'ignore'").unwrap();
    let results = with_receipt(&home, ROW, "--map ~/map").await.1;
    let left_out = json!([{"part": "column", "column": "D", "header": "Agent", "chosen": true}]);
    let receipt = fs::read_to_string(results["receipt"].as_str().unwrap()).unwrap();
    assert_eq!(serde_json::from_str::<Value>(receipt.lines().nth(2).unwrap()).unwrap()["left_out"], left_out);
    assert_eq!(results["left_out"], left_out);
    let (exit, said) = verify(&home, &results, ROW, "--key ~/key").await;
    assert!(exit == Exit::Ok && said.contains("column D (Agent)"), "{said}");
    assert_eq!(
        verify(&home, &results, &ROW.replace(",Ada Tern", "").replace(",Agent", ""), "--key ~/key").await.0,
        Exit::Different
    );

    let hits = results["customers"][0]["hits"].as_array().unwrap();
    let parties: Value = hits.iter().map(|hit| json!([hit["party"]["role"], hit["party"]["name"]])).collect();
    assert_eq!(
        parties,
        json!([["holder", "Oskar Dravenne"], ["director", "Oskar Dravenne"], ["holder", "Oscar Dravenne"]])
    );
    for (hit, left) in hits.iter().zip([2, 1, 0]) {
        let alert = hit["alert"].as_str().unwrap();
        comity(&home, &format!("dismiss {alert} --receipts ~/receipts --key ~/key --by Ada --reason namesake")).await;
        assert_eq!(
            with_receipt(&home, ROW, "--map ~/map").await.1["customers"][0]["hits"].as_array().unwrap().len(),
            left
        );
    }
}

#[tokio::test]
async fn a_customer_who_cannot_be_checked_is_dismissed_until_the_row_changes() {
    const ROWS: &str = "id,name,kind,Balance\nK1,Suharto,person,12\nK2,Ada Tern,person,0\n";
    let home = published();
    comity(&home, "key ~/key").await;
    fs::write(home.path().join("map"), "Balance = 'varies'").unwrap();
    let (exit, results) = with_receipt(&home, ROWS, "--map ~/map").await;
    assert_eq!(exit, Exit::Incomplete);
    let alert = results["customers"][0]["not_checked_alert"].as_str().unwrap();
    for format in ["table", "csv", "html"] {
        assert!(
            screen(&home, ROWS, &format!("{RECEIPTS} --map ~/map -o {format}")).await.1.out().contains(alert),
            "{format}"
        );
    }
    let said =
        comity(&home, &format!("dismiss {alert} --receipts ~/receipts --key ~/key --by Ada --reason mononym")).await.1;
    assert_eq!(said.err(), "");
    let (exit, results) = with_receipt(&home, &ROWS.replace("12", "13"), "--map ~/map").await;
    assert_eq!((exit, &results["counts"]["dismissed"]), (Exit::Ok, &json!(1)));
    assert_eq!(results["customers"][0]["not_checked"], "one_word");
    let said = screen(&home, ROWS, &format!("{RECEIPTS} --map ~/map -o csv")).await.1.err();
    assert!(said.contains("NOT CHECKED BUT DISMISSED: 1 customer"), "{said}");
    assert_eq!(with_receipt(&home, &ROWS.replace("Suharto", "Sukarno"), "--map ~/map").await.0, Exit::Incomplete);
}

#[tokio::test]
async fn a_file_without_a_column_of_names_clears_nobody_after_its_hits_are_dismissed() {
    const ROWS: &str = "Kunde,Agent\nAda Tern,Oskar Dravenne\nAli Nour,\n";
    let home = published();
    comity(&home, "key ~/key").await;
    let results = with_receipt(&home, ROWS, "").await.1;
    let alert = results["customers"][0]["hits"][0]["alert"].as_str().unwrap();
    comity(&home, &format!("dismiss {alert} --receipts ~/receipts --key ~/key --by Ada --reason namesake")).await;
    assert_eq!(screen(&home, ROWS, RECEIPTS).await.0.code(), 1);
}

/// Version 0.4.0 wrote these receipts. It cleared the last customer by the other holder's date of birth.
#[tokio::test]
async fn an_older_matchers_receipt_is_verified_if_its_customers_and_hits_are_the_same() {
    const KEPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/screen/tests/matcher-1");
    const LISTED: &str = "Oskar Dravenne";
    let home = tempfile::tempdir().unwrap();
    fs::write(home.path().join("key"), comity_screen::ReceiptKey::file_text([7; 32])).unwrap();
    let (all, list) = (include_str!("matcher-1/customers.csv"), format!("ftm:{KEPT}/list.json"));
    let first_two = all.split("c,Ada").next().unwrap();
    for (receipt, customers, list, expected, words) in [
        ("right", first_two, &list, Exit::Ok, "version 1"),
        ("right", &format!("Title,{LISTED}\n{first_two}"), &list, Exit::Ok, "does not cover have 1 hit"),
        ("with-miss", all, &list, Exit::Error, "differs: row 4, id c: other hits\n"),
        (
            "right",
            &first_two.replace("b,", "x,Ali Nour,\nb,"),
            &list,
            Exit::Error,
            "id x: not in the receipt as it is read now\n",
        ),
        ("with-miss", first_two, &list, Exit::Error, "it has 3 customers"),
        ("right", first_two, &format!("un-xml:{UN}"), Exit::Different, "which you did not give"),
    ] {
        fs::write(home.path().join("then.csv"), customers).unwrap();
        let line = format!("verify {KEPT}/{receipt}.jsonl --key ~/key --customers ~/then.csv --list {list}");
        let (exit, said) = comity(&home, &line).await;
        assert!(exit == expected && (said.out() + &said.err()).contains(words), "{words}: {}", said.err());
    }
}

/// Versions 0.6.0 and 0.7.0 wrote these receipts. They took `Company` for a kind, and `shipName` for no name.
#[tokio::test]
async fn an_earlier_receipt_is_verified_if_its_rows_read_the_same_and_else_names_its_program() {
    const TESTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/screen/tests");
    let home = tempfile::tempdir().unwrap();
    fs::write(home.path().join("key"), comity_screen::ReceiptKey::file_text([7; 32])).unwrap();
    for (file, expected, words) in [
        ("matcher-3/customers", Exit::Error, "repeat this with comity 0.6.0"),
        ("matcher-3/orders", Exit::Error, "repeat this with comity 0.6.0"),
        ("matcher-4/accounts", Exit::Ok, "VERIFIED"),
        ("matcher-4/payers", Exit::Ok, "VERIFIED"),
    ] {
        let options = format!("--key ~/key --customers {TESTS}/{file}.csv --list ftm:{TESTS}/matcher-1/list.json");
        let (exit, said) = comity(&home, &format!("verify {TESTS}/{file}.jsonl {options}")).await;
        assert_eq!(exit, expected, "{file}: {}", said.err());
        assert!((said.out() + &said.err()).contains(words), "{file}: {}", said.err());
    }
}

#[tokio::test]
async fn a_file_in_a_code_page_is_screened_and_verified_only_once_that_is_named() {
    let home = published();
    comity(&home, "key ~/key").await;
    let in_utf_8 = "id,name\nK1,Zoé Müller\n";
    let results = with_receipt(&home, in_utf_8, "").await.1;
    fs::write(home.path().join("dos.csv"), b"id,name\nK1,Zo\x82 M\x81ller\n").unwrap();
    let verify = format!("verify {} --key ~/key --customers ~/dos.csv {FOLDER}", results["receipt"].as_str().unwrap());
    let (exit, said) = comity(&home, &verify).await;
    assert_eq!(exit, Exit::Error);
    assert!(said.err().contains("line 2: not UTF-8 text"), "{}", said.err());
    assert_eq!(comity(&home, &format!("{verify} --encoding cp850")).await.0, Exit::Ok);

    let (exit, said) = screen(&home, in_utf_8, "--list spreadsheet:~/dos.csv").await;
    assert_eq!(exit, Exit::Error);
    assert!(said.err().contains("--list spreadsheet@windows-1252:"), "{}", said.err());
    assert_eq!(screen(&home, in_utf_8, "--list spreadsheet@cp850:~/dos.csv").await.0, Exit::Hit);
}
