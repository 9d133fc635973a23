//! The column `title` of own records and of copies.

use comity_core::RecordId;
use comity_core::records::document::{Document, Title};

use crate::database::Connection;
use crate::database::sql::query;
use crate::encryption::seal::RecordKey;
use crate::error::StoreError;

pub(crate) const TITLE: &str = "title";

/// What the column has. Only an opinion in its oldest form has two titles.
pub(crate) fn search_text(title: String, newest: &Title) -> String {
    let newest = newest.to_string();
    if newest == title { title } else { format!("{title}\n{newest}") }
}

/// INVARIANT: every transaction that stores a version of an own record calls this. A copy gets its title from the
/// first search, because the exchange does not read its text.
pub(crate) async fn keep_own(
    connection: &mut Connection,
    key: &RecordKey,
    id: RecordId,
    document: &Document,
) -> Result<(), StoreError> {
    let sealed = key.seal(TITLE, search_text(document.title(), &document.title_code()).as_bytes())?;
    let update = query("UPDATE record SET title = $2 WHERE id = $1");
    update.bind(id.to_string()).bind(sealed).execute(connection).await.map(drop)
}
