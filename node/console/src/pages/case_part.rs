//! What a proposal, an entry or a ballot adds to a case page.

use crate::layout::page::PageContent;
use crate::layout::parts::Cell;
use crate::records::case::Case;

#[derive(Default)]
pub(super) struct CasePart {
    pub(super) page: PageContent,
    /// The subject and its involvement, if it has a text.
    pub(super) gist: Option<(String, String)>,
    /// Links to forms for this person, and their heading.
    pub(super) actions: (&'static str, Vec<Cell>),
}

impl CasePart {
    pub(super) fn new(page: PageContent, text: Option<&Case>) -> Self {
        Self { page, gist: text.map(|case| (case.who.clone(), case.involvement.clone())), ..Self::default() }
    }
}
