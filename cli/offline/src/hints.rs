//! Adds the user's options to suggested commands, so that these call the same node as the same person.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::sync::OnceLock;

use comity_core::Role;

/// The prefix of a suggested command.
pub const NEXT: &str = "next:  ";
const COMMAND: &str = "comity ";
/// Commands that call no node, or that another state's people type.
const LOCAL: [&str; 6] = ["intake ", "screen ", "pki ", "demo", "list verify ", "member join "];
/// Advice with one of these phrases tells the reader to choose another context of their own.
const OTHER_CONTEXT: [&str; 2] = ["--context", "with a context"];
/// The commands after these phrases are for somebody else, who has their own context and files.
const OTHER_PERSON: [&str; 6] =
    ["another person", "another member", "another approver", "second member", "whose desk officer", "they run"];
/// So are those after a role that is not the caller's.
const ROLES: [(&str, Role); 6] = [
    ("a desk officer", Role::Operator),
    ("an approver", Role::Approver),
    ("policy officer", Role::Policy),
    ("an auditor", Role::Auditor),
    ("an administrator", Role::Admin),
    ("your administrator", Role::Admin),
];
/// After these, `comity` starts a command and is not a word of the sentence.
const BEFORE_A_COMMAND: [&str; 4] = ["  ", ": ", "`", "("];

/// The options of a command that must be repeated in the commands that it suggests.
#[derive(Debug, Clone, Default)]
pub struct RepeatedOptions {
    /// ` --context NAME`, if it was typed.
    pub context: String,
    /// ` --config FILE --state DIR`, if they were typed.
    pub files: String,
    /// ` --state DIR` alone, for verifying a folder, which calls no node but remembers its edition.
    pub state: String,
    /// The caller's, once the command has connected to a node.
    pub role: OnceLock<Role>,
}

impl RepeatedOptions {
    /// Adds the options to the commands in a note, except those for another person.
    pub fn in_note(&self, text: &str) -> String {
        match text.split_once(NEXT) {
            Some((before, next)) if before.is_empty() || before.ends_with('\n') => {
                format!("{}{NEXT}{}", self.in_text(before), self.in_command(next))
            }
            _ => self.in_text(text),
        }
    }

    /// Adds the options to a suggested command, unless it is for another person.
    pub fn in_command(&self, next: &str) -> String {
        let context = if names_other_context(next) { "" } else { &self.context };
        self.completed(next, &format!("{context}{}", self.files), |before| {
            before.is_empty() || before.ends_with([' ', '`', '('])
        })
    }

    fn in_text(&self, text: &str) -> String {
        if names_other_context(text) {
            return text.to_owned();
        }
        self.completed(text, &format!("{}{}", self.context, self.files), |before| {
            BEFORE_A_COMMAND.iter().any(|mark| before.ends_with(mark))
        })
    }

    fn is_for_other_person(&self, before: &str) -> bool {
        let last_role = ROLES.iter().filter_map(|(phrase, role)| Some((before.rfind(phrase)?, role))).max();
        let is_other_role = last_role.is_some_and(|(_, role)| Some(role) != self.role.get());
        is_other_role || OTHER_PERSON.iter().any(|phrase| before.contains(phrase))
    }

    /// Adds `options` to each `comity` whose preceding text satisfies `is_command`.
    fn completed(&self, text: &str, options: &str, is_command: impl Fn(&str) -> bool) -> String {
        let mut parts = text.split(COMMAND);
        let mut completed = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let is_local = LOCAL.iter().any(|noun| part.starts_with(noun));
            let is_own = is_command(&completed) && !is_local && !self.is_for_other_person(&completed);
            let options = if is_own { options } else { "" };
            completed.push_str(&format!("{}{options} {part}", COMMAND.trim_end()));
        }
        completed
    }
}

fn names_other_context(text: &str) -> bool {
    OTHER_CONTEXT.iter().any(|phrase| text.contains(phrase))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggested_commands_call_the_same_node() {
        let typed = RepeatedOptions {
            context: " --context fr-2".to_owned(),
            files: " --config c.toml".to_owned(),
            state: String::new(),
            role: Role::Admin.into(),
        };
        for (text, expected) in [
            (
                "next:  comity approve yes A-1, or  comity approve no A-1",
                "next:  comity --context fr-2 --config c.toml approve yes A-1, or  comity --context fr-2 --config c.toml approve no A-1",
            ),
            ("it waits\nnext:  comity pki init --member FR", "it waits\nnext:  comity pki init --member FR"),
            ("another person runs  comity approve show A-1", "another person runs  comity approve show A-1"),
            (
                "next:  comity node status, and `comity list status`",
                "next:  comity --context fr-2 --config c.toml node status, and `comity --context fr-2 --config c.toml list status`",
            ),
            (
                "next:  comity context list, then repeat this with --context NAME",
                "next:  comity --config c.toml context list, then repeat this with --context NAME",
            ),
            ("next:  as a policy officer: comity policy confirm", "next:  as a policy officer: comity policy confirm"),
            (
                "next:  as an administrator:  comity member invite, then a desk officer runs  comity recall lost",
                "next:  as an administrator:  comity --context fr-2 --config c.toml member invite, then a desk officer \
                 runs  comity recall lost",
            ),
            ("2 undecided: comity match review", "2 undecided: comity --context fr-2 --config c.toml match review"),
            ("it may be no comity node; check the address", "it may be no comity node; check the address"),
        ] {
            assert_eq!(typed.in_note(text), expected);
        }
        assert_eq!(RepeatedOptions::default().in_note("see  comity gaps"), "see  comity gaps");
    }
}
