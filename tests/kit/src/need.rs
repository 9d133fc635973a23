//! Programs, files and privileges that an ignored test needs.

use std::os::unix::fs::MetadataExt as _;
use std::process::{Command, Stdio};
use std::sync::LazyLock;

use crate::data;

/// The commit of the last release, as its folder in `tests/released` is named. Tests run the programs of no other.
pub const LAST_RELEASE: &str = "154fb063";

/// Something that not every machine has. Each variant says what [`need`] returns for it.
#[derive(Clone, Copy, Debug)]
pub enum Need<'a> {
    /// The path of a program on the `PATH`.
    Program(&'a str),
    /// The path of a file or folder in `COMITY_TEST_DATA`, such as `data/lists`.
    Data(&'a str),
    /// The path of `comity` or `comity-node` of the [`LAST_RELEASE`] in `COMITY_TEST_DATA`, compressed with xz.
    Released(&'a str),
    /// The URL of a PostgreSQL database, from `COMITY_TEST_POSTGRES`.
    Postgres,
    /// The URL of a database behind PgBouncer, from `COMITY_TEST_PGBOUNCER`.
    PgBouncer,
    /// The path of a Python with the packages anyascii, bagit, cryptography, grpcio-tools, grpcio-status and
    /// yente-client, from `COMITY_TEST_PYTHON`.
    Python,
    /// The path of a Python with the package followthemoney, from `COMITY_TEST_FOLLOWTHEMONEY`.
    FollowTheMoney,
    /// The path of `axe.min.js`, from `COMITY_TEST_AXE`.
    Axe,
    /// The path of `comity-checker.html`, from `COMITY_TEST_CHECKER`.
    Checker,
    /// The test runs as root. The text is empty.
    Root,
    /// The test may mount a tmpfs. The text is empty.
    Mount,
}

/// The path or URL of what a test needs. The test must have `#[ignore = "needs …"]`.
///
/// # Panics
///
/// If it is missing, with advice on how to get it. Also in a run of the quick tests, even on a machine that has it,
/// because those must pass everywhere.
#[track_caller]
pub fn need(what: Need<'_>) -> String {
    let are_ignored_run = std::env::args().any(|argument| argument == "--ignored" || argument == "--include-ignored");
    assert!(are_ignored_run, "a quick test may not need {what:?}: give it #[ignore = \"needs …\"]");
    let Some(found) = what.find() else { panic!("this test needs {}", what.describe()) };
    found
}

impl Need<'_> {
    fn find(self) -> Option<String> {
        match self {
            Self::Program(name) => std::env::split_paths(&std::env::var_os("PATH")?)
                .map(|folder| folder.join(name))
                .find(|path| path.metadata().is_ok_and(|file| file.is_file() && file.mode() & 0o111 != 0))
                .map(|path| path.display().to_string()),
            Self::Data(name) => data::test_data(name).ok().map(|path| path.display().to_string()),
            Self::Released(program) => Need::Data(&released_file(program)).find(),
            Self::Postgres => variable("COMITY_TEST_POSTGRES"),
            Self::PgBouncer => variable("COMITY_TEST_PGBOUNCER"),
            Self::Python => variable("COMITY_TEST_PYTHON"),
            Self::FollowTheMoney => variable("COMITY_TEST_FOLLOWTHEMONEY"),
            Self::Axe => variable("COMITY_TEST_AXE"),
            Self::Checker => variable("COMITY_TEST_CHECKER"),
            Self::Root => is_root().then(String::new),
            Self::Mount => (is_root() && can_mount()).then(String::new),
        }
    }

    /// What it is, and how to get it.
    fn describe(self) -> String {
        let text = match self {
            Self::Program(name) => return format!("the program {name} ({})", how_to_install(name)),
            Self::Data(name) => return data::describe(name),
            Self::Released(program) => return how_to_build(program),
            Self::Postgres => {
                "PostgreSQL (apt-get install postgresql, and set COMITY_TEST_POSTGRES to the postgres:// URL of an empty database)"
            }
            Self::Checker => {
                "the checker (run deploy/build-checker, and set COMITY_TEST_CHECKER to the path it prints)"
            }
            Self::PgBouncer => {
                "PgBouncer (apt-get install pgbouncer, configure it as .ci/postgres does, and set COMITY_TEST_PGBOUNCER to its postgres:// URL)"
            }
            Self::Python => {
                "Python (pip install anyascii bagit cryptography grpcio-tools grpcio-status yente-client, \
                 and set COMITY_TEST_PYTHON to that python)"
            }
            Self::FollowTheMoney => {
                "FollowTheMoney (pip install followthemoney, and set COMITY_TEST_FOLLOWTHEMONEY to that python)"
            }
            Self::Axe => "axe-core (npm install axe-core, and set COMITY_TEST_AXE to its axe.min.js)",
            Self::Root => "to be root (run the tests as root)",
            Self::Mount => "to mount a tmpfs (run the tests as root, in a container with CAP_SYS_ADMIN)",
        };
        text.to_owned()
    }
}

fn released_file(program: &str) -> String {
    format!("released/{LAST_RELEASE}/bin/{program}.xz")
}

fn how_to_build(program: &str) -> String {
    let commit = LAST_RELEASE;
    let file = released_file(program);
    format!(
        "{}. To build it, in a clone with the history:\n  \
         git worktree add --detach /tmp/comity-{commit} {commit}\n  \
         (cd /tmp/comity-{commit} && cargo build --release --locked --workspace --bin {program})\n  \
         mkdir -p $COMITY_TEST_DATA/released/{commit}/bin\n  \
         xz -c /tmp/comity-{commit}/target/release/{program} >$COMITY_TEST_DATA/{file}\n  \
         git worktree remove /tmp/comity-{commit}",
        data::describe(&file)
    )
}

/// Advice on how to install a program, with the name of Debian's package.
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

fn is_root() -> bool {
    std::fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0)
}

/// In many containers even root may not mount, so this tries it once.
fn can_mount() -> bool {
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
    *CAN_MOUNT
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Set in the child process in which a test runs itself again.
    const CHILD: &str = "COMITY_TESTKIT_CHILD";
    const AS_IGNORED: &[&str] = &["--include-ignored"];

    /// Runs the current test again with only these variables. If it fails, the error is what it printed.
    fn run_again(options: &[&str], variables: &[(&str, &str)]) -> Result<(), String> {
        let output = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", std::thread::current().name().unwrap()])
            .args(options)
            .env_clear()
            .envs([(CHILD, "1")].iter().chain(variables).copied())
            .output()
            .unwrap();
        let printed = String::from_utf8(output.stdout).unwrap();
        if printed.contains("1 passed") { Ok(()) } else { Err(printed) }
    }

    #[track_caller]
    fn assert_fails(result: Result<(), String>, words: &str) {
        let printed = result.unwrap_err();
        assert!(printed.contains(words), "{printed}");
    }

    #[test]
    fn a_program_is_found_only_on_the_path_and_only_for_an_ignored_test() {
        if variable(CHILD).is_some() {
            return assert_eq!(need(Need::Program("sh")), "/bin/sh");
        }
        let path = [("PATH", "/nonexistent:/bin")];
        assert_eq!(run_again(AS_IGNORED, &path), Ok(()));
        assert_fails(run_again(&[], &path), "a quick test may not need Program(\"sh\")");
        assert_fails(run_again(AS_IGNORED, &[("PATH", "/nonexistent")]), "needs the program sh (apt-get install sh)");
    }

    #[test]
    fn a_variable_is_returned_unless_it_is_empty() {
        if variable(CHILD).is_some() {
            return assert_eq!(need(Need::Postgres), "postgres://test");
        }
        assert_eq!(run_again(AS_IGNORED, &[("COMITY_TEST_POSTGRES", "postgres://test")]), Ok(()));
        assert_fails(run_again(AS_IGNORED, &[("COMITY_TEST_POSTGRES", "")]), "set COMITY_TEST_POSTGRES");
    }

    #[test]
    fn a_missing_released_program_is_named_with_the_command_that_builds_it() {
        if variable(CHILD).is_some() {
            need(Need::Released("comity-node"));
            return;
        }
        let build = format!("/comity-{LAST_RELEASE} && cargo build --release --locked --workspace --bin comity-node)");
        assert_fails(run_again(AS_IGNORED, &[]), &build);
    }

    #[test]
    fn data_is_found_in_the_named_folder_alone() {
        if variable(CHILD).is_some() {
            return assert!(need(Need::Data("kit/src")).ends_with("/kit/src"));
        }
        for folder in ["tests", concat!(env!("CARGO_MANIFEST_DIR"), "/..")] {
            assert_eq!(run_again(AS_IGNORED, &[("COMITY_TEST_DATA", folder)]), Ok(()), "{folder}");
        }
        for folder in ["", "docs", "/nonexistent"] {
            let result = run_again(AS_IGNORED, &[("COMITY_TEST_DATA", folder)]);
            assert_fails(result, "needs kit/src in the folder that COMITY_TEST_DATA names");
        }
    }
}
