//! Drives Chromium without a window, through a pipe with the protocol of its developer tools. The pages are opened with their own headers,
//! and nothing is added to them.

use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};

use base64::Engine as _;
use comity_testkit::{Need, PATIENCE, need, try_wait_until_blocking};
use serde_json::{Value, json};

use crate::Problem;

/// The protocol uses the file descriptors 3 and 4. A child process has only 0 to 2, so the shell copies two of them.
const START: &str = "exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1";

/// Chromium's engine without its user interface. A test with it takes little more than half of the processor time.
const HEADLESS_SHELL: &str = "chromium-headless-shell";
/// Only this one has the settings that choose a client certificate.
const WHOLE_BROWSER: &str = "chromium";

/// Chromium's certificates, in the profile.
const STORE: &str = "sql:.pki/nssdb";
const SOFTHSM: &str = "/usr/lib/softhsm/libsofthsm2.so";
const SOFTHSM_SETTINGS: &str = "softhsm2.conf";

fn in_profile(profile: &tempfile::TempDir, command: &mut Command) -> Result<(), Problem> {
    command.current_dir(profile).env("SOFTHSM2_CONF", profile.path().join(SOFTHSM_SETTINGS));
    let output = command.stdin(Stdio::null()).output()?;
    if output.status.success() {
        return Ok(());
    }
    Err(format!("{command:?}: {}", String::from_utf8_lossy(&output.stderr)).into())
}

/// A browser with one page. Its profile is deleted in the end.
#[derive(Debug)]
pub struct Browser {
    child: Child,
    input: ChildStdin,
    messages: Receiver<Value>,
    last_id: u64,
    session: Option<String>,
    /// Whether the pages' own scripts run.
    runs_scripts: bool,
    _profile: tempfile::TempDir,
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Browser {
    /// Starts the browser.
    ///
    /// # Errors
    /// It does not start, or does not answer.
    pub fn start() -> Result<Self, Problem> {
        Self::start_in(HEADLESS_SHELL, tempfile::tempdir()?)
    }

    /// Starts a browser that trusts this authority, and shows the certificate in the `.p12` file to `localhost` without asking.
    ///
    /// # Errors
    /// As [`Self::start`]. Or `certutil` or `pk12util` fails.
    pub fn start_with_certificate(authority: &Path, p12: &Path, password: &str) -> Result<Self, Problem> {
        let profile = Self::profile_trusting(authority)?;
        in_profile(&profile, Command::new("pk12util").args(["-d", STORE, "-W", password, "-i"]).arg(p12))?;
        Self::start_in(WHOLE_BROWSER, profile)
    }

    /// The same with a SoftHSM token, which has the `.pem` and the `.key` of this path. A browser without a window
    /// cannot ask for a PIN, so the token signs without one.
    ///
    /// # Errors
    /// As [`Self::start`]. Or the token cannot be made.
    pub fn start_with_card(authority: &Path, card: &Path) -> Result<Self, Problem> {
        let profile = Self::profile_trusting(authority)?;
        let tokens = profile.path().join("tokens");
        std::fs::create_dir(&tokens)?;
        std::fs::write(
            profile.path().join(SOFTHSM_SETTINGS),
            format!("directories.tokendir = {}\n", tokens.display()),
        )?;
        let command = |program, arguments: &str| {
            let mut command = Command::new(need(Need::Program(program)));
            command.args(arguments.split(' '));
            command
        };
        in_profile(
            &profile,
            &mut command("softhsm2-util", "--init-token --free --label card --pin 1234 --so-pin 1234"),
        )?;
        let write = format!("--provider {SOFTHSM} --login --set-pin 1234 --write --no-mark-private --label a --id 01");
        for (object, ending) in [("privkey", "key"), ("pubkey", "pem"), ("certificate", "pem")] {
            let mut write = command("p11tool", &format!("{write} --load-{object}"));
            in_profile(&profile, write.arg(card.with_extension(ending)).arg("pkcs11:token=card"))?;
        }
        let add = format!("-force -dbdir {STORE} -add card -libfile {SOFTHSM} -mechanisms FRIENDLY");
        in_profile(&profile, &mut command("modutil", &add))?;
        Self::start_in(WHOLE_BROWSER, profile)
    }

    fn profile_trusting(authority: &Path) -> Result<tempfile::TempDir, Problem> {
        let profile = tempfile::tempdir()?;
        let settings = profile.path().join("Default");
        std::fs::create_dir_all(profile.path().join(".pki/nssdb"))?;
        std::fs::create_dir_all(&settings)?;
        in_profile(&profile, Command::new("certutil").args(["-d", STORE, "-N", "--empty-password"]))?;
        let trust = ["-d", STORE, "-A", "-n", "authority", "-t", "C,,", "-i"];
        in_profile(&profile, Command::new("certutil").args(trust).arg(authority))?;
        let choice =
            json!({ "auto_select_certificate": { "https://localhost:*,*": { "setting": { "filters": [{}] } } } });
        std::fs::write(
            settings.join("Preferences"),
            json!({ "profile": { "content_settings": { "exceptions": choice } } }).to_string(),
        )?;
        Ok(profile)
    }

    fn start_in(program: &str, profile: tempfile::TempDir) -> Result<Self, Problem> {
        need(Need::Program(program));
        let mut child = Command::new("sh")
            // Chromium keeps certificates in the home folder, not in its profile.
            .env("HOME", profile.path())
            .env("SOFTHSM2_CONF", profile.path().join(SOFTHSM_SETTINGS))
            .env_remove("XDG_DATA_HOME")
            .args(["-c", START, program, "--remote-debugging-pipe", "--headless", "--disable-gpu", "--no-sandbox"])
            .args(["--no-first-run", "--disable-quic", "--disable-background-networking", "--disable-component-update"])
            .args(["--disable-sync", "--disable-dev-shm-usage"])
            .arg(format!("--user-data-dir={}", profile.path().display()))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()?;
        let input = child.stdin.take().ok_or("no pipe to the browser")?;
        let mut output = BufReader::new(child.stdout.take().ok_or("no pipe from the browser")?);
        let (sender, messages) = channel();
        std::thread::spawn(move || {
            let mut message = Vec::new();
            while output.read_until(0, &mut message).is_ok_and(|read| read > 0) {
                message.pop();
                let sent = serde_json::from_slice(&message).map(|message| sender.send(message));
                if !matches!(sent, Ok(Ok(()))) {
                    break;
                }
                message.clear();
            }
        });
        let mut browser =
            Self { child, input, messages, last_id: 0, session: None, runs_scripts: true, _profile: profile };
        let target = browser.call("Target.createTarget", json!({ "url": "about:blank" }))?;
        let attach = json!({ "targetId": target["targetId"], "flatten": true });
        let session = browser.call("Target.attachToTarget", attach)?;
        browser.session = session["sessionId"].as_str().map(str::to_owned);
        browser.call("Page.enable", json!({}))?;
        Ok(browser)
    }

    /// Calls a method of the protocol.
    ///
    /// # Errors
    /// The browser refuses it, or has ended.
    pub fn call(&mut self, method: &str, parameters: Value) -> Result<Value, Problem> {
        self.last_id += 1;
        let mut message = json!({ "id": self.last_id, "method": method, "params": parameters });
        if let Some(session) = &self.session {
            message["sessionId"] = json!(session);
        }
        self.input.write_all(format!("{message}\0").as_bytes())?;
        loop {
            let mut answer = self.messages.recv_timeout(PATIENCE)?;
            if answer["id"] == json!(self.last_id) {
                return match answer.get("error") {
                    Some(error) => Err(format!("{method}: {error}").into()),
                    None => Ok(answer["result"].take()),
                };
            }
        }
    }

    /// Waits until the page is loaded.
    fn loaded(&mut self) -> Result<(), Problem> {
        loop {
            let message = self.messages.recv_timeout(PATIENCE)?;
            if message["method"] == "Page.loadEventFired" {
                return Ok(());
            }
        }
    }

    /// Opens an address.
    ///
    /// # Errors
    /// It cannot be opened.
    pub fn open(&mut self, address: &str) -> Result<(), Problem> {
        let opened = self.call("Page.navigate", json!({ "url": address }))?;
        match opened.get("errorText") {
            Some(error) => Err(format!("{address}: {error}").into()),
            None => self.loaded(),
        }
    }

    /// Runs a script on the page and returns its result. It also runs if the page's own scripts may not.
    ///
    /// # Errors
    /// The script fails.
    pub fn find(&mut self, script: &str) -> Result<Value, Problem> {
        let asked = json!({ "expression": script, "awaitPromise": true, "returnByValue": true });
        let mut found = self.call("Runtime.evaluate", asked)?;
        match found.get("exceptionDetails") {
            Some(error) => Err(format!("{script:.200}: {error}").into()),
            None => Ok(found["result"]["value"].take()),
        }
    }

    /// Waits until the page has gone to another path by itself.
    ///
    /// # Errors
    /// It does not.
    pub fn arrive_at(&mut self, path: &str) -> Result<(), Problem> {
        // Between two pages, a script cannot run.
        let is_there = |found: Result<Value, Problem>| found.is_ok_and(|found| found == json!(path));
        let current_path = "document.readyState == 'complete' && location.pathname";
        Ok(try_wait_until_blocking(&format!("the page {path}"), || is_there(self.find(current_path)))?)
    }

    /// Clicks an element, and waits for the next page.
    ///
    /// # Errors
    /// There is no such element.
    pub fn click(&mut self, selector: &str) -> Result<(), Problem> {
        self.find(&format!("document.querySelector({}).click()", json!(selector)))?;
        self.loaded()
    }

    /// Fills in a field, or selects it.
    ///
    /// # Errors
    /// There is no such field.
    pub fn fill(&mut self, selector: &str, text: &str) -> Result<(), Problem> {
        let (selector, text) = (json!(selector), json!(text));
        let script = format!(
            "{{ const field = document.querySelector({selector}); if (/radio|checkbox/.test(field.type)) field.checked = true; else field.value = {text}; }}"
        );
        self.find(&script).map(drop)
    }

    /// Chooses a file in a field.
    ///
    /// # Errors
    /// There is no such field.
    pub fn choose_file(&mut self, selector: &str, file: &Path) -> Result<(), Problem> {
        let field = self.call(
            "Runtime.evaluate",
            json!({ "expression": format!("document.querySelector({})", json!(selector)) }),
        )?;
        self.call("DOM.setFileInputFiles", json!({ "objectId": field["result"]["objectId"], "files": [file] }))
            .map(drop)
    }

    /// Sets whether the pages' own scripts run.
    ///
    /// # Errors
    /// The browser has ended.
    pub fn set_scripts(&mut self, run: bool) -> Result<(), Problem> {
        self.runs_scripts = run;
        self.call("Emulation.setScriptExecutionDisabled", json!({ "value": !run })).map(drop)
    }

    /// Sets the size of the window, and whether the user prefers dark pages.
    ///
    /// # Errors
    /// The browser has ended.
    pub fn look_like(&mut self, width: u32, height: u32, is_dark: bool) -> Result<(), Problem> {
        let size = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.call("Emulation.setDeviceMetricsOverride", size)?;
        let scheme = if is_dark { "dark" } else { "light" };
        let media = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        self.call("Emulation.setEmulatedMedia", media).map(drop)
    }

    /// Writes a picture of the whole page.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn picture(&mut self, file: &Path) -> Result<(), Problem> {
        let taken = self.call("Page.captureScreenshot", json!({ "captureBeyondViewport": true }))?;
        let data = taken["data"].as_str().unwrap_or_default();
        Ok(std::fs::write(file, base64::engine::general_purpose::STANDARD.decode(data)?)?)
    }

    /// Prints the page on A4 paper, and returns the PDF.
    ///
    /// # Errors
    /// The browser does not answer.
    pub fn print(&mut self) -> Result<Vec<u8>, Problem> {
        let printed = self.call("Page.printToPDF", json!({ "paperWidth": 8.27, "paperHeight": 11.69 }))?;
        Ok(base64::engine::general_purpose::STANDARD.decode(printed["data"].as_str().unwrap_or_default())?)
    }

    /// What makes the page hard to use for people with disabilities, as axe-core finds it; and whether the page is wider than the window.
    ///
    /// # Errors
    /// axe-core does not run.
    pub fn accessibility_violations(&mut self, axe: &str) -> Result<Vec<String>, Problem> {
        // axe-core uses timers, which need scripts to be allowed.
        let runs_scripts = self.runs_scripts;
        self.set_scripts(true)?;
        self.find(&format!("{axe}; 0"))?;
        let found = self.find(LOOK)?;
        self.set_scripts(runs_scripts)?;
        Ok(found.as_array().into_iter().flatten().map(|line| line.as_str().unwrap_or_default().to_owned()).collect())
    }
}

const LOOK: &str = r#"(async () => {
  const only = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
  const { violations } = await axe.run(document, { resultTypes: ["violations"], runOnly: only });
  const found = violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).slice(0, 3).join(" | ")}`);
  const root = document.documentElement;
  if (root.scrollWidth > root.clientWidth) found.push(`wider than the window: ${root.scrollWidth}`);
  return found;
})()"#;
