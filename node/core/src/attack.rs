//! Recognises one attack in the texts of several entries.

mod key;
mod known;

pub use self::key::key;
pub use self::known::{Attack, KnownAttacks};
