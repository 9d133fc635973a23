//! Answers a request for a page: its function makes the content, and `frame.rs` adds what is around it. A form is carried out once. If it
//! cannot be carried out, the form is shown again with everything that was typed.

use std::collections::HashMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};

use axum::http::header;
use axum::response::{IntoResponse as _, Redirect, Response};
use comity_client::Node;
use comity_client::answer::DisplayNames;

use crate::language::Language;
use crate::layout::frame::Frame;
use crate::layout::page::{File, Page, PageContent};
use crate::layout::search_texts;
use crate::messages::problem::Problem;
use crate::server::cookies::with_language;
use crate::server::fields::{Fields, address};
use crate::server::guard::CheckedRequest;
use crate::server::person::Person;
use crate::server::refused_page;
use crate::server::request_context::{REQUEST_ID, RequestContext};
use crate::server::sign_in::Session;
use crate::server::state::ConsoleState;

/// The field with which a form is sent only to be shown again in another language.
const SWITCH_LANGUAGE: &str = "switch_language";

/// Answers one request for a page, with or without a form.
pub(crate) async fn answer(
    page: &'static Page,
    shared: Arc<ConsoleState>,
    asked: CheckedRequest,
    ids: HashMap<String, String>,
) -> Response {
    if let Some(form) = asked.form.as_ref().filter(|form| form.raw(search_texts::FIELD).is_some())
        && let Some(session) = &asked.session
    {
        let query = shared.search_texts.query_of(&session.id, form, &shared.secrets.fresh());
        return Redirect::to(&address(&asked.path, query.iter())).into_response();
    }
    if let Some(session) = &asked.session
        && let Some(query) = shared.search_texts.without_forgotten(&session.id, &asked.query)
    {
        return Redirect::to(&address(&asked.path, query.iter())).into_response();
    }
    let Some(typed) = asked.form.as_ref().filter(|form| form.raw(SWITCH_LANGUAGE).is_some()) else {
        let is_sent = asked.form.is_some();
        return Box::pin(send_and_show(page, shared, asked, ids, is_sent)).await;
    };
    // INVARIANT: a switch of the language carries nothing out, and what was typed goes into no address or cookie.
    let language = Language::of_code(typed.get(SWITCH_LANGUAGE)).unwrap_or(asked.language);
    let kept = typed.iter().filter(|(name, _)| *name != SWITCH_LANGUAGE);
    let form = Some(Fields::of(kept.map(|(name, value)| (name.to_owned(), value.to_owned()))));
    let asked = CheckedRequest { language, form, ..asked };
    with_language(Box::pin(send_and_show(page, Arc::clone(&shared), asked, ids, false)).await, &shared, language)
}

async fn send_and_show(
    page: &'static Page,
    shared: Arc<ConsoleState>,
    asked: CheckedRequest,
    ids: HashMap<String, String>,
    is_sent: bool,
) -> Response {
    let Some((session, person)) = who(&shared, &asked) else { return Redirect::to("/people").into_response() };
    let mut frame = Frame::of(&shared, &asked, Some(&person));
    let node = match connection(&shared, &asked, &person).await {
        Ok(node) => node,
        Err(problem) => return frame.problem(&problem, asked.form.as_ref()),
    };
    let mut context = context(shared, asked, session, person, node, ids);
    // The page is of use without them, too.
    context.display_names = Box::pin(DisplayNames::get(context.node())).await.unwrap_or_default();
    frame.name_person(&context);
    if is_sent {
        let sent = match page.send {
            // After a new sign-in, the person sees the text again before it is sent.
            Some(_) if !context.is_own_form() => Err(Problem::OldForm),
            Some(send) => send(&context).await,
            None => Err(Problem::Missing),
        };
        match sent {
            Ok(done) => {
                if !done.message.is_empty() {
                    context.shared.sign_in.set_result(&context.session.id, done.message, done.marking);
                }
                return match done.page.map(|page| *page) {
                    Some(PageContent { file: Some(file), .. }) => download_response(file),
                    Some(shown) => Box::pin(frame.page(shown, &context)).await,
                    None => Redirect::to(&done.to).into_response(),
                };
            }
            Err(problem) => {
                refused_page::record(&context, page.path, &problem).await;
                context.problem = Some(problem);
            }
        }
    }
    show(page, context, frame).await
}

/// The session and the person. `None` if no person of the demonstration was chosen yet.
fn who(shared: &ConsoleState, asked: &CheckedRequest) -> Option<(Session, Person)> {
    let session = asked.session.clone()?;
    let person = match &asked.admitted {
        Some(admitted) => admitted.person.clone(),
        None => shared.person(session.person.as_deref()?)?.clone(),
    };
    Some((session, person))
}

async fn connection(shared: &ConsoleState, asked: &CheckedRequest, person: &Person) -> Result<Arc<Node>, Problem> {
    let node = match &asked.admitted {
        Some(admitted) => Arc::clone(&admitted.node),
        None => shared.connections.of(person).await?,
    };
    shared.branding.remember(&node);
    Ok(node)
}

fn context(
    shared: Arc<ConsoleState>,
    asked: CheckedRequest,
    session: Session,
    person: Person,
    node: Arc<Node>,
    ids: HashMap<String, String>,
) -> RequestContext {
    let CheckedRequest { language, path, query, form, .. } = asked;
    let node = match &form {
        Some(form) => Arc::new(node.with_request_id(form.get(REQUEST_ID))),
        None => node,
    };
    RequestContext {
        query_with_texts: shared.search_texts.with_texts(&session.id, &query),
        language,
        person,
        shared,
        session,
        node,
        path,
        ids,
        query,
        typed: form.unwrap_or_default(),
        display_names: DisplayNames::default(),
        problem: None,
        labels: Mutex::default(),
        has_form: AtomicBool::default(),
    }
}

async fn show(page: &'static Page, context: RequestContext, frame: Frame) -> Response {
    let shown = match (page.show)(&context).await {
        // Without a call to the node, other roles are refused here, as the node would.
        Ok(_) | Err(Problem::Missing) if !page.call.roles.contains(&context.person.role) => Err(Problem::OtherRole),
        // The id in the address has the wrong form.
        Err(problem) if matches!(problem.fields(context.language).as_slice(), [("id", _)]) => Err(Problem::Missing),
        shown => shown,
    };
    if let Err(Problem::Call(comity_client::CallError::Unreachable(_))) = &shown {
        context.shared.connections.forget(&context.person).await;
    }
    match shown {
        Ok(PageContent { file: Some(file), .. }) => download_response(file),
        Ok(shown) => frame.page(shown, &context).await,
        Err(problem) => {
            // The refusal of a form was recorded already.
            if !matches!(context.problem, Some(Problem::OtherRole | Problem::Missing | Problem::OldForm)) {
                refused_page::record(&context, page.path, &problem).await;
            }
            let typed = Some(&context.typed).filter(|typed| !typed.is_empty());
            // That the form may have taken effect matters more than why its page cannot be shown again.
            let of_form = context.problem.as_ref().filter(|sent| typed.is_none() || sent.may_have_taken_effect());
            frame.problem(of_form.unwrap_or(&problem), typed)
        }
    }
}

/// A file that the browser saves instead of opening it as a page.
fn download_response(file: File) -> Response {
    let place = format!("attachment; filename=\"{}\"", file.name);
    ([(header::CONTENT_TYPE, file.media_type.to_owned()), (header::CONTENT_DISPOSITION, place)], file.bytes)
        .into_response()
}

/// The answer for an unknown address.
pub(crate) fn missing(shared: &Arc<ConsoleState>, asked: &CheckedRequest) -> Response {
    let person = who(shared, asked).map(|(_, person)| person);
    Frame::of(shared, asked, person.as_ref()).problem(&Problem::Missing, None)
}
