//! A recent position of the list, which a member hands out with the genesis.

use serde::{Deserialize, Serialize};

use crate::list::export::list_digest::ListDigest;
use crate::members::genesis::Genesis;
use crate::values::canonical::{self, Hex32};

/// The contents of its file.
#[derive(Debug, Serialize, Deserialize)]
pub struct StartingPoint {
    format: String,
    federation: Hex32,
    digest: ListDigest,
}

/// Why the file beside a genesis is of no use.
#[derive(Debug, thiserror::Error)]
pub enum InvalidStartingPoint {
    #[error("cannot be read: {0}")]
    Read(#[from] std::io::Error),
    #[error("not a trusted checkpoint in the format {}", StartingPoint::FORMAT)]
    Format,
    #[error("it is the trusted checkpoint of another coalition")]
    OtherFederation,
}

impl StartingPoint {
    pub const FORMAT: &str = "comity-starting-point/1";

    pub fn new(genesis: &Genesis, digest: ListDigest) -> Self {
        Self { format: Self::FORMAT.to_owned(), federation: genesis.federation(), digest }
    }

    /// The position in a file.
    pub fn read(bytes: &[u8], genesis: &Genesis) -> Result<ListDigest, InvalidStartingPoint> {
        let read = canonical::from_slice::<Self>(bytes).ok().filter(|it| it.format == Self::FORMAT);
        match read.ok_or(InvalidStartingPoint::Format)? {
            start if start.federation == genesis.federation() => Ok(start.digest),
            _ => Err(InvalidStartingPoint::OtherFederation),
        }
    }
}
