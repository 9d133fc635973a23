//! A verdict as the page shows it, with the page's words for what to do next.

use std::fmt::Display;

use comity_core::text::shown_text::one_line;
use comity_verdict::{Advice, Caveat, ChangeRow, Field, Refusal, Tone};
use serde::Serialize;

const COMPARE: &str =
    "ask a second member for the digest of today's list, and enter it under “Compare with a second member”";

/// Tells what is being done, and which share of it is done if that is known.
pub(crate) type Progress = fn(&str, Option<f64>);

#[derive(Debug, Clone, Serialize)]
pub(crate) struct Card {
    pub(crate) tone: Tone,
    pub(crate) heading: String,
    /// What it means, or what to do.
    pub(crate) text: String,
    pub(crate) warnings: Vec<String>,
    // A card is also an error, which should stay small.
    #[serde(flatten)]
    pub(crate) tables: Box<Tables>,
}

#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Tables {
    pub(crate) fields: Vec<Field>,
    pub(crate) changes: Vec<ChangeRow>,
    /// The last section: what was checked, with hashes, positions and cosigners.
    pub(crate) checked: Vec<Field>,
    /// Only a proven dossier or list has one.
    pub(crate) report: Option<SavedReport>,
}

#[derive(Debug, Clone, Serialize)]
pub(crate) struct SavedReport {
    /// What it is about, for its button and the name of its file.
    pub(crate) subject: &'static str,
    pub(crate) html: String,
}

impl Card {
    pub(crate) fn new(tone: Tone, heading: &str, text: &str) -> Self {
        Self { tone, heading: one_line(heading), text: one_line(text), warnings: Vec::new(), tables: Box::default() }
    }

    pub(crate) fn not_checked(problem: impl Display) -> Self {
        Self::new(Tone::Caution, &format!("NOT CHECKED: {problem}"), "")
    }

    pub(crate) fn with_fields(mut self, fields: Vec<Field>, checked: Vec<Field>) -> Self {
        self.tables.fields = display_fields(fields);
        self.tables.checked = display_fields(checked);
        self
    }

    pub(crate) fn with_changes(mut self, changes: Vec<ChangeRow>) -> Self {
        let row = |ChangeRow { what, by, before, after }| ChangeRow {
            what: one_line(&what),
            by: one_line(&by),
            before: as_lines(&before),
            after: as_lines(&after),
        };
        self.tables.changes = changes.into_iter().map(row).collect();
        self
    }

    pub(crate) fn warn(&mut self, caveats: impl IntoIterator<Item = Caveat>) {
        self.warnings.extend(caveats.into_iter().map(|caveat| one_line(&caveat.in_words(advice_text))));
    }
}

impl From<Refusal> for Card {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::Unproven { message, advice } => {
                Self::new(Tone::Bad, &message, &format!("Do not rely on it. Please {}.", advice_text(&advice)))
            }
            Refusal::Unreadable(message) => Self::not_checked(message),
        }
    }
}

fn display_fields(fields: Vec<Field>) -> Vec<Field> {
    fields.into_iter().filter(|(_, lines)| !lines.is_empty()).map(|(label, lines)| (label, as_lines(&lines))).collect()
}

fn as_lines(texts: &[String]) -> Vec<String> {
    texts.iter().map(|text| one_line(text)).collect()
}

pub(crate) fn advice_text(advice: &Advice) -> String {
    match advice {
        Advice::Plain(words) => (*words).to_owned(),
        Advice::AskForStartingPoint => "ask a member for a trusted checkpoint, and add it".to_owned(),
        Advice::Compare => COMPARE.to_owned(),
        Advice::CompareOrForget | Advice::ForgetAfter(_) => {
            format!("{COMPARE}. If that member's own list is refused, too, stop using your memory file")
        }
        Advice::FetchFromAnotherMember => "fetch proof.json from another member".to_owned(),
        Advice::FetchTodaysList => "fetch proof.json again from a member. If a second member says that this one is \
            today's, your memory file or trusted checkpoint is wrong"
            .to_owned(),
        Advice::FetchOrAcceptAge | Advice::FetchOrIgnorePages => {
            "fetch proof.json again, from a second member if it stays so".to_owned()
        }
        Advice::RenewStartingPoint => format!("{COMPARE}. If it is the same, ask for a new trusted checkpoint"),
        Advice::AddTodaysList => "add proof.json of today's published list".to_owned(),
        Advice::TakeFolder(folder) => format!("add the dossier's own folder instead: {}", folder.display()),
    }
}
