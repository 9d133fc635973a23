//! A request for a page: the person, the language, the address and the form.

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use comity_client::Node;
use comity_client::answer::DisplayNames;
use comity_core::approvals::approval::ApprovalId;

use crate::approvals::reviews::Review;
use crate::language::Language;
use crate::layout::parts::{Choice, Choices, Field, Form, NextPage, Search};
use crate::messages::problem::Problem;
use crate::server::fields::Fields;
use crate::server::person::Person;
use crate::server::secrets::FormOf;
use crate::server::sign_in::Session;
use crate::server::state::ConsoleState;

/// The field with the token of a form.
pub(crate) const TOKEN: &str = "form_token";
/// The field with the id of the request.
pub(crate) const REQUEST_ID: &str = "request_id";

/// The input of a page's functions.
pub(crate) struct RequestContext {
    pub(crate) language: Language,
    /// The signed-in person.
    pub(crate) person: Person,
    pub(crate) shared: Arc<ConsoleState>,
    pub(crate) session: Session,
    pub(crate) node: Arc<Node>,
    pub(crate) display_names: DisplayNames,
    /// The address without the part after `?`.
    pub(crate) path: String,
    pub(crate) ids: HashMap<String, String>,
    pub(crate) query: Fields,
    /// The same, with the texts that were typed to search or filter. It must go into no address.
    pub(crate) query_with_texts: Fields,
    /// The fields of the form. Empty if the page was only opened.
    pub(crate) typed: Fields,
    /// Why the form could not be carried out.
    pub(crate) problem: Option<Problem>,
    /// The names and labels of the fields on the page, so that error messages can link to them.
    pub(crate) labels: Mutex<Vec<(String, String)>>,
    /// Whether a form was made for the page.
    pub(crate) has_form: AtomicBool,
}

impl RequestContext {
    /// The connection to the node, as this person and with the request id of the form. Errors of its calls are converted by `?`.
    pub(crate) fn node(&self) -> &Node {
        &self.node
    }

    /// Whether the node itself serves the page. Then nothing was checked on the person's machine, and there is no personal signing key.
    pub(crate) fn is_served_by_node(&self) -> bool {
        self.shared.is_served_by_node()
    }

    /// Reads or changes what this person has opened and struck in a set.
    pub(crate) fn review<T>(&self, id: &ApprovalId, change: impl FnOnce(&mut Review) -> T) -> T {
        self.shared.reviews.with(&self.person.id, id, change)
    }

    /// A part of the address: `id` of `/approvals/{id}`.
    pub(crate) fn id(&self, name: &str) -> &str {
        self.ids.get(name).map(String::as_str).unwrap_or_default()
    }

    /// An id in the address. One that is invalid names nothing.
    pub(crate) fn parsed_id<T: std::str::FromStr>(&self, name: &str) -> Result<T, Problem> {
        self.id(name).parse().map_err(|_| Problem::Missing)
    }

    /// A value after the `?` of the address. Empty if there is none.
    pub(crate) fn query_value(&self, name: &str) -> &str {
        self.query.get(name)
    }

    /// What was typed to search this page's list. A link takes its key from [`Self::asked`] instead.
    pub(crate) fn searched(&self) -> &str {
        self.query_with_texts.get(Search::NAME)
    }

    /// The text in a field of the form. Empty if there is none.
    pub(crate) fn typed(&self, name: &str) -> &str {
        self.typed.get(name)
    }

    /// A value that comes with the address, and that the form carries on in a hidden field.
    pub(crate) fn carried(&self, name: &str) -> &str {
        if self.typed(name).is_empty() { self.query_value(name) } else { self.typed(name) }
    }

    /// The id of the request in the form. A form that is sent twice has the same id, so it is carried out once.
    pub(crate) fn request_id(&self) -> String {
        self.typed.get(REQUEST_ID).to_owned()
    }

    /// The beginning of a form for this page.
    pub(crate) fn form(&self) -> Form {
        self.form_to(&self.path)
    }

    /// The beginning of a form for another page.
    pub(crate) fn form_to(&self, action: &str) -> Form {
        // If the request may have been carried out, it is repeated with the same id. After a refusal it gets a new one.
        let is_same = action == self.path && self.problem.as_ref().is_some_and(|problem| !problem.is_nothing_done());
        let old = Some(self.request_id()).filter(|id| is_same && !id.is_empty());
        let request_id = old.unwrap_or_else(|| self.shared.secrets.fresh());
        Form {
            action: action.to_owned(),
            token: self.shared.secrets.token(&self.form_of(action, &request_id)),
            request_id,
            is_main: !self.has_form.swap(true, Ordering::Relaxed),
        }
    }

    /// Whether the form was made for this page, session and person.
    pub(crate) fn is_own_form(&self) -> bool {
        self.shared.secrets.is_token(&self.form_of(&self.path, &self.request_id()), self.typed.get(TOKEN))
    }

    fn form_of<'a>(&'a self, action: &'a str, request_id: &'a str) -> FormOf<'a> {
        FormOf { session: &self.session.id, person: &self.person.id, action, request_id }
    }

    /// A field with one line, with the typed text and its error. The name is that of the field in the request.
    pub(crate) fn field(&self, name: &str, label: &str) -> Field {
        let error = self.error(name, label);
        Field::new(self.language, name, label, self.typed.raw(name), error)
    }

    /// A list of choices.
    pub(crate) fn choices(&self, name: &str, legend: &str, choices: Vec<Choice>) -> Choices {
        let error = self.error(name, legend);
        let chosen = (!self.typed.is_empty()).then(|| self.typed.all(name).collect::<Vec<_>>());
        Choices::new(self.language, name, legend, choices, chosen.as_deref(), error)
    }

    fn error(&self, name: &str, label: &str) -> String {
        self.labels.lock().unwrap_or_else(PoisonError::into_inner).push((name.to_owned(), label.to_owned()));
        let Some(problem) = &self.problem else { return String::new() };
        let wrong = problem.fields(self.language).into_iter().filter(|(field, _)| is_within(field, name));
        wrong.map(|(_, description)| description).collect::<Vec<_>>().join(" ")
    }

    /// A field that searches the page's list.
    pub(crate) fn search(&self, label: &'static str, hint: &'static str) -> Search {
        Search::new(self.language, &self.path, self.searched(), label, hint)
    }

    /// The links to the other pages of a list, with the token that the node gave for the next one.
    pub(crate) fn next_page(&self, token: &str) -> NextPage {
        NextPage::new(self.language, &self.path, &self.query, token)
    }
}

/// Whether a field of a request belongs to a field of the form: `names[2].full` belongs to `names`.
pub(crate) fn is_within(field: &str, name: &str) -> bool {
    field.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}
