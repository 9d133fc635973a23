//! References to evidence: registering, listing, editing, attaching and sharing them.

mod attach;
mod check;
mod conditions;
mod edit;
mod form;
mod new;
mod register;
mod show;
mod targets;

use comity_core::messages::rpc::Rpc;
use comity_core::records::document::Evidence;

use super::editor::step::Draft as _;
use crate::layout::page::Page;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/evidence",
        call: Rpc::named("RecordService/ListRecords"),
        in_navigation: Some(Evidence::list_title),
        show: |visit| Box::pin(register::show(visit)),
        send: None,
    },
    Page {
        path: "/evidence/new",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(new::show(visit)),
        send: Some(|visit| Box::pin(new::send(visit))),
    },
    Page {
        path: "/proposals/{id}/evidence",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(new::show(visit)),
        send: Some(|visit| Box::pin(new::send(visit))),
    },
    Page {
        path: "/evidence/{id}",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(show::send(visit))),
    },
    Page {
        path: "/evidence/{id}/check",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |visit| Box::pin(check::show(visit)),
        send: Some(|visit| Box::pin(check::send(visit))),
    },
    Page {
        path: "/evidence/{id}/edit",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(edit::show(visit)),
        send: Some(|visit| Box::pin(edit::send(visit))),
    },
    Page {
        path: "/evidence/{id}/attach",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |visit| Box::pin(attach::show(visit)),
        send: Some(|visit| Box::pin(attach::send(visit))),
    },
    Page {
        path: "/evidence/{id}/conditions",
        call: Rpc::named("RecordService/ChangeConditions"),
        in_navigation: None,
        show: |visit| Box::pin(conditions::show(visit)),
        send: Some(|visit| Box::pin(conditions::send(visit))),
    },
];
