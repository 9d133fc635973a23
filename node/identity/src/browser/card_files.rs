//! Reads the roots, intermediates and revocation lists of the cards.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use comity_core::MemberId;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::asn1_rs::FromDer as _;
use x509_parser::revocation_list::CertificateRevocationList;

use crate::browser::card_fault::{CardFault, Cause};
use crate::browser::card_link::{self, CardAuthority};
use crate::browser::card_trust::{CardList, CardTrust};
use crate::revocation::{CrlFile, InvalidCrl, RevocationList};
use crate::x500_name::X500Name;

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
    #[error(
        "no authority under card_roots has signed this list: add its signer to card_intermediates, or remove the list"
    )]
    UnknownSigner,
    #[error("the signer of this list cannot be used: {0}")]
    UnusableSigner(Box<CardFault>),
    #[error(transparent)]
    Signature(Cause),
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
    /// INVARIANT: all files count or none. Without one of the lists, a revoked card would sign in. A certificate that
    /// is left out only keeps cards out.
    ///
    /// # Errors
    /// The first file that cannot be used.
    pub fn load(self, member: MemberId) -> Result<CardTrust, CardFileError> {
        let mut trust = CardTrust { authorities: Vec::new(), unreadable: Vec::new(), lists: Vec::new() };
        for (paths, is_root) in [(self.roots, true), (self.intermediates, false)] {
            paths.iter().try_for_each(|path| add_authorities(&mut trust, path, is_root).map_err(at(path)))?;
        }
        card_link::link(&mut trust.authorities);
        for path in self.revocation_lists {
            trust.lists.push(revocation_list(path, &trust.authorities, member).map_err(at(path))?);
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

fn add_authorities(trust: &mut CardTrust, path: &Path, is_root: bool) -> Result<(), Problem> {
    let mut bytes = read(path)?;
    crate::pem_text::make_plain(&mut bytes);
    let mut found = Vec::from_iter(CertificateDer::pem_slice_iter(&bytes).map(|der| der.ok().map(|der| der.to_vec())));
    if found.is_empty() {
        found.push(Some(bytes));
    }
    let before = trust.authorities.len();
    for (der, number) in found.into_iter().zip(1..) {
        match der.and_then(|der| CardAuthority::read(der, path, is_root)) {
            Some(authority) => trust.authorities.push(authority),
            None => trust.unreadable.push(card_link::unreadable(path, number)),
        }
    }
    if trust.authorities.len() == before { Err(Problem::NoCertificates) } else { Ok(()) }
}

fn revocation_list(path: &Path, authorities: &[CardAuthority], member: MemberId) -> Result<CardList, Problem> {
    let file = CrlFile::of_any_size(&read(path)?)?;
    let under_roots = Vec::from_iter(authorities.iter().filter(|it| !it.roots.is_empty()).map(|it| it.der.clone()));
    let list = match RevocationList::verify(&file, member, &under_roots) {
        Err(InvalidCrl::UnknownIssuer) => return Err(why_unsigned(&file, authorities)),
        verified => verified?,
    };
    let signers = authorities.iter().filter(|it| it.id == list.root);
    Ok(CardList {
        file: path.to_owned(),
        id: list.id(),
        roots: signers.flat_map(|signer| signer.roots.iter().cloned()).collect(),
        number: list.number,
        next_due: list.next_due,
        coverage: list.coverage,
        serials: list.serials,
        last_revoked: list.last_revoked,
    })
}

fn why_unsigned(file: &CrlFile, authorities: &[CardAuthority]) -> Problem {
    let Ok((_, list)) = CertificateRevocationList::from_der(&file.der) else { return InvalidCrl::Malformed.into() };
    let name = X500Name::of(list.issuer());
    let of_namesake = authorities.iter().filter(|it| it.name == name).find_map(CardAuthority::why_no_signer);
    let of_algorithm = || card_link::weak_signature(&list.signature_algorithm).map(Problem::Signature);
    of_namesake
        .map(|fault| Problem::UnusableSigner(Box::new(fault)))
        .or_else(of_algorithm)
        .unwrap_or(Problem::UnknownSigner)
}
