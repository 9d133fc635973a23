//! What a member holds on a person.

use comity_core::RecordKind;
use comity_core::personal_data::holdings::{Ended, NotSearched, Place, Searched};
use comity_core::records::document::Title;
use comity_proto::v1;
use serde::Serialize;

use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;

/// The most holdings of one call.
const PAGE_MAX: usize = 1_000;

/// The result of a search for a name.
#[derive(Debug, Clone, Serialize)]
pub struct PersonalDataHits {
    pub holdings: Vec<PersonalDataHit>,
    /// The number of holdings that were found, including those beyond the limit.
    pub total: u64,
    pub searched: Vec<Coded<Searched>>,
    pub not_searched: Vec<Coded<NotSearched>>,
}

/// Something that has the name.
#[derive(Debug, Clone, Serialize)]
pub struct PersonalDataHit {
    pub place: Place,
    pub id: String,
    pub title: Coded<Title>,
    pub kind: Option<RecordKind>,
    pub banner: String,
    pub ended: Option<Ended>,
    pub fields: Vec<String>,
    pub is_partial: bool,
}

impl PersonalDataHit {
    /// Whether it is an own record that has the name only in an earlier version. No single version can be erased.
    pub fn is_only_in_history(&self) -> bool {
        self.place == Place::OwnRecord && self.fields == ["earlier_version"]
    }
}

impl PersonalDataHits {
    /// What this search has left out beyond what every search does.
    pub fn unusually_not_searched(&self) -> impl Iterator<Item = &Coded<NotSearched>> {
        self.not_searched
            .iter()
            .filter(|part| matches!(part.code, Some(NotSearched::Damaged | NotSearched::RetainedCopies { .. }) | None))
    }

    /// Finds up to `limit` holdings, those with the whole name first.
    pub async fn find(node: &Node, name: &str, limit: usize) -> Result<Self, CallError> {
        Self::search(node, name, limit, false).await
    }

    /// Finds only records and open ballots, by their titles and their subjects' names.
    pub async fn find_work(node: &Node, name: &str, limit: usize) -> Result<Self, CallError> {
        Self::search(node, name, limit, true).await
    }

    async fn search(node: &Node, name: &str, limit: usize, names_only: bool) -> Result<Self, CallError> {
        let (mut holdings, mut page_token) = (Vec::new(), String::new());
        loop {
            let page_size = (limit - holdings.len()).min(PAGE_MAX) as i32;
            let request = v1::SearchPersonRequest { name: name.to_owned(), page_size, page_token, names_only };
            let page = node.personal_data().search_person(request).await?.into_inner();
            holdings.extend(page.holdings.into_iter().map(|it| PersonalDataHit {
                place: it.place.parse().unwrap_or(Place::Unknown),
                id: it.id,
                title: Coded::read(it.title_code, it.title),
                kind: it.kind.parse().ok(),
                banner: it.banner,
                ended: it.ended.parse().ok(),
                fields: it.fields,
                is_partial: it.is_partial,
            }));
            page_token = page.next_page_token;
            if page_token.is_empty() || holdings.len() >= limit {
                let searched = page.searched.into_iter().map(|it| Coded::read(it.code, it.message)).collect();
                let not_searched = page.not_searched.into_iter().map(|it| Coded::read(it.code, it.message)).collect();
                return Ok(Self { holdings, total: page.total, searched, not_searched });
            }
        }
    }
}
