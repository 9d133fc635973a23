//! Measures that lack a part, and the commands that give it.

use std::collections::BTreeMap;

use comity_client::answer::{GapFilter, IncompleteMeasure};
use comity_core::official::gaps::{GivenParts, MissingParts};
use comity_offline::page::one_line;

/// The missing parts, by the names of a measure's fields.
pub(super) fn parts(missing: MissingParts) -> Vec<&'static str> {
    let all = [("legal_act", missing.legal_act), ("from", missing.from), ("imposes", missing.imposes)];
    all.into_iter().filter(|(_, is_missing)| *is_missing).map(|(name, _)| name).collect()
}

/// One command for each programme, because each has its own act, with the number of its measures. It repeats what was given.
pub(super) fn commands(measures: &[IncompleteMeasure], filter: &GapFilter, given: &GivenParts) -> Vec<(String, usize)> {
    let mut by_programme: BTreeMap<Option<&String>, (MissingParts, usize)> = BTreeMap::new();
    for measure in measures {
        let is_wanted = |code: &&String| filter.programmes.iter().any(|wanted| wanted.eq_ignore_ascii_case(code));
        let programme = measure.programmes.iter().find(is_wanted).or(measure.programmes.first());
        let (missing, count) = by_programme.entry(programme).or_default();
        missing.legal_act |= measure.missing.legal_act;
        missing.from |= measure.missing.from;
        missing.imposes |= measure.missing.imposes;
        *count += 1;
    }
    // Without a programme, the command takes all measures that are left, so it comes last.
    let without = by_programme.remove_entry(&None);
    let all = by_programme.into_iter().chain(without);
    all.map(|(programme, (missing, count))| (command(programme, missing, filter, given), count)).collect()
}

fn command(programme: Option<&String>, missing: MissingParts, filter: &GapFilter, given: &GivenParts) -> String {
    let or =
        |value: String, is_missing: bool, placeholder: &str| if is_missing { placeholder.to_owned() } else { value };
    let options = [
        ("gap", joined(&filter.ids)),
        ("entry", joined(&filter.entries)),
        ("name", filter.name.clone()),
        ("programme", programme.cloned().unwrap_or_default()),
        ("legal-act", or(given.legal_act.clone().unwrap_or_default(), missing.legal_act, "TEXT")),
        ("from", or(joined(given.from.as_slice()), missing.from, "DATE")),
        ("imposes", or(joined(&given.imposes), missing.imposes, "WHAT")),
    ];
    let options = options.into_iter().filter(|(_, value)| !value.is_empty());
    let options: String = options.map(|(name, value)| format!(" --{name} {}", shell_quote(&value))).collect();
    format!("comity gaps draft{options}{}", if given.overwrite { " --overwrite" } else { "" })
}

fn joined(values: &[impl ToString]) -> String {
    values.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}

/// One word for a shell. A programme's code comes from a list, and may have any character.
pub(super) fn shell_quote(value: &str) -> String {
    if value.chars().all(|c| c.is_ascii_alphanumeric() || "-_,.:".contains(c)) {
        return value.to_owned();
    }
    format!("'{}'", one_line(value).replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measure(programmes: &[&str], from: bool) -> IncompleteMeasure {
        IncompleteMeasure {
            gap: "G-8K3M9QXT".parse().unwrap(),
            subject: "DOE, Ada".to_owned(),
            entry: "CW-2026-0001".parse().unwrap(),
            record: "us:1".parse().unwrap(),
            programmes: programmes.iter().map(ToString::to_string).collect(),
            missing: MissingParts { legal_act: true, from, imposes: false },
        }
    }

    #[test]
    fn each_programme_gets_a_command_with_what_was_given_and_what_is_missing() {
        let measures = [
            measure(&[], false),
            measure(&["NPWMD"], false),
            measure(&["NPWMD", "X"], true),
            measure(&["Côte d'Ivoire"], false),
        ];
        let given = GivenParts { imposes: vec!["travel_ban".parse().unwrap()], ..GivenParts::default() };
        let expected = [
            (r"comity gaps draft --programme 'Côte d'\''Ivoire' --legal-act TEXT --imposes travel_ban", 1),
            ("comity gaps draft --programme NPWMD --legal-act TEXT --from DATE --imposes travel_ban", 2),
            ("comity gaps draft --legal-act TEXT --imposes travel_ban", 1),
        ];
        assert_eq!(commands(&measures, &GapFilter::default(), &given), expected.map(|(text, n)| (text.to_owned(), n)));
    }
}
