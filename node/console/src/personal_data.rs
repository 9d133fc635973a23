//! The copy for a person who asks what is held on them, and what an erasure leaves.
//! It uses `language` and `layout`.

pub(crate) mod applicant_copy;
pub(crate) mod erasure_residue;
