//! Does again what the file of erasures names, in a database that comes from a copy.

use comity_core::Timestamp;
use comity_core::sharing::share_row::ShareEvent;

use crate::database::Connection;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::recalls::{lost_holds, received};
use crate::restore::erasure_journal::Lines;
use crate::restore::taken_back;
use crate::sharing::shares;

/// Destroys partners' records, and takes own ones back. Returns how many own ones the database had not taken back.
/// `restored` is the time of the restore, if people have worked since.
pub(crate) async fn apply(
    connection: &mut Connection,
    sealer: &Sealer,
    lines: Lines,
    restored: Option<Timestamp>,
) -> Result<usize, StoreError> {
    // Retentions come first, because they decide whether a copy may be destroyed.
    lost_holds::apply(connection, sealer, &lines.restrictions).await?;
    for record in &lines.destroyed {
        received::destroy_unless_held(connection, sealer, *record).await?;
    }
    let event = |line| ShareEvent::Line { line, at: comity_system::now(), is_late: restored.is_some() };
    shares::apply(connection, sealer, lines.shares.iter().map(|(pair, line)| (*pair, event(*line))).collect()).await?;
    taken_back::take_back_again(connection, sealer, &lines, restored).await
}
