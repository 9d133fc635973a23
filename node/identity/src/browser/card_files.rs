//! Reads the roots, intermediates and revocation lists of the cards.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use comity_core::MemberId;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

use crate::browser::card_trust::{CardAuthority, CardTrust};
use crate::certificate;
use crate::revocation::{CrlFile, InvalidCrl, IssuerId, RevocationList};

/// A list of about 700,000 cards in DER.
const FILE_MAX_MIB: u64 = 32;

/// Each is in PEM or DER.
#[derive(Debug, Clone, Copy)]
pub struct CardFiles<'a> {
    pub roots: &'a [PathBuf],
    pub intermediates: &'a [PathBuf],
    pub revocation_lists: &'a [PathBuf],
}

#[derive(Debug, thiserror::Error)]
#[error("{}: {problem}", path.display())]
pub struct CardFileError {
    path: PathBuf,
    problem: Problem,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum Problem {
    #[error("cannot be read ({0}): install it, so that the node's user can read it")]
    Unreadable(#[from] io::Error),
    #[error("larger than {FILE_MAX_MIB} MiB: take the list in DER, or its partitions")]
    TooLarge,
    #[error("expected certificates in PEM, or one in DER: convert a .p7b file with `openssl pkcs7 -print_certs`")]
    NoCertificates,
    #[error("{0:?} is no authority: expected the certificates of those who issue the cards")]
    NoAuthority(String),
    #[error("no authority under card_roots has signed this list: add its signer to card_intermediates")]
    UnknownSigner,
    #[error(transparent)]
    List(#[from] InvalidCrl),
    #[error(
        "this revocation list is older than one that was in force: fetch it again. If its authority has restarted its \
         numbers, delete {} and reload the node",
        numbers.display()
    )]
    Older { numbers: PathBuf },
    #[error("expected the numbers of revocation lists: delete this file, and fetch the lists again")]
    NoNumbers,
    #[error("cannot be written ({0}): the new lists are in force, but an older one would not be noticed")]
    Unwritable(io::Error),
}

impl CardFiles<'_> {
    /// INVARIANT: all files count or none. Without one of the lists, a revoked card would sign in.
    ///
    /// # Errors
    /// The first file that cannot be used.
    pub fn load(self, member: MemberId) -> Result<CardTrust, CardFileError> {
        let mut trust = CardTrust {
            roots: authorities(self.roots)?,
            intermediates: authorities(self.intermediates)?,
            revoked: BTreeMap::new(),
            lists: BTreeMap::new(),
            next_due: None,
        };
        for path in self.revocation_lists {
            let mut list = revocation_list(path, &trust, member).map_err(at(path))?;
            trust.revoked.entry(list.issuer).or_default().append(&mut list.serials);
            trust.next_due = trust.next_due.into_iter().chain(list.next_due).min();
            trust.lists.insert(list.id(), (list.number, path.clone()));
        }
        Ok(trust)
    }
}

pub(super) fn at(path: &Path) -> impl FnOnce(Problem) -> CardFileError {
    |problem| CardFileError { path: path.to_owned(), problem }
}

fn read(path: &Path) -> Result<Vec<u8>, Problem> {
    let mut bytes = Vec::new();
    let mut file = File::open(path)?.take(FILE_MAX_MIB * 1024 * 1024 + 1);
    file.read_to_end(&mut bytes)?;
    if file.limit() == 0 { Err(Problem::TooLarge) } else { Ok(bytes) }
}

fn authorities(paths: &[PathBuf]) -> Result<Vec<CardAuthority>, CardFileError> {
    let mut all = Vec::new();
    for path in paths {
        all.extend(authorities_in(path).map_err(at(path))?);
    }
    Ok(all)
}

fn authorities_in(path: &Path) -> Result<Vec<CardAuthority>, Problem> {
    let mut bytes = read(path)?;
    crate::pem_text::make_plain(&mut bytes);
    let in_pem: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&bytes).collect();
    let in_pem = in_pem.map_err(|_| Problem::NoCertificates)?;
    let found = if in_pem.is_empty() { vec![CertificateDer::from(bytes)] } else { in_pem };
    found.into_iter().map(authority).collect()
}

fn authority(der: CertificateDer<'static>) -> Result<CardAuthority, Problem> {
    let parsed = certificate::parse(&der).map_err(|_| Problem::NoCertificates)?;
    let subject = parsed.subject().to_string();
    if !parsed.is_ca() {
        return Err(Problem::NoAuthority(subject));
    }
    let (not_before, not_after) = certificate::validity(&parsed).map_err(|_| Problem::NoCertificates)?;
    let id = IssuerId::of_certificate(&der).ok_or(Problem::NoCertificates)?;
    Ok(CardAuthority { subject, not_after, not_before, id, der })
}

fn revocation_list(path: &Path, trust: &CardTrust, member: MemberId) -> Result<RevocationList, Problem> {
    let in_der = |all: &[CardAuthority]| all.iter().map(|it| it.der.to_vec()).collect::<Vec<_>>();
    let mut file = CrlFile::of_any_size(&read(path)?)?;
    file.certificates.extend(in_der(&trust.intermediates));
    match RevocationList::verify(&file, member, &in_der(&trust.roots)) {
        Err(InvalidCrl::UnknownIssuer) => Err(Problem::UnknownSigner),
        verified => Ok(verified?),
    }
}
