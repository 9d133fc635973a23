//! How a node starts, runs, reloads its files and stops.
//! It mainly uses `keys`, `config`, `members` and `console`.

pub(crate) mod bootstrap;
pub(crate) mod disk_space;
pub(crate) mod materials;
pub(crate) mod open;
pub(crate) mod ports;
pub(crate) mod reload;
pub(crate) mod run;
pub(crate) mod service_manager;
pub(crate) mod shutdown;
pub(crate) mod start_error;
pub(crate) mod whole_databases;
