//! Keeps other sites from reading the page, framing it or posting to it.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::http::{HeaderName, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};

use crate::screen::routes::allowed_host;

/// The page has the rest of its security policy itself, so that a saved report keeps it.
const HEADERS: [(HeaderName, &str); 4] = [
    (header::CONTENT_SECURITY_POLICY, "frame-ancestors 'none'; base-uri 'none'"),
    (header::CACHE_CONTROL, "no-store"),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    // With `no-referrer`, browsers would send the page's own form with `Origin: null`.
    (header::REFERRER_POLICY, "same-origin"),
];

pub(super) async fn guard(State(hosts): State<Arc<[String]>>, request: Request, next: Next) -> Response {
    let headers = request.headers();
    let Some(host) = allowed_host(headers, &hosts) else {
        return (StatusCode::MISDIRECTED_REQUEST, "The page needs --allow-host for this host name.").into_response();
    };
    // Behind a proxy the scheme is unknown. `Sec-Fetch-Site` tells it apart.
    let origin = headers.get(header::ORIGIN).and_then(|origin| origin.to_str().ok()?.split_once("://"));
    let is_own = origin.is_some_and(|(_, from)| host == from)
        && headers.get("sec-fetch-site").is_none_or(|site| site == "same-origin");
    if !request.method().is_safe() && !is_own {
        return (StatusCode::FORBIDDEN, "Only the page's own form is accepted. Open the page again.").into_response();
    }
    (HEADERS, next.run(request).await).into_response()
}
