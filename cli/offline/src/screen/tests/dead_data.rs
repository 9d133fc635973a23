//! `--strict` with lists that are too old, and with losses since an earlier run.

use comity_testkit::wait_until;

use super::daily::TWO;
use super::receipts::{UN, with_receipt};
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
async fn a_list_that_is_too_old_fails_only_a_strict_run_without_a_hit() {
    let home = published();
    for (days, customers, options, code, words) in [
        (59, CLEAN, STRICT, 0, ""),
        (62, CLEAN, STRICT, 11, "is more than 60 days old"),
        (62, CLEAN, &format!("{STRICT} --max-age un-sc=90"), 0, ""),
        (3, CLEAN, &format!("{STRICT} --max-age un-sc=1"), 11, "un-sc of"),
        (0, CLEAN, "--strict", 11, "no hit, but agreed of"),
        (62, CLEAN, "-o html", 0, "<p class=\"outcome\">no hit, but agreed of"),
        (62, TWO, STRICT, 10, ""),
        (0, CLEAN, "--max-age un=90", 2, "there are agreed, un-sc"),
    ] {
        write_un(&home, &days_ago(days));
        let (exit, said) = screen(&home, customers, &format!("--list un-xml:~/un.xml {options}")).await;
        assert!(exit.code() == code && (said.out() + &said.err()).contains(words), "{options}: {}", said.err());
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
        let (exit, results) = with_receipt(&home, customers, &format!("{STRICT} --since {since} {options}")).await;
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
