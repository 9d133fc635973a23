//! Decides whether a command is run again if its result is not the one on the page.

use crate::manual::shell::Ran;

/// Verbs that change nothing on a node, under any noun.
const READING: [&str; 8] = ["check", "diff", "explain", "history", "list", "show", "status", "verify"];
/// Further such verbs of `comity audit`.
const READING_AUDIT: [&str; 7] = ["anomalies", "log", "person", "segments", "summary", "who-saw", "witnesses"];
/// The options that pages put before the noun. Each has a value.
const OPTIONS_BEFORE_NOUN: [&str; 2] = ["--context", "--config"];

/// Not found: the ballot or record may not have reached this node yet.
const NOT_FOUND: u8 = 3;
/// Too few nodes answer, as during an election. The node does nothing twice if the command is repeated.
const NO_QUORUM: u8 = 7;
/// Other refusals that change nothing, and that end when the nodes have caught up.
const NOT_YET: [&str; 4] = ["[ACCESS_LOG_UNCONFIRMED]", "[NOTHING_AGREED]", "[TEXT_MISSING]", "[TOO_BUSY]"];

/// A command that only reads is repeated after any result. One that may write is repeated only after a refusal that
/// changed nothing and that waiting can end. Other programs, and lines with several commands, run once.
pub fn is_allowed(command: &str, ran: &Ran) -> bool {
    let Some(words) = noun_and_verb(command) else { return false };
    let only_reads = match words {
        ("audit", verb) if READING_AUDIT.contains(&verb) => true,
        ("pki", "revocations") => true,
        // Commands of `comity-node`.
        ("status" | "doctor", _) => true,
        (_, verb) => READING.contains(&verb),
    };
    let is_too_early = match ran.code {
        0 => false,
        NOT_FOUND | NO_QUORUM => true,
        _ => NOT_YET.iter().any(|reason| ran.printed.contains(reason)),
    };
    only_reads || is_too_early
}

/// `None` unless the line is a single call of `comity` or of `comity-node`.
fn noun_and_verb(command: &str) -> Option<(&str, &str)> {
    let mut words = command.split_whitespace();
    let is_single = ![";", "|", "&", ">>", "$("].iter().any(|sign| command.contains(sign));
    let mut noun = match words.next().filter(|_| is_single)? {
        "comity" | "comity-node" => words.next()?,
        _ => return None,
    };
    while OPTIONS_BEFORE_NOUN.contains(&noun) {
        noun = words.nth(1)?;
    }
    Some((noun, words.next().unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_repeated(command: &str, code: u8, printed: &str) -> bool {
        is_allowed(command, &Ran { code, printed: printed.to_owned() })
    }

    #[test]
    fn a_command_that_only_reads_is_repeated_after_any_result() {
        for command in [
            "comity --context de-operator ballot list --open",
            "comity --config jp/contexts.toml list list",
            "comity audit person operator/desk-1",
            "comity-node status --config node.toml",
        ] {
            assert!(is_repeated(command, 0, "other output") && is_repeated(command, 1, "error"), "{command}");
        }
    }

    #[test]
    fn a_command_that_writes_is_repeated_only_if_it_came_too_early() {
        for command in [
            "comity --context de-operator ballot vote 749137ec01 yes",
            "comity list publish ./list",
            "comity member change-rule list unanimity",
            "comity pki person --name desk-1",
        ] {
            assert!(is_repeated(command, 3, "error: there is no such ballot [NOT_FOUND]"), "{command}");
            assert!(is_repeated(command, 7, "error: too few nodes answer [NO_QUORUM]"), "{command}");
            assert!(is_repeated(command, 6, "error: the text has not come yet [TEXT_MISSING]"), "{command}");
            assert!(!is_repeated(command, 0, "other output [TEXT_MISSING]"), "{command}");
            assert!(!is_repeated(command, 6, "error: voted already [ALREADY_VOTED]"), "{command}");
            assert!(!is_repeated(command, 1, "error: it took too long [TOO_SLOW]"), "{command}");
        }
    }

    #[test]
    fn other_programs_and_lines_with_several_commands_run_once() {
        for command in
            ["sed -i s/a/b/ case.yaml", "comity list list >> all", "comity list list && comity approve yes A"]
        {
            assert!(!is_repeated(command, 3, ""), "{command}");
        }
    }
}
