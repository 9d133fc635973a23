//! Tests of published folders, one module for each topic.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test that cannot go on fails")]

mod addresses;
mod agreement;
mod attacks;
mod attribution;
mod edges;
mod entry_page;
mod folder;
mod followthemoney;
mod forged;
mod former;
mod fourth_rules;
mod full_disk;
mod hostile;
mod independent;
mod network;
mod overview;
mod replay;
mod served;
mod site;
// The tests with real nodes use it, too.
mod later_editions;
#[path = "../support/mod.rs"]
mod support;
mod withheld;
