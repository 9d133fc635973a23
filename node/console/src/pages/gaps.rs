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
        show: |context| Box::pin(list::show(context)),
        send: None,
    },
    Page {
        path: "/proposals/gaps/{gap}",
        call: Rpc::named("GapService/DraftGaps"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: Some(|context| Box::pin(show::draft(context))),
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
        show: |context| Box::pin(measures::show(context)),
        send: None,
    },
    Page {
        path: dismissed::PATH,
        call: Rpc::named("GapService/ListDismissedGaps"),
        in_navigation: None,
        show: |context| Box::pin(dismissed::list(context)),
        send: None,
    },
    Page {
        path: "/gaps/dismissed/{gap}",
        call: Rpc::named("GapService/DismissGap"),
        in_navigation: None,
        show: |context| Box::pin(dismissed::show(context)),
        send: Some(|context| Box::pin(dismissed::reopen(context))),
    },
];
