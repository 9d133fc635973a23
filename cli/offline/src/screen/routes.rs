//! yente's routes. Nothing of a request is logged or kept.

use std::sync::Arc;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{Path, RawQuery, Request, State};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, StatusCode, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse as _, Redirect, Response};
use axum::routing::{get, post};
use comity_screen::yente::{BODY_MAX_BYTES, Fetched, Refusal, Service};
use serde_json::{Value, json};
use tokio::sync::watch;

/// What is served at the moment.
#[derive(Clone)]
pub(super) struct Served {
    pub(super) service: Arc<Service>,
    pub(super) warnings: Vec<String>,
    /// The lists whose changed files were not accepted.
    pub(super) outdated: Vec<String>,
}

type Current = State<watch::Receiver<Served>>;

/// With `hosts`, it answers only requests for one of these.
pub(super) fn router(served: watch::Receiver<Served>, hosts: &[String]) -> Router {
    let known = |status| {
        let detail =
            "the routes are POST /match/default, and GET /entities/ID, /catalog, /algorithms, /healthz, /readyz";
        move || async move { answer(status, &json!({"detail": detail})) }
    };
    Router::new()
        .route("/healthz", get(status))
        .route("/readyz", get(status))
        .route("/catalog", get(catalog))
        .route("/algorithms", get(async || answer(StatusCode::OK, &Service::algorithms())))
        .route("/match/{dataset}", post(matches))
        .route("/entities/{id}", get(entity))
        .fallback(known(StatusCode::NOT_FOUND))
        .method_not_allowed_fallback(known(StatusCode::METHOD_NOT_ALLOWED))
        .layer(from_fn_with_state(Arc::from(hosts), check_host))
        .with_state(served)
}

/// A web page can reach a loopback address under its own name (DNS rebinding). That name is then the `Host`.
async fn check_host(State(hosts): State<Arc<[String]>>, request: Request, next: Next) -> Response {
    if hosts.is_empty() || host(request.headers()).is_some_and(|asked| is_among(&asked, &hosts)) {
        return next.run(request).await;
    }
    answer(StatusCode::MISDIRECTED_REQUEST, &json!({"detail": "the header Host is none of those in --allow-host"}))
}

pub(super) fn host(headers: &HeaderMap) -> Option<Authority> {
    headers.get(header::HOST)?.to_str().ok()?.parse().ok()
}

pub(super) fn is_among(asked: &Authority, hosts: &[String]) -> bool {
    hosts.iter().any(|host| [asked.as_str(), asked.host()].iter().any(|it| it.eq_ignore_ascii_case(host)))
}

async fn catalog(State(served): Current) -> Response {
    let served = served.borrow();
    answer(StatusCode::OK, &served.service.catalog(&served.outdated))
}

async fn status(State(served): Current) -> Response {
    let served = served.borrow();
    answer(StatusCode::OK, &served.service.status(&served.warnings, &served.outdated))
}

async fn matches(
    State(served): Current,
    Path(dataset): Path<String>,
    RawQuery(query): RawQuery,
    body: Body,
) -> Response {
    let Ok(body) = to_bytes(body, BODY_MAX_BYTES).await else { return refused(&Refusal::TooLarge) };
    let service = Arc::clone(&served.borrow().service);
    let work = move || match service.matches(&dataset, &query.unwrap_or_default(), &body) {
        Ok(matches) => answer(StatusCode::OK, &matches),
        Err(refusal) => refused(&refusal),
    };
    tokio::task::spawn_blocking(work).await.unwrap_or_else(|_| StatusCode::INTERNAL_SERVER_ERROR.into_response())
}

async fn entity(State(served): Current, Path(id): Path<String>, RawQuery(query): RawQuery) -> Response {
    let query = query.unwrap_or_default();
    match served.borrow().service.entity(&id, &query) {
        Ok(Fetched::Entity(entity)) => answer(StatusCode::OK, &entity),
        Ok(Fetched::MergedInto(id)) => {
            Redirect::permanent(format!("/entities/{id}?{query}").trim_end_matches('?')).into_response()
        }
        Err(refusal) => refused(&refusal),
    }
}

fn refused(refusal: &Refusal) -> Response {
    let detail = refusal.to_string();
    let status = match refusal {
        Refusal::NotChecked { causes, responses } => {
            let body = json!({"detail": detail, "not_checked": causes, "responses": responses});
            return answer(StatusCode::BAD_REQUEST, &body);
        }
        Refusal::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
        Refusal::Malformed(_) | Refusal::Score(_) | Refusal::Limit | Refusal::ChangedSince => {
            StatusCode::UNPROCESSABLE_ENTITY
        }
        Refusal::NoDataset { .. } | Refusal::NoEntity => StatusCode::NOT_FOUND,
        Refusal::QueryCount(_) | Refusal::NoList | Refusal::Schema(_) | Refusal::NameCount(_) => {
            StatusCode::BAD_REQUEST
        }
    };
    answer(status, &json!({"detail": detail}))
}

fn answer(status: StatusCode, body: &Value) -> Response {
    let headers = [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-store")];
    (status, headers, body.to_string()).into_response()
}
