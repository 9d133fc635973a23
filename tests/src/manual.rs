//! Where the pages of the manual and the contributors' pages are.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// The top of the checkout.
pub fn checkout() -> PathBuf {
    let mut folder = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    folder.pop();
    folder
}

/// The pages in a folder of the checkout, sorted by name.
pub fn pages_in(folder: impl AsRef<Path>) -> io::Result<Vec<PathBuf>> {
    let mut pages = Vec::new();
    for entry in fs::read_dir(checkout().join(folder))? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "md") {
            pages.push(path);
        }
    }
    pages.sort();
    Ok(pages)
}

/// All pages, also those whose commands no test runs.
pub fn all_pages() -> io::Result<Vec<PathBuf>> {
    let single = ["README.md", "CONTRIBUTING.md", "deploy/README.md", "tests/README.md"];
    let mut pages = Vec::from(single.map(|page| checkout().join(page)));
    for folder in ["docs", "docs/recovery", "node"] {
        pages.extend(pages_in(folder)?);
    }
    for with_design_notes in ["app", "bin", "client", "consensus", "store"] {
        pages.extend(pages_in(Path::new("node").join(with_design_notes))?);
    }
    Ok(pages)
}
