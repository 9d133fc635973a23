//! Weighs what a customer has in common with one listed subject.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_core::subjects::subject::{Identifier, NameQuality, Subject, SubjectKind};
use comity_core::values::edtf::DateRange;

use crate::birth::{self, Agreement};
use crate::comparison::SCORE_AT_ALLOWANCE;
use crate::customer::Customer;
use crate::listed_subject::ListedSubject;
use crate::name::Class;
use crate::verdict::{Hit, Namesake, Reason, Verdict};
use crate::{holders, number};

/// The lowest score of a name that the day of birth makes certain.
const CERTAIN_MIN_SCORE: u8 = 90;
/// A name with this score has no room for a second party.
const WHOLE_MIN_SCORE: u8 = 92;
/// The score of an equal identifier under another name.
const IDENTIFIER_SCORE: u8 = 95;

// What is added to the score of the name.
pub(crate) const SAME_BIRTH_DAY: i8 = 10;
/// For a date that fits, since the other syllable is then likely a typing error.
const DATE_FOR_SYLLABLE: u8 = 5;
const OTHER_BIRTH_DATE: i8 = -12;
const OTHER_KIND: i8 = -10;

/// What a customer has in common with one subject.
#[derive(Default)]
pub(crate) struct Evidence {
    names: BTreeMap<MatchedWords, Vec<NameMatch>>,
    /// Positions among the subject's [numbers](number::of_subject).
    identifiers: Vec<usize>,
    /// Whether one of them is given as the customer's, and does not only stand in a text.
    has_own_identifier: bool,
}

/// Which of the customer's words are like a listed name.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MatchedWords {
    /// A name of the customer as a whole.
    Customer,
    /// One of several parties.
    Holder(String),
    /// Some words of a longer text, and whether the other words are enough to name another party.
    Run(String, bool),
    /// The same for words that have the letters of the name.
    Glued(String, bool),
}

pub(crate) struct NameMatch {
    /// The position among the subject's names.
    pub(crate) position: usize,
    pub(crate) score: u8,
    pub(crate) reasons: Vec<Reason>,
    /// Whether the customer's kind is surely that of this name.
    pub(crate) has_kind: bool,
    pub(crate) has_other_syllable: bool,
}

/// A customer beside a subject.
struct Pair<'a> {
    customer: &'a Customer,
    subject: &'a Subject,
    is_former: bool,
    /// Whether the customer's date of birth may be the subject's, although it is not among the subject's own.
    may_be_born_then: bool,
    /// Whether the customer's dates are surely the dates of birth of the one person whom it names.
    has_one_persons_dates: bool,
    /// Those of the subject's that the customer has, too.
    identifiers: Vec<&'a Identifier>,
    has_own_identifier: bool,
    birth: Option<(Agreement, DateRange)>,
}

impl Evidence {
    pub(crate) fn add(&mut self, whose: MatchedWords, name: NameMatch) {
        self.names.entry(whose).or_default().push(name);
    }

    pub(crate) fn add_identifier(&mut self, position: usize, is_own: bool) {
        self.has_own_identifier |= is_own;
        if !self.identifiers.contains(&position) {
            self.identifiers.push(position);
        }
    }

    /// One hit at most for each party in the customer's name. Without any, the subject may be a namesake.
    pub(crate) fn hits(
        mut self,
        customer: &Customer,
        at: usize,
        ListedSubject { subject, is_former, other_births }: &ListedSubject,
        min_score: u8,
    ) -> (Vec<Hit>, Option<Namesake>) {
        let numbers = if self.identifiers.is_empty() { Cow::default() } else { number::of_subject(subject) };
        let identifiers = self.identifiers.iter().filter_map(|at| numbers.get(*at)).collect();
        // A company is founded, registered and renamed on different days.
        let birth =
            birth::best(&customer.birth_dates, &subject.birth_dates).filter(|_| subject.kind == SubjectKind::Person);
        let has_own_identifier = self.has_own_identifier;
        let may_be_born_then = other_births.allow(&customer.birth_dates);
        let is_former = *is_former;
        let has_one_persons_dates = birth.is_some() && !customer.shares_dates && holders::is_one_person(customer);
        let pair = Pair {
            customer,
            subject,
            is_former,
            may_be_born_then,
            has_one_persons_dates,
            identifiers,
            has_own_identifier,
            birth,
        };
        let is_whole =
            self.names.entry(MatchedWords::Customer).or_default().iter().any(|name| name.score >= WHOLE_MIN_SCORE);
        let mut found = Vec::new();
        for (whose, names) in &self.names {
            // A run says nothing new of a name that is a hit as a whole.
            let is_known = |hit: &Hit| hit.holder().is_none() && hit.name.is_some();
            let is_wanted = match whose {
                MatchedWords::Customer | MatchedWords::Holder(_) => true,
                MatchedWords::Run(..) => !is_whole && !found.iter().any(is_known),
                // These come last.
                MatchedWords::Glued(..) => !is_whole && found.is_empty(),
            };
            if is_wanted {
                found.extend(pair.hit(at, whose, names, min_score));
            }
        }
        if found.is_empty() {
            let undated = Pair { birth: None, ..pair };
            let is_hit = || self.names.iter().any(|(whose, names)| undated.hit(at, whose, names, min_score).is_some());
            return (found, birth.filter(|_| is_hit()).map(|(_, born)| Namesake { subject: at, born }));
        }
        // Of two texts that overlap, the shorter one says better who is meant.
        found.sort_by_key(|hit| {
            (Reverse((hit.verdict, hit.score, hit.name.is_some())), hit.holder().map_or(usize::MAX, str::len))
        });
        let mut hits: Vec<Hit> = Vec::new();
        for hit in found {
            let is_other = |kept: &Hit| {
                kept.holder().zip(hit.holder()).is_some_and(|(kept, holder)| holders::are_different(kept, holder))
            };
            if hits.is_empty() || (hit.name.is_some() && hits.iter().all(is_other)) {
                hits.push(hit);
            }
        }
        (hits, None)
    }
}

impl Pair<'_> {
    fn hit(&self, at: usize, whose: &MatchedWords, names: &[NameMatch], min_score: u8) -> Option<Hit> {
        let Self { customer, subject, identifiers, .. } = self;
        let agreement = self.birth.map(|(agreement, _)| agreement);
        let (has_day, has_identifier) = (agreement == Some(Agreement::SameDay), !identifiers.is_empty());
        // INVARIANT: what may be another party's never counts against a hit.
        let (part, is_alone) = match whose {
            MatchedWords::Customer => (None, true),
            MatchedWords::Holder(holder) => (Some(holder), false),
            MatchedWords::Run(run, has_other_party) | MatchedWords::Glued(run, has_other_party) => {
                (Some(run), !has_other_party)
            }
        };
        // Any word before or after the listed name can make it that of a firm or a couple.
        let has_own_dates = part.is_none() && self.has_one_persons_dates && !self.may_be_born_then;
        if agreement == Some(Agreement::FarApart) && has_own_dates && !has_identifier {
            return None;
        }
        let is_weak =
            |name: &NameMatch| subject.names.get(name.position).is_some_and(|it| it.quality == NameQuality::Weak);
        let country = self.country(is_alone);
        let is_local_body =
            Class::of(subject.kind) == Class::Organization && matches!(country, Some(Reason::SameCountry { .. }));
        // INVARIANT: a weak alias alone is never a hit.
        let is_backed = |name: &NameMatch| {
            has_day || has_identifier || (is_local_body && part.is_none() && name.reasons == [Reason::SameName])
        };
        let names = names.iter().filter(|name| !is_weak(name) || is_backed(name));
        let strong_score = |name: &NameMatch| if is_weak(name) { 0 } else { name.score };
        let best = names.max_by_key(|name| {
            let is_strong = strong_score(name) >= SCORE_AT_ALLOWANCE;
            (
                is_strong,
                name.has_other_syllable && agreement == Some(Agreement::Fits),
                name.score,
                !is_weak(name),
                Reverse(name.position),
                !name.has_kind,
            )
        });
        let (best_strong, has_kind) = best.as_ref().map_or((0, true), |best| (strong_score(best), best.has_kind));
        let (name, mut score, mut reasons) = match best {
            Some(best) => {
                let reasons = best.reasons.iter().cloned().chain(is_weak(best).then_some(Reason::WeakAlias));
                (subject.names.get(best.position).map(|name| name.full.clone()), best.score, reasons.collect())
            }
            None if has_identifier && part.is_none() => (None, 0, vec![Reason::OtherName]),
            None => return None,
        };
        if agreement == Some(Agreement::Fits) && best.is_some_and(|best| best.has_other_syllable) {
            score += DATE_FOR_SYLLABLE;
        }
        let other_data = [self.kind().filter(|_| has_kind), self.date(has_own_dates)];
        for (reason, points) in other_data.into_iter().flatten() {
            // Only an equal name has 100.
            score = score.saturating_add_signed(points).min(score.max(99));
            reasons.push(reason);
        }
        // INVARIANT: a country clears nobody. People move, and have second passports.
        reasons.extend(country);
        for identifier in identifiers {
            let (kind, listed) = (identifier.kind.clone(), identifier.value.clone());
            reasons.push(match identifier.is_forged() {
                true => Reason::ForgedIdentifier { kind, listed },
                false => Reason::SameIdentifier { kind, listed },
            });
            score = score.max(IDENTIFIER_SCORE);
        }
        reasons.dedup();
        // INVARIANT: a name alone is never certain. The true holder of a forged document has its name and its day of
        // birth. Twins have one day of birth, and often similar names.
        let is_doubtful = |reason: &Reason| matches!(reason, Reason::SimilarWord { .. } | Reason::ShortenedWord { .. });
        let is_confirmed = match self.has_own_identifier {
            true => best_strong >= SCORE_AT_ALLOWANCE && !identifiers.iter().any(|it| it.is_forged()),
            false => {
                best_strong >= CERTAIN_MIN_SCORE
                    && has_day
                    && customer.birth_dates.len() == 1
                    && self.kind().is_none()
                    && !matches!(whose, MatchedWords::Run(..) | MatchedWords::Glued(..))
                    && !reasons.iter().any(is_doubtful)
            }
        };
        let is_certain = is_confirmed && !self.is_former && agreement < Some(Agreement::Different);
        let verdict = if is_certain { Verdict::Certain } else { Verdict::Possible };
        reasons.splice(..0, part.map(|part| Reason::PartOfName { customer: part.clone() }));
        let is_glued = matches!(whose, MatchedWords::Glued(..));
        (score >= min_score || has_identifier).then_some(Hit { subject: at, name, verdict, score, reasons, is_glued })
    }

    /// What the kind says, and what it adds to the score.
    fn kind(&self) -> Option<(Reason, i8)> {
        let listed = self.subject.kind;
        let is_other = self.customer.kind.is_some_and(|kind| Class::of(kind) != Class::of(listed));
        is_other.then_some((Reason::OtherKind { listed }, OTHER_KIND))
    }

    fn date(&self, is_own: bool) -> Option<(Reason, i8)> {
        self.birth.map(|(agreement, listed)| match agreement {
            Agreement::SameDay => (Reason::SameBirthDay, SAME_BIRTH_DAY),
            Agreement::Fits => (Reason::BirthDateFits { listed }, 0),
            Agreement::Near => (Reason::NearBirthDate { listed }, 0),
            Agreement::Different | Agreement::FarApart if is_own => {
                (Reason::OtherBirthDate { listed }, OTHER_BIRTH_DATE)
            }
            Agreement::Different | Agreement::FarApart => (Reason::SharedBirthDate { listed }, 0),
        })
    }

    fn country(&self, is_own: bool) -> Option<Reason> {
        let Self { customer, subject, .. } = self;
        let mut listed = subject.nationalities.clone();
        listed.extend(subject.addresses.iter().filter_map(|address| address.country));
        listed.extend(subject.identifiers.iter().filter_map(|identifier| identifier.country));
        listed.sort_unstable();
        listed.dedup();
        match customer.countries.iter().find(|country| listed.contains(country)) {
            Some(country) => Some(Reason::SameCountry { country: *country }),
            None if listed.is_empty() || customer.countries.is_empty() || !is_own => None,
            None => Some(Reason::OtherCountry { listed }),
        }
    }
}
