//! Runs a program that the configuration names, without a shell and with a time limit.

mod restrictions;

use std::fmt;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;

/// A program that writes more to standard error is taken to be broken.
const STDERR_MAX_BYTES: usize = 1024 * 1024;
/// How much of its standard error is shown.
const SHOWN_MAX_CHARS: usize = 200;

/// A program with its arguments and input.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Call {
    pub(crate) program: PathBuf,
    pub(crate) arguments: Vec<String>,
    pub(crate) input: String,
}

#[derive(Debug)]
pub(crate) struct ProgramError {
    program: PathBuf,
    why: Why,
    /// Its standard error, shortened.
    error_output: String,
}

#[derive(Debug)]
enum Why {
    NotStarted(std::io::Error),
    Failed(ExitStatus),
    TooSlow(Duration),
    TooMuch,
    TooMuchOutput(u64),
}

impl ProgramError {
    /// The program's own error output. It may contain addresses.
    pub(crate) fn error_output(&self) -> &str {
        &self.error_output
    }

    /// A hint about the node's restricted rights, to be added to the message.
    pub(crate) fn hint(&self) -> &'static str {
        restrictions::hint(&self.program)
    }
}

impl fmt::Display for ProgramError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let program = self.program.display();
        match &self.why {
            Why::NotStarted(error) => write!(f, "{program}: {error}"),
            Why::Failed(status) => match status.code() {
                Some(code) => write!(f, "{program} exited with code {code}"),
                None => write!(f, "{program} was killed ({status})"),
            },
            Why::TooSlow(limit) => write!(f, "{program} did not exit within {} s and was stopped", limit.as_secs()),
            Why::TooMuch => write!(f, "{program} wrote more than {STDERR_MAX_BYTES} bytes of errors and was stopped"),
            Why::TooMuchOutput(max) => write!(f, "{program} printed more than {max} bytes and was stopped"),
        }
    }
}

impl std::error::Error for ProgramError {}

/// Says why a program cannot be started.
pub(crate) fn ensure_executable(program: &Path) -> Result<(), String> {
    match std::fs::metadata(program) {
        Ok(found) if found.is_file() && found.permissions().mode() & 0o111 != 0 => Ok(()),
        Ok(_) => Err(format!("{}: is not an executable program", program.display())),
        Err(error) => Err(format!("{}: {error}{}", program.display(), restrictions::hint(program))),
    }
}

/// Runs a program until it ends. One that takes longer than `limit` is stopped, with all that it started.
pub(crate) async fn run(call: Call, limit: Duration) -> Result<(), ProgramError> {
    execute(call, limit, None).await.map(drop)
}

/// Like [`run`], and returns its standard output. One that prints more than `max_bytes` is stopped.
pub(crate) async fn output(call: Call, limit: Duration, max_bytes: u64) -> Result<Vec<u8>, ProgramError> {
    execute(call, limit, Some(max_bytes)).await
}

async fn execute(call: Call, limit: Duration, output_max_bytes: Option<u64>) -> Result<Vec<u8>, ProgramError> {
    let Call { program, arguments, input } = call;
    let mut command = Command::new(&program);
    command.args(arguments).current_dir("/").process_group(0).kill_on_drop(true);
    let stdout = if output_max_bytes.is_some() { Stdio::piped() } else { Stdio::null() };
    command.stdin(Stdio::piped()).stdout(stdout).stderr(Stdio::piped());
    // These variables may contain secrets, such as the store's address.
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"COMITY")) {
        command.env_remove(name);
    }
    let mut error_output = Vec::new();
    let ended = async {
        let mut child = command.spawn().map_err(Why::NotStarted)?;
        let mut group = Group::of(child.id());
        let (stdin, stdout, stderr) = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let work = async {
            if let Some(mut stdin) = stdin {
                // A program may end without reading all input. Only its exit code counts.
                let _ = stdin.write_all(input.as_bytes()).await;
            }
            let mut output = Vec::new();
            if let Some((stdout, max)) = stdout.zip(output_max_bytes) {
                stdout.take(max + 1).read_to_end(&mut output).await.map_err(Why::NotStarted)?;
                if output.len() as u64 > max {
                    return Err(Why::TooMuchOutput(max));
                }
            }
            child.wait().await.map(|status| (status, output)).map_err(Why::NotStarted)
        };
        let listening = listen(stderr, &mut error_output);
        tokio::pin!(work, listening);
        let mut heard_all = false;
        let status = tokio::time::timeout(limit, async {
            loop {
                tokio::select! {
                    biased;
                    is_too_much = &mut listening, if !heard_all => {
                        if is_too_much {
                            return Err(Why::TooMuch);
                        }
                        heard_all = true;
                    }
                    ended = &mut work => return ended,
                }
            }
        });
        let (status, output) = status.await.unwrap_or(Err(Why::TooSlow(limit)))?;
        // Processes that it started may still be delivering.
        group.0 = None;
        if status.success() { Ok(output) } else { Err(Why::Failed(status)) }
    };
    let ended = ended.await;
    let line = String::from_utf8_lossy(&error_output).lines().next().unwrap_or_default().to_owned();
    let error_output = line.chars().take(SHOWN_MAX_CHARS).collect::<String>().escape_debug().to_string();
    ended.map_err(|why| ProgramError { program, why, error_output })
}

/// Reads a program's output and keeps its beginning. Returns whether there was too much.
async fn listen(stderr: Option<impl AsyncRead + Unpin>, error_output: &mut Vec<u8>) -> bool {
    let Some(mut stderr) = stderr else { return false };
    let (mut all, mut part) = (0, [0; 4_096]);
    while let Ok(read @ 1..) = stderr.read(&mut part).await {
        all += read;
        if error_output.len() < 4 * SHOWN_MAX_CHARS {
            error_output.extend(part.iter().take(read));
        }
        if all > STDERR_MAX_BYTES {
            return true;
        }
    }
    false
}

/// The processes that a program started, itself among them: stopped when this is dropped.
struct Group(Option<Pid>);

impl Group {
    fn of(id: Option<u32>) -> Self {
        Self(id.and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw))
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        if let Some(group) = self.0 {
            // Fails only if all of them have ended.
            let _ = kill_process_group(group, Signal::KILL);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_secs(60);

    fn shell(script: &str) -> Call {
        Call {
            program: "/bin/sh".into(),
            arguments: vec!["-c".to_owned(), script.to_owned()],
            input: "text\n".to_owned(),
        }
    }

    #[tokio::test]
    async fn a_program_gets_the_text_and_its_exit_code_is_checked() {
        run(shell("read line && test \"$line\" = text"), LIMIT).await.unwrap();
        // A program need not read its input.
        run(shell("exit 0"), LIMIT).await.unwrap();
        let failed = run(shell("echo 'no such mailbox' >&2; exit 67"), LIMIT).await.unwrap_err();
        assert_eq!(
            (failed.to_string().as_str(), failed.error_output()),
            ("/bin/sh exited with code 67", "no such mailbox")
        );
        let missing = Call { program: "/no/such/program".into(), ..shell("") };
        assert!(run(missing, LIMIT).await.unwrap_err().to_string().starts_with("/no/such/program: "));
    }

    #[tokio::test]
    async fn a_program_that_hangs_or_writes_too_much_is_stopped_with_its_children() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("pid");
        let hangs = format!("sleep 600 & echo $! > '{}'; wait", file.display());
        let slow = run(shell(&hangs), Duration::from_secs(2)).await.unwrap_err();
        assert!(slow.to_string().contains("did not exit within 2 s"), "{slow}");
        let started = std::fs::read_to_string(&file).unwrap();
        // It has ended, or is a zombie.
        let state = || std::fs::read_to_string(format!("/proc/{}/stat", started.trim())).unwrap_or_default();
        comity_testkit::wait_until("the child to end", async || state().is_empty() || state().contains(") Z ")).await;
        let flood = run(shell("yes >&2"), LIMIT).await.unwrap_err();
        assert!(flood.to_string().contains("wrote more than"), "{flood}");
        // Its standard output is discarded.
        run(shell("head -c 10000000 /dev/zero"), LIMIT).await.unwrap();
    }

    #[tokio::test]
    async fn background_processes_are_not_waited_for() {
        // This process runs until the folder is deleted, which is only after the program's end was seen.
        let folder = tempfile::tempdir().unwrap();
        let script = format!("while test -d '{}'; do sleep 1; done & exit 0", folder.path().display());
        run(shell(&script), LIMIT).await.unwrap();
    }
}
