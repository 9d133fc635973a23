//! Every command, argument and option of the last release still exists, and every example of its help is still valid.

use std::sync::LazyLock;

use clap::error::ErrorKind;
use clap::{Arg, ArgAction, Command};

use crate::released::Release;

/// What is broken on purpose. Each has its step in the changelog.
const BROKEN: [&str; 2] = [
    "comity screen dismiss: --key <FILE> is demanded, and was not known",
    "comity screen confirm: --key <FILE> is demanded, and was not known",
];

/// Today's programs, with the options that they pass to their commands.
fn programs() -> &'static [Command; 2] {
    static PROGRAMS: LazyLock<[Command; 2]> = LazyLock::new(|| {
        [comity_cli::command_line(), comity_node::command_line()].map(|mut program| {
            program.build();
            program
        })
    });
    &PROGRAMS
}

#[test]
fn released_commands_and_options_still_exist() {
    let mut lost = Vec::new();
    for line in Release::last().read("commands.tsv").lines() {
        let row: Vec<&str> = line.split('\t').collect();
        match command(row[0]) {
            Some(command) => lost.extend(missing(command, row[1], row[2]).iter().map(|m| format!("{}: {m}", row[0]))),
            None => lost.push(format!("{}: no such command", row[0])),
        }
    }
    assert_eq!(lost, BROKEN, "what the last release took and today's programs do not");
}

#[test]
fn released_examples_are_still_valid() {
    let refused: Vec<String> = refusals(Release::last().read("examples.txt").lines());
    assert!(refused.is_empty(), "what the last release showed and today's programs refuse:\n{}", refused.join("\n"));
}

#[test]
fn todays_examples_are_valid() {
    let refused: Vec<String> = refusals(examples().iter().map(String::as_str));
    assert!(refused.is_empty(), "what the help shows and is refused:\n{}", refused.join("\n"));
}

#[test]
fn todays_commands_are_written_in_the_form_of_the_released_tables() {
    let (rows, released) = (commands(), Release::last().read("commands.tsv"));
    for path in ["comity proposal show\t", "comity-node config check\t"] {
        let then = released.lines().find(|row| row.starts_with(path)).unwrap();
        assert!(rows.iter().any(|row| row.starts_with(then)), "no row begins with `{then}`");
    }
    assert!(!rows.iter().any(|row| row.contains(" help") || row.contains("--help")));
}

/// The rows of `commands.tsv` for today: each command (or program, with the options for all its commands), its arguments, its options.
pub fn commands() -> Vec<String> {
    let mut rows = Vec::new();
    for program in programs() {
        each_command(program, "", &mut |path, command| {
            let is_program = !path.contains(' ');
            if path.split(' ').any(|word| word == "help") || (!is_program && command.is_subcommand_required_set()) {
                return;
            }
            let arguments: Vec<String> = command.get_positionals().map(ToString::to_string).collect();
            let options = command.get_arguments().filter(|argument| {
                let is_of_clap = matches!(argument.get_action(), ArgAction::Help | ArgAction::Version);
                !argument.is_positional() && !is_of_clap && (is_program || !argument.is_global_set())
            });
            let options = options.map(|option| match option.get_short() {
                Some(letter) => format!("-{letter} {option}"),
                None => option.to_string(),
            });
            rows.push(format!("{path}\t{}\t{}", arguments.join(" "), options.collect::<Vec<_>>().join(", ")));
        });
    }
    rows
}

/// The examples in today's help, without redirections. Examples with omissions are left out.
pub fn examples() -> Vec<String> {
    let mut examples = Vec::new();
    each_command(&comity_cli::command_line(), "", &mut |_, command| {
        let help = command.get_after_long_help().map(ToString::to_string).unwrap_or_default();
        for line in help.replace("\\\n", " ").lines() {
            let words: Vec<&str> = line.split_whitespace().collect();
            let end = words.iter().position(|word| ["|", "||", "&&", ">", ">>", "<", "#"].contains(word));
            let example = words[..end.unwrap_or(words.len())].join(" ");
            if example.starts_with("comity ") && !example.contains("...") && !examples.contains(&example) {
                examples.push(example);
            }
        }
    });
    examples
}

fn each_command(command: &Command, before: &str, visit: &mut impl FnMut(&str, &Command)) {
    let path = format!("{before}{}", command.get_name());
    visit(&path, command);
    command.get_subcommands().for_each(|below| each_command(below, &format!("{path} "), visit));
}

/// Finds a command by its whole name, for example `comity gaps scope show`.
fn command(path: &str) -> Option<&'static Command> {
    let mut words = path.split(' ');
    let program = words.next()?;
    let program = programs().iter().find(|known| known.get_name() == program)?;
    words.try_fold(program, |command, word| command.find_subcommand(word))
}

/// The arguments (such as `<RECORD> [FILE]...`) and options (such as `-f --file <FILE>, --dry-run`) that a command does not accept any
/// more, and those that it requires now.
fn missing(command: &Command, arguments: &str, options: &str) -> Vec<String> {
    let mut missing = Vec::new();
    let arguments: Vec<&str> = arguments.split_whitespace().collect();
    let positions: Vec<&Arg> = command.get_positionals().collect();
    for (n, argument) in arguments.iter().enumerate() {
        match positions.get(n) {
            None => missing.push(format!("{argument} is gone")),
            Some(now) if argument.starts_with('[') && now.is_required_set() => {
                missing.push(format!("{argument} may not be left out"))
            }
            Some(now) if argument.ends_with("...") && !takes_many(now) => {
                missing.push(format!("{argument} may not be repeated"))
            }
            Some(_) => {}
        }
    }
    let mut known = Vec::new();
    for option in options.split(", ").filter(|option| !option.is_empty()) {
        let name = option.split([' ', '[']).find_map(|word| word.strip_prefix("--")).unwrap();
        known.push(name);
        let Some(now) = command.get_arguments().find(|now| is_called(now, name)) else {
            missing.push(format!("--{name} is gone"));
            continue;
        };
        let short = option.strip_prefix('-').and_then(|rest| rest.chars().next()).filter(|letter| *letter != '-');
        if short.is_some_and(|letter| {
            now.get_short() != Some(letter) && !now.get_all_short_aliases().unwrap_or_default().contains(&letter)
        }) {
            missing.push(format!("--{name} has lost its short form in `{option}`"));
        }
        if option.contains('<') != now.get_action().takes_values() {
            missing.push(format!("`{option}` is `{now}` now"));
        }
    }
    let new = command.get_arguments().filter(|now| now.is_required_set());
    let new = new.filter(|now| match now.get_long() {
        Some(_) => !known.iter().any(|name| is_called(now, name)),
        None => positions.iter().position(|position| position.get_id() == now.get_id()) >= Some(arguments.len()),
    });
    missing.extend(new.map(|now| format!("{now} is demanded, and was not known")));
    missing
}

fn is_called(argument: &Arg, long: &str) -> bool {
    argument.get_long() == Some(long) || argument.get_all_aliases().unwrap_or_default().contains(&long)
}

fn takes_many(argument: &Arg) -> bool {
    argument.get_num_args().is_some_and(|count| count.max_values() > 1)
        || matches!(argument.get_action(), ArgAction::Append)
}

/// Why each of these lines is refused, if it is.
fn refusals<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut programs = programs().clone();
    lines.filter_map(|line| refusal(&mut programs, line)).collect()
}

/// Why a line that a person could type is refused.
fn refusal(programs: &mut [Command], line: &str) -> Option<String> {
    let words = words(line);
    let Some(program) = programs.iter_mut().find(|known| known.get_name() == words[0]) else {
        return Some(format!("{line}\n  there is no program of that name"));
    };
    let refused = program.try_get_matches_from_mut(&words).err()?;
    let is_answered = matches!(refused.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion);
    (!is_answered).then(|| format!("{line}\n  {}", refused.to_string().lines().next().unwrap_or_default()))
}

/// Splits a line into words like a shell: text in quotes is one word.
fn words(line: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut quote = None;
    for letter in line.chars() {
        match (quote, letter) {
            (Some(open), letter) if open == letter => quote = None,
            (None, '\'' | '"') => quote = Some(letter),
            (None, ' ') => words.push(String::new()),
            _ => words.last_mut().unwrap().push(letter),
        }
    }
    words
}

#[test]
fn missing_options_are_reported() {
    let mut now = Command::new("now")
        .arg(Arg::new("file").long("file").short('f'))
        .arg(Arg::new("many").long("many").action(ArgAction::SetTrue))
        .arg(Arg::new("must").long("must").required(true))
        .arg(Arg::new("record").required(true));
    now.build();
    assert_eq!(missing(&now, "<RECORD>", "-f --file <FILE>, --must <X>, --many"), [""; 0]);
    let found = missing(&now, "[RECORD]... <MORE>", "-g --file <FILE>, --many <X>, --gone");
    let expected = [
        "[RECORD]... may not be left out",
        "<MORE> is gone",
        "--file has lost its short form in `-g --file <FILE>`",
        "`--many <X>` is `--many` now",
        "--gone is gone",
        "--must <must> is demanded, and was not known",
    ];
    assert_eq!(found, expected);
}
