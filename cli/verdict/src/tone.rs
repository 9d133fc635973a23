//! How far a reader may rely on what was checked.

use serde::Serialize;

/// The colour of a verdict in the checker. It also decides the exit code of the command, so the two cannot differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Tone {
    /// It can be relied on today.
    Good,
    /// What was checked is sound, but that is only one file of a folder.
    Partial,
    Changed,
    OffTheList,
    /// It is not shown to be current or whole.
    Caution,
    Bad,
}

impl Tone {
    /// The exit code of `list verify`, `list publish --from` and `dossier verify`.
    pub const fn exit_code(self) -> u8 {
        match self {
            Self::Good => 0,
            Self::Bad => 8,
            Self::Changed | Self::OffTheList => 9,
            Self::Partial | Self::Caution => 11,
        }
    }
}
