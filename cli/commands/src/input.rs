//! Reads what people type or save: keywords, ids, times, and the options that shorten a list.
//! It uses `connection` and `records`.

pub(crate) mod id_file;
pub(crate) mod selection;
pub(crate) mod short_ids;
pub(crate) mod time_argument;
pub(crate) mod typed;
