//! Proposals: writing, showing, sharing, and tabling them.

pub(super) mod conversation;
mod covering_note;
mod delivery;
mod edit;
mod form;
mod list;
pub(super) mod official;
mod preview;
pub(super) mod record;
pub(super) mod share;
mod shared_evidence;
pub(super) mod show;
mod status;
mod table;
mod would_see;

use comity_core::messages::rpc::Rpc;

use crate::layout::page::Page;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/proposals",
        call: Rpc::named("RecordService/ListRecords"),
        in_navigation: Some(list::title),
        show: |context| Box::pin(list::show(context)),
        send: None,
    },
    Page {
        path: "/proposals/new",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |context| Box::pin(edit::show_new(context)),
        send: Some(|context| Box::pin(edit::create(context))),
    },
    Page {
        path: "/proposals/official",
        call: Rpc::named("MatchService/ListSubjects"),
        in_navigation: None,
        show: |context| Box::pin(official::show(context)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/edit",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |context| Box::pin(edit::show(context)),
        send: Some(|context| Box::pin(edit::replace(context))),
    },
    Page {
        path: "/proposals/{id}/preview",
        call: Rpc::named("RecordService/PreviewShare"),
        in_navigation: None,
        show: |context| Box::pin(preview::show(context)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/say",
        call: Rpc::named("RecordService/GiveOpinion"),
        in_navigation: None,
        show: |context| Box::pin(conversation::show(context)),
        send: Some(|context| Box::pin(conversation::send(context))),
    },
    Page {
        path: "/proposals/{id}/share",
        call: Rpc::named("RecordService/ShareRecords"),
        in_navigation: None,
        show: |context| Box::pin(share::show(context)),
        send: Some(|context| Box::pin(share::send(context))),
    },
    Page {
        path: "/proposals/{id}/lay",
        call: Rpc::named("RecordService/TableProposal"),
        in_navigation: None,
        show: |context| Box::pin(table::show(context)),
        send: Some(|context| Box::pin(table::send(context))),
    },
];
