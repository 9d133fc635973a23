//! After the story: fills the federation with the work of a coalition, so that every page of the console has something to show.

mod entries;
mod guide;
mod ministry;
mod subjects;
mod tasks;

use std::time::Duration;

use comity_console::{Records, Tour};
use comity_core::{Tier, Timestamp};
use futures::future::try_join_all;

pub(crate) use self::guide::Guide;
use self::ministry::Ministry;
use crate::federation::Federation;
use crate::runner::{CommandRunner, StepError};
use crate::steps::{DemoResults, StepPrinter};

/// The display names of desk-1, desk-2, legal-1, audit-1 and ops-1 in France, Germany, Canada and Australia. All are invented.
const NAMES: [[&str; 5]; 4] = [
    ["Camille Verdier", "Antoine Lasserre", "Inès Rocheteau", "Mathilde Aubanel", "Yann Kerlidou"],
    ["Jonas Reinholt", "Katrin Oberle", "Selin Brandhoff", "Matthias Quandel", "Lena Wittkamp"],
    ["Maya Thibodeau", "Graham Okafor", "Élise Gauvreau", "Daniel Whitlow", "Priya Lamont"],
    ["Tom Hallaran", "Ngaire Prescott", "Oliver Tranter", "Grace Mulvany", "Sam Delaney"],
];
/// Soon enough for a task on the policy officer's start page.
const POLICY_EXPIRES_IN: Duration = Duration::from_secs(10 * 24 * 3600);

/// Returns what the tour shows, without the address of the public site.
///
/// # Errors
/// A command failed.
pub(crate) async fn fill(
    federation: &Federation,
    story: &DemoResults,
    printer: &mut StepPrinter<'_>,
) -> Result<(Tour, Guide), StepError> {
    let runner = CommandRunner::new(&federation.folder);
    let all = &Ministry::all(&runner, federation)?;

    printer.step("The coalition goes on working");
    try_join_all(all.iter().zip(NAMES).map(|(ministry, names)| Box::pin(set_up(ministry, names, all)))).await?;
    printer.say("each ministry named its people, and set a policy for its partners");
    let entries = Box::pin(entries::list(all)).await?;
    printer.say(&format!("the list has {} invented entries, with their links and two attacks", entries.len()));
    Box::pin(entries::impose_measures(all, &entries)).await?;
    printer.say("each state imposed its own measures, none of them on all entries");
    let proposal = Box::pin(tasks::leave(all, story, &entries, &federation.folder)).await?;
    printer.say("one task of each kind is waiting");
    let invalid = || StepError::Broken("a command gave an invalid id");
    let entry = |name| entries::id_of(&entries, name)?.parse().map_err(|_| invalid());
    let [tellban, _] = &subjects::ATTACKS;
    let (guide, requests) = tokio::sync::mpsc::channel(1);
    let tour = Tour {
        guide,
        attack: serde_json::from_value(tellban.mention()).map_err(|_| StepError::Broken("an attack is invalid"))?,
        unit: entry(subjects::UNIT)?,
        commander: entry(subjects::COMMANDER)?,
        public_site: String::new(),
    };
    Ok((tour, Guide { proposal, suspect: 0, requests }))
}

async fn set_up(ministry: &Ministry<'_>, names: [&str; 5], all: &[Ministry<'_>; 4]) -> Result<(), StepError> {
    let people = ["desk-1", "desk-2", "legal-1", "audit-1", "ops-1"].into_iter().zip(names);
    let people = String::from_iter(people.map(|(name, shown)| {
        format!("  {name}: {{tier: secret, display_name: {shown}, sees_titles: {}}}\n", name == "audit-1")
    }));
    let file = ministry.file("people.yaml", &format!("default: {{tier: secret}}\npeople:\n{people}"))?;
    ministry.approved_for_policy_officer(&["policy", "people", "--apply", &file]).await?;
    for partner in all.iter().filter(|partner| partner.code() != ministry.code()) {
        let soon = jiff::Timestamp::now().checked_add(POLICY_EXPIRES_IN).ok().map(Timestamp::from_jiff);
        let (records, up_to, until): (&[Records], _, _) = match (ministry.code(), partner.code()) {
            ("FR", "DE") | ("DE", "FR") => (&Records::ALL, Tier::Confidential, None),
            ("FR", "AU") => (&Records::ALL, Tier::Restricted, soon),
            // Without answers, so that one of Australia's is blocked.
            ("AU", "FR") => (&[Records::Proposals, Records::Incidents], Tier::Restricted, None),
            _ => (&Records::ALL, Tier::Restricted, None),
        };
        ministry.permit(partner, records, up_to, until).await?;
    }
    Ok(())
}
