//! `docs/reference/configuration.md` is made of `deploy/node.toml`, which has every setting that the node reads.

use std::collections::BTreeSet;

use super::Config;
use super::tests::load;

/// `Listen` reads both ports, and the check of the configuration refuses each of these on the port named here.
const REFUSED: [&str; 4] = ["operator.proxy", "operator.proxy_exceptions", "operator.proxy_password_file", "peer.dns"];

fn sample() -> String {
    std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/node.toml")).unwrap()
}

/// A section or a setting of the sample, with the comment above it.
struct Described {
    /// The header of the section as it is written, such as `[peer]`. Empty before the first section.
    header: String,
    /// The name and the value. `None` for the section itself.
    setting: Option<(String, String)>,
    /// Whether the sample has it as a comment, so that its value is only an example.
    is_example: bool,
    comment: String,
}

impl Described {
    fn section(&self) -> &str {
        self.header.trim_matches(['[', ']'])
    }

    fn path(&self) -> String {
        path(self.section(), self.setting.as_ref().map_or("", |(name, _)| name.as_str()))
    }
}

fn path(section: &str, name: &str) -> String {
    format!("{section}.{name}").trim_matches('.').to_owned()
}

fn described(sample: &str) -> Vec<Described> {
    let mut found = Vec::new();
    let mut header = "";
    let mut comment = Vec::new();
    for line in sample.lines() {
        let text = line.trim_start_matches("# ");
        let setting = text.split_once(" = ").filter(|(name, _)| !name.contains(' '));
        if text.is_empty() {
            comment.clear();
        } else if text.starts_with('[') || setting.is_some() {
            if setting.is_none() {
                header = text;
            }
            found.push(Described {
                header: header.to_owned(),
                setting: setting.map(|(name, value)| (name.to_owned(), value.to_owned())),
                is_example: line.starts_with('#'),
                comment: std::mem::take(&mut comment).join(" "),
            });
        } else {
            comment.push(text);
        }
    }
    found
}

/// The settings of a section, as the parser names them when it refuses an unknown one.
fn settings_in(header: &str) -> Vec<String> {
    let error = toml::from_str::<Config>(&format!("{header}\nunknown = 1")).unwrap_err().to_string();
    let (_, expected) = error.split_once("expected").unwrap();
    expected.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

#[test]
fn the_sample_is_valid_and_has_every_setting() {
    load(&sample(), &[]).unwrap();
    let described = described(&sample());
    let in_sample: BTreeSet<String> = described.iter().map(Described::path).collect();
    let mut read = BTreeSet::new();
    for item in &described {
        read.extend(settings_in(&item.header).iter().map(|name| path(item.section(), name)));
    }
    read.retain(|setting| !REFUSED.contains(&setting.as_str()));
    assert_eq!(in_sample, read);
}

#[test]
fn the_page_has_each_setting_with_its_value_and_whether_that_is_the_default() {
    let sample = sample();
    let whole: Config = toml::from_str(&sample).unwrap();
    let head = "| setting | value | meaning |\n|---|---|---|\n";
    let mut page = format!("\n## Before the first section\n\n{head}");
    for item in described(&sample) {
        assert!(!item.comment.is_empty(), "{} has no comment", item.path());
        let Some((name, value)) = &item.setting else {
            page.push_str(&format!("\n## `{}`\n\n{}\n\n{head}", item.header, item.comment));
            continue;
        };
        let without = sample.replace(&format!("\n{name} = {value}\n"), "\n");
        let is_default = !item.is_example && toml::from_str::<Config>(&without).is_ok_and(|config| config == whole);
        let kind = if is_default { "by default" } else { "for example" };
        page.push_str(&format!("| `{name}` | {kind} `{value}` | {} |\n", item.comment));
    }
    comity_testkit::assert_generated("reference/configuration.md", &page);
}
