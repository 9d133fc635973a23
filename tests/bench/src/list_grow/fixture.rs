//! Writes many entries directly into the nodes' databases.

use comity_bench::report::note;
use comity_core::list::Choice;
use comity_demo::federation::Federation;
use comity_tests::Problem;
use comity_tests::commands::Authors;
use comity_tests::history::{Database, copy_list};
use comity_tests::seed::SeededRandom;
use comity_tests::signed::Signed;

/// Entries written at a time.
const BATCH_ENTRIES: u64 = 10_000;

/// Writes three commands for each entry, for all nodes except the one that starts `late`. The nodes must never have run.
pub(super) async fn load(federation: &Federation, late: usize, entries: u64) -> Result<(), Problem> {
    write(federation, entries).await?;
    Ok(std::fs::remove_dir_all(federation.hosts.get(late).ok_or("no host")?.folder.join("data"))?)
}

/// The same for all nodes.
pub(crate) async fn write(federation: &Federation, entries: u64) -> Result<(), Problem> {
    let mut database = Database::create(federation).await?;
    let authors = Authors::of(federation)?;
    let mut random = SeededRandom::fresh()?;
    let mut listed = 0;
    while listed < entries {
        let batch = BATCH_ENTRIES.min(entries - listed);
        let mut commands = Vec::new();
        for turn in (0usize..).take(usize::try_from(batch)?) {
            commands.extend(entry(&authors, turn, &mut random)?);
        }
        database.append(&commands).await?;
        listed += batch;
        note(&format!("fixture: {listed} of {entries} entries"));
    }
    database.finish(0).await?;
    copy_list(federation).await
}

/// One entry: tables and votes twice.
fn entry(authors: &Authors, turn: usize, random: &mut SeededRandom) -> Result<[Signed; 3], Problem> {
    let table = authors.table_another_subject(turn, random).ok_or("no members")?;
    let ballot = table.ballot;
    let mut vote = |n| authors.vote(n, ballot, Choice::Yes, random).ok_or("no members");
    let votes = (vote(turn)?, vote(turn + 1)?);
    Ok([table, votes.0, votes.1])
}
