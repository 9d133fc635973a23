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
        show: |context| Box::pin(approved::list(context)),
        send: None,
    },
    Page {
        path: "/dossiers/{id}",
        call: Rpc::named("DossierService/ExportDossier"),
        in_navigation: None,
        show: |context| Box::pin(download::show(context)),
        send: Some(|context| Box::pin(download::send(context))),
    },
    Page {
        path: "/list/{id}/dossier",
        call: Rpc::named("DossierService/RequestDossier"),
        in_navigation: None,
        show: |context| Box::pin(request::show(context)),
        send: Some(|context| Box::pin(request::send(context))),
    },
];
