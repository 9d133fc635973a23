//! Serves the console to browsers.
//! It uses `config` and `lifecycle`.

pub(crate) mod console_files;
pub(crate) mod console_port;
