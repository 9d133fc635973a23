//! A table of entries by states, with a mark for each measure in force.

use crate::escaped::escaped;

/// Its columns are narrow enough for 40 states on a desk's screen and on paper.
#[derive(Debug, Default)]
pub struct StateTable<'a> {
    /// What a mark means.
    pub caption: &'a str,
    /// The headings of the entries, and of the number of their states.
    pub headings: [&'a str; 2],
    /// The names of the states.
    pub states: Vec<&'a str>,
    /// The names of further states, whose lists the entries cite. They are set apart, and not counted.
    pub cited: Vec<&'a str>,
    /// The heading of the dates of those citations.
    pub cited_on: &'a str,
    /// In the order in which they are shown.
    pub rows: Vec<StateRow<'a>>,
}

/// An entry.
#[derive(Debug, Default)]
pub struct StateRow<'a> {
    /// Its subject's.
    pub name: &'a str,
    /// It tells namesakes apart.
    pub number: String,
    /// The address of its page.
    pub to: String,
    /// For each state, whether it has a measure in force.
    pub marks: Vec<bool>,
    /// For each further state, whether the entry cites its list.
    pub cited: Vec<bool>,
    /// When that was recorded.
    pub cited_on: String,
}

impl StateTable<'_> {
    /// The entries on one page.
    pub const ROWS_MAX: usize = 500;
    /// In a cell whose state has a measure.
    pub const MARK: &'static str = "✓";
    /// In a cell whose state's list is cited.
    pub const CITED: &'static str = "○";

    /// The markup, with all texts escaped.
    pub fn to_html(&self) -> String {
        /// With more, the names of the states are turned.
        const ACROSS_MAX: usize = 8;
        let ([entries, count], caption) = (self.headings, escaped(self.caption));
        let class = if self.states.len() + self.cited.len() > ACROSS_MAX { "by-state turned" } else { "by-state" };
        let mut html = format!(
            "<p id=\"by-state\">{} {caption}</p><div class=\"{class}\" role=\"group\" tabindex=\"0\" aria-labelledby=\"by-state\">\
             <table><thead><tr><th scope=\"col\">{}</th>",
            Self::MARK,
            escaped(entries)
        );
        for heading in [&count].into_iter().chain(&self.states) {
            html += &format!("<th scope=\"col\"><span>{}</span></th>", escaped(heading));
        }
        if !self.cited.is_empty() {
            for heading in self.cited.iter().chain([&self.cited_on]) {
                html += &format!("<th scope=\"col\" class=\"cited\"><span>{}</span></th>", escaped(heading));
            }
        }
        html += "</tr></thead><tbody>\n";
        for StateRow { name, number, to, marks, cited, cited_on } in &self.rows {
            let ([name, number, to], count) =
                ([name, number.as_str(), to].map(escaped), marks.iter().filter(|it| **it).count());
            html += &format!(
                "<tr><th scope=\"row\"><a href=\"{to}\"><bdi lang=\"\">{name}</bdi></a> <bdi>{number}</bdi></th><td>{count}</td>"
            );
            html.extend(marks.iter().flat_map(|has| ["<td>", if *has { Self::MARK } else { "" }, "</td>"]));
            if !self.cited.is_empty() {
                for cell in cited.iter().map(|has| if *has { Self::CITED } else { "" }).chain([cited_on.as_str()]) {
                    html += &format!("<td class=\"cited\">{}</td>", escaped(cell));
                }
            }
            html += "</tr>\n";
        }
        html + "</tbody></table></div>"
    }
}
