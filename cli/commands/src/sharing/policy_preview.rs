//! Shows what a policy replaces and changes.

use std::collections::BTreeMap;

use comity_client::answer::SimulatedChange;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::sharing::policy_preview::{GainedRecords, PolicyPreview};
use comity_core::sharing::release::ReleaseLevel;
use comity_core::{MemberId, RecordId, counted};
use comity_offline::member_codes::{banner_in_cell, joined};
use comity_offline::page::{Page, Style, table};

use crate::connection::wire;
use crate::input::time_argument;

/// Partners for which the same happens share a line, and those that lose something come first. Adds nothing if there are none.
pub(crate) fn show(page: &mut Page, previews: &[PolicyPreview]) {
    if previews.is_empty() {
        return;
    }
    let mut sorted: Vec<&PolicyPreview> = previews.iter().collect();
    sorted.sort_by_key(|preview| (preview.lost == 0, preview.is_unchanged));
    let mut lines: Vec<(String, Vec<&str>)> = Vec::new();
    for preview in sorted {
        let change = in_words(preview);
        match lines.iter_mut().find(|(known, _)| *known == change) {
            Some((_, parties)) => parties.push(preview.party.as_str()),
            None => lines.push((change, vec![preview.party.as_str()])),
        }
    }
    page.heading(&format!("What changes for {}", counted(previews.len(), "partner")));
    for (change, parties) in lines {
        page.prose(&format!("{}: {change}", parties.join(", ")));
    }
    page.prose("Records above your clearance are not counted.");
}

/// The table of the records whose access changes, after an empty line. Empty if there are none.
pub(crate) fn changes(style: &Style, changes: &[SimulatedChange], unnamed: u64) -> String {
    let Some(first) = changes.first() else { return String::new() };
    let last_column = if first.parties.is_empty() { "REASON" } else { "PARTNERS" };
    let rows = changes.iter().map(|change| {
        vec![
            change.record.to_string(),
            banner_in_cell(&change.banner),
            change.from.map_or_else(|| "-".to_owned(), effective_time),
            change.before.to_string(),
            change.after.to_string(),
            if change.parties.is_empty() { change.because.join(", ") } else { joined(&change.parties, ", ") },
        ]
    });
    let table = table(style, &["RECORD", "MARKING", "FROM", "OLD POLICY", "NEW POLICY", last_column], rows.collect());
    match unnamed {
        0 => format!("\n{table}"),
        more => format!("\n{}\ncounted and not named here: {}", table.trim_end(), counted(more, "change")),
    }
}

pub(crate) fn effective_time(from: EffectiveTime) -> String {
    match from {
        EffectiveTime::Now => "the approval".to_owned(),
        EffectiveTime::At(at) => time_argument::local(Some(at.to_jiff())),
        EffectiveTime::OnReadmission => "its readmission".to_owned(),
    }
}

/// Records that the same partners gain are listed together.
pub(crate) fn show_gained(page: &mut Page, gained: &GainedRecords) {
    let mut of_parties: BTreeMap<&[MemberId], Vec<String>> = BTreeMap::new();
    for it in &gained.records {
        of_parties.entry(&it.parties).or_default().push(visibility_text(it.record, it.sees));
    }
    page.heading("What partners will newly see");
    for (parties, records) in of_parties {
        page.prose(&format!("{}:", joined(parties, ", ")));
        page.fields("", records);
    }
    if gained.has_more {
        page.prose("They gain more records than are listed here.");
    }
}

/// How much of a record a partner sees.
pub(crate) fn visibility_text(record: RecordId, sees: ReleaseLevel) -> String {
    match sees {
        ReleaseLevel::Discover => format!("that {record} exists, and its marking"),
        ReleaseLevel::Read => format!("{record} without its sources"),
        ReleaseLevel::ReadSources => format!("{record} with its sources"),
    }
}

fn in_words(preview: &PolicyPreview) -> String {
    let PolicyPreview { replaces, gained, lost, .. } = *preview;
    if preview.is_unchanged {
        return format!("no change: version {replaces} is this text");
    }
    let replaced = match preview.sha256 {
        Some(digest) => format!("replaces version {replaces} ({})", wire::digits(&digest.to_string())),
        None => "first policy".to_owned(),
    };
    let records = match (gained, lost) {
        (0, 0) => "no record is affected".to_owned(),
        (_, 0) => format!("more of {}", counted(gained, "record")),
        (0, _) => format!("LESS of {}", counted(lost, "record")),
        _ => format!("LESS of {}, more of {gained}", counted(lost, "record")),
    };
    format!("{replaced}; {records}")
}

#[cfg(test)]
mod tests {
    use comity_core::values::canonical::Hex32;

    use super::*;

    #[test]
    fn forty_partners_fit_a_few_lines_with_losses_first() {
        let sha256 = Some(Hex32([0xab; 32]));
        let same = |party| PolicyPreview { party, replaces: 2, sha256, is_unchanged: false, gained: 3, lost: 0 };
        let mut previews: Vec<_> = comity_core::testing::forty().into_iter().map(same).collect();
        previews[39].lost = 1;
        (previews[1].replaces, previews[1].sha256) = (0, None);
        let mut page = Page::new(&Style { colour: false, is_terminal: false });
        show(&mut page, &previews);
        let text = page.finish();
        let lines: Vec<&str> = text.lines().map(str::trim).collect();
        assert_eq!(lines[1], "US: replaces version 2 (abababababab); LESS of 1 record, more of 3");
        assert_eq!(lines[lines.len() - 2], "AR: first policy; more of 3 records");
        assert!(lines.len() <= 8 && previews.iter().all(|it| text.contains(it.party.as_str())), "{text}");
    }
}
