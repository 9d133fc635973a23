//! Gaps: where the official lists and the agreed list differ, and the forms that close them.

mod actions;
mod batch;
mod batch_form;
mod describe;
mod dismissed;
mod drafts;
pub(super) mod found;
mod list;
mod measures;
mod show;

use comity_core::messages::rpc::Rpc;

use self::batch::Batch;
use crate::layout::page::Page;
use crate::pages::list_work::{GAPS_PATH, Sections};

pub(super) const PAGES: &[Page] = &[
    Page {
        path: GAPS_PATH,
        call: Rpc::named("GapService/ListGaps"),
        in_navigation: Some(|language| Sections::of(language).gaps),
        show: |visit| Box::pin(list::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/gaps/{gap}",
        call: Rpc::named("GapService/DraftGaps"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(show::draft(visit))),
    },
    batch_form::page(Batch::Draft, Rpc::named("GapService/DraftGaps")),
    batch_form::page(Batch::Amend, Rpc::named("GapService/DraftGaps")),
    batch_form::page(Batch::Attach, Rpc::named("GapService/DraftGaps")),
    batch_form::page(Batch::Replace, Rpc::named("GapService/DraftGaps")),
    batch_form::page(Batch::End, Rpc::named("SetService/EndMeasures")),
    batch_form::page(Batch::Dismiss, Rpc::named("GapService/DismissGap")),
    Page {
        path: measures::PATH,
        call: Rpc::named("GapService/CompareMeasures"),
        in_navigation: None,
        show: |visit| Box::pin(measures::show(visit)),
        send: None,
    },
    Page {
        path: dismissed::PATH,
        call: Rpc::named("GapService/ListDismissedGaps"),
        in_navigation: None,
        show: |visit| Box::pin(dismissed::list(visit)),
        send: None,
    },
    Page {
        path: "/gaps/dismissed/{gap}",
        call: Rpc::named("GapService/DismissGap"),
        in_navigation: None,
        show: |visit| Box::pin(dismissed::show(visit)),
        send: Some(|visit| Box::pin(dismissed::reopen(visit))),
    },
];
