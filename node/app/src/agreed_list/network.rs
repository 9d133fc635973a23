//! The links, attacks and names of all entries in memory, so that each text is read once.

use std::collections::HashMap;
use std::sync::Arc;

use comity_consensus::Consensus;
use comity_core::list::entry_graph::{EntryGraph, LinkTargetStatus, LinkedText};
use comity_core::list::{Entry, EntryId, EntryStatus, ListState, adopted_proposals};
use comity_core::official::same_subject::{NameBearers, NameForms};
use comity_core::records::proposal::{IncidentMention, PublicPart};
use comity_core::subjects::attack::KnownAttacks;
use comity_core::values::canonical::Hex32;
use tokio::sync::Mutex;

use crate::error::InternalError;

const TEXTS_PER_STEP: usize = 200;

#[derive(Debug, Default)]
pub(super) struct KeptNetwork(Mutex<GraphCache>);

#[derive(Debug, Default)]
struct GraphCache {
    /// The size of the public log that it is of. `None` if a text had not arrived.
    size: Option<u64>,
    texts: HashMap<Hex32, KeptText>,
    derived: DerivedGraph,
}

/// What follows from the last texts of all entries.
#[derive(Debug, Clone, Default)]
pub(super) struct DerivedGraph {
    pub(super) network: Arc<EntryGraph>,
    pub(super) attacks: Arc<KnownAttacks>,
    pub(super) named: Arc<NameBearers<EntryId>>,
}

#[derive(Debug, Clone, Default)]
struct KeptText {
    links: Arc<LinkedText>,
    incidents: Arc<[IncidentMention]>,
    names: Arc<NameForms>,
}

impl KeptNetwork {
    pub(super) async fn get(&self, consensus: &Consensus) -> Result<DerivedGraph, InternalError> {
        let mut kept = self.0.lock().await;
        let newer = consensus.read(|list| {
            let size = Some(list.public_log().size()).filter(|size| kept.size != Some(*size))?;
            let text = |entry: &Entry| (!list.is_without_text(&entry.id)).then_some(entry.public_part);
            let entries = list.entries_after(None).map(|it| (it.id.clone(), link_target_status(list, it), text(it)));
            Some((size, entries.collect::<Vec<_>>(), adopted_proposals(list)))
        });
        if let Some((size, entries, adopted)) = newer {
            let (mut texts, mut missing) = (HashMap::new(), Vec::new());
            for digest in entries.iter().filter_map(|(.., digest)| digest.as_ref()) {
                match kept.texts.get(digest) {
                    Some(text) => texts.extend([(*digest, text.clone())]),
                    None => missing.push(*digest),
                }
            }
            for step in missing.chunks(TEXTS_PER_STEP) {
                for (digest, text) in consensus.public_texts(step).await.map_err(InternalError::List)? {
                    let text = PublicPart::from_json(&text.bytes).map(|part| KeptText {
                        links: LinkedText::of(&part.subject),
                        names: Arc::new(NameForms::of(&part.subject)),
                        incidents: part.incidents.into(),
                    });
                    texts.insert(digest, text.unwrap_or_default());
                }
            }
            let (mut linked, mut attacks) = (Vec::new(), KnownAttacks::default());
            let mut named = NameBearers::default();
            for (id, standing, digest) in entries {
                let text = digest.and_then(|digest| texts.get(&digest)).cloned().unwrap_or_default();
                if standing == LinkTargetStatus::Listed {
                    attacks.add(Some(&id), &text.incidents);
                }
                named.add(&id, &text.names);
                linked.push((id, standing, text.links));
            }
            let size = missing.iter().all(|digest| texts.contains_key(digest)).then_some(size);
            let network = EntryGraph::with_proposals(linked, adopted).into();
            let derived = DerivedGraph { network, attacks: attacks.into(), named: named.into() };
            *kept = GraphCache { size, texts, derived };
        }
        Ok(kept.derived.clone())
    }
}

fn link_target_status(list: &ListState, entry: &Entry) -> LinkTargetStatus {
    match &entry.status {
        EntryStatus::Listed => LinkTargetStatus::Listed,
        _ if list.is_annulled(&entry.id) => LinkTargetStatus::Annulled,
        EntryStatus::Merged { into, .. } => LinkTargetStatus::MergedInto(into.clone()),
        EntryStatus::Delisted { .. } => LinkTargetStatus::Delisted,
    }
}
