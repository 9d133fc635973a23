//! The first page of help, whose commands are grouped by who uses them.

use std::fmt::Write as _;

use clap::Command;

const GROUPS: [(&str, &[&str]); 9] = [
    ("To try it", &["demo"]),
    ("For banks, courts and documentation groups, without a node", &["screen", "intake"]),
    ("For ministries, and with `verify` for anybody", &["list", "dossier"]),
    ("For everybody in a ministry", &["console", "tasks", "context"]),
    (
        "For operators: cases and evidence",
        &["proposal", "opinion", "incident", "evidence", "inquiry", "release", "recall", "personal-data"],
    ),
    ("For operators: decisions and lists", &["ballot", "measure", "delisting", "import", "match", "gaps"]),
    ("For approvers and policy officers", &["approve", "policy"]),
    ("For auditors", &["audit"]),
    ("For administrators", &["node", "member", "pki", "changes", "completions", "man"]),
];

/// clap has headings for options, but not for commands.
pub(crate) fn grouped(command: Command) -> Command {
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
    use crate::short_ids::ShortIds;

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

    #[test]
    fn only_the_long_help_has_the_global_options() {
        assert!(help("comity ballot vote -h").contains("--reason"));
        for option in CommandLine::command().get_arguments().filter_map(|option| option.get_long()) {
            let option = format!("--{option} ");
            assert!(!help("comity ballot vote -h").contains(&option), "{option}");
            assert!(help("comity ballot vote --help").contains(&option), "{option}");
        }
    }
}
