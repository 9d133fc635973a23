//! `comity list serve`: a published folder, for the browsers of this machine.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{Html, IntoResponse as _, Response};
use comity_offline::failure::Failure;
use serde::Serialize;
use tokio::net::TcpListener;
use tower_http::services::ServeDir;

use super::publish::stable_path;
use crate::connection::session::Session;

/// The site loads nothing from other hosts, has no inline scripts, and submits no forms.
const HEADERS: [(HeaderName, &str); 7] = [
    (
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; script-src 'self'; style-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    ),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::REFERRER_POLICY, "no-referrer"),
    (header::X_FRAME_OPTIONS, "DENY"),
    (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    // The folder can be replaced at any time, so browsers must check for a newer version.
    (header::CACHE_CONTROL, "no-cache"),
];

const NOT_FOUND: &str = r#"<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>No such page</title>
<link rel="stylesheet" href="/assets/site.css">
<main class="start">
<h1>No such page</h1>
<ul class="links">
<li><a href="/en/index.html">This list has no such page: search the list</a></li>
<li lang="fr"><a href="/fr/index.html">Cette page n’existe pas : rechercher dans la liste</a></li>
<li lang="ar" dir="rtl"><a href="/ar/index.html">هذه الصفحة غير موجودة: ابحث في القائمة</a></li>
</ul>
</main>
"#;

pub(super) async fn run(session: &mut Session<'_>, dir: &Path, listen: SocketAddr) -> Result<(), Failure> {
    let dir = &stable_path(dir);
    let publish = format!("comity list publish {}", dir.display());
    if !dir.join("pages.sha256").is_file() {
        let has_files = dir.join("index.json").is_file();
        let (what, next) = match has_files {
            true => ("it was published without pages", format!("{publish} --site")),
            false => ("it is not a published list", publish),
        };
        return Err(Failure::error(format!("{}: {what}", dir.display())).next(next));
    }
    let failed = |source: std::io::Error| {
        Failure::error(format!("{listen}: {source}"))
            .next(format!("comity list serve {} --listen 127.0.0.1:0", dir.display()))
    };
    let listener = TcpListener::bind(listen).await.map_err(failed)?;
    let view = ServedView { address: format!("http://{}/", listener.local_addr().map_err(failed)?) };
    session.output.show(&view, |_| format!("Open {} in a browser. Ctrl-C stops it.", view.address))?;
    session.output.flush()?;

    let files = Router::new().fallback_service(ServeDir::new(dir));
    let app = files.layer(middleware::from_fn_with_state(dir.to_owned(), guard_request));
    tokio::select! {
        served = axum::serve(listener, app).into_future() => served.map_err(failed),
        // No graceful shutdown: an interrupted download can be repeated.
        _ = tokio::signal::ctrl_c() => Ok(()),
    }
}

/// Adds the headers, and refuses symbolic links that lead out of the folder.
async fn guard_request(State(dir): State<PathBuf>, request: Request, next: Next) -> Response {
    let mut response = match is_within(&dir, request.uri().path()) {
        true => next.run(request).await,
        false => (StatusCode::NOT_FOUND, Html(NOT_FOUND)).into_response(),
    };
    // Without a charset, browsers assume a Western European one.
    let kind = response
        .headers()
        .get(header::CONTENT_TYPE)
        .and_then(|kind| kind.to_str().ok())
        .filter(|kind| is_text_without_charset(kind));
    if let Some(kind) = kind.and_then(|kind| HeaderValue::from_str(&format!("{kind}; charset=utf-8")).ok()) {
        response.headers_mut().insert(header::CONTENT_TYPE, kind);
    }
    for (name, value) in HEADERS {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}

fn is_text_without_charset(kind: &str) -> bool {
    kind.starts_with("text/") && !kind.contains("charset")
}

/// Whether a path stays inside the folder. No published name needs percent-decoding.
fn is_within(dir: &Path, path: &str) -> bool {
    let found = dir.join(path.trim_start_matches('/')).canonicalize();
    !path.contains('%') && found.is_ok_and(|found| dir.canonicalize().is_ok_and(|dir| found.starts_with(dir)))
}

/// The address at which the folder is served, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct ServedView {
    address: String,
}
