//! Small facts about the store itself, each under a name.

use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::query;
use crate::database::{Connection, Database};
use crate::error::StoreError;

#[derive(Debug, Clone)]
pub struct StoreMetadata {
    database: Database,
}

impl StoreMetadata {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    #[boxed]
    pub async fn get(&self, name: &'static str) -> Result<Option<String>, StoreError> {
        let row = query("SELECT value FROM store_note WHERE name = $1")
            .bind(name)
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        row.map(|row| columns::text(&row, "value")).transpose()
    }

    /// Stores a fact. It replaces an earlier one.
    #[boxed]
    pub async fn set(&self, name: &'static str, value: String) -> Result<(), StoreError> {
        self.database.write(move |connection| Box::pin(set(connection, name, value))).await
    }
}

/// [`StoreMetadata::set`], as a part of a transaction.
pub(crate) async fn set(connection: &mut Connection, name: &'static str, value: String) -> Result<(), StoreError> {
    let insert = query(
        "INSERT INTO store_note (name, value) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET value = excluded.value",
    );
    insert.bind(name).bind(value).execute(connection).await.map(drop)
}
