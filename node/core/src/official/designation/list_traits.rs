//! What the formats of official lists can say, and what a desk can have added to them.

use crate::subjects::subject::Slug;

/// The lists whose formats all mark weak aliases.
const MARKING_WEAK: [&str; 6] =
    ["ch-seco", "eu-fsf", "uk-sanctions-list", "un-sc", "us-ofac-consolidated", "us-ofac-sdn"];
/// The lists without such a mark. comity reads some of their aliases as weak by their form or a comment.
const NOT_MARKING_WEAK: [&str; 3] = ["ca-sema", "fr-tresor", "us-csl"];
/// The lists that have no format with a header row.
const WITHOUT_HEADER: [&str; 7] =
    ["ca-sema", "ch-seco", "eu-fsf", "fr-tresor", "un-sc", "us-ofac-consolidated", "us-ofac-sdn"];

/// Whether an alias on a list is strong by the authority's word. Australia's and OFSI's lists say so only in their
/// newer layouts, which shows in whether any name on them is weak.
pub fn marks_weak_aliases(list: &Slug, has_weak_name: bool) -> bool {
    MARKING_WEAK.contains(&list.as_str()) || (has_weak_name && !NOT_MARKING_WEAK.contains(&list.as_str()))
}

/// Whether a list can have come from a table to which somebody has added a column.
pub fn may_have_added_columns(list: &Slug) -> bool {
    !WITHOUT_HEADER.contains(&list.as_str())
}
