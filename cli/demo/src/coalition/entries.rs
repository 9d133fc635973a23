//! Lists the invented subjects, and attaches each state's measures.

use futures::future::try_join_all;
use serde_json::Value;

use super::ministry::Ministry;
use super::subjects;
use crate::runner::{StepError, rows};

/// An entry's id and the name of its subject.
pub(super) type Entry = (String, String);

/// Somebody who is listed by mistake, and whose listing is annulled later.
pub(super) const NAMESAKE: &str = "VARDAKUL, Osman";

/// For France, Germany, Canada and Australia: the legal act, what it imposes, its date, and how many of every ten entries it covers.
const MEASURES: [(&str, &str, &str, usize); 4] = [
    ("Order on chemical weapons (invented)", "asset_freeze,travel_ban", "2026-02-03", 9),
    ("Ordinance on restrictive measures (invented)", "asset_freeze", "2026-03-17", 8),
    ("Special Measures Regulations (invented)", "asset_freeze,transaction_ban", "2026-06-09", 5),
    ("Designation Instrument No. 2 (invented)", "asset_freeze", "2026-09-22", 3),
];

/// Each member tables its subjects as one set, and all vote for them. Returns all entries, in the order of their names.
pub(super) async fn list(all: &[Ministry<'_>; 4]) -> Result<Vec<Entry>, StepError> {
    let tabled: usize = try_join_all(all.iter().map(|ministry| Box::pin(table(ministry)))).await?.into_iter().sum();
    let votes = all.iter().map(|ministry| async move {
        ministry.until(&["ballot", "list", "--open"], |answer| rows(answer, "ballots").len() == tabled).await?;
        Ok::<_, StepError>(())
    });
    try_join_all(votes.map(Box::pin)).await?;
    try_join_all(all.iter().map(|ministry| Box::pin(ministry.approved(&["ballot", "vote", "--all-open", "yes"]))))
        .await?;
    let [france, ..] = all;
    // The story's entry is there, too.
    let listed = france.until(&["list", "list"], |answer| rows(answer, "entries").len() > tabled).await?;
    let text = |entry: &Value, field: &str| entry.get(field).and_then(Value::as_str).unwrap_or_default().to_owned();
    let mut entries: Vec<Entry> =
        rows(&listed, "entries").iter().map(|entry| (text(entry, "id"), text(entry, "subject"))).collect();
    entries.sort_by(|(_, one), (_, other)| one.cmp(other));
    Ok(entries)
}

async fn table(ministry: &Ministry<'_>) -> Result<usize, StepError> {
    let mut proposals = subjects::proposals_of(ministry.code());
    if ministry.code() == "CA" {
        proposals.push(subjects::person(NAMESAKE, "1975", "He bought pumps for the Meridan Center.", &[]));
    }
    for proposal in &proposals {
        ministry.store(&["proposal", "draft"], proposal).await?;
    }
    ministry.approved(&["proposal", "table", "--all-drafts"]).await?;
    Ok(proposals.len())
}

pub(super) async fn impose_measures(all: &[Ministry<'_>; 4], entries: &[Entry]) -> Result<(), StepError> {
    let imposing = all.iter().zip(MEASURES).map(|(ministry, (act, imposes, from, of_ten))| async move {
        // Only France has acted against the namesake.
        let covered = entries.iter().enumerate().filter(|(n, (_, name))| match name == NAMESAKE {
            true => ministry.code() == "FR",
            false => n * 7 % 10 < of_ten,
        });
        let options = ["--id", "cw-1", "--programme", "Chemical weapons", "--legal-act", act, "--imposes", imposes];
        let mut command = [&["measure", "attach", "--from", from], options.as_slice()].concat();
        command.extend(covered.map(|(_, (id, _))| id.as_str()));
        ministry.approved(&command).await
    });
    try_join_all(imposing.map(Box::pin)).await.map(drop)
}

pub(super) fn id_of<'a>(entries: &'a [Entry], name: &str) -> Result<&'a str, StepError> {
    let found = entries.iter().find(|(_, subject)| subject == name);
    found.map(|(id, _)| id.as_str()).ok_or(StepError::Broken("an invented subject was not listed"))
}
