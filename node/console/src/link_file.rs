//! Writes the sign-in link into a file that only the user can read. In a command line, everybody on the machine could read it.

use std::io::{self, Write as _};
use std::path::Path;

use askama::Template;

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
        let mut file = tempfile::Builder::new().prefix("comity-console-").suffix(".html").tempfile()?;
        let page = Page { link }.render().map_err(io::Error::other)?;
        file.write_all(page.as_bytes())?;
        Ok(Self(file))
    }

    /// The file for the browser.
    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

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
