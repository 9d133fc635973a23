//! Resolves prefixes of record ids, such as `fr-p-8k3m`. This happens after a first parse of the command line, which
//! says which node to ask.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use comity_client::answer::{Record, RecordFilter};
use comity_core::{MemberId, RecordId, RecordKind};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::Output;
use comity_offline::session::Session as OfflineSession;

use crate::connection::refusal::CallContext;
use crate::connection::session::{GlobalOptions, Session};

/// The fewest digits of an id's last part that are looked up.
const DIGITS_MIN: usize = 4;
/// How many digits the last part has.
const DIGITS: usize = 16;
/// The most records fetched. A node that supports the prefix filter returns only the matches.
const FETCHED_MAX: usize = 10_000;
/// The most records that an error names if several match.
const NAMED_MAX: usize = 5;

/// The resolved short ids, and those that still need a lookup.
#[derive(Debug, Clone, Default)]
pub(crate) struct ShortIds {
    known: Arc<BTreeMap<String, RecordId>>,
    unknown: Arc<Mutex<BTreeSet<String>>>,
}

impl ShortIds {
    /// The record for a short id. An unknown id is noted for `find`, and gives an all-zero id so that parsing can go on.
    pub(crate) fn record(&self, typed: &str) -> Option<RecordId> {
        let short = short_form(typed)?;
        if let Some(id) = self.known.get(&short) {
            return Some(*id);
        }
        self.unknown.lock().unwrap_or_else(PoisonError::into_inner).insert(short);
        let anybody = "EU".parse().ok()?;
        Some(RecordId::new(anybody, RecordKind::Proposal, [0; 10]))
    }

    /// Looks the unresolved ids up on the node. `None` if there are none.
    pub(crate) async fn find(&self, options: &GlobalOptions, output: &mut Output) -> Result<Option<Self>, Failure> {
        let unknown = self.unknown.lock().unwrap_or_else(PoisonError::into_inner).clone();
        if unknown.is_empty() {
            return Ok(None);
        }
        let session = Session::new(OfflineSession::new(options.clone(), true, output)?);
        let mut known = BTreeMap::new();
        for short in unknown {
            let id = find(&session, &short).await?;
            known.insert(short, id);
        }
        Ok(Some(Self { known: Arc::new(known), unknown: Arc::default() }))
    }
}

/// The text in capitals, if it is a prefix of a record's id or of the id's last part.
pub(crate) fn short_form(typed: &str) -> Option<String> {
    let typed = comity_import::text::code(typed).to_uppercase();
    let (before, digits) = typed.rsplit_once('-').map_or((None, typed.as_str()), |(before, it)| (Some(before), it));
    let has_valid_digits = (DIGITS_MIN..=DIGITS).contains(&digits.len())
        && digits.bytes().all(|b| b.is_ascii_alphanumeric() && !matches!(b, b'I' | b'L' | b'O' | b'U'));
    let fits = match before {
        // It is a valid prefix if padding it with zeros gives a valid id.
        Some(_) => format!("{typed:0<width$}", width = typed.len() + DIGITS - digits.len()).parse::<RecordId>().is_ok(),
        // Without a digit, it could be an ordinary word.
        None => digits.bytes().any(|b| b.is_ascii_digit()) && digits.parse::<MemberId>().is_err(),
    };
    (has_valid_digits && fits).then_some(typed)
}

pub(crate) fn is_short_for(short: &str, id: &str) -> bool {
    id.starts_with(short) || id.rsplit_once('-').is_some_and(|(_, digits)| digits.starts_with(short))
}

async fn find(session: &Session<'_>, short: &str) -> Result<RecordId, Failure> {
    let node = session.node().await?;
    let asked = CallContext::about(format!("a record whose id begins with {short}"), "comity proposal list");
    let filter = RecordFilter { id_prefix: short.to_owned(), ..RecordFilter::default() };
    let (records, _) = Record::list(&node, &filter, FETCHED_MAX).await.map_err(|s| asked.refused(s)).map_err(
        |failure| match failure.exit() {
            Exit::RoleMayNot => {
                let message =
                    format!("{short}: only desk officers and approvers can shorten ids: expected a whole record id");
                Failure::new(Exit::Usage, message).next("comity context list")
            }
            _ => failure,
        },
    )?;
    let fitting: Vec<RecordId> =
        records.iter().map(|record| record.id).filter(|id| is_short_for(short, &id.to_string())).collect();
    match fitting.as_slice() {
        [] => Err(Failure::new(
            Exit::NotFound,
            format!("{short}: there is no record whose id begins with this, or you may not see it"),
        )
        .next("comity proposal list")),
        [id] => Ok(*id),
        several => {
            let named = several.iter().take(NAMED_MAX).map(ToString::to_string).collect::<Vec<_>>().join(", ");
            let more = if several.len() > NAMED_MAX { ", and others" } else { "" };
            Err(Failure::usage(format!("{short} is the beginning of {named}{more}: type more of the id")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_beginnings_of_ids_are_looked_up() {
        for (typed, expected) in [
            (" fr-p-8k3m", Some("FR-P-8K3M")),
            ("8k3m9q", Some("8K3M9Q")),
            ("FR-P-8K3", None),
            ("FR-X-8K3M", None),
            ("case", None),
            ("case.yaml", None),
            ("FR-P-8K3M9QXT2V4N6R7W0", None),
            ("8k3l9q", None),
            ("", None),
        ] {
            assert_eq!(short_form(typed).as_deref(), expected, "{typed}");
        }
        assert!(is_short_for("FR-P-8K3M", "FR-P-8K3M9QXT2V4N6R7W") && is_short_for("8K3M", "FR-P-8K3M9QXT2V4N6R7W"));
        assert!(!is_short_for("8K3M", "FR-P-9QXT8K3M2V4N6R7W"));
    }

    #[test]
    fn a_resolved_id_is_not_looked_up_again() {
        let ids = ShortIds::default();
        assert!(ids.record("8k3m").is_some() && ids.record("nonsense").is_none());
        assert_eq!(ids.unknown.lock().unwrap().iter().collect::<Vec<_>>(), ["8K3M"]);
        let id: RecordId = "FR-P-8K3M9QXT2V4N6R7W".parse().unwrap();
        let found = ShortIds { known: Arc::new([("8K3M".to_owned(), id)].into()), ..Default::default() };
        assert_eq!(found.record(" 8K3M"), Some(id));
        assert!(found.unknown.lock().unwrap().is_empty());
    }
}
