//! Documents that their list calls false: `false Indonesian passport number S335026`. Somebody else with that number is not the same
//! person.

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{FALSE_SCHEME, Identifier, SubjectKind};

use super::mention::Mention;
use crate::document_number;

/// In English, and in French for France's register.
#[rustfmt::skip]
const FALSE_WORDS: &[&str] = &[
    "false", "fake", "faked", "forged", "forgery", "forgeries", "falsified", "fraudulent", "fraudulently", "counterfeit", "counterfeited",
    "bogus", "faux", "fausse", "fausses", "falsifié", "falsifiée", "falsifiés", "falsifiées", "frauduleux", "frauduleuse", "frauduleuses",
    "frauduleusement", "contrefait", "contrefaite", "contrefaits", "contrefaites", "contrefaçon",
];

/// How many words before or after a number can be about it.
const NEAR_WORDS: usize = 5;

/// Gives each such document the scheme [`FALSE_SCHEME`]. The scheme that it had goes into the notes.
pub(crate) fn mark_false_papers(designation: &mut Designation) {
    let Designation { subject, reasons, .. } = designation;
    if subject.identifiers.is_empty() {
        return;
    }
    let is_person = subject.kind == SubjectKind::Person;
    let can_be_marked = |paper: &Identifier| match (paper.scheme.as_deref(), paper.kind.as_str()) {
        (None, _) => true,
        // The scheme of an address is its currency.
        (Some(FALSE_SCHEME), _) | (_, "digital_currency_address") => false,
        (Some(scheme), kind) => {
            is_person || matches!(kind, "passport" | "national_id" | "other_id") || calls_false(scheme)
        }
    };
    // A remark in the field of a number becomes a note, so that it also marks the other copies of that document.
    let mut remarked = Vec::new();
    for paper in subject.identifiers.iter_mut().filter(|paper| can_be_marked(paper) && calls_false(&paper.value)) {
        if let [number] = document_number::find_all(&paper.value).as_slice() {
            subject.notes.push(format!("{} {number}: {}", paper.kind, paper.value));
            paper.value = (*number).to_owned();
            remarked.push(paper.clone());
        }
    }
    // Such a remark is no second document if the list has the number with its country, too.
    remarked.retain(|remark| {
        let is_fuller = |it: &Identifier| it.kind == remark.kind && it.value == remark.value && it.country.is_some();
        remark.country.is_none() && remark.scheme.is_none() && subject.identifiers.iter().any(is_fuller)
    });
    subject.identifiers.retain(|paper| !remarked.contains(paper));
    let texts: Vec<&String> = subject.notes.iter().chain(reasons.iter()).filter(|text| may_say_false(text)).collect();
    let mut notes = Vec::new();
    for paper in subject.identifiers.iter_mut().filter(|paper| can_be_marked(paper)) {
        if calls_false(&paper.value)
            || paper.scheme.as_deref().is_some_and(calls_false)
            || texts.iter().flat_map(|text| Mention::all(text, &paper.value)).any(|mention| says_false(&mention))
        {
            let scheme = paper.scheme.replace(FALSE_SCHEME.to_owned());
            notes.extend(scheme.map(|scheme| format!("{} {}: {scheme}", paper.kind, paper.value)));
        }
    }
    subject.notes.extend(notes);
}

/// Whether a remark on one document calls it false.
pub(crate) fn calls_false(remark: &str) -> bool {
    may_say_false(remark) && has_false(words(remark))
}

/// A quick check whether a text can have one of the words. It runs for every text of a list.
fn may_say_false(text: &str) -> bool {
    const START_BYTES: usize = 4;
    let is_start = |part: &[u8]| {
        FALSE_WORDS
            .iter()
            .filter_map(|word| word.as_bytes().get(..START_BYTES))
            .any(|start| start.eq_ignore_ascii_case(part))
    };
    text.as_bytes()
        .windows(START_BYTES)
        .any(|part| matches!(part, [b'f' | b'F' | b'c' | b'C' | b'b' | b'B', ..]) && is_start(part))
}

fn words(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty())
}

fn is_among(word: &str, known: &[&str]) -> bool {
    known.contains(&word.to_lowercase().as_str())
}

fn has_false<'a>(mut words: impl Iterator<Item = &'a str>) -> bool {
    let mut is_denied = false;
    words.any(|word| {
        let is_false = !is_denied && is_among(word, FALSE_WORDS);
        is_denied = is_among(word, &["not", "non", "pas"]) || (is_denied && is_among(word, &["a", "un"]));
        is_false
    })
}

fn says_false(mention: &Mention<'_>) -> bool {
    mention.own_remark().is_some_and(calls_false) || ends_with_false(mention.before) || begins_with_false(mention.after)
}

/// `forged Syrian passport no.:`, in the sentence of the number.
fn ends_with_false(before: &str) -> bool {
    let clause = before.trim_end_matches([' ', ':']).rsplit(['(', ')', ';', ':']).next().unwrap_or_default();
    let ends_sentence = |word: &&str| word.strip_suffix('.').is_some_and(|word| word.len() > "no".len());
    let sentence = clause.split_whitespace().rev().take_while(|word| !ends_sentence(word));
    let near: Vec<&str> = sentence.flat_map(|word| words(word).rev()).take(NEAR_WORDS).collect();
    has_false(near.into_iter().rev())
}

/// `(Syria) (fraudulent)`, `, which is a forgery`.
fn begins_with_false(mut after: &str) -> bool {
    const BETWEEN: &[&str] = &["which", "is", "was", "a", "reportedly", "known", "believed", "to", "be", "est", "un"];
    const BRACKETS_MAX: usize = 3;
    for _ in 0..BRACKETS_MAX {
        let Some(inside) = after.trim_start().strip_prefix('(') else { break };
        let (remark, rest) = inside.split_once(')').unwrap_or((inside, ""));
        if has_false(words(remark).take(NEAR_WORDS)) {
            return true;
        }
        after = rest;
    }
    // In `N001, false passport N002` the word is about the next document, so the clause must end with it.
    let clause = after.trim_start_matches([',', ' ']).split(['.', ';', ',', ')', '\n']).next().unwrap_or_default();
    let mut said = words(clause).skip_while(|word| is_among(word, BETWEEN));
    said.next().is_some_and(|word| is_among(word, FALSE_WORDS)) && said.next().is_none()
}

#[cfg(test)]
mod tests {
    use comity_core::subjects::subject::{SourceRecord, Subject};

    use super::*;

    fn marked(kind: &str, value: &str, scheme: Option<&str>, note: &str) -> Subject {
        let record = SourceRecord { list: "un-sc".parse().unwrap(), id: "QDi.001".to_owned() };
        let mut designation = Designation::new(record, Subject::new(SubjectKind::Person));
        let (kind, scheme) = (kind.parse().unwrap(), scheme.map(str::to_owned));
        designation.subject.identifiers = vec![Identifier { kind, value: value.to_owned(), country: None, scheme }];
        designation.subject.notes = vec![note.to_owned()];
        mark_false_papers(&mut designation);
        designation.subject
    }

    #[test]
    fn a_document_is_marked_if_the_list_calls_it_false() {
        for (scheme, note, expected) in [
            (None, "N001: fraudulently obtained and since cancelled", Some("false")),
            (None, "passport N001: Issued in Homs; forged", Some("false")),
            (None, "passport N001: FALSIFIÉ", Some("false")),
            (Some("diplomatic"), "passport N001: False passport", Some("false")),
            (Some("Forged passport"), "", Some("false")),
            (None, "appears in false Syrian passport number N001", Some("false")),
            (None, "Has a forged passport no.: N001", Some("false")),
            (None, "N001 (fake)", Some("false")),
            (None, "Passport N001 (Syria) (fraudulent)", Some("false")),
            (None, "He has passport N001, which is a forgery. He lives in Homs", Some("false")),
            (Some("diplomatic"), "passport N001: expired", Some("diplomatic")),
            (None, "passport N001: not a forgery", None),
            (None, "passport N0012: forged", None),
            (None, "He has passport N001: with it he sold forged papers", None),
            (None, "He uses false names. Passport no.: N001", None),
            (None, "He has passport N001, false passport N002", None),
        ] {
            for kind in ["passport", "travel_document"] {
                let Subject { identifiers, notes, .. } = marked(kind, "N001", scheme, note);
                assert_eq!(identifiers[0].scheme.as_deref(), expected, "{kind}: {note}");
                let is_noted = scheme.is_some_and(|scheme| notes.contains(&format!("{kind} N001: {scheme}")));
                assert_eq!(is_noted, scheme.is_some() && expected == Some("false"), "{kind}: {note}");
            }
        }
    }

    #[test]
    fn a_remark_in_the_field_of_the_number_counts_too() {
        let Subject { identifiers, notes, .. } = marked("passport", "N001 (forged)", None, "");
        assert_eq!((identifiers[0].value.as_str(), identifiers[0].scheme.as_deref()), ("N001", Some("false")));
        assert_eq!(notes[1], "passport N001: N001 (forged)");
    }
}
