//! The description of a page, and the results of its functions.

use std::pin::Pin;

use askama::Template;
use comity_core::messages::rpc::Rpc;

use crate::language::Language;
use crate::layout::marking::HighestMarking;
use crate::layout::parts::{Caution, Cell};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// One page.
#[derive(Debug)]
pub struct Page {
    /// Its address pattern for axum: `/approvals/{id}`.
    pub path: &'static str,
    /// The call to the node that the page always needs. The page is for the roles that may make it.
    pub call: &'static Rpc,
    /// Its name in the navigation. `None` if it is not there.
    pub(crate) in_navigation: Option<fn(Language) -> &'static str>,
    /// Makes the page, including text that was typed into its form before.
    pub(crate) show: for<'a> fn(&'a RequestContext) -> PageFuture<'a, PageContent>,
    /// Carries out its form. `None` if it has no form.
    pub(crate) send: Option<for<'a> fn(&'a RequestContext) -> PageFuture<'a, Done>>,
}

/// The result of a function of a page.
pub(crate) type PageFuture<'a, T> = Pin<Box<dyn Future<Output = Result<T, Problem>> + Send + 'a>>;

/// The content of a page. `frame.rs` adds the parts around it.
#[derive(Debug, Default)]
pub(crate) struct PageContent {
    pub(crate) title: String,
    pub(crate) marking: HighestMarking,
    pub(crate) content: String,
    pub(crate) waiting: usize,
    /// Links to the pending approvals about the subject of the page.
    pub(crate) undecided: Vec<Cell>,
    /// Links to those that can no longer be approved.
    pub(crate) lapsed: Vec<Cell>,
    /// A file instead of a page.
    pub(crate) file: Option<File>,
    pub(crate) heading: Box<Heading>,
}

/// What is shown around the title.
#[derive(Debug, Default)]
pub(crate) struct Heading {
    /// The text and address of each page between the start page and this one.
    pub(crate) breadcrumbs: Vec<(String, String)>,
    pub(crate) caption: String,
    pub(crate) status: Option<Cell>,
    /// What the reader should know before they act on the page.
    pub(crate) cautions: Vec<Caution>,
}

/// A file that the browser saves.
#[derive(Debug)]
pub(crate) struct File {
    /// Only ASCII letters, digits, `-` and `.`.
    pub(crate) name: String,
    pub(crate) media_type: &'static str,
    pub(crate) bytes: Vec<u8>,
}

impl PageContent {
    /// `marking` is the highest marking of all records in the content.
    ///
    /// # Errors
    /// The template fails.
    pub(crate) fn new(
        title: impl Into<String>,
        marking: HighestMarking,
        content: &impl Template,
    ) -> Result<Self, Problem> {
        Ok(Self { title: title.into(), marking, content: content.render()?, ..Self::default() })
    }

    /// A file instead of a page.
    pub(crate) fn file(file: File) -> Self {
        Self { file: Some(file), ..Self::default() }
    }

    /// Sets the text and address of each page between the start page and this one.
    #[must_use]
    pub(crate) fn breadcrumbs(mut self, breadcrumbs: Vec<(String, String)>) -> Self {
        self.heading.breadcrumbs = breadcrumbs;
        self
    }

    /// Sets the small line above the title.
    #[must_use]
    pub(crate) fn caption(mut self, caption: impl Into<String>) -> Self {
        self.heading.caption = caption.into();
        self
    }

    /// Sets the tag beside the title.
    #[must_use]
    pub(crate) fn status(mut self, status: Cell) -> Self {
        self.heading.status = Some(status);
        self
    }

    #[must_use]
    pub(crate) fn cautions(mut self, cautions: impl IntoIterator<Item = impl Into<Caution>>) -> Self {
        self.heading.cautions.extend(cautions.into_iter().map(Into::into));
        self
    }

    /// Sets the number of tasks for the person, which the browser's tab shows.
    #[must_use]
    pub(crate) fn waiting(self, waiting: usize) -> Self {
        Self { waiting, ..self }
    }
}

/// A form was carried out. The browser opens the page `to`, which shows the sentence `message`.
#[derive(Debug)]
pub(crate) struct Done {
    pub(crate) to: String,
    pub(crate) message: String,
    /// The marking of the record that the sentence names.
    pub(crate) marking: HighestMarking,
    /// The page that answers the form, instead of `to`.
    pub(crate) page: Option<Box<PageContent>>,
}

impl Done {
    /// Answers the form with a page that has no address of its own: the next step, or a result that the node does not keep.
    pub(crate) fn show(page: PageContent) -> Self {
        Self { page: Some(Box::new(page)), ..Self::go_on("") }
    }

    /// `to` is an address of the console.
    pub(crate) fn new(to: impl Into<String>, message: impl Into<String>) -> Self {
        Self { to: to.into(), message: message.into(), marking: HighestMarking::default(), page: None }
    }

    /// Sets the marking of the record that the sentence names.
    #[must_use]
    pub(crate) fn marked(self, banner: &str) -> Self {
        Self { marking: HighestMarking::of([banner]), ..self }
    }

    /// Nothing was carried out. The next page shows the typed values.
    pub(crate) fn go_on(to: impl Into<String>) -> Self {
        Self::new(to, "")
    }
}
