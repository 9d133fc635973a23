//! Two nodes whose stores differ only in what a partner may not learn give it the same bytes, over real TLS: pages,
//! notices, cursors, recalls, errors, and the length of each message. `wire.rs` lists the random and time-dependent
//! parts that are left out.
//!
//! The size of the access log's checkpoint is the only documented exception, and is not compared.

mod stores;
mod wire;

use crate::support::Setup;
use comity_cli::Exit;
use comity_core::Role;
use comity_core::sharing::recall::{Answer, AnswerStatement, sign_answer};
use comity_core::{RecordId, Timestamp};
use comity_testkit::wait_until;
use stores::{Ids, fill_store};
use wire::{Exchange, Peer, Reply};

/// Changes that the partner must not notice, approved by two people while its stream is open.
async fn hidden_changes(setup: &Setup, ids: &Ids) {
    let all = setup.file("all.cedar", "permit (principal, action, resource);");
    setup.approved("FR", Role::Policy, &["policy", "apply", "--party", "CA", &all]).await;
    for _ in 0..3 {
        let drafted = setup.draft("FR", &["CA"]).await;
        setup.approved("FR", Role::Operator, &["proposal", "share", &drafted, "--with", "CA"]).await;
        // Releasable to the partner, but above the tier that the policy permits.
        let denied = setup.file(
            "denied.yaml",
            "title: Denied\nmarking: {tier: secret, releasable_to: [DE]}\ndate: 2017-04-04\nplace: Nowhere\n",
        );
        let denied = setup.ok("FR", Role::Operator, &["incident", "add", "-f", &denied]).await;
        let denied = denied["id"].as_str().unwrap().to_owned();
        setup.approved("FR", Role::Operator, &["incident", "share", &denied, "--with", "DE"]).await;
        setup.ok("FR", Role::Operator, &["incident", "withdraw", &denied, "--yes"]).await;
    }
    for id in ids.recalled_elsewhere.iter().take(2) {
        recall(setup, id).await;
    }
}

async fn recall(setup: &Setup, id: &RecordId) {
    let start = ["recall", "start", &id.to_string(), "--reason", "A source is at risk.", "--yes"];
    setup.approved("FR", Role::Operator, &start).await;
}

/// France's node runs alone, so no witness confirms its access log and an administrator must start it.
async fn start_alone(setup: &Setup) {
    let start = ["node", "start-unconfirmed", "--reason", "it runs alone in this test", "--yes"];
    wait_until("the node of France to start", async || setup.run("FR", Role::Admin, &start).await.exit == Exit::Ok)
        .await;
}

/// Makes every request that Germany's node can make, and returns all replies of France's node.
async fn collect_replies(setup: &mut Setup, with_hidden: bool) -> Vec<Reply> {
    let ids = fill_store(&setup.federation, with_hidden).await;
    setup.federation.spawn(0).unwrap();
    start_alone(setup).await;
    let de = Peer::of(setup, "DE").await;
    if with_hidden {
        // Canada fetches its records, so that they can be recalled from it.
        let mut ca = Peer::of(setup, "CA").await.open(&[]).await.unwrap();
        assert!(ca.all().await.iter().any(|reply| reply.is_page()), "Canada is given something");
    }
    let mut replies = Vec::new();

    // Everything from the beginning, in one stream.
    let mut stream = de.open(&[]).await.unwrap();
    replies.extend(stream.all().await);
    let middle = stream.cursors[0].clone();
    if with_hidden {
        hidden_changes(setup, &ids).await;
    }
    visible_change(setup, &ids.later, &mut stream, &mut replies).await;
    // A recall from Germany, between recalls from Canada.
    recall(setup, &ids.recalled).await;
    replies.extend(stream.until(|reply| reply.announces_recalls()).await);
    if with_hidden {
        for id in ids.recalled_elsewhere.iter().skip(2) {
            recall(setup, id).await;
        }
    }
    visible_change(setup, &ids.last, &mut stream, &mut replies).await;

    // Resumed from the middle; a page that was sent before is made again.
    replies.extend(stream.close().await);
    let mut stream = de.open(&middle).await.unwrap();
    replies.extend(stream.all().await);
    replies.extend(refusals(&de, &mut stream, &middle).await);
    replies.extend(stream.close().await);
    replies.extend(recalls(&de, if with_hidden { ids.recalled_elsewhere[0] } else { ids.absent }).await);
    setup.federation.stop(0, std::time::Duration::from_secs(20)).await;
    replies
}

async fn visible_change(setup: &Setup, id: &RecordId, stream: &mut Exchange, replies: &mut Vec<Reply>) {
    setup.approved("FR", Role::Operator, &["incident", "share", &id.to_string(), "--with", "DE"]).await;
    replies.extend(stream.until(Reply::is_page).await);
    replies.extend(stream.all().await);
}

/// The replies to invalid requests.
async fn refusals(de: &Peer, stream: &mut Exchange, cursor: &[u8]) -> Vec<Reply> {
    let mut replies = Vec::new();
    let mut forged = cursor.to_vec();
    forged[7] ^= 1;
    for cursor in [forged, vec![0; 24], vec![1; 3]] {
        replies.push(Reply::refused(de.open(&cursor).await.err()));
    }
    replies.push(Reply::refused(de.open_in([9; 32]).await.err()));
    replies.push(Reply::refused(de.receipt_first().await));
    // Signed receipts for numbers that were not sent. A partner could try to learn from them how many there are.
    for beyond in [1, 1_000_000] {
        stream.sign_for(stream.last + beyond).await;
        replies.extend(stream.all_to_the_end().await);
        *stream = de.open(cursor).await.unwrap();
        replies.extend(stream.all().await);
    }
    replies
}

/// The replies of the recall RPCs, which every member can call.
async fn recalls(de: &Peer, other: RecordId) -> Vec<Reply> {
    let mut replies = Vec::new();
    for after in [0, 1, 2, 1_000] {
        replies.push(de.fetch_recalls(after).await);
    }
    // Answers a recall that Germany was never told of. The record exists in only one of the two stores.
    let statement = AnswerStatement {
        federation: de.federation,
        from: "FR".parse().unwrap(),
        to: "DE".parse().unwrap(),
        recall: RecordId::new("FR".parse().unwrap(), comity_core::RecordKind::Recall, [3; 10]),
        record: other,
        answer: Answer::Destroyed,
        because: None,
        backup_days: 0,
        answered_at: "2026-11-24T09:00:00Z".parse::<Timestamp>().unwrap(),
    };
    replies.push(de.answer_recall(sign_answer(&statement, &de.key).to_bytes()).await);
    replies.push(de.answer_recall(b"{}".to_vec()).await);
    replies
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn what_is_hidden_changes_nothing_that_a_partner_hears() {
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let without_hidden = collect_replies(&mut setup, false).await;
    for gone in ["data", "policies", "store.key"] {
        let path = setup.federation.hosts[0].folder.join(gone);
        if path.is_dir() { std::fs::remove_dir_all(path).unwrap() } else { std::fs::remove_file(path).unwrap() }
    }
    let with_hidden = collect_replies(&mut setup, true).await;
    let sizes = |replies: &[Reply]| replies.iter().map(Reply::size).collect::<Vec<_>>();
    assert_eq!(sizes(&without_hidden), sizes(&with_hidden), "what kind of messages, and how long, in what order");
    for (n, (without_hidden, with_hidden)) in without_hidden.iter().zip(&with_hidden).enumerate() {
        assert_eq!(without_hidden, with_hidden, "message {n}");
    }
    assert!(
        without_hidden.len() > 20 && without_hidden.iter().filter(|reply| reply.is_page()).count() > 5,
        "{:?}",
        sizes(&without_hidden)
    );
}
