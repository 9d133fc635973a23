//! The keys with which this member's people have connected.

use comity_core::audit::access::certificate::Port;
use comity_core::audit::access::key_history::KeyHistory;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{SpiffeId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::database::Database;
use crate::database::columns;
use crate::database::sql::{insert_rows, query};
use crate::error::StoreError;

#[derive(Debug, Clone)]
pub struct UsedKeys {
    database: Database,
}

/// What one name has used in one role on one port.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyUses {
    pub history: KeyHistory,
    /// The last time that an older key was used after a newer one.
    pub older: Option<OlderKey>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct OlderKey {
    pub key: Hex32,
    pub newer: Hex32,
    pub at: Timestamp,
}

impl UsedKeys {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// Those of a person, in all their roles.
    #[boxed]
    pub async fn of(&self, person: &SpiffeId) -> Result<Vec<(SpiffeId, Port, KeyUses)>, StoreError> {
        let select = query("SELECT who, port, uses FROM used_key WHERE name = $1").bind(person.name());
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        let all = rows.iter().map(|row| {
            let uses = columns::document(columns::text(row, "uses")?.as_bytes(), "uses")?;
            Ok((columns::parse_column(row, "who")?, columns::parse_column(row, "port")?, uses))
        });
        all.collect()
    }

    #[boxed]
    pub async fn set(&self, who: &SpiffeId, port: Port, uses: &KeyUses) -> Result<(), StoreError> {
        // INVARIANT: what `to_vec` writes is UTF-8.
        let uses = String::from_utf8_lossy(&canonical::to_vec(uses)).into_owned();
        let rows = vec![[who.name().into(), who.to_string().into(), port.as_str().into(), uses.into()]];
        let insert = "INSERT INTO used_key (name, who, port, uses)";
        let replace = " ON CONFLICT (name, who, port) DO UPDATE SET uses = excluded.uses";
        self.database.write(move |c| Box::pin(insert_rows(c, insert, replace, rows))).await
    }
}
