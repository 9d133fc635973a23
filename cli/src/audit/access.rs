//! Iterates over accesses, and shows their counts and times.

use std::ops::ControlFlow;

pub(super) use comity_client::accesses::{Access, Seen, Tally};
use comity_offline::failure::Failure;

use super::filter::Filter;
use super::walk::{Reach, invalid, walk};
use crate::session::Session;
use crate::when;

/// Visits every matching access in order, up to the present.
pub(super) async fn each(
    session: &mut Session<'_>,
    filter: &Filter,
    mut take: impl FnMut(&Access),
) -> Result<(), Failure> {
    walk(session, filter, Reach::Present, |_, record| {
        take(&Access::read(record).map_err(invalid)?);
        Ok(ControlFlow::Continue(()))
    })
    .await
}

/// The number of accesses and the times of the first and the last, as three cells of a table.
pub(super) fn cells(seen: &Seen) -> [String; 3] {
    [seen.times.to_string(), when::stated(seen.first.to_jiff()), when::stated(seen.last.to_jiff())]
}

#[cfg(test)]
pub(super) mod tests {
    use comity_core::Timestamp;
    use comity_core::access::{AccessRecord, Touched};

    use super::*;

    /// A test access whose time is derived from its leaf number.
    pub(in crate::audit) fn access(leaf: u64, who: &str, action: &str, touched: Vec<Touched>) -> Access {
        let at = Timestamp::from_micros(1_800_000_000_000_000 + leaf as i64 * 1_000_000).unwrap();
        let who = (!who.is_empty()).then(|| format!("spiffe://fr.comity.example/{who}").parse().unwrap());
        let member = Some("FR".parse().unwrap());
        Access { leaf, record: AccessRecord { who, member, touched, ..AccessRecord::new(at, "10.0.0.1:5", action) } }
    }
}
