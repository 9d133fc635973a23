//! Stores restrictions together with their lines in the file `erasures`, and stand-ins for those that a restore has
//! lost.

use comity_core::Marking;

use crate::approvals::{self, NewApproval};
use crate::boxed::boxed;
use crate::database::Database;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::notes::{self, NoteError, StoredNote};
use crate::open_error::OpenError;
use crate::records::raised_marking;
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::known_restrictions;
use crate::restore::restriction_lines::{Restriction, RestrictionLine};

#[derive(Debug, Clone)]
pub struct Restrictions {
    pub(crate) database: Database,
    pub(crate) sealer: Sealer,
    pub(crate) erasures: ErasureJournal,
}

/// What takes the place of a lost restriction.
#[derive(Debug)]
pub enum StandIn {
    /// The store has nothing that it could restrict.
    Nothing,
    Note(StoredNote),
    /// An approval that counts as done, and the note that its dossier was written.
    Dossier(Box<NewApproval>, StoredNote),
    /// The marking that stands for the lost one.
    Marking(Marking),
}

impl Restrictions {
    /// Adds notes as [`notes::Judgements::add`] does, and the lines of the restrictions that they hold.
    ///
    /// # Errors
    /// As that, or the file cannot be written.
    #[boxed]
    pub async fn add(
        &self,
        notes: Vec<StoredNote>,
        expected: Option<u64>,
        restrictions: Vec<Restriction>,
    ) -> Result<(), NoteError> {
        let Self { sealer, erasures, .. } = self.clone();
        let lines: Vec<RestrictionLine> = restrictions.into_iter().map(RestrictionLine::now).collect();
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                notes::add(connection, &sealer, notes, expected).await?;
                Ok(known_restrictions::append(connection, &erasures, &lines).await?)
            })
        });
        written.await
    }

    /// The lines that the store lacks, in their order. Opening the store has dealt with those of retentions.
    ///
    /// # Errors
    /// The file or the database cannot be read.
    #[boxed]
    pub async fn lacking(&self) -> Result<Vec<RestrictionLine>, OpenError> {
        let lines: Vec<RestrictionLine> = self.erasures.text()?.lines().filter_map(RestrictionLine::parse).collect();
        Ok(known_restrictions::lacking(&mut self.database.read().await?, &lines).await?)
    }

    /// Stores the stand-in for one of [`Self::lacking`].
    #[boxed]
    pub async fn stand_in(&self, line: RestrictionLine, stand_in: StandIn) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                match stand_in {
                    StandIn::Nothing => {}
                    StandIn::Note(note) => notes::append(connection, &sealer, vec![note]).await?,
                    StandIn::Dossier(approval, note) => {
                        approvals::stand_in(connection, &sealer, *approval, line.at).await?;
                        notes::append(connection, &sealer, vec![note]).await?;
                    }
                    StandIn::Marking(marking) => raised_marking::replace(connection, &sealer, &line, &marking).await?,
                }
                known_restrictions::mark(connection, &[line]).await
            })
        });
        written.await
    }
}
