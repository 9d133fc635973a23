//! Reads `verbs.txt`: the commands that `bench interfaces` times.

use comity_core::Role;

const TABLE: &str = include_str!("verbs.txt");
/// The member whose commands are timed.
pub const OWN: &str = "FR";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verb {
    pub member: &'static str,
    pub role: Role,
    pub turns: usize,
    /// Its words, which can have placeholders.
    pub command: &'static str,
    pub then: Then,
}

/// What is done with the output of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Then {
    Nothing,
    Write { file: &'static str },
    Approve,
    Remember { name: &'static str, pointer: &'static str },
}

/// The commands in their order.
///
/// # Errors
/// A line has none of the forms that the file describes.
pub fn all() -> Result<Vec<Verb>, String> {
    let timed = lines().filter(|line| !line.starts_with("untimed: "));
    timed.map(|line| read(line).ok_or_else(|| format!("verbs.txt: cannot read: {line}"))).collect()
}

fn lines() -> impl Iterator<Item = &'static str> {
    TABLE.lines().filter(|line| !line.is_empty() && !line.starts_with('#'))
}

fn read(line: &'static str) -> Option<Verb> {
    let (who, rest) = line.split_once(": ")?;
    let (member, role, turns) = match who.split_once(' ') {
        Some((role, turns)) if let Ok(turns) = turns.parse() => (OWN, role, turns),
        Some((member, role)) => (member, role, 1),
        None => (OWN, who, 1),
    };
    let (command, then) = match (rest.split_once(" => "), rest.split_once(" > ")) {
        (Some((command, "approve")), _) => (command, Then::Approve),
        (Some((command, kept)), _) => {
            let (name, pointer) = kept.split_once(' ')?;
            (command, Then::Remember { name, pointer })
        }
        (None, Some((command, file))) => (command, Then::Write { file }),
        (None, None) => (rest, Then::Nothing),
    };
    Some(Verb { member, role: role.parse().ok()?, turns, command, then })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The verbs below a command, each with the words that lead to it.
    fn verbs_of(command: &clap::Command, path: &str) -> Vec<String> {
        let below = command.get_subcommands().filter(|verb| !verb.is_hide_set() && verb.get_name() != "help");
        let verbs = Vec::from_iter(below.flat_map(|verb| verbs_of(verb, &format!("{path}{} ", verb.get_name()))));
        if verbs.is_empty() { vec![path.to_owned()] } else { verbs }
    }

    #[test]
    fn every_verb_is_timed_or_the_table_says_why_not() {
        let timed = all().unwrap().into_iter().filter(|verb| verb.member == OWN);
        let timed = Vec::from_iter(timed.map(|verb| format!("{} ", verb.command)));
        let untimed = lines().filter_map(|line| line.strip_prefix("untimed: ")).flat_map(|line| line.split(", "));
        let untimed = Vec::from_iter(untimed.map(|verb| format!("{verb} ")));
        let mut missing = verbs_of(&comity_cli::command_line(), "");
        missing.retain(|verb| !timed.iter().any(|command| command.starts_with(verb)));
        missing.retain(|verb| !untimed.iter().any(|group| verb.starts_with(group)));
        assert_eq!(missing, Vec::<String>::new(), "give each a line in verbs.txt");
    }
}
