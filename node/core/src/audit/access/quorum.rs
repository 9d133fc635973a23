//! How many of the other members must cosign an access log, or say what they know of it.

/// How many of the other voting members must cosign a checkpoint before it counts as witnessed: more than half. Then half of them, rounded
/// up, always include one that knows the newest witnessed checkpoint.
pub const fn witnesses_needed(others: usize) -> usize {
    if others == 0 { 0 } else { others / 2 + 1 }
}

/// How many of the other members must tell a starting node what they last cosigned of its log.
pub const fn answers_needed(others: usize) -> usize {
    others.div_ceil(2)
}
