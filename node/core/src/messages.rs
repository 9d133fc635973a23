//! What a node tells its clients, as codes with arguments: the table of calls, refusals, warnings, tasks and news.
//! It mainly uses `values`, `members`, `list` and `records`.

pub mod disk_usage;
pub mod news;
pub mod peer_problem;
pub mod reason;
pub mod rpc;
pub mod task;
pub mod warning;
