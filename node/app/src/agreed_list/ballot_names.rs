//! The names of the subjects of open ballots in memory, so that each text is read once.

use std::collections::{HashMap, HashSet};

use comity_consensus::Consensus;
use comity_core::list::BallotId;
use comity_core::official::same_subject::{NameBearers, NameForms};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::Hex32;
use tokio::sync::Mutex;

use crate::error::InternalError;

const TEXTS_PER_STEP: usize = 200;

/// By the digests of the texts.
#[derive(Debug, Default)]
pub(super) struct KeptBallotNames(Mutex<HashMap<Hex32, NameForms>>);

impl KeptBallotNames {
    pub(super) async fn get(&self, consensus: &Consensus) -> Result<NameBearers<BallotId>, InternalError> {
        let mut kept = self.0.lock().await;
        let open: Vec<(BallotId, Hex32)> = consensus.read(|list| {
            let with_subject = list.open_ballots().filter(|ballot| ballot.motion.has_subject());
            with_subject.map(|ballot| (ballot.id, ballot.public_part)).collect()
        });
        let digests: HashSet<Hex32> = open.iter().map(|(_, digest)| *digest).collect();
        kept.retain(|digest, _| digests.contains(digest));
        let missing: Vec<Hex32> = digests.into_iter().filter(|digest| !kept.contains_key(digest)).collect();
        for step in missing.chunks(TEXTS_PER_STEP) {
            for (digest, text) in consensus.public_texts(step).await.map_err(InternalError::List)? {
                let names = PublicPart::from_json(&text.bytes).map(|part| NameForms::of(&part.subject));
                kept.insert(digest, names.unwrap_or_default());
            }
        }
        let mut bearers = NameBearers::default();
        for (ballot, names) in open.iter().filter_map(|(ballot, digest)| Some((ballot, kept.get(digest)?))) {
            bearers.add(ballot, names);
        }
        Ok(bearers)
    }
}
