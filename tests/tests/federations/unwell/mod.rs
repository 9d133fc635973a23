//! A node that is half broken releases nothing wrongly, says so, and recovers.

mod conditions;
mod releases;
mod service;
mod slow_line;

use std::fs;

use comity_core::Role::{Operator, Policy};
use comity_demo::net::Net;
use serde_json::{Value, json};
use sqlx::ConnectOptions as _;
use sqlx::sqlite::{SqliteConnectOptions, SqliteConnection};

use crate::support::Setup;

/// A national marking of DE that France's node rates above its ceiling.
const WORDING: &str = "NUR FÜR DEN TEST";

/// Lays a network between the nodes, which are not started yet.
async fn net_of(setup: &Setup) -> Net {
    Net::lay(&setup.federation).await.unwrap()
}

fn edit_config(setup: &Setup, member: &str, edit: impl FnOnce(String) -> String) {
    let path = setup.federation.host(member).unwrap().config();
    fs::write(&path, edit(fs::read_to_string(&path).unwrap())).unwrap();
}

/// From its next start on, France's node gives [`WORDING`] this tier.
fn rate_wording(setup: &Setup, tier: comity_core::Tier) {
    let row = json!({ "country": "DE", "wording": WORDING, "tier": tier, "source": "invented" });
    let path =
        setup.file("rated.json", &json!({ "format": "comity-equivalences/1", "equivalences": [row] }).to_string());
    let setting = format!("equivalences = '{path}'\n");
    edit_config(setup, "FR", |config| format!("{setting}{}", config.replace(&setting, "")));
}

async fn allow(setup: &Setup, member: &str, party: &str) {
    let all = setup.file("all.cedar", "permit (principal, action, resource);");
    setup.approved(member, Policy, &["policy", "apply", "--party", party, &all]).await;
}

async fn share(setup: &Setup, member: &str, record: &str, party: &str) {
    setup.approved(member, Operator, &["proposal", "share", record, "--with", party]).await;
}

/// The file of a draft of DE for FR, with or without [`WORDING`].
fn draft_file(setup: &Setup, national: Option<&str>) -> String {
    let mut draft = json!({
        "title": "ROE, Rita",
        "marking": { "tier": "restricted", "releasable_to": ["FR"] },
        "subject": { "kind": "person", "names": [{ "full": "ROE, Rita", "kind": "primary" }] },
        "statement_of_case": "An invented case.",
        "involvement": ["produces"],
    });
    if let Some(national) = national {
        draft["marking"]["national"] = national.into();
    }
    setup.file("worded.json", &draft.to_string())
}

/// DE drafts a record and shares it with FR.
async fn shared_with_france(setup: &Setup, national: Option<&str>) -> String {
    let drafted = setup.ok("DE", Operator, &["proposal", "draft", "-f", &draft_file(setup, national)]).await;
    let id = drafted["id"].as_str().unwrap();
    share(setup, "DE", id, "FR").await;
    id.to_owned()
}

async fn until(setup: &Setup, member: &str, arguments: &[&str], wanted: impl Fn(&Value) -> bool) -> Value {
    setup.runner.until(&arguments.join(" "), &setup.context(member, Operator), arguments, wanted).await
}

/// A connection to a database of a node, as another program would open it.
async fn database(setup: &Setup, member: &str, file: &str) -> SqliteConnection {
    let path = setup.federation.host(member).unwrap().folder.join("data").join(file);
    SqliteConnectOptions::new().filename(path).connect().await.unwrap()
}

/// Nobody else can write `consensus.db` until the connection is closed.
async fn lock_log(setup: &Setup, member: &str) -> SqliteConnection {
    let mut connection = database(setup, member, "consensus.db").await;
    sqlx::raw_sql("BEGIN IMMEDIATE").execute(&mut connection).await.unwrap();
    connection
}

/// DE tables so many proposals, each with a statement of about this size.
async fn table_many(setup: &Setup, count: usize, bytes: usize) {
    let row = |number: usize| {
        let name: String = format!("{number:04}").bytes().map(|digit| char::from(digit - b'0' + b'K')).collect();
        format!("\"{name}SON, {name}A\",person,uses,{}\n", format!("Case {number:04}. ").repeat(bytes / 11).trim())
    };
    let rows: String = (0..count).map(row).collect();
    let list = setup.file("many.csv", &format!("name,kind,involvement,statement_of_case\n{rows}"));
    setup.ok("DE", Operator, &["proposal", "import", &list, "--tier", "official"]).await;
    setup.approved("DE", Operator, &["proposal", "table", "--all-drafts"]).await;
}
