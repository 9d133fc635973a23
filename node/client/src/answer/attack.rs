//! An attack that listed entries name.

use comity_core::list::EntryId;
use comity_core::records::proposal::IncidentMention;
use comity_proto::v1;
use serde::Serialize;

use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{parse, parse_all, parse_optional};

/// An attack as the first entry that names it writes it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ListedAttack {
    /// The name of its public page.
    pub key: String,
    #[serde(flatten)]
    pub mention: IncidentMention,
    /// The listed entries that name it.
    pub entries: Vec<EntryId>,
}

impl ListedAttack {
    /// All attacks, the oldest first.
    pub async fn list(node: &Node) -> Result<Vec<Self>, CallError> {
        let page = |page_size, page_token| async move {
            let page = node.list().list_attacks(v1::ListAttacksRequest { page_size, page_token }).await?.into_inner();
            Ok((page.attacks.into_iter().map(Self::read).collect::<Result<_, _>>()?, page.next_page_token))
        };
        Ok(collect(usize::MAX, page).await?.0)
    }

    fn read(wire: v1::Attack) -> Result<Self, CallError> {
        let mention = IncidentMention::new(
            parse("date", &wire.date)?,
            wire.place,
            parse_optional("country", &wire.country)?,
            parse_optional("agent", &wire.agent)?,
        );
        Ok(Self { key: wire.key, mention, entries: parse_all("entries", &wire.entries)? })
    }
}
