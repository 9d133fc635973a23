//! Opens a copy of a store as a node would, and reads all of it.

use std::path::PathBuf;

use comity_core::MemberId;
use comity_core::values::canonical::Hex32;

use crate::backup::damage;
use crate::backup::inspect::first_damage;
use crate::boxed::boxed;
use crate::database::columns::PAGE_MAX_ROWS;
use crate::database::location::StoreLocation;
use crate::database::reachability::{Reachability, close};
use crate::encryption::seal::{KeyFile, Sealer};
use crate::error::StoreError;
use crate::national::NationalStore;
use crate::open_error::OpenError;

/// What the rehearsal could read. It names no record, because administrators may know of none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RehearsalResult {
    /// The member's own, without erased ones.
    pub records: usize,
    pub versions: usize,
    /// The number of partners' records that people could read.
    pub copies: usize,
    /// How many records and copies could not be read.
    pub unreadable: usize,
    /// The first damage, in English.
    pub damage: Option<String>,
}

/// Opens and migrates a store that is nobody's, with the arguments of [`NationalStore::open`], and closes it again.
///
/// # Errors
/// What a node's start would report.
#[boxed]
pub async fn rehearse(
    location: &StoreLocation,
    key_file: &KeyFile,
    erasures: PathBuf,
    member: MemberId,
    federation: Hex32,
) -> Result<RehearsalResult, OpenError> {
    let store = NationalStore::open(location, key_file.clone(), erasures, member, federation).await?;
    let read = read_records(&store).await;
    store.close().await;
    let read = read?;
    let damage = match location {
        StoreLocation::File(path) => first_damage(path, Some(key_file)).await?,
        StoreLocation::Server(options) => {
            let sealer = Sealer::new(key_file.require()?);
            let mut connection = Reachability::new((**options).clone()).connect().await?;
            let damage = damage::first_on_server(&mut connection, &sealer).await;
            close(connection).await;
            damage?
        }
    };
    Ok(RehearsalResult { damage, ..read })
}

async fn read_records(store: &NationalStore) -> Result<RehearsalResult, StoreError> {
    let records = store.records();
    let mut read = RehearsalResult::default();
    let mut below = None;
    loop {
        let page = records.list(None, below, PAGE_MAX_ROWS).await?;
        let Some(last) = page.last() else { break };
        below = Some(last.position);
        read.records += page.len();
        read.versions += page.len();
        // The list has read the present versions.
        for row in page.iter().filter(|row| row.ordinal > 1) {
            for earlier in records.versions(row.id).await?.iter().filter(|it| it.version != row.version) {
                read.versions += usize::from(records.version(row.id, earlier.version).await?.is_some());
            }
        }
    }
    below = None;
    loop {
        let page = store.copies().list(None, below, PAGE_MAX_ROWS).await?;
        let Some(last) = page.last() else { break };
        below = Some(last.position);
        read.copies += page.len();
    }
    read.unreadable = store.watch_damaged().borrow().len();
    Ok(read)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::copies::tests::page_of;
    use crate::test_store::{FEDERATION, TestStore, member, record, revision, version};

    #[tokio::test]
    async fn every_version_is_read_and_an_earlier_one_that_is_damaged_is_found() {
        let test = TestStore::with_drafts(2).await;
        test.store.records().revise(record("FR", 1), version(1), revision(2, "Second")).await.unwrap();
        test.store.copies().apply_page(page_of(&[(1, 1, "One")])).await.unwrap();
        let rehearsed = async |test: &TestStore| {
            test.store.close().await;
            rehearse(&test.location, &test.key_file(), test.erasures(), member("FR"), FEDERATION).await.unwrap()
        };
        let whole = RehearsalResult { records: 2, versions: 3, copies: 1, unreadable: 0, damage: None };
        assert_eq!(rehearsed(&test).await, whole);

        let test = test.reopen().await;
        test.tamper(
            "UPDATE record_version SET document = views WHERE ordinal = 1 AND record IN (SELECT MIN(id) FROM record)",
        )
        .await;
        let damage = Some("an encrypted value in the table record_version does not open".to_owned());
        assert_eq!(rehearsed(&test).await, RehearsalResult { versions: 2, unreadable: 1, damage, ..whole });
    }
}
