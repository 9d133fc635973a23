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
        show: |context| Box::pin(register::show(context)),
        send: None,
    },
    Page {
        path: "/evidence/new",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |context| Box::pin(new::show(context)),
        send: Some(|context| Box::pin(new::send(context))),
    },
    Page {
        path: "/proposals/{id}/evidence",
        call: Rpc::named("RecordService/CreateRecord"),
        in_navigation: None,
        show: |context| Box::pin(new::show(context)),
        send: Some(|context| Box::pin(new::send(context))),
    },
    Page {
        path: "/evidence/{id}",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: Some(|context| Box::pin(show::send(context))),
    },
    Page {
        path: "/evidence/{id}/check",
        call: Rpc::named("RecordService/GetRecord"),
        in_navigation: None,
        show: |context| Box::pin(check::show(context)),
        send: Some(|context| Box::pin(check::send(context))),
    },
    Page {
        path: "/evidence/{id}/edit",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |context| Box::pin(edit::show(context)),
        send: Some(|context| Box::pin(edit::send(context))),
    },
    Page {
        path: "/evidence/{id}/attach",
        call: Rpc::named("RecordService/UpdateRecord"),
        in_navigation: None,
        show: |context| Box::pin(attach::show(context)),
        send: Some(|context| Box::pin(attach::send(context))),
    },
    Page {
        path: "/evidence/{id}/conditions",
        call: Rpc::named("RecordService/ChangeConditions"),
        in_navigation: None,
        show: |context| Box::pin(conditions::show(context)),
        send: Some(|context| Box::pin(conditions::send(context))),
    },
];
