//! Searches the further cells of a row, and keeps the hits that say something new.

use std::collections::{BTreeSet, HashSet};
use std::sync::{PoisonError, RwLock};

use comity_core::subjects::subject::{CountryCode, SubjectKind};
use comity_names::{Customer, Finding, Hit, Reason, Screener, TEXT_MAX_CHARS};

use crate::cell::{CellTextStatus, FurtherCell};
use crate::party::{Role, ScreenedParty};

/// How many texts without a hit are remembered, and how long each may be.
const CLEAR_TEXTS_MAX: usize = 100_000;
const CLEAR_TEXT_MAX_BYTES: usize = 200;
/// The pieces of a long cell overlap by more than the length of a name.
const OVERLAP_CHARS: usize = 600;
/// Two cells are seldom one name, so they must be more alike.
const NEIGHBOURS_MIN_SCORE: u8 = 92;
/// Names with this score differ at most in their spaces, or in a legal form.
const EQUAL_MIN_SCORE: u8 = 97;
/// The most words before the number of a voyage that are tried as the name of a ship.
const SHIP_WORDS_MAX: usize = 5;
const SHIP_SEPARATORS: [&str; 12] = ["/", "\\", "|", ";", ",", "+", "&", " - ", " and ", " AND ", " or ", " OR "];
/// The most parts of one cell that are each tried as the name of a ship.
const SHIPS_MAX: usize = 20;

/// What the parties of a row have found.
#[derive(Default)]
pub(crate) struct PartyFindings {
    hits: Vec<PartyHit>,
    /// Each subject that a cell or text is like, even if that has added no hit, with that text without its spaces.
    in_texts: Vec<(usize, String)>,
}

struct PartyHit {
    /// Its position among the parties.
    party: usize,
    subject: usize,
    /// The reasons that are equal identifiers.
    numbers: Vec<Reason>,
}

/// Remembers the texts that have found nothing, because most columns have few different values.
#[derive(Default)]
pub(crate) struct CellSearch {
    clear: RwLock<HashSet<(CellTextStatus, u8, String)>>,
}

impl PartyFindings {
    pub(crate) fn add(&mut self, party: usize, customer: &Customer, finding: &Finding) {
        for hit in &finding.hits {
            self.hits.push(PartyHit { party, subject: hit.subject, numbers: numbers(hit).cloned().collect() });
            self.in_texts.extend(customer.is_text.then(|| (hit.subject, without_spaces(&customer.name))));
        }
    }

    /// INVARIANT: a cell's hit is dropped only for a party's hit on the same subject, whose dismissal covers that cell.
    /// So neither a party's date of birth nor its account clears a cell, which may mean a relative or the payer.
    fn is_new(&self, hit: &Hit, cell: &FurtherCell, parties: &[ScreenedParty]) -> bool {
        let covers_cell = |known: &&PartyHit| {
            let has_account = parties.get(known.party).is_some_and(|party| !party.accounts.is_empty());
            known.subject == hit.subject && !cell.varies && (cell.party == Some(known.party) || !has_account)
        };
        let covering = || self.hits.iter().filter(covers_cell);
        let hit_parties = || covering().filter_map(|known| parties.get(known.party));
        if hit_parties().any(|party| party.role == Role::Text && party.customer.name == cell.text) {
            return false;
        }
        let named = hit_parties().filter(|party| party.role != Role::Text);
        let has_new_name =
            hit.name.is_some() && !named.flat_map(ScreenedParty::names).any(|name| hit.repeats(&cell.text, name));
        let is_known = |number: &Reason| covering().any(|known| known.numbers.contains(number));
        let says_more = has_new_name || !numbers(hit).all(is_known);
        let text = without_spaces(&cell.text);
        match cell.reading {
            CellTextStatus::Unread(_) => false,
            CellTextStatus::OfParty => covering().next().is_none(),
            CellTextStatus::Ship => covering().next().is_none() && !self.in_texts.contains(&(hit.subject, text)),
            CellTextStatus::Text | CellTextStatus::Name | CellTextStatus::UnreadableName | CellTextStatus::Craft => {
                says_more
            }
            CellTextStatus::Lines | CellTextStatus::Neighbours => {
                says_more && !self.in_texts.iter().any(|(subject, part)| *subject == hit.subject && text.contains(part))
            }
        }
    }
}

impl CellSearch {
    /// Searches the cells of one row, and returns each new hit with the position of its cell. The same text gives the
    /// same hit only once in a row.
    pub(crate) fn hits(
        &self,
        screener: &Screener,
        (parties, cells): (&[ScreenedParty], &[FurtherCell]),
        mut known: PartyFindings,
        min_score: u8,
    ) -> Vec<(usize, Hit)> {
        let mut found: Vec<(usize, Hit)> = Vec::new();
        for (position, cell) in cells.iter().enumerate() {
            let hits = self.search(screener, cell, min_score);
            let subjects = Vec::from_iter(hits.iter().map(|hit| (hit.subject, without_spaces(&cell.text))));
            for hit in hits {
                if !known.is_new(&hit, cell, parties) {
                    continue;
                }
                let is_same = |(at, other): &(usize, Hit)| {
                    (other.subject, other.holder()) == (hit.subject, hit.holder())
                        && cells.get(*at).is_some_and(|other| other.text == cell.text)
                };
                if !found.iter().any(is_same) {
                    found.push((position, hit));
                }
            }
            known.in_texts.extend(subjects);
        }
        found
    }

    fn search(&self, screener: &Screener, cell: &FurtherCell, min_score: u8) -> Vec<Hit> {
        let key = (cell.reading, min_score, cell.text.clone());
        if self.clear.read().unwrap_or_else(PoisonError::into_inner).contains(&key) {
            return Vec::new();
        }
        let as_name = |kind| Customer { name: cell.text.clone(), kind: Some(kind), ..Customer::default() };
        let as_texts = || -> Vec<Hit> {
            let texts = pieces(&cell.text).into_iter().map(|piece| ScreenedParty::text(piece.to_owned()).customer);
            texts.flat_map(|text| screen(screener, &text, min_score).hits).collect()
        };
        let hits = match cell.reading {
            CellTextStatus::Unread(_) => Vec::new(),
            CellTextStatus::Craft => screener.screen(&as_name(SubjectKind::Vessel), min_score).hits,
            CellTextStatus::Ship => ships(screener, &cell.text, min_score),
            CellTextStatus::Neighbours => {
                let person = Customer { is_text: true, ..as_name(SubjectKind::Person) };
                screener.screen(&person, min_score.max(NEIGHBOURS_MIN_SCORE)).hits
            }
            CellTextStatus::Name if !cell.text.contains(' ') => {
                let mut hits = as_texts();
                let name = Customer { name: cell.text.clone(), ..Customer::default() };
                hits.extend(screener.screen(&name, min_score.max(EQUAL_MIN_SCORE)).hits);
                hits
            }
            CellTextStatus::Text
            | CellTextStatus::Name
            | CellTextStatus::UnreadableName
            | CellTextStatus::OfParty
            | CellTextStatus::Lines => as_texts(),
        };
        if hits.is_empty() && cell.text.len() <= CLEAR_TEXT_MAX_BYTES {
            let mut clear = self.clear.write().unwrap_or_else(PoisonError::into_inner);
            if clear.len() >= CLEAR_TEXTS_MAX {
                clear.clear();
            }
            clear.insert(key);
        }
        hits
    }
}

/// The ships in a cell that may have one, as if `M/V` stood before its text.
fn ships(screener: &Screener, text: &str, min_score: u8) -> Vec<Hit> {
    let mut hits = screener.screen(&ScreenedParty::text(format!("M/V {text}")).customer, min_score).hits;
    // One cell can name a feeder and an ocean vessel.
    let parted = SHIP_SEPARATORS.iter().fold(text.to_owned(), |text, separator| text.replace(separator, "\n"));
    for part in parted.lines().map(str::trim).filter(|part| !part.is_empty() && *part != text).take(SHIPS_MAX) {
        hits.extend(screener.screen(&ScreenedParty::text(format!("M/V {part}")).customer, min_score).hits);
    }
    // A name can run into the number of its voyage: the letters of `TERN I V.012W` are read as one word.
    for (end, _) in text.match_indices([' ', '/']).take(SHIP_WORDS_MAX) {
        let (name, rest) = text.split_at(end);
        if rest.contains(char::is_numeric) {
            let ship = Customer { name: name.to_owned(), kind: Some(SubjectKind::Vessel), ..Customer::default() };
            hits.extend(screener.screen(&ship, min_score.max(EQUAL_MIN_SCORE)).hits);
        }
    }
    let mut seen = BTreeSet::new();
    let is_ship = |hit: &Hit| screener.subject(hit.subject).is_some_and(|it| it.kind == SubjectKind::Vessel);
    hits.retain(|hit| is_ship(hit) && seen.insert(hit.subject));
    hits
}

/// Screens a party or a text. A text that is only a country, such as `Hong Kong`, needs an equal name.
pub(crate) fn screen(screener: &Screener, customer: &Customer, min_score: u8) -> Finding {
    let mut finding = screener.screen(customer, min_score);
    if customer.is_text && !finding.hits.is_empty() && CountryCode::of_text(&customer.name).is_some() {
        finding.hits.retain(|hit| hit.reasons == [Reason::SameName]);
    }
    finding
}

fn without_spaces(text: &str) -> String {
    text.split_whitespace().collect()
}

fn numbers(hit: &Hit) -> impl Iterator<Item = &Reason> {
    hit.reasons.iter().filter(|it| matches!(it, Reason::SameIdentifier { .. } | Reason::ForgedIdentifier { .. }))
}

/// A text in pieces that are short enough to be searched.
fn pieces(text: &str) -> Vec<&str> {
    let offset = |text: &str, chars: usize| text.char_indices().nth(chars).map(|(at, _)| at);
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some((end, next)) = offset(rest, TEXT_MAX_CHARS).zip(offset(rest, TEXT_MAX_CHARS - OVERLAP_CHARS)) {
        pieces.push(rest.split_at(end).0);
        rest = rest.split_at(next).1;
    }
    pieces.push(rest);
    pieces
}
