//! Reads the commands of a page, and the output that it shows for them.

use std::fs;
use std::path::Path;

use comity_tests::manual::checkout;

/// A page of the manual.
pub struct Page {
    /// Its path below `docs`.
    pub name: String,
    /// Its commands, in order.
    pub typed: Vec<Typed>,
}

/// One command.
#[derive(Debug, PartialEq)]
pub struct Typed {
    /// Its line on the page.
    pub line: usize,
    /// The command, with all its lines.
    pub command: String,
    /// The output on the page. `None` for a block with only commands.
    pub shown: Option<Vec<String>>,
    pub end: End,
}

/// How a command ends.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum End {
    /// By itself with this exit code: `# exit code N` at the end of the line, otherwise 0.
    Code(u8),
    /// With Ctrl-C, when the reader has seen enough: `# Ctrl-C stops it`.
    Interrupted,
}

/// The folder of the demonstration on the pages, as `first-hour.md` makes it.
const DEMONSTRATION: &str = "/tmp/comity";

impl Page {
    pub fn is_in_demonstration(&self) -> bool {
        self.typed.iter().any(|typed| typed.command.contains(DEMONSTRATION))
    }

    pub fn read(path: &Path) -> Self {
        let name = path.strip_prefix(checkout().join("docs")).unwrap().display().to_string();
        let text = fs::read_to_string(path).unwrap();
        Self { typed: commands(&name, &text), name }
    }
}

fn commands(page: &str, text: &str) -> Vec<Typed> {
    let mut typed = Vec::new();
    let mut lines = text.lines().enumerate();
    while let Some((_, line)) = lines.next() {
        let Some(language) = line.trim_start().strip_prefix("```") else { continue };
        // The block of a numbered step is indented.
        let indent = &line[..line.len() - line.trim_start().len()];
        let inside = lines.by_ref().take_while(|(_, line)| line.trim() != "```");
        let block: Vec<(usize, &str)> =
            inside.map(|(n, line)| (n + 1, line.strip_prefix(indent).unwrap_or(line))).collect();
        match language {
            "sh" => typed.extend(alone(&block)),
            "console" => typed.extend(with_output(&block)),
            _ => {
                let hidden = block.iter().find(|(_, line)| {
                    let words = line.trim_start_matches("$ ");
                    words.starts_with("comity ") || words.starts_with("comity-node ")
                });
                assert_eq!(hidden, None, "{page}: a command in a block that is not run");
            }
        }
    }
    // The test already has what cargo would build.
    typed.retain(|typed: &Typed| !typed.command.starts_with("cargo "));
    typed
}

/// A block with only commands.
fn alone(block: &[(usize, &str)]) -> Vec<Typed> {
    let mut typed = Vec::new();
    let mut rest = block;
    while let Some((line, first)) = rest.first() {
        let length = length(first, &rest[1..]);
        if !first.trim().is_empty() && !first.starts_with('#') {
            typed.push(command(*line, first, &rest[1..length], None));
        }
        rest = &rest[length..];
    }
    typed
}

/// A block with commands after `$ `, each followed by its output.
fn with_output(block: &[(usize, &str)]) -> Vec<Typed> {
    let mut typed = Vec::new();
    let mut rest = block;
    while let Some((line, first)) = rest.first() {
        let first = first.strip_prefix("$ ").unwrap_or_else(|| panic!("line {line}: a block begins with a command"));
        let (command_lines, after) = rest.split_at(length(first, &rest[1..]));
        let shown = after.iter().take_while(|(_, line)| !line.starts_with("$ ")).count();
        let (shown, next) = after.split_at(shown);
        let shown = shown.iter().map(|(_, line)| (*line).to_owned()).collect();
        typed.push(command(*line, first, &command_lines[1..], Some(shown)));
        rest = next;
    }
    typed
}

/// How many lines a command has: it continues after a backslash, and until the end of a `<<'END'` document.
fn length(first: &str, more: &[(usize, &str)]) -> usize {
    if let Some((_, end)) = first.split_once("<<'") {
        let end = end.split('\'').next().unwrap();
        return 2 + more.iter().position(|(_, line)| *line == end).unwrap();
    }
    let broken = std::iter::once(first).chain(more.iter().map(|(_, line)| *line));
    1 + broken.take_while(|line| line.ends_with('\\')).count()
}

fn command(line: usize, first: &str, more: &[(usize, &str)], shown: Option<Vec<String>>) -> Typed {
    let mut command = first.to_owned();
    for (_, line) in more {
        command.push('\n');
        command.push_str(line);
    }
    // For a command with such a document, the first line says how it ends.
    let last = if first.contains("<<'") { first } else { more.last().map_or(first, |(_, line)| *line) };
    let end = match last.rsplit_once("# ").map(|(_, comment)| comment) {
        Some("Ctrl-C stops it") => End::Interrupted,
        Some(comment) => {
            comment.strip_prefix("exit code ").map_or(End::Code(0), |code| End::Code(code.parse().unwrap()))
        }
        None => End::Code(0),
    };
    Typed { line, command, shown, end }
}

#[test]
fn commands_are_read_with_their_output() {
    let text = "\
# Page
```text
# systemctl start comity-node
```
```sh
cargo build
cat > a <<'END'
b   # exit code 9
END
comity c \\
    --d
```
   ```console
   $ comity e      # exit code 3
   error: f
   $ comity g      # Ctrl-C stops it
   ```
";
    let typed = commands("page", text);
    let found: Vec<(usize, &str, Option<&[String]>, End)> =
        typed.iter().map(|t| (t.line, t.command.as_str(), t.shown.as_deref(), t.end)).collect();
    let error = ["error: f".to_owned()];
    assert_eq!(
        found,
        [
            (7, "cat > a <<'END'\nb   # exit code 9\nEND", None, End::Code(0)),
            (10, "comity c \\\n    --d", None, End::Code(0)),
            (14, "comity e      # exit code 3", Some(error.as_slice()), End::Code(3)),
            (16, "comity g      # Ctrl-C stops it", Some([].as_slice()), End::Interrupted),
        ]
    );
}
