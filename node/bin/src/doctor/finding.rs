//! The result of one check, and of all.

use std::fmt;

use serde::Serialize;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Verdict {
    Ok,
    /// It could not be checked.
    Skipped,
    /// The node can serve, but somebody should act.
    Warning,
    Failed,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct Finding {
    /// A stable name.
    check: &'static str,
    /// A partner's code, or the code of the node's warning.
    #[serde(skip_serializing_if = "Option::is_none")]
    about: Option<String>,
    pub(super) verdict: Verdict,
    pub(super) message: String,
    /// A command for root's shell. Each warning and each failure has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    fix: Option<String>,
}

impl Finding {
    pub(super) fn ok(check: &'static str, message: impl Into<String>) -> Self {
        // A message can have several lines, and a partner's words.
        let message = message.into().replace(|c: char| c.is_control() && c != '\n', " ");
        Self { check, about: None, verdict: Verdict::Ok, message, fix: None }
    }

    pub(super) fn skipped(check: &'static str, why: impl Into<String>) -> Self {
        Self { verdict: Verdict::Skipped, ..Self::ok(check, why) }
    }

    pub(super) fn warning(check: &'static str, message: impl Into<String>, fix: impl Into<String>) -> Self {
        Self { verdict: Verdict::Warning, fix: Some(fix.into()), ..Self::ok(check, message) }
    }

    pub(super) fn failed(check: &'static str, message: impl Into<String>, fix: impl Into<String>) -> Self {
        Self { verdict: Verdict::Failed, ..Self::warning(check, message, fix) }
    }

    pub(super) fn about(self, about: impl ToString) -> Self {
        Self { about: Some(about.to_string()), ..self }
    }
}

#[derive(Debug, Serialize)]
pub(super) struct Report {
    /// `ok`, `warning` or `failed`: the worst of all.
    verdict: Verdict,
    findings: Vec<Finding>,
}

impl Report {
    pub(super) fn of(findings: Vec<Finding>) -> Self {
        let verdicts = findings.iter().map(|finding| finding.verdict).filter(|verdict| *verdict != Verdict::Skipped);
        Self { verdict: verdicts.max().unwrap_or(Verdict::Ok), findings }
    }

    pub(super) fn count(&self, verdict: Verdict) -> usize {
        self.findings.iter().filter(|finding| finding.verdict == verdict).count()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let indent = format!("\n{:24}", "");
        for Finding { check, about, verdict, message, fix } in &self.findings {
            let verdict = match verdict {
                Verdict::Ok => "ok",
                Verdict::Skipped => "skipped",
                Verdict::Warning => "WARNING",
                Verdict::Failed => "FAILED",
            };
            let about = about.as_ref().map(|about| format!("{about}: ")).unwrap_or_default();
            let fix = fix.as_ref().map(|fix| format!("{indent}fix:  {fix}")).unwrap_or_default();
            writeln!(f, "{verdict:<9}{check:<15}{about}{}{fix}", message.replace('\n', &indent))?;
        }
        let [failed, warnings, skipped] =
            [Verdict::Failed, Verdict::Warning, Verdict::Skipped].map(|it| self.count(it));
        write!(f, "{failed} failed, {}, {skipped} skipped", comity_core::counted(warnings, "warning"))
    }
}
