//! The commands that give records to others and take them back: `policy`, `release`, `recall` and `dossier`.
//! It mainly uses `connection`, `input`, `records` and `approvals`.

pub(crate) mod dossier;
pub(crate) mod party_groups;
pub(crate) mod policy;
pub(crate) mod policy_preview;
pub(crate) mod recall;
pub(crate) mod release;
