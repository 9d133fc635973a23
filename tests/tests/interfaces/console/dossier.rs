//! From the check of a file to a downloaded dossier that verifies, in the browser.

use comity_core::Role::{Auditor, Operator};
use comity_testkit::wait_until_blocking;
use serde_json::json;

use crate::console::browser::text;
use crate::console::desk::{CONFIRM, Desk};
use crate::console::records::pending;
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs chromium, axe-core"]
async fn a_lawyer_checks_the_material_and_downloads_a_dossier_that_verifies() {
    let setup = Setup::start(&["FR"], "unanimity").await;
    let entry = setup.listed("FR", &["FR"], "QASRELI, Bahur").await;
    let material = setup.file("CANARY.wav", "a recording");
    let altered = setup.file("altered.wav", "a recordinG");
    let reference = json!({
        "title": "CANARY.wav", "marking": { "tier": "restricted" }, "material": "audio", "locator": "CANARY shelf",
        "links": [entry],
    });
    let reference = setup.file("tape.json", &reference.to_string());
    let tape = setup.ok("FR", Operator, &["evidence", "add", &material, "-f", &reference]).await;
    let desk = &mut Desk::start(setup, "fr-operator-desk-1").await;
    desk.open(&format!("/list/{entry}/dossier")).fill("[name='authority']", "The prosecutor");
    desk.fill("[name='case']", "17/26").fill("[value='lead']", "").fill("[name='with_sources']", "").click(CONFIRM);
    let approval = pending(&desk.setup, "FR").await;
    desk.open(&format!("/dossiers/{approval}")).says("It is not approved");
    desk.setup.approve("FR", &approval).await;

    desk.open("/dossiers").follow("/dossiers/A-").says("contains no material").look("dossier-download");
    assert!(!text(&mut desk.browser).contains("CANARY"));
    desk.browser.set_scripts(true).unwrap();
    for (file, result) in [(altered, "it was altered"), (material, "unaltered")] {
        desk.click("a[href$='/check']").look("evidence-check");
        desk.browser.choose_file("input[type='file']", file.as_ref()).unwrap();
        let hash = "document.querySelector('[name=sha256]').value";
        wait_until_blocking("the hash", || desk.browser.find(hash).unwrap() != "");
        desk.click(CONFIRM).says(result).look_at_answer("evidence-checked");
    }

    let downloads = tempfile::tempdir().unwrap();
    let saving = json!({ "behavior": "allow", "downloadPath": downloads.path() });
    desk.open(&format!("/dossiers/{approval}")).browser.call("Browser.setDownloadBehavior", saving).unwrap();
    desk.browser.find(&format!("document.querySelector('{CONFIRM}').click()")).unwrap();
    let saved = || {
        let mut files = downloads.path().read_dir().unwrap().map(|file| file.unwrap().path());
        files
            .find(|file| file.extension().is_some_and(|it| it == "zip") && file.metadata().is_ok_and(|it| it.len() > 0))
    };
    wait_until_blocking("the download", || saved().is_some());
    let file = saved().unwrap();

    let genesis = desk.setup.file_at("genesis.json");
    let verify = ["dossier", "verify", file.to_str().unwrap(), "--genesis", genesis.to_str().unwrap()];
    let verified = desk.setup.verdict(comity_cli::Exit::Incomplete, "FR", Operator, &verify).await;
    desk.open("/dossiers").says(verified["sha256"].as_str().unwrap()).says("Given");
    let seen = desk.setup.ok("FR", Auditor, &["audit", "who-saw", tape["id"].as_str().unwrap()]).await;
    assert_eq!(seen["dossiers"][0]["authority"], "The prosecutor");
}
