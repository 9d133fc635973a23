//! Opens a member's national store while its node is stopped.

use comity_core::MemberId;
use comity_core::audit::access::AccessRecord;
use comity_demo::federation::Federation;
use comity_store::{KeyFile, NationalStore, StoreLocation};

use crate::Problem;

/// How many leaves are read at once.
const STEP: usize = 1_000;

/// Opens the store as the node would.
///
/// # Errors
/// There is no such member, its node is running, or the store cannot be opened.
pub async fn open(federation: &Federation, member: MemberId) -> Result<NationalStore, Problem> {
    let host = federation.host(member.as_str()).ok_or("no host")?;
    let data = host.folder.join("data");
    std::fs::create_dir_all(&data)?;
    let store = NationalStore::open(
        &StoreLocation::File(data.join("national.db")),
        KeyFile::at(host.folder.join("store.key")),
        data.join("erasures"),
        member,
        federation.genesis.federation(),
    )
    .await?;
    Ok(store)
}

/// Verifies the access log of a stopped node, and returns all its records.
///
/// # Errors
/// The store cannot be opened, or the log is not consistent.
pub async fn access_records(federation: &Federation, member: MemberId) -> Result<Vec<AccessRecord>, Problem> {
    let store = open(federation, member).await?;
    let log = store.access_log();
    let verified = log.verify_stored().await?;
    if !verified.is_sound() {
        return Err(format!("the access log of {member}: {:?}", verified.faults).into());
    }
    let (mut records, mut from) = (Vec::new(), 0);
    loop {
        let page = log.leaves(from, STEP).await?;
        let Some(last) = page.last() else { break };
        from = last.n + 1;
        for leaf in &page {
            records.push(leaf.record()?);
        }
    }
    store.close().await;
    Ok(records)
}
