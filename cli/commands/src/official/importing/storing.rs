//! `comity import FORMAT`: imports a list from its files into the node, or shows one of its records.

use std::path::PathBuf;

use clap::Args;
use comity_client::answer::{ImportOptions, ImportResult, ListImport, Snapshot};
use comity_core::MemberId;
use comity_core::counted;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::Slug;
use comity_core::values::edtf::PartialDate;
use comity_import::text::Encoding;
use comity_import::{DayOrder, Format, Hints, Tally};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;
use comity_offline::page::{Page, clean};
use jiff::civil::Date;
use serde::Serialize;

use super::reading::ListReader;
use super::show;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::records::marking::MarkingOptions;

pub(super) const LONG_ABOUT: &str = "The list is stored on the node as a snapshot, completely or not at all. A list that is the same as the newest \
    snapshot changes nothing. With --record, one subject is shown and nothing is stored. If you add --tier, the subject is printed as a draft, \
    which you can edit and store with `comity proposal draft -f -`. If you also add --draft, the draft is stored immediately.";

/// The options of `comity import FORMAT`.
#[derive(Debug, Clone, Args)]
pub(crate) struct ListOptions {
    /// The list's files, as the authority publishes them; they may be compressed with gzip or ZIP
    #[arg(required = true, value_name = "FILE")]
    pub(super) files: Vec<PathBuf>,
    /// Import only the records of this programme; may be repeated
    #[arg(long, value_name = "CODE", conflicts_with = "record")]
    programme: Vec<String>,
    /// The name under which the list is stored [default: depends on the format]
    #[arg(long, value_name = "NAME")]
    list: Option<Slug>,
    /// The state or body whose measures the list contains [default: depends on the format]
    #[arg(long, value_name = "CODE", conflicts_with = "record")]
    member: Option<MemberId>,
    /// The measures to assume for records that name none, such as asset_freeze,travel_ban [default: those known for the
    /// list]
    #[arg(long, value_name = "WHAT", value_delimiter = ',', conflicts_with = "record")]
    imposes: Vec<Slug>,
    /// The list's date of publication [default: the date in its files]
    #[arg(long, value_name = "DATE", conflicts_with = "record")]
    published: Option<PartialDate>,
    /// How to read dates such as 07/02/1961, day-first or month-first, if that is unclear in a table that was saved
    /// again
    #[arg(long, value_name = "ORDER")]
    dates: Option<DayOrder>,
    /// The encoding of files without a byte order mark, such as windows-1252 [default: what XML declares, or UTF-8]
    #[arg(long, value_name = "NAME")]
    encoding: Option<Encoding>,
    /// Import the list even if it is older than the newest snapshot, is the same as an earlier one, lacks more than
    /// half of its records or one of its sources, or is limited to other programmes
    #[arg(long, alias = "anyway", conflicts_with = "record")]
    force: bool,
    /// Read and count; store nothing
    #[arg(long, conflicts_with = "record")]
    dry_run: bool,
    /// Show the one record with this id, and store nothing
    #[arg(long, value_name = "ID")]
    record: Option<String>,
    /// Store the record on the node as a draft
    #[arg(long, requires_all = ["record", "tier"])]
    draft: bool,
    #[command(flatten)]
    marking: MarkingOptions,
}

impl ListOptions {
    /// Whether they are right for each new file of a list, without a person who looks at it.
    pub(super) fn is_routine(&self) -> bool {
        !self.force && !self.dry_run && self.record.is_none() && self.published.is_none()
    }

    fn settings(&self, format: Format) -> Result<(ImportSettings, Hints), Failure> {
        let list = match self.list.clone() {
            Some(list) => {
                format.check_list(&list, &self.files, self.encoding).map(|()| list).map_err(Failure::error)?
            }
            None => format.list_in(&self.files, self.encoding).parse().map_err(|_| {
                Failure::usage(format!("{format}: several authorities use this format: name the list with --list NAME"))
            })?,
        };
        let as_of = self.published.and_then(|day| Date::new(day.year(), day.month()?, day.day()?).ok());
        let what = ImportSettings {
            format,
            member: self.member.or_else(|| format.member()),
            published: self.published,
            force: self.force,
            programmes: self.programme.iter().map(|code| comity_import::text::title(code)).collect(),
            imposes: self.imposes.iter().cloned().map(crate::input::typed::measure_kind).collect(),
            list,
        };
        Ok((what, Hints { encoding: self.encoding, day_order: self.dates, as_of, only_official_columns: true }))
    }
}

/// Imports a list, and reports only the records that cannot be read.
pub(super) async fn store_quietly(
    format: Format,
    options: ListOptions,
    session: &mut Session<'_>,
) -> Result<ImportResult, Failure> {
    let (what, hints) = options.settings(format)?;
    let reading = ListReader::begin(session, hints, format, what.list.clone(), options.files);
    let (tally, _, imported) = store(session, reading, &what).await?;
    report_skipped(session, &tally);
    Ok(imported)
}

pub(super) async fn run(format: Format, options: ListOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (what, hints) = options.settings(format)?;
    if let Some(id) = options.record {
        let mut found = find(session, hints, format, what.list, options.files, &id).await?;
        found.remove_former_ids();
        let marking = options.marking.marking(session).await?;
        return show::read(session, &found, marking, options.draft).await;
    }
    let reading = ListReader::begin(session, hints, format, what.list.clone(), options.files);
    if options.dry_run {
        let (tally, kept) = count(reading.storing_nothing(" --dry-run".to_owned()), &what).await?;
        return report(session, &what, tally, kept, None);
    }
    let (tally, kept, answer) = store(session, reading, &what).await?;
    report(session, &what, tally, kept, Some(answer))
}

struct ImportSettings {
    format: Format,
    list: Slug,
    member: Option<MemberId>,
    published: Option<PartialDate>,
    programmes: Vec<String>,
    imposes: Vec<Slug>,
    force: bool,
}

impl ImportSettings {
    fn is_wanted(&self, designation: &Designation) -> bool {
        let programmes = &designation.subject.programmes;
        self.programmes.is_empty()
            || programmes.iter().any(|p| self.programmes.iter().any(|wanted| wanted.eq_ignore_ascii_case(&p.code)))
    }
}

/// Finds a record by its id, or by a unique prefix.
async fn find(
    session: &Session<'_>,
    hints: Hints,
    format: Format,
    list: Slug,
    files: Vec<PathBuf>,
    typed: &str,
) -> Result<Designation, Failure> {
    /// A shorter prefix would match by chance.
    const SHORT_MIN: usize = 4;
    let name = list.clone();
    let id = comity_import::record_id(list.as_str(), typed);
    let mut reading = ListReader::begin(session, hints, format, list, files)
        .storing_nothing(format!(" --record {}", in_shell(typed)));
    let (files, mut prefix_match, mut ids) = (reading.files(), None, Vec::new());
    while let Some(designation) = reading.next().await {
        let found = &designation.record.id;
        if found.eq_ignore_ascii_case(&id) {
            // The rest of the file is not needed, so ignore the error of the stopped parser.
            let _ = reading.finish().await;
            return Ok(designation);
        }
        let has_prefix = found.get(..id.len()).is_some_and(|start| start.eq_ignore_ascii_case(&id));
        // A number is never a prefix: `91` does not stand for 9101.
        let is_number = found.bytes().all(|byte| byte.is_ascii_digit());
        if has_prefix && !is_number && id.len() >= SHORT_MIN {
            ids.push(found.clone());
            prefix_match = Some(designation);
        }
    }
    let tally = reading.finish().await?;
    let message = match (prefix_match, ids.as_slice()) {
        (Some(only), [_]) => return Ok(only),
        (_, [_, ..]) => {
            let shown: Vec<&str> = ids.iter().take(5).map(String::as_str).collect();
            format!("{id}: more than one record of {name} begins with this, {}: give the whole id", shown.join(", "))
        }
        _ => {
            let records = counted(tally.records, "record");
            format!("{id}: not among the {records} of {name}: look its id up in the list")
        }
    };
    Err(Failure::new(Exit::NotFound, message).next(format!("comity import {format} {files} --dry-run")))
}

async fn count(mut reading: ListReader, what: &ImportSettings) -> Result<(Tally, u64), Failure> {
    let mut kept = 0;
    while let Some(designation) = reading.next().await {
        kept += u64::from(what.is_wanted(&designation));
    }
    Ok((reading.finish().await?, kept))
}

/// Sends designations while they are parsed. The last message commits the import, and is sent only after the whole list
/// was read.
async fn store(
    session: &Session<'_>,
    mut reading: ListReader,
    what: &ImportSettings,
) -> Result<(Tally, u64, ImportResult), Failure> {
    let node = session.node_for_long().await?;
    let options = ImportOptions {
        list: what.list.clone(),
        member: what.member,
        programmes: what.programmes.clone(),
        force: what.force,
        has_only_official_columns: true,
    };
    let mut import = ListImport::start(&node, options);
    let mut is_node_reading = true;
    while is_node_reading && let Some(mut designation) = reading.next().await {
        if !what.is_wanted(&designation) {
            continue;
        }
        if designation.imposes.is_empty() {
            designation.imposes.clone_from(&what.imposes);
        }
        is_node_reading = import.add(&designation).await;
    }
    let (files, sent) = (reading.files(), import.count());
    let tally = if is_node_reading { reading.finish().await? } else { Tally::default() };
    if is_node_reading && sent == 0 {
        return Err(Failure::error(format!("{}: nothing to be stored: the list has no such designation", what.list))
            .next(format!("comity import {} {files} --dry-run", what.format)));
    }
    let sources = tally.sources.iter().map(|(name, rows)| (name.clone(), *rows)).collect();
    let asked = CallContext::about(format!("list {}", what.list), "comity import lists");
    let imported = import.finish(what.published.or(tally.published), sources, tally.unread()).await;
    Ok((tally, sent, imported.map_err(|error| asked.refused(error))?))
}

fn report(
    session: &mut Session<'_>,
    what: &ImportSettings,
    tally: Tally,
    kept: u64,
    answer: Option<ImportResult>,
) -> Result<(), Failure> {
    let (snapshot, unchanged) = answer.map(|answer| (Some(answer.snapshot), answer.unchanged)).unwrap_or_default();
    let view =
        ImportView { list: what.list.to_string(), format: what.format.to_string(), tally, kept, snapshot, unchanged };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        let of = what.published.or(view.tally.published).map(|date| format!(" of {date}")).unwrap_or_default();
        page.heading(&format!("{}{of}", view.list));
        let counted = [
            ("records", view.tally.records),
            ("names", view.tally.names),
            ("addresses", view.tally.addresses),
            ("identifiers", view.tally.identifiers),
        ];
        counted.iter().for_each(|(label, count)| page.field(label, count.to_string()));
        if view.kept != view.tally.records {
            page.field("kept", format!("{} under {}", view.kept, what.programmes.join(", ")));
        }
        if view.tally.left_out > 0 {
            page.field("left out", view.tally.left_out.to_string());
        }
        if let Some(others) = view.tally.not_sanctioned {
            page.field("not imported", format!("{} that nobody sanctions", comity_core::counted(others, "target")));
        }
        page.fields("kept as notes", view.tally.noted.iter().map(|(place, count)| format!("{place}: {count}")));
        let columns = view.tally.left_out_columns.iter();
        page.fields("columns left out", columns.map(|(name, cells)| format!("{name}: {cells}")));
        if let Some(snapshot) = &view.snapshot {
            let Snapshot { number, added, changed, removed, .. } = snapshot;
            let came = format!("{added} added, {changed} changed, {removed} removed");
            page.field(
                "snapshot",
                if view.unchanged { format!("{number}, unchanged") } else { format!("{number}: {came}") },
            );
        }
        page.finish()
    })?;
    report_skipped(session, &view.tally);
    view.tally.taken_out.notes("read, too", "read, too").iter().for_each(|note| session.output.note(note));
    if let Some(ended) = what.format.ended() {
        session.output.note(&format!("{}: {ended}", view.list));
    }
    session.output.note(&match &view.snapshot {
        None => "the list can be read; nothing was stored (--dry-run)".to_owned(),
        Some(_) if view.unchanged => "the list is the same as the newest snapshot, and counts as fresh".to_owned(),
        Some(snapshot) if snapshot.number > 1 => format!("next:  comity import diff {}, then  comity gaps", view.list),
        Some(_) => "next:  comity gaps".to_owned(),
    });
    Ok(())
}

/// Reports unreadable records. A few are probably the authority's errors; more mean a damaged file or a newer layout.
fn report_skipped(session: &mut Session<'_>, tally: &Tally) {
    const FEW: u64 = 3;
    const NAMED: usize = 5;
    for record in tally.left_out_first.iter().take(NAMED) {
        session.output.note(&format!("left out: {}", clean(&record.to_string())));
    }
    if !tally.left_out_columns.is_empty() {
        let names: Vec<String> = tally.left_out_columns.keys().map(|name| format!("`{}`", clean(name))).collect();
        session.output.note(&format!(
            "left out, because comity does not know them as columns of this list: {}. If the authority has added one, \
             what it says is missing until comity is upgraded",
            names.join(", ")
        ));
    }
    if tally.left_out > FEW {
        session.output.note(&format!(
            "WARNING: {} RECORDS OR ROWS OF THE LIST COULD NOT BE READ AND ARE MISSING, beside {} that were read: download the list again, or its layout has changed",
            tally.left_out, tally.records
        ));
    }
}

/// The result of an import, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct ImportView {
    list: String,
    format: String,
    /// The counts of what the files contained.
    tally: Tally,
    /// How many designations matched the filter.
    kept: u64,
    snapshot: Option<Snapshot>,
    /// Whether the list is the same as that snapshot.
    unchanged: bool,
}
