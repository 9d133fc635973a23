//! What a number format of Excel shows (ECMA-376 part 1, 18.8.30 and 18.8.31), as far as it changes the meaning of a cell.

use super::cells::{Cell, DateParts, Unclear};
use crate::dates;

/// Excel's limit.
const CODE_MAX_CHARS: usize = 255;

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct NumberFormat {
    numbers: Shows,
    texts: Shows,
}

#[derive(Debug, Clone, Default, PartialEq)]
enum Shows {
    /// Also with decimals, or with separators of thousands.
    #[default]
    Value,
    Exponent,
    Date(DateParts),
    /// A day or a month, depending on the language of the program.
    EastAsianDate,
    /// `"N"000000000`, `000-00-0000`.
    Pattern(Vec<Token>),
    Unclear(Unclear),
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Token {
    Literal(char),
    /// A character with a meaning, in lower case. `@` also stands for `General`, and `[` for a condition.
    Code(char),
}

impl NumberFormat {
    /// A format that workbooks name only by its number.
    pub(super) fn built_in(id: u16) -> Self {
        Self::of(match id {
            9 | 10 | 12 | 13 => "0%",
            11 | 48 => "0E+0",
            14 | 15 | 22 | 30 | 31 => "d-m-y",
            16 => "d-m",
            17 => "m-y",
            18..=21 | 32 | 33 | 45..=47 => "h:m",
            27..=29 | 34..=36 | 50..=58 => return Self { numbers: Shows::EastAsianDate, texts: Shows::Value },
            _ => "General",
        })
    }

    /// The sections of a code are for positive numbers, negative ones, zero and texts.
    pub(super) fn of(code: &str) -> Self {
        let tokens = tokens(code);
        let sections: Vec<&[Token]> = tokens.split(|token| *token == Token::Code(';')).collect();
        let has_text = |section: &&&[Token]| section.contains(&Token::Code('@')) && code.contains('@');
        let of = |section: Option<&&[Token]>| section.map(|tokens| Shows::of(tokens)).unwrap_or_default();
        Self { numbers: of(sections.first()), texts: of(sections.get(3).or(sections.last().filter(has_text))) }
    }

    /// A cell as this format shows it.
    pub(super) fn shown(&self, cell: Cell, is_from_1904: bool) -> Cell {
        let day = || cell.date.or_else(|| dates::of_serial(cell.serial()?, is_from_1904));
        match if cell.is_number || cell.date.is_some() { &self.numbers } else { &self.texts } {
            _ if cell.unclear.is_some() => cell,
            Shows::Value => cell,
            Shows::Exponent => cell.with_exponent(),
            Shows::Date(parts) => cell.with_date(day(), *parts),
            Shows::EastAsianDate => cell.with_date(day().filter(|day| day.day() != Some(1)), DateParts::ALL),
            Shows::Unclear(why) => cell.with_unclear(*why),
            Shows::Pattern(tokens) => match filled_in(tokens, cell.text()) {
                Some(text) => cell.with_text(text.trim()),
                None => cell.with_unclear(Unclear::Format),
            },
        }
    }
}

impl Shows {
    fn of(tokens: &[Token]) -> Self {
        let has = |codes: &str| codes.chars().any(|code| tokens.contains(&Token::Code(code)));
        let is_plain = |token: &Token| !matches!(token, Token::Literal(c) if *c != ' ');
        if has("[%") || (has("/") && has("?")) {
            Self::Unclear(Unclear::Format)
        } else if has("e") && has("0#") {
            Self::Exponent
        } else if has("yedmhs") {
            Self::Date(DateParts { year: has("ye"), month: has("m"), day: has("d") })
        } else if !has("0#?@") {
            Self::Unclear(Unclear::Invisible)
        } else if has(",.@") && !has("/") && tokens.iter().all(is_plain) {
            let whole = tokens.iter().take_while(|token| **token != Token::Code('.'));
            let zeros: Vec<Token> = whole.copied().filter(|token| *token == Token::Code('0')).collect();
            if zeros.len() > 1 { Self::Pattern(zeros) } else { Self::Value }
        } else if has(",.") {
            Self::Unclear(Unclear::Format)
        } else {
            Self::Pattern(tokens.to_vec())
        }
    }
}

fn tokens(code: &str) -> Vec<Token> {
    const GENERAL: &str = "eneral";
    let (mut rest, mut tokens) = (code.chars(), Vec::new());
    while tokens.len() < CODE_MAX_CHARS
        && let Some(c) = rest.next()
    {
        match c.to_ascii_lowercase() {
            '"' => tokens.extend(rest.by_ref().take_while(|c| *c != '"').take(CODE_MAX_CHARS).map(Token::Literal)),
            '\\' => tokens.extend(rest.next().map(Token::Literal)),
            // Space as wide as the next character, or a line of it.
            '_' | '*' => drop(rest.next()),
            // Colours and languages change nothing. `[$N-409]` shows an N.
            '[' => {
                let within: String = rest.by_ref().take_while(|c| *c != ']').collect();
                tokens.extend(within.starts_with(['<', '>', '=', 'h']).then_some(Token::Code('[')));
                let sign = within.strip_prefix('$').unwrap_or_default().chars().take_while(|c| *c != '-');
                tokens.extend(sign.take(CODE_MAX_CHARS).map(Token::Literal));
            }
            'g' if rest.as_str().get(..GENERAL.len()).is_some_and(|word| word.eq_ignore_ascii_case(GENERAL)) => {
                rest.nth(GENERAL.len() - 1);
                tokens.push(Token::Code('@'));
            }
            code if "0#?@;,./%yedmhs".contains(code) => tokens.push(Token::Code(code)),
            _ => tokens.push(Token::Literal(c)),
        }
    }
    tokens
}

/// Digits fill their places from the right, and the first place takes all that remain. `None` if the value is not of digits.
fn filled_in(tokens: &[Token], value: &str) -> Option<String> {
    let first = tokens.iter().position(|token| matches!(token, Token::Code('0' | '#' | '?' | '@')))?;
    let (mut rest, mut shown) = (value.chars().rev(), Vec::new());
    for (at, token) in tokens.iter().enumerate().rev() {
        match *token {
            Token::Code('@') => {}
            Token::Code('0' | '#' | '?') if !value.bytes().all(|byte| byte.is_ascii_digit()) => return None,
            Token::Code('0') => shown.push(rest.next().unwrap_or('0')),
            Token::Code('#' | '?') => shown.extend(rest.next()),
            Token::Literal(c) | Token::Code(c) => shown.push(c),
        }
        if at == first {
            shown.extend(rest.by_ref());
        }
    }
    Some(shown.into_iter().rev().collect())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn shown(code: &str, cell: Cell) -> Result<String, Unclear> {
        let cell = NumberFormat::of(code).shown(cell, false);
        cell.unclear.map_or_else(|| Ok(cell.shown().into_owned()), Err)
    }

    #[test]
    fn a_number_means_what_its_format_shows() {
        for (code, number, expected) in [
            ("General", "478882", Ok("478882")),
            ("#,##0.00_);[Red](#,##0.00)", "478882", Ok("478882")),
            ("\"N\"000000000", "478882", Ok("N000478882")),
            ("\\D0", "478882", Ok("D478882")),
            ("\"IMO \"General", "9187629", Ok("IMO 9187629")),
            ("000\\-00\\-0000", "78051120", Ok("078-05-1120")),
            ("000,000,000", "478882", Ok("000478882")),
            ("[$N-409]000000", "478882", Ok("N478882")),
            ("000/00", "4217", Ok("042/17")),
            ("[$-40C]d\\ mmmm\\ yyyy;@", "22344", Ok("1961-03-04")),
            ("mmm\\-yy", "22341", Ok("1961-03")),
            ("YYYY", "22282", Ok("1961")),
            ("0.00E+00", "287123456789", Ok("287123456789")),
            ("0.00E+00", "287000000000", Err(Unclear::Rounded)),
            ("0", "3174051203610000", Err(Unclear::Rounded)),
            ("d-mmm", "46157", Err(Unclear::NoYear)),
            ("h:mm", "0.5", Err(Unclear::NoYear)),
            ("dd/mm/yyyy", "1961", Err(Unclear::YearAsDay)),
            ("0%", "0.5", Err(Unclear::Format)),
            ("000", "1.5", Err(Unclear::Format)),
            ("[<=9999]0000;00-0000", "123456", Err(Unclear::Format)),
            (";;;", "7", Err(Unclear::Invisible)),
        ] {
            assert_eq!(shown(code, Cell::of_number(number)), expected.map(str::to_owned), "{code}");
        }
    }

    #[test]
    fn only_the_section_for_texts_changes_a_text() {
        for (code, expected) in [
            ("\"N\"000", Ok("Orlo")),
            ("\"N\"General", Ok("Orlo")),
            ("d/m/y;@", Ok("Orlo")),
            ("\"Dr \"@", Ok("Dr Orlo")),
            (";;;", Err(Unclear::Invisible)),
            (";;;\"withheld\"", Err(Unclear::Invisible)),
        ] {
            assert_eq!(shown(code, Cell::of_text("Orlo").unwrap()), expected.map(str::to_owned), "{code}");
        }
    }

    proptest! {
        #[test]
        fn a_pattern_loses_no_digit(code in "(0|#|\\?|-|/| |\"é\"|\\\\N|_x|\\[Red\\]){0,20}", number in 1_u64..1 << 40) {
            if let Ok(text) = shown(&code, Cell::of_number(&number.to_string())) {
                prop_assert_eq!(text.replace(|c: char| !c.is_ascii_digit(), "").parse(), Ok(number));
            }
        }
    }
}
