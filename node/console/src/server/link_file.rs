//! Writes the sign-in link into a file that only the user can read. In a command line, everybody on the machine could read it.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use askama::Template;

/// A link that signs one browser in.
#[derive(Debug, Clone)]
pub struct Link {
    /// A page that leads to it, for a browser on this machine.
    pub file: PathBuf,
    /// For a browser behind `ssh -L`. It is a secret until it has been used.
    pub address: String,
}

/// The file is deleted when this is dropped.
#[derive(Debug)]
pub(crate) struct LinkFile(tempfile::NamedTempFile);

#[derive(Template)]
#[template(path = "link_file.html")]
struct Page<'a> {
    link: &'a str,
}

impl LinkFile {
    pub(crate) fn write(link: &str) -> io::Result<Self> {
        // The file is created with mode 0600.
        let create =
            |folder: PathBuf| tempfile::Builder::new().prefix("comity-console-").suffix(".html").tempfile_in(folder);
        let in_home = folder_for_snaps(std::env::home_dir()).and_then(|home| create(home).ok());
        let mut file = in_home.map_or_else(|| create(std::env::temp_dir()), Ok)?;
        let page = Page { link }.render().map_err(io::Error::other)?;
        file.write_all(page.as_bytes())?;
        Ok(Self(file))
    }

    /// The file for the browser.
    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }
}

/// A browser from a snap has a /tmp of its own, but can read the files in the home folder that are not hidden. `None` without snaps.
fn folder_for_snaps(home: Option<PathBuf>) -> Option<PathBuf> {
    home.filter(|home| home.join("snap").is_dir() || Path::new("/snap/bin").is_dir())
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn a_user_of_snaps_gets_the_file_in_the_home_folder() {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join("snap")).unwrap();
        assert_eq!(folder_for_snaps(Some(home.path().to_owned())).as_deref(), Some(home.path()));
    }

    #[test]
    fn the_file_is_private_and_deleted_on_drop() {
        let file = LinkFile::write("http://127.0.0.1:1/enter?key=a&b").unwrap();
        let path = file.path().to_owned();
        assert_eq!(std::fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        assert!(std::fs::read_to_string(&path).unwrap().contains("/enter?key=a&#38;b"));
        drop(file);
        assert!(!path.exists());
    }
}
