//! The seals of decisions, and the end of a dismissal.

use comity_core::members::calendar::days_after;
use comity_screen::{Decision, DecisionKind, ReceiptFolder};

use super::daily::{TWO, decide, first_day};
use super::receipts::{RECEIPTS, verify, with_receipt};
use super::*;

#[tokio::test]
async fn an_edited_or_shortened_file_of_decisions_is_refused() {
    let home = published();
    let hit = first_day(&home).await.1;
    for verb in ["dismiss", "dismiss --undo"] {
        assert_eq!(decide(&home, verb, &hit).await, Exit::Ok);
    }
    let results = with_receipt(&home, TWO, "").await.1;
    let file = home.path().join("receipts/dismissals.jsonl");
    let text = fs::read_to_string(&file).unwrap();
    let (dismissal, undoing) = text.split_once('\n').unwrap();
    let without_seal = |line: &str| format!("{}}}\n", line.split_once(",\"seal\"").unwrap().0);
    for edited in [
        text.replace("Ada", "Ivo"),
        format!("{dismissal}\n"),
        format!("{undoing}{dismissal}\n"),
        format!("{text}{dismissal}\n"),
        format!("{dismissal}\n{}", without_seal(undoing)),
        format!("{text}{{\n"),
        String::new(),
    ] {
        fs::write(&file, &edited).unwrap();
        assert_eq!(screen(&home, TWO, RECEIPTS).await.0, Exit::VerificationFailed, "{edited}");
        assert_eq!(decide(&home, "dismiss", &hit).await, Exit::VerificationFailed, "{edited}");
        assert_eq!(verify(&home, &results, TWO, "--key ~/key").await.0, Exit::VerificationFailed, "{edited}");
    }
    fs::remove_file(&file).unwrap();
    assert_eq!(screen(&home, TWO, RECEIPTS).await.0, Exit::VerificationFailed);

    // An editor may add a mark and other line ends. A line without a seal clears nobody.
    fs::write(&file, format!("\u{feff}{text}{}", without_seal(dismissal)).replace('\n', "\r\n")).unwrap();
    let (exit, results) = with_receipt(&home, TWO, "").await;
    assert_eq!(exit, Exit::Hit);
    assert_eq!(results["customers"][0]["hits"][0]["earlier_decision"]["by"], "Ada");
}

#[tokio::test]
async fn another_key_seals_nothing() {
    let home = published();
    let alert = first_day(&home).await.1["alert"].as_str().unwrap().to_owned();
    comity(&home, "key ~/other").await;
    let line = format!("dismiss {alert} --receipts ~/receipts --key ~/other --by Ada --reason seen");
    assert_eq!(comity(&home, &line).await.0, Exit::VerificationFailed);
    assert!(!home.path().join("receipts/dismissals.jsonl").exists());
}

#[tokio::test]
async fn the_dismissal_of_a_customer_who_is_not_checked_lapses_after_30_days_and_can_be_repeated() {
    const ROWS: &str = "id,name,kind\nK1,Suharto,person\nK2,Ada Tern,person\n";
    for (days_ago, expected) in [(29, Exit::Ok), (30, Exit::Incomplete)] {
        let home = published();
        comity(&home, "key ~/key").await;
        let alert = with_receipt(&home, ROWS, "").await.1["customers"][0]["not_checked_alert"].clone();
        let now = comity_system::now();
        let at = comity_core::Timestamp::from_micros(2 * now.as_micros() - days_after(now, days_ago).as_micros());
        let line = json!({"alert": alert, "dismissed": true, "reason": "mononym", "by": "Ada", "at": at});
        let key = fs::read_to_string(home.path().join("key")).unwrap().parse().unwrap();
        let lines: Vec<Decision> = vec![serde_json::from_value(line).unwrap()];
        let folder = ReceiptFolder { path: home.path().join("receipts"), key };
        folder.decide(DecisionKind::Dismissal, lines, &[].into()).unwrap();

        let (exit, said) = screen(&home, ROWS, &format!("{RECEIPTS} -o csv")).await;
        assert_eq!(exit, expected, "{days_ago}");
        assert!(said.out().contains("mononym"), "{}", said.out());
        decide(&home, "dismiss", &json!({"alert": alert})).await;
        assert_eq!(screen(&home, ROWS, RECEIPTS).await.0, Exit::Ok);
    }
}
