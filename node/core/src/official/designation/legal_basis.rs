//! Reads a designation's legal basis. Lists put acts there, but also remarks ("Listed on: 17 Aug. 2017") and places in a regime
//! ("Syria / Syrie: Schedule Part 2, item 74").

use crate::values::edtf::PartialDate;

/// Words for kinds of legal acts, in the languages of the lists.
const ACTS: &str = "act arrêté code decision decree directive décision décret gesetz instrument law loi order ordinance ordinanza \
                    ordonnance regulation regulations règlement verordnung";
/// Words that show that a text is a sentence about the subject or its listing.
const REMARKS: &str = "delisted designated formerly had has have he her his is listed relisted she updated was were";
/// How the titles of Australia's acts begin, and the words before the year that ends them. Its list has them inside remarks.
const TITLE_STARTS: [&str; 2] = ["Autonomous Sanctions ", "Charter of the United Nations "];
const TITLE_ENDS: &str = "Act Declaration Instrument List Listing Regulations";
const TITLE_MAX_WORDS: usize = 30;
const MONTHS: [&str; 12] = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// The act that a text cites. `None` unless it has the form of a citation: it is better to ask a person than to publish a remark.
pub(super) fn cited_act(text: &str) -> Option<String> {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if let Some(title) = first_title(&text) {
        return Some(title);
    }
    let words = words(&text);
    let has = |known: &str| words.iter().any(|word| is_among(word, known));
    let is_named = has(ACTS) && text.contains(|c: char| c.is_ascii_digit());
    (!has(REMARKS) && (is_named || begins_with_number(&text) || is_in_federal_register(&words))).then_some(text)
}

/// The day of the first listing in a remark such as "Listed on: 17 Aug. 2017 (Relisted on 3 Aug. 2020)".
pub(super) fn listing_day(text: &str) -> Option<PartialDate> {
    let words = words(text);
    let first = words.split(|word| is_among(word, "amended last re relisted relisting")).next()?;
    let listing = first.iter().position(|word| is_among(word, "designated listed"))?;
    first.get(listing..)?.windows(3).find_map(|date| {
        let [day, month, year] = date else { return None };
        let month = (1..).zip(MONTHS).find(|(_, name)| month.starts_with(name))?.0;
        PartialDate::new(self::year(year)?, Some(month), Some(day.parse().ok()?), false).ok()
    })
}

/// `Schedule 1, Part 2, item 74`, or `Part 2, item 74` if the regime has only one schedule.
pub(super) fn place_in_regime(text: &str) -> Option<&str> {
    let (_, place) = text.rsplit_once(": ")?;
    let short = place.strip_prefix("Schedule ").filter(|rest| rest.starts_with("Part")).unwrap_or(place);
    place.rsplit(", ").next()?.starts_with("item ").then_some(short)
}

/// The first title of an Australian act, up to its year and its number.
fn first_title(text: &str) -> Option<String> {
    let start = TITLE_STARTS.iter().filter_map(|start| text.find(start)).min()?;
    let words: Vec<&str> = text.get(start..)?.split(' ').take(TITLE_MAX_WORDS).collect();
    let (last, year) = words.windows(2).enumerate().find_map(|(at, pair)| match pair {
        [kind, next] if is_among(kind, TITLE_ENDS) => Some((at, year(next.get(..4)?)?)),
        _ => None,
    })?;
    let number = match words.get(last + 2..) {
        Some([no @ ("(No." | "(No"), number, ..]) => {
            number.split_once(')').map(|(number, _)| format!(" {no} {number})"))
        }
        _ => None,
    };
    let title = words.get(..=last)?.join(" ");
    // A title without a year can be followed by a remark, and that by another title.
    let has_remark = title.split(' ').any(|word| is_among(word, "Formerly Relisted listed on"));
    (!has_remark).then(|| format!("{title} {year}{}", number.unwrap_or_default()))
}

/// `2018/1542 (OJ L259)`, `(UE) 36/2012 du 18/01/2012`, `SOR/2011-114`. A date such as `16/09/2022` is not a number.
fn begins_with_number(text: &str) -> bool {
    let first = text.split(' ').find(|word| !word.starts_with('(')).unwrap_or_default();
    let is_number = |part: &str| part.starts_with(|c: char| matches!(c, '1'..='9'));
    let is_code = |part: &str| part.starts_with(|c: char| c.is_ascii_uppercase());
    match first.split('/').collect::<Vec<_>>().as_slice() {
        ["SOR" | "DORS", number] => is_number(number),
        [one, other] => is_number(one) && is_number(other),
        [one, other, body] => is_number(one) && is_number(other) && is_code(body),
        _ => false,
    }
}

/// `85 FR 1234` or `85 F.R. 1234`: the rule or notice that made the listing.
fn is_in_federal_register(words: &[String]) -> bool {
    let words: Vec<&str> = words.iter().take(4).map(String::as_str).collect();
    let is_number = |word: &str| word.parse::<u32>().is_ok();
    matches!(words.as_slice(), [volume, "fr", page, ..] | [volume, "f", "r", page] if is_number(volume) && is_number(page))
}

fn year(word: &str) -> Option<i16> {
    word.parse().ok().filter(|year| (1900..=2200).contains(year))
}

/// In lower case, without punctuation.
fn words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

fn is_among(word: &str, known: &str) -> bool {
    known.split(' ').any(|known| known == word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_citation_is_an_act() {
        for text in [
            "Executive Order 13582 (Syria)",
            "The Syria (Sanctions) (EU Exit) Regulations 2019",
            "2018/1542 (OJ L259)",
            "2013/255/CFSP (OJ L147)",
            "(UE) 2018/1542 du 15/10/2018",
            "Règlement (UE) 2018/1542",
            "Ordinance of 8 June 2012 on measures against Syria: annex 7",
            "SOR/2011-114",
            "85 F.R. 1234 1/2/2020",
            "Autonomous Sanctions (Designated and Declared Persons—Myanmar) Amendment Instrument 2023",
            "Charter of the United Nations (Listed Entities) Amendment (No. 1) Instrument 2024",
        ] {
            assert_eq!(cited_act(text).as_deref(), Some(text));
        }
    }

    #[test]
    fn a_remark_or_a_regime_is_no_act() {
        for text in [
            "Listed on: 17 Aug. 2017",
            "Listed on 17 March 2011 by order of the Minister",
            "26 Feb. 2021",
            "16/09/2022",
            "36448",
            "Syria",
            "Syria / Syrie: Schedule Part 2, item 74",
            "EXAMPLE: Financial measures, annex 2",
            "Resolution 1596 (2005), amended 16 December 2008",
            "General License 4 Under EO 13224 (Terrorism)",
            "He broke the law in 2013",
            "",
        ] {
            assert_eq!(cited_act(text), None, "{text}");
        }
    }

    #[test]
    fn only_the_title_is_taken_from_a_remark() {
        for (text, act) in [
            (
                "Designated under the Autonomous Sanctions Regulations 2011 on 2 March 2012. Relisted on 12 January 2024.",
                "Autonomous Sanctions Regulations 2011",
            ),
            (
                "Instrument of first listing: Charter of the United Nations (Persons)\r\nList 2002 (No. 4). Last listed on: 16/09/2022",
                "Charter of the United Nations (Persons) List 2002 (No. 4)",
            ),
        ] {
            assert_eq!(cited_act(text).as_deref(), Some(act));
        }
    }

    #[test]
    fn only_the_first_listing_gives_the_day() {
        for (text, day) in [
            ("Listed on: 17 Aug. 2017 (Relisted on 3 Aug. 2020)", Some("2017-08-17")),
            ("Designated under the Regulations 2011 on 2 March 2012", Some("2012-03-02")),
            ("Last listed on 19 Sep 2024", None),
            ("Listed by the Committee (amended on 19 August 2020)", None),
            ("Ordinance of 8 June 2012", None),
            ("Listed on 31 February 2017", None),
        ] {
            assert_eq!(listing_day(text).map(|day| day.to_string()).as_deref(), day, "{text}");
        }
    }
}
