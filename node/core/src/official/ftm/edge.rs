//! Writes a link as an edge of the most specific schema that fits both its ends.

use crate::list::entry_graph::Relation;
use crate::official::ftm::entity::{Entity, schema_of};
use crate::official::ftm::link;
use crate::official::ftm::write::link_target_entity;
use crate::subjects::subject::{SourceRecord, SubjectKind};

/// The subjects that a property can refer to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Range {
    LegalEntity,
    Organization,
    Person,
    Asset,
}

/// The first edition of the published format with the row, a schema, the ranges of its source and its target, and
/// what the source can be to the target. The first that fits is taken.
const SCHEMAS: [(u32, &str, [Range; 2], &[&str]); 7] = [
    (7, "Ownership", [Range::LegalEntity, Range::Asset], &["owns"]),
    (7, "Control", [Range::LegalEntity; 2], &["owns", "controls", "owns_or_controls", "commands", "subsidiary"]),
    (7, "Directorship", [Range::LegalEntity, Range::Organization], &["director_of"]),
    (7, "Employment", [Range::Person, Range::Organization], &["employed_by"]),
    (7, "Membership", [Range::LegalEntity, Range::Organization], &["member_of", "part_of"]),
    (7, "Representation", [Range::LegalEntity; 2], &["acts_for", "front_for", "procures_for"]),
    (8, "Succession", [Range::LegalEntity; 2], &["predecessor_of"]),
];

impl Range {
    /// A subject of unknown kind is a `LegalEntity`.
    fn has(self, kind: Option<SubjectKind>) -> bool {
        match kind {
            None => self == Self::LegalEntity,
            Some(SubjectKind::Person) => matches!(self, Self::LegalEntity | Self::Person),
            Some(SubjectKind::Organization | SubjectKind::PublicBody) => {
                matches!(self, Self::LegalEntity | Self::Organization)
            }
            Some(SubjectKind::Vessel | SubjectKind::Aircraft) => self == Self::Asset,
        }
    }
}

/// A schema that fits a relation and the subject that states it.
struct Candidate {
    schema: &'static str,
    role: &'static str,
    /// Whether that subject is the target.
    is_reversed: bool,
    other: Range,
}

fn candidates(edition: u32, own: SubjectKind, relation: &str) -> impl Iterator<Item = Candidate> {
    let forward = Relation::of(relation);
    let backward = forward.inverse();
    let schemas = SCHEMAS.into_iter().filter(move |(since, ..)| *since <= edition);
    schemas.filter_map(move |(_, schema, [source, target], roles)| {
        let role = *roles.iter().find(|role| forward.code == **role || backward.code == **role)?;
        let is_reversed = forward.code != role;
        let (this, other) = if is_reversed { (target, source) } else { (source, target) };
        this.has(Some(own)).then_some(Candidate { schema, role, is_reversed, other })
    })
}

/// Whether edges of a schema are written with this role.
pub(super) fn has_role(schema: &str, role: &str) -> bool {
    SCHEMAS.iter().any(|(_, name, _, roles)| *name == schema && roles.contains(&role))
}

/// The kind of subject that the other end of a link must be, if the relation says so.
pub fn implied_kind(edition: u32, own: SubjectKind, relation: &str) -> Option<SubjectKind> {
    candidates(edition, own, relation).find_map(|candidate| match candidate.other {
        Range::Organization => Some(SubjectKind::Organization),
        Range::Person => Some(SubjectKind::Person),
        Range::LegalEntity | Range::Asset => None,
    })
}

/// The edge for a link in an edition of the published format. Each end is an id and a kind. The `role` says what the
/// edge's source is to its target.
pub fn edge(
    edition: u32,
    id: String,
    own: (&str, SubjectKind),
    relation: &str,
    other: (&str, Option<SubjectKind>),
) -> Entity {
    let found = candidates(edition, own.1, relation).find(|candidate| candidate.other.has(other.1));
    let (schema, role, is_reversed) =
        found.map_or((link::UNKNOWN, relation, false), |it| (it.schema, it.role, it.is_reversed));
    let mut edge = Entity::new(id, schema);
    if let Some(tie) = link::of(schema) {
        edge.add(if is_reversed { tie.target } else { tie.source }, own.0);
        edge.add(if is_reversed { tie.source } else { tie.target }, other.0);
    }
    edge.add("role", role);
    edge
}

/// The end of an edge that is not on the list.
pub fn stub(id: String, kind: Option<SubjectKind>, name: &str, record: Option<&SourceRecord>) -> Entity {
    link_target_entity(Entity::new(id, kind.map_or("LegalEntity", schema_of)), name, record)
}

#[cfg(test)]
mod tests {
    use SubjectKind::{Organization, Person, Vessel};

    use super::*;

    #[test]
    fn the_schema_fits_the_relation_and_both_ends() {
        for (own, relation, other, expected) in [
            (Vessel, "owned_by", None, ["Ownership", "asset", "owns"]),
            (Person, "owner_of", Some(Organization), ["Control", "controller", "owns"]),
            (Organization, "parent_company", None, ["Control", "controlled", "subsidiary"]),
            (Organization, "employs", Some(Person), ["Employment", "employer", "employed_by"]),
            (Organization, "front_for", None, ["Representation", "agent", "front_for"]),
            (Organization, "successor_of", None, ["Succession", "successor", "predecessor_of"]),
            (Organization, "predecessor_of", None, ["Succession", "predecessor", "predecessor_of"]),
            (Vessel, "employs", Some(Person), ["UnknownLink", "subject", "employs"]),
            (Person, "director_of", None, ["UnknownLink", "subject", "director_of"]),
            (Person, "feeds", Some(Person), ["UnknownLink", "subject", "feeds"]),
        ] {
            let edge = edge(8, String::new(), ("own", own), relation, ("other", other));
            let (end, _) = edge.properties.iter().find(|(_, values)| values[0] == "own").unwrap();
            assert_eq!([&*edge.schema, end, edge.first("role").unwrap()], expected);
        }
    }

    #[test]
    fn the_seventh_edition_has_no_succession() {
        let edge = edge(7, String::new(), ("own", Organization), "successor_of", ("other", None));
        assert_eq!((&*edge.schema, edge.first("role")), ("UnknownLink", Some("successor_of")));
    }
}
