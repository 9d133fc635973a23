//! Dossiers for prosecutors.

mod approved;
mod download;
mod request;

use comity_core::messages::rpc::Rpc;

use crate::layout::page::Page;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/dossiers",
        call: Rpc::named("DossierService/ListDossiers"),
        in_navigation: Some(|language| approved::Words::of(language).title),
        show: |visit| Box::pin(approved::list(visit)),
        send: None,
    },
    Page {
        path: "/dossiers/{id}",
        call: Rpc::named("DossierService/ExportDossier"),
        in_navigation: None,
        show: |visit| Box::pin(download::show(visit)),
        send: Some(|visit| Box::pin(download::send(visit))),
    },
    Page {
        path: "/list/{id}/dossier",
        call: Rpc::named("DossierService/RequestDossier"),
        in_navigation: None,
        show: |visit| Box::pin(request::show(visit)),
        send: Some(|visit| Box::pin(request::send(visit))),
    },
];
