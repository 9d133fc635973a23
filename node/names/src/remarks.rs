//! Finds the names in a listed name that also has a remark: `Tern Ltd and any successor thereof`.

/// What stands between two names.
const BEFORE_NAME: [&str; 16] = [
    "and subordinate entity",
    "affiliated entity",
    "subordinate entity",
    "subordinate institution",
    "also known as",
    "formerly known as",
    "formerly listed as",
    "previously listed as",
    "doing business as",
    "trading as",
    "formerly",
    "aka",
    "fka",
    "nka",
    "dba",
    "entity:",
];
/// What begins a remark that names nobody.
const BEFORE_REMARK: [&str; 3] = ["and any successor", "and its subsidiaries", "including"];
/// The fewest words in brackets that are a remark, which would count too much against the name outside.
const BRACKETED_WORDS_MIN: usize = 4;

/// The names in a text, without their remarks. Empty if it is only a name.
pub(crate) fn names_in(text: &str) -> Vec<String> {
    if !text.contains(' ') {
        return Vec::new();
    }
    let BracketedText { outside, inside } = BracketedText::of(text);
    let others: Vec<String> = inside.iter().flat_map(|bracketed| pieces(bracketed).into_iter().skip(1)).collect();
    let mut names = pieces(&outside);
    let bracketed_words = inside.iter().flat_map(|bracketed| bracketed.split_whitespace()).count();
    if names.len() == 1 && others.is_empty() && bracketed_words < BRACKETED_WORDS_MIN {
        return Vec::new();
    }
    names.extend(others);
    names.retain(|name| name.contains(char::is_alphabetic));
    names
}

/// A text, divided at its outermost brackets. Those within them become ends of lines.
pub(crate) struct BracketedText {
    pub(crate) outside: String,
    pub(crate) inside: Vec<String>,
}

impl BracketedText {
    pub(crate) fn of(text: &str) -> Self {
        let mut outside = String::new();
        let mut inside: Vec<String> = Vec::new();
        let mut depth = 0_u32;
        for c in text.chars() {
            let is_opening = matches!(c, '(' | '[' | '（');
            let is_closing = matches!(c, ')' | ']' | '）');
            match inside.last_mut().filter(|_| depth > 0) {
                Some(open) => open.push(if is_opening || is_closing { '\n' } else { c }),
                None if is_opening => inside.push(String::new()),
                None if is_closing => {}
                None => outside.push(c),
            }
            depth = (depth + u32::from(is_opening)).saturating_sub(is_closing.into());
        }
        Self { outside, inside }
    }
}

/// The texts between remarks. There is one more than there are remarks, even if it is empty.
pub(crate) fn pieces(text: &str) -> Vec<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let (mut pieces, mut piece, mut rest) = (Vec::new(), Vec::new(), words.as_slice());
    while let [word, after @ ..] = rest {
        if BEFORE_REMARK.iter().any(|phrase| after_phrase(rest, phrase).is_some()) {
            pieces.push(std::mem::take(&mut piece));
            break;
        }
        let next = BEFORE_NAME.iter().find_map(|phrase| after_phrase(rest, phrase));
        piece.extend(next.is_none().then_some(*word));
        if next.is_some() {
            pieces.push(std::mem::take(&mut piece));
        }
        rest = next.unwrap_or(after);
    }
    pieces.push(piece);
    pieces.iter().map(|words| words.join(" ").trim_matches([' ', ',', ':', '-']).to_owned()).collect()
}

/// The words after a phrase with which these begin. Letter case and punctuation do not matter.
fn after_phrase<'a, 'b>(words: &'a [&'b str], phrase: &str) -> Option<&'a [&'b str]> {
    phrase.split(' ').try_fold(words, |words, expected| {
        let (word, rest) = words.split_first()?;
        let kept = word.bytes().filter(|c| !c.is_ascii_punctuation() || expected.as_bytes().ends_with(&[*c]));
        // `Aka` is a name, too.
        (*word != "Aka" && kept.map(|c| c.to_ascii_lowercase()).eq(expected.bytes())).then_some(rest)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_remark_does_not_hide_a_name() {
        for (text, expected) in [
            ("Tern Co., Ltd. (Tern).  Affiliated Entity:  Halden Optics", "Tern Co., Ltd. .|Halden Optics"),
            ("Tern Academy.  Subordinate Institution - 284 Factory", "Tern Academy.|284 Factory"),
            ("Tern LLC and any successor, sub-unit, or subsidiary thereof", "Tern LLC"),
            ("Tern, OOO (f.k.a., Halden OAO)", "Tern, OOO|Halden OAO"),
            ("Department of Energy entity: Halden Earths", "Department of Energy|Halden Earths"),
            ("Ivo Halden [Industry Department (ID) Official] (individual)", "Ivo Halden"),
            ("Ivo Halden (formerly listed as)", "Ivo Halden"),
            ("Tern Optics (Shanghai) Co., Ltd.", ""),
            ("Tern Foundation: Kenya Branch", ""),
            ("Ivo Aka Halden", ""),
        ] {
            assert_eq!(names_in(text).join("|"), expected);
        }
    }
}
