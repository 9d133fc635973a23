//! When each list was last imported, and what people have set for it.

use std::collections::BTreeMap;

use comity_core::subjects::subject::Slug;

use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::{Row, query};
use crate::error::StoreError;
use crate::official::OfficialLists;
use crate::official::types::{LastImport, ListSettings};

impl OfficialLists {
    /// Each list's last import and its settings.
    #[boxed]
    pub async fn settings(&self) -> Result<BTreeMap<Slug, (LastImport, ListSettings)>, StoreError> {
        let read = |row: &Row| {
            let (retired, days): (Option<i64>, Option<i64>) = (row.get("is_retired")?, row.get("max_age_days")?);
            let max_age_days = days.and_then(|days| u32::try_from(days).ok());
            let settings = ListSettings { is_retired: retired.map(|flag| flag == 1), max_age_days };
            let import = LastImport {
                at: columns::instant(row, "imported_at")?,
                unread: columns::parsed_if_any(row, "unread")?,
                has_only_official_columns: row.get::<Option<i64>>("has_only_official_columns")? == Some(1),
            };
            Ok((columns::parse_column(row, "list")?, (import, settings)))
        };
        query("SELECT * FROM official_list")
            .fetch_all(&mut self.database.read().await?)
            .await?
            .iter()
            .map(read)
            .collect()
    }

    /// Changes the settings that are given, if the list was imported.
    #[boxed]
    pub async fn set(&self, list: Slug, settings: ListSettings) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let updates = [
                        (
                            "UPDATE official_list SET is_retired = $1 WHERE list = $2",
                            settings.is_retired.map(i64::from),
                        ),
                        (
                            "UPDATE official_list SET max_age_days = $1 WHERE list = $2",
                            settings.max_age_days.map(i64::from),
                        ),
                    ];
                    for (update, value) in updates.into_iter().filter_map(|(update, value)| Some((update, value?))) {
                        query(update).bind(value).bind(list.as_str()).execute(&mut *connection).await?;
                    }
                    Ok(())
                })
            })
            .await
    }
}
