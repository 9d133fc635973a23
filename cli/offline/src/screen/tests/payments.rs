//! Dismissals in files of payments.

use super::daily::decide;
use super::receipts::{RECEIPTS, verify, with_receipt};
use super::*;

const GERMANY: &str = "DE89370400440532013000";
const LEBANON: &str = "LB62099900000001001901229114";

fn payment(day: u8, name: &str, account: &str, text: &str) -> String {
    let header = "Date,Customer No,Beneficiary,Beneficiary IBAN,Narrative";
    format!("{header}\n2027-01-0{day},1002{day},{name},{account},{text}\n")
}

#[tokio::test]
async fn a_counterparty_is_dismissed_once_with_its_account() {
    let home = published();
    comity(&home, "key ~/key").await;
    let monday = payment(4, "Oskar Dravenne", GERMANY, "Rent");
    let results = with_receipt(&home, &monday, "").await.1;
    assert_eq!(verify(&home, &results, &monday, "--key ~/key").await.0, Exit::Ok);
    assert_eq!(decide(&home, "dismiss", &results["customers"][0]["hits"][0]).await, Exit::Ok);
    for (name, account, text, expected) in [
        ("Oskar Dravenne", "DE89 3704 0044 0532 0130 00", "Deposit", Exit::Ok),
        ("Oskar Dravenne", LEBANON, "Rent", Exit::Hit),
        ("Oskar Dravenne", "", "Rent", Exit::Hit),
        ("Oscar Dravenne", GERMANY, "Rent", Exit::Hit),
        ("Oskar Dravenne", GERMANY, "on behalf of Oskar Dravenne", Exit::Hit),
        ("Ada Tern", "Oskar Dravenne", "Rent", Exit::Hit),
    ] {
        let later = payment(5, name, account, text);
        assert_eq!(with_receipt(&home, &later, "").await.0, expected, "{later}");
    }
    let without_account = with_receipt(&home, &payment(4, "Oskar Dravenne", "NOTPROVIDED", "Rent"), "").await.1;
    assert_eq!(without_account["customers"][0]["hits"][0]["alert"], Value::Null);
}

#[tokio::test]
async fn the_dismissal_of_a_payee_covers_no_payer_of_that_name() {
    let home = published();
    comity(&home, "key ~/key").await;
    let file = |payer: &str| format!("Sender,Beneficiary Name,Beneficiary IBAN\n{payer},Oskar Dravenne,{GERMANY}\n");
    let results = with_receipt(&home, &file("Ada Tern"), "").await.1;
    assert_eq!(decide(&home, "dismiss", &results["customers"][0]["hits"][0]).await, Exit::Ok);
    assert_eq!(with_receipt(&home, &file("Helga Brandt"), "").await.0, Exit::Ok);
    assert_eq!(with_receipt(&home, &file("Oskar Dravenne"), "").await.0, Exit::Hit);
}

#[tokio::test]
async fn beside_amounts_a_partys_number_identifies_only_the_customer() {
    let home = published();
    comity(&home, "key ~/key").await;
    for (header, can_be_dismissed) in [
        ("Customer No,Name,To,Sum", false),
        ("Customer No,Name,Text,Amount", false),
        ("Customer No,Name,To,Net Amount in AED", false),
        ("Customer No,Name,To,Order Total", false),
        ("Customer No,Name,Consignee,Value", false),
        ("Customer No,Name,Supplier,Amount", false),
        ("Vendor ID,Vendor Name,Pay To,Date", false),
        ("Vendor No,Vendor Name,Pay To,Total", false),
        ("Customer No,To,Name,Sum", true),
        ("Customer No,Name,Director,Total", true),
        ("Customer No,Account Holder 1,Account Holder 2,Total", true),
        ("Customer No,Name,Spouse,Saldo", true),
        ("Customer No,Name,Spouse,Loan Amount", true),
        ("ID,Name,To,Sum", true),
    ] {
        let results = with_receipt(&home, &format!("{header}\nK1,Ada Tern,Oskar Dravenne,120\n"), "").await.1;
        let hit = &results["customers"][0]["hits"][0];
        assert_eq!(hit["party"]["name"], "Oskar Dravenne", "{header}");
        assert_eq!(hit["alert"].is_string(), can_be_dismissed, "{header}");
    }
}

/// The codes that 0.7.0 gave are those that a map of the number to `id` gives.
#[tokio::test]
async fn an_earlier_dismissal_under_a_partys_number_lapses_beside_amounts_unless_a_map_keeps_it() {
    let home = published();
    comity(&home, "key ~/key").await;
    fs::write(home.path().join("map"), "\"Customer No\" = \"id\"").unwrap();
    let file = "Customer No,Name,Amount,Purpose\nK1,Ada Tern,5,to Oskar Dravenne\n";
    let results = with_receipt(&home, file, "--map ~/map").await.1;
    assert_eq!(decide(&home, "dismiss", &results["customers"][0]["hits"][0]).await, Exit::Ok);
    assert_eq!(with_receipt(&home, file, "--map ~/map").await.0, Exit::Ok);
    let (exit, said) = screen(&home, file, RECEIPTS).await;
    assert_eq!(exit, Exit::Hit);
    assert!(said.out().contains("LAPSED: 1 earlier decision"), "{}", said.out());
}

#[tokio::test]
async fn another_payment_to_an_account_with_an_open_alert_is_new() {
    let home = published();
    comity(&home, "key ~/key").await;
    let file = |id: &str| format!("id,Payee,Payee IBAN\n{id},Oskar Dravenne,{GERMANY}\n");
    let since = format!("--since {}", with_receipt(&home, &file("T1"), "").await.1["receipt"].as_str().unwrap());
    assert_eq!(with_receipt(&home, &file("T1"), &since).await.0, Exit::Ok);
    assert_eq!(with_receipt(&home, &file("T2"), &since).await.0, Exit::Hit);
}

/// Version 0.7.0 wrote these receipts. Each of their alerts is dismissed, except for the last of `creditors`.
#[tokio::test]
async fn receipts_from_before_accounts_are_verified_and_only_what_rested_on_a_payers_number_lapses() {
    const TESTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/screen/tests");
    let home = tempfile::tempdir().unwrap();
    fs::write(home.path().join("key"), comity_screen::ReceiptKey::file_text([7; 32])).unwrap();
    fs::create_dir(home.path().join("receipts")).unwrap();
    fs::copy(format!("{TESTS}/matcher-4/dismissals.jsonl"), home.path().join("receipts/dismissals.jsonl")).unwrap();
    let options =
        |file: &str| format!("--customers {TESTS}/matcher-4/{file}.csv --list ftm:{TESTS}/matcher-1/list.json");
    for (file, counts, since) in [
        ("accounts", "3 customers: 3 dismissed.", "0 new, 0 still open, 0 gone"),
        ("creditors", "3 customers: 1 possible, 2 dismissed.", "0 new, 1 still open, 0 gone"),
        ("shippers", "1 customer: 1 dismissed.", "0 new, 0 still open, 0 gone"),
        ("payers", "2 customers: 2 possible.\nLAPSED: 2 earlier decisions", "2 new, 0 still open, 0 gone"),
    ] {
        let receipt = format!("{TESTS}/matcher-4/{file}.jsonl");
        let (exit, said) = comity(&home, &format!("verify {receipt} --key ~/key {}", options(file))).await;
        assert_eq!(exit, Exit::Ok, "{file}: {}", said.err());
        let said = comity(&home, &format!("{} {RECEIPTS} --since {receipt}", options(file))).await.1.out();
        assert!(said.contains(counts), "{file}: {said}");
        assert!(said.contains(since), "{file}: {said}");
    }

    // A dismissed hit shows the code of its dismissal, so that this can be taken back.
    let daily = format!("{} {RECEIPTS} -o json", options("accounts"));
    let results: Value = serde_json::from_str(&comity(&home, &daily).await.1.out()).unwrap();
    assert_eq!(decide(&home, "dismiss --undo", &results["customers"][0]["dismissed"][0]).await, Exit::Ok);
    assert_eq!(comity(&home, &daily).await.0, Exit::Hit);
}
