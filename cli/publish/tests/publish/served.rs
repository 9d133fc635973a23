//! A web server can go on serving a folder after it was renewed.

use std::fs::{self, File, Permissions};
use std::os::fd::AsRawFd as _;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use comity_core::list::Ground;
use comity_publish::{FollowedFolder, How, PublishError, publish};
use comity_testkit::{Need, need};
use rustix::fs::{XattrFlags, getxattr, setxattr};

use crate::support::{Coalition, contents, person};

/// A folder and everything in it.
fn paths(dir: &Path) -> Vec<PathBuf> {
    let inside = fs::read_dir(dir).into_iter().flatten().flat_map(|file| paths(&file.unwrap().path()));
    std::iter::once(dir.to_owned()).chain(inside).collect()
}

/// An open folder is what a bind mount, a chroot and a working directory refer to.
#[test]
fn a_folder_that_is_held_open_gets_each_renewal() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    let wrong = coalition.list(&person("Wrong"));
    coalition.publish_site(&dir);
    let held = ["", "en"].map(|folder| (dir.join(folder), File::open(dir.join(folder)).unwrap()));
    let check = |coalition: &Coalition| {
        assert_eq!(coalition.problem(&dir), None);
        for (path, open) in &held {
            assert!(contents(Path::new(&format!("/proc/self/fd/{}", open.as_raw_fd()))) == contents(path));
        }
    };
    coalition.list(&person("Ada"));
    coalition.publish_site(&dir);
    check(&coalition);

    let mut followed = FollowedFolder::new(&dir, None);
    followed.publish(&coalition.proven(), How::default()).unwrap();
    coalition.list(&person("Bob"));
    followed.publish(&coalition.proven(), How::default()).unwrap();
    check(&coalition);
    coalition.delist(&wrong, Ground::MistakenIdentity);
    followed.publish(&coalition.proven(), How::default()).unwrap();
    followed.end();
    check(&coalition);
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 1, "nothing is left beside the folder");
}

#[test]
#[ignore = "needs root"]
fn new_files_get_the_owner_group_and_permissions_of_the_old_ones() {
    const ACL: &str = "system.posix_acl_access";
    need(Need::Root);
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    coalition.publish_site(&dir);
    // Version 2, then tag, permissions and id of: the owner, the user 4003, the group, the mask, and others.
    let entries = [(1_u16, 6_u16, u32::MAX), (2, 4, 4003), (4, 4, u32::MAX), (16, 4, u32::MAX), (32, 0, u32::MAX)];
    let entries =
        entries.map(|(tag, may, id)| [&tag.to_le_bytes()[..], &may.to_le_bytes(), &id.to_le_bytes()].concat());
    let acl = [2_u32.to_le_bytes().to_vec(), entries.concat()].concat();
    let mode_of = |path: &Path| if path.is_dir() { 0o2750 } else { 0o640 };
    for path in paths(&dir) {
        chown(&path, Some(4001), Some(4002)).unwrap();
        if path.is_file() {
            setxattr(&path, ACL, &acl, XattrFlags::empty()).unwrap();
        }
        fs::set_permissions(&path, Permissions::from_mode(mode_of(&path))).unwrap();
    }
    coalition.list(&person("Ada"));
    coalition.publish_site(&dir);
    for path in paths(&dir) {
        let found = fs::metadata(&path).unwrap();
        assert_eq!((found.uid(), found.gid(), found.mode() & 0o7777), (4001, 4002, mode_of(&path)), "{path:?}");
        let mut found = vec![0; acl.len()];
        assert!(path.is_dir() || (getxattr(&path, ACL, found.as_mut_slice()).is_ok() && found == acl), "{path:?}");
    }
}

#[test]
#[ignore = "needs root, to mount"]
fn a_mount_point_is_refused() {
    need(Need::Mount);
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    fs::create_dir(&dir).unwrap();
    assert!(Command::new("mount").arg("--bind").args([&dir, &dir]).status().unwrap().success());
    let results = [dir.clone(), dir.join("list")].map(|dir| Coalition::new().try_publish(&dir));
    assert!(Command::new("umount").arg("-l").arg(&dir).status().unwrap().success());
    assert!(matches!(results, [Err(PublishError::MountPoint(_)), Ok(_)]), "{results:?}");
}

#[test]
fn a_symbolic_link_in_the_folder_is_not_proven_and_not_published_again() {
    let home = tempfile::tempdir().unwrap();
    let (dir, link) = (home.path().join("list"), home.path().join("link"));
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    coalition.publish_site(&dir);
    symlink(&dir, &link).unwrap();
    for (number, name) in ["proof.json", "index.json", "fr", "en/index.html"].into_iter().enumerate() {
        let outside = home.path().join(number.to_string());
        fs::rename(dir.join(name), &outside).unwrap();
        symlink(&outside, dir.join(name)).unwrap();
        let before = paths(&outside);
        assert!(coalition.problem(&dir).unwrap().starts_with(&format!("{name}: a symbolic link")));
        assert!(matches!(coalition.try_publish(&dir), Err(PublishError::Edited(path)) if path.ends_with(name)));
        // The folder itself may be named by a link.
        publish(&link, &coalition.proven(), How { replaces_edited: true, ..How::default() }).unwrap();
        assert_eq!(coalition.problem(&link), None);
        assert!(outside.exists() && paths(&outside) == before);
    }
}
