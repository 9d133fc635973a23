//! Tells administrators and people how the node is, and what waits: health, log, metrics, warnings and notifications.
//! It mainly uses `config`, `host`, `lifecycle` and `backup`.

pub(crate) mod disk_usage;
pub(crate) mod health;
pub(crate) mod local_status;
pub(crate) mod logging;
pub(crate) mod metrics;
pub mod notify;
pub(crate) mod warnings;
