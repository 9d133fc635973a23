//! Checks every request before a page is made: it must come from the pages of this console and from a signed-in browser. It also adds the
//! security headers to every answer.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::header::{self, HeaderMap, HeaderName, HeaderValue};
use axum::http::{Method, StatusCode};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse as _, Response};
use comity_core::Role;
use futures::TryStreamExt as _;

use crate::language::Language;
use crate::server::admission::{Admission, AdmittedPerson, NotAdmitted};
use crate::server::fields::{Fields, is_own};
use crate::server::moment::Moment;
use crate::server::notices::Notice;
use crate::server::sign_in::Session;
use crate::server::state::ConsoleState;

/// The largest accepted form. A proposal with its text has 512 KiB, and encoding makes it larger.
const FORM_MAX_BYTES: usize = 4 * 1024 * 1024;
/// How much of a form that is too long is read before the connection is closed.
const DISCARDED_MAX_BYTES: usize = 1024 * 1024 * 1024;
/// How long a form may take to arrive.
const FORM_TIMEOUT: Duration = Duration::from_secs(120);
/// The name of the cookie for the language.
pub(crate) const LANGUAGE: &str = "comity-language";
/// The name of the cookie for the role that the holder of a card has chosen.
pub(crate) const ROLE: &str = "__Host-comity-role";

/// The addresses that work without signing in.
const OPEN: [&str; 6] = ["/enter", "/sign-in", "/language", "/role", "/console.css", "/emblem"];
/// The addresses that a node serves without a certificate, because its refusal needs them.
const OPEN_ON_NODE: [&str; 3] = ["/role", "/console.css", "/emblem"];

const HEADERS: [(HeaderName, &str); 8] = [
    (
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    ),
    (header::CACHE_CONTROL, "no-store"),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    // Other sites do not learn the address. With `no-referrer`, browsers would send our own forms with `Origin: null`.
    (header::REFERRER_POLICY, "same-origin"),
    (header::X_FRAME_OPTIONS, "DENY"),
    (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    (HeaderName::from_static("permissions-policy"), "camera=(), geolocation=(), microphone=()"),
];

/// A request that passed all checks.
#[derive(Debug, Clone)]
pub(crate) struct CheckedRequest {
    pub(crate) language: Language,
    pub(crate) session: Option<Session>,
    /// The address without the part after `?`.
    pub(crate) path: String,
    pub(crate) query: Fields,
    /// The fields of the form. `None` if no form was sent.
    pub(crate) form: Option<Fields>,
    /// On a node, the person behind the certificate.
    pub(crate) admitted: Option<AdmittedPerson>,
}

/// Adds the checks to all routes.
pub(crate) fn around(pages: Router<Arc<ConsoleState>>, shared: &Arc<ConsoleState>) -> Router {
    pages.layer(middleware::from_fn_with_state(Arc::clone(shared), guard)).with_state(Arc::clone(shared))
}

async fn guard(State(shared): State<Arc<ConsoleState>>, request: Request, next: Next) -> Response {
    let mut answer = match admit(&shared, request).await {
        Ok(request) => next.run(request).await,
        Err(notice) => notice,
    };
    for (name, value) in HEADERS {
        // The emblem has a stricter policy of its own.
        answer.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }
    answer
}

/// Returns the request with a [`CheckedRequest`], or the answer if it is refused.
async fn admit(shared: &ConsoleState, request: Request) -> Result<Request, Response> {
    let (mut parts, body) = request.into_parts();
    let headers = &parts.headers;
    let text = |name: HeaderName| headers.get(name).and_then(|value| value.to_str().ok());
    let cookie = |name: &str| cookie(headers, name);
    let language = cookie(LANGUAGE).and_then(Language::of_code);
    let language =
        language.or_else(|| Language::of_browser(text(header::ACCEPT_LANGUAGE)?)).unwrap_or(Language::English);
    let path = parts.uri.path().to_owned();

    // INVARIANT: requests for another host name, from another site or from another port of this machine are refused.
    let is_form = parts.method == Method::POST;
    let own_origin = text(header::HOST).and_then(|host| shared.origin_for(host));
    if !own_origin.is_some_and(|own| text(header::ORIGIN).map_or(!is_form, |origin| origin == own)) {
        return Err(Notice::Foreign.answer(language));
    }
    if matches!(text(HeaderName::from_static("sec-fetch-site")), Some("cross-site" | "same-site")) {
        let is_link = !is_form && text(HeaderName::from_static("sec-fetch-dest")) == Some("document");
        let to = parts.uri.path_and_query().map(|to| to.as_str()).filter(|to| is_own(to));
        match (shared.is_served_by_node(), to) {
            (false, _) if path == "/enter" => {}
            // Intranets and webmail link to a node. Opening a record is logged under the person's name, so they confirm it.
            (true, Some("/")) if is_link => {}
            (true, Some(to)) if is_link => return Err(Notice::FromElsewhere { to: to.to_owned() }.answer(language)),
            _ => return Err(Notice::Foreign.answer(language)),
        }
    }
    if !is_form && parts.method != Method::GET {
        return Err(StatusCode::METHOD_NOT_ALLOWED.into_response());
    }
    // INVARIANT: on a node only the handshake says who the person is. No cookie or header does.
    let (session, admitted) = if shared.is_served_by_node() {
        match parts.extensions.get::<Admission>().map_or(Err(NotAdmitted::NoCertificate), |it| it.0.clone()) {
            Ok(admitted) => {
                let session = shared.sign_in.of_certificate(&admitted.session_id, &admitted.person.id, Moment::now());
                (Some(session), Some(admitted))
            }
            Err(_) if !is_form && OPEN_ON_NODE.contains(&path.as_str()) => (None, None),
            Err(reason) => {
                let from = parts.uri.path_and_query().map(ToString::to_string).unwrap_or_default();
                return Err(Notice::NotAdmitted { reason, is_form, from }.answer(language));
            }
        }
    } else {
        (cookie(&shared.cookie_name()).and_then(|id| shared.sign_in.session(id, Moment::now())), None)
    };
    let form = if is_form { Some(read_form(&parts.headers, body, language).await?) } else { None };
    if session.is_none() && !OPEN.contains(&path.as_str()) {
        return Err(Notice::SignedOut { is_demonstration: shared.is_demonstration(), path, form }.answer(language));
    }
    let query = Fields::read(parts.uri.query().unwrap_or_default().as_bytes());
    parts.extensions.insert(CheckedRequest { language, session, path, query, form, admitted });
    Ok(Request::from_parts(parts, Body::empty()))
}

async fn read_form(headers: &HeaderMap, body: Body, language: Language) -> Result<Fields, Response> {
    let boundary = headers.get(header::CONTENT_TYPE).and_then(|kind| multer::parse_boundary(kind.to_str().ok()?).ok());
    match tokio::time::timeout(FORM_TIMEOUT, read_within_limit(body)).await {
        Ok(Ok(Some(form))) => match boundary {
            Some(boundary) => Fields::read_parts(form, boundary).await.map_err(|_| Notice::Incomplete.answer(language)),
            None => Ok(Fields::read(&form)),
        },
        Ok(Ok(None)) => Err(Notice::TooLong.answer(language)),
        Ok(Err(_)) | Err(_) => Err(Notice::Incomplete.answer(language)),
    }
}

/// `None` if the form is too long. It is then read to its end and not kept, because a browser shows no answer that
/// comes while it still sends.
async fn read_within_limit(body: Body) -> Result<Option<Vec<u8>>, axum::Error> {
    let mut chunks = body.into_data_stream();
    let mut form = Vec::new();
    let mut received_bytes = 0;
    while received_bytes <= DISCARDED_MAX_BYTES
        && let Some(chunk) = chunks.try_next().await?
    {
        received_bytes += chunk.len();
        if received_bytes <= FORM_MAX_BYTES {
            form.extend_from_slice(&chunk);
        }
    }
    Ok((received_bytes <= FORM_MAX_BYTES).then_some(form))
}

/// The role that the holder of a card has chosen. It is a wish, which the node compares with the pinned keys.
pub fn chosen_role(headers: &HeaderMap) -> Option<Role> {
    cookie(headers, ROLE)?.parse().ok()
}

/// The value of a cookie.
fn cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let lines = headers.get_all(header::COOKIE).iter().filter_map(|line| line.to_str().ok());
    let mut cookies = lines.flat_map(|line| line.split(';')).filter_map(|cookie| cookie.trim().split_once('='));
    cookies.find(|(known, _)| *known == name).map(|(_, value)| value)
}

#[cfg(test)]
#[path = "guard_tests.rs"]
mod tests;
