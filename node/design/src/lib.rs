//! The design that the console and the public site share: one stylesheet, the emblem in their header, the picture of an entry's
//! links, and the table of entries by states.
//!
//! Each of them appends the rules that only it needs. This crate's `README.md` describes the classes.

mod emblem;
mod escaped;
mod picture;
mod state_table;
mod svg;

pub use crate::emblem::{DEFAULT_EMBLEM_ELEMENT, Emblem, EmblemError};
pub use crate::picture::{Branch, Picture};
pub use crate::state_table::{StateRow, StateTable};

/// Colours, type scale, header, buttons, messages, tags, forms and tables: light and dark, on paper, and in both directions of writing.
///
/// INVARIANT: the public site publishes these bytes and `comity list verify` compares them, so once a version of the
/// site is released, a change here needs a new one.
pub const STYLE: &str = include_str!("../assets/design.css");
