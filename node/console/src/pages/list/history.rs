//! The history of an entry, the newest change last, with the changes of its text.

use comity_client::answer::Publication;
use comity_client::collect;
use comity_core::list::{Authority, PublishedEvent};
use comity_core::proposal::PublicPart;
use comity_proto::v1;

use crate::case::Case;
use crate::language::Language;
use crate::parts::{Cell, Change, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

/// How many publications about one entry are shown.
const LEAVES_MAX: usize = 1_000;

texts! { struct Words {
    title: "History", "Historique";
    when: "When", "Date";
    what: "What", "Événement";
    by: "By", "Par";
    members: "the states, on a proposal of {}", "les États, sur proposition de {}";
    ended: "as of {}", "avec effet au {}";
    changed: "What changed on {}", "Ce qui a changé le {}";
} }

/// The history as a table, and the changes of the text.
pub(super) async fn read(visit: &Visit, entry: &str) -> Result<(Table, Vec<Change>), Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (leaves, _) = collect(LEAVES_MAX, |page_size, page_token| {
        let (mut client, entry) = (visit.node().list(), entry.to_owned());
        async move {
            let request = v1::ListPublicationsRequest { page_size, page_token, entry };
            let page = client.list_publications(request).await?.into_inner();
            Ok((page.publications, page.next_page_token))
        }
    })
    .await?;
    let (mut rows, mut changes, mut before) = (Vec::new(), Vec::new(), None::<PublicPart>);
    for leaf in leaves {
        let leaf = Publication::read(leaf).map_err(|error| Problem::NotProvedToClient(error.to_string()))?;
        let publication = &leaf.publication;
        let at = language.time(Some(publication.list_time.to_jiff()));
        if leaf.sets_text() {
            let text = leaf.public_part();
            if let (Some(old), Some(new)) = (&before, &text) {
                changes.push(Case::change(language, fill(words.changed, &[&at]), old, new));
            }
            before = text.or(before);
        }
        let note = leaf.statement().unwrap_or_default();
        rows.push(vec![Cell::from(at), event(language, &publication.event).note(note), by(language, &publication.by)]);
    }
    Ok((Table::new(language, words.title, &[words.when, words.what, words.by], rows), changes))
}

fn event(language: Language, event: &PublishedEvent) -> Cell {
    let said = |code: &str, more: String| {
        let what = language.term("event", code);
        Cell::from(if more.is_empty() { what } else { format!("{what}: {more}") })
    };
    match event {
        PublishedEvent::Listed { .. } => said("listed", String::new()),
        PublishedEvent::Amended { .. } => said("amended", String::new()),
        PublishedEvent::Delisted { ground, .. } => said("delisted", language.term("ground", ground.as_str())),
        PublishedEvent::Merged { into, .. } => said("merged", into.to_string()),
        PublishedEvent::MeasureAttached { measure, .. } => {
            let imposes = measure.imposes.iter().map(|code| language.term("imposes", code.as_str()));
            said("measure_attached", format!("{} ({})", imposes.collect::<Vec<_>>().join(", "), measure.legal_act))
        }
        PublishedEvent::MeasureEnded { ended, .. } => {
            said("measure_ended", fill(Words::of(language).ended, &[&language.date(*ended)]))
        }
        PublishedEvent::Reviewed { .. } => said("reviewed", String::new()),
        // There are no other publications about an entry.
        _ => said("rules", String::new()),
    }
}

fn by(language: Language, by: &Authority) -> Cell {
    match by {
        Authority::Member(consent) => Cell::from(language.member(consent.member.as_str())),
        Authority::Ballot(decided) => {
            Cell::from(fill(Words::of(language).members, &[language.member(decided.proposer.as_str())]))
        }
    }
}
