//! Filters for accesses, as they are typed.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use clap::{Args, ValueEnum};
use comity_client::Node;
use comity_client::accesses::AccessFilter;
use comity_core::audit::access::Outcome;
use comity_core::audit::access::certificate::{KEY_PREFIX, SERIAL_PREFIX};
use comity_core::official::gaps::GapId;
use comity_core::subjects::subject::Slug;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Role, SpiffeId};
use comity_identity::revocation::Serial;
use comity_import::text;
use comity_offline::failure::Failure;

use super::calls;
use crate::input::short_ids::ShortIds;
use crate::input::time_argument::{Last, TimeArgument};
use crate::input::typed;

/// Which accesses are shown. All of the filters must match.
#[derive(Debug, Clone, Default, Args)]
pub(super) struct Filter {
    /// By this person or node: operator/desk-7 of this member, or a SPIFFE id
    #[arg(long, visible_alias = "who", value_name = "ID")]
    pub(super) person: Option<Person>,
    /// By people or nodes of this role: node, operator, approver, policy, auditor or admin
    #[arg(long, value_name = "ROLE")]
    pub(super) role: Option<Role>,
    /// By people and nodes of this member or recipient
    #[arg(long, visible_alias = "member", value_name = "PARTY")]
    pub(super) partner: Option<MemberId>,
    /// That touched this record, entry, ballot or approval
    #[arg(long, visible_alias = "resource", value_name = "ID")]
    pub(super) record: Option<ResourceId>,
    /// Of this kind, as RecordService/GetRecord or handshake; with * at the end, all that begin with this text
    #[arg(long, value_name = "ACTION")]
    pub(super) action: Option<String>,
    /// With this outcome
    #[arg(long, value_enum)]
    pub(super) outcome: Option<OutcomeFilter>,
    #[command(flatten)]
    pub(super) time: Period,
}

/// A period, including both ends, and the source to search.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct Period {
    /// From this instant, the beginning of this day, month or quarter, or so long ago (7d, 12h)
    #[arg(long, value_name = "WHEN")]
    pub(crate) since: Option<TimeArgument>,
    /// Up to this instant, the end of this day, month or quarter, or so long ago
    #[arg(long, value_name = "WHEN")]
    pub(crate) until: Option<Last>,
    /// Search this bundle or archive file, or all in this folder, instead of the node's log; may be given several times
    #[arg(long = "in", value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
}

impl Period {
    /// Sets a default for `since`, unless files are searched.
    pub(super) fn default_since(&mut self, ago: &str) {
        if self.files.is_empty() && self.since.is_none() {
            self.since = ago.parse().ok();
        }
    }
}

/// A person or node, as typed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Person {
    /// A person who is named by their full SPIFFE id.
    Id(SpiffeId),
    /// A person of the own member, or of the party that tables show before the name.
    Named(Option<MemberId>, Role, String),
}

/// The text does not name a person.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a person as operator/desk-7, or a SPIFFE id as spiffe://fr.comity.example/operator/desk-7")]
pub(crate) struct InvalidPerson;

impl FromStr for Person {
    type Err = InvalidPerson;

    fn from_str(text: &str) -> Result<Self, InvalidPerson> {
        // No name of a person or node has capitals or spaces.
        let text = text::code(text).to_lowercase();
        if text.starts_with("spiffe:") {
            return text.parse().map(Self::Id).map_err(|_| InvalidPerson);
        }
        let (party, text) = match text.split_once(' ') {
            Some((party, rest)) => (Some(typed::word(party).map_err(|_| InvalidPerson)?), rest),
            None => (None, text.as_str()),
        };
        let (role, name) = text.split_once('/').ok_or(InvalidPerson)?;
        // Any domain works for validating the name.
        let whole: SpiffeId = format!("spiffe://x/{role}/{name}").parse().map_err(|_| InvalidPerson)?;
        Ok(Self::Named(party, whole.role(), name.to_owned()))
    }
}

impl Person {
    /// The whole id, at this node.
    pub(super) fn at(&self, node: &Node) -> Result<SpiffeId, Failure> {
        match self {
            Self::Id(id) => Ok(id.clone()),
            Self::Named(party, role, name) => {
                let row = match party.filter(|party| *party != node.member()) {
                    None => Some(node.row()),
                    Some(other) => node.genesis().member(other),
                };
                let domain = row.map(|row| row.trust_domain.clone()).ok_or_else(|| {
                    Failure::usage(InvalidPerson)
                        .next("comity member show PARTY, which has the trust domain of its people")
                })?;
                SpiffeId::new(domain, *role, name).map_err(|_| Failure::usage(InvalidPerson))
            }
        }
    }
}

/// A resource's id in the letter case that the log uses. In another case a search would wrongly report that nobody
/// accessed it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ResourceId {
    /// The id of a record, an entry, a ballot, an approval, a gap, a policy, a key or a certificate.
    Id(String),
    /// Any other text. It can be the name of an imported list or of a part of the node, such as `scope`.
    Word(String),
}

/// The text is only a part of an id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the log is searched for whole ids: expected a record id such as FR-P-8K3M9QXT2V4N6R7W, or all 64 digits of a \
     ballot's or a key's"
)]
pub(crate) struct PartOfId;

impl FromStr for ResourceId {
    type Err = PartOfId;

    fn from_str(text: &str) -> Result<Self, PartOfId> {
        let typed = text::clean(text, false);
        if let Some(key) = typed.to_lowercase().strip_prefix(KEY_PREFIX) {
            return key.parse::<Hex32>().map(|key| Self::Id(format!("{KEY_PREFIX}{key}"))).map_err(|_| PartOfId);
        }
        if let Some(serial) = typed.to_lowercase().strip_prefix(SERIAL_PREFIX) {
            return serial.parse::<Serial>().map(|it| Self::Id(format!("{SERIAL_PREFIX}{it}"))).map_err(|_| PartOfId);
        }
        let record = typed::record(&typed).map(|id| id.to_string()).ok();
        let entry = || typed::entry(&typed).map(|id| id.to_string()).ok();
        let found = record.or_else(entry).or_else(|| typed::approval_id(&typed)).or_else(|| {
            let is_hash = typed.len() >= 32 && typed.bytes().all(|byte| byte.is_ascii_hexdigit());
            is_hash.then(|| typed.to_lowercase())
        });
        // INVARIANT: a partial id is an error. An empty result would wrongly suggest that nobody accessed the record.
        if found.is_none() && is_part_of_id(&typed) {
            return Err(PartOfId);
        }
        let gap = || typed::word::<GapId>(&typed).ok().map(|id| id.to_string());
        let official = || typed::source_record(&typed).ok().map(|record| record.to_string());
        let lower = typed.to_lowercase();
        let policy = || lower.strip_prefix("policy/").map(|party| format!("policy/{}", party.to_uppercase()));
        Ok(match found.or_else(gap).or_else(official).or_else(policy) {
            Some(id) => Self::Id(id),
            None if lower.parse::<Slug>().is_ok() && typed.parse::<MemberId>().is_err() => Self::Word(lower),
            None => Self::Word(typed),
        })
    }
}

/// Whether a text begins as a record's id does, `FR-P-8K3M` or `8K3M`, or as a ballot's, `3f9a01`.
fn is_part_of_id(text: &str) -> bool {
    let is_record = ShortIds::default().record(text).is_some();
    let digits = text.bytes().filter(u8::is_ascii_digit).count();
    is_record || (digits > 0 && text.len() >= 4 && text.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

impl fmt::Display for ResourceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Id(text) | Self::Word(text)) = self;
        f.pad(text)
    }
}

/// How an access ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum OutcomeFilter {
    /// What was asked was given or done
    Allowed,
    /// It was refused
    Denied,
    /// It was allowed and failed
    Failed,
    /// It was done but not answered, because the log could not be written
    Withheld,
}

impl OutcomeFilter {
    fn outcome(self) -> Outcome {
        match self {
            Self::Allowed => Outcome::Allowed,
            Self::Denied => Outcome::Denied,
            Self::Failed => Outcome::Failed,
            Self::Withheld => Outcome::Withheld,
        }
    }
}

impl Filter {
    /// What to say if nothing was found. It names a filter that is probably a mistake.
    pub(super) fn why_empty(&self, is_unknown: bool) -> String {
        let times = self.time.since.zip(self.time.until);
        if let Some(ResourceId::Word(word)) = &self.record {
            format!(
                "`{word}` is not an id, so this does not show that nobody looked. The log has no names or titles: search for an id such as FR-P-8K3M9QXT2V4N6R7W, CW-2026-0001 or un-sc:QDi.399"
            )
        } else if is_unknown {
            "the log does not know this person or id, so this does not show that nobody looked".to_owned()
        } else if times.is_some_and(|(since, until)| since.0 > until.0) {
            "--since is after --until, so no time was searched".to_owned()
        } else if self.action.is_some() {
            "nothing in the log matches; an action's whole name is as ListService/ExportList, and ListService/ finds all of them".to_owned()
        } else {
            "nothing in the log matches".to_owned()
        }
    }

    /// The filter for the node, in which the person has their whole id at this node.
    pub(super) fn at(&self, node: &Node) -> Result<AccessFilter, Failure> {
        Ok(AccessFilter {
            who: self.person.as_ref().map(|person| person.at(node)).transpose()?,
            role: self.role,
            member: self.partner,
            action: self.action.as_deref().map(calls::action),
            outcome: self.outcome.map(OutcomeFilter::outcome),
            resource: self.record.as_ref().map(ToString::to_string),
            since: self.time.since.map(|since| since.0),
            until: self.time.until.map(|until| until.0),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resource_ids_are_normalized_for_the_search() {
        for (typed, expected) in [
            (" fr-p-8k3m9qxt2v4n6r7w", "FR-P-8K3M9QXT2V4N6R7W"),
            ("cw-2026-0001", "CW-2026-0001"),
            ("cw-2026-1", "CW-2026-0001"),
            ("a-q550qjyj", "A-Q550QJYJ"),
            ("ABCDEF00ABCDEF00ABCDEF00ABCDEF00", "abcdef00abcdef00abcdef00abcdef00"),
            ("Policy/de", "policy/DE"),
            ("UN-SC: qdi.399", "un-sc:QDi.399"),
            ("UN-SC", "un-sc"),
            ("g-8k3m9qxt", "G-8K3M9QXT"),
            ("scope", "scope"),
        ] {
            assert_eq!(typed.parse::<ResourceId>().unwrap().to_string(), expected);
        }
        for part in ["fr-p-8k3m", "8k3m", "3f9a01", "q550qjyj"] {
            assert_eq!(part.parse::<ResourceId>(), Err(PartOfId), "{part}");
        }
    }

    #[test]
    fn a_search_for_a_name_does_not_say_that_nothing_matches() {
        let message = |typed: &str| Filter { record: typed.parse().ok(), ..Filter::default() }.why_empty(false);
        assert!(message("Mira Orlante").starts_with("`Mira Orlante` is not an id"));
        assert_eq!(message("cw-2026-1"), "nothing in the log matches");
    }

    #[test]
    fn people_are_named_by_role_and_name_or_whole() {
        let named = |party: Option<&str>| {
            Ok(Person::Named(party.map(|party| party.parse().unwrap()), Role::Operator, "desk-7".into()))
        };
        for typed in ["operator/desk-7", " Operator/DESK-7", "operator/desk\u{2011}7"] {
            assert_eq!(typed.parse(), named(None), "{typed}");
        }
        // As tables show it.
        assert_eq!("DE operator/desk-7".parse(), named(Some("DE")));
        let whole = "spiffe://fr.comity.example/auditor/audit-1";
        assert_eq!(whole.parse(), Ok(Person::Id(whole.parse().unwrap())));
        for text in ["", "desk-7", "king/desk-7", "operator/", "operator/De sk", "spiffe://x", "operator/a/b"] {
            assert_eq!(text.parse::<Person>(), Err(InvalidPerson), "{text}");
        }
    }
}
