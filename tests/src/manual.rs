//! Where the pages of the manual and the contributors' pages are.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// The top of the checkout.
pub fn checkout() -> PathBuf {
    let mut folder = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    folder.pop();
    folder
}

/// The files in a folder of the checkout and below it, sorted by path.
pub fn files_below(folder: impl AsRef<Path>) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(checkout().join(folder))? {
        let path = entry?.path();
        if !path.is_dir() {
            files.push(path);
        } else if !path.ends_with("target") && !path.ends_with("node_modules") {
            files.extend(files_below(path)?);
        }
    }
    files.sort();
    Ok(files)
}

/// The pages in a folder of the checkout and below it, sorted by path.
pub fn pages_below(folder: impl AsRef<Path>) -> io::Result<Vec<PathBuf>> {
    let mut files = files_below(folder)?;
    files.retain(|path| path.extension().is_some_and(|extension| extension == "md"));
    Ok(files)
}

/// All pages, also those whose commands no test runs.
pub fn all_pages() -> io::Result<Vec<PathBuf>> {
    let single = ["README.md", "CONTRIBUTING.md", "deploy/README.md", "tests/README.md"];
    let mut pages = Vec::from(single.map(|page| checkout().join(page)));
    for folder in ["docs", "node"] {
        pages.extend(pages_below(folder)?);
    }
    Ok(pages)
}
