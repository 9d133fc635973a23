//! What `who-saw` says of the readers at each party that has got an own record.

use std::collections::BTreeMap;
use std::path::PathBuf;

use comity_client::bundle::Trust;
use comity_client::readers::{REPORT_MAX_BYTES, ReadersReport, Receivers};
use comity_core::{MemberId, RecordId};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::file::read_bounded;

use super::access::not_read;
use super::readers;
use super::sections::Sections;
use crate::connection::session::Session;

/// Each party with its reports. `None` is "not reported", and never "nobody".
pub(super) type PartnerReaders = BTreeMap<MemberId, Option<Vec<ReadersReport>>>;

/// Verifies the reports in these files.
pub(super) async fn verified(
    session: &mut Session<'_>,
    record: &str,
    files: &[PathBuf],
) -> Result<BTreeMap<MemberId, Vec<ReadersReport>>, Failure> {
    let mut reports = BTreeMap::new();
    if files.is_empty() {
        return Ok(reports);
    }
    let node = session.node().await?;
    let Some(record) = record.parse().ok().filter(|id: &RecordId| id.originator() == node.member()) else {
        let failure = Failure::usage(format!("--report: {record} is not a record of this member"));
        return Err(failure.next("comity audit who-saw RECORD --report FILE, with the id that is in the file"));
    };
    let receivers = Receivers::get(&node, record).await.map_err(not_read)?;
    let trust = Trust::for_partners(&node).await.map_err(|error| Failure::error(error).next("comity node status"))?;
    for file in files {
        let report = receivers.verify(&trust, &read_bounded(file, REPORT_MAX_BYTES)?).map_err(|problem| {
            let failure = Failure::new(Exit::VerificationFailed, format!("{}: NOT PROVEN: {problem}", file.display()));
            failure.next("keep the file as it is, and ask that party's auditor for a new report")
        })?;
        report.add_to(&mut reports);
    }
    Ok(reports)
}

pub(super) fn show(page: &mut Sections, parties: &PartnerReaders) {
    for report in parties.values().flatten().flatten() {
        let title = format!("Readers at {0}, by the word of {0}", report.party);
        readers::show(page, &title, report, |reader| reader.name.clone().unwrap_or_else(|| "not named".to_owned()));
    }
    let silent: Vec<MemberId> = parties.iter().filter(|(_, it)| it.is_none()).map(|(party, _)| *party).collect();
    if !silent.is_empty() {
        page.line("");
        page.line(&format!("Readers at {}: not reported", comity_offline::member_codes::joined(&silent, ", ")));
        page.line("  A party's auditor makes a report with comity audit readers. Give it here with --report FILE.");
    }
}
