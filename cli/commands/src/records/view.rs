//! A record as it is shown.

use comity_client::Coded;
use comity_client::answer::{AccessLevel, ProposalStatus, Record, RecordState, ReleasePreview, Share};
use comity_client::wire::text_or_empty;
use comity_core::records::document::Title;
use comity_offline::page::{Page, Style, clean};
use serde::Serialize;

use super::holders;
use crate::input::time_argument;
use crate::records::documents;

#[derive(Debug, Clone, Serialize)]
pub(super) struct RecordsView<T = Record> {
    pub(super) records: Vec<T>,
}

/// A record as programs get it. Its `state` does not change with an annulment.
#[derive(Debug, Clone, Serialize)]
pub(super) struct RecordView<'a> {
    #[serde(flatten)]
    record: &'a Record,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    annulled: bool,
}

impl<'a> RecordView<'a> {
    pub(super) fn of(record: &'a Record, status: Option<&ProposalStatus>) -> Self {
        Self { record, annulled: matches!(status, Some(ProposalStatus::Annulled { .. })) }
    }
}

pub(super) fn page(style: &Style, view: &Record, status: Option<&ProposalStatus>) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("{}  {}", view.id, view.banner));
    page.field("title", title_of(view));
    page.field("originator", view.originator.as_str());
    page.fields("status", status.map(|status| status_text(view.state, status)));
    let set = view.struck_from.as_ref().map_or("a batch", |set| set.as_str());
    page.fields("excluded", view.is_struck.then(|| format!("from {set}: filters leave it out until it is edited")));
    page.field("version", view.etag.to_string());
    page.field("about", text_or_empty(view.about));
    page.field("author", crate::connection::wire::person(&view.author));
    page.field("created", time_argument::local(view.create_time.filter(|_| view.first_receive_time.is_none())));
    page.field("first received", time_argument::local(view.first_receive_time));
    page.field("changed", time_argument::local(view.update_time));
    page.fields("shared with", view.all_shares.iter().map(share_text));
    page.fields("held by", holders::lines(view));
    page.field("ballot", text_or_empty(status.and_then(ProposalStatus::ballot)));
    if view.document.is_some() {
        match view.own_document() {
            Ok(document) => documents::document(&mut page, &document),
            Err(_) => documents::unknown(&mut page, "Document", view.document.as_ref()),
        }
    }
    for document in &view.views {
        documents::view(&mut page, document);
    }
    page.finish()
}

/// The party of a share and, if it gets nothing now, the reason.
fn share_text(share: &Share) -> String {
    let until = time_argument::local(share.until);
    let until = if until.is_empty() { until } else { format!(" until {until}") };
    let onward = match share.grant {
        Some(grant) => format!(", onward by {grant}"),
        None if share.purpose.is_empty() => String::new(),
        None => format!(", onward for “{}”", share.purpose),
    };
    let used = share.intended_use.map(|it| format!(", {}", it.in_words())).unwrap_or_default();
    let why = match share.cause {
        None => String::new(),
        Some(cause) if share.sees_nothing => format!(": sees nothing: {}", cause.in_words()),
        Some(cause) => format!(": gets nothing new: {}", cause.in_words()),
    };
    format!("{}{until}{onward}{used}{why}", share.party)
}

/// A record's status in words. A partner's proposal is called received, whatever became of it.
pub(super) fn status_text(state: RecordState, status: &ProposalStatus) -> String {
    let text = match status {
        ProposalStatus::Draft => "draft".to_owned(),
        ProposalStatus::Shared => "shared".to_owned(),
        ProposalStatus::Received => return "received".to_owned(),
        ProposalStatus::Tabled { amends: None, .. } => "tabled".to_owned(),
        ProposalStatus::Tabled { amends: Some(entry), .. } => format!("tabled to amend {entry}"),
        ProposalStatus::Adopted { entry, is_amendment: false, .. } => format!("adopted as {entry}"),
        ProposalStatus::Adopted { entry, is_amendment: true, .. } => format!("adopted, amends {entry}"),
        ProposalStatus::Annulled { entry, .. } => format!("annulled with {entry}"),
        ProposalStatus::Rejected { reason, .. } => crate::list::ballot::outcome::in_words(reason),
        ProposalStatus::BallotWithdrawn { .. } => "ballot withdrawn".to_owned(),
        ProposalStatus::NotAdopted => "not adopted".to_owned(),
        ProposalStatus::Withdrawn => "withdrawn".to_owned(),
        ProposalStatus::Recalled => "recalled".to_owned(),
        ProposalStatus::Unknown => "unknown".to_owned(),
    };
    if state == RecordState::Received { format!("received, {text}") } else { text }
}

/// A record's title. A reply is called so, although its document has the stance `support`.
pub(super) fn title_of(record: &Record) -> String {
    match record.about.filter(|_| record.is_reply()) {
        Some(proposal) => format!("reply on {proposal}"),
        None => title(&record.title),
    }
}

/// A record's title in words.
pub(crate) fn title(title: &Coded<Title>) -> String {
    title.code.as_ref().map_or_else(|| title.english.clone(), ToString::to_string)
}

/// Says why a party would see nothing of a record, and what to do. `None` if it would see something.
pub(super) fn hidden_warning(reached: &ReleasePreview) -> Option<String> {
    let ReleasePreview { party, record, sees, obstacle } = reached;
    let why = obstacle.as_ref().map(|obstacle| format!(": {}", clean(&obstacle.english))).unwrap_or_default();
    let next = if reached.is_held_back() {
        format!("ask {party} to upgrade its node")
    } else {
        format!("comity policy explain {record} --party {party}")
    };
    (*sees == AccessLevel::Nothing).then(|| format!("{party} would see nothing of {record}{why}\nnext:  {next}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_says_whether_a_policy_or_an_old_node_is_the_obstacle() {
        use comity_core::records::document::DocumentVersion;
        use comity_core::sharing::obstacle::Obstacle;
        let (party, record) = ("DE".parse().unwrap(), "FR-O-8K3M9QXT2V4N6R7W".parse().unwrap());
        let warning = |obstacle: Obstacle| {
            let obstacle = Some(Coded { english: obstacle.to_string(), code: Some(obstacle) });
            hidden_warning(&ReleasePreview { party, record, sees: AccessLevel::Nothing, obstacle }).unwrap()
        };
        let too_old =
            Obstacle::DocumentVersion { party, needed: DocumentVersion::CURRENT, supported: DocumentVersion::FIRST };
        assert!(warning(too_old).ends_with("next:  ask DE to upgrade its node"));
        assert!(warning(Obstacle::NoPolicy { party }).ends_with("policy explain FR-O-8K3M9QXT2V4N6R7W --party DE"));
        assert_eq!(hidden_warning(&ReleasePreview { party, record, sees: AccessLevel::Read, obstacle: None }), None);
    }

    #[test]
    fn a_status_names_the_entry_or_the_reason() {
        let (ballot, entry) = ("ab".repeat(32).parse().unwrap(), "CW-2026-0001".parse().unwrap());
        let adopted = ProposalStatus::Adopted { ballot, entry, is_amendment: false };
        assert_eq!(status_text(RecordState::Tabled, &adopted), "adopted as CW-2026-0001");
        let reason = Coded { code: None, english: "rejected: DE objected".to_owned() };
        let rejected = ProposalStatus::Rejected { ballot, reason };
        assert_eq!(status_text(RecordState::Received, &rejected), "received, rejected: DE objected");
        assert_eq!(status_text(RecordState::Received, &ProposalStatus::Received), "received");
    }
}
