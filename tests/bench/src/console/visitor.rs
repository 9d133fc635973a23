//! Runs `comity console` and requests its pages as a browser would, each on a new connection.

use std::path::Path;
use std::process::Stdio;

use comity_bench::process::{COMMAND, WatchedProcess};
use comity_demo::federation::Federation;
use comity_testkit::PATIENCE;
use comity_tests::Problem;
use comity_tests::memory::{own_mib, peak_rss_mib};
use serde::Deserialize;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};

/// A browser that is signed in.
pub(super) struct SignedInBrowser {
    console: Child,
    pid: u32,
    /// `127.0.0.1:PORT`.
    address: String,
    cookie: String,
}

/// The output of `comity console --no-open -o json`.
#[derive(Debug, Deserialize)]
struct Link {
    file: std::path::PathBuf,
}

impl SignedInBrowser {
    /// Starts the console as one person and signs in with its link.
    pub(super) async fn start(federation: &Federation, context: &str) -> Result<Self, Problem> {
        let mut console = Command::new(std::env::current_exe()?)
            .args([COMMAND, "--context", context, "-o", "json", "--config"])
            .arg(federation.contexts())
            .arg("--state")
            .arg(federation.folder.join("state"))
            .args(["console", "--no-open"])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let pid = console.id().ok_or("the console ended")?;
        let mut output = console.stdout.take().ok_or("the console has no output")?;
        let link = tokio::time::timeout(PATIENCE, async {
            let (mut said, mut piece) = (Vec::new(), [0; 1024]);
            loop {
                match output.read(&mut piece).await? {
                    0 => return Err(Problem::from("the console ended before it served")),
                    read => said.extend_from_slice(piece.get(..read).unwrap_or_default()),
                }
                if let Ok(Link { file }) = serde_json::from_slice(&said) {
                    return address(&file);
                }
            }
        });
        let (address, path) = link.await.map_err(|_| "the console did not serve in time")??;
        let mut visitor = Self { console, pid, address, cookie: String::new() };
        let entered = visitor.ask(&path).await?;
        let cookie = entered.headers.lines().find_map(|line| line.strip_prefix("set-cookie: "));
        let cookie = cookie.and_then(|cookie| cookie.split(';').next()).ok_or("the console let nobody in")?;
        visitor.cookie = cookie.to_owned();
        Ok(visitor)
    }

    /// A page's text.
    pub(super) async fn page(&self, path: &str) -> Result<String, Problem> {
        let answer = self.ask(path).await?;
        if !answer.headers.starts_with("HTTP/1.1 200 ") {
            return Err(format!("{path}: {}", answer.headers.lines().next().unwrap_or_default()).into());
        }
        Ok(answer.text)
    }

    /// How many bytes of styles, scripts and pictures a browser loads for a page on its first visit.
    pub(super) async fn assets(&self, page: &str) -> Result<usize, Problem> {
        let mut bytes = 0;
        for tag in page.split('<').filter(|tag| ["link ", "script ", "img "].iter().any(|name| tag.starts_with(name))) {
            let address = [" href=\"", " src=\""].iter().find_map(|name| tag.split_once(name));
            if let Some((path, _)) = address.and_then(|(_, rest)| rest.split_once('"')) {
                bytes += self.page(path).await?.len();
            }
        }
        Ok(bytes)
    }

    async fn ask(&self, path: &str) -> Result<Answer, Problem> {
        let Self { address, cookie, .. } = self;
        let mut stream = TcpStream::connect(address).await?;
        let request =
            format!("GET {path} HTTP/1.1\r\nHost: {address}\r\nCookie: {cookie}\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await?;
        let mut answer = String::new();
        tokio::time::timeout(PATIENCE, stream.read_to_string(&mut answer)).await.map_err(|_| "no page in time")??;
        let (headers, text) = answer.split_once("\r\n\r\n").ok_or("the console answered without a page")?;
        Ok(Answer { headers: headers.to_owned(), text: text.to_owned() })
    }

    pub(super) fn process(&self) -> WatchedProcess {
        // It writes nothing to the disk.
        WatchedProcess { pid: self.pid, folder: std::path::PathBuf::new(), prefix: "" }
    }

    /// The memory of the process, as text.
    pub(super) fn memory(&self) -> String {
        format!("{:.1} MiB of its own, {:.1} MiB at most with its program", own_mib(self.pid), peak_rss_mib(self.pid))
    }

    pub(super) async fn end(mut self) -> Result<(), Problem> {
        Ok(self.console.kill().await?)
    }
}

struct Answer {
    headers: String,
    text: String,
}

/// The address of the console, and the path that signs in.
fn address(file: &Path) -> Result<(String, String), Problem> {
    let page = std::fs::read_to_string(file)?;
    let link = page.split_once("href=\"http://").and_then(|(_, rest)| rest.split_once('"'));
    let (address, path) = link.and_then(|(link, _)| link.split_once('/')).ok_or("the console's file has no link")?;
    Ok((address.to_owned(), format!("/{path}")))
}
