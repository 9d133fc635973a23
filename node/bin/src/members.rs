//! What the node keeps of the roster outside its stores, and the firewall rules that follow from it.
//! It uses `lifecycle`, `config` and `host`.

pub(crate) mod firewall;
pub(crate) mod kept_roster;
pub(crate) mod known_parties;
pub(crate) mod roster_confirmed;
