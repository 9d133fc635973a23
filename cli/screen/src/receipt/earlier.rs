//! The codes that the alerts of a row had while earlier matchers read it in another way. Decisions have those codes.

use super::lines::{CustomerLine, HitLine};
use crate::alert::Alert;
use crate::answer::{Answer, ListHit, Unchecked};
use crate::key::ReceiptKey;

/// The earlier codes of one row under one id.
#[derive(Default)]
pub(super) struct EarlierCodes {
    /// For each hit of the present answer, the earlier hit, if there was one.
    pub(super) hits: Vec<Option<HitLine>>,
    pub(super) not_checked: Option<Alert>,
}

impl EarlierCodes {
    /// The earlier codes whose decisions still hold, because the row's earlier id still counts as an id, or because the
    /// row needed none.
    pub(super) fn still_valid(key: &ReceiptKey, answer: &Answer<'_>) -> Self {
        let earlier = answer.earlier.as_deref().filter(|earlier| !has_lost_id(answer, earlier));
        let Some(earlier) = earlier else { return Self::default() };
        let mut codes = Self::of(key, answer, earlier, earlier.own_id.as_deref());
        for (code, hit) in codes.hits.iter_mut().zip(&answer.hits) {
            code.take_if(|_| answer.may_be_of_one_payment(hit));
        }
        codes
    }

    /// The earlier codes that rested on a reference or a payer's number, which no longer counts as an id.
    pub(super) fn lapsed(key: &ReceiptKey, answer: &Answer<'_>) -> Vec<Self> {
        let earlier = answer.earlier.as_deref().unwrap_or(answer);
        let reference = earlier.has_reference.then_some(earlier.id.as_str());
        let number = earlier.own_id.as_deref().filter(|_| answer.may_be_payment || has_lost_id(answer, earlier));
        reference.into_iter().chain(number).map(|id| Self::of(key, answer, earlier, Some(id))).collect()
    }

    fn of(key: &ReceiptKey, answer: &Answer<'_>, earlier: &Answer<'_>, id: Option<&str>) -> Self {
        let line = CustomerLine::with_id(key, earlier, id);
        let line_of = |hit| {
            let (then, line) = earlier.hits.iter().zip(&line.hits).nth(same_hit(answer, hit, earlier)?)?;
            // INVARIANT: a decision covers only what a person has seen, and nobody has seen this hit as certain.
            let is_covered = hit.verdict <= then.verdict && (id.is_some() || earlier.identifies(then));
            is_covered.then(|| line.clone())
        };
        let not_checked = line.not_checked_alert.filter(|_| unchecked(answer) == unchecked(earlier));
        Self { hits: answer.hits.iter().map(line_of).collect(), not_checked }
    }

    pub(super) fn hit(&self, at: usize) -> Option<&HitLine> {
        self.hits.get(at)?.as_ref()
    }
}

fn has_lost_id(answer: &Answer<'_>, earlier: &Answer<'_>) -> bool {
    earlier.own_id.is_some() && earlier.own_id != answer.own_id
}

/// The position among the earlier hits of the one with the same entry, in the same text. A party's hit may have been
/// a cell's, and a name may have been a part of a text.
fn same_hit(answer: &Answer<'_>, hit: &ListHit<'_>, earlier: &Answer<'_>) -> Option<usize> {
    let alike_in = |other: &Answer<'_>| -> Vec<usize> {
        let is_alike = |it: &ListHit<'_>| {
            let Some((then, now)) = other.text_of(it).zip(answer.text_of(hit)) else { return false };
            // A party's name can be made of several cells.
            let may_be_part = it.party.column.is_some() && hit.party.column.is_none();
            std::ptr::eq(it.entry, hit.entry) && (then == now || (may_be_part && now.contains(then)))
        };
        other.hits.iter().enumerate().filter(|(_, it)| is_alike(it)).map(|(at, _)| at).collect()
    };
    let candidates = alike_in(earlier);
    if let ([only], [_]) = (candidates.as_slice(), alike_in(answer).as_slice()) {
        return Some(*only);
    }
    let is_same_party = |then: &ListHit<'_>| {
        let is_same_place = then.party.column.is_some() || then.party.position == hit.party.position;
        then.party.name == hit.party.name && is_same_place
    };
    candidates.into_iter().find(|at| earlier.hits.get(*at).is_some_and(is_same_party))
}

/// Why an answer was not checked, and which of its names.
fn unchecked<'a>(answer: &'a Answer<'_>) -> (Option<Unchecked>, &'a String, Vec<&'a String>) {
    let first = answer.not_checked_party.as_ref().map_or(&answer.name, |party| &party.name);
    let others: Vec<&String> = answer.also_not_checked.iter().map(|party| &party.name).collect();
    (answer.not_checked, first, others)
}
