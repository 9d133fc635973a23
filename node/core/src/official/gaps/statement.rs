//! The statement of case of a draft: what each record says, and who lists the subject. People add their own text.

use crate::official::citation::citation;
use crate::official::designation::Designation;
use crate::official::gaps::passage::{Passage, QUOTE_MAX_CHARS, gives_reasons, passages};
use crate::official::gaps::quote::QUOTES_MAX_CHARS;
use crate::records::proposal::Proposal;
use crate::values::count::counted;
use crate::values::edtf::PartialDate;

const COMMON: &str = "Common grounds:";
const LISTED_BY: &str = "Listed by:\n";
/// What stored drafts and entries can have in a paragraph of its own, after the records that give no reasons.
const NO_REASONS: &str = "no reasons in the list";
/// What comity writes after [`Proposal::TO_BE_COMPLETED`]: in a draft from official lists, from a spreadsheet, and from the console.
const REQUESTS: [&str; 4] = [
    REQUEST,
    "what the subject has to do with chemical weapons, and what shows it.",
    "the statement of case.",
    "l’exposé des motifs.",
];
const REQUEST: &str =
    "what the subject has to do with chemical weapons (`involvement`, `incidents`), when and where, and what shows it.";
const LISTING_MAX_CHARS: usize = 300;
const LISTINGS_MAX_CHARS: usize = 3_000;

/// The statement of a new draft. Its last sentence says what the author must still write.
pub(super) fn draft_statement(designations: &[Designation], today: PartialDate) -> String {
    let quotations = quotations(&passages(designations));
    let listings = listings(designations, today);
    format!("{quotations}\n\n{listings}\n\n{} {REQUEST}", Proposal::TO_BE_COMPLETED).trim_start().to_owned()
}

/// Gives a draft the statement of its cohort, as a first paragraph that begins with `Common grounds:`. It replaces an earlier one, and
/// comity's own last sentence that asks to complete the draft. The subject's own text and quotations stay.
pub fn with_statement(statement_of_case: &str, statement: &str) -> String {
    let own = without_request(statement_of_case).split("\n\n").map(str::trim).filter(|it| !it.starts_with(COMMON));
    let statement = statement.trim().trim_start_matches(COMMON);
    let lines: Vec<&str> = statement.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let common = (!lines.is_empty()).then(|| format!("{COMMON} {}", lines.join("\n")));
    let paragraphs: Vec<String> =
        common.into_iter().chain(own.map(str::to_owned)).filter(|it| !it.is_empty()).collect();
    paragraphs.join("\n\n")
}

/// The text that [`with_statement`] replaces. Empty if there is none.
pub fn common_grounds(statement_of_case: &str) -> String {
    let paragraphs = statement_of_case.split("\n\n").map(str::trim).filter(|it| it.starts_with(COMMON));
    paragraphs.collect::<Vec<_>>().join("\n\n")
}

/// Whether a statement has nothing but its cohort's paragraph, and comity's own lines on who lists the subject without reasons.
pub fn has_only_common_grounds(statement_of_case: &str) -> bool {
    let says_nothing = |text: &str| {
        let lacks_reasons = text.split_once(": ").is_some_and(|(_, rest)| rest.starts_with(NO_REASONS));
        text.is_empty() || text.starts_with(COMMON) || text.starts_with(LISTED_BY) || lacks_reasons
    };
    statement_of_case.contains(COMMON) && statement_of_case.split("\n\n").map(str::trim).all(says_nothing)
}

/// INVARIANT: if a person wrote anything after the marker, the marker stays. That may be a note that must not be published.
fn without_request(text: &str) -> &str {
    match text.split_once(Proposal::TO_BE_COMPLETED) {
        Some((before, request)) if REQUESTS.contains(&request.trim()) => before,
        _ => text,
    }
}

/// The lists that have the subject, each with the date and the programmes. The paragraph outlives their measures, so it
/// has a date. That is not on its first line, by which 0.6.0 recognises it.
fn listings(designations: &[Designation], today: PartialDate) -> String {
    let mut lines: Vec<String> = designations.iter().map(listing).collect();
    lines.sort_unstable();
    lines.dedup();
    let (all, mut chars) = (lines.len(), 0);
    lines.retain(|line| {
        chars += line.chars().count() + 1;
        chars <= LISTINGS_MAX_CHARS
    });
    if lines.len() < all {
        lines.push(format!("and {}", counted(all - lines.len(), "more record")));
    }
    format!("{LISTED_BY}(as known on {today})\n{}", lines.join("\n"))
}

fn listing(designation: &Designation) -> String {
    let since = designation.listed_on.map(|date| format!(", since {date}")).unwrap_or_default();
    let programmes: Vec<&str> =
        designation.subject.programmes.iter().map(|programme| programme.code.as_str()).collect();
    let under = if programmes.is_empty() { String::new() } else { format!(", under {}", programmes.join(", ")) };
    let cut = |text: &str| String::from_iter(text.chars().take(LISTING_MAX_CHARS));
    let line = cut(&format!("{}{since}{under}", citation(&designation.record)));
    match designation.legal_act() {
        _ if gives_reasons(designation) => line,
        Some(act) => format!("{line}; its list gives no reasons, and refers to {}", cut(&act)),
        None => format!("{line}; its list gives no reasons"),
    }
}

/// The passages, within the limit. The longest are shortened first. If that is not enough, each record's first passage has priority.
fn quotations(passages: &[Passage<'_>]) -> String {
    const STEP_CHARS: usize = 250;
    let fits = |max_chars: &usize| {
        let mut lengths = passages.iter().map(|passage| passage.paragraph(*max_chars).chars().count());
        lengths.try_fold(QUOTES_MAX_CHARS, usize::checked_sub).is_some()
    };
    let max_chars = (0..=QUOTE_MAX_CHARS).rev().step_by(STEP_CHARS).find(fits).unwrap_or(0);
    let mut by_rank: Vec<(usize, &Passage<'_>)> = passages.iter().enumerate().collect();
    by_rank.sort_by_key(|(_, passage)| passage.rank);
    let (mut kept, mut room) = (Vec::new(), QUOTES_MAX_CHARS);
    for (at, passage) in by_rank {
        let paragraph = passage.paragraph(max_chars);
        if let Some(left) = room.checked_sub(paragraph.chars().count()) {
            room = left;
            kept.push((at, paragraph));
        }
    }
    kept.sort_unstable();
    let left_out = passages.len() - kept.len();
    let mut text: String = kept.into_iter().map(|(_, paragraph)| paragraph).collect();
    if left_out > 0 {
        text.push_str(&format!("\n\nLeft out for lack of room: {}.", counted(left_out, "quotation")));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::subjects::subject::{Link, Subject, SubjectKind};

    fn drafted(designations: &[Designation]) -> String {
        draft_statement(designations, "2026-12-01".parse().unwrap())
    }

    fn record(id: &str, reasons: &[&str]) -> Designation {
        let mut designation = Designation::new(id.parse().unwrap(), Subject::new(SubjectKind::Person));
        designation.reasons = reasons.iter().map(|text| (*text).to_owned()).collect();
        designation
    }

    #[test]
    fn every_record_is_quoted_or_said_to_give_no_reasons() {
        let mut all = [
            record("au-dfat:1", &["Makes sarin."]),
            record("ca-sema:syria-2-190-9590", &[]),
            record("ch-seco:2", &["Makes sarin."]),
            record("uk-ofsi-conlist:3", &[]),
            record("us-ofac-sdn:4", &[]),
        ];
        all[1].legal_basis = vec!["Listed on: 17 Aug. 2017".into(), "Regulation 36/2012".into()];
        all[3].subject.notes = vec!["passport 12: expired".into(), "Builds barrel bombs.".into()];
        all[4].subject.positions = vec!["Director".into()];
        all[4].subject.links = vec![Link::new("linked_to".parse().unwrap(), "SSRC".into(), None)];
        let paragraphs = [
            "Common grounds: We agree.",
            "Australia (no. 1), Switzerland (no. 2): “Makes sarin.”",
            "United Kingdom (OFSI, no. 3), remark: “Builds barrel bombs.”",
            "United States (OFAC SDN, no. 4), position: “Director”",
            "United States (OFAC SDN, no. 4), linked to: see the links.",
            "Listed by:\n(as known on 2026-12-01)\nAustralia (no. 1)\n\
             Canada; its list gives no reasons, and refers to Regulation 36/2012\n\
             Switzerland (no. 2)\nUnited Kingdom (OFSI, no. 3)\nUnited States (OFAC SDN, no. 4)",
        ];
        let first = with_statement(&drafted(&all), "We\n\nagre.");
        assert_eq!(with_statement(&first, "We agree.\n"), paragraphs.join("\n\n"));
    }

    #[test]
    fn a_quotation_or_a_sentence_of_its_own_is_more_than_common_grounds() {
        let mut cited = record("ca:1", &[]);
        cited.legal_basis = vec!["Regulation 36/2012".into()];
        let bare = with_statement(&drafted(&[record("au:1", &[]), cited]), "We agree.");
        assert!(has_only_common_grounds(&bare), "{bare}");
        assert!(has_only_common_grounds(&format!("{bare}\n\nca:1: no reasons in the list.")));
        assert!(!has_only_common_grounds(&format!("{bare}\n\nHe bought the valves.")));
        assert!(!has_only_common_grounds(&with_statement(&drafted(&[record("au:1", &["Makes sarin."])]), "We agree.")));
    }

    #[test]
    fn only_a_generated_request_is_removed() {
        let completed =
            |rest: &str| with_statement(&format!("Ours. {} {rest}", Proposal::TO_BE_COMPLETED), "We agree.");
        for request in REQUESTS {
            assert_eq!(completed(request), "Common grounds: We agree.\n\nOurs.");
        }
        for note in ["ask Col. Haddad's handler. Source unconfirmed.", &format!("{REQUEST} Ask him.")] {
            assert!(completed(note).ends_with(&format!("{} {note}", Proposal::TO_BE_COMPLETED)));
        }
    }

    #[test]
    fn many_records_share_the_room() {
        let long = |n: usize| {
            record(
                &format!("au:{n}"),
                &[&format!("{n} {}", "word ".repeat(900)), &format!("{n} {}", "more ".repeat(900))],
            )
        };
        let thirty = drafted(&(0..30).map(long).collect::<Vec<_>>());
        assert!((0..30).all(|n| thirty.contains(&format!("(no. {n}): “{n} word"))), "{thirty}");
        let crowd = drafted(&(0..1_000).map(long).collect::<Vec<_>>());
        assert!(crowd.contains("more records") && crowd.contains("Left out for lack of room"));
        assert!(crowd.chars().count() < LISTINGS_MAX_CHARS + QUOTES_MAX_CHARS + 300);
    }
}
