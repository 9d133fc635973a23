//! Decides whether a customer is one of the listed subjects, by name, date of birth, country and identifiers.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_core::Timestamp;
use comity_core::edtf::DateRange;
use comity_core::subject::{self, CountryCode, Identifier, NameQuality, Subject, SubjectKind};

use crate::birth::{self, Agreement};
use crate::comparison::{Comparison, SCORE_AT_ALLOWANCE};
use crate::letters::{Script, tokens};
use crate::listed::{NameIndex, Place};
use crate::minor_words;
use crate::name::{Class, Name, WORDS_MAX};
use crate::number;
use crate::verdict::{Finding, Hit, NotChecked, Reason, Verdict};

/// The lowest score of a hit, unless the user chooses another.
pub const DEFAULT_MIN_SCORE: u8 = SCORE_AT_ALLOWANCE;
/// The lowest score of a name that the day of birth makes certain.
const CERTAIN_MIN_SCORE: u8 = 90;
/// The score of an equal name with other spaces.
const OTHER_SPACES_SCORE: u8 = 97;
/// The score of an equal identifier under another name.
const IDENTIFIER_SCORE: u8 = 95;

// What is added to the score of the name.
const SAME_BIRTH_DAY: i8 = 10;
const OTHER_BIRTH_DATE: i8 = -12;
const OTHER_COUNTRY: i8 = -6;
const OTHER_KIND: i8 = -10;

/// An organisation's name needs a word of this rarity, or three words.
const DISTINCTIVE_BITS: f32 = 6.0;

/// Whom to look for. Only the name is needed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct Customer {
    pub name: String,
    pub aliases: Vec<String>,
    /// Without it, subjects of all kinds are compared.
    pub kind: Option<SubjectKind>,
    /// Several, if the date is ambiguous. Then it makes no hit certain.
    pub birth_dates: Vec<DateRange>,
    pub countries: Vec<CountryCode>,
    pub identifiers: Vec<String>,
}

impl Customer {
    /// Removes dates to come, and what databases have in place of an unknown date: they would exclude the right person. Returns whether
    /// there were any.
    pub fn remove_false_dates(&mut self, now: Timestamp) -> bool {
        let is_false = |date: &mut DateRange| {
            let (first, last) = date.span();
            first.0 < 1905
                || (first == last && matches!(first, (1970, 1, 1) | (1969, 12, 31)))
                || date.from.is_after(now)
        };
        self.birth_dates.extract_if(.., is_false).count() > 0
    }
}

/// An entry is also screened by the names, dates and identifiers of one that was merged into it.
pub fn add_merged(subject: &mut Subject, merged: &Subject) {
    subject.names.extend_from_slice(&merged.names);
    subject.birth_dates.extend_from_slice(&merged.birth_dates);
    subject.identifiers.extend_from_slice(&merged.identifiers);
}

/// Listed subjects, indexed for screening.
pub struct Screener {
    /// Each with whether it is a former entry.
    subjects: Vec<(Subject, bool)>,
    index: NameIndex,
}

/// The subjects that have a name or a number in common with a customer. Only they are needed for the verdict.
pub struct Leads {
    found: BTreeMap<usize, Evidence>,
    min_score: u8,
    not_checked: Option<NotChecked>,
}

/// What a customer has in common with one subject.
#[derive(Default)]
struct Evidence {
    names: Vec<NameMatch>,
    /// Positions among the subject's.
    identifiers: Vec<usize>,
}

struct NameMatch {
    /// The position among the subject's names.
    position: usize,
    score: u8,
    reasons: Vec<Reason>,
}

impl Screener {
    /// Takes each subject with whether it is a former entry.
    pub fn new(subjects: Vec<(Subject, bool)>) -> Self {
        let mut index = NameIndex::default();
        index.keeps_names = true;
        subjects.iter().for_each(|(subject, _)| index.add(subject));
        // So that the first customer does not wait.
        index.classes().for_each(drop);
        Self { subjects, index }
    }

    /// The subject of a hit.
    pub fn subject(&self, position: usize) -> Option<&Subject> {
        self.subjects.get(position).map(|(subject, _)| subject)
    }

    /// Whether an identifier is long enough to be compared, and neither rounded nor typed only to fill a field.
    pub fn compares_identifier(identifier: &str) -> bool {
        !number::readings(identifier).is_empty()
    }

    /// Finds the subjects with this score or more, and those with one of the customer's identifiers.
    pub fn screen(&self, customer: &Customer, min_score: u8) -> Finding {
        self.index.leads(customer, min_score).finding(customer, |at| self.subjects.get(at))
    }
}

impl NameIndex {
    /// The first half of [`Screener::screen`].
    pub fn leads(&self, customer: &Customer, min_score: u8) -> Leads {
        let mut found = BTreeMap::<usize, Evidence>::new();
        let numbers = customer.identifiers.iter().flat_map(|text| number::readings(text));
        for (subject, position) in numbers.flat_map(|number| self.with_number(&number)) {
            position.into_iter().for_each(|position| found.entry(subject).or_default().identifiers.push(position));
        }
        let least = min_score.min(DEFAULT_MIN_SCORE).saturating_sub_signed(SAME_BIRTH_DAY).max(1);
        let class = customer.kind.map(Class::of);
        let not_checked = self.find_name(&customer.name, class, least, &mut found);
        for alias in &customer.aliases {
            self.find_name(alias, class, least, &mut found);
        }
        for (part, class) in parts(&customer.name, class) {
            self.find_name(&part, class, least, &mut found);
        }
        Leads { found, min_score, not_checked }
    }

    fn find_name(
        &self,
        text: &str,
        class: Option<Class>,
        least: u8,
        found: &mut BTreeMap<usize, Evidence>,
    ) -> Option<NotChecked> {
        if text.trim().chars().count() > subject::Name::MAX_CHARS {
            return Some(NotChecked::TooLong);
        }
        let mut add = |(subject, position): Place, score, reasons| {
            found.entry(subject).or_default().names.push(NameMatch { position, score, reasons });
        };
        let tokens = tokens(text);
        // An equal name is found under any kind, because banks and authorities can have that wrong.
        for place in self.classes().flat_map(|names| names.equal_to(&tokens).filter_map(move |at| names.place(at))) {
            add(place, OTHER_SPACES_SCORE, vec![Reason::SameName]);
        }
        if tokens.len() > WORDS_MAX {
            return Some(NotChecked::TooLong);
        }
        let has_lost_letters = text.contains(['\u{fffd}', '?']);
        let is_unknown = has_lost_letters || tokens.iter().any(|token| token.script == Script::Other);
        let mut problem = is_unknown.then_some(NotChecked::UnknownLetters);
        let mut has_name = false;
        for names in self.classes().filter(|names| class.is_none_or(|class| class == names.index.class)) {
            let index = names.index;
            let asked = Name::new(tokens.clone(), index.class);
            if !has_word(&asked) {
                continue;
            }
            has_name = true;
            let candidates = index.candidates(&asked);
            let is_common = index.class == Class::Organization && has_only_common_words(&asked);
            let is_part = index.class == Class::Person && minor_words::without_titles(&tokens) < 2;
            problem = problem
                .or(is_common.then_some(NotChecked::OnlyCommonWords))
                .or((is_part && (class.is_some() || !candidates.is_empty())).then_some(NotChecked::OneWord));
            for (listed, place) in candidates.into_iter().filter_map(|at| Some((names.name(at), names.place(at)?))) {
                let comparison = Comparison::new(&asked, &listed);
                let score = comparison.score();
                if score >= least {
                    add(place, score, comparison.reasons());
                }
            }
        }
        problem.or((!has_name).then_some(NotChecked::NoName))
    }
}

impl Leads {
    /// Their positions in the index.
    pub fn subjects(&self) -> Vec<usize> {
        self.found.keys().copied().collect()
    }

    /// `subject_at` gives each as it was indexed, with whether it is a former entry, or leaves it out.
    pub fn finding<'a>(
        self,
        customer: &Customer,
        subject_at: impl Fn(usize) -> Option<&'a (Subject, bool)>,
    ) -> Finding {
        let hit = |(at, evidence)| Self::hit(customer, at, subject_at(at)?, evidence, self.min_score);
        let mut hits: Vec<Hit> = self.found.into_iter().filter_map(hit).collect();
        hits.sort_by_key(|hit| Reverse((hit.verdict, hit.score)));
        Finding { hits, not_checked: self.not_checked }
    }

    fn hit(
        customer: &Customer,
        at: usize,
        (subject, is_former): &(Subject, bool),
        evidence: Evidence,
        min_score: u8,
    ) -> Option<Hit> {
        let identifiers: Vec<&Identifier> =
            evidence.identifiers.iter().filter_map(|at| subject.identifiers.get(*at)).collect();
        // A company is founded, registered and renamed on different days.
        let birth =
            birth::best(&customer.birth_dates, &subject.birth_dates).filter(|_| subject.kind == SubjectKind::Person);
        let agreement = birth.map(|(agreement, _)| agreement);
        let (has_day, has_identifier) = (agreement == Some(Agreement::SameDay), !identifiers.is_empty());
        if agreement == Some(Agreement::FarApart) && !has_identifier {
            return None;
        }
        let is_weak =
            |name: &NameMatch| subject.names.get(name.position).is_some_and(|it| it.quality == NameQuality::Weak);
        // INVARIANT: a weak alias alone is never a hit.
        let names = evidence.names.into_iter().filter(|name| !is_weak(name) || has_day || has_identifier);
        let strong_score = |name: &NameMatch| if is_weak(name) { 0 } else { name.score };
        let best = names.max_by_key(|name| {
            (strong_score(name) >= DEFAULT_MIN_SCORE, name.score, !is_weak(name), Reverse(name.position))
        });
        let best_strong = best.as_ref().map_or(0, strong_score);
        let (name, mut score, mut reasons) = match best {
            Some(mut best) => {
                best.reasons.extend(is_weak(&best).then_some(Reason::WeakAlias));
                (subject.names.get(best.position).map(|name| name.full.clone()), best.score, best.reasons)
            }
            None if has_identifier => (None, 0, vec![Reason::OtherName]),
            None => return None,
        };
        for (reason, points) in other_data(customer, subject, birth) {
            // Only an equal name has 100.
            score = score.saturating_add_signed(points).min(score.max(99));
            reasons.push(reason);
        }
        for identifier in &identifiers {
            let (kind, listed) = (identifier.kind.clone(), identifier.value.clone());
            reasons.push(match identifier.is_forged() {
                true => Reason::ForgedIdentifier { kind, listed },
                false => Reason::SameIdentifier { kind, listed },
            });
            score = score.max(IDENTIFIER_SCORE);
        }
        reasons.dedup();
        // INVARIANT: a name alone is never certain. The true holder of a forged document has its name and its day of birth.
        // Twins have one day of birth, and often similar names.
        let is_doubtful = |reason: &Reason| {
            matches!(reason, Reason::SimilarWord { .. } | Reason::ShortenedWord { .. } | Reason::OtherKind { .. })
        };
        let is_confirmed = match has_identifier {
            true => best_strong >= DEFAULT_MIN_SCORE && !identifiers.iter().any(|it| it.is_forged()),
            false => {
                best_strong >= CERTAIN_MIN_SCORE
                    && has_day
                    && customer.birth_dates.len() == 1
                    && !reasons.iter().any(is_doubtful)
            }
        };
        let is_certain = is_confirmed && !is_former && agreement < Some(Agreement::Different);
        let verdict = if is_certain { Verdict::Certain } else { Verdict::Possible };
        (score >= min_score || has_identifier).then_some(Hit { subject: at, name, verdict, score, reasons })
    }
}

/// Other names that may be in a customer's: the holders of a joint account, or a sole trader.
fn parts(name: &str, class: Option<Class>) -> Vec<(String, Option<Class>)> {
    const PARTS_MAX: usize = 8;
    let is_conjunction =
        |word: &&str| ["&", "+", "and", "or", "und", "et", "и", "c/o"].contains(&word.to_lowercase().as_str());
    let words: Vec<&str> = name.split_whitespace().collect();
    let people = words.split(is_conjunction).filter(|part| (2..words.len()).contains(&part.len()));
    let people = people.map(|part| (part.join(" "), Some(Class::Person)));
    let lines =
        name.split([';', '/', '|']).filter(|part| part.len() < name.len() && part.split_whitespace().count() > 1);
    let may_be_trader = class == Some(Class::Organization) && words.len() <= 4;
    let trader = may_be_trader.then(|| (name.to_owned(), Some(Class::Person)));
    trader.into_iter().chain(lines.map(|part| (part.to_owned(), class))).chain(people).take(PARTS_MAX).collect()
}

/// What kind, date of birth and country say, and what each adds to the score.
fn other_data(
    customer: &Customer,
    subject: &Subject,
    birth: Option<(Agreement, DateRange)>,
) -> impl Iterator<Item = (Reason, i8)> {
    let is_other_kind = customer.kind.is_some_and(|kind| Class::of(kind) != Class::of(subject.kind));
    let kind = is_other_kind.then_some((Reason::OtherKind { listed: subject.kind }, OTHER_KIND));
    let date = birth.map(|(agreement, listed)| match agreement {
        Agreement::SameDay => (Reason::SameBirthDay, SAME_BIRTH_DAY),
        Agreement::Fits => (Reason::BirthDateFits { listed }, 0),
        Agreement::Near => (Reason::NearBirthDate { listed }, 0),
        Agreement::Different | Agreement::FarApart => (Reason::OtherBirthDate { listed }, OTHER_BIRTH_DATE),
    });
    let mut listed = subject.nationalities.clone();
    listed.extend(subject.addresses.iter().filter_map(|address| address.country));
    listed.extend(subject.identifiers.iter().filter_map(|identifier| identifier.country));
    listed.sort_unstable();
    listed.dedup();
    let country = match customer.countries.iter().find(|country| listed.contains(country)) {
        Some(country) => Some((Reason::SameCountry { country: *country }, 0)),
        None if listed.is_empty() || customer.countries.is_empty() => None,
        // People move, and have second passports.
        None if birth.is_some_and(|(agreement, _)| agreement <= Agreement::Near) => {
            Some((Reason::OtherCountry { listed }, 0))
        }
        None => Some((Reason::OtherCountry { listed }, OTHER_COUNTRY)),
    };
    [kind, date, country].into_iter().flatten()
}

/// Whether it is more than initials and numbers. Ships and aircraft can be named by a code.
fn has_word(name: &Name) -> bool {
    name.words(name.all()).map(|term| &term.word).any(|word| {
        let letters = word.letters.iter().filter(|letter| letter.is_ascii_lowercase()).count();
        let is_counted =
            word.script != Script::Latin || name.class == Class::Craft && letters > 0 && name.written.len() > 1;
        word.letters.len() > 1 && (is_counted || 2 * letters >= word.letters.len())
    })
}

fn has_only_common_words(name: &Name) -> bool {
    let mut words = name.words(name.main).map(|term| &term.word);
    name.main.count_ones() < 3 && words.all(|word| word.is_frequent && word.rarity < DISTINCTIVE_BITS)
}

#[cfg(test)]
mod tests;
