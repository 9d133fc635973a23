//! Turns output and pages into text that is the same in every run.

use std::sync::LazyLock;

use regex::{Captures, Regex};

const MONTHS: &str = "January|February|March|April|May|June|July|August|September|October|November|December";

/// The years from 2026 on. The story's own dates are earlier, so they stay in the text.
const YEAR: &str = r"20(?:2[6-9]|[3-9]\d)";

/// Patterns with their replacements, in the order in which they apply.
type Replacements = LazyLock<Vec<(Regex, &'static str)>>;

static VARYING: Replacements = LazyLock::new(|| {
    compiled(&[
        (&format!(r"CW-{YEAR}-"), "CW-YEAR-"),
        (&format!(r"{YEAR}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|\+00:00| UTC)?"), "TIME"),
        (&format!(r"{YEAR}\d{{4}}T\d{{6}}(\.\d+)?Z"), "TIME"),
        (&format!(r"\d\d?\s({MONTHS})\s{YEAR}(,| at)\s\d\d:\d\d(:\d\d)?(\sUTC)?"), "TIME"),
        (&format!(r"{YEAR}-\d\d-\d\d|\d\d?\s({MONTHS})\s{YEAR}"), "DATE"),
        (r"\d\d:\d\d:\d\d", "HOUR"),
        (r"/[0-9A-F]{10}\b", "/HASH"),
        (r"\b[0-9a-f]{4}(-[0-9a-f]{4}){3,}\b", "HASH"),
        (r" --context \S+ --config \S+ --state \S+", ""),
        // The fields of an action, as engineers read them.
        (r"(?m)^Details\n(\n* .*\n)*", "Details …\n"),
        // These come in the order of their random ids.
        (r"(?m)^(A-\w{8} +approval\n( .*\n)*\n)+", "Approvals …\n\n"),
        (r"(?m)^(  drafted for +)G-\w{8}(, G-\w{8})+", "${1}gaps …"),
        (r"(?m)( +the approval A-\w{8}, .*\n)+", "  approvals …\n"),
        (r"(?m)(^will remain: the approval A-\w{8}, .*\n)+", "will remain: approvals …\n"),
        // Columns are as wide as the values that were replaced.
        (r"(?m)(\S) {3,}", "$1  "),
    ])
});

static MARKUP: Replacements = LazyLock::new(|| {
    compiled(&[
        (r"\s*\n\s*", " "),
        (r"(?s)<(select|script|svg)\b.*?</(select|script|svg)>", ""),
        (r"(?s)(<summary>Technical details, for engineers</summary>).*?</details>", "$1"),
        // A cell repeats its column's name for narrow screens.
        (r#"<span class="column"[^>]*>.*?</span>"#, ""),
        (r"<h\d\b[^>]*>", "\n\n# "),
        (r"<li\b[^>]*>\s*(<(p|div)\b[^>]*>\s*)*", "\n- "),
        (r"<summary\b[^>]*>", "\n> "),
        (r"<button\b[^>]*>\s*", " ["),
        (r"\s*</button>", "] "),
        (r"<del\b[^>]*>", "[-"),
        (r"</del>", "-]"),
        (r"<ins\b[^>]*>", "[+"),
        (r"</ins>", "+]"),
        (r"</dt>\s*", ": "),
        (r"</(td|th)>", " | "),
        (r"<(p|dt|tr|br|label|legend|caption|section|details|form)\b[^>]*>|</(h\d|summary|dd|table|ul|ol)>", "\n"),
        (r"<[^>]*>", ""),
        (r"&#60;|&lt;", "<"),
        (r"&#62;|&gt;", ">"),
        (r"&#34;|&quot;", "\""),
        (r"&#39;", "'"),
        (r"&#38;|&amp;", "&"),
        // These marks isolate the direction of a user's text, and are invisible.
        (r"[\u{2066}-\u{2069}]", ""),
        (r" +", " "),
    ])
});

/// Ids of records, approvals, gaps and alerts, and hashes, each with its prefix as the first group that matches.
static ID: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"\b(?:([A-Z]{2}-[A-Z]-)[0-9A-Z]{16}|([AG]-)[0-9A-Z]{8}|(H)[0-9A-F]{20}|[0-9a-f]{8,64})\b").unwrap()
});

fn compiled(replacements: &[(&str, &'static str)]) -> Vec<(Regex, &'static str)> {
    replacements.iter().map(|(pattern, replacement)| (Regex::new(pattern).unwrap(), *replacement)).collect()
}

fn replace_all(text: &str, replacements: &Replacements) -> String {
    let mut text = text.to_owned();
    for (pattern, replacement) in replacements.iter() {
        text = pattern.replace_all(&text, *replacement).into_owned();
    }
    text
}

/// The text of a page's main part: `#` marks a heading, `>` what is folded, and brackets a button or a change.
pub fn text_of_page(html: &str) -> String {
    let start = html.find("<main").unwrap_or_else(|| panic!("no page: {html}"));
    let end = html.find("</main>").unwrap();
    let text = replace_all(&html[start..end], &MARKUP);
    let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    lines.join("\n")
}

/// Numbers the ids in the order in which they appear, so that the reader can follow each through the story.
#[derive(Default)]
pub struct Placeholders {
    seen: Vec<String>,
}

impl Placeholders {
    /// The text with placeholders for its ids, hashes and times.
    pub fn stable(&mut self, text: &str) -> String {
        let text = replace_all(text, &VARYING);
        ID.replace_all(&text, |found: &Captures<'_>| self.placeholder(found)).into_owned()
    }

    fn placeholder(&mut self, found: &Captures<'_>) -> String {
        let Some(prefix) = found.iter().skip(1).flatten().next() else {
            return "HASH".to_owned();
        };
        let id = found[0].to_owned();
        if !self.seen.contains(&id) {
            self.seen.push(id.clone());
        }
        let earlier = self.seen.iter().take_while(|seen| **seen != id);
        let number = earlier.filter(|seen| seen.starts_with(prefix.as_str())).count() + 1;
        format!("{}{number}", prefix.as_str())
    }
}

/// The first id with this prefix in a text.
pub fn first_id(text: &str, prefix: &str) -> String {
    let mut ids = ID.find_iter(text).map(|id| id.as_str());
    ids.find(|id| id.starts_with(prefix)).unwrap_or_else(|| panic!("no {prefix} in {text}")).to_owned()
}

#[test]
fn an_id_keeps_its_number_and_a_date_of_the_story_stays() {
    let mut placeholders = Placeholders::default();
    let text = "A-JKB6B3R8 FR-P-1AW2KAJC3WHEKR9W A-54GQBTY7 A-JKB6B3R8, 4 April 2017, 2027-01-05 08:00:22 UTC";
    assert_eq!(placeholders.stable(text), "A-1 FR-P-1 A-2 A-1, 4 April 2017, TIME");
}
