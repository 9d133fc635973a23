//! yente's routes. Nothing of a request is logged or kept.

use std::net::IpAddr;
use std::sync::Arc;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{Path, RawQuery, Request, State};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, StatusCode, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse as _, Redirect, Response};
use axum::routing::{get, post};
use comity_screen::yente::{BODY_MAX_BYTES, EntityResponse, Refusal, Service};
use comity_screen::{ListFault, MaxAge};
use serde_json::{Value, json};
use tokio::sync::watch;

/// What is served at the moment.
#[derive(Clone)]
pub(super) struct ServedLists {
    pub(super) service: Arc<Service>,
    pub(super) max_ages: Arc<[MaxAge]>,
    pub(super) warnings: Vec<String>,
    /// What was printed when the proof of the agreed list was checked.
    pub(super) about_proof: Vec<String>,
    /// The lists whose changed files were not accepted.
    pub(super) outdated: Vec<String>,
}

impl ServedLists {
    /// What keeps the lists from clearing anybody at this moment.
    pub(super) fn faults(&self) -> Vec<ListFault> {
        let now = comity_system::now();
        self.service.screening().lists().iter().flat_map(|list| list.faults(&self.max_ages, now)).collect()
    }
}

type ServedListsState = State<watch::Receiver<ServedLists>>;

pub(super) fn router(served: watch::Receiver<ServedLists>, hosts: &[String]) -> Router {
    let known = |status| {
        let detail =
            "the routes are POST /match/default, and GET /entities/ID, /catalog, /algorithms, /healthz, /readyz";
        move || async move { answer(status, &json!({"detail": detail})) }
    };
    Router::new()
        .route("/healthz", get(async |State(served): ServedListsState| status(&served.borrow(), StatusCode::OK)))
        .route(
            "/readyz",
            get(async |State(served): ServedListsState| status(&served.borrow(), StatusCode::SERVICE_UNAVAILABLE)),
        )
        .route("/catalog", get(catalog))
        .route("/algorithms", get(async || answer(StatusCode::OK, &Service::algorithms())))
        .route("/match/{dataset}", post(matches))
        .route("/entities/{id}", get(entity))
        .fallback(known(StatusCode::NOT_FOUND))
        .method_not_allowed_fallback(known(StatusCode::METHOD_NOT_ALLOWED))
        .layer(from_fn_with_state(Arc::from(hosts), check_host))
        .with_state(served)
}

async fn check_host(State(hosts): State<Arc<[String]>>, request: Request, next: Next) -> Response {
    if allowed_host(request.headers(), &hosts).is_some() {
        return next.run(request).await;
    }
    answer(StatusCode::MISDIRECTED_REQUEST, &json!({"detail": "the service needs --allow-host for this host name"}))
}

/// The `Host` of a request, if it is among `hosts`, or without any, one of this machine's own names. A web page can
/// reach a loopback address under its own name (DNS rebinding), and that name is then the `Host`.
pub(super) fn allowed_host(headers: &HeaderMap, hosts: &[String]) -> Option<Authority> {
    let asked: Authority = headers.get(header::HOST)?.to_str().ok()?.parse().ok()?;
    let name = asked.host().trim_matches(['[', ']']);
    let is_allowed = match hosts {
        [] => name.eq_ignore_ascii_case("localhost") || name.parse::<IpAddr>().is_ok_and(|it| it.is_loopback()),
        _ => hosts.iter().any(|host| [asked.as_str(), asked.host()].iter().any(|it| it.eq_ignore_ascii_case(host))),
    };
    is_allowed.then_some(asked)
}

async fn catalog(State(served): ServedListsState) -> Response {
    let served = served.borrow();
    answer(StatusCode::OK, &served.service.catalog(&served.outdated))
}

/// `with_faults` is the status while the lists clear nobody.
fn status(served: &ServedLists, with_faults: StatusCode) -> Response {
    let faults = served.faults();
    let code = if faults.is_empty() { StatusCode::OK } else { with_faults };
    answer(code, &served.service.status(&served.warnings, &served.outdated, &faults))
}

async fn matches(
    State(served): ServedListsState,
    Path(dataset): Path<String>,
    RawQuery(query): RawQuery,
    body: Body,
) -> Response {
    let Ok(body) = to_bytes(body, BODY_MAX_BYTES).await else { return refusal_response(&Refusal::TooLarge) };
    let served = served.borrow().clone();
    let work = move || match served.service.matches(&dataset, &query.unwrap_or_default(), &body, &served.faults()) {
        Ok(matches) => answer(StatusCode::OK, &matches),
        Err(refusal) => refusal_response(&refusal),
    };
    tokio::task::spawn_blocking(work).await.unwrap_or_else(|_| StatusCode::INTERNAL_SERVER_ERROR.into_response())
}

async fn entity(State(served): ServedListsState, Path(id): Path<String>, RawQuery(query): RawQuery) -> Response {
    let query = query.unwrap_or_default();
    match served.borrow().service.entity(&id, &query) {
        Ok(EntityResponse::Entity(entity)) => answer(StatusCode::OK, &entity),
        Ok(EntityResponse::MergedInto(id)) => {
            Redirect::permanent(format!("/entities/{id}?{query}").trim_end_matches('?')).into_response()
        }
        Err(refusal) => refusal_response(&refusal),
    }
}

fn refusal_response(refusal: &Refusal) -> Response {
    let detail = refusal.to_string();
    let status = match refusal {
        Refusal::NotChecked { causes, responses } => {
            let body = json!({"detail": detail, "not_checked": causes, "responses": responses});
            return answer(StatusCode::BAD_REQUEST, &body);
        }
        Refusal::NotReady { queries, responses, .. } => {
            let not_checked: Value = queries.iter().map(|key| (key, "lists_not_ready")).collect();
            let body = json!({"detail": detail, "not_checked": not_checked, "responses": responses});
            return answer(StatusCode::SERVICE_UNAVAILABLE, &body);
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
