//! Recognises one attack in the texts of several entries.

mod chain;
mod key;
mod known;

pub use self::chain::{ChainOfCommand, ChainRow};
pub use self::key::{is_same, key};
pub use self::known::{Attack, KnownAttacks};
