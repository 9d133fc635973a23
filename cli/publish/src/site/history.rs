//! The history of an entry, or of the whole list.

use comity_core::list::{DecidedBy, EntryId, Publication, PublishedEvent};

use super::frame::Link;
use super::paths::entry_path;
use super::sorted::Site;
use super::words::Language;

pub(crate) struct Event {
    pub(crate) day: String,
    pub(crate) what: String,
    /// The entry that it is about, and the one that it was merged into. Only for pages other than their own.
    pub(crate) entries: Vec<Link>,
    /// Details in the page's language: the kinds of a measure, or a ground.
    pub(crate) more: String,
    pub(crate) by: String,
}

/// Describes publications in their order. `about` is the entry whose page it is.
pub(crate) fn events<'p>(
    site: &Site<'_>,
    publications: impl Iterator<Item = &'p (u64, Publication)>,
    language: Language,
    about: Option<&EntryId>,
) -> Vec<Event> {
    publications.map(|(_, publication)| event(site, publication, language, about)).collect()
}

fn event(site: &Site<'_>, publication: &Publication, language: Language, about: Option<&EntryId>) -> Event {
    let mut entries: Vec<&EntryId> = publication.event.entry().into_iter().collect();
    let (what, more) = match &publication.event {
        PublishedEvent::Listed { .. } => ("listed", String::new()),
        PublishedEvent::Amended { .. } => ("amended", String::new()),
        PublishedEvent::Delisted { ground, .. } => ("delisted", language.term("ground", ground.as_str()).into_owned()),
        PublishedEvent::Merged { into, .. } => {
            entries.push(into);
            ("merged", String::new())
        }
        PublishedEvent::MeasureAttached { entry, measure } => {
            let is_told = !site.is_annulled(entry);
            let kinds: Vec<_> = measure
                .imposes
                .iter()
                .filter(|_| is_told)
                .map(|kind| language.term("imposes", kind.as_str()))
                .collect();
            ("measure_attached", language.listed(&kinds))
        }
        PublishedEvent::MeasureEnded { ended, .. } => ("measure_ended", language.date(*ended)),
        PublishedEvent::TextsErased { .. } => ("texts_erased", String::new()),
        PublishedEvent::Reviewed { .. } => ("reviewed", String::new()),
        PublishedEvent::Admitted { member } => ("admitted", language.member(member.member)),
        PublishedEvent::Suspended { member } => ("suspended", language.member(*member)),
        PublishedEvent::Readmitted { member } => ("readmitted", language.member(*member)),
        PublishedEvent::Expelled { member } => ("expelled", language.member(*member)),
        PublishedEvent::KeysReplaced { member }
        | PublishedEvent::KeysRotated { member }
        | PublishedEvent::NodeReplaced { member } => ("keys", language.member(member.member)),
        PublishedEvent::ContactChanged { member, .. } => ("contact", language.member(*member)),
        PublishedEvent::KeysRevoked { member, .. } => ("keys", language.member(*member)),
        PublishedEvent::RuleChanged { .. } | PublishedEvent::VersionRaised { .. } => ("rules", String::new()),
    };
    let others = entries.into_iter().filter(|id| Some(*id) != about);
    Event {
        day: language.day(publication.list_time),
        what: language.term("event", what).into_owned(),
        entries: others
            .map(|id| Link::new(id.to_string(), entry_path(id)).noted(site.name_of(id).unwrap_or_default()))
            .collect(),
        more,
        by: match &publication.by {
            DecidedBy::Member(consent) => language.member(consent.member),
            DecidedBy::Ballot(_) => language.words().by_members.to_owned(),
        },
    }
}
