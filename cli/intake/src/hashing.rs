//! The hash functions that manifests use.

use md5::Md5;
use sha1::Sha1;
use sha2::digest::DynDigest;
use sha2::{Sha224, Sha256, Sha384, Sha512};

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
        let algorithm = *Algorithm::ALL.iter().find(|it| it.digest().output_size() == bytes.len())?;
        Some(Self { algorithm, bytes })
    }
}

impl Algorithm {
    pub(crate) fn is_weak(self) -> bool {
        self <= Self::Sha1
    }

    fn digest(self) -> Box<dyn DynDigest> {
        match self {
            Self::Md5 => Box::<Md5>::default(),
            Self::Sha1 => Box::<Sha1>::default(),
            Self::Sha224 => Box::<Sha224>::default(),
            Self::Sha256 => Box::<Sha256>::default(),
            Self::Sha384 => Box::<Sha384>::default(),
            Self::Sha512 => Box::<Sha512>::default(),
        }
    }
}

pub(crate) struct Hasher {
    algorithm: Algorithm,
    digest: Box<dyn DynDigest>,
}

impl Hasher {
    pub(crate) fn new(algorithm: Algorithm) -> Self {
        Self { algorithm, digest: algorithm.digest() }
    }

    pub(crate) fn update(&mut self, bytes: &[u8]) {
        self.digest.update(bytes);
    }

    pub(crate) fn finish(self) -> Hash {
        Hash { algorithm: self.algorithm, bytes: self.digest.finalize().into() }
    }
}
