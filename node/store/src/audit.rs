//! This member's access log, the other members' logs that this node witnesses, and the keys that people have used.
//! It uses `database`, `restore`, `copies` and `sharing`.

pub mod access_log;
pub mod used_keys;
pub mod witness;
