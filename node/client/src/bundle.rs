//! Verifies bundles of access logs offline. It needs only the file and a roster, and its memory does not grow with the file.

use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use comity_core::audit::access::bundle::{
    BundleContents, BundleVerifier, HEADER_MAX_BYTES, Header, InvalidBundle, LeafBytes, NOTE_MAX_BYTES, OLDER_MAX,
};
use comity_core::audit::access::{Attested, LogRoster, Unattested};
use comity_core::values::canonical::Hex32;

use crate::bundle_file;

/// How much of a file is read at a time.
pub(crate) const PIECE_BYTES: usize = 256 * 1024;

/// What a bundle is verified against.
#[derive(Debug, Clone)]
pub struct Trust {
    pub federation: Hex32,
    /// The members that sign and cosign.
    pub roster: LogRoster,
}

/// A bundle that was verified.
#[derive(Debug, Clone)]
pub struct VerifiedBundle {
    /// What the leaves prove, if the signatures are trusted.
    pub proven: BundleContents,
    /// The valid signatures. The caller must decide whether they are enough.
    pub attested: Attested,
}

/// Why a bundle is not valid.
#[derive(Debug, thiserror::Error)]
pub enum BundleFault {
    #[error("{path}: cannot be read: {error}", path = .path.display())]
    Read { path: PathBuf, error: io::Error },
    #[error(transparent)]
    Invalid(#[from] InvalidBundle),
    #[error("the bundle is of coalition {found}; the founding file is {expected}")]
    OtherFederation { found: Hex32, expected: Hex32 },
    #[error("checkpoint: {0}")]
    Unattested(#[from] Unattested),
    #[error("the compressed file is truncated or damaged: {0}")]
    Damaged(io::Error),
}

impl BundleFault {
    pub(crate) fn of_read(path: &Path, error: io::Error) -> Self {
        // Errors of the file itself come from the system. The others come from the decompression.
        match error.raw_os_error() {
            Some(_) => Self::Read { path: path.to_owned(), error },
            None => Self::Damaged(error),
        }
    }
}

/// Verifies a file. `leaf` gets each leaf as it is read. Use what it collects only if this function succeeds.
///
/// # Errors
/// The first problem.
pub fn verify(
    path: &Path,
    trust: &Trust,
    wanted: Vec<u64>,
    mut leaf: impl FnMut(LeafBytes<'_>),
) -> Result<VerifiedBundle, BundleFault> {
    let failed = |error| BundleFault::of_read(path, error);
    let mut file = bundle_file::open(path).map_err(failed)?;
    let mut checker = Checker::new(trust, wanted);
    let mut piece = vec![0; PIECE_BYTES];
    loop {
        match file.read(&mut piece).map_err(failed)? {
            0 => return checker.finish(),
            read => checker.push(piece.get(..read).unwrap_or_default(), &mut leaf)?,
        }
    }
}

/// Verifies a bundle that is read in parts. The signatures are checked as soon as they have arrived.
pub struct Checker<'a> {
    trust: &'a Trust,
    verifier: BundleVerifier,
    attested: Option<Attested>,
}

impl<'a> Checker<'a> {
    /// `wanted` are the log sizes whose roots the caller needs.
    pub fn new(trust: &'a Trust, wanted: Vec<u64>) -> Self {
        Self { trust, verifier: BundleVerifier::new(wanted), attested: None }
    }

    /// The header of the bundle, when it has arrived.
    pub fn header(&self) -> Option<&Header> {
        self.verifier.header()
    }

    /// The number of leaves so far.
    pub fn taken(&self) -> u64 {
        self.verifier.taken()
    }

    /// Reads the next part. `leaf` gets each leaf in it.
    ///
    /// # Errors
    /// The first problem.
    pub fn push(&mut self, bytes: &[u8], leaf: impl FnMut(LeafBytes<'_>)) -> Result<(), BundleFault> {
        let pushed = self.verifier.push(bytes, leaf);
        // If the signatures are wrong, the rest of the bundle does not matter.
        if let (None, Some(header)) = (&self.attested, self.verifier.header()) {
            if header.federation != self.trust.federation {
                let (found, expected) = (header.federation, self.trust.federation);
                return Err(BundleFault::OtherFederation { found, expected });
            }
            self.attested = Some(self.trust.roster.attest(&header.note)?);
        }
        Ok(pushed?)
    }

    /// The result for the whole bundle.
    ///
    /// # Errors
    /// The bundle is incomplete or invalid.
    pub fn finish(self) -> Result<VerifiedBundle, BundleFault> {
        let proven = self.verifier.finish()?;
        match self.attested {
            Some(attested) => Ok(VerifiedBundle { proven, attested }),
            None => Err(InvalidBundle::Truncated { leaf: None }.into()),
        }
    }
}

/// Finds out whose log a file is from. Checks the signatures of its checkpoint, but not its leaves.
///
/// # Errors
/// It is not a bundle of this federation, or its signatures are not valid.
pub fn peek(path: &Path, trust: &Trust) -> Result<Attested, BundleFault> {
    let failed = |error| BundleFault::of_read(path, error);
    let mut bytes = Vec::new();
    let most = HEADER_MAX_BYTES + NOTE_MAX_BYTES + OLDER_MAX * 64 * 32;
    bundle_file::open(path).map_err(failed)?.take(most as u64).read_to_end(&mut bytes).map_err(failed)?;
    let mut checker = Checker::new(trust, Vec::new());
    let pushed = checker.push(&bytes, |_| {});
    match checker.attested {
        Some(attested) => Ok(attested),
        None => Err(pushed.err().unwrap_or(InvalidBundle::Truncated { leaf: None }.into())),
    }
}
