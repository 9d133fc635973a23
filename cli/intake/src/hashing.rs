//! The hash functions that manifests use.

use aws_lc_rs::digest::{self, Context};
use md5::{Digest as _, Md5};

comity_core::words! {
    /// The weakest first.
    pub(crate) enum Algorithm { Md5 = "md5", Sha1 = "sha1", Sha224 = "sha224", Sha256 = "sha256", Sha384 = "sha384", Sha512 = "sha512" }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Hash {
    pub(crate) algorithm: Algorithm,
    pub(crate) bytes: Vec<u8>,
}

impl Hash {
    /// The number of digits says which algorithm it is.
    pub(crate) fn parse(digits: &str) -> Option<Self> {
        let bytes = hex::decode(digits).ok()?;
        let algorithm = *Algorithm::ALL.iter().find(|it| it.sha().map_or(16, |sha| sha.output_len()) == bytes.len())?;
        Some(Self { algorithm, bytes })
    }
}

impl Algorithm {
    pub(crate) fn is_weak(self) -> bool {
        self <= Self::Sha1
    }

    /// aws-lc has assembly also for processors without SHA instructions.
    fn sha(self) -> Option<&'static digest::Algorithm> {
        match self {
            Self::Md5 => None,
            Self::Sha1 => Some(&digest::SHA1_FOR_LEGACY_USE_ONLY),
            Self::Sha224 => Some(&digest::SHA224),
            Self::Sha256 => Some(&digest::SHA256),
            Self::Sha384 => Some(&digest::SHA384),
            Self::Sha512 => Some(&digest::SHA512),
        }
    }
}

pub(crate) enum Hasher {
    Md5(Md5),
    Sha(Algorithm, Context),
}

impl Hasher {
    pub(crate) fn new(algorithm: Algorithm) -> Self {
        algorithm.sha().map_or_else(|| Self::Md5(Md5::new()), |sha| Self::Sha(algorithm, Context::new(sha)))
    }

    pub(crate) fn update(&mut self, bytes: &[u8]) {
        match self {
            Self::Md5(hasher) => hasher.update(bytes),
            Self::Sha(_, hasher) => hasher.update(bytes),
        }
    }

    pub(crate) fn finish(self) -> Hash {
        match self {
            Self::Md5(hasher) => Hash { algorithm: Algorithm::Md5, bytes: hasher.finalize().to_vec() },
            Self::Sha(algorithm, hasher) => Hash { algorithm, bytes: hasher.finish().as_ref().to_vec() },
        }
    }
}
