//! `index.html` for reading and printing, and `exhibits.csv` for spreadsheets.

use askama::Template;
use comity_core::csv::{guarded, row};
use comity_core::document::IntendedUse;
use comity_core::export::ListDigest;
use comity_core::genesis::Genesis;
use comity_core::list::{AttachedMeasure, Authority, Decided, Publication, PublishedEvent, PublishedProcedure};
use comity_core::network::Tie;

use crate::contents::{Cover, EntryFacts};
use crate::dossier::Dossier;
use crate::exhibit::Exhibit;
use crate::facts::{Facts, addresses, measure_row, state, tie_row, time, words};

#[derive(Template)]
#[template(path = "index.html")]
pub(crate) struct Index<'a> {
    genesis: &'a Genesis,
    /// The member's name.
    member: String,
    contact: Vec<&'a String>,
    cover: &'a Cover,
    entry: &'a EntryFacts,
    publications: &'a [Publication],
    delisting: Option<&'a str>,
    measures: &'a [AttachedMeasure],
    ties: &'a [Tie],
    exhibits: &'a [Exhibit],
    list: ListDigest,
}

impl<'a> Index<'a> {
    pub(crate) fn of(dossier: &'a Dossier) -> Self {
        Self {
            genesis: dossier.genesis,
            member: state(dossier.member),
            contact: addresses(dossier.contact.as_ref()),
            cover: &dossier.cover,
            entry: &dossier.entry,
            publications: dossier.publications,
            delisting: dossier.delisting.as_deref(),
            measures: dossier.measures,
            ties: dossier.ties,
            exhibits: &dossier.exhibits,
            list: dossier.list,
        }
    }

    fn banner(&self) -> String {
        self.cover.marking.as_ref().map(ToString::to_string).unwrap_or_default()
    }

    /// Measures have a table of their own.
    fn decisions(&self) -> Vec<String> {
        let decisions = self.publications.iter().filter_map(|Publication { event, by, list_time }| {
            let Authority::Ballot(decided) = by else { return None };
            let what = match event {
                PublishedEvent::Listed { .. } => "Listed".to_owned(),
                PublishedEvent::Amended { .. } => "Amended".to_owned(),
                PublishedEvent::Delisted { ground, .. } => format!("DELISTED ({})", words(ground)),
                PublishedEvent::Merged { entry, .. } => format!("Merged with {entry}"),
                _ => return None,
            };
            Some(format!("{what} on {}. {}", time(list_time), consents(decided)))
        });
        decisions.collect()
    }

    fn measure_rows(&self) -> Vec<[String; 5]> {
        self.measures.iter().map(|measure| measure_row(measure, self.cover.written)).collect()
    }

    fn tie_rows(&self) -> Vec<[String; 3]> {
        self.ties.iter().map(tie_row).collect()
    }
}

/// Who consented to a decision, and how.
fn consents(decided: &Decided) -> String {
    let voted = Vec::from_iter(decided.consents.iter().map(|consent| state(consent.member)));
    let silent = decided.silent.iter().map(|consent| state(consent.member));
    let silent = Vec::from_iter(silent.filter(|member| !voted.contains(member)));
    let mut sentences = Vec::new();
    for (members, how) in [(voted, "voted for it"), (silent, "did not object, which is consent by silence")] {
        if !members.is_empty() {
            let share = format!("{} of {} members", members.len(), decided.electorate.len());
            sentences.push(format!("{share} {how}: {}.", members.join(", ")));
        }
    }
    if let PublishedProcedure::ReverseSilence { days } = decided.procedure {
        sentences.push(format!("It was adopted because not all others voted to keep the entry within {days} days."));
    }
    sentences.join(" ")
}

/// With a byte order mark, for Excel.
pub(crate) fn csv(exhibits: &[Exhibit]) -> String {
    let head =
        ["exhibit", "kind", "title", "marking", "handling", "record", "with_sources", "sha256", "material", "file"]
            .map(str::to_owned);
    let rows = exhibits.iter().map(|it| {
        [
            it.number.to_string(),
            it.record.kind().to_string(),
            guarded(&it.text.title()),
            it.marking.to_string(),
            it.marking.handling.as_str().to_owned(),
            it.record.to_string(),
            if it.sources.is_some() { "yes" } else { "no" }.to_owned(),
            it.sha256().map(|hash| hash.to_string()).unwrap_or_default(),
            it.material.clone().unwrap_or_default(),
            it.path(),
        ]
    });
    std::iter::once(head)
        .chain(rows)
        .fold("\u{FEFF}".to_owned(), |text, cells| text + &row(cells.iter().map(String::as_str), ',') + "\r\n")
}

#[cfg(test)]
mod tests {
    use comity_core::canonical::Hex32;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_decision_names_only_those_who_consented_and_says_how() {
        let digest = Hex32([0; 32]);
        let consent = |member| json!({ "member": member, "command": digest });
        let decided = json!({
            "ballot": digest, "proposer": "FR", "public_part": digest, "procedure": { "rule": "unanimity" },
            "electorate": ["CA", "DE", "FR"], "consents": [consent("FR")], "silent": [consent("DE"), consent("FR")],
        });
        let expected = "1 of 3 members voted for it: France. 1 of 3 members did not object, which is consent by \
            silence: Germany.";
        assert_eq!(consents(&serde_json::from_value(decided).unwrap()), expected);
    }
}
