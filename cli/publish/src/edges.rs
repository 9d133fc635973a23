//! An entry's links as entities of FollowTheMoney, and as rows of `links.csv`.

use std::io::{self, Write};

use comity_core::list::entry_graph::{EndStatus, Relation};
use comity_core::official::ftm::{self, Entity};
use comity_core::records::document::DocumentVersion;
use comity_core::subjects::subject::Link;
use comity_core::text::csv::{escape_formula, row};

use crate::lines::with_spaces;
use crate::link_history::{Links, Target};
use crate::proven::{ListedEntryState, ProvenList};

const COLUMNS: [&str; 10] = [
    "source_id",
    "source_name",
    "relation",
    "target_id",
    "target_name",
    "target_status",
    "schema",
    "id",
    "from",
    "until",
];

pub(crate) struct Edge<'a> {
    pub(crate) entity: Entity,
    /// The other end, unless it is listed.
    pub(crate) stub: Option<Entity>,
    link: &'a Link,
    target: Target,
    target_id: String,
}

/// Without links to annulled entries, and to the entry itself.
pub(crate) fn of<'a>(proven: &ProvenList, links: &Links<'_>, standing: &'a ListedEntryState<'_>) -> Vec<Edge<'a>> {
    let (own, subject) = (standing.id.to_string(), &standing.part.subject);
    let edge = |(number, link): (usize, &'a Link)| {
        let target = links.target(link)?;
        let (id, kind, stub) = match &target {
            Target::Listed(id, _) if id == standing.id => return None,
            Target::Listed(id, kind) => (id.to_string(), Some(*kind), None),
            // INVARIANT: it gets no name, because tools that screen also match stubs.
            Target::Delisted(id, kind) => {
                (format!("{id}-delisted"), Some(*kind), Some((format!("{id} (delisted)"), None)))
            }
            Target::Unlisted { hash, name, kind, record } => {
                let prefix = &proven.genesis().document().entry_prefix;
                (format!("{prefix}-unlisted-{hash}"), *kind, Some((name.clone(), record.as_ref())))
            }
        };
        let stub = stub.map(|(name, record)| ftm::stub(id.clone(), kind, &name, record));
        let (edition, relation) = (proven.edition().number(), link.relation.as_str());
        let entity = ftm::edge(edition, format!("{own}-link-{number}"), (&own, subject.kind), relation, (&id, kind));
        Some(Edge { entity: ftm::with_period(entity, link.period()), stub, link, target, target_id: id })
    };
    (1..).zip(&subject.links).filter_map(edge).collect()
}

pub(crate) fn write_csv(proven: &ProvenList, out: &mut dyn Write) -> io::Result<()> {
    let has_dates = proven.list().list.rules_version() >= DocumentVersion::FOURTH.needs_rules();
    let width = COLUMNS.len() - if has_dates { 0 } else { 2 };
    // Without a byte order mark, Excel does not read UTF-8.
    writeln!(out, "\u{FEFF}{}", row(COLUMNS.into_iter().take(width), ','))?;
    let links = proven.link_history().at(proven.list().size);
    for standing in proven.listed() {
        for Edge { entity, stub, link, target, target_id } in of(proven, &links, &standing) {
            let of_stub = stub.as_ref().map(|stub| stub.caption.as_str());
            let (name, status) = match &target {
                Target::Listed(id, _) => (proven.name_of(id), EndStatus::Listed),
                Target::Delisted(..) => (of_stub, EndStatus::Delisted),
                Target::Unlisted { .. } => (of_stub, EndStatus::NameOnly),
            };
            let (own, relation) = (standing.id.to_string(), Relation::of(link.relation.as_str()).code);
            let [from, until] = [link.from, link.until].map(|it| it.map(|date| date.to_string()).unwrap_or_default());
            let cells = [
                own.as_str(),
                standing.part.subject.primary_name(),
                &relation,
                &target_id,
                name.unwrap_or_default(),
                status.as_str(),
                &entity.schema,
                &entity.id,
                &from,
                &until,
            ];
            writeln!(
                out,
                "{}",
                with_spaces(
                    &row(cells.map(escape_formula).iter().take(width).map(String::as_str), ','),
                    proven.edition()
                )
            )?;
        }
    }
    Ok(())
}
