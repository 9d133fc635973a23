//! What one party holds, and taking it back from that party alone.

use std::collections::BTreeSet;

use clap::Args;
use comity_client::answer::{Approval, HeldRecords, Holder, RecordTitle, Titles};
use comity_core::{MemberId, RecordId};
use comity_offline::failure::Failure;
use comity_offline::member_codes::banner_in_cell;
use comity_offline::page::table;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::selection::Limit;
use crate::input::time_argument;
use crate::records::holders::{MAY_BE_INCOMPLETE, state_in_words, view_in_words};
use crate::records::view::title;

#[derive(Debug, Clone, Args)]
pub(crate) struct TakeBackOptions {
    /// This member's records, at most 1000
    #[arg(value_name = "RECORD", required_unless_present = "all")]
    records: Vec<RecordId>,
    /// The party, which may be suspended or expelled
    #[arg(long, alias = "party", value_name = "PARTY")]
    from: MemberId,
    /// All that the party holds or may get now, as far as both you and the approver are cleared for them
    #[arg(long, conflicts_with = "records")]
    all: bool,
}

pub(super) async fn list(session: &mut Session<'_>, party: MemberId, limit: Limit) -> Result<(), Failure> {
    let node = session.node().await?;
    let refused = |error| CallContext::about(format!("what {party} holds"), "comity member list").refused(error);
    let mut held = HeldRecords::get(&node, party).await.map_err(refused)?;
    let left_out = limit.cut(&mut held.records, session.output.format());
    let mut titles = Titles::default();
    if session.output.format() == comity_offline::output::Format::Table {
        titles = Titles::get(&node, held.records.iter().map(|it| it.id)).await.map_err(refused)?;
    }
    session.output.show(&held, |style| {
        let rows = held.records.iter().map(|held| {
            vec![
                titles.of(held.id).map_or_else(|| "-".to_owned(), |found| title_under(found, &held.banner)),
                held.id.to_string(),
                banner_in_cell(&held.banner),
                view_in_words(held.holder.view).to_owned(),
                version_of(&held.holder),
                time_argument::minute(held.holder.since),
                state_in_words(held.holder.state).to_owned(),
            ]
        });
        table(style, &["TITLE", "ID", "MARKING", "HOLDS", "VERSION", "SINCE", "STATUS"], rows.collect())
    })?;
    left_out.tell(session.output);
    session.output.note("records above your clearance are not listed");
    if held.records.iter().any(|it| it.holder.can_read()) {
        session
            .output
            .note(&format!("a desk officer can take them back:  comity recall take-back --all --from {party}"));
    }
    if held.may_be_incomplete {
        session.output.note(&format!("warning: {MAY_BE_INCOMPLETE}"));
    }
    Ok(())
}

fn version_of(holder: &Holder) -> String {
    let lost = if holder.is_lost_version { " (lost by this database)" } else { "" };
    format!("{:.8}{lost}", holder.version.to_string())
}

/// Today's title must not stand under the marking of the version that the party has, which may be lower.
fn title_under(today: &RecordTitle, held_banner: &str) -> String {
    if today.banner == held_banner { title(&today.title) } else { "(its marking has changed)".to_owned() }
}

pub(super) async fn take_back(session: &mut Session<'_>, options: TakeBackOptions) -> Result<Approval, Failure> {
    let TakeBackOptions { records, from: party, all } = options;
    let node = session.node().await?;
    let records = Vec::from_iter(BTreeSet::from_iter(records));
    let asked = match all {
        true => HeldRecords::take_back_all(&node, party).await,
        false => HeldRecords::take_back(&node, party, &records).await,
    };
    let what = match records.as_slice() {
        [only] => format!("record {only}"),
        _ => format!("records for {party}"),
    };
    asked.map_err(|error| CallContext::about(what, format!("comity recall held --party {party}")).refused(error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_stands_only_under_its_own_marking() {
        let title = comity_client::Coded { code: None, english: "Source Heron".into() };
        let today = RecordTitle { title, banner: "SECRET".into() };
        assert_eq!(title_under(&today, "SECRET"), "Source Heron");
        assert_eq!(title_under(&today, "RESTRICTED"), "(its marking has changed)");
    }
}
