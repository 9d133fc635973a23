//! The first page of help, whose commands are grouped by who uses them.

use std::fmt::Write as _;

use clap::Command;

const GROUPS: [(&str, &[&str]); 9] = [
    ("To try it", &["demo"]),
    ("For banks, courts and documentation groups, without a node", &["screen", "intake"]),
    ("For ministries, and with `verify` for anybody", &["list", "dossier"]),
    ("For everybody in a ministry", &["console", "tasks", "news", "context"]),
    (
        "For desk officers: cases and evidence",
        &["proposal", "standing", "opinion", "incident", "evidence", "inquiry", "release", "recall", "personal-data"],
    ),
    ("For desk officers: decisions and lists", &["ballot", "measure", "delisting", "import", "match", "gaps"]),
    ("For approvers and policy officers", &["approve", "policy"]),
    ("For auditors", &["audit"]),
    ("For administrators", &["node", "member", "pki", "changes", "completions", "man"]),
];

/// clap has headings for options, but not for commands.
pub(crate) fn group_subcommands(command: Command) -> Command {
    let heading = command.get_styles().get_header();
    let literal = command.get_styles().get_literal();
    let width = command.get_subcommands().map(|noun| noun.get_name().len()).max().unwrap_or_default();
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (title, names) in GROUPS {
        let _ = writeln!(template, "\n{heading}{title}:{heading:#}");
        for noun in names.iter().filter_map(|name| command.find_subcommand(name)) {
            let about = noun.get_about().unwrap_or_default();
            let _ = writeln!(template, "  {literal}{:width$}{literal:#}  {about}", noun.get_name());
        }
    }
    let _ = write!(template, "\n{heading}Options:{heading:#}\n{{options}}{{after-help}}");
    command.help_template(template)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::command_line::CommandLine;
    use crate::input::short_ids::ShortIds;

    fn help(line: &str) -> String {
        CommandLine::of(line.split(' ').map(Into::into), &ShortIds::default()).unwrap_err().to_string()
    }

    #[test]
    fn every_command_is_in_one_group_and_the_demonstration_is_first() {
        let help = help("comity --help");
        let groups = help.split_once("\nOptions:").unwrap().0;
        let mut shown = Vec::from_iter(groups.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next()));
        assert_eq!(shown[0], "demo");
        let command = CommandLine::command();
        let mut all = Vec::from_iter(command.get_subcommands().map(Command::get_name));
        shown.sort_unstable();
        all.sort_unstable();
        assert_eq!(shown, all);
    }

    /// A row for each command at or below this one that can be run.
    fn rows(command: &Command, above: &str) -> String {
        let name = format!("{above}{}", command.get_name());
        let mut all = String::new();
        if !command.is_subcommand_required_set() {
            writeln!(all, "| `{name}` | {} |", command.get_about().unwrap()).unwrap();
        }
        all.extend(command.get_subcommands().filter(|it| !it.is_hide_set()).map(|it| rows(it, &format!("{name} "))));
        all
    }

    #[test]
    fn the_page_of_commands_has_every_command() {
        let command = CommandLine::command();
        let tables = GROUPS.map(|(title, names)| {
            let rows = String::from_iter(names.iter().map(|name| rows(command.find_subcommand(name).unwrap(), "")));
            format!("\n## {title}\n\n| command | what it does |\n|---|---|\n{rows}")
        });
        comity_testkit::assert_generated("reference/commands.md", &tables.concat());
    }

    #[test]
    fn only_the_long_help_has_the_global_options() {
        assert!(help("comity ballot vote -h").contains("--reason"));
        for option in CommandLine::command().get_arguments().filter_map(|option| option.get_long()) {
            let is_in = |line| help(line).split_whitespace().any(|word| word.strip_prefix("--") == Some(option));
            assert!(!is_in("comity ballot vote -h") && is_in("comity ballot vote --help"), "{option}");
        }
    }
}
