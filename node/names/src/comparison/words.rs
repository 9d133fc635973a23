//! The ways in which a word of a customer's name may stand for one of a listed name.

use crate::letters::{Script, may_be_initial};
use crate::minor_words::{is_english_group_word, is_group_word};
use crate::name::{Class, Name, Term};
use crate::word::Likeness;

/// The word is equal without its case ending, its attached preposition or its assimilation.
const BASE_FORM: f32 = 0.25;
/// The word for a movement, in another language.
const TRANSLATED: f32 = 0.5;
pub(super) const INITIAL: f32 = 1.0;
const ABBREVIATED: f32 = 1.5;
const OTHER_ENDING: f32 = 2.0;
pub(super) const CUT: f32 = 3.0;

/// The cheapest way, with its cost.
pub(super) fn likeness(name: &Name, asked: &Term, listed_name: &Name, listed: &Term) -> Option<(Likeness, f32)> {
    let ways = [
        alike(asked, listed),
        shortened(name, asked, listed),
        initials(name, asked, listed_name, listed),
        translated(name, asked, listed_name, listed),
    ];
    ways.into_iter().flatten().min_by(|a, b| a.1.total_cmp(&b.1))
}

fn alike(asked: &Term, listed: &Term) -> Option<(Likeness, f32)> {
    let are_joined = (asked.is_joined(), listed.is_joined());
    let may_be_alike = match are_joined {
        (false, false) => asked.outline.may_be_like(listed.outline),
        (true, true) => asked.outline.other_consonants(listed.outline) == 0,
        _ => asked.outline.other_consonants(listed.outline) <= 1 && asked.outline.may_be_like(listed.outline),
    };
    match may_be_alike.then(|| asked.word.likeness_joined(&listed.word, are_joined))?? {
        // A base form is a guess, so alone it is no equal name: `летом` is not `LET`.
        (Likeness::Equal, cost) if asked.is_base_form || listed.is_base_form => {
            Some((Likeness::Spelling, cost.max(BASE_FORM)))
        }
        likeness => Some(likeness),
    }
}

fn shortened(name: &Name, asked: &Term, listed: &Term) -> Option<(Likeness, f32)> {
    let a = &asked.word;
    let b = &listed.word;
    if asked.is_joined() || listed.is_joined() || asked.outline.initial != listed.outline.initial {
        return None;
    }
    let (short, long) = if a.letters.len() < b.letters.len() { (a, b) } else { (b, a) };
    let cost = match name.class {
        Class::Person if may_be_initial(&short.letters) && short.is_beginning_of(long) => INITIAL,
        Class::Person if short.is_contraction_of(long) => ABBREVIATED,
        Class::Organization if short.abbreviates(long) => ABBREVIATED,
        Class::Organization if short.has_stem_of(long) => return Some((Likeness::Similar, OTHER_ENDING)),
        // Shortened words alone are no hit, so a name's only word must be compared as a misspelt one.
        _ if asked.places == name.cut && name.written.len() > 1 && a.is_beginning_of(b) => CUT,
        _ => return None,
    };
    Some((Likeness::Shortened, cost))
}

/// `Движение` for `Movement`. The `Group` of a firm is no such word.
fn translated(name: &Name, asked: &Term, listed_name: &Name, listed: &Term) -> Option<(Likeness, f32)> {
    let is_minor = name.class == Class::Organization && asked.places & name.main == 0;
    let is_translation = is_minor && is_group_word(&asked.word.letters) && is_english_group_word(&listed.word.letters);
    (is_translation && !listed_name.has_legal_form()).then_some((Likeness::Spelling, TRANSLATED))
}

/// `ON` for `Oskar Nikolaus`. A title or a particle such as `Al` is no such pair, unless it ends the name.
fn initials(name: &Name, asked: &Term, listed_name: &Name, listed: &Term) -> Option<(Likeness, f32)> {
    let may_be_pair = name.class == Class::Person
        && asked.outline.initial == listed.outline.initial
        && listed.places.count_ones() == 2
        && !asked.is_joined()
        && (asked.places & name.needed != 0 || asked.places.leading_zeros() == name.all().leading_zeros())
        && asked.word.script == Script::Latin;
    let first_letters = listed_name.words(listed.places & listed_name.main).map(|term| &term.outline.initial);
    (may_be_pair && first_letters.eq(&asked.word.letters)).then_some((Likeness::Shortened, 2.0 * INITIAL))
}
