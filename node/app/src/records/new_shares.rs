//! Stores the shares that two people have decided.

use comity_core::action::SharedVersion;
use comity_core::outcome::Outcome;
use comity_core::{MemberId, RecordId, SpiffeId, Timestamp};
use comity_store::records::{NewRecord, NewShare, StoredShare};

use crate::error::AppError;
use crate::policies::annulled::SharedAgain;
use crate::policies::unseen_conditions::ShareCap;
use crate::records::Records;
use crate::records::notes::Note as _;

impl Records {
    pub(crate) async fn share(
        &self,
        author: &SpiffeId,
        records: &[SharedVersion],
        parties: &[MemberId],
        until: Option<Timestamp>,
    ) -> Result<Outcome, AppError> {
        let ids: Vec<RecordId> = records.iter().map(|shared| shared.record).collect();
        if let Some(error) = self.overtaken_refusal(&ids).await? {
            return Err(error);
        }
        let new = NewShare {
            records: records.iter().map(|shared| (shared.record, shared.version)).collect(),
            parties: parties.iter().copied().collect(),
            terms: StoredShare { until, onward: None },
            at: comity_system::now(),
        };
        self.create_and_share(author, Vec::new(), vec![new]).await?;
        self.outcome_of_share(author, &ids, parties, until).await
    }

    /// Stores approved shares. They end the pauses of the earlier ones, because their approver has been shown the
    /// annulments and the conditions.
    ///
    /// INVARIANT: that is one transaction, so a share that fails ends no pause.
    pub(crate) async fn create_and_share(
        &self,
        author: &SpiffeId,
        new: Vec<NewRecord>,
        shares: Vec<NewShare>,
    ) -> Result<(), AppError> {
        let mut notes = Vec::new();
        for share in &shares {
            let records = Vec::from_iter(share.records.iter().map(|(record, _)| *record));
            let annulled = self.annulled_among(None, &records).await?;
            for &party in &share.parties {
                for (record, annulment) in &annulled {
                    let again = SharedAgain { annulled: annulment.entry.clone() };
                    notes.push(again.to_stored(SharedAgain::key(*record, party), author));
                }
                let capped = self.policies.caps(party, &records).await?.into_keys();
                notes.extend(capped.map(|record| ShareCap::Lifted.to_stored(ShareCap::key(record, party), author)));
            }
        }
        Ok(self.store.records().create_and_share(new, shares, notes).await?)
    }
}
