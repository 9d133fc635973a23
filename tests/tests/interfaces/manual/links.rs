//! Checks the links on the pages.

use std::fs;
use std::path::Path;

/// The links of a page to files and headings that do not exist.
pub fn broken(page: &Path) -> Vec<String> {
    let text = fs::read_to_string(page).unwrap();
    let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
    let inside = targets.filter(|target| !target.contains("://"));
    inside
        .filter(|target| !leads_somewhere(page, target))
        .map(|target| format!("{}: {target}", page.display()))
        .collect()
}

/// Whether the file and the heading exist to which a link on this page would lead.
pub fn leads_somewhere(page: &Path, target: &str) -> bool {
    let (file, heading) = target.split_once('#').unwrap_or((target, ""));
    let path = if file.is_empty() { page.to_owned() } else { page.parent().unwrap().join(file) };
    if heading.is_empty() {
        return path.exists();
    }
    // The headings of a folder are those of its README.
    let path = if path.is_dir() { path.join("README.md") } else { path };
    let Ok(text) = fs::read_to_string(path) else { return false };
    text.lines().filter(|line| line.starts_with('#')).any(|line| anchor(line) == heading)
}

/// The name of a heading in links: lower case, with hyphens instead of spaces.
fn anchor(heading: &str) -> String {
    let words = heading.trim_start_matches('#').trim().to_lowercase();
    let kept = words.chars().filter(|c| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_'));
    kept.map(|c| if c == ' ' { '-' } else { c }).collect()
}

#[test]
fn links_to_missing_folders_files_and_headings_are_broken() {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("more")).unwrap();
    fs::write(folder.path().join("more/README.md"), "# Lost keys\n").unwrap();
    let page = folder.path().join("page.md");
    fs::write(&page, "[a](more/) [b](more/#lost-keys) [c](less/) [d](more/#keys) [e](more/keys.md)").unwrap();
    let expected = ["less/", "more/#keys", "more/keys.md"].map(|target| format!("{}: {target}", page.display()));
    assert_eq!(broken(&page), expected);
}
