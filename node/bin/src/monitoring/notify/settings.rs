//! `[notify]` of the configuration: the people to notify, and the method.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use comity_app::Reminders;
use comity_core::{Role, SpiffeId};
use serde::Deserialize;

use super::message::{Language, Message};
use crate::host::program::{Call, ensure_executable};

/// The maximum number of people to notify.
const PEOPLE_MAX: usize = 200;
/// The limit of RFC 5321.
const ADDRESS_MAX_BYTES: usize = 254;

/// The people to notify, and the method: mail, or a program of the member's own.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Notify {
    /// The mail program. It is called as `sendmail -t -i`.
    #[serde(default)]
    pub sendmail: Option<PathBuf>,
    /// The sender. By default, the mail program chooses one.
    #[serde(default)]
    pub from: Option<String>,
    /// In the place of mail: a program and its first arguments. The address and the person follow them, and the text comes on its standard input.
    #[serde(default)]
    pub command: Vec<String>,
    /// How often the node checks for waiting items, in seconds. All new items since the last check make one message.
    #[serde(default = "default_interval_s")]
    pub interval_s: u64,
    /// A program that takes longer is stopped, in seconds.
    #[serde(default = "default_time_limit_s")]
    pub time_limit_s: u64,
    /// The people to notify.
    #[serde(default)]
    pub people: Vec<Person>,
}

/// A person to notify.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Person {
    /// As in their certificate.
    pub name: String,
    /// As in their certificate.
    pub role: Role,
    /// Their e-mail address.
    pub email: String,
    /// The language of their messages.
    #[serde(default)]
    pub language: Language,
}

fn default_interval_s() -> u64 {
    60
}
fn default_time_limit_s() -> u64 {
    30
}

/// A key of the configuration and what is wrong with it.
type Problem = (&'static str, String);

impl Notify {
    pub(crate) fn resolve_paths(&mut self, folder: &Path) {
        if let Some(sendmail) = &mut self.sendmail {
            *sendmail = folder.join(&*sendmail);
        }
        if let Some(program) = self.command.first_mut().filter(|program| !program.is_empty()) {
            *program = folder.join(&*program).to_string_lossy().into_owned();
        }
    }

    /// Checks the values without looking at any file.
    pub(crate) fn check(&self) -> Result<(), Problem> {
        let fail = |key, problem: String| Err((key, problem));
        match (&self.sendmail, self.command.as_slice()) {
            (Some(_), []) => {}
            (None, [program, ..]) if !program.is_empty() && self.from.is_none() => {}
            (None, [program, ..]) if !program.is_empty() => {
                return fail("notify.from", "is for mail, and notify.command sends none".into());
            }
            _ => {
                return fail("notify", "expected either sendmail = \"/usr/sbin/sendmail\" or command = [\"…\"]".into());
            }
        }
        if let Some(from) = &self.from {
            check_address(from).map_err(|problem| ("notify.from", problem))?;
        }
        if !(1..=3_600).contains(&self.interval_s) {
            return fail("notify.interval_s", "expected 1 to 3600".into());
        }
        if !(1..=600).contains(&self.time_limit_s) {
            return fail("notify.time_limit_s", "expected 1 to 600".into());
        }
        if !(1..=PEOPLE_MAX).contains(&self.people.len()) {
            let found = self.people.len();
            return fail(
                "notify.people",
                format!("names {found} people: expected 1 to {PEOPLE_MAX}, each under [[notify.people]]"),
            );
        }
        let mut known = BTreeSet::new();
        for person in &self.people {
            person.check().map_err(|problem| ("notify.people", format!("{person}: {problem}")))?;
            if !known.insert((person.role, &person.name)) {
                return fail("notify.people", format!("{person}: is duplicated"));
            }
        }
        Ok(())
    }

    /// Names a program that can't be started.
    pub(crate) fn check_program(&self) -> Result<(), Problem> {
        let (key, program) = match (&self.sendmail, self.command.first()) {
            (Some(sendmail), _) => ("notify.sendmail", sendmail.clone()),
            (None, Some(command)) => ("notify.command", PathBuf::from(command)),
            (None, None) => return Ok(()),
        };
        ensure_executable(&program).map_err(|problem| (key, problem))
    }

    /// The program call that delivers a message to a person.
    pub(crate) fn call(&self, person: &Person, message: &Message) -> Call {
        match (&self.sendmail, self.command.split_first()) {
            (None, Some((program, first))) => Call {
                program: PathBuf::from(program),
                arguments: first.iter().cloned().chain([person.email.clone(), person.to_string()]).collect(),
                input: message.text.clone(),
            },
            (sendmail, _) => Call {
                program: sendmail.clone().unwrap_or_default(),
                // -t takes the recipient from the header. With -i, a line of one dot does not end the message.
                arguments: ["-t", "-i"].map(str::to_owned).into(),
                input: message.to_mail(self.from.as_deref(), &person.email),
            },
        }
    }
}

impl Person {
    /// The person's id, as in their certificate.
    fn check(&self) -> Result<(), String> {
        format!("spiffe://member/{}/{}", self.role, self.name).parse::<SpiffeId>().map_err(|e| e.to_string())?;
        if !Reminders::ROLES.contains(&self.role) {
            let roles = Reminders::ROLES.map(Role::as_str).join(", ");
            return Err(format!("nothing ever waits for this role: expected one of {roles}"));
        }
        check_address(&self.email)
    }
}

impl std::fmt::Display for Person {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.role, self.name)
    }
}

/// INVARIANT: an address is one word that no mail program takes for an option, another header or another address.
fn check_address(address: &str) -> Result<(), String> {
    let is_local = |text: &str| text.bytes().all(|b| b.is_ascii_alphanumeric() || b"._+-='".contains(&b));
    let is_host = |text: &str| text.bytes().all(|b| b.is_ascii_alphanumeric() || b".-".contains(&b));
    let fits = address.len() <= ADDRESS_MAX_BYTES
        && address.bytes().next().is_some_and(|b| b.is_ascii_alphanumeric())
        && address.split_once('@').is_some_and(|(local, host)| is_local(local) && !host.is_empty() && is_host(host));
    if fits {
        Ok(())
    } else {
        Err(format!("`{}`: expected an address such as desk@ministry.example", address.escape_debug()))
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    const GOOD: &str = r#"
        sendmail = "/usr/sbin/sendmail"
        from = "comity@ministry.example"
        [[people]]
        name = "desk-2"
        role = "approver"
        email = "desk.2@ministry.example"
        language = "fr"
        [[people]]
        name = "desk-1"
        role = "operator"
        email = "o'brien+1@ministry.example"
    "#;

    fn checked(text: &str) -> Result<Notify, String> {
        let notify: Notify = toml::from_str(text).map_err(|e| e.to_string())?;
        notify.check().map(|()| notify).map_err(|(key, problem)| format!("{key}: {problem}"))
    }

    #[test]
    fn invalid_settings_are_refused_by_name() {
        assert_eq!(checked(GOOD).unwrap().people[1].language, Language::En);
        for (from, to, named) in [
            ("sendmail = ", "command = [\"/bin/tell\"]\nsendmail = ", "notify: expected either"),
            ("sendmail = \"/usr/sbin/sendmail\"", "", "notify: expected either"),
            ("sendmail = \"/usr/sbin/sendmail\"", "command = []", "notify: expected either"),
            ("sendmail = \"/usr/sbin/sendmail\"", "command = [\"/bin/tell\"]", "notify.from"),
            ("comity@ministry.example", "comity@ministry.example\\nBcc: x@y", "notify.from"),
            ("desk.2@ministry.example", "-Xlog@ministry.example", "approver/desk-2: `-Xlog@"),
            ("desk.2@ministry.example", "a@b, c@d", "approver/desk-2"),
            ("desk.2@ministry.example", "desk.2", "approver/desk-2"),
            ("desk.2@ministry.example", "desk.2@", "approver/desk-2"),
            ("desk.2@ministry.example", "bürger@ministry.example", "approver/desk-2"),
            ("\"approver\"", "\"node\"", "node/desk-2: nothing ever waits"),
            ("\"approver\"", "\"king\"", "expected node, operator"),
            ("\"desk-2\"", "\"Desk 2\"", "Desk 2: name: expected"),
            ("\"desk-1\"\n        role = \"operator\"", "\"desk-2\"\n        role = \"approver\"", "is duplicated"),
            ("\"fr\"", "\"de\"", "unknown variant `de`"),
            ("from = ", "interval_s = 0\nfrom = ", "notify.interval_s"),
            ("from = ", "time_limit_s = 601\nfrom = ", "notify.time_limit_s"),
            ("from = ", "shell = true\nfrom = ", "unknown field `shell`"),
        ] {
            let error = checked(&GOOD.replace(from, to)).unwrap_err();
            assert!(error.contains(named), "{from} -> {to}: {error}");
        }
        assert!(checked("sendmail = \"/usr/sbin/sendmail\"").unwrap_err().contains("notify.people"));
    }

    #[test]
    fn a_program_that_cannot_be_started_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let mut notify = checked(&GOOD.replace("/usr/sbin/sendmail", "send")).unwrap();
        notify.resolve_paths(folder.path());
        let path = folder.path().join("send");
        assert_eq!(notify.check_program().unwrap_err().0, "notify.sendmail");
        std::fs::write(&path, "#!/bin/sh\n").unwrap();
        assert!(notify.check_program().unwrap_err().1.contains("not an executable program"));
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o700)).unwrap();
        notify.check_program().unwrap();
    }

    #[test]
    fn a_command_is_given_address_and_person_after_its_own_arguments() {
        let text = GOOD.replace("from = \"comity@ministry.example\"", "");
        let notify =
            checked(&text.replace("sendmail = \"/usr/sbin/sendmail\"", "command = [\"/bin/tell\", \"$HOME; x\"]"));
        let notify = notify.unwrap();
        let call = notify.call(&notify.people[0], &Message::test(Language::En));
        assert_eq!(call.arguments, ["$HOME; x", "desk.2@ministry.example", "approver/desk-2"]);
        assert_eq!(call.input, Message::test(Language::En).text);
    }

    #[test]
    fn the_uncommented_sample_is_valid() {
        let sample = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/node.toml")).unwrap();
        let lines = sample.lines().skip_while(|line| *line != "# [notify]").skip(1).take_while(|line| !line.is_empty());
        // The sample has both `sendmail` and `command`, of which a node takes one.
        let lines =
            lines.filter(|line| (line.contains(" = ") || line.ends_with(']')) && !line.starts_with("# command"));
        let text: Vec<String> =
            lines.map(|line| line.trim_start_matches("# ").replace("notify.people", "people")).collect();
        let notify = checked(&text.join("\n")).unwrap();
        assert_eq!((notify.interval_s, notify.time_limit_s), (default_interval_s(), default_time_limit_s()));
    }

    #[test]
    fn an_auditor_can_be_notified() {
        assert_eq!(checked(&GOOD.replace("\"approver\"", "\"auditor\"")).err(), None);
    }
}
