//! Checks texts that people write.

use crate::values::violation::{FieldProblem, Violations};

/// The longest short text, such as an identifier or a part of an address.
pub(super) const SHORT_MAX_CHARS: usize = 1_000;

pub(super) fn short(text: &str, at: &str, violations: &mut Violations) {
    check_text(violations, at, text, SHORT_MAX_CHARS);
}

pub(super) fn optional(text: Option<&String>, at: &str, violations: &mut Violations) {
    if let Some(text) = text {
        short(text, at, violations);
    }
}

/// Checks a text of one line. It must not be empty or too long, and must not have characters that could mislead a terminal or a reader.
pub(crate) fn check_text(violations: &mut Violations, field: &str, text: &str, max_chars: usize) {
    check(violations, field, text, max_chars, |c| c.is_control());
}

/// Checks a text that can have several lines.
pub(crate) fn check_prose(violations: &mut Violations, field: &str, text: &str, max_chars: usize) {
    check(violations, field, text, max_chars, |c| c.is_control() && c != '\n' && c != '\t');
}

fn check(violations: &mut Violations, field: &str, text: &str, max_chars: usize, control: impl Fn(char) -> bool) {
    // A character has at least one byte, so short texts need not be counted.
    if text.len() > max_chars {
        let chars = text.chars().count();
        if chars > max_chars {
            violations.push(
                field,
                FieldProblem::TooLong { max: max_chars }.explained(format!("{chars} characters: at most {max_chars}")),
            );
            return;
        }
    }
    if text.trim().is_empty() {
        violations.push(field, FieldProblem::Empty);
    }
    if text.chars().any(control) {
        violations.push(field, FieldProblem::InvisibleCharacter.explained("holds a control character: remove it"));
    }
    // Characters that override the writing direction can make a name look like another. Right-to-left scripts do not need them.
    if text.chars().any(|c| matches!(c, '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}')) {
        violations.push(
            field,
            FieldProblem::InvisibleCharacter
                .explained("holds a bidirectional override (U+202A to U+202E, U+2066 to U+2069): remove it"),
        );
    }
}
