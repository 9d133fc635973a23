//! Finds the calls whose beginning is in the access log, and whose end is not. The node stopped while they ran, so
//! they may have taken effect.

use std::collections::BTreeMap;

use super::access::Access;
use super::calls::{AccessWatch, WatchRange};
use super::filter::AccessFilter;
use super::not_read::NotRead;
use crate::connection::Node;

/// Far more than the calls that run at once, and those that years of crashes break off.
const CALLS_MAX: usize = 100_000;

/// The `begin` leaves that nothing has followed so far, by their request ids.
#[derive(Debug, Default)]
pub struct UnfinishedCalls(BTreeMap<String, Vec<Access>>);

impl UnfinishedCalls {
    /// Takes the next access. Returns whether it counts, which the beginning of a call does not.
    pub fn take(&mut self, access: &Access) -> bool {
        if access.record.begun_call().is_none() {
            self.take_end(access);
            return true;
        }
        if let Some(request_id) = access.record.request_id.as_ref().filter(|_| self.0.len() < CALLS_MAX) {
            self.0.entry(request_id.clone()).or_default().push(access.clone());
        }
        false
    }

    /// Takes an access from outside the period or the search, which can only end a call.
    pub fn take_end(&mut self, access: &Access) {
        if let (None, Some(request_id)) = (access.record.begun_call(), &access.record.request_id) {
            self.0.remove(request_id);
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Searches the node's log for the ends of the calls. The search that found a beginning can miss its end, which has
    /// a later time and need not name the same records.
    ///
    /// # Errors
    /// The log was not read completely.
    pub async fn look_for_ends(&mut self, node: &Node) -> Result<(), NotRead> {
        let mut searches: Vec<(AccessFilter, u64, Vec<String>)> = Vec::new();
        for (request_id, Access { leaf, record }) in self.0.iter().filter_map(|(id, all)| Some((id, all.first()?))) {
            let action = record.begun_call().map(str::to_owned);
            let filter = AccessFilter { who: record.who.clone(), action, ..AccessFilter::default() };
            match searches.iter_mut().find(|(known, ..)| *known == filter) {
                Some((_, from, request_ids)) => {
                    *from = (*from).min(*leaf);
                    request_ids.push(request_id.clone());
                }
                None => searches.push((filter, *leaf, vec![request_id.clone()])),
            }
        }
        for (filter, from, request_ids) in searches {
            let mut watch = AccessWatch::open(node, &filter, WatchRange::ToPresent { from }).await?;
            while request_ids.iter().any(|request_id| self.0.contains_key(request_id)) {
                let batch = watch.next().await?.ok_or(NotRead::Truncated)?;
                for access in batch.accesses {
                    self.take_end(&Access::read(access)?);
                }
                if batch.is_last {
                    break;
                }
            }
        }
        Ok(())
    }

    /// The oldest first.
    pub fn into_accesses(self) -> Vec<Access> {
        let mut accesses: Vec<Access> = self.0.into_values().flatten().collect();
        accesses.sort_by_key(|access| access.leaf);
        accesses
    }
}

#[cfg(test)]
mod tests {
    use comity_core::Timestamp;
    use comity_core::audit::access::AccessRecord;

    use super::*;

    fn access(leaf: u64, action: &str, request_id: &str) -> Access {
        let record = AccessRecord::new(Timestamp::from_micros(0).unwrap(), "10.0.0.1:5", action);
        Access { leaf, record: AccessRecord { request_id: Some(request_id.to_owned()), ..record } }
    }

    #[test]
    fn a_beginning_never_counts_and_is_kept_until_its_own_call_ends() {
        let mut calls = UnfinishedCalls::default();
        let log = [
            access(1, "begin RecordService/UpdateRecord", "b"),
            access(2, "begin RecordService/UpdateRecord", "a"),
            access(3, "begin RecordService/UpdateRecord", "c"),
            access(4, "RecordService/UpdateRecord", "c"),
            access(5, "RecordService/GetRecord", "d"),
        ];
        assert_eq!(log.each_ref().map(|access| calls.take(access)), [false, false, false, true, true]);
        assert_eq!(calls.into_accesses(), log[..2]);
    }
}
