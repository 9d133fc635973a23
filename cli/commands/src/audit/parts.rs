//! Splits the line of a leaf, because syslog and many collectors cut a message at 8 kB.

use comity_client::accesses::{LoggedAccess, LoggedResource};
use serde::Serialize;

/// It leaves room for the numbers of the part, and for a collector's own header.
const PART_MAX_BYTES: usize = 7_500;

/// A leaf with some of what it touched.
#[derive(Debug, Serialize)]
pub(super) struct Part {
    #[serde(flatten)]
    pub(super) access: LoggedAccess,
    /// From 1.
    part: usize,
    parts: usize,
}

/// At least one part. Each has all other fields of the leaf.
pub(super) fn split(mut access: LoggedAccess) -> Vec<Part> {
    let touched = std::mem::take(&mut access.touched);
    let room = PART_MAX_BYTES.saturating_sub(json_bytes(&access));
    let groups = fill(touched.into_iter().flat_map(|thing| with_fewer_reasons(thing, room)).collect(), room);
    let parts = groups.len();
    let part = |(touched, part)| Part { access: LoggedAccess { touched, ..access.clone() }, part, parts };
    groups.into_iter().zip(1..).map(part).collect()
}

/// A thing whose reasons alone are too long comes several times.
fn with_fewer_reasons(mut thing: LoggedResource, room: usize) -> Vec<LoggedResource> {
    let reasons = std::mem::take(&mut thing.because);
    let groups = fill(reasons, room.saturating_sub(json_bytes(&thing)));
    groups.into_iter().map(|because| LoggedResource { because, ..thing.clone() }).collect()
}

/// Consecutive groups of at most `room` bytes, and at least one.
fn fill<T: Serialize>(items: Vec<T>, room: usize) -> Vec<Vec<T>> {
    let mut groups = Vec::new();
    let mut group = Vec::new();
    let mut used = 0;
    for item in items {
        let bytes = json_bytes(&item);
        if used + bytes > room && !group.is_empty() {
            groups.push(std::mem::take(&mut group));
            used = 0;
        }
        used += bytes;
        group.push(item);
    }
    groups.push(group);
    groups
}

/// With a comma, and as if every character outside printable ASCII were escaped.
fn json_bytes(value: &impl Serialize) -> usize {
    let escaped = |c: char| if (' '..='~').contains(&c) { 1 } else { 6 * c.len_utf16() };
    serde_json::to_string(value).unwrap_or_default().chars().map(escaped).sum::<usize>() + 1
}
