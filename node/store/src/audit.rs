//! This member's access log, the other members' logs that this node witnesses, and the keys that people have used.

pub mod access_log;
pub mod used_keys;
pub mod witness;
