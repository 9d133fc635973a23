//! The list that follows from the log: applying entries, storing the state, and finding it again at a start.
//! It mainly uses `log_store`, `runtime`, `snapshots` and `submission`.

pub(crate) mod annulled;
pub(crate) mod applied;
pub(crate) mod id_file;
pub(crate) mod id_index;
pub(crate) mod old_roots;
pub(crate) mod replay;
pub(crate) mod restart;
pub(crate) mod state_folder;
pub(crate) mod state_machine;
pub(crate) mod state_upkeep;
pub(crate) mod stored_states;
pub(crate) mod verify;
