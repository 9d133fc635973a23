//! The public log, leaf by leaf.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::list::{DecidedBy, EntryId, Publication};

use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

/// A leaf of the public log and the text that was decided on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublicationView {
    pub leaf: u64,
    /// Its exact bytes.
    pub bytes: Vec<u8>,
    /// The text; empty if there is none or it was erased.
    pub text: Vec<u8>,
    /// Whether enough members have cosigned a checkpoint that includes it.
    pub agreed: bool,
}

impl AgreedList {
    /// The leaves from a position on: all, or those about one entry.
    ///
    /// # Errors
    /// There is no such entry, or the list's storage cannot be read.
    #[boxed]
    pub async fn publications(
        &self,
        from: u64,
        entry: Option<&EntryId>,
        limit: usize,
    ) -> Result<Vec<PublicationView>, AppError> {
        let leaves: Vec<u64> = self.consensus.read(|list| match entry {
            None => Ok((from..list.public_log().size()).take(limit).collect()),
            Some(id) => {
                let entry = list.entry(id).ok_or(AppError::NotFound("entry"))?;
                Ok::<_, AppError>(entry.history.iter().copied().filter(|leaf| *leaf >= from).take(limit).collect())
            }
        })?;
        let mut views = Vec::with_capacity(leaves.len());
        for leaf in leaves {
            views.extend(self.publication(leaf).await?);
        }
        Ok(views)
    }

    /// One leaf; `None` if this node does not have it yet.
    pub(crate) async fn publication(&self, leaf: u64) -> Result<Option<PublicationView>, AppError> {
        let Some(bytes) = self.consensus.read(|list| list.publication(leaf).map(<[u8]>::to_vec)) else {
            return Ok(None);
        };
        let publication = Publication::from_bytes(&bytes)
            .map_err(|e| InternalError::Corrupt { what: "publication", problem: e.to_string() })?;
        let text = match &publication.by {
            DecidedBy::Ballot(decided) => self.public_bytes(decided.public_part).await?,
            DecidedBy::Member(_) => Vec::new(),
        };
        Ok(Some(PublicationView { leaf, bytes, text, agreed: leaf < self.agreed_publications() }))
    }

    /// How many leaves of the public log are agreed.
    pub(crate) fn agreed_publications(&self) -> u64 {
        self.cosigner.agreed().borrow().as_ref().map_or(0, |agreed| agreed.heads.public.checkpoint.size)
    }
}
