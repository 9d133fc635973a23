//! Normalizes what people type: keywords in any letter case, copied ids, and documents with special characters from
//! editors, mail and web pages. Free text stays unchanged.

mod arguments;
mod document;
mod party_list;

pub(crate) use self::arguments::{
    approval, approval_id, ballot, command, entry, measure_kind, record, source_record, word,
};
pub(crate) use self::document::{LongList, plain_characters};
use self::document::{normalize_values, quoted};
pub(crate) use self::party_list::PartyList;

/// Normalizes a YAML or JSON document: spaces, quotes, the letter case of keywords, and hyphens in dates. Line numbers
/// do not change.
pub(crate) fn document(typed: &str) -> Result<String, LongList> {
    normalize_values(&straight_quotes(&plain_characters(typed)))
}

/// Replaces typographic quotes around a value, `“ORLANTE, Mira”`, by straight ones. Quotes inside a text stay.
pub(crate) fn straight_quotes(document: &str) -> String {
    let mut straight = NormalizedText::default();
    // Inside a block of text such as `assessment: |`, the indentation of the field that it belongs to.
    let mut block: Option<usize> = None;
    for (at, line) in document.split('\n').enumerate() {
        if at > 0 {
            straight.text.push('\n');
        }
        let indented = line.len() - line.trim_start().len();
        if block.is_some_and(|least| line.trim().is_empty() || indented > least) {
            straight.text.push_str(line);
            continue;
        }
        block = block_below(line).filter(|_| straight.within.is_none());
        straight.add(line);
    }
    straight.text
}

/// If a line opens a block of text, the indentation of the field or item that the block belongs to.
fn block_below(line: &str) -> Option<usize> {
    let before_remark = line.split(" #").next().unwrap_or(line).trim_end();
    let mark = before_remark.trim_end_matches(|c: char| c.is_ascii_digit() || matches!(c, '+' | '-'));
    let before = mark.strip_suffix(['|', '>'])?;
    let opens = before.ends_with([' ', '\t']) && before.trim_end().ends_with([':', '-']);
    let field = before.len() - before.trim_start_matches([' ', '-']).len();
    // `- |` belongs to the item, `- text: |` to the field.
    opens.then(|| if field < before.len() { field } else { before.rfind('-').unwrap_or(0) })
}

/// The normalized text so far, with its open brackets and quote.
#[derive(Default)]
struct NormalizedText {
    text: String,
    /// The number of open `[` and `{`.
    depth: usize,
    /// The quote that has begun and not ended.
    within: Option<char>,
}

impl NormalizedText {
    fn add(&mut self, line: &str) {
        let mut rest = line;
        // Whether a key or a value may begin here. Where only a key may, the line can also continue the previous line's
        // text.
        let (mut can_start, mut is_key_expected) = (true, self.depth == 0);
        while let Some(c) = rest.chars().next() {
            let after = rest.get(c.len_utf8()..).unwrap_or_default();
            if self.within.is_some() {
                self.within = self.within.filter(|quote| *quote != c);
            } else if can_start
                && let Some((value, end)) = value_in(c, after, self.depth > 0)
                && (!is_key_expected || end.trim_start().starts_with([':', '=']))
            {
                self.text.push_str(&quoted(value));
                (rest, can_start) = (end, false);
                continue;
            } else {
                let is_last = after.is_empty() || after.starts_with([' ', '\t']);
                can_start = match c {
                    '#' if can_start => {
                        self.text.push_str(rest);
                        return;
                    }
                    '"' | '\'' if can_start => {
                        self.within = Some(c);
                        false
                    }
                    '[' | '{' if can_start => {
                        self.depth += 1;
                        true
                    }
                    ']' | '}' if self.depth > 0 => {
                        self.depth -= 1;
                        false
                    }
                    ',' if self.depth > 0 => true,
                    ':' if is_last || after.starts_with(is_opening) => true,
                    '=' if self.depth == 0 && is_last && is_key(line, rest) => true,
                    '-' if is_last => can_start,
                    ' ' | '\t' => can_start,
                    _ => false,
                };
            }
            is_key_expected &= matches!(c, ' ' | '\t');
            self.text.push(c);
            rest = after;
        }
    }
}

/// Whether the line has only a key before `rest`, as in `legal_basis =`.
fn is_key(line: &str, rest: &str) -> bool {
    let key = line.strip_suffix(rest).unwrap_or_default().trim();
    !key.is_empty() && key.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.'))
}

fn is_opening(c: char) -> bool {
    matches!(c, '“' | '„' | '”' | '«' | '»' | '‘')
}

/// The value inside typographic quotes, and the text after the closing quote.
fn value_in(opening: char, after: &str, is_in_line: bool) -> Option<(&str, &str)> {
    let closing: &[char] = match opening {
        '“' => &['”', '“'],
        '„' => &['“', '”'],
        '”' => &['”'],
        '«' => &['»'],
        '»' => &['«', '»'],
        '‘' => &['’'],
        _ => return None,
    };
    // `“No”, he said, “no”` is a text with two quotations, not one quoted value. So the search ends at the next opening
    // quote, and a line with many of them is not read again for each.
    let searched = after.split_inclusive(opening).next()?;
    searched.match_indices(closing).find_map(|(at, mark)| {
        let (value, end) = (after.get(..at)?, after.get(at + mark.len()..)?);
        let next = end.trim_start();
        let ends = next.is_empty()
            || next.starts_with([':', '='])
            || (is_in_line && next.starts_with([',', ']', '}']))
            || (next.starts_with('#') && next.len() < end.len());
        ends.then_some((value, end))
    })
}

#[cfg(test)]
mod tests {
    use comity_core::Timestamp;

    use super::*;
    use crate::input::time_argument;

    #[test]
    fn documents_are_normalized() {
        for (typed, expected) in [
            ("a: “ORLANTE, Mira”", "a: \"ORLANTE, Mira\""),
            ("a: [„x“, «y, z»] # “c”", "a: [\"x\", \"y, z\"] # “c”"),
            ("{“a”: “x \"y\"”}", "{\"a\": \"x \\\"y\\\"\"}"),
            ("{\n“a”: “x”, “b”: [“y”,\n“z”]\n}", "{\n\"a\": \"x\", \"b\": [\"y\",\n\"z\"]\n}"),
            ("a: “Operation X” was its name", "a: “Operation X” was its name"),
            ("a: He said\n  “no”\nb: x", "a: He said\n  “no”\nb: x"),
            ("a: “No”, he said, “no”", "a: “No”, he said, “no”"),
            ("a: \"one\n  two, “three”\"", "a: \"one\n  two, “three”\""),
            ("- |\n  “yes”\n- “no”", "- |\n  “yes”\n- \"no\""),
            ("a: \"She said: “no”\"", "a: \"She said: “no”\""),
            ("a: |\n  He said: “no”\n\n  “yes”\nb: “c”", "a: |\n  He said: “no”\n\n  “yes”\nb: \"c\""),
            ("- text: >-\n    x: “y”\n- “z”", "- text: >-\n    x: “y”\n- \"z\""),
            ("marking:\n\u{A0}\u{A0}tier: x", "marking:\n  tier: x"),
            ("date: 2017–04–04", "date: \"2017-04-04\""),
            ("birth_dates: [4 March 1961, 25.3.1961, 1961~]", "birth_dates: [\"1961-03-04\", \"1961-03-25\", 1961~]"),
            ("birth_dates: [4.3.1961, 4.3.61]", "birth_dates: [4.3.1961, 4.3.61]"),
            ("title: 4 March 1961", "title: 4 March 1961"),
            ("at: 2026-11-23 09:00+05:30", "at: 2026-11-23 09:00+05:30"),
            ("until: 2026-11-23T09:00:00Z", "until: 2026-11-23T09:00:00Z"),
            ("at: 2026-11-23", "at: 2026-11-23"),
            ("place: Homs–Hama", "place: Homs–Hama"),
            ("tier: TOP SECRET", "tier: \"top_secret\""),
            ("tier: ｒｅｓｔｒｉｃｔｅｄ.", "tier: \"restricted\""),
            ("```yaml\ntier: secret\n```\n", "\ntier: secret\n"),
            ("full: 👨\u{200D}🎨", "full: 👨\u{200D}🎨"),
            ("nationalities: [sy, IQ]", "nationalities: [\"SY\", IQ]"),
            ("nationalities: [Syria, UK, Utopia]", "nationalities: [\"SY\", \"GB\", Utopia]"),
            ("Title: Mr X\nStatement of Case: x", "title: Mr X\nstatement_of_case: x"),
            ("{\"Marking\": {\"TIER\": \"Secret\"}}", "{\"marking\": {\"tier\": \"secret\"}}"),
            (
                "names: [{full: sy, kind: Primary, script: latn}]",
                "names: [{full: sy, kind: \"primary\", script: \"Latn\"}]",
            ),
            ("full: A\u{200B}B  Jose\u{301}", "full: \"AB José\""),
            ("full: A\u{202E}B", "full: A\u{202E}B"),
            ("value: 000478882", "value: 000478882"),
            ("value: ٠٠٠٤٧٨٨٨٢", "value: \"000478882\""),
            ("value: 478882.0", "value: \"478882\""),
            ("a: x\rtier: Secret", "a: x\ntier: \"secret\""),
            ("a: [", "a: ["),
        ] {
            assert_eq!(document(typed).unwrap(), expected, "{typed}");
        }
    }

    /// A search to the end of the line for each quote would take hours.
    #[test]
    fn a_line_with_very_many_open_quotes_stays_as_it_is() {
        let line = format!("a: [{}]", "“b, ".repeat(100_000));
        assert!(straight_quotes(&line) == line);
    }

    #[test]
    fn a_time_without_a_zone_is_that_of_this_machine() {
        let read = document("until: 2026-11-23T09:00").unwrap();
        let stated: Timestamp = read.trim_start_matches("until: ").trim_matches('"').parse().unwrap();
        let time_argument::TimeArgument(here) = "2026-11-23T09:00".parse().unwrap();
        assert_eq!(stated, Timestamp::from_jiff(here));
    }

    proptest::proptest! {
        #[test]
        fn any_input_can_be_normalized(typed in "[a-z“”„«»\"':,\\[\\]{}|>#\n -]{0,60}|\\PC{0,40}") {
            let lines = document(&typed).unwrap().split('\n').count();
            proptest::prop_assert_eq!(lines, typed.split('\n').count());
        }
    }
}
