//! Findings in English.

use comity_core::text::shown_text::clean;

use crate::report::{Finding, Problem, Warning};

impl Finding<Problem> {
    pub fn in_words(&self) -> String {
        line(self, problem(self.code))
    }
}

impl Finding<Warning> {
    pub fn in_words(&self) -> String {
        line(self, warning(self.code))
    }
}

/// A file's name cannot add a line.
fn line<T>(finding: &Finding<T>, words: &str) -> String {
    let at = finding.line.map(|line| format!(", line {line}")).unwrap_or_default();
    match finding.path.as_str() {
        "." => words.to_owned(),
        path => format!("{}{at}: {words}", clean(&path.replace('\n', "\\n").replace('\r', "\\r"))),
    }
}

fn problem(problem: Problem) -> &'static str {
    match problem {
        Problem::Changed => "changed",
        Problem::Missing => "missing",
        Problem::Extra => "extra: no manifest has it",
        Problem::ChangedWhileRead => "changed while it was read: try again when nothing writes to it",
        Problem::NotAFile => "a symbolic link or a special file, which was not opened",
        Problem::NameNotUtf8 => "its name is not UTF-8: unpack or mount it with the sender's encoding",
        Problem::Outside => "a manifest has this path outside the delivered files; it was not opened",
        Problem::ListedTwice => "a manifest has it twice",
        Problem::NotInEveryManifest => "only some of the manifests have it",
        Problem::InvalidLine => "invalid line",
        Problem::OtherTotal => "its Payload-Oxum is not the size and number of the files",
    }
}

fn warning(warning: Warning) -> &'static str {
    match warning {
        Warning::WeakHash => {
            "files have only MD5 or SHA-1 hashes, which show accidents but not every forgery: ask for SHA-256"
        }
        Warning::UnknownHash => "not checked, because its algorithm is unknown",
        Warning::OtherUnicodeForm => "a manifest has this name in another Unicode form",
        Warning::SimilarName => {
            "another name differs only in case or Unicode form: a copy on Windows or macOS may lose one file"
        }
        Warning::ListedTwice => "a manifest has it twice",
        Warning::UnusualPath => "its paths begin with * or ./, which other BagIt tools may refuse",
        Warning::NotFetched => "its addresses are never opened",
        Warning::UnreadHashes => "seems to have hashes, but the files are UNCHECKED against them",
        Warning::NotListed => "UNCHECKED: no list has its hash",
        Warning::NotForWindows => "Windows cannot hold this name: a copy there may lose the file or rename it",
        Warning::NotChecked => "not covered by the delivery's sha256, so anybody may have added or changed it",
    }
}
