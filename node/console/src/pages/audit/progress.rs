//! The page that stands in for a result while the whole log is read.

use std::ops::ControlFlow;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use askama::Template;
use comity_client::Node;
use comity_client::log_trust::NotProven;

use super::unverified::not_proven;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::log_readings::{LogReadings, Progress, State};
use crate::server::request_context::RequestContext;

/// The field with the id of a reading.
pub(super) const READING: &str = "reading";
/// How long each request waits for the result. The page then asks again.
const PATIENCE: Duration = Duration::from_secs(10);

texts! { struct Words {
    status: "Checking the log: {} of {} entries.", "Contrôle du journal : {} entrées sur {}.";
    goes_on: "This page updates itself. The check goes on if you leave it.",
        "Cette page s’actualise d’elle-même. Le contrôle se poursuit si vous la quittez.";
    again: "Update now", "Actualiser";
} }

#[derive(Template)]
#[template(path = "audit/progress.html")]
struct Page {
    words: &'static Words,
    status: String,
    read: u64,
    all: u64,
    again: String,
}

/// The id and the result of the reading that the request names, or else of a new one. Until it has one, the page.
pub(super) async fn result<T, F>(
    context: &RequestContext,
    title: &'static str,
    readings: &LogReadings<T>,
    read: impl FnOnce(Arc<Node>, Progress) -> F,
) -> Result<ControlFlow<PageContent, (String, Arc<T>)>, Problem>
where
    T: Send + Sync + 'static,
    F: Future<Output = Result<T, NotProven>> + Send + 'static,
{
    let person = &context.person.id;
    let mut id = context.carried(READING).to_owned();
    let mut state = readings.wait(person, &id, PATIENCE).await;
    if state.is_none() {
        id = context.shared.secrets.fresh();
        readings.start(person, &id, |progress| read(Arc::clone(&context.node), progress));
        state = readings.wait(person, &id, PATIENCE).await;
    }
    match state.ok_or(Problem::Missing)? {
        State::Done(result) => Ok(ControlFlow::Continue((id, result))),
        State::Failed(error) => {
            readings.forget(&id);
            let error = error.lock().unwrap_or_else(PoisonError::into_inner).take();
            Err(error.map_or(Problem::Missing, |error| not_proven(context.language, error)))
        }
        State::Running { read, all } => {
            let words = Words::of(context.language);
            let status = fill(words.status, &[&read.to_string(), &all.to_string()]);
            let period = ["since", "until"].map(|name| (name, context.query_value(name)));
            let again = address(&context.path, period.into_iter().chain([(READING, id.as_str())]));
            let page = Page { words, status, read, all: all.max(1), again };
            PageContent::new(title, HighestMarking::default(), &page).map(ControlFlow::Break)
        }
    }
}
