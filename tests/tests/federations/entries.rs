//! Entries are amended, given measures, reviewed, merged and delisted, and operators read their history.

use crate::support::{Setup, assert_fit_to_print, flat};
use comity_cli::Exit;
use comity_core::Role::Operator;
use serde_json::Value;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
const VOTERS: [&str; 2] = ["FR", "DE"];

fn attach<'a>(entry: &'a str, id: &'a str) -> Vec<&'a str> {
    let act = ["--programme", "Chemical weapons", "--legal-act", "Act 1 of 2026", "--from", "2026-11-01"];
    [["measure", "attach", entry, "--id", id, "--imposes", "asset_freeze,travel_ban"].as_slice(), &act].concat()
}

/// One member tables a motion, and the members decide it.
async fn decided(setup: &Setup, member: &str, motion: &[&str], state: &str) -> Value {
    let ballot = setup.moved(member, motion).await;
    for voter in VOTERS {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot(member, &ballot, |b| b["state"] == state).await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entrys_history_shows_amendments_measures_and_reviews() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let entry = setup.listed("FR", &VOTERS, "DOE, Ada").await;
    let before = setup.export("CA", "before.json", &[]).await;

    // An amendment: any member can table a new text as a proposal.
    let proposal = setup.draft_of("DE", "DOE, Ada", "The case, with what was found since.").await;
    setup.approved("DE", Operator, &["proposal", "table", &proposal, "--amends", &entry]).await;
    let shown = setup.ok("DE", Operator, &["proposal", "show", &proposal]).await;
    let ballot = shown["ballot"].as_str().unwrap();
    for voter in VOTERS {
        setup.vote(voter, ballot).await;
    }
    setup.ballot("DE", ballot, |b| b["state"] == "adopted").await;

    // Each state attaches its own measures, without a ballot. It cannot use an id twice, or end another state's
    // measure.
    setup.approved("CA", Operator, &attach(&entry, "CA-1")).await;
    setup.approved("FR", Operator, &attach(&entry, "FR-1")).await;
    setup.refused(Exit::Conflict, "CA", Operator, &attach(&entry, "CA-1"), &["MEASURE_ID_USED"]).await;
    let end = ["measure", "end", &entry, "--id", "CA-1", "--ended", "2026-11-20"];
    setup.refused(Exit::Conflict, "DE", Operator, &end, &["NO_MEASURE"]).await;
    setup.approved("CA", Operator, &end).await;
    let none = setup.ok("DE", Operator, &["measure", "list", &entry]).await;
    assert_eq!(none["measures"].as_array().unwrap().len(), 1, "{none}");
    let all = setup.read("DE", Operator, &["measure", "list", &entry, "--all"]).await;
    assert!(all.contains("2026-11-20") && all.contains("asset_freeze,travel_ban"), "{all}");
    setup.approved("DE", Operator, &["list", "review", &entry]).await;

    let history = flat(&setup.read("CA", Operator, &["list", "history", &entry]).await);
    let told = [
        "listed",
        "amended",
        "statement_of_case: The case for publication. is now The case, with what was found since.",
        "measure CA-1 attached: asset freeze, travel ban",
        "measure FR-1 attached",
        "measure CA-1 ended 2026-11-20",
        "reviewed and kept",
        "DE on its own authority",
        "consents DE, FR",
    ];
    let mut at = 0;
    for words in &told[..7] {
        let found = history[at..].find(words);
        assert!(found.is_some(), "`{words}` in its place in\n{history}");
        at += found.unwrap();
    }
    assert!(told.iter().all(|words| history.contains(words)), "{history}");

    // Compare the list at two positions, from files and from a node.
    let after = setup.export("CA", "after.json", &[]).await;
    for (a, b) in [(before.as_str(), after.as_str()), ("@1", "@agreed"), (&before, "@agreed")] {
        let diff = ["list", "diff", a, b, "--exit-code"];
        let answer = setup.run("CA", Operator, &diff).await;
        assert_eq!(answer.exit, Exit::Different, "{a} {b}: {}", answer.err);
        assert_fit_to_print(&answer.out);
        for words in ["amended         CW-", "statement_of_case: ", "measures        CW-", "measures ended  CW-"] {
            assert!(answer.out.contains(words), "`{words}` in\n{}", answer.out);
        }
    }
    let same = setup.run("CA", Operator, &["list", "diff", &after, "@agreed", "--exit-code"]).await;
    assert_eq!(same.exit, Exit::Ok, "{}{}", same.out, same.err);
    let all = setup.ok("CA", Operator, &["list", "diff", "@0", "@agreed"]).await;
    assert_eq!(all["added"][0]["entry"], entry.as_str());
    setup.refused(Exit::NotFound, "CA", Operator, &["list", "diff", "@0", "@1000"], &["newest version"]).await;
    setup.verified("CA").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_entries_become_one_and_a_redirect_stays() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let stays = setup.listed("FR", &VOTERS, "DOE, Ada").await;
    let gives_way = setup.listed("DE", &VOTERS, "DO, Aida").await;
    setup.approved("CA", Operator, &attach(&gives_way, "CA-1")).await;
    let statement = ["--statement", "One woman, two transliterations."];
    let merge = [["list", "merge", &gives_way, "--into", &stays].as_slice(), &statement].concat();
    decided(&setup, "CA", &merge, "adopted").await;
    let redirect = setup.run("DE", Operator, &["list", "show", &gives_way]).await;
    assert!(redirect.out.contains("merged on ") && redirect.err.contains(&stays), "{}{}", redirect.out, redirect.err);
    let one = setup.ok("DE", Operator, &["list", "show", &stays]).await;
    assert_eq!(one["measures"][0]["id"], "CA-1");
    let listed = setup.ok("DE", Operator, &["list", "list"]).await;
    assert_eq!(listed["entries"].as_array().unwrap().len(), 1);
    // The merged entry cannot be changed any more. Both histories show the merge.
    setup.refused(Exit::Conflict, "FR", Operator, &attach(&gives_way, "FR-1"), &["ENTRY_OFF_THE_LIST"]).await;
    for entry in [&stays, &gives_way] {
        let history = setup.read("DE", Operator, &["list", "history", entry]).await;
        assert!(history.contains("One woman, two transliterations."), "{history}");
    }
    // Numbers are never used again.
    let next = setup.listed("FR", &VOTERS, "ROE, Rita").await;
    assert!(next > gives_way && gives_way > stays, "{stays} {gives_way} {next}");
    setup.verified("DE").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_leaves_the_list_by_time_or_by_ballot() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let dead = setup.listed("FR", &VOTERS, "DOE, Ada").await;
    let mistaken = setup.listed("FR", &VOTERS, "ROE, Rita").await;

    // The proposer's motion to delist is adopted by time, unless all the others vote to keep the entry.
    let delist = |ground| ["list", "delist", dead.as_str(), "--ground", ground, "--statement", "Died on 3 May."];
    let kept = setup.moved("FR", &delist("death")).await;
    let shown = flat(&setup.read("FR", Operator, &["ballot", "show", &kept]).await);
    assert!(shown.contains("unless all other voting members vote no to keep the entry: 0 of 2 so far"), "{shown}");
    for member in ["DE", "CA"] {
        setup.ballot(member, &kept, |_| true).await;
        setup.approved(member, Operator, &["ballot", "vote", &kept, "no", "--reason", "He was seen."]).await;
    }
    let kept = setup.ballot("FR", &kept, |b| b["state"] == "rejected").await;
    assert_eq!(kept["outcome"], "rejected: all others voted to keep the entry");
    let again = setup.moved("FR", &delist("death")).await;
    // It is adopted early if most members agree.
    setup.vote("DE", &again).await;
    let shown = setup.ballot("FR", &again, |b| b["votes"][0]["member"] == "DE").await;
    assert!(shown["next"].as_str().unwrap().contains("or at once with 1 more yes"), "{shown}");
    setup.vote("CA", &again).await;
    setup.ballot("FR", &again, |b| b["state"] == "adopted").await;
    let tombstone = setup.read("CA", Operator, &["list", "show", &dead]).await;
    assert!(tombstone.contains("delisted on ") && tombstone.contains(": death"), "{tombstone}");
    assert!(tombstone.contains("DOE, Ada"), "the dead are not erased:\n{tombstone}");

    // Another member's motion needs votes. After a mistaken identity the texts are erased everywhere, and the list
    // still verifies.
    let motion = ["list", "delist", &mistaken, "--ground", "mistaken_identity", "--statement", "It was her sister."];
    decided(&setup, "DE", &motion, "adopted").await;
    for member in MEMBERS {
        let operator = setup.context(member, Operator);
        let gone = |e: &Value| e["status"] == "delisted" && !e.to_string().contains("ROE, Rita");
        setup.runner.until("its erasure", &operator, &["list", "show", &mistaken], gone).await;
        let history = setup.read(member, Operator, &["list", "history", &mistaken]).await;
        assert!(history.contains("delisted: mistaken identity") && !history.contains("ROE, Rita"), "{history}");
    }
    let proven = setup.verified("CA").await;
    assert!(!proven.to_string().contains("ROE, Rita"), "{proven}");
    setup
        .refused(
            Exit::Usage,
            "DE",
            Operator,
            &["list", "delist", &dead, "--ground", "dead", "--statement", "x"],
            &["mistaken_identity"],
        )
        .await;
    setup.refused(Exit::NotFound, "DE", Operator, &["list", "history", "CW-2026-0999"], &["CW-2026-0999"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn text_from_others_prints_no_terminal_codes() {
    let setup = Setup::start(&MEMBERS, "quorum(2/3)").await;
    let entry = setup.listed("FR", &VOTERS, "DOE, Ada").await;
    let statement = "Fine.\u{1b}[2J\u{202e}Not fine.";
    let delist = ["list", "delist", &entry, "--ground", "other", "--statement", statement];
    let refused = setup.refused(Exit::Error, "DE", Operator, &delist, &["FIELD_INVALID", "statement"]).await;
    assert!(!refused.contains('\u{1b}'), "{refused}");
    // Invisible characters are removed from a document when it is read.
    let proposal = setup.draft_of("DE", "DOE, \u{200f}Ada", "The case for publication.").await;
    let ballot = setup.table("DE", &proposal).await;
    for told in [["ballot", "list"].as_slice(), &["ballot", "show", &ballot], &["proposal", "list"]] {
        let told = setup.read("DE", Operator, told).await;
        assert!(!told.contains('\u{200f}') && told.contains("DOE, Ada"), "{told}");
    }
}
