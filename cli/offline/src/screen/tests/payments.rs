//! Dismissals in files of payments.

use super::daily::decide;
use super::receipts::{verify, with_receipt};
use super::*;

const GERMANY: &str = "DE89370400440532013000";
const LEBANON: &str = "LB62099900000001001901229114";

fn payment(day: u8, name: &str, account: &str, text: &str) -> String {
    let header = "Date,Customer No,payee.name,payee.account,Narrative";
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
    let file = |payer: &str| format!("Sender,payee.name,payee.account\n{payer},Oskar Dravenne,{GERMANY}\n");
    let results = with_receipt(&home, &file("Ada Tern"), "").await.1;
    assert_eq!(decide(&home, "dismiss", &results["customers"][0]["hits"][0]).await, Exit::Ok);
    assert_eq!(with_receipt(&home, &file("Helga Brandt"), "").await.0, Exit::Ok);
    assert_eq!(with_receipt(&home, &file("Oskar Dravenne"), "").await.0, Exit::Hit);
}

#[tokio::test]
async fn an_undeclared_number_or_account_carries_no_dismissal() {
    let home = published();
    comity(&home, "key ~/key").await;
    let file = format!("Customer No,Beneficiary,Beneficiary IBAN\nK1,Oskar Dravenne,{GERMANY}\n");
    for (map, can_be_dismissed) in
        [("", false), ("'Customer No' = 'id'", true), ("'Beneficiary IBAN' = 'beneficiary.account'", true)]
    {
        fs::write(home.path().join("map"), map).unwrap();
        let results = with_receipt(&home, &file, "--map ~/map").await.1;
        assert_eq!(results["customers"][0]["id"], "K1", "{map}");
        assert_eq!(results["customers"][0]["hits"][0]["alert"].is_string(), can_be_dismissed, "{map}");
    }
}

#[tokio::test]
async fn another_payment_to_an_account_with_an_open_alert_is_new() {
    let home = published();
    comity(&home, "key ~/key").await;
    let file = |id: &str| format!("id,payee.name,payee.account\n{id},Oskar Dravenne,{GERMANY}\n");
    let since = format!("--since {}", with_receipt(&home, &file("T1"), "").await.1["receipt"].as_str().unwrap());
    assert_eq!(with_receipt(&home, &file("T1"), &since).await.0, Exit::Incomplete);
    assert_eq!(with_receipt(&home, &file("T2"), &since).await.0, Exit::Hit);
}

#[tokio::test]
async fn the_dismissal_of_one_payment_covers_no_later_one_with_its_number() {
    let home = published();
    comity(&home, "key ~/key").await;
    fs::write(home.path().join("map"), "Amount = 'varies'").unwrap();
    let file = |amount: &str| format!("id,payee.name,payee.account,Amount\n1,Oskar Dravenne,,{amount}\n");
    let results = with_receipt(&home, &file("40.00"), "--map ~/map").await.1;
    assert_eq!(decide(&home, "dismiss", &results["customers"][0]["hits"][0]).await, Exit::Ok);
    assert_eq!(with_receipt(&home, &file("40.00"), "--map ~/map").await.0, Exit::Ok);
    assert_eq!(with_receipt(&home, &file("95000.00"), "--map ~/map").await.0, Exit::Hit);
}

#[tokio::test]
async fn the_date_of_one_spouse_clears_no_joint_account() {
    let file = "given_names,family_name,birth_date\n\"Helga, Oskar\",Dravenne,1994-05-17\n";
    let home = published();
    comity(&home, "key ~/key").await;
    assert_eq!(with_receipt(&home, &file.replace("Helga, ", ""), "").await.0, Exit::Ok);
    assert_eq!(with_receipt(&home, file, "").await.0, Exit::Hit);
}
