//! How much of a record a partner may see.

use comity_core::sharing::release::ReleaseLevel;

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

impl From<Option<ReleaseLevel>> for AccessLevel {
    fn from(action: Option<ReleaseLevel>) -> Self {
        match action {
            None => Self::Nothing,
            Some(ReleaseLevel::Discover) => Self::Discover,
            Some(ReleaseLevel::Read) => Self::Read,
            Some(ReleaseLevel::ReadSources) => Self::ReadSources,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_level_has_the_word_of_its_action() {
        for action in ReleaseLevel::ALL {
            assert_eq!(AccessLevel::from_word(action.as_str()), AccessLevel::from(Some(action)));
        }
        assert_eq!(AccessLevel::from_word("read_everything"), AccessLevel::Unknown);
    }
}
