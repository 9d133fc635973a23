//! The names of the files in a new member's folder.

pub(super) const GENESIS_FILE: &str = "genesis.json";

pub(super) const LIST_FILE: &str = "list.json";

pub(super) const CONFIG_FILE: &str = "node.toml";

pub(super) const CONTEXTS_FILE: &str = "contexts.toml";
