//! Links between subjects. They are entities that refer to two others.

/// A kind of link: its schema, the properties for its two ends, and what each end is to the other.
pub(super) struct Tie {
    pub(super) schema: &'static str,
    pub(super) source: &'static str,
    pub(super) target: &'static str,
    /// What the source is to the target, and the other way round.
    pub(super) relations: (&'static str, &'static str),
}

/// The schema for links that no other fits. Their `role` is the relation.
pub(super) const UNKNOWN: &str = "UnknownLink";

const TIES: &[Tie] = &[
    tie(UNKNOWN, "subject", "object", ("linked_to", "linked_to")),
    tie("Ownership", "owner", "asset", ("owner_of", "owned_by")),
    tie("Directorship", "director", "organization", ("director_of", "directed_by")),
    tie("Membership", "member", "organization", ("member_of", "has_member")),
    tie("Employment", "employee", "employer", ("employed_by", "employer_of")),
    tie("Representation", "agent", "client", ("acts_for", "represented_by")),
    tie("Family", "person", "relative", ("relative_of", "relative_of")),
    tie("Associate", "person", "associate", ("associate_of", "associate_of")),
    tie("Succession", "predecessor", "successor", ("predecessor_of", "successor_of")),
    tie("Control", "controller", "controlled", ("controls", "controlled_by")),
];

const fn tie(
    schema: &'static str,
    source: &'static str,
    target: &'static str,
    relations: (&'static str, &'static str),
) -> Tie {
    Tie { schema, source, target, relations }
}

/// The kind of link that a schema stands for, if any.
pub(super) fn of(schema: &str) -> Option<&'static Tie> {
    TIES.iter().find(|tie| tie.schema == schema)
}

/// Every property for an end of a link.
pub(super) fn ends() -> impl Iterator<Item = &'static str> {
    // Two kinds of link can use the same property. It must not be returned twice.
    let ends = || TIES.iter().flat_map(|tie| [tie.source, tie.target]);
    ends().enumerate().filter(move |(n, end)| !ends().take(*n).any(|before| before == *end)).map(|(_, end)| end)
}
