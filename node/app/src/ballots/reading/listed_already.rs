//! Finds out whether a proposal's subject is already on the list or on an open ballot.

use std::fmt;

use comity_core::RecordId;
use comity_core::list::Motion;
use comity_core::official::same_subject::{Groups, Profile};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::{Slug, SourceRecord};

use crate::ballots::reading::BallotReader;
use crate::error::{AppError, InternalError};
use crate::records::short;

/// The most duplicates that are reported.
const NAMED_MAX: usize = 3;

/// An entry or an open ballot that seems to be about the subject of a proposal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedAlready {
    /// The id of the entry or of the ballot.
    pub id: String,
    /// `true` for an entry, `false` for a ballot.
    pub is_entry: bool,
    /// The name of the subject there.
    pub name: String,
}

impl fmt::Display for ListedAlready {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { id, is_entry, name } = self;
        if *is_entry { write!(f, "{id} ({name})") } else { write!(f, "ballot {} ({name})", short(id)) }
    }
}

/// An identifier for matching a proposal or ballot, which is on no list.
pub(crate) fn record(list: &str, id: String) -> Result<SourceRecord, AppError> {
    let list: Slug =
        list.parse().map_err(|_| InternalError::Corrupt { what: "name of a list", problem: list.to_owned() })?;
    Ok(SourceRecord { list, id })
}

impl BallotReader {
    /// The entries and open ballots that seem to be about a proposal's subject, the likeliest first.
    pub(crate) async fn listed_already(&self, id: RecordId, part: &PublicPart) -> Result<Vec<ListedAlready>, AppError> {
        let own = record("proposal", id.to_string())?;
        let mut profiles = vec![Profile::of_part(own.clone(), part)];
        for view in self.agreed_list.entries(None, false, usize::MAX).await? {
            profiles.extend(view.whole_text.as_ref().map(|part| Profile::of_entry(&view.entry.id, part)));
        }
        for view in self.ballots(true, None, usize::MAX).await? {
            let lists = matches!(view.ballot.motion, Motion::List { proposal } if proposal != id);
            if let Some(part) = PublicPart::from_json(&view.text).ok().filter(|_| lists) {
                profiles.push(Profile::of_part(record("ballot", view.ballot.id.to_string())?, &part));
            }
        }
        // This may compare thousands of names, so it must not block the runtime.
        let found = tokio::task::spawn_blocking(move || duplicates(profiles, &own));
        found.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }
}

fn duplicates(profiles: Vec<Profile>, own: &SourceRecord) -> Vec<ListedAlready> {
    let groups = Groups::new(profiles, &[]);
    let of_group = |record: &SourceRecord| groups.of(record).map(|group| group.profiles()).unwrap_or_default();
    let certain = of_group(own).iter().map(|profile| profile.record().clone());
    let candidates =
        comity_names::candidates(&groups, |group| group.records().any(|record| record == own), NAMED_MAX * 2);
    let likely = candidates.into_iter().map(|candidate| {
        // One of the two is a record of the proposal's subject.
        if groups.position(&candidate.a) == groups.position(own) { candidate.b } else { candidate.a }
    });
    let mut found: Vec<SourceRecord> = Vec::new();
    for record in certain.chain(likely).filter(|record| record != own) {
        if !found.contains(&record) {
            found.push(record);
        }
    }
    let named = |record: SourceRecord| {
        let name = of_group(&record).iter().find(|profile| *profile.record() == record).map_or("", Profile::name);
        ListedAlready { is_entry: record.entry().is_some(), name: name.to_owned(), id: record.id }
    };
    found.into_iter().take(NAMED_MAX).map(named).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn part(name: &str, born: &str) -> PublicPart {
        let text = format!(
            r#"{{"subject":{{"kind":"person","names":[{{"full":"{name}","kind":"primary"}}],"birth_dates":["{born}"]}},"statement_of_case":"A case."}}"#
        );
        serde_json::from_str(&text).unwrap()
    }

    #[test]
    fn entries_and_ballots_about_the_same_subject_are_named() {
        let own = record("proposal", "FR-P-1".to_owned()).unwrap();
        let profiles = vec![
            Profile::of_part(own.clone(), &part("Mira Orlante", "1962-01-14")),
            Profile::of_entry(&"CW-2026-0001".parse().unwrap(), &part("ORLANTE, Mira", "1962")),
            Profile::of_part(record("ballot", "f176d8b5fd".to_owned()).unwrap(), &part("Mirah ORLANTE", "1962-01-14")),
            Profile::of_entry(&"CW-2026-0002".parse().unwrap(), &part("DAHAN, Karim", "1962-01-14")),
        ];
        let mut found: Vec<String> = duplicates(profiles.clone(), &own).iter().map(ToString::to_string).collect();
        found.sort();
        assert_eq!(found, ["CW-2026-0001 (ORLANTE, Mira)", "ballot f176d8b5fd (Mirah ORLANTE)"]);
        let other = record("proposal", "FR-P-2".to_owned()).unwrap();
        let new = Profile::of_part(other.clone(), &part("Tarek SEFTON", "1971"));
        assert!(duplicates(profiles.into_iter().chain([new]).collect(), &other).is_empty());
    }
}
