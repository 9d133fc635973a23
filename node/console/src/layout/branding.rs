//! What makes the console this coalition's own: its name, its emblem and the stylesheet.

use std::sync::{LazyLock, OnceLock};

use axum::http::header;
use axum::response::{IntoResponse as _, Response};
use comity_client::Node;
use comity_design::Emblem;

static STYLE: LazyLock<String> =
    LazyLock::new(|| [comity_design::STYLE, include_str!("../../assets/console.css")].concat());

/// The answer to `/console.css`.
pub(crate) fn style() -> Response {
    ([(header::CONTENT_TYPE, "text/css; charset=utf-8")], STYLE.as_str()).into_response()
}

#[derive(Debug, Default)]
pub(crate) struct Branding {
    emblem: Emblem,
    coalition: OnceLock<String>,
}

impl Branding {
    pub(crate) fn new(emblem: Emblem) -> Self {
        Self { emblem, coalition: OnceLock::new() }
    }

    /// The answer to `/emblem`.
    pub(crate) fn emblem(&self) -> Response {
        let headers =
            [(header::CONTENT_TYPE, self.emblem.media_type()), (header::CONTENT_SECURITY_POLICY, Emblem::POLICY)];
        (headers, self.emblem.bytes().to_vec()).into_response()
    }

    /// Keeps the name in the genesis, which never changes, for the pages that have no connection.
    pub(crate) fn remember(&self, node: &Node) {
        self.coalition.get_or_init(|| node.genesis().document().name.clone());
    }

    /// The name of the coalition, or that of the program before the first connection.
    pub(crate) fn coalition(&self) -> &str {
        self.coalition.get().map_or("comity", String::as_str)
    }
}
