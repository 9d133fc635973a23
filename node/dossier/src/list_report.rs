//! The report on the check of a list alone: one printable page with what was proven.

use askama::Template;
use comity_core::Timestamp;
use comity_core::list::export::{PublishedStatus, VerifiedList};
use comity_core::members::genesis::Genesis;

use crate::facts::{Facts, words};
use crate::report::Verdict;

/// A list that is proven, with what the reader is told of it.
#[derive(Template)]
#[template(path = "list_report.html")]
pub struct ListReport<'a> {
    pub verdict: Verdict,
    pub genesis: &'a Genesis,
    pub list: &'a VerifiedList,
    pub now: Timestamp,
}

impl ListReport<'_> {
    pub fn to_html(&self) -> Result<String, askama::Error> {
        self.render()
    }

    fn title(&self) -> String {
        format!("Report on the list {:.12}", self.list.root.to_string())
    }

    /// The list is public, so its sheets have no marking.
    const fn banner(&self) -> &'static str {
        ""
    }

    fn check(&self) -> Facts {
        self.verdict.check(self.genesis, self.now)
    }

    /// The entries on the list. Former ones are left out, because a report is kept after their names are erased.
    fn rows(&self) -> Vec<[String; 4]> {
        let listed = self.list.list.entries().filter(|entry| entry.status == PublishedStatus::Listed);
        let rows = listed.filter_map(|entry| {
            let subject = &entry.whole_text()?.subject;
            let day = entry.list_time.to_jiff().strftime("%F").to_string();
            Some([entry.id.to_string(), subject.primary_name().to_owned(), words(&subject.kind), day])
        });
        rows.collect()
    }
}
