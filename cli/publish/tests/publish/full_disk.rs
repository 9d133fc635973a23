//! If the disk fills during a publication, the old site stays complete and no temporary files remain.

use std::fs;
use std::io::{ErrorKind, Write as _};
use std::path::Path;
use std::process::Command;

use comity_publish::{FollowedFolder, How, Pages, PublishError, PublishResult, publish};
use comity_testkit::{Need, need};

use crate::support::{Coalition, contents, person};

const SITE: How = How { pages: Pages::With, replaces_edited: false };

/// A small file system. It is unmounted when dropped.
struct SmallDisk<'a>(&'a Path);

impl<'a> SmallDisk<'a> {
    fn mount(at: &'a Path, size: &str) -> Self {
        let mount = ["-t", "tmpfs", "-o", size, "tmpfs"];
        assert!(Command::new("mount").args(mount).arg(at).status().unwrap().success());
        Self(at)
    }

    /// Fills the disk until `left` bytes are free.
    fn fill_up_to(&self, left: usize) {
        let path = self.0.join("ballast");
        let mut file = fs::File::create(&path).unwrap();
        while file.write_all(&[1; 4096]).is_ok() {}
        let size = file.metadata().unwrap().len();
        file.set_len(size.saturating_sub(left as u64)).unwrap();
    }

    /// Frees space step by step until the publication succeeds, and returns the number of failures. Checks the old site
    /// after each.
    fn publish_until_there_is_room(
        &self,
        dir: &Path,
        step: usize,
        mut publish: impl FnMut() -> Result<PublishResult, PublishError>,
    ) -> usize {
        let before = contents(dir);
        for times_full in 0.. {
            let left = times_full * step;
            self.fill_up_to(left);
            match publish() {
                Ok(_) => return times_full,
                Err(PublishError::Io { source, .. }) if source.kind() == ErrorKind::StorageFull => {}
                Err(other) => panic!("with {left} bytes left: {other}"),
            }
            assert!(contents(dir) == before, "with {left} bytes left the old site was changed");
            assert_eq!(fs::read_dir(self.0).unwrap().count(), 2, "something is left beside the site");
        }
        unreachable!("the numbers ended")
    }
}

impl Drop for SmallDisk<'_> {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("-l").arg(self.0).status();
    }
}

#[test]
#[ignore = "needs root, to mount"]
fn the_old_site_stays_complete_when_the_disk_is_full() {
    need(Need::Mount);
    let home = tempfile::tempdir().unwrap();
    let disk = SmallDisk::mount(home.path(), "size=4m");
    let dir = home.path().join("list");
    let mut coalition = Coalition::new();
    coalition.list(&person("Ada"));
    let mut folder = FollowedFolder::new(&dir, None);
    folder.publish(&coalition.proven(), SITE).unwrap();
    let step = contents(&dir).values().map(Vec::len).sum::<usize>() / 20;

    // The disk is full at the start, then while pages are written, then while files are written. At last there is just
    // enough space.
    coalition.list(&person("Bob"));
    let proven = coalition.proven();
    let times_full = disk.publish_until_there_is_room(&dir, step, || publish(&dir, &proven, SITE));
    assert!(times_full > 5, "it was full {times_full} times only");
    assert_eq!(coalition.problem(&dir), None);

    // Repeat with a second folder that has the same pages.
    disk.fill_up_to(step * 40);
    folder.publish(&proven, SITE).unwrap();
    assert!(folder.known().is_some());
    coalition.list(&person("Eve"));
    let proven = coalition.proven();
    let times_full = disk.publish_until_there_is_room(&dir, step, || folder.publish(&proven, SITE));
    assert!(times_full > 0, "there was always room");
    assert_eq!(coalition.problem(&dir), None);
}
