//! `comity proposal complete`: one statement of case and involvement for many drafts.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use comity_client::answer::Draft;
use comity_client::read_bounded;
use comity_core::gaps::{common_grounds, with_statement};
use comity_core::proposal::{Involvement, Proposal};

use super::missing::MissingRows;
use super::report::Row;
use super::saving::{self, SaveOptions};
use super::selection::{Selection, Whose};
use crate::failure::Failure;
use crate::page::clean;
use crate::session::Session;

/// A larger file has more characters than a statement can have.
const FILE_MAX_BYTES: u64 = 1024 * 1024;

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("case").required(true).multiple(true)))]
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
    #[command(flatten)]
    save: SaveOptions,
}

pub(super) async fn run(options: &CompleteOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if !options.selection.is_given() {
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
    session.output.working("reading the drafts");
    let drafts = options.selection.drafts(&node, Whose::Own, session).await?;
    let (rows, replaced) = rows(&drafts, statement.as_deref(), &options.involvement);
    if let Some(replaced) = replaced {
        session.output.note(&format!("the statement replaces this text:\n{}", clean(&replaced)));
    }
    saving::save(&node, rows, MissingRows::default(), options.save, session).await
}

/// Also returns the earlier statement that is replaced: the one that most drafts have. Any other may have a draft's own reasons in it.
pub(super) fn rows(
    drafts: &[Draft],
    statement: Option<&str>,
    involvement: &[Involvement],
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
        Row::of(draft, completed(&draft.proposal, statement, involvement))
    };
    let rows = drafts.iter().map(row).collect();
    (rows, usual.filter(|usual| Some(usual) != new.as_ref()))
}

fn read_text(file: &Path) -> Result<String, Failure> {
    let bytes = read_bounded(file, FILE_MAX_BYTES)?;
    comity_import::text::decode(&bytes).map_err(|error| Failure::error(format!("{}: {error}", file.display())))
}

/// A proposal that can be tabled.
pub(super) fn completed(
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
