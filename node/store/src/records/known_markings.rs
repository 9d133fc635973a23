//! Markings that were read from the database, kept in memory.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use comity_core::Marking;

use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;

/// If there are more markings, all are deleted from memory and read again.
const MARKINGS_MAX: usize = 10_000;

/// Markings by their number in the database. A number always stands for the same marking.
#[derive(Debug, Clone, Default)]
pub(crate) struct KnownMarkings {
    known: Arc<Mutex<BTreeMap<i64, Arc<Marking>>>>,
}

impl KnownMarkings {
    pub(crate) async fn get(&self, connection: &mut Connection, id: i64) -> Result<Arc<Marking>, StoreError> {
        let known = self.known.lock().unwrap_or_else(PoisonError::into_inner).get(&id).cloned();
        if let Some(marking) = known {
            return Ok(marking);
        }
        let row = query("SELECT text FROM marking WHERE id = $1").bind(id).fetch_one(connection).await?;
        let marking = Arc::new(columns::document(columns::text(&row, "text")?.as_bytes(), "text")?);
        let mut markings = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        if markings.len() >= MARKINGS_MAX {
            markings.clear();
        }
        markings.insert(id, Arc::clone(&marking));
        Ok(marking)
    }
}
