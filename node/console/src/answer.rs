//! Answers a request for a page: its function makes the content, and `frame.rs` adds what is around it. A form is carried out once. If it
//! cannot be carried out, the form is shown again with everything that was typed.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use axum::http::header;
use axum::response::{IntoResponse as _, Redirect, Response};
use comity_client::Node;
use comity_client::answer::DisplayNames;

use crate::frame::Frame;
use crate::guard::CheckedRequest;
use crate::page::{File, Page, PageContent};
use crate::person::Person;
use crate::problem::Problem;
use crate::refused_page;
use crate::shared::Shared;
use crate::sign_in::Session;
use crate::visit::{REQUEST_ID, Visit};

/// Answers one request for a page, with or without a form.
pub(crate) async fn answer(
    page: &'static Page,
    shared: Arc<Shared>,
    asked: CheckedRequest,
    ids: HashMap<String, String>,
) -> Response {
    let Some((session, person)) = who(&shared, &asked) else { return Redirect::to("/people").into_response() };
    let frame = Frame::of(&shared, &asked, Some(&person));
    let node = match connection(&shared, &asked, &person).await {
        Ok(node) => node,
        Err(problem) => return frame.problem(&problem, asked.form.as_ref()),
    };
    let is_sent = asked.form.is_some();
    let mut visit = visit(shared, asked, session, person, node, ids);
    // A released node has none.
    visit.display_names = Box::pin(DisplayNames::get(visit.node())).await.unwrap_or_default();
    if is_sent {
        let sent = match page.send {
            // After a new sign-in, the person sees the text again before it is sent.
            Some(_) if !visit.is_own_form() => Err(Problem::OldForm),
            Some(send) => send(&visit).await,
            None => Err(Problem::Missing),
        };
        match sent {
            Ok(done) => {
                if !done.message.is_empty() {
                    visit.shared.sign_in.set_result(&visit.session.id, done.message, done.marking);
                }
                return match done.page.map(|page| *page) {
                    Some(PageContent { file: Some(file), .. }) => saved(file),
                    Some(shown) => Box::pin(frame.page(shown, &visit)).await,
                    None => Redirect::to(&done.to).into_response(),
                };
            }
            Err(problem) => {
                refused_page::record(&visit, page.path, &problem).await;
                visit.problem = Some(problem);
            }
        }
    }
    show(page, visit, frame).await
}

/// The session and the person. `None` if no person of the demonstration was chosen yet.
fn who(shared: &Shared, asked: &CheckedRequest) -> Option<(Session, Person)> {
    let session = asked.session.clone()?;
    let person = match &asked.admitted {
        Some(admitted) => admitted.person.clone(),
        None => shared.person(session.person.as_deref()?)?.clone(),
    };
    Some((session, person))
}

async fn connection(shared: &Shared, asked: &CheckedRequest, person: &Person) -> Result<Arc<Node>, Problem> {
    let node = match &asked.admitted {
        Some(admitted) => Arc::clone(&admitted.node),
        None => shared.connections.of(person).await?,
    };
    shared.branding.remember(&node);
    Ok(node)
}

fn visit(
    shared: Arc<Shared>,
    asked: CheckedRequest,
    session: Session,
    person: Person,
    node: Arc<Node>,
    ids: HashMap<String, String>,
) -> Visit {
    let CheckedRequest { language, path, query, form, .. } = asked;
    let node = match &form {
        Some(form) => Arc::new(node.with_request_id(form.get(REQUEST_ID))),
        None => node,
    };
    Visit {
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
    }
}

async fn show(page: &'static Page, visit: Visit, frame: Frame) -> Response {
    let shown = match (page.show)(&visit).await {
        // Without a call to the node, other roles are refused here, as the node would.
        Ok(_) | Err(Problem::Missing) if !page.call.roles.contains(&visit.person.role) => Err(Problem::OtherRole),
        // The id in the address has the wrong form.
        Err(problem) if matches!(problem.fields(visit.language).as_slice(), [("id", _)]) => Err(Problem::Missing),
        shown => shown,
    };
    if let Err(Problem::Call(comity_client::CallError::Unreachable(_))) = &shown {
        visit.shared.connections.forget(&visit.person).await;
    }
    match shown {
        Ok(PageContent { file: Some(file), .. }) => saved(file),
        Ok(shown) => frame.page(shown, &visit).await,
        Err(problem) => {
            // The refusal of a form was recorded already.
            if !matches!(visit.problem, Some(Problem::OtherRole | Problem::Missing | Problem::OldForm)) {
                refused_page::record(&visit, page.path, &problem).await;
            }
            let typed = Some(&visit.typed).filter(|typed| !typed.is_empty());
            frame.problem(visit.problem.as_ref().filter(|_| typed.is_none()).unwrap_or(&problem), typed)
        }
    }
}

/// A file that the browser saves instead of opening it as a page.
fn saved(file: File) -> Response {
    let place = format!("attachment; filename=\"{}\"", file.name);
    ([(header::CONTENT_TYPE, file.media_type.to_owned()), (header::CONTENT_DISPOSITION, place)], file.bytes)
        .into_response()
}

/// The answer for an unknown address.
pub(crate) fn missing(shared: &Arc<Shared>, asked: &CheckedRequest) -> Response {
    let person = who(shared, asked).map(|(_, person)| person);
    Frame::of(shared, asked, person.as_ref()).problem(&Problem::Missing, None)
}
