//! `--list spreadsheet:PATH`.

use super::receipts::{verify, with_receipt};
use super::service::{exchange, serving};
use super::*;

const LIST: &str = "--list spreadsheet:~/own.csv";

fn write(home: &TempDir, rows: &[&str]) {
    fs::write(home.path().join("own.csv"), format!("Ref;Full name;DOB;Passport\n{}\n", rows.join("\n"))).unwrap();
}

#[tokio::test]
async fn its_rows_are_found_with_or_without_a_kind_and_keep_their_alerts_when_sorted() {
    let home = published();
    comity(&home, "key ~/key").await;
    let mut rows =
        ["F1;Tolan Verikadze;;N4478821", ";Zarvand Solvents;;", "F2;Rim Sarvoni;04/03/1970;", "F2;Ilka Pemberly;;"];
    let customers = "id,name,kind,birth_date,identifier\na,Verikadse Tolan,person,,N4478821\n\
        b,Zarvand Solvents Ltd,organization,,\nc,Rim Sarvoni,,1970-04-03,\nd,Ilka Pemberly,,,\ne,Rim Sarvoni,,1999,\n";
    write(&home, &rows);
    let results = with_receipt(&home, customers, LIST).await.1;
    let verdicts: Value = results["customers"].as_array().unwrap().iter().map(|it| it["verdict"].clone()).collect();
    assert_eq!(verdicts, json!(["certain", "possible", "possible", "possible", "possible"]), "`DOB` excludes nobody");
    assert_eq!(results["customers"][0]["hits"][0]["record"], "F1");
    assert_eq!(verify(&home, &results, customers, &format!("--key ~/key {LIST}")).await.0, Exit::Ok);
    rows.reverse();
    write(&home, &rows);
    assert_eq!(with_receipt(&home, customers, LIST).await.1["customers"], results["customers"]);
}

#[tokio::test]
async fn a_row_that_can_match_nobody_is_named_and_an_empty_list_is_refused() {
    let home = published();
    for (rows, expected, words) in [
        (&["F1;Tolan Verikadze;;", "F2;Zarvand;;"][..], Exit::Ok, ""),
        (&["F1;Tolan Verikadze;;", "F2;J#rgen M#ller;;"], Exit::Incomplete, "your own list: 1 row, first row 3"),
        (&["F1;Verikadze;1970;"], Exit::Incomplete, "one word"),
        (&[], Exit::Error, "own.csv"),
    ] {
        write(&home, rows);
        let (exit, said) = screen(&home, "name\nAda Tern\n", LIST).await;
        assert!(exit == expected && said.err().contains(words), "{}", said.err());
    }
}

#[tokio::test]
async fn a_column_of_reasons_is_no_gap_and_an_unknown_one_with_names_clears_nobody() {
    let home = published();
    let own = "Name,Reason,Narrative,Associates\nTolan Verikadze,Front Man,Ada Tern Fraud,Ali Nour\n";
    fs::write(home.path().join("own.csv"), own).unwrap();
    let (exit, said) = screen(&home, "name\nAda Tern\n", LIST).await;
    assert_eq!(exit, Exit::Incomplete);
    assert!(said.err().contains("column “Associates” is not read"), "{}", said.err());
    for (header, expected) in [("notes", Exit::Ok), ("aliases", Exit::Hit), ("", Exit::Incomplete)] {
        fs::write(home.path().join("own.csv"), own.replace("Associates", header)).unwrap();
        assert_eq!(screen(&home, "name\nAda Tern\nAli Nour\n", LIST).await.0, expected, "{header}");
    }
}

#[tokio::test]
async fn a_row_without_a_kind_may_be_a_ship_a_company_or_several_people_and_no_web_page_reads_it() {
    let home = published();
    write(&home, &["1;Ocean Zorvex;;", "2;Quelmar Shipping Ltd;2001-03-15;", "3;Ilka und Tolan Verikadze;1970;"]);
    let customers = "name,kind,birth_date\nMV Ocean Zorveks,vessel,\nKuelmar Shipping Limited,organization,\n\
        Ilka Verikadze,person,1950\nTolan Verikadze,person,1950\n";
    let said = screen(&home, customers, LIST).await.1.out();
    assert!(said.contains("4 customers: 4 possible."), "{said}");
    serving(&home, LIST, async |address, _| {
        for (host, expected) in [(address, 200), ("other.example", 421)] {
            assert_eq!(exchange(address, "GET /entities/own:1", &format!("Host: {host}"), "").await.0, expected);
        }
    })
    .await;
}

#[tokio::test]
async fn its_declared_date_of_birth_excludes_a_namesake_and_a_guessed_one_only_confirms() {
    let home = published();
    for (header, born, verdict) in
        [("birth_date", "1999", "none"), ("DOB", "1999", "possible"), ("DOB", "1970-03-25", "certain")]
    {
        fs::write(home.path().join("own.csv"), format!("name,{header}\nRim Sarvoni,1970-03-25\n")).unwrap();
        let said =
            screen(&home, &format!("name,birth_date\nRim Sarvoni,{born}\n"), &format!("{LIST} -o jsonl")).await.1;
        assert_eq!(serde_json::from_str::<Value>(&said.out()).unwrap()["verdict"], verdict, "{header} {born}");
    }
}
