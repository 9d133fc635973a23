//! Tests what users see in the console, and that the node's rules apply there.

mod acknowledge;
mod browser;
mod cases;
mod consequences;
mod demonstration;
mod design;
mod drafts;
mod inquiries;
mod links;
mod officers;
mod own;
mod pins;
mod policies;
mod proposals;
mod records;
mod refusals;
mod relay;
mod screening;
mod served;
mod set_requests;
mod sets;
mod staff;
mod states;
mod tasks;
mod undoing;
mod visitor;
