//! Checks the commands that a page mentions and no test runs: their verbs and options must exist.

use std::{fs, io};

use clap::{Arg, Command};

use crate::manual;

/// The programs whose commands are checked.
pub struct Programs(Vec<Command>);

/// After one of these words, the rest of the line is for the shell.
const ENDS: [&str; 8] = ["#", "|", "||", "&", "&&", ";", ">", "2>"];
/// Options of `sudo`, `install` and `journalctl` after which `comity` or `comity-node` is a user, a group or a unit.
const BEFORE_NAMES: [&str; 3] = ["-u", "-g", "-o"];

impl Programs {
    pub fn new(mut programs: Vec<Command>) -> Self {
        // Adds `--help` and the global options to every verb.
        programs.iter_mut().for_each(Command::build);
        Self(programs)
    }

    /// As [`Self::unknown_in`] for all pages, each command with its page.
    pub fn unknown_in_manual(&self) -> io::Result<Vec<String>> {
        let mut unknown = Vec::new();
        for path in manual::all_pages()? {
            let commands = self.unknown_in(&fs::read_to_string(&path)?);
            unknown.extend(commands.iter().map(|command| format!("{}: {command}", path.display())));
        }
        Ok(unknown)
    }

    /// The commands in a page that have an unknown verb or option, each with that word.
    pub fn unknown_in(&self, text: &str) -> Vec<String> {
        let lines = self.lines_not_run(text);
        lines.iter().filter_map(|line| Some(format!("`{}` in `{line}`", self.unknown_word(line)?))).collect()
    }

    fn named(&self, word: &str) -> Option<&Command> {
        self.0.iter().find(|program| program.get_name() == word)
    }

    /// Commands in sentences and tables, in `text` and `shell` blocks, and lines that begin with `cargo`.
    fn lines_not_run(&self, text: &str) -> Vec<String> {
        let mut found = Vec::new();
        for (n, part) in text.split("```").enumerate() {
            if n.is_multiple_of(2) {
                let spans = part.split("\n\n").flat_map(|paragraph| paragraph.split('`').skip(1).step_by(2));
                let commands = spans.filter(|span| {
                    let first = span.split_whitespace().next().unwrap_or_default();
                    matches!(first, "sudo" | "cargo") || self.named(first).is_some()
                });
                found.extend(commands.map(str::to_owned));
                continue;
            }
            let block = part.replace("\\\n", " ");
            let mut lines = block.lines().map(str::trim);
            let language = lines.next().unwrap_or_default();
            for line in lines {
                let command = match language {
                    "text" => line.strip_prefix("$ ").or_else(|| line.strip_prefix("# ")),
                    "shell" => Some(line),
                    _ => Some(line.trim_start_matches("$ ")).filter(|line| line.starts_with("cargo ")),
                };
                found.extend(command.map(str::to_owned));
            }
        }
        found
    }

    fn unknown_word(&self, line: &str) -> Option<String> {
        // A text in quotes is one word.
        let unquoted = line.split('\'').step_by(2).collect::<Vec<_>>().join("TEXT");
        let words: Vec<&str> = unquoted.split_whitespace().collect();
        let unknown = words.split(|word| ENDS.contains(word)).find_map(|words| {
            let (program, arguments) = self.call(words)?;
            unknown_argument(program, arguments)
        });
        unknown.map(str::to_owned)
    }

    /// The program that a command starts, directly or through another program such as `sudo`, and its arguments.
    fn call<'a>(&self, words: &'a [&'a str]) -> Option<(&Command, &'a [&'a str])> {
        if words.first() == Some(&"cargo") {
            let name = words.iter().skip_while(|word| **word != "--bin").nth(1)?;
            let dashes = words.iter().position(|word| *word == "--")?;
            return Some((self.named(name)?, words.get(dashes + 1..)?));
        }
        let mut rest = words;
        while let [word, after @ ..] = rest {
            if let Some(program) = self.named(word) {
                return Some((program, after));
            }
            rest = if BEFORE_NAMES.contains(word) { after.get(1..)? } else { after };
        }
        None
    }
}

/// The first word that is neither a verb, an option nor a value. Required arguments may be missing, and values are not checked.
fn unknown_argument<'a>(mut command: &Command, arguments: &[&'a str]) -> Option<&'a str> {
    let mut words = arguments.iter().copied().filter(|word| !matches!(*word, "..." | "…")).peekable();
    while let Some(word) = words.next() {
        if is_option(word) {
            let name = word.split('=').next().unwrap_or(word);
            let Some(option) = command.get_arguments().find(|option| is_called(option, name)) else {
                return Some(word);
            };
            if name == word && option.get_action().takes_values() {
                words.next_if(|value| !is_option(value));
            }
        } else if let Some(verb) = command.find_subcommand(word) {
            command = verb;
        } else if command.has_subcommands() && word.bytes().all(|byte| byte.is_ascii_uppercase()) {
            // `COMMAND` and `FORMAT` stand for any verb.
            return None;
        } else if command.get_positionals().next().is_none() {
            return Some(word);
        }
    }
    None
}

fn is_option(word: &str) -> bool {
    word.starts_with('-') && word != "-"
}

fn is_called(option: &Arg, name: &str) -> bool {
    match name.strip_prefix("--") {
        Some(long) => option.get_long() == Some(long) || option.get_all_aliases().unwrap_or_default().contains(&long),
        None => option.get_short().is_some_and(|short| name == format!("-{short}")),
    }
}
