//! A shell for one page. Folders, variables and background jobs stay from one command to the next.

use std::fs;
use std::io::Write as _;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};

use comity_cli::NODE_PROCESS;
use comity_testkit::{Need, need, try_wait_until_blocking};

/// Names a Python that has the package cryptography. The shell runs it as `python3`.
const PYTHON: &str = "COMITY_TEST_PYTHON";

/// Fails with advice if this machine lacks the program that a command begins with.
pub fn need_program_of(command: &str) {
    match command.split_whitespace().next() {
        Some("python3") => drop(need(Need::Python)),
        Some(program @ ("jq" | "xmllint")) => drop(need(Need::Program(program))),
        _ => {}
    }
}

/// The folder that the shell uses as `/tmp`.
pub fn tmp(room: &Path) -> PathBuf {
    room.join("tmp")
}

pub struct Shell {
    process: Child,
    /// Bash reads its commands from here. When this is closed, it ends with all its jobs.
    input: Option<ChildStdin>,
    room: PathBuf,
    loopback: String,
    commands: usize,
}

/// The result of a command.
pub struct Ran {
    pub code: u8,
    /// Everything that a terminal would show.
    pub printed: String,
}

impl Shell {
    /// Starts a shell in an empty folder, with the programs in its `PATH`. It uses another folder as `/tmp`.
    pub fn open(room: &Path, checkout: &Path) -> Self {
        for folder in ["bin", "home", "desk", "commands", "tmp"] {
            fs::create_dir_all(room.join(folder)).unwrap();
        }
        // Pages name the examples, which the package has too, and the specifications name their vectors.
        for folder in ["docs", "node"] {
            symlink(checkout.join(folder), room.join("desk").join(folder)).unwrap();
        }
        let program = env!("CARGO_BIN_EXE_comity-under-test");
        symlink(program, room.join("bin/comity")).unwrap();
        write_script(&room.join("bin/comity-node"), &format!("'{program}' {NODE_PROCESS}"));
        let outer_path = std::env::var("PATH").unwrap();
        if let Ok(python) = std::env::var(PYTHON) {
            // With the shell's `PATH`, the name `python3` would be this script. Without -B, Python writes files into the checkout.
            write_script(&room.join("bin/python3"), &format!("env PATH='{outer_path}' '{python}' -B"));
        }
        let path = format!("{}:{outer_path}", room.join("bin").display());
        let mut command = Command::new("bash");
        for (name, _) in std::env::vars().filter(|(name, _)| name.starts_with("COMITY")) {
            command.env_remove(name);
        }
        let mut process = command
            .arg("--norc")
            .current_dir(room.join("desk"))
            .env("PATH", path)
            .env("HOME", room.join("home"))
            // The times on the pages are in this zone.
            .env("TZ", "UTC")
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let input = process.stdin.take();
        let mut shell = Self { process, input, room: room.to_owned(), loopback: loopback(), commands: 0 };
        shell.tell("set -m -o pipefail; trap 'kill $(jobs -p)' EXIT");
        shell
    }

    /// Runs one command to its end.
    pub fn run(&mut self, command: &str) -> Result<Ran, String> {
        let file = self.write(command);
        self.tell(&format!(". '{file}' </dev/null >'{file}.out' 2>&1; echo $? >'{file}.code'"));
        let code = self.ended(&file)?;
        Ok(Ran { code, printed: self.printed(&file) })
    }

    /// Runs one command until it has printed enough, and ends it with Ctrl-C.
    pub fn run_until(&mut self, command: &str, mut enough: impl FnMut(&str) -> bool) -> Result<(), String> {
        let file = self.write(command);
        self.tell(&format!("{{ . '{file}'; }} </dev/null >'{file}.out' 2>&1 &"));
        let is_enough = try_wait_until_blocking("the output", || enough(&self.printed(&file))).is_ok();
        self.tell(&format!("kill -INT %%; wait %%; echo 0 >'{file}.code'"));
        self.ended(&file)?;
        if is_enough { Ok(()) } else { Err(format!("it printed:\n{}", self.printed(&file))) }
    }

    /// Replaces folders and addresses in a command, so that no other test uses the same.
    fn write(&mut self, command: &str) -> String {
        self.commands += 1;
        let file = self.room.join("commands").join(self.commands.to_string()).display().to_string();
        let tmp = format!("{}/tmp/", self.room.display());
        let own = command.replace("/tmp/", &tmp).replace("127.0.0.1", &self.loopback);
        fs::write(&file, own + "\n").unwrap();
        file
    }

    /// The output of a command, with the folders and addresses of the page.
    fn printed(&self, file: &str) -> String {
        let printed = fs::read(format!("{file}.out")).unwrap_or_default();
        let tmp = format!("{}/tmp/", self.room.display());
        String::from_utf8_lossy(&printed).replace(&tmp, "/tmp/").replace(&self.loopback, "127.0.0.1")
    }

    fn ended(&self, file: &str) -> Result<u8, String> {
        let ended = try_wait_until_blocking("its end", || {
            let code = fs::read_to_string(format!("{file}.code")).ok()?;
            Some(code.strip_suffix('\n')?.parse().unwrap())
        });
        ended.map_err(|why| format!("{why}. It printed:\n{}", self.printed(file)))
    }

    fn tell(&mut self, line: &str) {
        writeln!(self.input.as_mut().unwrap(), "{line}").unwrap();
    }
}

impl Drop for Shell {
    fn drop(&mut self) {
        drop(self.input.take());
        let _ = try_wait_until_blocking("the shell to end", || !matches!(self.process.try_wait(), Ok(None)));
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Writes a program that runs a command with its own arguments.
fn write_script(path: &Path, command: &str) {
    fs::write(path, format!("#!/bin/sh\nexec {command} \"$@\"\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// Linux has many loopback addresses. On its own one, a test can use the ports of the page, whatever else runs on this machine.
fn loopback() -> String {
    if cfg!(target_os = "linux") {
        let [_, a, b, c] = std::process::id().to_be_bytes();
        format!("127.{}.{b}.{c}", 100 + a % 100)
    } else {
        "127.0.0.1".to_owned()
    }
}
