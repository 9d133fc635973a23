//! Finds the posts, remarks, reasons and links of a record that nobody is known to have weighed.

use std::collections::BTreeSet;

use crate::official::designation::Designation;
use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::fact::{Fact, Field};
use crate::official::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::official::gaps::generated::texts_in;
use crate::official::gaps::history::{History, RecordText};
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::normalise::{self, letters, words};
use crate::official::gaps::passage::{QUOTE_MAX_CHARS, is_left_over_value};
use crate::official::gaps::quoting::{with_posts, with_remarks};
use crate::official::gaps::revision::{Revision, has_post};
use crate::subjects::subject::{Link, Subject};

const NO_DRAFT: &str = "; no draft can quote the whole text, so add it to the entry's notes or posts by hand";

/// What live records say, and the entry lacks.
#[derive(Debug, Default)]
pub(super) struct News {
    pub(super) gaps: Vec<Gap>,
    /// The sentences of remarks and reasons in these gaps.
    pub(super) of_grounds: Vec<Fact>,
}

impl News {
    pub(super) fn of(sources: &EntrySources<'_>) -> Self {
        let mut news = Self::default();
        for history in sources.histories.iter().filter(|it| it.is_live) {
            news.gaps.extend(new_links(sources, history));
            let new = new_sentences(sources, history);
            let first = news.gaps.len();
            for (is_post, is_removed) in [(true, false), (true, true), (false, false), (false, true)] {
                let is_such =
                    |it: &&Fact| (it.field == Field::Position) == is_post && sources.removed.has(it) == is_removed;
                let facts: Vec<Fact> = new.iter().filter(is_such).cloned().collect();
                news.gaps.extend(gap_of_sentences(sources, history, &facts));
            }
            // Until 0.7.0 they were one gap, which may be dismissed.
            let former_id = id_of(sources, history, &joined(&new));
            for gap in news.gaps.iter_mut().skip(first).filter(|gap| gap.id != former_id) {
                gap.known_as.insert(former_id);
            }
            news.of_grounds.extend(new.into_iter().filter(|fact| fact.field != Field::Position));
        }
        news
    }
}

/// A sentence is weighed if it is among the entry's notes or posts, or if the members had it before them when they
/// listed the subject. A quotation that an amendment has added does not show that anybody has weighed it.
fn new_sentences(sources: &EntrySources<'_>, history: &History) -> Vec<Fact> {
    let subject = &sources.part.subject;
    let now = &history.last.designation;
    let then = sources.text_at_tabling(history);
    let mut in_entry = keys(subject.notes.iter().chain(&subject.positions).map(String::as_str));
    // A post is the same in another order of its words.
    in_entry.extend(keys(texts_in(now, Field::Position).filter(|post| has_post(&subject.positions, post))));
    let listed = sources.first_text.or(then.is_none().then_some(&**sources.part));
    let mut weighed = keys(listed.map(|text| text.statement_of_case.as_str()));
    let before_members = sources.histories.iter().filter_map(|it| sources.text_at_tabling(it));
    weighed.extend(before_members.flat_map(|text| keys_of(&text.designation)));
    weighed.extend(keys(unread_notes(sources, history)));
    let posts = keys(texts_in(now, Field::Position));

    let mut new = Vec::new();
    for field in [Field::Remark, Field::Position, Field::Reasons] {
        for mut fact in texts_in(now, field).flat_map(|text| Fact::of_prose(field, text)) {
            let key = letters(&fact.text);
            // A sentence that an amendment has removed is new when the record regains it.
            let is_regained =
                |then: &RecordText| history.since(|it| keys_of(it).contains(&key)).imported > then.imported;
            let is_new =
                if sources.removed.has(&fact) { then.is_none_or(is_regained) } else { !weighed.contains(&key) };
            if posts.contains(&key) {
                fact.field = Field::Position;
            }
            if is_new && in_entry.insert(key) {
                new.push(fact);
            }
        }
    }
    new
}

/// The notes of a record's first text that are not compared with the entry: those of a table that may have a column of
/// a desk, and the values that an importer could put into no field. A new draft leaves the latter out, too.
fn unread_notes<'a>(sources: &EntrySources<'_>, history: &'a History) -> impl Iterator<Item = &'a str> {
    let is_official = sources.has_official_notes(history);
    let notes = texts_in(&history.at(sources.tabled).designation, Field::Remark);
    notes.filter(move |note| !is_official || is_left_over_value(note))
}

/// The gap for these sentences, or `None` if there are none. `facts` must not mix posts with other sentences, or
/// removed sentences with new ones.
fn gap_of_sentences(sources: &EntrySources<'_>, history: &History, facts: &[Fact]) -> Option<Gap> {
    let first = facts.first()?;
    let text = as_written(&history.last.designation, facts);
    let has_all = |it: &Designation| {
        let said = keys_of(it);
        facts.iter().all(|fact| said.contains(&letters(&fact.text)))
    };
    let (detail, revision, remedy) = if first.field == Field::Position {
        (MissingDetail::Position { text }, with_posts(sources, history, facts), Remedy::Amend)
    } else {
        (MissingDetail::Remark { text }, with_remarks(sources, history, facts), Remedy::ReadFirst)
    };
    // A long text is quoted only up to a limit, so the entry may have its quotation already.
    let revision = if revision.changes(sources.part) { revision } else { Revision::default() };
    let mut gap = new_gap(sources, history, &joined(facts), detail, history.since(has_all));
    let decided = sources.removed.objection_to(facts);
    let is_from_table = !sources.has_official_notes(history) && facts.iter().any(|fact| fact.field == Field::Remark);
    let unusable = is_from_table.then(|| format!("; import {} again before it is drafted", history.record().list));
    let by_hand = || revision.is_empty().then(|| NO_DRAFT.to_owned());
    for objection in decided.map(str::to_owned).into_iter().chain(unusable.or_else(by_hand)) {
        gap.what.push_str(&objection);
        gap.change.iter_mut().for_each(|change| change.push_str(&objection));
    }
    if !revision.is_empty() {
        gap.remedy = Some(if decided.is_some() { Remedy::Reconsider } else { remedy });
    }
    Some(Gap { revision, ..gap })
}

/// Sentences in one line: as the record has them if they fill one of its texts, and otherwise as an excerpt.
fn as_written(record: &Designation, facts: &[Fact]) -> String {
    let mut left: Vec<&Fact> = facts.iter().collect();
    let mut parts = Vec::new();
    for field in [Field::Remark, Field::Position, Field::Reasons] {
        for text in texts_in(record, field) {
            let own: Vec<Fact> = Fact::of_prose(field, text).collect();
            let new: Vec<&Fact> = left.extract_if(.., |fact| own.iter().any(|it| it.is(fact))).collect();
            if new.len() == own.len() && !new.is_empty() {
                parts.push(in_one_line(text));
            } else {
                let has_news = |it: &str| Fact::of_prose(field, it).any(|part| new.iter().any(|fact| fact.is(&part)));
                parts.extend((!new.is_empty()).then(|| excerpt(text, has_news)));
            }
        }
    }
    let whole = parts.join("; ");
    let mut text: String = whole.chars().take(QUOTE_MAX_CHARS).collect();
    text.extend((text.len() < whole.len()).then_some('…'));
    text
}

/// The wanted sentences of a text, with an ellipsis for each stretch that is left out. What is taken for a sentence can
/// be a part of one, so the reader must see that there is more.
fn excerpt(text: &str, is_wanted: impl Fn(&str) -> bool) -> String {
    let shown = |sentence| if is_wanted(sentence) { sentence } else { "…" };
    let mut parts: Vec<&str> = normalise::whole_sentences(text).into_iter().map(shown).collect();
    parts.dedup();
    in_one_line(&parts.join(" "))
}

fn in_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The links that a record has gained since the entry was tabled, or since its first import.
fn new_links(sources: &EntrySources<'_>, history: &History) -> Vec<Gap> {
    let then = &history.at(sources.tabled).designation.subject;
    let links = history.last.designation.subject.links.iter();
    let new = links.filter(|link| !has(then, link) && !has(&sources.part.subject, link));
    let gap = |link: &Link| {
        let text = format!("{} {}", link.relation.as_str().replace('_', " "), link.name);
        let cause = history.since(|it| has(&it.subject, link));
        new_gap(sources, history, &text, MissingDetail::Link { text: text.clone() }, cause)
    };
    new.map(gap).collect()
}

fn new_gap(
    sources: &EntrySources<'_>,
    history: &History,
    whole: &str,
    detail: MissingDetail,
    cause: &RecordText,
) -> Gap {
    let records = vec![history.record().clone()];
    let what = detail.to_string();
    let name = sources.part.subject.primary_name();
    Gap {
        members: sources.members_of(&records),
        records,
        detail: Some(detail),
        caused: Some(cause.imported),
        change: Some(format!("{} has a new {what}", history.record().list)),
        ..Gap::of_entry(GapKind::NewAtSource, id_of(sources, history, whole), &sources.entry.id, name, what)
    }
}

fn id_of(sources: &EntrySources<'_>, history: &History, whole: &str) -> GapId {
    GapId::of(GapKind::NewAtSource, &[&sources.entry.id.to_string(), &history.record().to_string(), &letters(whole)])
}

fn joined(facts: &[Fact]) -> String {
    facts.iter().map(|fact| fact.text.as_str()).collect::<Vec<_>>().join(". ")
}

/// The letters of each sentence.
fn keys<'a>(texts: impl IntoIterator<Item = &'a str>) -> BTreeSet<String> {
    texts.into_iter().flat_map(normalise::sentences).map(letters).collect()
}

fn keys_of(record: &Designation) -> BTreeSet<String> {
    keys([Field::Remark, Field::Position, Field::Reasons].into_iter().flat_map(|field| texts_in(record, field)))
}

/// A link to an entry has that entry's number as its name, so only its record can be compared.
fn has(subject: &Subject, link: &Link) -> bool {
    let is_same_end =
        |it: &Link| it.record.is_some() && it.record == link.record || words(&it.name) == words(&link.name);
    subject.links.iter().any(|it| it.relation == link.relation && is_same_end(it))
}
