//! What pages are made of: the frame, forms, tables, the banner of the marking, and escaping.
//! It mainly uses `language`, `server`, `messages` and `pages`.

pub(crate) mod branding;
pub(crate) mod emblem_file;
pub(crate) mod escape;
pub(crate) mod frame;
pub(crate) mod listings;
pub(crate) mod marking;
pub(crate) mod page;
#[allow(dead_code, reason = "each page takes the parts that it needs")]
pub(crate) mod parts;
pub(crate) mod saved_table;
pub(crate) mod search_texts;
