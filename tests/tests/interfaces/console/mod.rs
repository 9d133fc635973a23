//! Tests what users see in the console, and that the node's rules apply there.

mod acknowledge;
mod browser;
mod officers;
mod own;
mod proposals;
mod refusals;
mod sets;
mod visitor;
