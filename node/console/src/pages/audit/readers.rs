//! The short answer to who saw a record: one row for each person, partner or authority, with the most that they saw.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_client::accesses::{Occurrences, Part, Touch};
use comity_core::sharing::recall::Answer;
use comity_core::{Role, SpiffeId};

/// The calls that show the content of a record to a person.
pub(super) const OPENINGS: [&str; 8] = [
    "RecordService/GetRecord",
    "ApprovalService/GetApproval",
    "SetService/ListApprovalItems",
    "RecordService/ListDrafts",
    "RecordService/ExportDrafts",
    "RecordService/WatchRecords",
    "DossierService/ExportDossier",
    "PersonalDataService/ExportRecord",
];
/// The calls with which a person writes it.
const WRITINGS: [&str; 3] = ["RecordService/CreateRecord", "RecordService/UpdateRecord", "RecordService/SaveDrafts"];

/// The highest [`extent`].
const ALL: u8 = 7;

/// All rows of one person, partner or authority.
#[derive(Debug, Clone)]
pub(super) struct Reader {
    /// What its link to the details names it by.
    pub(super) key: String,
    /// Set if this is the authority of a dossier, and not the person who wrote that.
    pub(super) authority: Option<String>,
    /// The rows in which they saw most, of their first access, and of their last one.
    pub(super) rows: [(Touch, Occurrences); 3],
    pub(super) times: u64,
    /// Whether the last thing that a partner was sent is the withdrawal.
    pub(super) has_lost_it: bool,
    /// Whether a partner's last answer to the recall is that it still has a copy.
    pub(super) keeps_copy: bool,
    pub(super) was_refused: bool,
    /// Whether they also began a call of which the log has no end.
    pub(super) has_unfinished_call: bool,
}

impl Reader {
    /// `rows` are in the order of their first access, and so are the readers.
    pub(super) fn all(rows: &[(Touch, Occurrences)]) -> Vec<Self> {
        let mut by_key = BTreeMap::<String, Vec<_>>::new();
        for row in rows {
            keys_of(&row.0).into_iter().for_each(|key| by_key.entry(key).or_default().push(row));
        }
        let mut all = Vec::from_iter(by_key.into_iter().filter_map(|(key, rows)| Self::of(&rows, key)));
        all.sort_by_key(|reader| (reader.seen().first_leaf, reader.authority.is_some()));
        all
    }

    fn of(rows: &[&(Touch, Occurrences)], key: String) -> Option<Self> {
        let most = *rows.iter().max_by_key(|(touch, seen)| (extent(touch), Reverse(seen.first_leaf)))?;
        let last = *rows.iter().max_by_key(|(_, seen)| seen.last_leaf)?;
        let sent = rows.iter().filter(|(touch, _)| matches!(touch.part, Part::Sent | Part::Withdrawn));
        let last_sent = sent.filter(|(touch, _)| touch.view != "public_part").max_by_key(|(_, seen)| seen.last_leaf);
        let answers = rows.iter().filter_map(|(touch, seen)| Some((seen.last_leaf, touch.recall_answer()?)));
        Some(Self {
            keeps_copy: answers.max_by_key(|(leaf, _)| *leaf).is_some_and(|(_, answer)| answer != Answer::Destroyed),
            authority: most.0.authority().filter(|it| key == authority_key(it)).map(str::to_owned),
            rows: [most, rows.first()?, last].map(Clone::clone),
            times: rows.iter().fold(0, |sum, (_, seen)| seen.times.saturating_add(sum)),
            has_lost_it: last_sent.is_some_and(|(touch, _)| touch.part == Part::Withdrawn),
            has_unfinished_call: most.0.part != Part::Unfinished
                && rows.iter().any(|(touch, _)| touch.part == Part::Unfinished),
            was_refused: most.0.part != Part::Refused && rows.iter().any(|(touch, _)| touch.is_refused_request()),
            key,
        })
    }

    /// Whether they saw a whole record for which the log has no view.
    pub(super) fn has_read_all(&self) -> bool {
        let [(most, _), ..] = &self.rows;
        most.view != "read_sources" && extent(most).0 == ALL
    }

    /// How often they had access in any way, and when first and last.
    pub(super) fn seen(&self) -> Occurrences {
        let [_, (_, first), (_, last)] = &self.rows;
        Occurrences { times: self.times, last: last.last, last_leaf: last.last_leaf, ..*first }
    }
}

/// The readers that a row belongs to: a person in any role, a partner or an address, and the authority of a dossier.
pub(super) fn keys_of(touch: &Touch) -> Vec<String> {
    let own = match (touch.who.parse::<SpiffeId>(), touch.party) {
        (Ok(id), _) if id.role() != Role::Node => format!("person/{}", id.name()),
        (_, Some(party)) => format!("party/{party}"),
        (_, None) => format!("address/{}", touch.who),
    };
    let authority = touch.authority().filter(|_| touch.part != Part::Refused).map(authority_key);
    [own].into_iter().chain(authority).collect()
}

fn authority_key(authority: &str) -> String {
    format!("authority/{authority}")
}

/// How much of a record a row shows. Only for the leaves of 0.6.0 and earlier does the call say that: they have no view
/// for an own record, and `approval` for its document in an approval.
fn extent(touch: &Touch) -> (u8, bool) {
    let action = touch.action.as_str();
    let is_opened = OPENINGS.contains(&action) || WRITINGS.contains(&action);
    let level = match touch.view.as_str() {
        _ if touch.part == Part::Refused => 0,
        "read_sources" => ALL,
        "" | "approval" if is_opened => ALL,
        "read" => 6,
        "public_part" => 5,
        "" if action.starts_with("RecordService/") => 4,
        "title" | "name" => 3,
        "discover" => 2,
        _ => 1,
    };
    (level, is_opened)
}

#[cfg(test)]
mod tests {
    use comity_client::accesses::Access;
    use comity_core::Timestamp;
    use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome, PAGE_SENT};
    use comity_core::sharing::dossier::AUTHORITY_PREFIX;

    use super::*;

    #[test]
    fn each_reader_has_one_row_with_the_most_that_they_saw() {
        let log = [
            ("operator/a", "RecordService/ListTitles", "title"),
            ("DE", PAGE_SENT, "read_sources"),
            ("approver/a", "ApprovalService/GetApproval", "approval"),
            ("DE", PAGE_SENT, "retract"),
            ("operator/b", "DossierService/ExportDossier", "read"),
            ("operator/b", "RecordService/GetRecord", "denied"),
            ("operator/c", "RecordService/GetRecord", "denied"),
        ];
        let rows = (0..).zip(log).map(|(leaf, (who, action, view))| {
            let at = Timestamp::from_micros(0).unwrap();
            let because = Vec::from_iter(action.starts_with("Dossier").then(|| format!("{AUTHORITY_PREFIX}Court")));
            let record = AccessRecord {
                who: format!("spiffe://fr.example/{who}").parse().ok(),
                member: who.parse().ok(),
                outcome: if view == "denied" { Outcome::Denied } else { Outcome::Allowed },
                touched: vec![AccessedResource { because, ..AccessedResource::resource("R").by(view) }],
                ..AccessRecord::new(at, "x", action)
            };
            let seen = Occurrences { times: 1, first: at, last: at, first_leaf: leaf, last_leaf: leaf };
            (Access { leaf, record }.touches().remove(0), seen)
        });
        let readers = Reader::all(&Vec::from_iter(rows));
        let found = readers.iter().map(|it| (&*it.key, &*it.rows[0].0.view, it.times, it.has_lost_it, it.was_refused));
        let expected = [
            ("person/a", "approval", 2, false, false),
            ("party/DE", "read_sources", 2, true, false),
            ("person/b", "read", 2, false, true),
            ("authority/Court", "read", 1, false, false),
            ("person/c", "denied", 1, false, false),
        ];
        assert_eq!(Vec::from_iter(found), expected);
        assert_eq!(Vec::from_iter(readers.iter().filter_map(|it| it.authority.as_deref())), ["Court"]);
    }
}
