//! What needs two people: the actions, the cautions that an approver is shown, and the outcomes.
//! It mainly uses `members`, `records`, `list` and `values`.

pub mod action;
pub mod action_name;
pub mod approval;
pub(crate) mod approval_kind;
pub mod background;
pub mod outcome;
pub mod transfer;
pub mod usual_marking;
