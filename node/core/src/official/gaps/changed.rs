//! Finds the changes of a record that no other kind of gap explains.
//!
//! What the entry still says counts whenever the record withdrew it, so an amendment about something else does not end
//! the gap. Everything else counts since the entry's text was tabled.

use std::collections::BTreeMap;

use crate::list::Measure;
use crate::list::entry_graph::EntryGraph;
use crate::official::designation::Designation;
use crate::official::gaps::fact::{Fact, Facts, Field};
use crate::official::gaps::generated::texts_in;
use crate::official::gaps::history::History;
use crate::official::gaps::listed_measure::is_under;
use crate::official::gaps::normalise::{letters, words};
use crate::official::gaps::removed::RemovedDetails;
use crate::values::timestamp::Timestamp;

/// How much of one fact is quoted, and how many facts of one field.
const FACT_MAX_CHARS: usize = 200;
const FACTS_MAX: usize = 5;

/// What a record is compared with.
pub(super) struct ComparisonBase<'a> {
    pub(super) facts: &'a Facts,
    pub(super) removed: &'a RemovedDetails,
    /// What the other live records of the subject say.
    pub(super) elsewhere: &'a [Facts],
    /// The sentences that the entry quotes as this record's words.
    pub(super) attributed: &'a [Fact],
    pub(super) tabled: Timestamp,
    /// A former entry cannot be amended, so it has no gaps of single details.
    pub(super) is_former: bool,
    /// The measures that stand on the record.
    pub(super) measures: &'a [&'a Measure],
    /// Whether they either agree with the record, or have a gap of their own.
    pub(super) are_measures_compared: bool,
}

/// What a record says otherwise than before.
#[derive(Debug, Default)]
pub(super) struct Changes(BTreeMap<Field, Change>);

#[derive(Debug, Default)]
struct Change {
    old: Vec<QuotedFact>,
    new: Vec<QuotedFact>,
    /// When the newest part of it was imported.
    imported: Option<Timestamp>,
}

/// A fact in the record's words.
#[derive(Debug)]
struct QuotedFact {
    text: String,
    /// Whether it is only a part of a post, a remark or a reason. The rest may deny it.
    is_excerpt: bool,
}

/// One text of a record.
struct Text<'a> {
    designation: &'a Designation,
    facts: Facts,
    imported: Timestamp,
}

impl Changes {
    pub(super) fn of(history: &History, agreed: &ComparisonBase<'_>, network: &EntryGraph) -> Self {
        let mut changes = Self::default();
        let texts = Vec::from_iter(history.texts().map(|text| {
            let mut numbered = text.designation.clone();
            network.number(&mut numbered.subject.links);
            Text { designation: &text.designation, facts: Facts::of_record(&numbered), imported: text.imported }
        }));
        let at_tabling = texts.iter().rposition(|text| text.imported <= agreed.tabled).unwrap_or(0);
        let (Some(then), Some(now)) = (texts.get(at_tabling), texts.last()) else { return changes };
        for (at, (earlier, next)) in texts.iter().zip(texts.iter().skip(1)).enumerate() {
            for fact in &earlier.facts.all {
                let was_tabled = at >= at_tabling && then.facts.has(fact);
                let is_gone = !next.facts.has(fact) && agreed.misses_removal(fact, was_tabled, (earlier, now));
                let is_altered = !next.facts.has(fact) || has_other_aspect(&next.facts, fact);
                if is_gone || (is_altered && agreed.keeps_aspect(fact, now)) {
                    changes.add_old(fact, (earlier, now), next.imported);
                }
            }
        }
        // A record that no longer counts adds nothing, and the gap of its removal speaks for its measures.
        if !history.is_live {
            changes.0.retain(|field, _| !field.is_of_measure());
            return changes;
        }
        for fact in now.facts.all.iter().filter(|fact| agreed.misses_addition(fact, (then, now))) {
            let since = texts.iter().rev().take_while(|text| text.facts.has(fact)).last();
            let change = changes.of_field(fact.field, since.unwrap_or(now).imported);
            push_once(&mut change.new, fact, now);
        }
        changes
    }

    /// Adds a fact that the record has lost, and what the record has in its place.
    fn add_old(&mut self, old: &Fact, (earlier, now): (&Text<'_>, &Text<'_>), imported: Timestamp) {
        let change = self.of_field(old.field, imported);
        push_once(&mut change.old, old, earlier);
        let is_new = |fact: &&Fact| match now.facts.has(old) {
            true => fact.is(old),
            // What is left of a shortened sentence is not new, but without it the whole would seem to be gone.
            false => fact.field == old.field && earlier.facts.like(fact).next().is_none(),
        };
        now.facts.all.iter().filter(is_new).for_each(|fact| push_once(&mut change.new, fact, now));
    }

    fn of_field(&mut self, field: Field, imported: Timestamp) -> &mut Change {
        let change = self.0.entry(field).or_default();
        change.imported = change.imported.max(Some(imported));
        change
    }

    /// When the newest one was imported. `None` if there are none.
    pub(super) fn imported(&self) -> Option<Timestamp> {
        self.0.values().filter_map(|change| change.imported).max()
    }

    /// Whether any is about the entry's text, and not only about a measure.
    pub(super) fn concern_text(&self) -> bool {
        self.0.keys().any(|field| !field.is_of_measure())
    }

    /// The newest comes first, because a person may have dismissed the others.
    pub(super) fn in_words(&self) -> String {
        let mut changes = Vec::from_iter(&self.0);
        changes.sort_by_key(|(_, change)| std::cmp::Reverse(change.imported));
        let words = changes.into_iter().map(|(field, Change { old, new, .. })| {
            let change = match (old.is_empty(), new.is_empty()) {
                (true, _) => format!("now with {}", quoted(new)),
                (_, true) => format!("now without {}", quoted(old)),
                _ if *field == Field::LegalBasis => {
                    format!("was {}, is now {}", quoted(&own_parts(old, new)), quoted(&own_parts(new, old)))
                }
                _ => format!("was {}, is now {}", quoted(old), quoted(new)),
            };
            format!("{}: {change}", field.as_str())
        });
        Vec::from_iter(words).join("; ")
    }
}

impl ComparisonBase<'_> {
    /// Whether the record has lost a fact, and nothing reflects that yet. `was_tabled` if it had it at the tabling.
    fn misses_removal(&self, fact: &Fact, was_tabled: bool, (earlier, now): (&Text<'_>, &Text<'_>)) -> bool {
        let is_under_any = |measure: &&Measure| codes(earlier).chain(codes(now)).any(|code| is_under(measure, code));
        let has_moved = !self.is_former && has_field(now, Field::Programme) && self.measures.iter().any(is_under_any);
        !now.facts.has(fact)
            && match fact.field {
                Field::Name
                | Field::BirthDate
                | Field::BirthPlace
                | Field::Nationality
                | Field::Identifier
                | Field::Address => self.is_former && self.facts.has(fact),
                // A measure under it has a gap of its own.
                Field::Programme => self.facts.has(fact) && !has_moved,
                Field::Kind | Field::Gender | Field::Contact | Field::Craft | Field::Link | Field::Reference => {
                    self.facts.has(fact)
                }
                Field::Position | Field::Remark | Field::Reasons => {
                    self.rests_on(fact, was_tabled) && !is_read_into_fields(fact, &now.facts)
                }
                Field::Sanction | Field::LegalBasis | Field::ListedOn | Field::DelistedOn => {
                    // A measure keeps what its list no longer says.
                    was_tabled && !(has_field(now, fact.field) && self.is_compared_with_measure(fact, earlier))
                }
            }
    }

    /// Whether the entry has a sentence from this record alone. It may also rest on one that it does not quote.
    fn rests_on(&self, fact: &Fact, was_tabled: bool) -> bool {
        if self.elsewhere.iter().any(|other| other.backs(fact)) {
            return fact.field != Field::Position && self.attributed.iter().any(|quoted| quoted.is(fact));
        }
        self.facts.backs(fact) || (!self.removed.has(fact) && (was_tabled || self.facts.has(fact)))
    }

    /// Whether the record has gained a fact since the tabling, and nothing reflects that yet.
    fn misses_addition(&self, fact: &Fact, (then, now): (&Text<'_>, &Text<'_>)) -> bool {
        let has_moved = |measure: &&Measure| {
            codes(then).any(|code| is_under(measure, code) && codes(now).all(|present| present != code))
        };
        let was_in_a_remark = || {
            let mut gone = then.facts.all.iter().filter(|it| it.field == Field::Remark && !now.facts.has(it));
            gone.any(|remark| has_words(&remark.text, fact.text.rsplit(' ').next().unwrap_or_default()))
        };
        !then.facts.has(fact)
            && !self.facts.has(fact)
            && match fact.field {
                Field::Name
                | Field::BirthDate
                | Field::Nationality
                | Field::Identifier
                | Field::Address
                | Field::Link
                | Field::Position
                | Field::Remark
                | Field::Reasons => self.is_former && !was_in_a_remark(),
                Field::Programme => {
                    self.is_former || !self.measures.iter().any(|it| is_under(it, &fact.text) || has_moved(it))
                }
                Field::Kind | Field::BirthPlace | Field::Gender | Field::Contact | Field::Craft | Field::Reference => {
                    !was_in_a_remark()
                }
                // Whether a list says such a thing at all depends on its format.
                Field::Sanction | Field::LegalBasis | Field::ListedOn => {
                    has_field(then, fact.field) && !self.is_compared_with_measure(fact, now)
                }
                Field::DelistedOn => true,
            }
    }

    /// Whether the entry has an aspect of a fact that the record has no more.
    fn keeps_aspect(&self, old: &Fact, now: &Text<'_>) -> bool {
        lost_aspects(&now.facts, old).any(|at| self.facts.like(old).any(|it| it.aspects.get(at) == old.aspects.get(at)))
    }

    fn is_compared_with_measure(&self, fact: &Fact, of: &Text<'_>) -> bool {
        self.are_measures_compared
            && match fact.field {
                Field::Sanction => Measure::KINDS.contains(&fact.text.replace(' ', "_").as_str()),
                Field::LegalBasis => of.designation.legal_act().is_some_and(|act| has_words(&fact.text, &act)),
                field => field == Field::ListedOn,
            }
    }
}

/// The positions of a fact's aspects that a text lacks, although it has that fact.
fn lost_aspects<'a>(facts: &'a Facts, old: &'a Fact) -> impl Iterator<Item = usize> {
    let count = if facts.like(old).next().is_some() { old.aspects.len() } else { 0 };
    (0..count).filter(move |at| facts.like(old).all(|it| it.aspects.get(*at) != old.aspects.get(*at)))
}

fn has_other_aspect(facts: &Facts, old: &Fact) -> bool {
    lost_aspects(facts, old).next().is_some()
}

/// Whether a remark such as `Passport information: N0071` is now in a field, as after a newer reader has read it.
fn is_read_into_fields(remark: &Fact, now: &Facts) -> bool {
    let value = remark.text.rsplit_once(':').map_or(remark.text.as_str(), |(_, value)| value);
    let fields = now.all.iter().filter(|fact| !fact.field.is_prose());
    let fields = Vec::from_iter(fields.flat_map(|fact| [fact.field.as_str(), fact.text.as_str()]));
    remark.field == Field::Remark && has_words(&fields.join(" "), value)
}

fn has_words(text: &str, part: &str) -> bool {
    let all = words(text);
    words(part).iter().all(|word| all.contains(word))
}

fn has_field(text: &Text<'_>, field: Field) -> bool {
    text.facts.all.iter().any(|fact| fact.field == field)
}

fn codes<'a>(text: &'a Text<'_>) -> impl Iterator<Item = &'a str> {
    text.designation.subject.programmes.iter().map(|programme| programme.code.as_str())
}

fn push_once(quoted: &mut Vec<QuotedFact>, fact: &Fact, of: &Text<'_>) {
    if quoted.iter().all(|it| it.text != fact.text) {
        let is_whole = |text: &str| letters(text) == letters(&fact.text);
        let is_excerpt = fact.field.is_prose() && !texts_in(of.designation, fact.field).any(is_whole);
        quoted.push(QuotedFact { text: fact.text.clone(), is_excerpt });
    }
}

/// Citations without the parts that the others have, too. So a renamed schedule reads the same for each of its items.
fn own_parts(citations: &[QuotedFact], others: &[QuotedFact]) -> Vec<QuotedFact> {
    let is_shared = |part: &&str| others.iter().flat_map(|other| other.text.split(", ")).any(|other| other == *part);
    let own = |citation: &QuotedFact| {
        let parts: Vec<&str> = citation.text.split(", ").filter(|part| !is_shared(part)).collect();
        let text = if parts.is_empty() { citation.text.clone() } else { parts.join(", ") };
        QuotedFact { text, is_excerpt: false }
    };
    citations.iter().map(own).collect()
}

/// The last ones are the newest.
fn quoted(texts: &[QuotedFact]) -> String {
    let left_out = texts.len().saturating_sub(FACTS_MAX);
    let shown = texts.iter().skip(left_out).map(|QuotedFact { text, is_excerpt }| {
        let more = if text.chars().nth(FACT_MAX_CHARS).is_some() { "…" } else { "" };
        let caveat = if *is_excerpt { " (excerpt)" } else { "" };
        format!("“{}{more}”{caveat}", String::from_iter(text.chars().take(FACT_MAX_CHARS)))
    });
    Vec::from_iter(shown.chain((left_out > 0).then(|| format!("and {left_out} more")))).join(", ")
}
