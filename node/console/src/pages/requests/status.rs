//! Reads the requests and describes the state of each.

use comity_client::answer::{DelistingRequest, Entry, Record};
use comity_proto::v1;

use super::words::Words;
use crate::language::Language;
use crate::parts::{Cell, Tone};
use crate::problem::Problem;
use crate::visit::Visit;

/// Whether two people decided to send it, and the ministry's rules do not let the proposer see it.
pub(super) async fn is_held_back(visit: &Visit, request: &DelistingRequest) -> bool {
    if request.state != "not_sent" {
        return false;
    }
    let record = Record::get(visit.node(), &request.id).await;
    record.is_ok_and(|record| record.all_shares.iter().any(|share| share.party == request.proposer))
}

/// The requests that this person may see, the earliest deadline first.
pub(super) async fn requests(visit: &Visit) -> Result<Vec<DelistingRequest>, Problem> {
    let request = v1::ListDelistingRequestsRequest::default();
    let answer = visit.node().delistings().list_delisting_requests(request).await?.into_inner();
    Ok(answer.requests.into_iter().map(DelistingRequest::from).collect())
}

/// The name and number of an entry. Only the number if its text was erased or cannot be read.
pub(super) async fn name_of(visit: &Visit, entry: &str) -> String {
    match Entry::get(visit.node(), entry).await {
        Ok(found) if !found.subject.is_empty() => format!("{} ({entry})", found.subject),
        _ => entry.to_owned(),
    }
}

pub(super) fn is_to_answer(visit: &Visit, request: &DelistingRequest) -> bool {
    request.state == "waiting" && request.proposer == visit.person.member.as_str()
}

/// The state of a request, as a tag.
pub(super) fn standing(language: Language, request: &DelistingRequest) -> Cell {
    let words = Words::of(language);
    match request.state.as_str() {
        "not_sent" => Cell::tag(words.not_sent, Tone::Waiting),
        "waiting" => Cell::tag(words.waiting, Tone::Waiting),
        "tabled" => Cell::tag(words.tabled, Tone::Calm),
        "refused" => Cell::tag(words.refused, Tone::Alarm),
        _ => Cell::tag(words.left_list, Tone::Calm),
    }
}
