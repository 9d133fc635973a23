//! Asks on the terminal for what no option gave.

use std::fmt::Display;
use std::io::{self, BufRead, IsTerminal as _, Write};
use std::str::FromStr;

use super::error::SetupError;

/// Without a terminal the answer is `default`, or an error that names `flag`.
pub(super) fn value<T>(question: &str, flag: &'static str, default: Option<&str>) -> Result<T, SetupError>
where
    T: FromStr<Err: Display>,
{
    if io::stdin().is_terminal() && io::stderr().is_terminal() {
        let answer = read(&mut io::stdin().lock(), &mut io::stderr(), question, default);
        return answer.ok_or(SetupError::NoAnswer { flag });
    }
    default.and_then(|text| text.parse().ok()).ok_or(SetupError::Missing { flag })
}

/// Without a terminal the answer is no.
pub(super) fn is_yes(question: &str, flag: &'static str) -> Result<bool, SetupError> {
    yes_or_no(question, flag, Some("no"))
}

/// Without `default`, the person must answer, and without a terminal it is an error that names `flag`.
pub(super) fn yes_or_no(question: &str, flag: &'static str, default: Option<&str>) -> Result<bool, SetupError> {
    loop {
        match value::<String>(&format!("{question} yes or no"), flag, default)?.to_lowercase().as_str() {
            "yes" | "y" => return Ok(true),
            "no" | "n" => return Ok(false),
            _ => {}
        }
    }
}

/// Asks until the answer is valid. `None` if the input ends.
fn read<T>(input: &mut impl BufRead, output: &mut impl Write, question: &str, default: Option<&str>) -> Option<T>
where
    T: FromStr<Err: Display>,
{
    let shown = default.map(|default| format!(" [{default}]")).unwrap_or_default();
    loop {
        write!(output, "{question}{shown}: ").ok()?;
        let mut line = String::new();
        input.read_line(&mut line).ok().filter(|bytes| *bytes > 0)?;
        match Some(line.trim()).filter(|answer| !answer.is_empty()).or(default).map(str::parse) {
            Some(Ok(value)) => return Some(value),
            Some(Err(problem)) => writeln!(output, "{problem}").ok()?,
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_repeated_until_the_answer_is_valid() {
        let ask = |typed: &str, default| read::<u8>(&mut typed.as_bytes(), &mut Vec::new(), "Number", default);
        assert_eq!(ask("\nmany\n 3 \n", None), Some(3));
        assert_eq!(ask("\n", Some("2")), Some(2));
        assert_eq!(ask("many\n", Some("2")), None, "the end of the input is not the default");
    }
}
