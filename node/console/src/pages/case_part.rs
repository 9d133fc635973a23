//! What a proposal, an entry or a ballot adds to a case page.

use crate::case::Case;
use crate::page::PageContent;
use crate::parts::Cell;

#[derive(Default)]
pub(super) struct CasePart {
    pub(super) page: PageContent,
    /// The subject and its involvement, if it has a text.
    pub(super) gist: Option<(String, String)>,
    /// Links to forms for this person, and their heading.
    pub(super) actions: (&'static str, Vec<Cell>),
    /// Links to its sections.
    pub(super) contents: Vec<Cell>,
}

impl CasePart {
    /// `sections` has the id and the heading of each section after the text, and whether the page has it.
    pub(super) fn new(page: PageContent, text: Option<&Case>, sections: &[(&str, &str, bool)]) -> Self {
        let of_text = text.into_iter().flat_map(|case| [("text", case.words.who), ("reasons", case.words.why)]);
        let sections = sections.iter().filter(|(.., is_there)| *is_there).map(|(id, heading, _)| (*id, *heading));
        Self {
            page,
            gist: text.map(|case| (case.who.clone(), case.involvement.clone())),
            contents: of_text.chain(sections).map(|(id, heading)| Cell::link(heading, format!("#{id}"))).collect(),
            ..Self::default()
        }
    }
}
