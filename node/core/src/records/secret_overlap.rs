//! Finds words that the public part has in common with the secret parts.

use serde_json::Value;

use crate::records::proposal::Proposal;
use crate::text::word_runs::{Tokenizer, Word, WordRuns, between_spaces};

/// With this many equal words, it is hardly a coincidence.
const RUN: usize = 8;
/// The first finds `U.S.` for `US`, the second `nerve-agent` for `nerve agent`.
const DIVISIONS: &[Tokenizer] = &[at_spaces, at_punctuation];

/// The sequences of words that are both in the public part and in the assessment or the sources.
pub fn common_words(proposal: &Proposal) -> WordRuns {
    let mut public = Vec::new();
    collect(&serde_json::to_value(proposal.public_part()).unwrap_or_default(), &mut public);
    let sources =
        proposal.sources.iter().flat_map(|source| [Some(source.description.as_str()), source.locator.as_deref()]);
    let secret = WordRuns::of(RUN, DIVISIONS, sources.chain([proposal.assessment.as_deref()]).flatten());
    WordRuns::of(RUN, DIVISIONS, public.iter().map(String::as_str)).common_with(&secret)
}

/// The same sequences, as the public part has them.
pub fn in_public(proposal: &Proposal, common: &WordRuns) -> Vec<String> {
    let mut public = Vec::new();
    collect(&serde_json::to_value(proposal.public_part()).unwrap_or_default(), &mut public);
    let found = public.iter().flat_map(|text| common.places_in(text).into_iter().filter_map(move |at| text.get(at)));
    found.map(str::to_owned).collect()
}

/// All texts in a document.
fn collect(value: &Value, texts: &mut Vec<String>) {
    match value {
        Value::String(text) => texts.push(text.clone()),
        Value::Array(items) => items.iter().for_each(|item| collect(item, texts)),
        Value::Object(fields) => fields.values().for_each(|value| collect(value, texts)),
        _ => {}
    }
}

fn at_spaces(text: &str) -> Vec<Word> {
    normalise_words(between_spaces(text))
}

/// Words end at punctuation, too. In scripts without spaces, each character counts as a word.
fn at_punctuation(text: &str) -> Vec<Word> {
    let is_alone = |c: char| matches!(c, '\u{3040}'..='\u{30FF}' | '\u{3400}'..='\u{9FFF}' | '\u{F900}'..='\u{FAFF}');
    let mut words: Vec<Word> = Vec::new();
    for (at, c) in text.char_indices().filter(|(_, c)| c.is_alphanumeric() || is_accent(*c)) {
        let end = at + c.len_utf8();
        match words.last_mut() {
            Some((word, place)) if place.end == at && !is_alone(c) && !word.ends_with(is_alone) => {
                word.push(c);
                place.end = end;
            }
            _ => words.push((c.to_string(), at..end)),
        }
    }
    normalise_words(words)
}

/// The words without punctuation, capitals and accents. Words that become empty are ignored.
fn normalise_words(words: Vec<Word>) -> Vec<Word> {
    let plain = |word: &str| {
        let letters = word.chars().filter(|c| c.is_alphanumeric() && !is_accent(*c)).flat_map(char::to_lowercase);
        letters.map(any_ascii::any_ascii_char).collect::<String>()
    };
    words.into_iter().map(|(word, place)| (plain(&word), place)).filter(|(word, _)| !word.is_empty()).collect()
}

/// Accents that follow their letter, and the vowel signs and the lengthening stroke of Arabic, which writers may leave out.
fn is_accent(c: char) -> bool {
    matches!(c, '\u{300}'..='\u{36F}' | '\u{640}' | '\u{64B}'..='\u{65F}' | '\u{670}')
}

#[cfg(test)]
mod tests {
    use crate::records::marking::{Marking, Tier};
    use crate::records::proposal::Source;
    use crate::subjects::subject::{Subject, SubjectKind};

    use super::*;

    fn proposal(public: &str, assessment: &str, source: &str) -> Proposal {
        let source = Source { description: source.to_owned(), reliability: None, credibility: None, locator: None };
        let part = crate::records::proposal::PublicPart::new(Subject::new(SubjectKind::Person), public.to_owned());
        let bare = Proposal::of_text(part, Marking::originator_only(Tier::Restricted));
        Proposal { assessment: Some(assessment.to_owned()), sources: vec![source], ..bare }
    }

    #[test]
    fn eight_words_in_a_row_from_an_assessment_or_source_are_found() {
        let secret = "Our man says: he signed for the precursors on 4 April, at night, in person.";
        let public = "It is known that he signed, for the PRECURSORS on 4 April at night. He gave the order.";
        for (assessment, source) in [(secret, ""), ("", secret)] {
            let proposal = proposal(public, assessment, source);
            let common = common_words(&proposal);
            assert_eq!(in_public(&proposal, &common), ["he signed, for the PRECURSORS on 4 April at night."]);
            let places = common.places_in(secret);
            assert_eq!(&secret[places[0].clone()], "he signed for the precursors on 4 April, at night,");
        }
        let other = proposal(public, "he signed for the precursors on 4 May", "");
        assert!(in_public(&other, &common_words(&other)).is_empty());
    }

    #[test]
    fn other_punctuation_accents_and_scripts_hide_nothing() {
        for (public, secret) in [
            ("he signed for the chlorine—at night in Homs", "So he signed for the chlorine — at night in Homs."),
            ("he bought the nerve-agent precursors in Homs", "He bought the nerve agent precursors in Homs."),
            ("he paid 1,000 dollars to a U.S. firm", "He paid 1000 dollars to a US firm."),
            ("le général a été vu près du dépôt", "Le general a e\u{301}te\u{301} vu pres du depot."),
            ("وقَّع على شراء المواد الكيميائية في مصنع حلب", "وقع على شراء المواد الكيميائية في مصنع حلب ليلا"),
            ("他在秘密工厂负责生产沙林", "据线人称他在秘密工厂负责生产沙林毒气"),
        ] {
            let proposal = proposal(public, secret, "");
            assert_eq!(in_public(&proposal, &common_words(&proposal)), [public]);
        }
    }

    #[test]
    fn the_locator_of_a_source_is_secret_too() {
        let place = "with the officer in the third office of Branch 450";
        let mut proposal = proposal(place, "", "A defector");
        proposal.sources[0].locator = Some(place.to_owned());
        assert_eq!(in_public(&proposal, &common_words(&proposal)), [place]);
    }
}
