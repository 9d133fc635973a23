//! The edits of an entry's text that close a gap. The comparison decides them, and a draft only applies them.

use crate::official::gaps::detail_comparison::Compared;
use crate::official::gaps::normalise::{letters, words};
use crate::records::proposal::{Proposal, PublicPart};
use crate::subjects::subject::NameQuality;

/// What an amendment changes to close one gap, beside the details that it adds and removes.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Revision {
    /// What a filter may draft.
    pub(super) routine: Vec<Edit>,
    /// The edits of remarks and reasons. Those can end the grounds of a listing, so only the gap's id drafts them.
    pub(super) of_grounds: Vec<Edit>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Edit {
    /// Makes the weak name with these words strong.
    StrengthenName(Vec<String>),
    AddPost(String),
    DropPost(String),
    /// Adds a paragraph to the statement of case.
    Quote(Quotation),
    /// Adds a paragraph to the statement of case, if the entry then has the post that it quotes.
    QuotePost(Quotation),
    AddNote(Quotation),
    /// Removes this paragraph from the statement of case.
    DropQuotation(String),
    DropNote(String),
}

/// A text of a record, with the authority that is quoted.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Quotation {
    pub(super) paragraph: String,
    /// What stands between the quotation marks.
    pub(super) text: String,
}

impl Revision {
    /// Whether no draft closes the gap in this way.
    pub fn is_empty(&self) -> bool {
        self.routine.is_empty() && self.of_grounds.is_empty()
    }

    /// Whether a text would be another one after it.
    pub(super) fn changes(&self, part: &PublicPart) -> bool {
        let mut revised = part.clone();
        revise(&mut revised, [self]);
        revised != *part
    }

    /// Whether it changes remarks or reasons.
    pub fn concerns_grounds(&self) -> bool {
        !self.of_grounds.is_empty()
    }

    /// Whether a filter would add a quotation to the statement that the other revision adds, too.
    pub(super) fn quotes_as(&self, other: &Self) -> bool {
        let edits = || other.routine.iter().chain(&other.of_grounds);
        self.routine.iter().any(|edit| matches!(edit, Edit::Quote(_)) && edits().any(|same| same == edit))
    }

    /// Whether a filter drafts any of it.
    pub fn has_routine(&self) -> bool {
        !self.routine.is_empty()
    }

    /// The part of the revision that a filter may draft.
    #[must_use]
    pub fn routine_part(&self) -> Self {
        Self { routine: self.routine.clone(), of_grounds: Vec::new() }
    }

    /// The part of the revision that changes remarks or reasons, which only the gap's id drafts.
    #[must_use]
    pub fn part_of_grounds(&self) -> Self {
        Self { routine: Vec::new(), of_grounds: self.of_grounds.clone() }
    }

    /// The posts that it adds.
    pub fn added_posts(&self) -> impl Iterator<Item = &String> {
        self.routine.iter().filter_map(|edit| match edit {
            Edit::AddPost(post) => Some(post),
            _ => None,
        })
    }
}

/// Applies revisions to a text. New quotations take the place of the first dropped one.
pub fn revise<'a>(part: &mut PublicPart, revisions: impl IntoIterator<Item = &'a Revision>) {
    let edits: Vec<&Edit> = revisions.into_iter().flat_map(|it| it.routine.iter().chain(&it.of_grounds)).collect();
    let mut statement = Statement::of(&part.statement_of_case);
    let subject = &mut part.subject;
    // Removals are applied first, so that a removed text is not mistaken for its replacement.
    for edit in &edits {
        match edit {
            Edit::StrengthenName(key) => {
                let names = subject.names.iter_mut().filter(|name| name.key() == *key);
                names.for_each(|name| name.quality = NameQuality::Strong);
            }
            Edit::AddPost(post) if !has_post(&subject.positions, post) => subject.positions.push(post.clone()),
            Edit::DropPost(post) => subject.positions.retain(|own| own != post),
            Edit::DropQuotation(paragraph) => statement.remove(paragraph),
            Edit::DropNote(note) => subject.notes.retain(|own| own != note),
            Edit::AddPost(_) | Edit::Quote(_) | Edit::QuotePost(_) | Edit::AddNote(_) => {}
        }
    }
    for edit in &edits {
        match edit {
            Edit::Quote(quotation) => statement.add(quotation),
            Edit::QuotePost(quotation) if has_post(&subject.positions, &quotation.text) => statement.add(quotation),
            Edit::AddNote(quotation) if !subject.notes.iter().any(|note| quotation.is_in(note)) => {
                subject.notes.push(quotation.paragraph.clone());
            }
            _ => {}
        }
    }
    part.statement_of_case = statement.paragraphs.join("\n\n");
}

pub(super) fn has_post(posts: &[String], post: &str) -> bool {
    let key = words(post);
    posts.iter().any(|own| words(own) == key)
}

impl Quotation {
    /// Whether a text has the same quotation, of any authority.
    fn is_in(&self, text: &str) -> bool {
        let key = letters(&self.text);
        text.contains(&format!("“{}”", self.text)) || text.split(['“', '”']).any(|quoted| letters(quoted) == key)
    }
}

/// A statement of case while it is revised.
struct Statement {
    paragraphs: Vec<String>,
    /// Where the next quotation goes. `None` for the end.
    place: Option<usize>,
}

impl Statement {
    fn of(text: &str) -> Self {
        Self { paragraphs: paragraphs(text), place: None }
    }

    /// Removes a quotation, which can have several paragraphs.
    fn remove(&mut self, quotation: &str) {
        let dropped = paragraphs(quotation);
        let Some(at) = self.paragraphs.windows(dropped.len()).position(|own| own == dropped) else { return };
        self.paragraphs.drain(at..at + dropped.len());
        self.place = Some(self.place.map_or(at, |place| place.min(at)));
    }

    fn add(&mut self, quotation: &Quotation) {
        let text = self.paragraphs.join("\n\n");
        let chars = text.chars().count() + quotation.paragraph.chars().count() + "\n\n".len();
        if quotation.is_in(&text) || chars > Proposal::PROSE_MAX_CHARS {
            return;
        }
        let at = self.place.unwrap_or(self.paragraphs.len());
        self.paragraphs.insert(at, quotation.paragraph.clone());
        self.place = Some(at + 1);
    }
}

fn paragraphs(text: &str) -> Vec<String> {
    text.split("\n\n").map(str::to_owned).collect()
}
