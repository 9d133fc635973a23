//! A list that is not today's.

use comity_core::list::export::{ListDigest, StartingPoint};

use super::*;

const ONE: &str = "name\nAda Tern\n";

fn digest(history: &History) -> ListDigest {
    ListDigest { size: history.state.public_log().size(), root: history.state.public_log().root() }
}

/// Puts another list in place of the published one.
fn mirror(home: &TempDir, history: &History) {
    fs::remove_dir_all(home.path().join("list")).unwrap();
    republish(home, history);
}

async fn list(home: &TempDir, options: &str) -> (Exit, CapturedOutput) {
    let any_age = if options.starts_with("verify") { " --max-age 60000" } else { "" };
    let mut arguments = arguments(home, &format!("{options}{any_age} --genesis ~/genesis.json --state ~/state"));
    arguments[1] = "list".to_owned();
    let (mut output, captured) = Output::captured();
    (crate::run(arguments, &mut output).await, captured)
}

#[tokio::test]
async fn an_older_list_is_refused_as_todays_and_named_as_older_in_the_past() {
    let (home, monday) = published_with_history();
    comity(&home, "key ~/key").await;
    let said = screen(&home, ONE, "--receipts ~/receipts --key ~/key -o json").await.1;
    assert!(said.err().contains("rests on the founders alone"), "{}", said.err());
    let receipt = serde_json::from_str::<Value>(&said.out()).unwrap()["receipt"].as_str().unwrap().to_owned();
    let mut tuesday = monday.clone();
    list_person(&mut tuesday, "TERN, Ada");
    mirror(&home, &tuesday);
    assert_eq!(screen(&home, ONE, "").await.0, Exit::Hit);

    mirror(&home, &monday);
    let (exit, said) = screen(&home, ONE, "").await;
    assert!(exit == Exit::VerificationFailed && said.out().is_empty() && said.err().contains("--allow-older"));
    assert_eq!(comity(&home, &format!("--serve 127.0.0.1:0 {FOLDER}")).await.0, Exit::VerificationFailed);
    let older = json!({"than": "verified", "position": digest(&tuesday).size, "is_part": true});
    let repeated = format!("verify {receipt} --key ~/key --customers ~/customers.csv {FOLDER} -o json");
    for ((exit, said), place) in [
        (screen(&home, ONE, "--allow-older -o json").await, "/screening/lists/0/older"),
        (comity(&home, &repeated).await, "/older"),
        (list(&home, "verify ~/list --allow-older -o json").await, "/older"),
    ] {
        assert!(exit == Exit::Ok && said.err().contains("is older"), "{}", said.err());
        assert_eq!(serde_json::from_str::<Value>(&said.out()).unwrap().pointer(place), Some(&older));
    }
    assert_eq!(list(&home, &format!("forget --after {}", digest(&monday))).await.0, Exit::Ok);
    assert_eq!(screen(&home, ONE, "").await.0, Exit::Ok);
}

#[tokio::test]
async fn a_folder_that_lacks_a_known_withholding_is_older() {
    let (home, mut history) = published_with_history();
    let entry = list_person(&mut history, "TERN, Ada");
    let agreed = history.clone();
    history.decide(member("DE"), Motion::Delist { entry, ground: Ground::MistakenIdentity });
    let export = history.export_agreed_at(&agreed, Depth::Public, &history.federation.voters());
    fs::write(home.path().join("withheld.json"), export.to_bytes()).unwrap();
    let (exit, said) = list(&home, "verify ~/withheld.json").await;
    assert!(exit == Exit::Ok && said.out().contains("withheld"), "{}", said.err());
    mirror(&home, &agreed);
    assert!(screen(&home, ONE, "").await.1.err().contains("was annulled since"));
    mirror(&home, &history);
    assert_eq!(screen(&home, ONE, "").await.0, Exit::Ok);
}

#[tokio::test]
async fn a_starting_point_counts_beside_the_genesis_and_not_in_the_folder() {
    let (home, before) = published_with_history();
    let mut history = before.clone();
    list_person(&mut history, "TERN, Ada");
    let start = StartingPoint::new(&history.federation.genesis, digest(&history));
    fs::write(home.path().join("genesis.json.start"), comity_core::values::canonical::to_vec(&start)).unwrap();
    for (exit, said) in [screen(&home, ONE, "--allow-older").await, list(&home, "verify ~/list --allow-older").await] {
        assert!(exit == Exit::VerificationFailed && said.err().contains("ends before the trusted"), "{}", said.err());
    }
    // Once today's list is verified, the earlier one is known to be a part of it.
    mirror(&home, &history);
    assert_eq!(list(&home, "verify ~/list").await.0, Exit::Ok);
    mirror(&home, &before);
    assert_eq!(list(&home, "verify ~/list --allow-older").await.0, Exit::Ok);
    fs::remove_dir_all(home.path().join("state")).unwrap();

    mirror(&home, &history);
    for file in ["genesis.json", "genesis.json.start"] {
        fs::copy(home.path().join(file), home.path().join("list").join(file)).unwrap();
    }
    let mut inside = arguments(&home, "verify ~/list/proof.json --genesis ~/list/genesis.json --state ~/other");
    inside[1] = "list".to_owned();
    let (mut output, said) = Output::captured();
    crate::run(inside, &mut output).await;
    assert!(said.err().contains("is ignored") && said.err().contains("founders alone"), "{}", said.err());
    assert!(list(&home, "verify ~/list/proof.json").await.1.out().contains("3 voters at the trusted checkpoint"));
    fs::write(home.path().join("genesis.json.start"), "14").unwrap();
    assert_eq!(list(&home, "verify ~/list/proof.json").await.0, Exit::Error);
}

#[tokio::test]
async fn a_newer_edition_is_screened_by_its_proof() {
    let home = published();
    fs::write(home.path().join("list/index.json"), r#"{"edition": 99, "new": true}"#).unwrap();
    let (exit, said) = screen(&home, CUSTOMERS, "").await;
    assert!(exit == Exit::Hit && said.err().contains("format 99"), "{}", said.err());
    assert_eq!(list(&home, "verify ~/list").await.0, Exit::VerificationFailed);
    let proof = home.path().join("list/proof.json");
    fs::write(&proof, fs::read_to_string(&proof).unwrap().replace("DRAVENNE", "DRAVENNA")).unwrap();
    assert_eq!(screen(&home, CUSTOMERS, "").await.0, Exit::VerificationFailed);
}
