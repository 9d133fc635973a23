//! yente's routes. Nothing of a request is logged or kept.

use std::sync::Arc;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{Path, RawQuery, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse as _, Redirect, Response};
use axum::routing::{get, post};
use comity_screen::yente::{BODY_MAX_BYTES, Fetched, Refusal, Service};
use serde_json::{Value, json};
use tokio::sync::watch;

/// What is served at the moment.
pub(super) struct Served {
    pub(super) service: Arc<Service>,
    pub(super) warnings: Vec<String>,
}

type Current = State<watch::Receiver<Served>>;

pub(super) fn router(served: watch::Receiver<Served>) -> Router {
    let known = |status| {
        let detail = "the routes are POST /match/default, GET /entities/ID, GET /healthz and GET /readyz";
        move || async move { answer(status, &json!({"detail": detail})) }
    };
    Router::new()
        .route("/healthz", get(status))
        .route("/readyz", get(status))
        .route("/match/{dataset}", post(matches))
        .route("/entities/{id}", get(entity))
        .fallback(known(StatusCode::NOT_FOUND))
        .method_not_allowed_fallback(known(StatusCode::METHOD_NOT_ALLOWED))
        .with_state(served)
}

async fn status(State(served): Current) -> Response {
    let served = served.borrow();
    answer(StatusCode::OK, &served.service.status(&served.warnings))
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
        Refusal::NotChecked(causes) => {
            return answer(StatusCode::BAD_REQUEST, &json!({"detail": detail, "not_checked": causes}));
        }
        Refusal::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
        Refusal::Malformed(_) | Refusal::Score(_) | Refusal::Limit => StatusCode::UNPROCESSABLE_ENTITY,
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
