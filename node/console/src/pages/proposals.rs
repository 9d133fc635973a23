//! Proposals: writing, showing, sharing, and tabling them.

pub(super) mod conversation;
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
        show: |visit| Box::pin(list::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/new",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(edit::show_new(visit)),
        send: Some(|visit| Box::pin(edit::create(visit))),
    },
    Page {
        path: "/proposals/official",
        call: Rpc::named("MatchService/ListSubjects"),
        in_navigation: None,
        show: |visit| Box::pin(official::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/edit",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(edit::show(visit)),
        send: Some(|visit| Box::pin(edit::replace(visit))),
    },
    Page {
        path: "/proposals/{id}/preview",
        call: Rpc::named("RecordService/PreviewShare"),
        in_navigation: None,
        show: |visit| Box::pin(preview::show(visit)),
        send: None,
    },
    Page {
        path: "/proposals/{id}/say",
        call: Rpc::named("RecordService/GiveOpinion"),
        in_navigation: None,
        show: |visit| Box::pin(conversation::show(visit)),
        send: Some(|visit| Box::pin(conversation::send(visit))),
    },
    Page {
        path: "/proposals/{id}/share",
        call: Rpc::named("RecordService/ShareRecords"),
        in_navigation: None,
        show: |visit| Box::pin(share::show(visit)),
        send: Some(|visit| Box::pin(share::send(visit))),
    },
    Page {
        path: "/proposals/{id}/lay",
        call: Rpc::named("RecordService/TableProposal"),
        in_navigation: None,
        show: |visit| Box::pin(table::show(visit)),
        send: Some(|visit| Box::pin(table::send(visit))),
    },
];
