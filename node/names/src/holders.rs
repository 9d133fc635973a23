//! The names that are compared beside a customer's whole name: its aliases, and the holders of a joint account.

use std::borrow::Cow;
use std::collections::BTreeSet;

use crate::customer::Customer;
use crate::inflection;
use crate::letters::{Letters, Token, tokens};
use crate::minor_words::is_legal_form;
use crate::name::{Class, Name, WORDS_MAX};

const CONJUNCTIONS: [&str; 8] = ["&", "+", "and", "or", "und", "et", "и", "c/o"];
/// Words that show a second holder or a body, and at which a name is not split.
const NOT_OF_ONE_PERSON: &str = "ou oder e/o y/o e/ou et/ou en/of und/oder and/or u/o eheleute ehepaar familie erben \
    époux epoux consorts succession famille echtpaar erven coniugi eredi cónyuges herederos family heirs estate trust";
/// After another word, as in `M. Mme`, these titles can be those of a spouse.
const SECOND_TITLES: [&[u8]; 5] = [b"mrs", b"mme", b"madame", b"frau", b"sra"];
/// A sole trader's name has no more words than this.
const TRADER_WORDS_MAX: usize = 4;

/// A name to look for.
pub(crate) struct NameQuery<'a> {
    pub(crate) text: Cow<'a, str>,
    /// `None` for all.
    pub(crate) class: Option<Class>,
    /// Whether it is one of several parties, so that the customer's other data may be another's.
    pub(crate) is_holder: bool,
    /// Whether the customer's kind is surely that of this name.
    pub(crate) has_kind: bool,
    /// Whether it is any text, which may happen to be a name.
    pub(crate) is_text: bool,
}

impl<'a> NameQuery<'a> {
    /// A name of the customer as a whole.
    pub(crate) fn own(text: &'a str, class: Option<Class>) -> Self {
        Self { text: text.into(), class, is_holder: false, has_kind: true, is_text: false }
    }

    /// The words of its text, or of another spelling of that. Only a sentence inflects a name.
    pub(crate) fn words(&self, text: &str) -> Vec<Token> {
        if self.is_text { inflection::words_of_sentence(text) } else { tokens(text) }
    }

    fn holder(text: impl Into<Cow<'a, str>>, class: Option<Class>) -> Self {
        Self { text: text.into(), class, is_holder: true, has_kind: false, is_text: false }
    }
}

/// Whether the customer is surely one human being. Otherwise its date can be a spouse's, or the day of a founding.
pub(crate) fn is_one_person(customer: &Customer) -> bool {
    let name = customer.name.to_lowercase();
    let words = tokens(&name);
    let shows_other = |word| CONJUNCTIONS.contains(&word) || NOT_OF_ONE_PERSON.split(' ').any(|other| other == word);
    // Two letters, as in `As` and `Co`, are often a part of a person's name.
    let has_legal_form = words.iter().any(|word| word.letters.len() > 2 && is_legal_form(&word.letters));
    let is_couple = words.iter().skip(1).any(|word| SECOND_TITLES.contains(&word.letters.as_slice()));
    customer.kind.is_none_or(|kind| Class::of(kind) == Class::Person)
        && !name.split_whitespace().any(shows_other)
        && !has_legal_form
        && !is_couple
}

/// Every name but [`Customer::name`].
pub(crate) fn other_names(customer: &Customer) -> Vec<NameQuery<'_>> {
    let (name, class) = (customer.name.as_str(), customer.kind.map(Class::of));
    let lines = name.lines().filter(|line| line.len() < name.len());
    // A name with more parts has too many words, and is reported as not checked.
    let parts = customer.parts.iter().map(String::as_str).chain(lines).filter(|part| tokens(part).len() > 1);
    let parts: Vec<&str> = parts.take(WORDS_MAX).collect();
    let are_several = parts.iter().any(|a| parts.iter().any(|b| are_different(a, b)));
    let mut names = Vec::new();
    for part in parts.iter().copied() {
        if are_several {
            names.push(NameQuery::holder(part, None));
        } else if class.is_some_and(|class| class != Class::Person) {
            names.push(NameQuery { has_kind: false, ..NameQuery::own(part, Some(Class::Person)) });
        }
    }
    let aliases = customer.aliases.iter().filter(|alias| !are_several || !parts.contains(&alias.as_str()));
    names.extend(aliases.chain(&customer.further_names).map(|alias| NameQuery::own(alias, class)));
    if class.is_none_or(|class| class == Class::Person) {
        let former = customer.aliases.iter().chain(&customer.further_names).flat_map(|it| with_given_names(name, it));
        names.extend(former.map(|text| NameQuery { text: text.into(), ..NameQuery::own("", Some(Class::Person)) }));
    }
    if class == Some(Class::Organization) && name.split_whitespace().count() <= TRADER_WORDS_MAX {
        names.push(NameQuery::own(name, Some(Class::Person)));
    }
    let within = [name].into_iter().chain(parts.into_iter().filter(|part| *part != name));
    names.extend(within.flat_map(|text| holders_in(text, class)).take(2 * WORDS_MAX));
    names
}

/// A former surname with the given names: `Helga Dravenne`, if `Helga Brandt` has the alias `Dravenne`. Without a
/// comma the present surname can be the first word, the last, or all but the first.
fn with_given_names(name: &str, alias: &str) -> BTreeSet<String> {
    let words = Vec::from_iter(name.split_whitespace());
    let is_one_word = Name::new(tokens(alias), Class::Person).needed.count_ones() == 1;
    let given = match (name.split_once(','), words.as_slice()) {
        _ if !is_one_word || !are_different(name, alias) => Vec::new(),
        (Some((_, given)), _) => vec![given.trim().to_owned()],
        (None, [first, middle @ .., last]) => {
            vec![[&[*first], middle].concat().join(" "), [middle, &[*last]].concat().join(" "), (*first).to_owned()]
        }
        (None, _) => vec![name.to_owned()],
    };
    given.iter().map(|given| format!("{given} {alias}")).collect()
}

/// Whether each of two names has a word that the other lacks.
pub(crate) fn are_different(a: &str, b: &str) -> bool {
    let [a, b] = [a, b].map(|name| tokens(name).into_iter().map(|token| token.letters).collect::<Vec<Letters>>());
    a.iter().any(|word| !b.contains(word)) && b.iter().any(|word| !a.contains(word))
}

/// The names between separators and conjunctions.
fn holders_in(text: &str, class: Option<Class>) -> Vec<NameQuery<'_>> {
    // `M/V` and `s/o` separate nobody.
    let is_abbreviation = |word: &str| matches!(word.as_bytes(), [_, b'/', _]);
    let has_abbreviation = text.split_whitespace().any(is_abbreviation) && !text.contains([';', '|']);
    let pieces = text.split([';', '/', '|']).filter(|piece| piece.len() < text.len()).map(str::trim);
    let mut names: Vec<NameQuery<'_>> =
        people(text).into_iter().map(|it| NameQuery::holder(it, Some(Class::Person))).collect();
    for piece in pieces.filter(|piece| piece.split_whitespace().count() > 1) {
        names.push(if has_abbreviation { NameQuery::own(piece, class) } else { NameQuery::holder(piece, None) });
        names.extend(people(piece).into_iter().map(|person| NameQuery::holder(person, Some(Class::Person))));
    }
    names
}

/// The people whom conjunctions join. `Oskar & Helga Dravenne` and `Dravenne, Helga & Oskar` share a family name.
fn people(text: &str) -> Vec<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let parts: Vec<&[&str]> = words.split(|word| CONJUNCTIONS.contains(&word.to_lowercase().as_str())).collect();
    let [first, .., last] = parts.as_slice() else { return Vec::new() };
    let before_comma = first.iter().position(|word| word.ends_with(',')).and_then(|at| first.get(..=at));
    let family = before_comma.or(last.get(1..).and_then(<[_]>::last).map(std::slice::from_ref));
    let whole = |part: &&[&str]| match (part, family) {
        ([_, _, ..], _) => Some(part.join(" ")),
        ([given], Some(family)) if before_comma.is_some() => Some(format!("{} {given}", family.join(" "))),
        ([given], Some(family)) => Some(format!("{given} {}", family.join(" "))),
        _ => None,
    };
    parts.iter().filter_map(whole).collect()
}
