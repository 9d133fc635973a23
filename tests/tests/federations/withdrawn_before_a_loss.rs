//! FR takes back or corrects records shortly before its store is lost. The partner still loses what was taken back, or
//! both sides warn that it may not have. An older text never replaces a newer one.

use std::fs;

use comity_core::{RecordId, Role, Tier};
use comity_tests::initial_data::incident;
use comity_tests::staff::Staff;
use serde_json::{Value, json};

use crate::audit_witnesses::cosigned_of;
use crate::restored::{DE, FR, STOP, copied, data, member, names, put_back, shared, start, until_held, until_warned};
use crate::support::{PATIENCE, Setup};

/// Waits until CA has cosigned all of FR's access log.
async fn until_seen(setup: &Setup) {
    let size = setup.log_size("FR").await;
    let auditor = setup.context("CA", Role::Auditor);
    let all = |witnesses: &Value| cosigned_of(witnesses, "FR") >= size;
    setup.runner.until("CA's cosignature", &auditor, &["audit", "witnesses"], all).await;
}

/// Waits until exactly these are listed as withheld from DE.
async fn until_withheld(setup: &Setup, expected: &[RecordId]) {
    let operator = setup.context("FR", Role::Operator);
    let listed = |listed: &Value| {
        let shares = listed["withheld"].as_array().unwrap().iter();
        let records = shares.map(|share| share["record"].as_str().unwrap().to_owned());
        records.collect::<std::collections::BTreeSet<_>>() == names(&[expected])
    };
    setup.runner.until("what is withheld", &operator, &["recall", "lost"], listed).await;
}

async fn correct(staff: &Staff, id: RecordId, text: &str) {
    let found = staff.get(id).await.unwrap();
    staff.revise(&found, &incident(Tier::Restricted, &[member("DE")], text)).await.unwrap();
}

async fn back(setup: &mut Setup) {
    setup.federation.spawn(DE).unwrap();
    setup.federation.wait_serving(DE, PATIENCE).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_retraction_shortly_before_the_loss_is_repeated_after_it() {
    let (mut setup, staff) = start().await;
    let all = shared(&staff, 4).await;
    until_held(&setup, &names(&[&all])).await;
    let older = copied(&mut setup, FR, "older").await;
    setup.federation.stop(DE, STOP).await;
    staff.withdraw(all[0]).await.unwrap();
    let recalled = all[1].to_string();
    let recall = ["recall", "start", &recalled, "--reason", "A source is at risk.", "--yes"];
    setup.approved("FR", Role::Operator, &recall).await;
    correct(&staff, all[2], "Without the name of the source.").await;
    until_seen(&setup).await;

    put_back(&mut setup, &[(FR, &older)]).await;
    back(&mut setup).await;
    until_held(&setup, &names(&[&all[3..]])).await;
    // They wait for somebody's decision, also after a restart.
    until_withheld(&setup, &all[..3]).await;
    staff.withdraw(all[0]).await.unwrap();
    correct(&staff, all[2], "Without the name of the source.").await;
    staff.share(&all[2..3], member("DE")).await.unwrap();
    setup.federation.stop(FR, STOP).await;
    setup.federation.spawn(FR).unwrap();
    setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
    until_held(&setup, &names(&[&all[2..]])).await;
    until_withheld(&setup, &all[1..2]).await;
}

/// The list of what was taken back is lost with the folder, so nobody can know what was on it.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn both_sides_warn_if_the_list_of_retractions_is_lost() {
    let (mut setup, staff) = start().await;
    let all = shared(&staff, 2).await;
    until_held(&setup, &names(&[&all])).await;
    until_warned(&setup, "FR", "STORE_RESTORED", false).await;
    let older = copied(&mut setup, FR, "older").await;
    setup.federation.stop(DE, STOP).await;
    staff.withdraw(all[0]).await.unwrap();
    until_seen(&setup).await;

    setup.federation.stop(FR, STOP).await;
    fs::remove_file(data(&setup, FR).join("erasures")).unwrap();
    put_back(&mut setup, &[(FR, &older)]).await;
    back(&mut setup).await;
    until_warned(&setup, "FR", "STORE_RESTORED", true).await;
    until_warned(&setup, "DE", "PARTNER_RESTORED", true).await;
    let status = setup.ok("DE", Role::Admin, &["node", "status"]).await;
    assert!(status["warnings"].to_string().contains("may have been withdrawn"), "{status}");
    until_held(&setup, &names(&[&all])).await;
    staff.withdraw(all[0]).await.unwrap();
    until_held(&setup, &names(&[&all[1..]])).await;
}

/// The copy has the texts of two records from before their corrections. It shares one, and has retracted the other.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_old_text_from_the_copy_does_not_replace_the_newer_one() {
    let (mut setup, staff) = start().await;
    let both = shared(&staff, 2).await;
    until_held(&setup, &names(&[&both])).await;
    correct(&staff, both[1], "A first attempt.").await;
    until_held(&setup, &names(&[&both[..1]])).await;
    let older = copied(&mut setup, FR, "older").await;
    let ids = Vec::from_iter(both.iter().map(RecordId::to_string));
    let operator = setup.context("DE", Role::Operator);
    let is_corrected = |shown: &Value| shown.to_string().contains("Without the name of the source.");
    for (record, id) in both.iter().zip(&ids) {
        correct(&staff, *record, "Without the name of the source.").await;
        staff.share(&[*record], member("DE")).await.unwrap();
        setup.runner.until("the correction", &operator, &["incident", "show", id], is_corrected).await;
    }
    until_seen(&setup).await;

    // With and without the list of what was taken back.
    for is_there in [true, false] {
        setup.federation.stop(FR, STOP).await;
        if !is_there {
            fs::remove_file(data(&setup, FR).join("erasures")).unwrap();
        }
        put_back(&mut setup, &[(FR, &older)]).await;
        until_withheld(&setup, &both).await;
        // DE gets this one only after its report, and after all that was queued before.
        let later = shared(&staff, 1).await;
        setup.runner.until("a later one", &operator, &["incident", "show", &later[0].to_string()], |_| true).await;
        for id in &ids {
            let shown = setup.ok("DE", Role::Operator, &["incident", "show", id]).await;
            assert!(is_corrected(&shown), "{shown}");
        }
        let listed = setup.ok("FR", Role::Operator, &["recall", "lost"]).await;
        for record in listed["withheld"].as_array().unwrap() {
            let expected = json!([
                {"situation": "replaced", "parties": []},
                {"situation": "lost_version", "parties": ["DE"]},
            ]);
            assert_eq!(record["situations"], expected);
        }
    }
}
