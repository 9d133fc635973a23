//! The roster: who belongs to the federation now, with their keys and people, and the rules. It begins as in the genesis, and only commands
//! change it, so that every node that applied the same commands has the same roster.

pub(crate) mod kept;
pub(crate) mod keyring;
pub(crate) mod members;
mod node_id;
pub(crate) mod people;

pub use self::kept::{InvalidKeptRoster, KeptRoster, roster_leaves};
pub use self::keyring::{Keyring, RegisteredKey};
pub use self::members::{MemberState, MemberStatus, Roster, Voter, Voters};
pub use self::node_id::{MAX_INCARNATION, member_of_node, node_id};
pub use self::people::{InvalidPersonName, Person, PersonName};
