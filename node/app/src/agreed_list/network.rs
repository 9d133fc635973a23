//! The links between entries in memory, so that each text is read once.

use std::collections::HashMap;
use std::sync::Arc;

use comity_consensus::Consensus;
use comity_core::canonical::Hex32;
use comity_core::list::{Entry, EntryStatus, ListState};
use comity_core::network::{LinkedText, Network, Standing};
use comity_core::proposal::PublicPart;
use tokio::sync::Mutex;

use crate::error::InternalError;

const TEXTS_PER_STEP: usize = 200;

#[derive(Debug, Default)]
pub(super) struct KeptNetwork(Mutex<Kept>);

#[derive(Debug, Default)]
struct Kept {
    /// The size of the public log that it is of. `None` if a text had not arrived.
    size: Option<u64>,
    texts: HashMap<Hex32, Arc<LinkedText>>,
    network: Arc<Network>,
}

impl KeptNetwork {
    pub(super) async fn get(&self, consensus: &Consensus) -> Result<Arc<Network>, InternalError> {
        let mut kept = self.0.lock().await;
        let newer = consensus.read(|list| {
            let size = Some(list.public_log().size()).filter(|size| kept.size != Some(*size))?;
            let entries = list.entries_after(None).map(|it| (it.id.clone(), standing(list, it), it.public_part));
            Some((size, entries.collect::<Vec<_>>()))
        });
        if let Some((size, entries)) = newer {
            let (mut texts, mut missing) = (HashMap::new(), Vec::new());
            for (.., digest) in entries.iter().filter(|(_, standing, _)| *standing != Standing::Annulled) {
                match kept.texts.get(digest) {
                    Some(text) => texts.extend([(*digest, Arc::clone(text))]),
                    None => missing.push(*digest),
                }
            }
            for step in missing.chunks(TEXTS_PER_STEP) {
                for (digest, text) in consensus.public_texts(step).await.map_err(InternalError::List)? {
                    let text = PublicPart::from_json(&text.bytes).map(|part| LinkedText::of(&part.subject));
                    texts.insert(digest, text.unwrap_or_default());
                }
            }
            let with_text = |(id, standing, digest)| (id, standing, texts.get(&digest).cloned().unwrap_or_default());
            let network = Arc::new(Network::new(entries.into_iter().map(with_text)));
            *kept =
                Kept { size: missing.iter().all(|digest| texts.contains_key(digest)).then_some(size), texts, network };
        }
        Ok(Arc::clone(&kept.network))
    }
}

fn standing(list: &ListState, entry: &Entry) -> Standing {
    match &entry.status {
        EntryStatus::Listed => Standing::Listed,
        _ if list.is_annulled(&entry.id) => Standing::Annulled,
        EntryStatus::Merged { into, .. } => Standing::MergedInto(into.clone()),
        EntryStatus::Delisted { .. } => Standing::Delisted,
    }
}
