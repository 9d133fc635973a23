//! An entry's neighbourhood as an SVG element: the entry, a branch for each relation, and the names at its end.
//!
//! INVARIANT: the layout uses only whole numbers and no font, so that the bytes are the same on every machine.

use crate::escaped::escaped;

const WIDTH: usize = 800;
const ROW: usize = 46;
const LINE: usize = 16;
const ROWS_MAX: usize = 24;
const BRANCHES_MAX: usize = 16;
/// The most names of one relation. More are a group even if they have room.
const NAMED_MAX: usize = 20;
/// Where each part begins and ends, in the direction of reading.
const CENTRE: [usize; 2] = [2, 212];
const RELATION: [usize; 2] = [262, 452];
const NAME: [usize; 2] = [482, 798];
/// The width of a capital letter.
const LETTER: usize = 9;

/// A picture whose text equivalent is a list beside it.
#[derive(Debug)]
pub struct Picture<'a> {
    /// Its name for a screen reader.
    pub label: &'a str,
    /// The entry's name.
    pub centre: &'a str,
    /// The words for the branches that have no room.
    pub others: &'a str,
    /// What follows the number of a group that is not named one by one.
    pub in_all: &'a str,
    /// Whether it is read from the right.
    pub is_mirrored: bool,
    /// In the order of the list.
    pub branches: Vec<Branch>,
}

/// The ties of one relation.
#[derive(Debug)]
pub struct Branch {
    /// In words.
    pub relation: String,
    /// Whether its lines are dashed, because its links may not have held on the date that is shown.
    pub is_uncertain: bool,
    /// The address of their list.
    pub all: String,
    /// Each name, and its page if it has one.
    pub ends: Vec<(String, Option<String>)>,
}

impl Picture<'_> {
    /// The markup, with all texts escaped. Empty without ties.
    pub fn to_svg(&self) -> String {
        let branches = self.rows();
        let rows: usize = branches.iter().map(|(.., ends)| ends.len()).sum();
        if rows == 0 {
            return String::new();
        }
        let height = rows.max(2) * ROW;
        let (middle, mut top) = (height / 2, (height - rows * ROW) / 2);
        let (mut solid, mut dashed) = (String::new(), String::new());
        let mut boxes = self.framed("centre", CENTRE, middle, self.centre, 4);
        for (relation, is_uncertain, ends) in &branches {
            let lines = if *is_uncertain { &mut dashed } else { &mut solid };
            let y = top + ends.len() * ROW / 2;
            *lines += &self.curve((CENTRE[1], middle), (RELATION[0], y));
            boxes += &self.framed("relation", RELATION, y, relation, 2);
            for (class, name, to) in ends {
                *lines += &self.curve((RELATION[1], y), (NAME[0], top + ROW / 2));
                let end = self.framed(class, NAME, top + ROW / 2, name, 2);
                boxes += &match to {
                    Some(to) => format!("<a href=\"{}\">{end}</a>", escaped(to)),
                    None => end,
                };
                top += ROW;
            }
        }
        if !dashed.is_empty() {
            dashed = format!("<path class=\"uncertain\" d=\"{dashed}\"/>");
        }
        format!(
            "<div class=\"picture\" role=\"group\" tabindex=\"0\" aria-label=\"{}\">\
             <svg viewBox=\"0 0 {WIDTH} {height}\"><path d=\"{solid}\"/>{dashed}{boxes}</svg></div>",
            escaped(self.label)
        )
    }

    /// Each relation with its boxes, the smallest first. The largest groups become counts until the rest has room.
    fn rows(&self) -> Vec<(&str, bool, Vec<Row<'_>>)> {
        let mut shown: Vec<&Branch> = self.branches.iter().filter(|it| !it.ends.is_empty()).collect();
        shown.sort_by_key(|branch| branch.ends.len());
        let rest = shown.split_off(shown.len().min(BRANCHES_MAX));
        let mut rows = shown.iter().map(|it| it.ends.len()).sum::<usize>() + rest.len().min(1);
        let count = |count: usize, to| vec![("count", format!("{count} {}", self.in_all), to)];
        let mut all = Vec::new();
        for Branch { relation, is_uncertain, all: to, ends } in shown.into_iter().rev() {
            let named = ends
                .iter()
                .map(|(name, to)| (if to.is_some() { "end" } else { "end unlisted" }, name.clone(), to.as_deref()));
            let is_group = rows > ROWS_MAX || ends.len() > NAMED_MAX;
            let boxes = if is_group { count(ends.len(), Some(to.as_str())) } else { named.collect() };
            rows -= ends.len() - boxes.len();
            all.push((relation.as_str(), *is_uncertain, boxes));
        }
        all.reverse();
        all.extend(rest.first().map(|_| {
            (self.others, rest.iter().any(|it| it.is_uncertain), count(rest.iter().map(|it| it.ends.len()).sum(), None))
        }));
        all
    }

    fn x(&self, x: usize) -> usize {
        if self.is_mirrored { WIDTH - x } else { x }
    }

    fn curve(&self, (from, y): (usize, usize), (to, to_y): (usize, usize)) -> String {
        let [from, between, to] = [from, from.midpoint(to), to].map(|x| self.x(x));
        format!("M{from} {y}C{between} {y} {between} {to_y} {to} {to_y}")
    }

    fn framed(&self, class: &str, [start, end]: [usize; 2], y: usize, text: &str, lines_max: usize) -> String {
        // Relations are in small letters.
        let lines =
            wrapped(text, (end - start - 12) / if class == "relation" { LETTER - 2 } else { LETTER }, lines_max);
        let (left, width, height) = (self.x(start).min(self.x(end)), end - start, lines.len().max(2) * LINE + 10);
        let (x, first) = (left + width / 2, y + 13 - lines.len() * LINE / 2);
        let line = |(at, line): (usize, &String)| {
            format!("<text x=\"{x}\" y=\"{}\">{}</text> ", first + at * LINE, escaped(line))
        };
        format!(
            "<g class=\"{class}\"><rect x=\"{left}\" y=\"{}\" width=\"{width}\" height=\"{height}\" rx=\"4\"/>{}</g>",
            y - height / 2,
            lines.iter().enumerate().map(line).collect::<String>()
        )
    }
}

/// The class of a box, its text, and where it leads.
type Row<'a> = (&'static str, String, Option<&'a str>);

/// Breaks lines between words, and inside a word that is longer than a line. What has no room is an ellipsis.
fn wrapped(text: &str, letters: usize, lines_max: usize) -> Vec<String> {
    let (mut lines, mut rest) = (Vec::new(), text.trim());
    while !rest.is_empty() && lines.len() < lines_max {
        let mut used = 0;
        let end = rest.find(|c: char| {
            // East Asian characters are twice as wide.
            used += if c < '\u{2E80}' { 1 } else { 2 };
            used > letters
        });
        let end = end.map(|end| rest.get(..=end).or(rest.get(..end)).and_then(|it| it.rfind(' ')).unwrap_or(end));
        let (line, others) = rest.split_at(end.unwrap_or(rest.len()));
        rest = others.trim_start();
        lines.push([line, if lines.len() + 1 == lines_max && !rest.is_empty() { "…" } else { "" }].concat());
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn svg(name: &str, sizes: &[usize]) -> String {
        let branch = |size: &usize| Branch {
            is_uncertain: false,
            relation: name.into(),
            all: "all".into(),
            ends: vec![(name.into(), Some("one".into())); *size],
        };
        let branches = sizes.iter().map(branch).collect();
        Picture { label: name, centre: name, others: "Others", in_all: "in all", is_mirrored: false, branches }.to_svg()
    }

    #[test]
    fn the_largest_groups_become_counts() {
        for (sizes, named, group) in [
            (&[271, 4, 1][..], 5, 271),
            (&[271, 15, 4, 1], 20, 271),
            (&[18, 15, 1], 16, 18),
            (&[30, 30, 30, 30, 30, 30, 30, 30, 1], 1, 30),
            (&[1; 30], 16, 14),
        ] {
            let hub = svg("A", sizes);
            assert_eq!(hub.matches("href=\"one\"").count(), named, "{sizes:?}");
            assert!(hub.contains(&format!(">{group} in all<")), "{sizes:?}");
        }
        assert_eq!(svg("A", &[0]), "");
    }

    #[test]
    fn a_name_stays_text_and_within_its_box() {
        let svg = svg("\"><script>&", &[1]);
        assert!(!svg.contains("<script") && svg.contains(">&#34;&#62;&#60;script&#62;&#38;<"));
        assert_eq!(wrapped("one two three four", 7, 2), ["one two", "three…"]);
        assert_eq!(wrapped("조선련봉총회사", 7, 2), ["조선련", "봉총회…"]);
    }
}
