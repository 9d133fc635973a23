//! An authority's revocation list in its member's folder: revoked.crl, or revoked-2.crl and so on for later authorities.

use std::collections::BTreeSet;
use std::path::PathBuf;

use comity_core::Timestamp;
use comity_identity::revocation::{CrlFile, InvalidCrl, IssuerId, RevocationList, Serial};
use comity_identity::{Authority, key_file};
use comity_offline::failure::Failure;

use crate::members::pki::folder::{FolderOptions, entries};
use crate::members::pki::submit_crl::read_list;

pub(super) struct ListFile<'a> {
    authority: &'a Authority,
    path: PathBuf,
    /// Every list of this authority that is known.
    lists: Vec<RevocationList>,
}

impl<'a> ListFile<'a> {
    /// Reads each `.crl` file of this authority in the folder, so that a node's copy can be put there after a loss.
    pub(super) fn read(
        folder: &FolderOptions,
        authority: &'a Authority,
        of_node: &[RevocationList],
    ) -> Result<Self, Failure> {
        let (member, folder) = (folder.member, folder.path());
        let issuer = IssuerId::of_certificate(authority.certificate_der()).filter(|_| authority.member() == member);
        let issuer =
            issuer.ok_or_else(|| Failure::error(format!("{}: not the authority of {member}", folder.display())))?;
        let (mut lists, mut of_others) = (Vec::new(), BTreeSet::new());
        for path in
            entries(&folder)?.into_iter().filter(|path| path.extension().is_some_and(|extension| extension == "crl"))
        {
            let damaged = "move the file away and repeat this without --offline: the node has the list, too";
            match verify(authority, &read_list(&path).map_err(|failure| failure.next(damaged))?) {
                Ok(list) => lists.push(list),
                Err(InvalidCrl::UnknownIssuer) => drop(of_others.insert(path)),
                Err(error) => return Err(Failure::error(format!("{}: {error}", path.display())).next(damaged)),
            }
        }
        let names = std::iter::once("revoked.crl".to_owned()).chain((2..).map(|n: u32| format!("revoked-{n}.crl")));
        let path = names.map(|name| folder.join(name)).find(|path| !of_others.contains(path)).unwrap_or_default();
        // INVARIANT: a new list drops no entry of the node's.
        lists.extend(of_node.iter().filter(|list| list.issuer == issuer).cloned());
        Ok(Self { authority, path, lists })
    }

    /// Writes a list with these certificates and all that any known list has. The newest list is kept if it has them all.
    pub(super) fn write(
        self,
        new: impl Iterator<Item = Serial>,
        now: Timestamp,
    ) -> Result<(PathBuf, RevocationList), Failure> {
        let serials: BTreeSet<Serial> =
            self.lists.iter().flat_map(|list| list.serials.iter().cloned()).chain(new).collect();
        let newest = self.lists.iter().map(|list| &list.number).max();
        let mut with_newest_number = self.lists.iter().filter(|list| Some(&list.number) == newest);
        let list = match with_newest_number.next() {
            Some(list) if list.serials == serials && with_newest_number.all(|other| other.serials == serials) => {
                list.clone()
            }
            _ => {
                let file = self.authority.sign_revocation_list(&serials, newest, now).map_err(Failure::error)?;
                verify(self.authority, &file).map_err(Failure::error)?
            }
        };
        key_file::write_public(&self.path, list.pem.as_bytes(), true).map_err(Failure::error)?;
        Ok((self.path, list))
    }
}

fn verify(authority: &Authority, file: &CrlFile) -> Result<RevocationList, InvalidCrl> {
    RevocationList::verify(file, authority.member(), &[authority.certificate_der().to_vec()])
}
