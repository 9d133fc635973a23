//! Finds the drafts and entries that were made of records which a person has since told apart.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::list::Motion;
use comity_core::records::document::{Document, LinkTarget};
use comity_core::subjects::subject::{SourceRecord, Subject};
use comity_core::{RecordId, SpiffeId};

use crate::boxed::boxed;
use crate::error::AppError;
use crate::official_lists::OfficialLists;

const STEP_ROWS: usize = 200;

/// A text that mixes two subjects.
#[derive(Debug, Clone)]
pub struct MixedText {
    /// An entry, or a proposal of this member that is not decided.
    pub id: LinkTarget,
    pub name: String,
    /// A record of each subject.
    pub records: [SourceRecord; 2],
}

impl OfficialLists {
    /// Those that the person may see, by id. With `about`, only those that have a record of its subject.
    ///
    /// # Errors
    /// The lists or the drafts cannot be read.
    #[boxed]
    pub async fn mixed_texts(
        &self,
        person: &SpiffeId,
        about: Option<SourceRecord>,
    ) -> Result<Vec<MixedText>, AppError> {
        let decisions: Vec<_> = self.match_decisions().await?.into_iter().map(|decided| decided.decision).collect();
        if decisions.iter().all(|decision| decision.is_same) {
            return Ok(Vec::new());
        }
        let subjects = self.subjects().await?;
        let (groups, mut found) = (&subjects.groups, Vec::new());
        let wanted = about.map(|record| groups.position(&record));
        let mut look_at = |id: LinkTarget, subject: &Subject| {
            let own = if let LinkTarget::Entry(entry) = &id { Some(SourceRecord::of_entry(entry)) } else { None };
            let named = || subject.source_records.iter().chain(&own);
            if wanted.is_none_or(|wanted| named().any(|record| groups.position(record) == wanted)) {
                let name = || subject.primary_name().to_owned();
                found.extend(groups.told_apart(named()).map(|records| MixedText { id, name: name(), records }));
            }
        };
        for view in &subjects.entries {
            view.whole_text.iter().for_each(|part| look_at(LinkTarget::Entry(view.entry.id.clone()), &part.subject));
        }
        let tabled: Vec<RecordId> = self.consensus.read(|list| {
            let own = list.open_ballots().filter(|ballot| ballot.proposer == self.members.member());
            own.map(|ballot| &ballot.motion).filter_map(Motion::proposal).collect()
        });
        // No ids stand for all drafts that are not tabled.
        for ids in tabled.chunks(STEP_ROWS).chain([&[][..]]) {
            let mut token = Some(String::new());
            while let Some(from) = token {
                let (drafts, next) = self.record_reader.drafts(person, ids, &from, STEP_ROWS).await?;
                for draft in drafts {
                    if let Some(Document::Proposal(proposal)) = draft.own_document() {
                        look_at(LinkTarget::Record(draft.id), &proposal.subject);
                    }
                }
                token = Some(next).filter(|next| !next.is_empty());
            }
        }
        found.sort_by(|a, b| a.id.cmp(&b.id));
        Ok(found)
    }
}
