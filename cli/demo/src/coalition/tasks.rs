//! Leaves one task of each kind waiting, most of them in France, and something for the news.

use std::path::Path;

use super::entries::{Entry, NAMESAKE};
use super::ministry::{Ministry, rows};
use super::subjects::{self, ATTACKS};
use crate::runner::StepError;
use crate::steps::{Created, SAMPLE_LIST};

const SCOPE: &str = "[[include]]\nprogramme = { authority = \"*\", code = \"NPWMD\" }\n\
                     because = \"the invented list's programme against proliferation\"\n";
const DRAFT: [&str; 2] = ["proposal", "draft"];

pub(super) async fn leave(
    all: &[Ministry<'_>; 4],
    story: &Created,
    entries: &[Entry],
    folder: &Path,
) -> Result<(), StepError> {
    let entry = |name: &str| {
        let found = entries.iter().find(|(_, subject)| subject == name);
        found.map(|(id, _)| id.as_str()).ok_or(StepError::Broken("an invented subject was not listed"))
    };
    let [france, germany, ..] = all;
    Box::pin(annulment(all, entry(NAMESAKE)?)).await?;
    Box::pin(ballots(all)).await?;
    Box::pin(questions(all)).await?;
    Box::pin(evidence(france, germany, &story.proposal)).await?;

    // A delisting request that France has to answer.
    let today = jiff::ZonedDateTime::now().date();
    let due = today.checked_add(jiff::Span::new().days(45)).unwrap_or(today).to_string();
    let request = ["delisting", "register", entry("NAVRUZEL, Dalia")?, "--received", &today.to_string(), "--due", &due];
    germany
        .approved(
            &[&request[..], &["--from", "Her counsel, by letter", "-m", "She says that she retired in 2015."]].concat(),
        )
        .await?;

    // Gaps, and matches to decide.
    france.run(&["import", "ofac-csv", &folder.join(SAMPLE_LIST).display().to_string()]).await?;
    france.run(&["gaps", "scope", "apply", &france.file("scope.toml", SCOPE)?]).await?;

    // A draft, and an approval.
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
    let rejected = france.table(&france.store(&DRAFT, &rejected).await?).await?;
    canada.vote(&rejected, "no", "Nothing shows that he knew what he carried.").await?;

    let reasons = "She arranged the insurance of the Selda Star, knowing that its manifests were false.";
    let open = germany.store(&DRAFT, &subjects::person("ARVESTEN, Lida", "1978-12-05", reasons, &["FR"])).await?;
    germany.approved(&["proposal", "share", &open, "--with", "FR"]).await?;
    let open = germany.table(&open).await?;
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
