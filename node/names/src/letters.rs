//! Divides a text into words, and folds their letters: case, accents and letters that only look Latin.

use smallvec::SmallVec;
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::{decompose_canonical, is_combining_mark};
use unicode_script::{Script as Unicode, UnicodeScript as _};

/// Lower-case ASCII letters and digits. For the Arabic script, the results of [`arabic_byte`].
pub(crate) type Letters = SmallVec<[u8; 16]>;

/// How the letters of a word are compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Script {
    /// Latin, or an alphabet with vowels that was transliterated.
    Latin,
    Arabic,
    /// A syllable in the Revised Romanization.
    Hangul,
    /// A character in Pinyin.
    Han,
    /// Its transliteration is too far from the usual Latin spellings.
    Other,
}

/// A word of a text.
#[derive(Debug, Clone)]
pub(crate) struct Token {
    pub(crate) written: String,
    pub(crate) letters: Letters,
    /// What it may be without the [inflection](crate::inflection) of a sentence.
    pub(crate) base_forms: Vec<Letters>,
    pub(crate) script: Script,
    pub(crate) is_bracketed: bool,
    pub(crate) follows_comma: bool,
    /// Whether a sign stands before it that no name has within it, such as a colon or the end of a sentence.
    pub(crate) follows_break: bool,
    pub(crate) has_full_stop: bool,
}

/// A full stop after a longer word mostly ends a sentence.
const ABBREVIATION_CHARS: usize = 4;

/// Stands for `ال` at the beginning of a word, which Latin spellings assimilate or leave out.
pub(crate) const ARTICLE: u8 = 1;

/// A letter of Unicode's Arabic block.
pub(crate) const fn arabic_byte(letter: char) -> u8 {
    letter as u8
}

/// Cyrillic, then Greek letters, and the Latin ones that they look like.
const LOOK_ALIKES: (&str, &str) =
    ("авекмнорстухіјѕԁһԛԝӏΑΒΕΖΗΙΚΜΝΟΡΤΥΧαβεικνορτυχ", "abekmhopctyxijsdhqwlabezhikmnoptyxabeikvoptux");

/// What one Cyrillic or Greek capital becomes in Latin letters, if that is more than one.
const LONG_INITIALS: [&str; 11] = ["ya", "ye", "yu", "kh", "zh", "sh", "ch", "ts", "th", "ph", "shch"];

/// Whether these letters may be one initial: `O` or `Yu`.
pub(crate) fn may_be_initial(letters: &[u8]) -> bool {
    matches!(letters, [b'a'..=b'z']) || LONG_INITIALS.iter().any(|initial| initial.as_bytes() == letters)
}

/// Whether they may be one initial, or two that are written together: `ON`.
pub(crate) fn may_be_initials(letters: &[u8]) -> bool {
    letters.len() == 2 || may_be_initial(letters)
}

/// A text in lower case and without its accents, so that what people type finds it.
pub fn without_accents(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let mut plain = String::with_capacity(text.len());
    for letter in text.nfd().filter(|letter| !is_combining_mark(*letter)) {
        // Letters such as ø and ł need their own rule, because their strokes are not combining marks.
        if letter.script() == Unicode::Latin {
            plain.push_str(any_ascii::any_ascii_char(letter));
        } else {
            plain.push(letter);
        }
    }
    plain.to_lowercase()
}

pub(crate) fn tokens(text: &str) -> Vec<Token> {
    let mut tokens =
        if text.is_ascii() { tokenise(text.chars()) } else { tokenise(text.chars().filter(|c| *c != '´').nfkc()) };
    let is_disguised = tokens.iter().any(|token| is_mixed(&token.written))
        && (tokens.iter().all(|token| as_latin(&token.written).is_some())
            || text.matches(is_greek_or_cyrillic).count() < text.bytes().filter(u8::is_ascii_alphabetic).count());
    for token in &mut tokens {
        let meant = match is_disguised {
            true => as_latin(&token.written),
            false => is_mixed(&token.written).then(|| as_cyrillic(&token.written)),
        };
        token.letters = match token.script {
            Script::Arabic => arabic_letters(&token.written),
            _ => latin_letters(meant.as_ref().unwrap_or(&token.written)),
        };
        // An initial is one letter in every alphabet, although `Ю` is `Yu` within a word.
        if token.written.chars().count() == 1 && token.written.starts_with(is_greek_or_cyrillic) {
            token.letters.truncate(1);
        }
    }
    tokens.retain(|token| !token.letters.is_empty());
    tokens
}

fn tokenise(text: impl Iterator<Item = char>) -> Vec<Token> {
    let mut tokens: Vec<Token> = Vec::new();
    let (mut is_in_word, mut is_bracketed, mut follows_comma) = (false, false, false);
    let mut follows_break = false;
    for c in text.filter(|c| !is_ignored(*c)) {
        let word = tokens.last_mut().filter(|_| is_in_word);
        if !c.is_ascii() && is_combining_mark(c) {
            word.into_iter().for_each(|word| word.written.push(c));
            continue;
        }
        let script = script_of(c);
        follows_break |= is_break(c, word.as_deref());
        is_in_word = matches!(script, Some(Script::Latin | Script::Arabic | Script::Other));
        match (script, word, c) {
            (Some(script), Some(word), _) if word.script == script => word.written.push(c),
            (Some(script), ..) => {
                tokens.push(Token {
                    written: c.into(),
                    letters: Letters::new(),
                    base_forms: Vec::new(),
                    script,
                    is_bracketed,
                    follows_comma,
                    follows_break,
                    has_full_stop: false,
                });
                follows_comma = false;
                follows_break = false;
            }
            (None, _, '(' | '[') => is_bracketed = true,
            (None, _, ')' | ']') => is_bracketed = false,
            (None, Some(word), '.') => word.has_full_stop = true,
            (None, _, ',' | '،') => follows_comma = true,
            (None, ..) => {}
        }
    }
    tokens
}

/// `word` is the one that the sign follows without a space.
fn is_break(sign: char, word: Option<&Token>) -> bool {
    match sign {
        ':' | ';' | '؛' | '/' | '|' | '*' | '+' | '\n' => true,
        '-' | '–' | '—' => word.is_none(),
        '.' => word.is_some_and(|word| word.written.chars().count() > ABBREVIATION_CHARS),
        _ => false,
    }
}

/// Apostrophes, which stand for ayn, hamza or a soft sign, signs for lost letters, and invisible characters. They do not end a word.
fn is_ignored(c: char) -> bool {
    matches!(
        c,
        '\'' | '`' | '?' | '\u{fffd}' | '‘' | '’' | '′' | '\u{2b9}'
            ..='\u{2bf}' | 'ـ' | '\u{ad}' | '\u{61c}' | '\u{feff}'
    ) || matches!(c, '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}')
        || (c.is_control() && !c.is_whitespace())
}

/// `None` for what divides words.
fn script_of(c: char) -> Option<Script> {
    if c.is_ascii_alphabetic() || c.is_numeric() || matches!(c, '@' | '$') {
        return Some(Script::Latin);
    }
    c.is_alphabetic().then(|| match c.script() {
        Unicode::Latin | Unicode::Cyrillic | Unicode::Greek | Unicode::Armenian | Unicode::Georgian => Script::Latin,
        Unicode::Arabic => Script::Arabic,
        Unicode::Hangul => Script::Hangul,
        Unicode::Han => Script::Han,
        _ => Script::Other,
    })
}

fn is_greek_or_cyrillic(c: char) -> bool {
    matches!(c, '\u{370}'..='\u{52f}')
}

fn is_mixed(word: &str) -> bool {
    !word.is_ascii() && word.contains(is_greek_or_cyrillic) && word.nfd().any(|c| c.is_ascii_alphabetic())
}

fn look_alikes() -> impl Iterator<Item = (char, char)> {
    LOOK_ALIKES.0.chars().zip(LOOK_ALIKES.1.chars())
}

/// `None` if a letter looks like no Latin one.
pub(crate) fn as_latin(word: &str) -> Option<String> {
    let find = |c: char| look_alikes().find(|(other, _)| *other == c).map(|(_, latin)| latin);
    let latin = |c: char| find(c).or_else(|| c.to_lowercase().find_map(find));
    word.nfd().map(|c| if is_greek_or_cyrillic(c) { latin(c) } else { Some(c) }).collect()
}

fn as_cyrillic(word: &str) -> String {
    let cyrillic = |c: char| look_alikes().find(|(_, latin)| latin.eq_ignore_ascii_case(&c)).map_or(c, |pair| pair.0);
    word.nfd().map(cyrillic).collect()
}

fn latin_letters(word: &str) -> Letters {
    let (mut letters, mut before) = (Letters::new(), ' ');
    let mut push = |c: char| {
        let ascii = match (before, c) {
            _ if c.is_ascii_alphanumeric() => return letters.push(c as u8),
            (_, '\u{300}'..='\u{36f}') => return,
            (_, '@') if word.len() > 1 => "a",
            (_, '$') if word.len() > 1 => "s",
            (_, 'ə') => "a",
            ('ο', 'υ') => "u",
            ('α' | 'ε', 'υ') => "v",
            ('γ', 'γ') | ('μ', 'π') | ('ո', 'ւ') => {
                letters.pop();
                [('γ', "ng"), ('π', "b")].iter().find(|pair| pair.0 == c).map_or("u", |pair| pair.1)
            }
            _ => any_ascii::any_ascii_char(c),
        };
        letters.extend(ascii.bytes().filter(u8::is_ascii_alphanumeric).map(|byte| byte.to_ascii_lowercase()));
        before = c;
    };
    for c in word.chars().flat_map(char::to_lowercase) {
        // Later characters, such as Hangul, have parts that are not accents.
        if c.is_ascii() || c >= '\u{2000}' { push(c) } else { decompose_canonical(c, &mut push) }
    }
    letters
}

/// Without vowel marks, and with one form of the letters that Arabic, Persian, Pashto and Urdu write differently.
fn arabic_letters(word: &str) -> Letters {
    let folded = word.nfd().filter(|c| !is_combining_mark(*c)).map(|c| match c {
        'ٱ' => 'ا',
        'ی' | 'ى' | 'ے' | 'ې' | 'ۍ' | 'ێ' => 'ي',
        'ک' | 'ڪ' => 'ك',
        'ة' | 'ہ' | 'ھ' | 'ە' | 'ۃ' => 'ه',
        'ٹ' | 'ټ' => 'ت',
        'ڈ' | 'ډ' => 'د',
        'ڑ' | 'ړ' => 'ر',
        'ں' | 'ڼ' => 'ن',
        'ګ' | 'ڭ' | 'ڨ' => 'گ',
        'ڤ' => 'ف',
        'ۆ' | 'ۇ' => 'و',
        'ښ' => 'ش',
        'ځ' => 'ز',
        other => other,
    });
    let folded: String = folded.collect();
    let rest = folded.strip_prefix("ال").filter(|rest| rest.chars().count() > 1);
    rest.map(|_| ARTICLE).into_iter().chain(rest.unwrap_or(&folded).chars().map(arabic_byte)).collect()
}
