//! Finds the ballots that a request for a batch names.

use comity_core::list::{Ballot, BallotId};
use comity_core::values::canonical::Hex32;

use crate::ballots::reading::BallotReader;
use crate::error::{AppError, InternalError};

pub(crate) struct NamedBallot {
    /// The whole id, or what the request has if there is no such ballot.
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) has_text: bool,
    /// An error unless it exists and is open.
    pub(crate) ballot: Result<Ballot, AppError>,
}

impl BallotReader {
    /// The id of the one ballot that begins with these digits.
    pub fn ballot_id(&self, digits: &str) -> Option<BallotId> {
        self.ballot(digits).ok().map(|ballot| ballot.id)
    }

    /// The same as text, or the digits themselves if there is no such ballot.
    pub(crate) fn full_id(&self, digits: &str) -> String {
        self.ballot_id(digits).map_or_else(|| digits.to_owned(), |id| id.to_string())
    }

    /// One for each id, in the same order.
    pub(crate) async fn named_ballots(&self, ids: &[String]) -> Result<Vec<NamedBallot>, AppError> {
        let ballots: Vec<Option<Ballot>> = ids.iter().map(|digits| self.ballot(digits).ok()).collect();
        let digests: Vec<Hex32> = ballots.iter().flatten().map(|ballot| ballot.public_part).collect();
        let texts = self.consensus.public_texts(&digests).await.map_err(InternalError::List)?;
        let mut named = Vec::with_capacity(ids.len());
        for (digits, ballot) in ids.iter().zip(ballots) {
            let (id, name, has_text) = match ballot {
                None => (digits.clone(), String::new(), false),
                Some(ballot) => {
                    let text = texts.get(&ballot.public_part).map(|text| text.bytes.as_slice()).unwrap_or_default();
                    (ballot.id.to_string(), self.subject_of(&ballot, text).await?, !text.is_empty())
                }
            };
            named.push(NamedBallot { ballot: self.open_ballot(&id), id, name, has_text });
        }
        Ok(named)
    }
}
