use proptest::prelude::*;
use proptest::sample::{Index as Choice, select};
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;

use super::*;
use crate::comparison::{Comparison, SCORE_AT_ALLOWANCE};
use crate::letters::tokens;

/// Frequent words and invented ones.
fn names(counts: &'static str) -> impl Strategy<Value = Vec<String>> {
    let frequent: Vec<&str> =
        counts.split_whitespace().filter(|word| word.starts_with(char::is_alphabetic)).take(500).collect();
    let word =
        prop_oneof![select(frequent).prop_map(str::to_owned), "(([bdfghjklmnprstvz]|sh|kh|ch)[aeiou][lnrs]?){2,3}"];
    prop::collection::vec(word, 2..=4)
}

fn change(words: &mut Vec<String>, (kind, word, letter, new): (u8, Choice, Choice, char)) {
    let n = word.index(words.len());
    let at = letter.index(words[n].len());
    match kind {
        0 => words[n].insert(at, new),
        1 if words[n].len() > 1 => words[n].replace_range(at..=at, ""),
        2 => words[n].replace_range(at..=at, &new.to_string()),
        3 => words[n] = words[n].replace('u', "ou").replace("sh", "ch").replace('a', "e"),
        4 => words[n] = words[n].replace('v', "w").replace("sh", "sch").replace("kh", "ch"),
        5 => words[n].truncate(1),
        6 => words[n].insert(at, ' '),
        7 if n > 0 => {
            let second = words.remove(n);
            words[n - 1].push_str(&second);
        }
        8 if words.len() > 2 => drop(words.remove(n)),
        _ => words.rotate_left(1),
    }
}

#[test]
fn the_index_loses_less_than_a_hundredth_of_what_comparing_all_names_finds() {
    const NAMES: usize = 800;
    let runner = &mut TestRunner::deterministic();
    let changes =
        prop::collection::vec((0..10u8, any::<Choice>(), any::<Choice>(), prop::char::range('a', 'z')), 1..=2);
    for (class, counts) in [
        (Class::Person, include_str!("../../counts/people.txt")),
        (Class::Organization, include_str!("../../counts/organizations.txt")),
    ] {
        let listed = prop::collection::vec(names(counts), NAMES).new_tree(runner).unwrap().current();
        let index = Index::new(class, listed.iter().map(|words| tokens(&words.join(" "))), true);
        let (mut found, mut chosen, mut lost) = (0, 0, Vec::new());
        for mut words in listed {
            changes.new_tree(runner).unwrap().current().into_iter().for_each(|how| change(&mut words, how));
            let asked = Name::new(tokens(&words.join(" ")), class);
            let candidates = index.candidates(&asked);
            chosen += candidates.len();
            for (at, name) in index.names.iter().enumerate() {
                if Comparison::new(&asked, name).score() >= SCORE_AT_ALLOWANCE {
                    found += 1;
                    lost.extend((!candidates.contains(&at)).then(|| format!("{words:?} {:?}", name.written)));
                }
            }
        }
        println!("{class:?}: {} of {found} lost, {chosen} compared", lost.len());
        assert!(found > NAMES * 3 / 4 && lost.len() * 100 < found, "{lost:#?}");
        assert!(chosen < NAMES * NAMES / 50);
    }
}

#[test]
fn a_name_with_base_forms_leaves_the_shared_words_as_they_are() {
    let listed = ["Jamaat ud-Dawa Fund", "Dawa Fund", "Jamaat ud-Dawa", "Fund al-Dawa"].map(tokens);
    let index = Index::new(Class::Organization, listed.iter().cloned(), true);
    let letters = |name: &Name| Vec::from_iter(name.terms.iter().map(|term| term.word.letters.clone()));
    let alone = listed.map(|words| letters(&Name::new(words, Class::Organization)));
    assert_eq!(Vec::from_iter(index.names.iter().map(letters)), alone);
}
