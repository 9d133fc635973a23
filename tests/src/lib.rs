//! Tools for tests and benchmarks with federations of real nodes, which use real TLS, sockets and disks.
//!
//! Nodes are started from the running executable: nothing here searches for programs in `target/`.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub mod agreement;
pub mod backups;
pub mod browser;
pub mod canary;
pub mod commands;
pub mod connection;
pub mod drafts;
pub mod failing_disk;
pub mod federation;
pub mod freeze;
pub mod history;
pub mod initial_data;
pub mod liar;
pub mod load;
pub mod manual;
pub mod memory;
pub mod mentions;
pub mod node_console;
pub mod partitions;
pub mod postgres;
pub mod reader;
pub mod seed;
pub mod signed;
pub mod staff;
pub mod stores;

/// Any error that ends a test or a benchmark.
pub type Problem = Box<dyn std::error::Error + Send + Sync>;
