//! Makes chosen transactions fail, for the tests of the crates above.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

use crate::error::StoreError;

/// What happens to one transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WriteFault {
    /// It succeeds.
    None,
    /// It is rolled back, as on a full disk.
    Lost,
    /// It is committed and reports a failure, as when a server's answer is lost.
    Unacknowledged,
}

/// The faults of the next transactions, other than those of the access log. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct WriteFaults(Arc<Mutex<VecDeque<WriteFault>>>);

impl WriteFaults {
    /// Replaces the faults that are to come, and returns how many had not happened.
    pub fn set(&self, faults: impl IntoIterator<Item = WriteFault>) -> usize {
        let mut waiting = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        std::mem::replace(&mut *waiting, faults.into_iter().collect()).len()
    }

    pub(crate) async fn apply<T, E: From<StoreError>>(
        &self,
        write: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let fault = self.0.lock().unwrap_or_else(PoisonError::into_inner).pop_front();
        match fault {
            None | Some(WriteFault::None) => return write.await,
            Some(WriteFault::Lost) => {}
            Some(WriteFault::Unacknowledged) => drop(write.await?),
        }
        Err(StoreError::Unsynced.into())
    }
}
