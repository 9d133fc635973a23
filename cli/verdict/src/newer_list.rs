//! What today's list says of a dossier's signer, and whether it is recent enough to confirm that.

use comity_core::Timestamp;
use comity_core::list::export::{KeyStanding, Older};
use comity_dossier::SignedDossier;
use comity_publish::ProvenList;
use serde::Serialize;

use crate::list_standing::ListDoubt;
use crate::received::{ReceivedDossier, unproven};
use crate::remark::{Advice, Caveat, Refusal};
use crate::standing::Doubt;

#[derive(Serialize)]
pub(crate) struct NewerList {
    cosigned: Timestamp,
    /// Until when enough known voters say that it was current.
    pub(crate) fresh_as_of: Option<Timestamp>,
    older: Option<Older>,
    key: KeyStanding,
    /// Whether it has a publication or a time that the dossier's own proof lacks.
    #[serde(skip)]
    pub(crate) is_later: bool,
    doubts: Vec<ListDoubt>,
}

impl NewerList {
    /// The list must be at least as long as the dossier's own proof.
    pub(crate) fn of(
        received: &ReceivedDossier<'_>,
        signed: &SignedDossier,
        (newer, doubts): (&ProvenList, &[ListDoubt]),
        now: Timestamp,
    ) -> Result<Self, Refusal> {
        let dossier = received.path;
        let digest = signed.list();
        if newer.root_at(digest.size) != Some(digest.root) {
            return Err(unproven(dossier, "its proof is not a part of the published list"));
        }
        let list = newer.list();
        let key = signed.signer_in(list).map_err(|error| unproven(dossier, error))?;
        Ok(Self {
            cosigned: newer.cosigned(),
            fresh_as_of: list.fresh_as_of(now),
            older: list.older.clone(),
            key,
            is_later: list.size > digest.size,
            doubts: doubts.to_vec(),
        })
    }

    /// Until when the list that confirms the signer was current.
    pub(crate) fn confirmed(&self) -> Result<Timestamp, Doubt> {
        match self.doubts_about_signer().next() {
            Some(doubt) => Err(doubt),
            None => self.fresh_as_of.ok_or(Doubt::List(ListDoubt::Future)),
        }
    }

    fn doubts_about_signer(&self) -> impl Iterator<Item = Doubt> {
        let key = (self.key != KeyStanding::Current).then_some(Doubt::ReplacedKey);
        let of_list = self.doubts.iter().copied().map(Doubt::List);
        key.into_iter().chain(of_list).chain((!self.is_later).then_some(Doubt::NoLaterList))
    }

    pub(crate) fn caveats(&self) -> Vec<Caveat> {
        let caveat = |doubt: Doubt| match doubt {
            Doubt::ReplacedKey if self.key == KeyStanding::Rotated => Caveat::new(
                "the node has a newer key",
                Advice::Plain("if you got this only recently, ask its ministry to confirm this sha256"),
            ),
            Doubt::ReplacedKey => {
                Caveat::new("the node that signed was replaced since, after a loss or a theft", doubt.advice())
            }
            _ => Caveat::new(format!("{doubt}, so a later change or revocation is UNCHECKED"), doubt.advice()),
        };
        self.doubts_about_signer().map(caveat).collect()
    }
}
