//! Writes another canary word through each text of each call, and then reads the stores with their keys. Wherever a
//! word lies, the search finds it or says that it does not look there. Beside each word stands the number of an entry,
//! and the search for that entry's subject finds the same.

mod decrypted;
mod story;
mod typist;

use std::collections::BTreeSet;

use comity_api::table::{Listener, RPCS};
use comity_core::Role::Operator;
use comity_core::personal_data::holdings::inventory::{Home, INVENTORY, Search, StoredTextKind};

use crate::matrix::ONE_FEDERATION;
use crate::matrix::fixture::Fixture;
use typist::{Typist, canaries_in};

/// The fields that hold ids, codes, dates or signatures, or only select what is read. They get a word, too, but the
/// call may refuse it. The story must store a word through every other field.
const NO_FREE_TEXT: &str = "request_id page_token id ids etag about record records party parties entry entries ballot \
    ballots member members amends copy_of id_begins stance proposals leave_behind command_id keyid sig holder who role \
    action outcome resource origin root report_sha256 payload_type payload envelope kind kinds birth_date countries \
    identifiers a b page list issuer scope programmes published unread more_ids candidate after received due status \
    imposes from until ended measure overrule ground to intended_use tick with_sources approval proof_sha256 ending \
    cursor marking export key text_sha256 cases filter.name ListRecords.title ListBallots.name ListEntries.name \
    ListSubjects.name ScreenName.name SearchPerson.name ReportRefusedPage.reason RequestDossier.add CheckPolicy.text \
    TestPolicy.text SimulatePolicy.text PreviewPolicies.text DeletePartyGroup.name ExtendGroupPolicy.name \
    DeclineGroupPolicy.name recall motion_json more_records ListTasks.case reasons.tier reasons.compartments \
    reply_by also_about PreviewShare.note GetStanding.incident GetStanding.name GetStanding.proposer";
/// Of those, the ones in which any word is a valid id. The others must store nothing that is no id.
const ANY_WORD_IS_AN_ID: [&str; 6] =
    [".request_id", ".list", ".programmes", ".export", "Group.name", "GroupPolicy.name"];
/// These need a node that has lost its store, or a delisting by silence. Each goes into an approval or the access log.
const NOT_IN_THE_STORY: [&str; 4] =
    ["DeclareLoss.reason", "StartUnconfirmed.reason", "RecallLostRecords.reason", "ObjectToDelistings.reason"];

/// What the inventory says of `TABLE:KIND`, or else of that table.
fn inventoried(place: &str) -> Vec<&'static StoredTextKind> {
    let of = |place: &str| Vec::from_iter(INVENTORY.iter().filter(|kept| kept.tables.contains(&place)));
    Some(of(place)).filter(|found| !found.is_empty()).unwrap_or_else(|| of(place.split(':').next().unwrap()))
}

/// Returns each field whose word a member has, with its place. Adds to `faults` what the search does not account for.
async fn compare(typist: &Typist<'_>, member: &str, faults: &mut BTreeSet<String>) -> BTreeSet<(String, String)> {
    let setup = &typist.fixture.setup;
    let mut sightings = BTreeSet::new();
    for stored in decrypted::read(&setup.federation.host(member).unwrap().folder).await {
        let words = canaries_in(&stored.text).into_iter();
        sightings.extend(words.map(|word| (word, stored.place.clone(), stored.is_sealed)));
    }
    let entry = setup.ok(member, Operator, &["list", "show", &typist.fixture.entry]).await;
    let name = entry["subject"].as_str().unwrap();
    let by_number = setup.ok(member, Operator, &["personal-data", "search", name, "--limit", "1000"]).await;
    let searched = |answer: &serde_json::Value| -> Vec<serde_json::Value> {
        let holdings = answer["holdings"].as_array().unwrap().iter();
        // Of official lists only the names and numbers of their subjects are searched.
        holdings.filter(|it| it["place"] != "official-list").cloned().collect()
    };
    let by_number = BTreeSet::from_iter(searched(&by_number).iter().map(|it| it["id"].to_string()));
    for of_word in Vec::from_iter(&sightings).chunk_by(|a, b| a.0 == b.0) {
        let word = &of_word[0].0;
        let answer = setup.ok(member, Operator, &["personal-data", "search", word]).await;
        // A subject's name also finds what only mentions its own case, and so has neither the word nor the number.
        let mut with_word =
            searched(&answer).into_iter().filter(|it| it["fields"] != serde_json::json!(["filed_under"]));
        if typist.has_number(word) && with_word.any(|it| !by_number.contains(&it["id"].to_string())) {
            faults.insert(format!("{member} does not follow an entry's number in {}", typist.field_of(word)));
        }
        let is_told = |kept: &StoredTextKind| match &kept.search {
            Search::Finds(place) => {
                answer["holdings"].as_array().unwrap().iter().any(|it| it["place"] == place.as_str())
            }
            Search::Skips(code) => answer["not_searched"].to_string().contains(&code.to_string()),
        };
        for (_, place, is_sealed) in of_word {
            if !inventoried(place).iter().any(|kept| kept.is_sealed == *is_sealed && is_told(kept)) {
                faults.insert(format!("{member} has {} in {place} (sealed: {is_sealed})", typist.field_of(word)));
            }
        }
    }
    sightings.into_iter().map(|(word, place, _)| (typist.field_of(&word), place)).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn wherever_a_typed_word_is_stored_the_search_finds_it_or_says_that_it_does_not_look() {
    let _lock = ONE_FEDERATION.lock().await;
    let fixture = Fixture::build().await;
    let mut typist = Typist::new(&fixture);
    let mut faults = BTreeSet::new();
    let case = story::write_every_text(&mut typist).await;
    let mut stored = compare(&typist, "FR", &mut faults).await;
    stored.extend(compare(&typist, "DE", &mut faults).await);
    story::annul_and_erase(&mut typist, case).await;

    let mut probed = BTreeSet::new();
    for rpc in RPCS.iter().filter(|rpc| rpc.listener == Listener::Operator) {
        for field in typist.probe_other_fields(rpc).await {
            let is_known = NO_FREE_TEXT.split(' ').any(|end| format!(".{field}").ends_with(&format!(".{end}")));
            if !is_known && !NOT_IN_THE_STORY.contains(&field.as_str()) {
                faults.insert(format!("write {field} in the story, or add it to NO_FREE_TEXT"));
            }
            probed.insert(field);
        }
    }
    let mut left = compare(&typist, "FR", &mut faults).await;
    left.extend(compare(&typist, "DE", &mut faults).await);
    for (field, place) in &left {
        if probed.contains(field) && !ANY_WORD_IS_AN_ID.iter().any(|end| field.ends_with(end)) {
            faults.insert(format!("{field} is no free text, but {place} has what was typed there"));
        }
        if field == "CreateRecord.document/full" && !place.ends_with(":recalled") {
            faults.insert(format!("{place} has the annulled name"));
        }
    }
    // A word that is nowhere shows that the stores were not read completely.
    let seen = BTreeSet::from_iter(stored.into_iter().chain(left).map(|(field, _)| field));
    faults.extend((&(&typist.fields() - &probed) - &seen).iter().map(|field| format!("{field} was never seen")));
    assert!(faults.is_empty(), "{}", Vec::from_iter(faults).join("\n"));
}

/// `COMITY_WRITE_PAGES=1` writes it.
#[test]
fn the_table_in_the_manual_is_the_inventory() {
    const HEAD: &str = "| what | where | encrypted | searched | removed by |\n|---|---|---|---|---|\n";
    let yes_no = |is_so| if is_so { "yes" } else { "no" };
    let rows = INVENTORY.iter().map(|kept| {
        let home = match kept.home {
            Home::Store => "your node",
            Home::List => "every member's node",
            Home::Outside => "outside",
        };
        let searched = yes_no(matches!(kept.search, Search::Finds(_)));
        format!("| {} | {home} | {} | {searched} | {} |\n", kept.what, yes_no(kept.is_sealed), kept.removed_by)
    });
    comity_testkit::assert_generated("reference/personal-data.md", &format!("\n{HEAD}{}", String::from_iter(rows)));
}
