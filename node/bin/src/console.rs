//! Serves the console to browsers.

pub(crate) mod console_files;
pub(crate) mod console_port;
