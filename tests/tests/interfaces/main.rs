//! What people and programs rely on: the console, the manual, each RPC, the released versions, and the direction of
//! dependencies. They are one program, so that it is linked once and other tests run while one waits.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test that cannot go on fails")]
#![allow(unreachable_pub, reason = "the modules of one program")]

mod checker;
mod console;
mod direction;
mod manual;
mod matrix;
mod recovery;
mod released;
mod screening_page;
mod story;
#[path = "../support/mod.rs"]
mod support;
