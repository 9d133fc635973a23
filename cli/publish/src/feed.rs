//! `feed.atom`: the latest changes, for feed readers (RFC 4287).

use std::io::{self, Write};

use comity_core::list::{DecidedBy, EntryId, Publication, PublishedEvent};

use crate::proven::ProvenList;
use crate::xml::Elements;

/// The feed has at most this many changes, the newest ones.
const MAX_CHANGES: usize = 100;

pub(crate) fn write(proven: &ProvenList, out: &mut dyn Write) -> io::Result<()> {
    let feed = format!("urn:comity:{}", proven.genesis().federation());
    let mut xml = Elements::begin(out, proven.edition(), "feed", &[("xmlns", "http://www.w3.org/2005/Atom")])?;
    xml.text("id", &[], &feed)?;
    xml.text("title", &[], &format!("{}: changes of the list", proven.name()))?;
    xml.text("updated", &[], &proven.list().list.list_time().to_string())?;
    xml.open("author", &[])?;
    xml.text("name", &[], proven.name())?;
    xml.close("author")?;
    let told = |(leaf, publication): (u64, Publication)| Some((leaf, title(proven, leaf, &publication)?, publication));
    for (leaf, title, publication) in proven.publications(0).rev().filter_map(told).take(MAX_CHANGES) {
        xml.open("entry", &[])?;
        xml.text("id", &[], &format!("{feed}:{leaf}"))?;
        xml.text("title", &[], &title)?;
        xml.text("updated", &[], &publication.list_time.to_string())?;
        xml.text("content", &[("type", "text")], &title)?;
        xml.close("entry")?;
    }
    xml.close("feed")
}

/// Describes a publication in one sentence. `None` if it does not change the list.
fn title(proven: &ProvenList, leaf: u64, publication: &Publication) -> Option<String> {
    let named = |id: &EntryId| match proven.name_of(id) {
        Some(name) => format!("{id} ({name})"),
        None => id.to_string(),
    };
    let member = match &publication.by {
        DecidedBy::Member(consent) => consent.member.as_str(),
        DecidedBy::Ballot(_) => "the members",
    };
    Some(match &publication.event {
        PublishedEvent::Listed { entry } => format!("{} was listed", named(entry)),
        PublishedEvent::Amended { entry } => format!("{} was amended", named(entry)),
        PublishedEvent::Delisted { entry, ground } => {
            let mut events = proven.list().list.get(entry)?.history.iter().map(|(_, it)| &it.event);
            let first = events.find(|event| matches!(event, PublishedEvent::Delisted { .. }));
            let what = if first == Some(&publication.event) { "left the list" } else { "was annulled" };
            format!("{} {what}: {}", named(entry), ground.as_str().replace('_', " "))
        }
        PublishedEvent::Merged { entry, into } => format!("{} is one subject with {}", named(entry), named(into)),
        PublishedEvent::MeasureAttached { entry, measure } => {
            let standing = proven.edition().unless_in_force(measure, publication.list_time);
            format!("{}: {member} attached its measure {}{standing}", named(entry), measure.id)
        }
        PublishedEvent::MeasureEnded { entry, measure, ended } => {
            let ends = proven.edition().announced("as of", *ended, publication.list_time);
            match proven.replacement(leaf, publication) {
                Some(new) => format!("{}: {member} replaced its measure {measure} by {}{ends}", named(entry), new.id),
                None => format!("{}: {member} ended its measure {measure}{ends}", named(entry)),
            }
        }
        _ => return None,
    })
}
