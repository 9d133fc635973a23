//! The page of `--serve`.

use super::daily::{TWO, decide, first_day};
use super::receipts::RECEIPTS;
use super::service::{exchange, serving};
use super::*;

const OWN: &str = "Host: localhost:8\r\nOrigin: http://localhost:8";

async fn post(address: &str, headers: &str, fields: &[(&str, &str)]) -> (u16, String) {
    let part = |(name, value): &(&str, &str)| {
        format!("--B\r\nContent-Disposition: form-data; name=\"{name}\"; filename=\"ours.csv\"\r\n\r\n{value}\r\n")
    };
    let body = fields.iter().map(part).collect::<String>() + "--B--\r\n";
    exchange(address, "POST /", &format!("{headers}\r\nContent-Type: multipart/form-data; boundary=B"), &body).await
}

#[tokio::test]
async fn another_host_name_and_another_sites_form_are_refused() {
    serving(&published(), "", async |address, _| {
        for (host, expected) in [("[::1]:8", 200), (address, 200), ("localhost.bank.example", 421), ("", 421)] {
            assert_eq!(exchange(address, "GET /", &format!("Host: {host}"), "").await.0, expected, "{host}");
        }
        for (headers, expected) in [
            (OWN, 200),
            ("Host: localhost:8", 403),
            ("Host: localhost:8\r\nOrigin: null", 403),
            ("Host: localhost:8\r\nOrigin: http://localhost:9", 403),
            (&format!("{OWN}\r\nSec-Fetch-Site: cross-site"), 403),
            ("Host: bank.example\r\nOrigin: http://bank.example", 421),
        ] {
            assert_eq!(post(address, headers, &[("name", "Ada Tern")]).await.0, expected, "{headers}");
        }
    })
    .await;
}

#[tokio::test]
async fn a_form_gets_a_report_with_the_decisions_of_the_moment_or_the_cause_of_its_refusal() {
    let home = published();
    let hit = first_day(&home).await.1;
    serving(&home, RECEIPTS, async |address, _| {
        assert!(post(address, OWN, &[("customers", TWO)]).await.1.contains("1 customer to review"));
        decide(&home, "dismiss", &hit).await;
        for (fields, expected, words) in [
            (&[("customers", TWO)][..], 200, "1 dismissed"),
            (&[("name", "Oskar Dravenne"), ("birth_date", "4 March 1961"), ("id", "K1")], 200, "1 dismissed"),
            (&[("name", "Ada Tern"), ("country", "")], 200, "outcome clear"),
            (&[("name", "Oskar Dravenne")], 200, "Enter your number for the customer"),
            (&[("customers", "Kunde,Ort\nAda Tern,Bonn\n")], 422, "%22Kunde%22%20%3D"),
            (&[("name", "Ada Tern"), ("country", "Atlantis")], 422, "value=\"Atlantis\""),
            (&[("customers", "a,b\n1,2\n")], 422, "ours.csv"),
            (&[("customers", "a,b\n1,Oskar Dravenne\n"), ("map", "b = 'name'")], 200, "1 customer to review"),
            (&[("customers", TWO), ("map", "")], 200, "1 dismissed"),
            (&[("customers", TWO), ("map", "b = 'boss'")], 422, "line 1: unknown field: expected one of id, name"),
            (&[("customers", "name\nZoé Tern"), ("encoding", "cp850")], 422, "ours.csv: it is in UTF-8"),
            (&[("customers", "n\0a\0m\0e\0\n\0A\0l\0 \0V\0e\0k\0"), ("encoding", "utf-16le")], 200, "1 customer"),
            (&[("customers", TWO), ("customers", TWO)], 400, "Nobody was screened"),
            (&[("customers", &"a".repeat((10 << 20) + 1))], 413, "more than 10 MB"),
        ] {
            let (status, page) = post(address, OWN, fields).await;
            assert!(status == expected && page.contains(words), "{words}: {page}");
        }
    })
    .await;
}

#[tokio::test]
async fn a_report_is_shown_again_and_saved_without_another_screening() {
    let home = published();
    comity(&home, "key ~/key").await;
    serving(&home, RECEIPTS, async |address, _| {
        let shown = post(address, OWN, &[("customers", TWO)]).await.1;
        let start = shown.find("/reports/").unwrap();
        let place = shown[start..].split("/report.html").next().unwrap();
        let get = async |file: &str| exchange(address, &format!("GET {place}{file}"), OWN, "").await;
        assert_eq!(get("").await.1, shown);
        let saved = get("/report.html").await.1;
        assert!(saved.contains("outcome hit"), "{saved}");
        assert!(!saved.contains("href"), "{saved}");
        assert!(get("/report.csv").await.1.contains("\"K2\",\"Ada Tern\",\"nothing found\""));
        assert_eq!(get("0").await.0, 404);
        assert_eq!(fs::read_dir(home.path().join("receipts")).unwrap().count(), 1);
    })
    .await;
}
