//! All addresses of the console: the table of pages, signing in and out, and the language.

use std::collections::HashMap;
use std::sync::Arc;

use axum::extract::{Extension, Path, State};
use axum::http::header;
use axum::response::{IntoResponse as _, Redirect, Response};
use axum::routing::{any, get, post};
use axum::{Router, http::StatusCode};
use comity_core::Role;

use crate::language::Language;
use crate::layout::branding;
use crate::layout::frame::{Frame, SIGN_OUT, TOUR};
use crate::messages::problem::Problem;
use crate::server::answer::{answer, missing};
use crate::server::cookies::{COOKIE, with_cookie, with_language};
use crate::server::fields::is_own;
use crate::server::guard::{CheckedRequest, ROLE};
use crate::server::notices::Notice;
use crate::server::request_context::{REQUEST_ID, TOKEN};
use crate::server::secrets::FormOf;
use crate::server::state::ConsoleState;
use crate::tour::people;
use crate::tour::tour_stops::Tour;
use crate::{pages, tour};

/// The routes of a console on loopback, where a link signs people in.
pub(crate) fn with_sign_in() -> Router<Arc<ConsoleState>> {
    all()
        .route("/enter", get(enter))
        .route("/sign-in", post(invite))
        .route(SIGN_OUT, post(leave))
        .route("/people", get(people::show).post(people::choose))
        .route(TOUR, get(tour::show).post(tour::go_on))
        .route(Tour::BANK, get(tour::bank))
}

/// The routes of a node's console, where a certificate or a card signs people in.
pub(crate) fn on_node() -> Router<Arc<ConsoleState>> {
    all().route("/role", get(choose_role))
}

pub(crate) fn all() -> Router<Arc<ConsoleState>> {
    let mut router = Router::new()
        .route("/console.css", get(|| async { branding::style() }))
        .route("/emblem", get(emblem))
        .route("/evidence.js", get(script))
        .route("/language", get(choose_language))
        .fallback(nowhere);
    for page in pages::all() {
        let answered =
            |State(shared): State<Arc<ConsoleState>>,
             Extension(asked): Extension<CheckedRequest>,
             Path(ids): Path<HashMap<String, String>>| { Box::pin(answer(page, shared, asked, ids)) };
        router = router.route(page.path, any(answered));
    }
    router
}

async fn nowhere(State(shared): State<Arc<ConsoleState>>, Extension(asked): Extension<CheckedRequest>) -> Response {
    missing(&shared, &asked)
}

async fn emblem(State(shared): State<Arc<ConsoleState>>) -> Response {
    shared.branding.emblem()
}

async fn script() -> impl axum::response::IntoResponse {
    ([(header::CONTENT_TYPE, "text/javascript; charset=utf-8")], include_str!("../../assets/evidence.js"))
}

pub(crate) async fn write_link(shared: Arc<ConsoleState>) -> std::io::Result<()> {
    tokio::task::spawn_blocking(move || shared.invite()).await?
}

/// Signs a browser in. The answer is a page with a link instead of a redirect: browsers do not send a `SameSite=Strict` cookie with a
/// redirect that began in a file.
async fn enter(State(shared): State<Arc<ConsoleState>>, Extension(asked): Extension<CheckedRequest>) -> Response {
    let Some(session) = shared.enter(asked.query.get("key")) else {
        // The person went back in the browser and is signed in already.
        return match asked.session {
            Some(_) => Notice::Entered.answer(asked.language),
            None => Notice::OldLink { is_demonstration: shared.is_demonstration() }.answer(asked.language),
        };
    };
    with_cookie(Notice::Entered.answer(asked.language), &format!("{}={session}; {COOKIE}", shared.cookie_name()))
}

/// Opens a new link in the person's own browser. Another browser that asks for it sees nothing of the link.
async fn invite(State(shared): State<Arc<ConsoleState>>, Extension(asked): Extension<CheckedRequest>) -> Response {
    match write_link(shared).await {
        Ok(()) => Notice::Invited.answer(asked.language),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

async fn leave(State(shared): State<Arc<ConsoleState>>, Extension(asked): Extension<CheckedRequest>) -> Response {
    if let (Some(session), Some(form)) = (&asked.session, &asked.form) {
        let sent = FormOf { session: &session.id, person: "", action: SIGN_OUT, request_id: form.get(REQUEST_ID) };
        if !shared.secrets.is_token(&sent, form.get(TOKEN)) {
            let person = session.person.as_deref().and_then(|person| shared.person(person));
            return Frame::of(&shared, &asked, person).problem(&Problem::OldForm, None);
        }
        shared.sign_in.leave(&session.id);
    }
    let is_demonstration = shared.is_demonstration();
    let mut answer = Notice::SignedOut { is_demonstration, path: String::new(), form: None }.answer(asked.language);
    *answer.status_mut() = StatusCode::OK;
    with_cookie(answer, &format!("{}=; Max-Age=0; {COOKIE}", shared.cookie_name()))
}

/// `/role?role=approver&from=/approvals`. The choice lasts until the browser is closed.
async fn choose_role(Extension(asked): Extension<CheckedRequest>) -> Response {
    let role = asked.query.get("role").parse().map_or("", Role::as_str);
    with_cookie(back(&asked), &format!("{ROLE}={role}; {COOKIE}; Secure"))
}

/// Leads to the page on which something was chosen.
fn back(asked: &CheckedRequest) -> Response {
    Redirect::to(Some(asked.query.get("from")).filter(|from| is_own(from)).unwrap_or("/")).into_response()
}

/// `/language?code=fr&from=/approvals`
async fn choose_language(
    State(shared): State<Arc<ConsoleState>>,
    Extension(asked): Extension<CheckedRequest>,
) -> Response {
    let language = Language::of_code(asked.query.get("code")).unwrap_or(asked.language);
    with_language(back(&asked), &shared, language)
}
