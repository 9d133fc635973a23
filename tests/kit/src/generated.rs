//! Pages of the manual that are made from the program.

use std::fs;
use std::path::Path;

/// A page is generated from this line on.
const MARK: &str = "<!-- Generated from here on: node/RECIPES.md says how. -->\n";
/// If this variable is set, the page is written.
const WRITE: &str = "COMITY_WRITE_PAGES";

/// Compares the generated part of a page in `docs` with a text.
///
/// # Panics
/// If they differ.
#[track_caller]
pub fn assert_generated(name: &str, made: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs").join(name);
    let page = fs::read_to_string(&path).unwrap_or_default();
    let Some((before, written)) = page.split_once(MARK) else { panic!("docs/{name} lacks the line {MARK}") };
    if std::env::var_os(WRITE).is_some() {
        assert!(fs::write(&path, format!("{before}{MARK}{made}")).is_ok(), "docs/{name} cannot be written");
    } else {
        assert!(written == made, "docs/{name} differs from the program: run this test with {WRITE}=1 to write it");
    }
}
