//! Lists that are too old or not whole, and losses since an earlier run.

use std::time::{Duration, SystemTime};

use comity_testkit::wait_until;

use super::daily::TWO;
use super::receipts::{RECEIPTS, UN, with_receipt};
use super::service::{exchange, serving};
use super::*;

const CLEAN: &str = "id,name\n1,Ada Tern\n2,Helga Brandt\n";

/// The UN's sample with another date.
fn write_un(home: &TempDir, date: &str) {
    let text = fs::read_to_string(UN).unwrap();
    let (before, after) = text.split_once("dateGenerated=\"").unwrap();
    fs::write(home.path().join("un.xml"), format!("{before}dateGenerated=\"{date}{}", &after[10..])).unwrap();
}

fn days_ago(days: i64) -> String {
    let time = comity_core::Timestamp::from_micros(comity_system::now().as_micros() - days * 86_400_000_000);
    time.unwrap().to_jiff().strftime("%F").to_string()
}

#[tokio::test]
async fn a_list_that_is_too_old_clears_nobody() {
    let home = published();
    for (days, customers, options, code, words) in [
        (59, CLEAN, "", 0, ""),
        (62, CLEAN, "", 11, "is more than 60 days old"),
        (62, CLEAN, "--max-age un-sc=90", 0, ""),
        (3, CLEAN, "--max-age un-sc=1", 11, "--max-age un-sc=DAYS"),
        (0, CLEAN, "--max-age agreed=7", 11, "no hit, but the agreed list of"),
        (62, CLEAN, "-o html", 11, "<p class=\"outcome incomplete\">no hit, but the list"),
        (62, TWO, "", 10, ""),
        (0, CLEAN, "--max-age un=90", 2, "there are agreed, un-sc"),
    ] {
        write_un(&home, &days_ago(days));
        let (exit, said) = screen(&home, customers, &format!("--list un-xml:~/un.xml {options}")).await;
        assert!(exit.code() == code && (said.out() + &said.err()).contains(words), "{options}: {}", said.err());
    }
}

#[tokio::test]
async fn an_undated_list_is_as_old_as_its_file_and_an_own_list_never_ages() {
    let home = published();
    comity(&home, "key ~/key").await;
    let person = json!({"id": "p", "schema": "Person", "target": true, "properties": {"name": ["Tolan Verikadze"]}});
    let wallet = json!({"id": "w", "schema": "CryptoWallet", "target": true, "properties": {"publicKey": ["inv1q2"]}});
    fs::write(home.path().join("list.json"), format!("{person}\n{wallet}\n")).unwrap();
    fs::write(home.path().join("own.csv"), "name\nTolan Verikadze\n").unwrap();
    let mut first_lines = Vec::new();
    for (list, days, expected, words) in [
        ("ftm:~/list.json", 1, Exit::Ok, "not screened: 1 CryptoWallet"),
        ("ftm:~/list.json", 62, Exit::Incomplete, "which copying renews"),
        ("spreadsheet:~/own.csv", 400, Exit::Ok, "your own list"),
    ] {
        let file = fs::File::options().write(true).open(home.path().join(list.split_once('/').unwrap().1)).unwrap();
        file.set_modified(SystemTime::now() - Duration::from_hours(24 * days)).unwrap();
        let (exit, said) = screen(&home, CLEAN, &format!("--list {list} {RECEIPTS} -o json")).await;
        assert_eq!(exit, expected, "{list}: {}", said.err());
        assert!(said.err().contains(words), "{words}: {}", said.err());
        let results: Value = serde_json::from_str(&said.out()).unwrap();
        let receipt = fs::read_to_string(results["receipt"].as_str().unwrap()).unwrap();
        first_lines.push(serde_json::from_str::<Value>(receipt.lines().next().unwrap()).unwrap());
    }
    assert_eq!(first_lines[0]["lists"], first_lines[1]["lists"], "a receipt does not have the time of a file");
}

#[tokio::test]
async fn ofacs_files_clear_nobody_without_their_closing_marks() {
    let home = published();
    comity_import::ofac_csv::sample::write(home.path()).unwrap();
    assert_eq!(screen(&home, CLEAN, "--list ofac-csv:~").await.0, Exit::Ok);
    for (name, bytes) in comity_import::ofac_csv::sample::FILES {
        fs::write(home.path().join(name), bytes.strip_suffix(b"\x1a").unwrap()).unwrap();
    }
    let (exit, said) = screen(&home, CLEAN, "--list ofac-csv:~").await;
    assert_eq!(exit, Exit::Incomplete);
    assert!(said.err().contains("--list ofac-xml:"), "{}", said.err());
}

#[tokio::test]
async fn the_service_is_not_ready_and_clears_nobody_while_a_list_is_too_old() {
    let home = published();
    write_un(&home, &days_ago(62));
    let query = |name: &str| json!({"schema": "Person", "properties": {"name": [name]}});
    for (max_age, expected) in [("", 503), ("--max-age un-sc=90", 200)] {
        serving(&home, &format!("--list un-xml:~/un.xml {max_age}"), async |address, _| {
            let host = &format!("Host: {address}");
            assert_eq!(exchange(address, "GET /readyz", host, "").await.0, expected);
            assert_eq!(exchange(address, "GET /healthz", host, "").await.0, 200);
            let body = json!({"queries": {"listed": query("Oskar Dravenne"), "other": query("Ada Tern")}}).to_string();
            let (status, answer) = exchange(address, "POST /match/default", host, &body).await;
            let answer: Value = serde_json::from_str(&answer).unwrap();
            assert_eq!(status, expected);
            assert_eq!(answer["responses"]["listed"]["total"]["value"], 1);
            assert_eq!(answer["responses"]["other"].is_object(), expected == 200);
        })
        .await;
    }
}

#[tokio::test]
async fn a_loss_fails_every_later_run_until_it_is_mended_or_accepted() {
    let home = published();
    comity(&home, "key ~/key").await;
    write_un(&home, &days_ago(0));
    let un = "--list un-xml:~/un.xml";
    let cut = "id,name\n1,Ada Tern\n";
    let mut last = with_receipt(&home, CLEAN, un).await.1;
    for (customers, options, code) in [
        (cut, un, 11),
        (cut, un, 11),
        (CLEAN, un, 0),
        (CLEAN, "", 11),
        (CLEAN, "", 11),
        (CLEAN, "--accept-losses", 0),
        (CLEAN, "", 0),
    ] {
        let since = last["receipt"].as_str().unwrap();
        let (exit, results) = with_receipt(&home, customers, &format!("--since {since} {options}")).await;
        assert_eq!(exit.code(), code, "{options}: {results}");
        let verified = super::receipts::verify(&home, &results, customers, &format!("--key ~/key {un}")).await;
        assert!(options != un || verified.0 == Exit::Ok, "{}", verified.1);
        last = results;
    }
}

#[tokio::test]
async fn the_service_does_not_go_back_to_contents_that_it_has_served() {
    let home = published();
    let entity = |n: u8| {
        let properties = json!({"name": [format!("Ada Tern{n}")]});
        json!({"id": n.to_string(), "schema": "Person", "target": true, "properties": properties})
    };
    let write = |numbers: std::ops::Range<u8>| {
        let lines = String::from_iter(numbers.map(|n| format!("{}\n", entity(n))));
        fs::write(home.path().join("new.json"), lines).unwrap();
        fs::rename(home.path().join("new.json"), home.path().join("list.json")).unwrap();
    };
    write(0..40);
    serving(&home, "--list ftm:~/list.json", async |address, said| {
        let outdated = async |route: &str| {
            let (status, body) = exchange(address, &format!("GET {route}"), &format!("Host: {address}"), "").await;
            let body: Value = serde_json::from_str(&body[body.find('{').unwrap()..]).unwrap();
            (status, body["outdated"].as_array().unwrap().len())
        };
        write(0..41);
        wait_until("the longer list", async || said.err().contains("now serving")).await;
        assert_eq!(outdated("/catalog").await, (200, 0));
        for (numbers, words) in [(0..40, "that were served before"), (5..41, "more than a twentieth")] {
            write(numbers);
            wait_until(words, async || said.err().contains(words)).await;
            assert_eq!([outdated("/catalog").await, outdated("/readyz").await], [(200, 1); 2]);
        }
    })
    .await;
}
