//! Dossiers for prosecutors.

mod approved;
mod request;

use comity_core::rpc::Rpc;

use crate::page::Page;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/dossiers",
        call: Rpc::named("DossierService/ListDossiers"),
        in_navigation: Some(|language| approved::Words::of(language).title),
        show: |visit| Box::pin(approved::list(visit)),
        send: None,
    },
    Page {
        path: "/list/{id}/dossier",
        call: Rpc::named("DossierService/RequestDossier"),
        in_navigation: None,
        show: |visit| Box::pin(request::show(visit)),
        send: Some(|visit| Box::pin(request::send(visit))),
    },
];
