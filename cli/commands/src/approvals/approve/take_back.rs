//! The records that an approval takes back from one party.

use comity_client::Node;
use comity_client::answer::{Approval, Titles};
use comity_core::approvals::action::TakeBack;
use comity_core::counted;
use comity_offline::failure::Failure;
use comity_offline::page::Page;

use crate::connection::refusal::CallContext;
use crate::records::view::title;

/// An action with the titles of its first records.
pub(super) struct TitledTakeBack {
    take_back: TakeBack,
    titles: Titles,
}

impl TitledTakeBack {
    /// `None` for any other action.
    pub(super) async fn of(node: &Node, approval: &Approval) -> Result<Option<Self>, Failure> {
        let Some(take_back) = approval.take_back().cloned() else { return Ok(None) };
        let titles = Titles::get(node, take_back.records.iter().copied().take(TakeBack::CHOSEN_MAX)).await;
        let titles = titles.map_err(|error| CallContext::about("titles", "comity node status").refused(error))?;
        Ok(Some(Self { take_back, titles }))
    }

    pub(super) fn show(&self, page: &mut Page) {
        let TakeBack { party, records, is_all } = &self.take_back;
        page.heading(&format!("{} to take back from {party}", counted(records.len(), "record")));
        if *is_all {
            page.prose("Records that you or your colleague are not cleared for are not listed, and stay with it.");
        }
        let named = records.iter().filter_map(|id| Some((id, self.titles.of(*id)?)));
        page.fields("titles", named.map(|(id, found)| format!("{id}  {}  {}", found.banner, title(&found.title))));
    }
}
