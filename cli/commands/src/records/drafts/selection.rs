//! Which drafts a command is about.

use std::collections::BTreeSet;

use clap::Args;
use comity_client::answer::{Draft, FilteredDrafts};
use comity_client::{CallError, Node};
use comity_core::RecordId;
use comity_core::list::EntryId;
use comity_core::records::proposal::Proposal;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::{id_file, typed};
use crate::records::filtered_drafts;

/// Whose drafts a filter takes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Whose {
    Own,
    Anybodys,
}

/// A draft must fit all options that are given.
#[derive(Debug, Clone, Default, Args)]
#[group(id = "draft_selection")]
pub(super) struct Selection {
    /// The drafts
    #[arg(value_name = "ID")]
    ids: Vec<RecordId>,
    /// The drafts in this file, one id on each line; `-` reads stdin
    #[arg(short = 'f', long = "file", value_name = "FILE")]
    file_of_ids: Option<String>,
    /// All drafts and shared proposals
    #[arg(long, conflicts_with_all = ["ids", "file_of_ids"])]
    all: bool,
    /// Only drafts that cannot be tabled yet
    #[arg(long)]
    incomplete: bool,
    /// Only subjects under this programme of an official list, such as NPWMD; can be repeated
    #[arg(long, value_name = "CODE")]
    programme: Vec<String>,
    /// Only drafts with this text in a name, title, position, note, link or statement, in any letter case; can be repeated
    #[arg(long, value_name = "TEXT", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    text: Vec<String>,
}

impl Selection {
    pub(super) fn is_given(&self) -> bool {
        let has_filter = self.incomplete || !self.programme.is_empty() || !self.text.is_empty();
        self.all || has_filter || !self.ids.is_empty() || self.file_of_ids.is_some()
    }

    /// The entries in the file, where entries are selected in place of drafts.
    pub(super) fn entries(&self) -> Result<Vec<EntryId>, Failure> {
        let read = |file| id_file::read(file, "an entry", |cell| typed::entry(cell).ok());
        Ok(self.file_of_ids.as_deref().map(read).transpose()?.unwrap_or_default())
    }

    /// 1 to 1,000 drafts, in the order of their names. Those that were named by id can be in any state, and of anybody.
    pub(super) async fn drafts(
        &self,
        node: &Node,
        whose: Whose,
        is_dry_run: bool,
        session: &mut Session<'_>,
    ) -> Result<Vec<Draft>, Failure> {
        let mut ids: BTreeSet<RecordId> = self.ids.iter().copied().collect();
        ids.extend(self.file_of_ids.as_deref().map(read_ids).transpose()?.into_iter().flatten());
        check_count(ids.len(), "name fewer")?;
        let is_filter = ids.is_empty();
        let mut drafts = Draft::list(node, &Vec::from_iter(ids.clone())).await.map_err(drafts_failure)?;
        for draft in &drafts {
            ids.remove(&draft.id);
        }
        if let Some(id) = ids.first() {
            let message = format!("{id}: this member has no such proposal, or you may not see it");
            return Err(Failure::new(Exit::NotFound, message).next("comity proposal list"));
        }
        drafts.retain(|draft| self.wants(&draft.proposal));
        let own = node.caller().to_string();
        let is_at_stake = |draft: &Draft| !is_dry_run && (whose == Whose::Anybodys || draft.author == own);
        if is_filter {
            filtered_drafts::leave_out(node, FilteredDrafts::drafts(&drafts), &mut drafts, is_at_stake, session)
                .await?;
        }
        if is_filter && whose == Whose::Own {
            let all = drafts.len();
            drafts.retain(|draft| draft.author == own);
            if drafts.len() < all {
                let others = comity_core::counted(all - drafts.len(), "draft");
                session.output.note(&format!("left out: {others} of other people. To include one, name it by its id"));
                // The others may have made a high marking the usual one.
                filtered_drafts::leave_out(node, FilteredDrafts::drafts(&drafts), &mut drafts, is_at_stake, session)
                    .await?;
            }
        }
        if drafts.is_empty() {
            return Err(
                Failure::new(Exit::NotFound, "no draft is selected").next("comity proposal list --status draft")
            );
        }
        check_count(drafts.len(), "select fewer with --programme, --text or --file")?;
        sort(&mut drafts);
        Ok(drafts)
    }

    pub(super) fn wants(&self, proposal: &Proposal) -> bool {
        let subject = &proposal.subject;
        let has_programme =
            |code: &String| subject.programmes.iter().any(|it| it.code.to_lowercase() == code.to_lowercase());
        let has_text = |wanted: &String| {
            let names = subject.names.iter().map(|name| &name.full).chain(subject.links.iter().map(|link| &link.name));
            let others = subject.positions.iter().chain(&subject.notes);
            let wanted = wanted.to_lowercase();
            names
                .chain(others)
                .chain([&proposal.title, &proposal.statement_of_case])
                .any(|text| text.to_lowercase().contains(&wanted))
        };
        (!self.incomplete || proposal.public_part().check_case().is_err())
            && (self.programme.is_empty() || self.programme.iter().any(has_programme))
            && (self.text.is_empty() || self.text.iter().any(has_text))
    }
}

pub(super) fn sort(drafts: &mut [Draft]) {
    drafts.sort_by_cached_key(|draft| (draft.proposal.subject.primary_name().to_lowercase(), draft.id));
}

pub(super) fn check_count(count: usize, advice: &str) -> Result<(), Failure> {
    if count > Proposal::MAX_DRAFTS {
        return Err(Failure::error(format!("{count} drafts: at most {} at once, so {advice}", Proposal::MAX_DRAFTS)));
    }
    Ok(())
}

/// The failure of a call for many drafts.
pub(super) fn drafts_failure(error: CallError) -> Failure {
    CallContext::about("the drafts", "comity proposal list").refused(error)
}

fn read_ids(file: &str) -> Result<Vec<RecordId>, Failure> {
    id_file::read(file, "the id of a proposal", |text| text.to_uppercase().parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_draft_must_fit_each_kind_of_filter() {
        let json = br#"{"title":"A","marking":{"tier":"official"},"statement_of_case":"Works at the SSRC.",
            "subject":{"kind":"person","names":[{"full":"A","kind":"primary"}],"programmes":[{"authority":"US","code":"NPWMD"}]}}"#;
        let mut proposal = Proposal::from_json(json).unwrap();
        let selection = |programme: &str, text: &str| Selection {
            incomplete: true,
            programme: vec![programme.to_owned()],
            text: vec!["CERS".to_owned(), text.to_owned()],
            ..Selection::default()
        };
        assert!(selection("npwmd", "ssrc").wants(&proposal));
        assert!(!selection("SYRIA", "ssrc").wants(&proposal) && !selection("NPWMD", "navy").wants(&proposal));
        proposal.involvement.insert("uses".parse().unwrap());
        assert!(!selection("NPWMD", "SSRC").wants(&proposal));
    }
}
