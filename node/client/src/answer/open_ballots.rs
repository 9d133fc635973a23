//! All open ballots, to be found by the first digits of their ids.

use std::collections::BTreeMap;
use std::ops::Bound;

use comity_proto::v1;
use tonic::Request;

use crate::answer::ballot::Ballot;
use crate::connection::{Node, local_read};
use crate::pages::collect;
use crate::refusal::CallError;

/// The most open ballots that are fetched.
const OPEN_MAX: usize = 100_000;

#[derive(Debug, Clone)]
pub struct OpenBallots {
    /// Oldest first.
    ballots: Vec<Ballot>,
    places: BTreeMap<String, usize>,
}

impl OpenBallots {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        Self::list(node, false).await
    }

    pub(crate) async fn list(node: &Node, with_texts: bool) -> Result<Self, CallError> {
        let page = |page_size, page_token| async move {
            let request =
                v1::ListBallotsRequest { page_size, page_token, open_only: true, with_texts, ..Default::default() };
            // The first page has waited for a quorum, and the node's list does not go back.
            let request = if request.page_token.is_empty() { Request::new(request) } else { local_read(request) };
            let page = node.ballots().list_ballots(request).await?.into_inner();
            Ok((page.ballots.into_iter().map(Ballot::read).collect::<Result<_, _>>()?, page.next_page_token))
        };
        let (mut ballots, _) = collect(OPEN_MAX, page).await?;
        ballots.reverse();
        let places = ballots.iter().enumerate().map(|(place, ballot)| (ballot.id.to_string(), place)).collect();
        Ok(Self { ballots, places })
    }

    /// Oldest first.
    pub fn all(&self) -> &[Ballot] {
        &self.ballots
    }

    /// The ballot whose id begins with these digits, if there is exactly one.
    pub fn find(&self, digits: &str) -> Option<&Ballot> {
        let from = self.places.range::<str, _>((Bound::Included(digits), Bound::Unbounded));
        let mut found = from.take_while(|(id, _)| id.starts_with(digits));
        let (_, place) = found.next()?;
        self.ballots.get(*place).filter(|_| found.next().is_none())
    }
}
