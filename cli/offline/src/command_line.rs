//! The command line of the small program, and the commands that the full one has in the same form.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::ffi::OsString;

use clap::error::{ContextKind, ErrorKind};
use clap::{ArgMatches, Command, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};

use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::Output;
use crate::page::one_line;
use crate::session::{GlobalOptions, Session};
use crate::{dossier, intake, list, screen};

pub const EXIT_CODES: &str = "Exit codes: 0 ok, 1 error, 2 usage, 3 not found or not visible, 4 not authenticated,
5 permission denied, 6 conflict, 7 no quorum, 8 verification failed, 9 different,
10 a screening has a hit, 11 a strict screening left something out";

/// Screen customers, and verify the agreed list, a dossier or a delivery of evidence
///
/// This is the command-line tool for banks and courts. It needs no node and no network.
#[derive(Debug, Parser)]
#[command(
    name = "comity",
    bin_name = "comity",
    version,
    propagate_version = true,
    arg_required_else_help = true,
    subcommand_required = true,
    after_help = EXIT_CODES
)]
struct CommandLine {
    #[command(flatten)]
    options: GlobalOptions,
    #[command(subcommand)]
    noun: SmallNoun,
}

#[derive(Debug, Subcommand)]
enum SmallNoun {
    #[command(flatten)]
    Whole(Noun),
    /// The agreed list: verify it offline
    #[command(subcommand)]
    List(list::ListCommand),
    /// Verify a dossier that a member has given you
    #[command(subcommand)]
    Dossier(dossier::DossierCommand),
}

// The top-level commands of which no verb needs a node. A doc comment would become the help of both programs.
#[derive(Debug, Clone, Subcommand)]
pub enum Noun {
    /// Check whether customers are on the agreed list or on official lists, offline
    #[command(after_long_help = screen::HELP)]
    Screen(Box<screen::ScreenOptions>),
    /// Check a delivery of evidence, or pack one; needs no node
    #[command(subcommand)]
    Intake(intake::IntakeCommand),
}

impl Noun {
    /// Whether the output can be HTML, CSV or lines of JSON.
    pub fn has_rows(&self) -> bool {
        matches!(self, Self::Screen(options) if options.has_rows())
    }

    pub async fn run(&self, session: &mut Session<'_>) -> Result<(), Failure> {
        match self {
            Self::Screen(options) => screen::run(options, session).await,
            Self::Intake(command) => intake::run(command, session.output),
        }
    }
}

/// Runs one command line of the small program. The first argument is the program's name.
pub async fn run(arguments: impl IntoIterator<Item = impl Into<OsString> + Clone>, output: &mut Output) -> Exit {
    let arguments: Vec<OsString> = arguments.into_iter().map(Into::into).collect();
    let mut command = in_any_case(CommandLine::command());
    let read = command.try_get_matches_from_mut(&arguments).and_then(|mut matches| {
        CommandLine::from_arg_matches_mut(&mut matches).map_err(|error| error.format(&mut command))
    });
    let result = match read {
        Ok(command_line) => carry_out(command_line, output).await,
        Err(error) => match missing_command(&arguments, &error) {
            Some(typed) => Err(needs_full_program(&typed)),
            None => return output.command_line_error(&error),
        },
    };
    output.end(result)
}

async fn carry_out(CommandLine { options, noun }: CommandLine, output: &mut Output) -> Result<(), Failure> {
    let has_rows = matches!(&noun, SmallNoun::Whole(noun) if noun.has_rows());
    let session = &mut Session::new(options, has_rows, output)?;
    match noun {
        SmallNoun::Whole(noun) => noun.run(session).await,
        SmallNoun::List(command) => list::run(&command, session),
        SmallNoun::Dossier(command) => dossier::run(&command, session),
    }
}

/// Lets people type keywords in any letter case, as the full program does: `-o JSON`.
fn in_any_case(command: Command) -> Command {
    command
        .mut_args(|argument| if argument.get_action().takes_values() { argument.ignore_case(true) } else { argument })
        .mut_subcommands(in_any_case)
}

/// The unknown command that was typed, if the full program may have it. It has no further verbs of a [`Noun`].
fn missing_command(arguments: &[OsString], error: &clap::Error) -> Option<String> {
    if error.kind() != ErrorKind::InvalidSubcommand {
        return None;
    }
    let word = error.get(ContextKind::InvalidSubcommand)?;
    let known_part = in_any_case(CommandLine::command()).ignore_errors(true).try_get_matches_from(arguments).ok();
    match known_part.as_ref().and_then(ArgMatches::subcommand_name) {
        Some(noun) if Noun::has_subcommand(noun) => None,
        Some(noun) => Some(format!("{noun} {word}")),
        None => Some(word.to_string()),
    }
}

fn needs_full_program(typed: &str) -> Failure {
    let problem = format!(
        "`{}` is not in this tool for banks and courts. It has screen, list verify, list forget, dossier verify and \
         intake, and every other command needs the full program",
        one_line(typed)
    );
    Failure::usage(problem)
        .next("on Linux, install the Debian package, or run:  cargo install --locked --git URL comity")
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn error_of(line: &str) -> String {
        let (mut output, captured) = Output::captured();
        assert_eq!(run(line.split(' '), &mut output).await, Exit::Usage);
        captured.err()
    }

    #[tokio::test]
    async fn only_a_command_that_the_full_program_may_have_is_said_to_need_it() {
        for (line, named) in [("comity -o JSON proposal list", "`proposal`"), ("comity list list", "`list list`")] {
            let error = error_of(line).await;
            assert!(error.contains(&format!("{named} is not in this tool for banks and courts")), "{error}");
        }
        for line in ["comity screen customers.csv", "comity -o JSON screen dismis", "comity intake chek"] {
            let error = error_of(line).await;
            assert!(!error.contains("full program"), "{error}");
        }
    }
}
