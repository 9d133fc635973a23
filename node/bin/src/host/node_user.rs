//! Lets a command that root runs work with the rights of the node's user.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::{fs, io};

use rustix::process::{Gid, Uid, geteuid};

/// As much as the node's own threads have.
const STACK_BYTES: usize = 16 * 1024 * 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NodeUser {
    pub(crate) uid: u32,
    pub(crate) gid: u32,
}

impl NodeUser {
    /// Looks in `/etc/passwd`, where the package adds its user.
    pub(crate) fn named(name: &str) -> io::Result<Self> {
        let found = Self::in_passwd(&fs::read_to_string("/etc/passwd")?, name);
        found.ok_or_else(|| io::Error::new(io::ErrorKind::NotFound, format!("/etc/passwd has no user {name}")))
    }

    fn in_passwd(passwd: &str, name: &str) -> Option<Self> {
        let mut fields = passwd.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))?.split(':').skip(1);
        Some(Self { uid: fields.next()?.parse().ok()?, gid: fields.next()?.parse().ok()? })
    }

    /// INVARIANT: a link to a file of root's does not lead to root's rights. It counts as its maker's, also if it is a folder of the path.
    pub(crate) fn owner_of(path: &Path) -> io::Result<Self> {
        let link = fs::symlink_metadata(path)?;
        let found = if link.uid() == 0 { fs::metadata(path)? } else { link };
        let mut above = path.ancestors().filter_map(|folder| fs::symlink_metadata(folder).ok());
        let users_link = above.find(|folder| found.uid() == 0 && folder.is_symlink() && folder.uid() != 0);
        let found = users_link.unwrap_or(found);
        Ok(Self { uid: found.uid(), gid: found.gid() })
    }

    /// The owner of a path or, if it is missing or root's by mistake, of the nearest folder above it that is not root's.
    pub(crate) fn nearest_owner(path: &Path) -> Self {
        let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let mut owners = path.ancestors().filter_map(|path| Self::owner_of(path).ok());
        owners.find(|owner| owner.uid != 0).unwrap_or(Self { uid: 0, gid: 0 })
    }

    /// Its groups, as systemd gives them to the node.
    fn groups(&self) -> Vec<Gid> {
        let [passwd, groups] = ["/etc/passwd", "/etc/group"].map(|path| fs::read_to_string(path).unwrap_or_default());
        let is_this = |name: &str| Self::in_passwd(&passwd, name).is_some_and(|user| user.uid == self.uid);
        let further = groups.lines().filter_map(|line| {
            let (gid, users) = line.splitn(3, ':').nth(2)?.split_once(':')?;
            gid.parse().ok().filter(|_| users.split(',').any(is_this))
        });
        further.chain([self.gid]).map(Gid::from_raw).collect()
    }

    /// Runs `work` on a new thread. If root calls this, that thread and those that it starts have only this user's rights.
    pub(crate) fn run<T: Send>(&self, work: impl FnOnce() -> T + Send) -> io::Result<T> {
        let on_thread = || -> io::Result<T> {
            if geteuid().is_root() && self.uid != 0 {
                let (uid, gid) = (Uid::from_raw(self.uid), Gid::from_raw(self.gid));
                rustix::thread::set_thread_groups(&self.groups())?;
                rustix::thread::set_thread_res_gid(gid, gid, gid)?;
                rustix::thread::set_thread_res_uid(uid, uid, uid)?;
            }
            Ok(work())
        };
        std::thread::scope(|scope| {
            let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, on_thread)?;
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_is_found_by_its_whole_name() {
        let passwd = "comity-2:x:1:2::/:/bin/sh\ncomity:x:996:995::/var/lib/comity:/usr/sbin/nologin\n";
        assert_eq!(NodeUser::in_passwd(passwd, "comity"), Some(NodeUser { uid: 996, gid: 995 }));
        assert_eq!(NodeUser::in_passwd(passwd, "com"), None);
    }

    #[test]
    fn a_file_of_roots_behind_a_users_link_counts_as_that_users() {
        let folder = tempfile::tempdir().unwrap();
        let link = folder.path().join("keys");
        std::os::unix::fs::symlink("/", &link).unwrap();
        if geteuid().is_root() {
            std::os::unix::fs::lchown(&link, Some(7443), None).unwrap();
        }
        assert_eq!(NodeUser::owner_of(&link.join("etc")).unwrap().uid, link.symlink_metadata().unwrap().uid());
    }
}
