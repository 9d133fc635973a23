//! How much of a record a partner may see.

use comity_core::release::Action;

use crate::wire::states;

states! {
    /// The lowest level first. Each one includes those before it.
    pub enum AccessLevel {
        Nothing = "nothing",
        /// That the record exists, and its marking.
        Discover = "discover",
        /// The content, without its sources.
        Read = "read",
        ReadSources = "read_sources",
    }
}

impl From<Option<Action>> for AccessLevel {
    fn from(action: Option<Action>) -> Self {
        match action {
            None => Self::Nothing,
            Some(Action::Discover) => Self::Discover,
            Some(Action::Read) => Self::Read,
            Some(Action::ReadSources) => Self::ReadSources,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_level_has_the_word_of_its_action() {
        for action in Action::ALL {
            assert_eq!(AccessLevel::from_word(action.as_str()), AccessLevel::from(Some(action)));
        }
        assert_eq!(AccessLevel::from_word("read_everything"), AccessLevel::Unknown);
    }
}
