//! `comity proposal complete`: one statement of case, involvement or link for many drafts.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use comity_client::Node;
use comity_client::answer::Draft;
use comity_core::list::EntryId;
use comity_core::official::gaps::{common_grounds, with_statement};
use comity_core::records::proposal::{Involvement, Proposal};
use comity_offline::failure::Failure;
use comity_offline::page::clean;
use comity_system::file::read_bounded;

use super::amendments;
use super::missing::MissingRows;
use super::new_link::{NewLink, TypedLink};
use super::report::Row;
use super::saving::{self, SaveOptions};
use super::selection::{Selection, Whose};
use crate::connection::session::Session;
use crate::records::marking::MarkingOptions;

/// A larger file has more characters than a statement can have.
const FILE_MAX_BYTES: u64 = 1024 * 1024;
/// More drafts than this do not fit into a suggested command.
const NAMED_MAX: usize = 50;
/// An entry's case is amended one entry at a time.
const NOT_FOR_ENTRIES: [&str; 5] = ["ids", "incomplete", "statement", "statement_file", "involvement"];

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("case").required(true).multiple(true)))]
#[command(group(ArgGroup::new("entries").multiple(true).requires("tier").conflicts_with_all(NOT_FOR_ENTRIES)))]
pub(crate) struct CompleteOptions {
    #[command(flatten)]
    selection: Selection,
    /// The statement of case that the drafts have in common; it will be published
    #[arg(long, value_name = "TEXT", group = "case")]
    statement: Option<String>,
    /// Read the statement from this file
    #[arg(long, value_name = "FILE", group = "case", conflicts_with = "statement")]
    statement_file: Option<PathBuf>,
    /// What the subjects have to do with chemical weapons: develops, produces, acquires, stockpiles, transfers, uses,
    /// assists or associated; it replaces what the drafts say
    #[arg(long, value_name = "WORD", value_delimiter = ',', group = "case")]
    involvement: Vec<Involvement>,
    /// A link to add, such as employed_by=CW-2026-0001; if the other end has no entry yet, give the id of your proposal
    /// for it, or a record such as us-ofac-sdn:9352. It replaces a link that has only that name; can be repeated
    #[arg(long, value_name = "RELATION=TARGET", value_parser = TypedLink::parse, group = "case")]
    link: Vec<TypedLink>,
    /// Select listed entries instead of drafts, and draft an amendment with the link for each; needs --tier
    #[arg(long, group = "entries")]
    listed: bool,
    /// The same, for these entries
    #[arg(long, value_name = "ENTRY", value_delimiter = ',', group = "entries")]
    entry: Vec<EntryId>,
    /// Draft an amendment of each own entry that links to a proposal which is listed by now, with that entry's number
    #[arg(long, group = "case", conflicts_with_all = NOT_FOR_ENTRIES, conflicts_with_all = ["link", "entries", "tier"])]
    number_links: bool,
    #[command(flatten)]
    marking: MarkingOptions,
    #[command(flatten)]
    save: SaveOptions,
}

pub(super) async fn run(options: CompleteOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if options.number_links {
        return number_links(&options, session).await;
    }
    if options.marking.is_given() && !options.listed && options.entry.is_empty() {
        return Err(Failure::usage("--tier marks the amendments of --listed or --entry; drafts keep their markings"));
    }
    if !options.selection.is_given() && options.entry.is_empty() {
        return Err(Failure::usage("select the drafts: ids, --file, --all, --incomplete, --programme or --text"));
    }
    let from_file = options.statement_file.as_deref().map(read_text).transpose()?;
    let statement = from_file.as_ref().or(options.statement.as_ref()).map(|text| text.trim().replace("\r\n", "\n"));
    if statement.as_deref() == Some("") {
        return Err(Failure::usage("the statement is empty"));
    }
    if statement.as_ref().is_some_and(|text| text.chars().count() > Proposal::PROSE_MAX_CHARS) {
        return Err(Failure::usage(format!("the statement has more than {} characters", Proposal::PROSE_MAX_CHARS)));
    }
    let node = session.node_for_long().await?;
    let mut links = Vec::new();
    for link in options.link {
        links.push(NewLink::find(&node, link).await?);
    }
    if let Some(marking) = options.marking.marking(session).await? {
        session.output.working("reading the entries");
        let named = [options.entry, options.selection.entries()?].concat();
        let rows = amendments::rows(&node, (named, &options.selection), &links, &marking).await?;
        return save_amendments(&node, rows, options.save, session).await;
    }
    session.output.working("reading the drafts");
    let drafts = options.selection.drafts(&node, Whose::Own, options.save.dry_run, session).await?;
    let (rows, replaced) = rows(&drafts, statement.as_deref(), &options.involvement, &links);
    if let Some(replaced) = replaced {
        session.output.note(&format!("the statement replaces this text:\n{}", clean(&replaced)));
    }
    saving::save(&node, rows, MissingRows::default(), options.save, session).await.map(drop)
}

async fn number_links(options: &CompleteOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if options.selection.is_given() {
        return Err(Failure::usage("--number-links finds its entries itself: leave the selection out"));
    }
    let node = session.node_for_long().await?;
    save_amendments(&node, amendments::numbering_rows(&node).await?, options.save, session).await
}

async fn save_amendments(
    node: &Node,
    rows: Vec<Row>,
    options: SaveOptions,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    let drafts = saving::save(node, rows, MissingRows::default(), options, session).await?;
    let ids: Vec<String> = drafts.iter().map(ToString::to_string).collect();
    match ids.len() {
        _ if options.dry_run => session.output.note("next:  repeat this without --dry-run"),
        0 => {}
        1..=NAMED_MAX => session.output.note(&format!("next:  comity proposal table {}", ids.join(" "))),
        _ => session.output.note("next:  comity proposal table --all-drafts"),
    }
    Ok(())
}

/// Also returns the earlier statement that is replaced: the one that most drafts have. Any other may have a draft's own reasons in it.
pub(super) fn rows(
    drafts: &[Draft],
    statement: Option<&str>,
    involvement: &[Involvement],
    links: &[NewLink],
) -> (Vec<Row>, Option<String>) {
    let new = statement.map(|statement| with_statement("", statement));
    let earlier = |draft: &Draft| {
        Some(common_grounds(&draft.proposal.statement_of_case)).filter(|text| new.is_some() && !text.is_empty())
    };
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for text in drafts.iter().filter_map(earlier) {
        *counts.entry(text).or_default() += 1;
    }
    let usual = counts.iter().max_by_key(|(text, count)| (**count, Some(*text) == new.as_ref(), Reverse(text.len())));
    let usual = usual.map(|(text, _)| text.clone());
    let row = |draft: &Draft| {
        let old = earlier(draft);
        if old.is_some() && old != usual && old != new {
            let problem = "its paragraph `Common grounds:` differs from that of the others, and would be lost: \
                           move its own text to a new paragraph, or select this draft separately";
            return Row::of(draft, Err(problem.to_owned()));
        }
        let mut linked = draft.proposal.clone();
        links.iter().for_each(|link| link.add_to(&mut linked.subject, &draft.id.to_string()));
        // A link alone can come before the case.
        let has_case = statement.is_some() || !involvement.is_empty();
        Row::of(draft, if has_case { complete_proposal(&linked, statement, involvement) } else { Ok(linked) })
    };
    let rows = drafts.iter().map(row).collect();
    (rows, usual.filter(|usual| Some(usual) != new.as_ref()))
}

fn read_text(file: &Path) -> Result<String, Failure> {
    let bytes = read_bounded(file, FILE_MAX_BYTES)?;
    comity_import::text::decode(&bytes).map_err(|error| Failure::error(format!("{}: {error}", file.display())))
}

/// A proposal that can be tabled.
pub(super) fn complete_proposal(
    before: &Proposal,
    statement: Option<&str>,
    involvement: &[Involvement],
) -> Result<Proposal, String> {
    let mut proposal = before.clone();
    if let Some(statement) = statement {
        proposal.statement_of_case = with_statement(&before.statement_of_case, statement);
    }
    if !involvement.is_empty() {
        proposal.involvement = involvement.iter().copied().collect();
    }
    if proposal.involvement.is_empty() && proposal.incidents.is_empty() {
        return Err("it names no involvement and no incident: add --involvement".to_owned());
    }
    if with_statement(&proposal.statement_of_case, "").contains(Proposal::TO_BE_COMPLETED) {
        return Err(format!("somebody wrote text after `{}`: finish or remove it by hand", Proposal::TO_BE_COMPLETED));
    }
    if proposal.statement_of_case.contains(Proposal::TO_BE_COMPLETED) {
        return Err("its statement of case is unfinished: add --statement".to_owned());
    }
    proposal.check().and_then(|()| proposal.public_part().check_case()).map_err(|violations| violations.to_string())?;
    Ok(proposal)
}
