//! Programs, files and privileges that a test needs, and what happens without them.

use std::io::Write as _;
use std::os::unix::fs::MetadataExt as _;
use std::process::{Command, Stdio};
use std::sync::LazyLock;

use crate::data;

/// Something that not every machine has. Each variant says what [`need`] returns for it.
#[derive(Clone, Copy, Debug)]
pub enum Need<'a> {
    /// The path of a program on the `PATH`.
    Program(&'a str),
    /// The path of a file or folder in `COMITY_TEST_DATA`, such as `data/lists`.
    Data(&'a str),
    /// The URL of a PostgreSQL database, from `COMITY_TEST_POSTGRES`.
    Postgres,
    /// The URL of a database behind PgBouncer, from `COMITY_TEST_PGBOUNCER`.
    PgBouncer,
    /// The path of a Python with the packages bagit, cryptography, grpcio-tools, grpcio-status and yente-client, from `COMITY_TEST_PYTHON`.
    Python,
    /// The path of a Python with the package followthemoney, from `COMITY_TEST_FOLLOWTHEMONEY`.
    FollowTheMoney,
    /// The path of `axe.min.js`, from `COMITY_TEST_AXE`.
    Axe,
    /// The test runs as root. The text is empty.
    Root,
    /// The test may mount a tmpfs. The text is empty.
    Mount,
    /// A run with the slow tests, for a test of more than about ten seconds. The text is empty.
    Slow,
    /// The thorough run, for a test that is too slow for the gate. The text is empty.
    Thorough,
}

/// The path or URL of what a test needs. If it is missing, this prints that the test is skipped and returns `None`.
///
/// # Panics
///
/// If it is missing and required. Data is required if `COMITY_TEST_DATA` is set, and only then. Everything else is
/// required by `COMITY_REQUIRE_TOOLS=1`, but privileges only of root, because they cannot be installed. Slow tests
/// and the thorough run are never required.
#[must_use]
#[track_caller]
pub fn need(what: Need<'_>) -> Option<String> {
    Machine::this().need(what)
}

/// What decides whether something is required.
struct Machine {
    requires_tools: bool,
    is_root: bool,
}

impl Machine {
    fn this() -> Self {
        Self {
            requires_tools: is_on("COMITY_REQUIRE_TOOLS"),
            is_root: std::fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0),
        }
    }

    #[track_caller]
    fn need(&self, what: Need<'_>) -> Option<String> {
        let found = self.find(what);
        if found.is_none() {
            let thread = std::thread::current();
            let caller = std::panic::Location::caller();
            let test = thread.name().map_or_else(|| caller.to_string(), str::to_owned);
            let missing = what.describe();
            assert!(!self.requires(what), "{test} needs {missing}");
            // The test harness captures `eprintln!`, and shows it only for tests that fail.
            let _ = std::io::stderr().write_all(format!("\nSKIPPED {test}: needs {missing}\n").as_bytes());
        }
        found
    }

    fn find(&self, what: Need<'_>) -> Option<String> {
        match what {
            Need::Program(name) => std::env::split_paths(&std::env::var_os("PATH")?)
                .map(|folder| folder.join(name))
                .find(|path| path.metadata().is_ok_and(|file| file.is_file() && file.mode() & 0o111 != 0))
                .map(|path| path.display().to_string()),
            Need::Data(name) => data::test_data(name).ok().map(|path| path.display().to_string()),
            Need::Postgres => variable("COMITY_TEST_POSTGRES"),
            Need::PgBouncer => variable("COMITY_TEST_PGBOUNCER"),
            Need::Python => variable("COMITY_TEST_PYTHON"),
            Need::FollowTheMoney => variable("COMITY_TEST_FOLLOWTHEMONEY"),
            Need::Axe => variable("COMITY_TEST_AXE"),
            Need::Slow => (is_on("COMITY_SLOW") || is_on("COMITY_THOROUGH")).then(String::new),
            Need::Thorough => is_on("COMITY_THOROUGH").then(String::new),
            Need::Root => self.is_root.then(String::new),
            Need::Mount => (self.is_root && *CAN_MOUNT).then(String::new),
        }
    }

    fn requires(&self, what: Need<'_>) -> bool {
        match what {
            Need::Data(_) => data::folder().is_some(),
            Need::Root | Need::Mount => self.requires_tools && self.is_root,
            Need::Slow | Need::Thorough => false,
            _ => self.requires_tools,
        }
    }
}

impl Need<'_> {
    /// What it is, and how to get it.
    fn describe(self) -> String {
        let text = match self {
            Self::Program(name) => return format!("the program {name} ({})", how_to_install(name)),
            Self::Data(name) => return data::describe(name),
            Self::Postgres => {
                "PostgreSQL (apt-get install postgresql, and set COMITY_TEST_POSTGRES to the postgres:// URL of an empty database)"
            }
            Self::PgBouncer => {
                "PgBouncer (apt-get install pgbouncer, configure it as .ci/postgres does, and set COMITY_TEST_PGBOUNCER to its postgres:// URL)"
            }
            Self::Python => {
                "Python (pip install bagit cryptography grpcio-tools grpcio-status yente-client, and set COMITY_TEST_PYTHON to that python)"
            }
            Self::FollowTheMoney => {
                "FollowTheMoney (pip install followthemoney, and set COMITY_TEST_FOLLOWTHEMONEY to that python)"
            }
            Self::Axe => "axe-core (npm install axe-core, and set COMITY_TEST_AXE to its axe.min.js)",
            Self::Slow => "a run with the slow tests (set COMITY_SLOW=1)",
            Self::Thorough => "the thorough run (set COMITY_THOROUGH=1)",
            Self::Root => "to be root (run the tests as root)",
            Self::Mount => "to mount a tmpfs (run the tests as root, in a container with CAP_SYS_ADMIN)",
        };
        text.to_owned()
    }
}

/// With the names of Debian's packages.
fn how_to_install(program: &str) -> String {
    let package = match program {
        "grpcurl" => return "conda-forge has it, and https://github.com/fullstorydev/grpcurl".to_owned(),
        "initdb" | "pg_ctl" => {
            return "apt-get install postgresql, and add /usr/lib/postgresql/VERSION/bin to the PATH".to_owned();
        }
        "c++" => "g++",
        "etcd" => "etcd-server",
        "nft" => "nftables",
        "promtool" => "prometheus",
        "setpriv" => "util-linux",
        "xmllint" => "libxml2-utils",
        "xz" => "xz-utils",
        same_name => same_name,
    };
    format!("apt-get install {package}")
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

fn is_on(name: &str) -> bool {
    variable(name).is_some_and(|value| value == "1")
}

/// In many containers even root may not mount, so this tries it once.
static CAN_MOUNT: LazyLock<bool> = LazyLock::new(|| {
    let folder = std::env::temp_dir().join(format!("comity-mount-{}", std::process::id()));
    let succeeds = |program: &str, arguments: &[&str]| {
        let status = Command::new(program).args(arguments).arg(&folder).stderr(Stdio::null()).status();
        status.is_ok_and(|status| status.success())
    };
    let can_mount = std::fs::create_dir_all(&folder).is_ok()
        && succeeds("mount", &["-t", "tmpfs", "-o", "size=4k", "tmpfs"])
        && succeeds("umount", &["-l"]);
    let _ = std::fs::remove_dir(&folder);
    can_mount
});

#[cfg(test)]
mod tests {
    use super::*;

    /// Set in the child process in which a test runs itself again.
    const CHILD: &str = "COMITY_TESTKIT_CHILD";

    /// Runs the current test again without programs, and returns whether it passed and what it printed.
    fn run_again(variables: &[(&str, &str)]) -> (bool, String) {
        let output = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", std::thread::current().name().unwrap()])
            .env_clear()
            .envs([(CHILD, "1"), ("PATH", "/nonexistent")])
            .envs(variables.iter().copied())
            .output()
            .unwrap();
        (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
    }

    #[test]
    fn a_missing_program_is_a_visible_skip_or_a_failure() {
        if variable(CHILD).is_some() {
            return assert_eq!(need(Need::Program("xz")), None);
        }
        let test = "need::tests::a_missing_program_is_a_visible_skip_or_a_failure";
        let missing = "needs the program xz (apt-get install xz-utils)";
        let (passed, printed) = run_again(&[]);
        let skipped: Vec<&str> = printed.lines().filter(|line| line.contains("SKIPPED")).collect();
        assert!(passed && skipped == [format!("SKIPPED {test}: {missing}")], "{printed}");

        let (passed, printed) = run_again(&[("COMITY_REQUIRE_TOOLS", "1")]);
        assert!(!passed && printed.contains(&format!("{test} {missing}")) && !printed.contains("SKIPPED"), "{printed}");
    }

    #[test]
    fn a_variable_is_returned_unless_it_is_empty() {
        if variable(CHILD).is_some() {
            return assert_eq!(need(Need::Postgres).as_deref(), Some("postgres://test"));
        }
        let (passed, printed) = run_again(&[("COMITY_TEST_POSTGRES", "postgres://test")]);
        assert!(passed && printed.contains("1 passed") && !printed.contains("SKIPPED"), "{printed}");
        let (passed, printed) = run_again(&[("COMITY_TEST_POSTGRES", ""), ("COMITY_REQUIRE_TOOLS", "1")]);
        assert!(!passed && printed.contains("set COMITY_TEST_POSTGRES"), "{printed}");
    }

    #[test]
    fn a_slow_test_runs_only_if_slow_or_thorough_tests_are_asked_for() {
        if variable(CHILD).is_some() {
            return drop(need(Need::Slow));
        }
        for (name, value, runs) in [
            ("COMITY_SLOW", "1", true),
            ("COMITY_THOROUGH", "1", true),
            ("COMITY_SLOW", "0", false),
            ("COMITY_REQUIRE_TOOLS", "1", false),
        ] {
            let (passed, printed) = run_again(&[(name, value)]);
            let is_skipped = printed.lines().any(|line| line.starts_with("SKIPPED") && line.contains("COMITY_SLOW=1"));
            assert!(passed && is_skipped != runs, "{name}={value}: {printed}");
        }
    }

    #[test]
    fn a_program_on_the_path_is_found() {
        assert!(need(Need::Program("sh")).unwrap().ends_with("/sh"));
    }

    #[test]
    fn data_is_required_exactly_if_its_folder_is_named() {
        if variable(CHILD).is_some() {
            return drop(need(Need::Data("kit/src")));
        }
        let (passed, printed) = run_again(&[("COMITY_REQUIRE_TOOLS", "1")]);
        assert!(passed && printed.contains("needs kit/src in the folder that COMITY_TEST_DATA names"), "{printed}");
        for folder in ["tests", concat!(env!("CARGO_MANIFEST_DIR"), "/..")] {
            let (passed, printed) = run_again(&[("COMITY_TEST_DATA", folder)]);
            assert!(passed && !printed.contains("SKIPPED"), "{folder}: {printed}");
        }
        for folder in ["docs", "/nonexistent"] {
            let (passed, printed) = run_again(&[("COMITY_TEST_DATA", folder)]);
            assert!(!passed && printed.contains("needs kit/src"), "{folder}: {printed}");
        }
    }

    #[test]
    fn privileges_are_required_only_of_root() {
        let machine = |requires_tools, is_root| Machine { requires_tools, is_root };
        for privilege in [Need::Root, Need::Mount] {
            assert_eq!(machine(true, false).find(privilege), None);
            assert!(machine(true, true).requires(privilege));
            assert!(!machine(true, false).requires(privilege) && !machine(false, true).requires(privilege));
        }
    }
}
