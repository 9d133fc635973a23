//! Makes the edits that bring a record's posts, remarks and reasons into an entry.

use crate::official::designation::Designation;
use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::fact::{Fact, Field};
use crate::official::gaps::generated::{quotations_of, texts_in};
use crate::official::gaps::history::History;
use crate::official::gaps::normalise::letters;
use crate::official::gaps::passage::{passages, quotation_of};
use crate::official::gaps::revision::{Edit, Revision};
use crate::subjects::subject::Subject;

/// The edits that add the posts with new sentences.
///
/// INVARIANT: a post is added whole or not at all, because “Minister” may be the rest of “Former Dep. Minister”.
pub(super) fn with_posts(sources: &EntrySources<'_>, history: &History, new: &[Fact]) -> Revision {
    let is_new = |fact: &Fact| new.iter().any(|it| it.is(fact));
    let is_wanted = |post: &&str| {
        let facts: Vec<Fact> = Fact::of_prose(Field::Position, post).collect();
        facts.iter().any(is_new) && !facts.iter().any(|fact| !is_new(fact) && sources.removed.has(fact))
    };
    let posts = texts_in(&history.last.designation, Field::Position).filter(is_wanted);
    Revision { routine: posts.map(|post| Edit::AddPost(post.to_owned())).collect(), of_grounds: Vec::new() }
}

/// The edits that put the texts with new sentences into the notes, and into the statement if a new draft would quote
/// them.
pub(super) fn with_remarks(sources: &EntrySources<'_>, history: &History, new: &[Fact]) -> Revision {
    let mut now = history.last.designation.clone();
    if !sources.has_official_notes(history) {
        now.subject.notes.clear();
    }
    let is_new = |fact: &Fact| new.iter().any(|it| it.is(fact));
    let is_removed = |fact: &Fact| !is_new(fact) && sources.removed.has(fact);
    let has_news =
        |field: Field, text: &str| field != Field::Position && Fact::of_prose(field, text).any(|it| is_new(&it));
    let mut edits = notes_with(&now, &is_new, &is_removed);
    edits.extend(quotation_in_statement(sources, history, &has_news, &is_removed));
    // A text that has grown replaces the quotation of its shorter form.
    let mut superseded = Vec::new();
    for old in quotations_of(sources, history).iter().filter(|old| old.field != Field::Position && !old.is_shared) {
        let includes_it = |edit: &Edit| match (edit, old.is_note) {
            (Edit::AddNote(new), true) | (Edit::Quote(new), false) => {
                new.text != old.text && letters(&new.text).contains(&letters(old.text))
            }
            _ => false,
        };
        superseded.extend(edits.iter().any(includes_it).then(|| old.removal()));
    }
    edits.extend(superseded);
    Revision { routine: Vec::new(), of_grounds: edits }
}

/// A note for each remark or reason that has a wanted sentence and no barred one, and that is not too long.
///
/// INVARIANT: a note quotes a whole text. No program can tell where a sentence ends, and “Tarn hid the fuel” may be the
/// rest of “There is no proof that Messrs. Olm and Tarn hid the fuel”.
pub(super) fn notes_with(
    record: &Designation,
    is_wanted: &dyn Fn(&Fact) -> bool,
    is_barred: &dyn Fn(&Fact) -> bool,
) -> Vec<Edit> {
    let mut notes = Vec::new();
    for field in [Field::Remark, Field::Reasons] {
        for text in texts_in(record, field) {
            let facts: Vec<Fact> = Fact::of_prose(field, text).collect();
            let whole = quotation_of(&record.record, field, text);
            let fits = whole.paragraph.chars().count() <= Subject::NOTE_MAX_CHARS;
            if fits && facts.iter().any(is_wanted) && !facts.iter().any(is_barred) {
                notes.push(whole);
            }
        }
    }
    notes.into_iter().map(Edit::AddNote).collect()
}

/// The wanted passages of a record, as a new draft would quote them. Those with a barred sentence are left out.
pub(super) fn quotation_in_statement(
    sources: &EntrySources<'_>,
    history: &History,
    is_wanted: &dyn Fn(Field, &str) -> bool,
    is_barred: &dyn Fn(&Fact) -> bool,
) -> Vec<Edit> {
    let mut edits = Vec::new();
    for passage in passages(std::slice::from_ref(&history.last.designation)) {
        let Some((field, text, quotation)) = passage.quotation() else { continue };
        let is_usable = field != Field::Remark || sources.has_official_notes(history);
        if is_usable && is_wanted(field, text) && !Fact::of_prose(field, text).any(|fact| is_barred(&fact)) {
            edits.push(if field == Field::Position { Edit::QuotePost(quotation) } else { Edit::Quote(quotation) });
        }
    }
    edits
}
