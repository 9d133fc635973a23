//! Leaves one task of each kind waiting, most of them in France, and something for the news.

use std::path::Path;

use comity_import::ofac_csv::sample;
use futures::future::try_join3;
use serde_json::{Value, json};

use super::entries::{Entry, NAMESAKE, id_of};
use super::ministry::Ministry;
use super::subjects::{self, ATTACKS};
use crate::runner::{StepError, rows};
use crate::steps::{DemoResults, SAMPLE_LIST};

const SCOPE: &str = "[[include]]\nprogramme = { authority = \"*\", code = \"NPWMD\" }\n\
                     because = \"the invented list's programme against proliferation\"\n";
const DRAFT: [&str; 2] = ["proposal", "draft"];

/// Returns France's draft for the tour.
pub(super) async fn leave(
    all: &[Ministry<'_>; 4],
    story: &DemoResults,
    entries: &[Entry],
    folder: &Path,
) -> Result<String, StepError> {
    let [france, germany, canada, _] = all;
    let decisions = async {
        Box::pin(annulment(all, id_of(entries, NAMESAKE)?)).await?;
        Box::pin(ballots(all)).await?;
        Box::pin(amendment(all, entries)).await
    };
    let records = async {
        Box::pin(questions(all)).await?;
        Box::pin(evidence(france, germany, &story.proposal)).await?;
        Box::pin(delisting_request(germany, id_of(entries, "NAVRUZEL, Dalia")?)).await?;
        Box::pin(assistance(canada, id_of(entries, subjects::COMMANDER)?)).await?;
        Box::pin(own_work(france)).await?;
        let [first, ..] = &subjects::SUSPECTS;
        france.store(&DRAFT, &subjects::suspect(first)).await
    };
    let ((), suspect, ()) = try_join3(Box::pin(decisions), Box::pin(records), Box::pin(gaps(france, folder))).await?;
    Ok(suspect)
}

/// The day so many days from today.
fn in_days(days: i32) -> String {
    let today = jiff::ZonedDateTime::now().date();
    today.checked_add(jiff::Span::new().days(days)).unwrap_or(today).to_string()
}

/// France has to answer it.
async fn delisting_request(germany: &Ministry<'_>, entry: &str) -> Result<(), StepError> {
    let request = ["delisting", "register", entry, "--received", &in_days(0), "--due", &in_days(45)];
    let letter = ["--from", "Her counsel, by letter", "-m", "She says that she retired in 2015."];
    germany.approved(&[&request[..], &letter].concat()).await
}

/// Canada asks France for records.
async fn assistance(canada: &Ministry<'_>, entry: &str) -> Result<(), StepError> {
    let [tellban, _] = &ATTACKS;
    let request = json!({
        "case": "Tellban inquiry 14", "marking": { "tier": "restricted", "releasable_to": ["FR"] },
        "entries": [entry], "incidents": [tellban.mention()], "use": "lead", "due": in_days(30),
        "wanted": "Flight records and orders of the morning of the attack.",
    });
    let request = canada.store(&["inquiry", "add"], &request).await?;
    canada.approved(&["inquiry", "share", &request, "--with", "FR"]).await
}

/// The sample list has subjects and details that the agreed list lacks. Then it corrects the general's place of birth.
async fn gaps(france: &Ministry<'_>, folder: &Path) -> Result<(), StepError> {
    france.run(&["import", "ofac-csv", &folder.join(SAMPLE_LIST).display().to_string()]).await?;
    france.run(&["gaps", "scope", "apply", &france.file("scope.toml", SCOPE)?]).await?;
    let mut import = vec!["import".to_owned(), "ofac-csv".to_owned()];
    for (name, bytes) in sample::FILES {
        import.push(france.file(name, &String::from_utf8_lossy(bytes).replace("POB Homs", "POB Hama"))?);
    }
    france.run(&Vec::from_iter(import.iter().map(String::as_str))).await.map(drop)
}

/// Australia tables an amendment.
async fn amendment([france, .., australia]: &[Ministry<'_>; 4], entries: &[Entry]) -> Result<(), StepError> {
    let name = "MERIDAN CENTER FOR MATERIALS RESEARCH";
    let mut proposals = subjects::proposals_of(france.code()).into_iter();
    let proposal = proposals.find(|it| it.get("title").is_some_and(|title| title == name));
    let mut proposal = proposal.ok_or(StepError::Broken("an invented subject is missing"))?;
    if let Some(Value::String(statement)) = proposal.get_mut("statement_of_case") {
        statement.push_str("\n\nIt also tested a new nerve agent in 2019.");
    }
    let proposal = australia.store(&DRAFT, &proposal).await?;
    australia.table(&proposal, &["--amends", id_of(entries, name)?]).await.map(drop)
}

/// A draft, a shared incident, and an approval that waits.
async fn own_work(france: &Ministry<'_>) -> Result<(), StepError> {
    france
        .store(&DRAFT, &subjects::person("LURESHAN, Bedri", "1982", "He keeps the accounts of Institute 40.", &[]))
        .await?;
    let [shared, waiting] = &ATTACKS;
    let shared = france.store(&["incident", "add"], &shared.report(&["AU", "CA", "DE"])).await?;
    france.approved(&["incident", "share", &shared, "--with", "AU,CA,DE"]).await?;
    let waiting = france.store(&["incident", "add"], &waiting.report(&["AU", "CA", "DE"])).await?;
    france.run(&["incident", "share", &waiting, "--with", "AU,CA,DE"]).await.map(drop)
}

/// Afterwards France has to end its measure.
async fn annulment(all: &[Ministry<'_>; 4], entry: &str) -> Result<(), StepError> {
    let [_, _, canada, _] = all;
    let statement = "The person listed is a namesake of the procurement agent.";
    canada.approved(&["list", "delist", entry, "--ground", "mistaken_identity", "--statement", statement]).await?;
    let open = canada.until(&["ballot", "list", "--open"], |answer| rows(answer, "ballots").len() == 1).await?;
    let ballot = open.pointer("/ballots/0/id").and_then(|id| id.as_str()).unwrap_or_default();
    // The proposer asked for it, so one more state is enough.
    let [_, germany, ..] = all;
    germany.vote(ballot, "yes", "Our registry confirms that they are two people.").await
}

/// One ballot is rejected, and one waits for France and Australia.
async fn ballots([france, germany, canada, _]: &[Ministry<'_>; 4]) -> Result<(), StepError> {
    let rejected = subjects::person("TOLVANI, Reza Mir", "1990", "He worked as a driver for the Meridan Center.", &[]);
    let rejected = france.table(&france.store(&DRAFT, &rejected).await?, &[]).await?;
    canada.vote(&rejected, "no", "Nothing shows that he knew what he carried.").await?;

    let reasons = "She arranged the insurance of the Selda Star, knowing that its manifests were false.";
    let open = germany.store(&DRAFT, &subjects::person("ARVESTEN, Lida", "1978-12-05", reasons, &["FR"])).await?;
    germany.approved(&["proposal", "share", &open, "--with", "FR"]).await?;
    let open = germany.table(&open, &[]).await?;
    germany.vote(&open, "yes", "The insurer's file confirms it.").await?;
    canada.vote(&open, "yes", "The case is made.").await
}

/// Germany's question reaches France. Australia's opinion is blocked by its own policy.
async fn questions([france, germany, _, australia]: &[Ministry<'_>; 4]) -> Result<(), StepError> {
    let reasons = "He supervised the filling of munitions at Tellban Precision Works.";
    let proposal = france.store(&DRAFT, &subjects::person("GHALVERI, Samo", "1972~", reasons, &["AU", "DE"])).await?;
    france.approved(&["proposal", "share", &proposal, "--with", "AU,DE"]).await?;
    for (partner, stance, text) in [
        (germany, "question", "Do you have his exact date of birth?"),
        (australia, "support", "Our own reporting agrees."),
    ] {
        partner.until(&["proposal", "show", &proposal], |_| true).await?;
        partner.approved(&["opinion", "give", &proposal, "--stance", stance, "-m", text]).await?;
    }
    Ok(())
}

/// Germany asks for the onward release of one reference. France recalls another one, which Germany has read.
async fn evidence(france: &Ministry<'_>, germany: &Ministry<'_>, proposal: &str) -> Result<(), StepError> {
    let mut shared = Vec::new();
    for title in ["Delivery note of 9 March 2017", "Warehouse register, spring 2017"] {
        let material = france.file("material.txt", title)?;
        let document = subjects::evidence(title, proposal, &["CA", "DE"]);
        let id = france.store(&["evidence", "add", &material], &document).await?;
        france.approved(&["evidence", "share", &id, "--with", "DE"]).await?;
        germany.until(&["evidence", "show", &id], |_| true).await?;
        shared.push(id);
    }
    let [released, recalled] = shared.as_slice() else { return Err(StepError::Broken("two references were shared")) };
    let purpose = "for an inquiry into the exporter";
    germany.approved(&["release", "request", released, "--to", "CA", "--purpose", purpose, "--use", "lead"]).await?;
    france
        .approved(&["recall", "start", recalled, "--reason", "The handwriting could identify the source.", "--yes"])
        .await
}
