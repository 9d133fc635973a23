//! A command's output: data on stdout, everything else on stderr.
//!
//! A closed pipe (`comity audit log | head`) ends the output quietly. Any other write error is reported, because a
//! truncated list is worse than none.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;
use std::io::{self, IsTerminal as _, Write};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::hints::{NEXT, RepeatedOptions};
use crate::page::{Style, clean_json};

/// The format in which data is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, clap::ValueEnum)]
pub enum Format {
    /// For people.
    #[default]
    Table,
    /// For programs: one JSON document.
    Json,
    /// The same data as with json, in YAML.
    Yaml,
    /// Only for `comity screen`: a line of JSON for each customer.
    #[value(hide = true)]
    Jsonl,
    /// Only for `comity screen`.
    #[value(hide = true)]
    Csv,
    /// Only for `comity screen`: a report to print.
    #[value(hide = true)]
    Html,
}

/// A command's stdout and stderr, and whether they are terminals.
pub struct Output {
    out: Box<dyn Write + Send>,
    err: Box<dyn Write + Send>,
    format: Format,
    colour_allowed: bool,
    terminal: Terminal,
    is_closed: bool,
    /// Whether notes about the next step are left out, because the program that runs this one names its own.
    hides_next_steps: bool,
    /// Whether what is shown only leads to a question, and is not the answer of the command.
    pub is_before_question: bool,
    repeated: RepeatedOptions,
    working: Option<ProgressLine>,
    /// Whether the node has said that its last answer leaves out something that is damaged.
    misses_damaged: Box<dyn Fn() -> bool + Send>,
    /// The heading and the detail of each warning about an action that was printed.
    pub warned_of: BTreeSet<(&'static str, String)>,
    /// The notes since [`Self::record_notes`] was called.
    recorded: Option<Vec<String>>,
}

/// A line on the terminal that shows that long work continues. Dropping it clears the line.
struct ProgressLine(ProgressBar);

impl Drop for ProgressLine {
    fn drop(&mut self) {
        self.0.finish_and_clear();
    }
}

#[derive(Debug, Clone, Copy, Default)]
struct Terminal {
    input: bool,
    out: bool,
    err: bool,
    /// Whether colours must be left out, because an old console of Windows would print their escape codes.
    lacks_colours: bool,
}

impl Output {
    /// The streams of this process.
    pub fn process() -> Self {
        let terminal = Terminal {
            input: io::stdin().is_terminal(),
            out: io::stdout().is_terminal(),
            err: io::stderr().is_terminal(),
            lacks_colours: anstyle_query::windows::enable_ansi_colors() == Some(false),
        };
        let hides_next_steps = std::env::var_os("COMITY_NEXT_STEPS").is_some_and(|value| value == "off");
        Self { hides_next_steps, ..Self::new(Box::new(io::stdout()), Box::new(io::stderr()), terminal) }
    }

    /// Output that is kept in memory and not treated as a terminal, for tests and the demonstration.
    pub fn captured() -> (Self, CapturedOutput) {
        let captured = CapturedOutput { out: SharedBuffer::default(), err: SharedBuffer::default() };
        let output = Self::new(Box::new(captured.out.clone()), Box::new(captured.err.clone()), Terminal::default());
        (output, captured)
    }

    fn new(out: Box<dyn Write + Send>, err: Box<dyn Write + Send>, terminal: Terminal) -> Self {
        Self {
            out,
            err,
            format: Format::Table,
            colour_allowed: !terminal.lacks_colours,
            terminal,
            is_closed: false,
            hides_next_steps: false,
            is_before_question: false,
            repeated: RepeatedOptions::default(),
            working: None,
            misses_damaged: Box::new(|| false),
            warned_of: BTreeSet::new(),
            recorded: None,
        }
    }

    pub fn set(&mut self, format: Format, colour_allowed: bool) {
        self.format = format;
        self.colour_allowed = colour_allowed && !self.terminal.lacks_colours;
    }

    /// Sets the test that says whether the output must be marked as incomplete because of corruption.
    pub fn mark_as_damaged_if(&mut self, misses_damaged: impl Fn() -> bool + Send + 'static) {
        self.misses_damaged = Box::new(misses_damaged);
    }

    /// Sets the options that are added to each suggested command.
    pub fn repeat_options(&mut self, typed: RepeatedOptions) {
        self.repeated = typed;
    }

    /// The options that are added to each suggested command.
    pub fn repeated_options(&self) -> &RepeatedOptions {
        &self.repeated
    }

    pub fn format(&self) -> Format {
        self.format
    }

    /// Whether stdin and stderr are terminals, so that questions can be asked.
    pub fn can_ask(&self) -> bool {
        self.terminal.input && self.terminal.err
    }

    pub fn is_terminal(&self) -> bool {
        self.terminal.out
    }

    /// Whether progress can be drawn on stderr.
    pub fn can_draw_progress(&self) -> bool {
        self.terminal.err
    }

    /// Shows on a terminal what the command is doing, and for how long, until anything else is written.
    pub fn working(&mut self, what: &'static str) {
        self.working = None;
        if self.can_draw_progress() {
            let style = ProgressStyle::with_template("{spinner} {msg}, {elapsed}");
            let bar = ProgressBar::new_spinner().with_style(style.unwrap_or_else(|_| ProgressStyle::default_spinner()));
            bar.set_message(what);
            bar.enable_steady_tick(Duration::from_millis(200));
            self.working = Some(ProgressLine(bar));
        }
    }

    /// A bar for reading so many bytes. It is hidden unless progress can be drawn.
    pub fn progress_bar(&self, what: String, bytes: u64) -> ProgressBar {
        if !self.can_draw_progress() {
            return ProgressBar::hidden();
        }
        let style = ProgressStyle::with_template("{msg} {bar:30} {bytes}/{total_bytes}, {eta} left");
        ProgressBar::new(bytes).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar())).with_message(what)
    }

    /// Whether stdout was closed by its reader, so that long output can stop.
    pub fn is_closed(&self) -> bool {
        self.is_closed
    }

    pub fn style(&self) -> Style {
        Style { colour: self.colour_allowed && self.terminal.out, is_terminal: self.terminal.out }
    }

    /// Writes data in the form that was asked for.
    pub fn show<T: Serialize>(&mut self, data: &T, readable: impl FnOnce(&Style) -> String) -> Result<(), Failure> {
        match self.format {
            _ if self.is_before_question => {
                self.write_note(&readable(&self.style()));
                Ok(())
            }
            Format::Table | Format::Csv | Format::Html => self.line(&readable(&self.style())),
            Format::Json | Format::Jsonl => self.show_data(data, json),
            Format::Yaml => self.show_data(data, yaml),
        }
    }

    fn show_data(
        &mut self,
        data: &dyn erased_serde::Serialize,
        write: fn(&dyn erased_serde::Serialize) -> Result<String, Failure>,
    ) -> Result<(), Failure> {
        let marked = if (self.misses_damaged)() { marked_as_damaged(data) } else { None };
        let text = marked.map_or_else(|| write(data), |marked| write(&marked))?;
        self.line(&text)
    }

    /// Writes one item of a stream, at once.
    pub fn show_next<T: Serialize>(&mut self, data: &T, readable: impl FnOnce() -> String) -> Result<(), Failure> {
        let text = match self.format {
            Format::Table | Format::Csv | Format::Html => readable(),
            Format::Json | Format::Jsonl => json_line(data)?,
            Format::Yaml => format!("---\n{}", yaml(data)?),
        };
        self.line(&text)?;
        self.flush()
    }

    /// Writes a text to stdout, and adds a newline if it has none.
    pub fn line(&mut self, text: &str) -> Result<(), Failure> {
        self.bytes(text.as_bytes())?;
        if text.ends_with('\n') { Ok(()) } else { self.bytes(b"\n") }
    }

    /// Writes bytes to stdout exactly as they are.
    pub fn bytes(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.working = None;
        if self.is_closed {
            return Ok(());
        }
        let written = self.out.write_all(bytes);
        self.check_written(written)
    }

    /// Makes sure that everything written to stdout has left this process.
    pub fn flush(&mut self) -> Result<(), Failure> {
        self.working = None;
        if self.is_closed {
            return Ok(());
        }
        let flushed = self.out.flush();
        self.check_written(flushed)
    }

    fn check_written(&mut self, result: io::Result<()>) -> Result<(), Failure> {
        match result {
            Ok(()) => Ok(()),
            Err(e) if e.kind() == io::ErrorKind::BrokenPipe => {
                self.is_closed = true;
                Ok(())
            }
            Err(e) => Err(Failure::error(format!("stdout cannot be written: {e}; what was written is not complete"))),
        }
    }

    /// Writes a note for the user to stderr. Write errors are ignored.
    pub fn note(&mut self, text: &str) {
        if !((self.hides_next_steps || self.is_before_question) && text.starts_with(NEXT)) {
            self.write_note(text);
        }
    }

    /// Keeps a copy of each note from now on, for a report that must say all that the screen has said.
    pub(crate) fn record_notes(&mut self) {
        self.recorded = Some(Vec::new());
    }

    /// Ends the recording, and returns the notes without the word that marks a warning.
    pub(crate) fn recorded_notes(&mut self) -> Vec<String> {
        let notes = self.recorded.take().unwrap_or_default();
        notes.iter().map(|note| note.strip_prefix("warning: ").unwrap_or(note).to_owned()).collect()
    }

    fn write_note(&mut self, text: &str) {
        self.working = None;
        if let Some(recorded) = &mut self.recorded {
            recorded.push(text.to_owned());
        }
        let _ = writeln!(self.err, "{}", self.repeated.in_note(text));
        let _ = self.err.flush();
    }

    /// Writes to stderr without ending the line: a question.
    pub fn ask(&mut self, text: &str) {
        self.working = None;
        let _ = write!(self.err, "{text}");
        let _ = self.err.flush();
    }

    /// Prints help and version to stdout, with exit code 0. Anything else is a usage error, and goes to stderr.
    pub fn command_line_error(&mut self, error: &clap::Error) -> Exit {
        let text = error.render();
        let has_colours = self.colour_allowed && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
        if error.use_stderr() {
            let coloured = self.terminal.err && has_colours;
            let text = if coloured { text.ansi().to_string() } else { text.to_string() };
            self.note(text.trim_end());
            return Exit::Usage;
        }
        let coloured = self.terminal.out && has_colours;
        let text = if coloured { text.ansi().to_string() } else { text.to_string() };
        match self.line(&text).and_then(|()| self.flush()) {
            Ok(()) => Exit::Ok,
            Err(failure) => failure.exit(),
        }
    }

    /// Reports how a command has ended.
    pub fn end(&mut self, result: Result<(), Failure>) -> Exit {
        let Err(failure) = result.and_then(|()| self.flush()) else { return Exit::Ok };
        // Flush first, to keep the order if stdout and stderr go to the same place.
        let _ = self.flush();
        self.failure(&failure);
        failure.exit()
    }

    pub fn failure(&mut self, failure: &Failure) {
        let red = self.colour_allowed && self.terminal.err;
        let (on, off) = if red { ("\x1b[1;31m", "\x1b[0m") } else { ("", "") };
        let label = match failure.exit() {
            Exit::Hit => "found",
            Exit::Incomplete => "incomplete",
            _ => "error",
        };
        self.note(&format!("{on}{label}:{off} {}", crate::page::clean(&failure.to_string())));
        if let Some(next) = failure.next_command() {
            self.write_note(&format!("{NEXT}{next}"));
        }
    }
}

/// Quotes a word if necessary: for PowerShell on Windows, and else for a POSIX shell.
pub fn in_shell(word: &str) -> String {
    if cfg!(windows) { in_powershell(word) } else { in_posix_shell(word) }
}

fn in_posix_shell(word: &str) -> String {
    if is_plain(word, "/._-+:=@%,") { word.to_owned() } else { format!("'{}'", word.replace('\'', "'\\''")) }
}

/// PowerShell also takes typographic quotation marks for quotes, and each is escaped by another.
fn in_powershell(word: &str) -> String {
    if is_plain(word, "/\\._-+:=") && !word.starts_with('-') {
        return word.to_owned();
    }
    let times = |c: char| if "'‘’‚‛".contains(c) { 2 } else { 1 };
    let escaped: String = word.chars().flat_map(|c| std::iter::repeat_n(c, times(c))).collect();
    format!("'{escaped}'")
}

fn is_plain(word: &str, signs: &str) -> bool {
    !word.is_empty() && word.chars().all(|c| c.is_alphanumeric() || signs.contains(c))
}

// These two take a trait object, so that the writers are not compiled again for each answer.
fn json(data: &dyn erased_serde::Serialize) -> Result<String, Failure> {
    let json = serde_json::to_string_pretty(data)
        .map_err(|e| Failure::error(format!("the answer cannot be written as JSON: {e}")))?;
    Ok(clean_json(&json))
}

/// The answer with `"damaged": true`. `None` for a file that names its format, whose readers refuse other fields.
fn marked_as_damaged(data: &dyn erased_serde::Serialize) -> Option<serde_json::Value> {
    let mut answer = serde_json::to_value(data).ok()?;
    let fields = answer.as_object_mut().filter(|fields| !fields.contains_key("format"))?;
    fields.insert("damaged".to_owned(), true.into());
    Some(answer)
}

/// JSON in one line.
pub fn json_line(data: &dyn erased_serde::Serialize) -> Result<String, Failure> {
    let json = serde_json::to_string(data);
    json.map(|json| clean_json(&json)).map_err(|e| Failure::error(format!("the answer cannot be written as JSON: {e}")))
}

/// YAML as `-o yaml` writes it.
pub fn yaml(data: &dyn erased_serde::Serialize) -> Result<String, Failure> {
    serde_saphyr::to_string(&data).map_err(|e| Failure::error(format!("the answer cannot be written as YAML: {e}")))
}

/// What a command wrote, kept in memory.
#[derive(Debug, Clone)]
pub struct CapturedOutput {
    out: SharedBuffer,
    err: SharedBuffer,
}

impl CapturedOutput {
    /// What went to stdout so far.
    pub fn out(&self) -> String {
        self.out.text()
    }

    /// What went to stderr so far.
    pub fn err(&self) -> String {
        self.err.text()
    }
}

#[derive(Debug, Clone, Default)]
struct SharedBuffer(Arc<Mutex<Vec<u8>>>);

impl SharedBuffer {
    fn text(&self) -> String {
        String::from_utf8_lossy(&self.0.lock().unwrap_or_else(PoisonError::into_inner)).into_owned()
    }
}

impl Write for SharedBuffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Failing(io::ErrorKind);

    impl Write for Failing {
        fn write(&mut self, _: &[u8]) -> io::Result<usize> {
            Err(self.0.into())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn a_closed_pipe_is_ignored_and_a_full_disk_is_a_failure() {
        let mut piped =
            Output::new(Box::new(Failing(io::ErrorKind::BrokenPipe)), Box::new(io::sink()), Terminal::default());
        piped.line("one").unwrap();
        assert!(piped.is_closed());
        let mut full =
            Output::new(Box::new(Failing(io::ErrorKind::StorageFull)), Box::new(io::sink()), Terminal::default());
        assert!(full.line("one").is_err());
    }

    #[test]
    fn progress_is_shown_only_on_a_terminal_and_ends_before_other_output() {
        for err in [false, true] {
            let mut output =
                Output::new(Box::new(io::sink()), Box::new(io::sink()), Terminal { err, ..Terminal::default() });
            let writers: [fn(&mut Output); 3] = [|it| it.note("a"), |it| it.ask("b"), |it| it.line("c").unwrap()];
            for write in writers {
                output.working("verifying");
                let bar = output.working.as_ref().map(|working| working.0.clone());
                assert_eq!(bar.is_some(), err);
                write(&mut output);
                assert!(bar.is_none_or(|bar| bar.is_finished()));
            }
        }
    }

    #[test]
    fn a_word_is_quoted_as_each_shell_needs_it() {
        for (word, posix, powershell) in [
            ("liste/é.json", "liste/é.json", "liste/é.json"),
            (r"C:\Listen\un.xml", r"'C:\Listen\un.xml'", r"C:\Listen\un.xml"),
            ("l'état $x", r"'l'\''état $x'", "'l''état $x'"),
            ("l’état", "'l’état'", "'l’’état'"),
            ("@a,b", "@a,b", "'@a,b'"),
        ] {
            assert_eq!(in_posix_shell(word), posix);
            assert_eq!(in_powershell(word), powershell);
        }
    }

    #[test]
    fn data_is_written_in_each_format() {
        #[derive(Serialize)]
        struct Data {
            country: &'static str,
        }
        for (format, expected) in [
            (Format::Table, "norway\n"),
            (Format::Json, "{\n  \"country\": \"NO\"\n}\n"),
            (Format::Yaml, "country: \"NO\"\n"),
        ] {
            let (mut output, captured) = Output::captured();
            output.set(format, false);
            output.show(&Data { country: "NO" }, |_| "norway".into()).unwrap();
            assert_eq!(captured.out().replace('\'', "\""), expected);
        }
    }
}
