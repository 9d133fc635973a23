//! The files of a crate use each other in one direction.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

use crate::direction::source::{methods_in, paths_in, tokens, without_tests};
use crate::direction::workspace::packages;

/// INVARIANT: the files of a crate use each other in one direction, by paths and by methods that they call on `self`. A file may call the
/// methods that the files in its own folder add to its type.
#[test]
fn files_import_each_other_one_way() {
    let mut wrong = Vec::new();
    for folder in source_folders() {
        wrong.extend(circles(&texts_in(&folder)).iter().map(|circle| format!("{}: {circle}", folder.display())));
    }
    assert!(wrong.is_empty(), "files that import each other:\n{}", wrong.join("\n"));
}

#[test]
fn a_circle_is_found_however_its_paths_are_written() {
    let has_circle = |parent: &str| {
        let files = [("lib", "mod a;"), ("a", parent), ("a::attestation", "use super::{A, B};"), ("b", "")];
        !circles(&files.map(|(name, text)| (name.to_owned(), text.to_owned())).into()).is_empty()
    };
    for parent in [
        "pub use self::attestation::X;",
        "use crate::{b::Y, a::{attestation::{X}},};",
        "fn f() { attestation::run::<u8>() }",
        "fn f() { crate::a::attestation::run() }",
        "use crate::a as here; fn f() { here::attestation::run() }",
        "#[serde(try_from = \"attestation::X\")] struct S;",
        "mod inner { use super::attestation::X; }",
        "fn f<'a>(_: &'a str) { g('\"', \"\\\"\", r#\"\"\"#); attestation::run() }",
        "#[cfg(test)] fn g(a: u8, b: u8) {} fn f() { attestation::run() }",
        "struct S { #[cfg(test)] a: u8, b: attestation::X }",
    ] {
        assert!(has_circle(parent), "{parent}");
    }
    for parent in [
        "mod attestation; use crate::b::Y;",
        "/// [`attestation::X`]\nconst A: &str = \"attestation::X\"; /* attestation::X */",
        "fn f() { other_crate::attestation::run() }",
        "#[cfg(test)] mod tests { fn f() {} use super::attestation::X; }",
    ] {
        assert!(!has_circle(parent), "{parent}");
    }
    assert!(!is_for_tests("access::attestation") && is_for_tests("list::tests::world") && is_for_tests("wire_tests"));
}

#[test]
fn a_circle_is_found_between_the_methods_of_one_type() {
    let has_circle = |second: &str| {
        let parent = "struct A; impl A { fn all(&self) { self.one() } }";
        let first = "use super::A; impl A { fn one(&self) { self.two() } }";
        let files = [("lib", "mod a;"), ("a", parent), ("a::first", first), ("a::second", second)];
        !circles(&files.map(|(name, text)| (name.to_owned(), text.to_owned())).into()).is_empty()
    };
    assert!(has_circle("impl A { fn two(&self) { self.one() } }"));
    assert!(has_circle("impl<F: Fn() -> u8> A<F> where F: Send { fn two(_: impl Copy) { g(Self::one) } }"));
    assert!(!has_circle("impl A { fn two(&self) { self.all(); self.one } }"));
    assert!(!has_circle("impl A { fn two(&self) {} } impl B { fn three(&self) { self.one() } }"));
}

/// The folder of every library and program in the workspace, so that no new crate is left out.
fn source_folders() -> BTreeSet<PathBuf> {
    let mut folders = BTreeSet::new();
    for package in packages() {
        for target in package["targets"].as_array().unwrap() {
            if target["kind"][0] != "test" {
                let root_file = Path::new(target["src_path"].as_str().unwrap());
                folders.insert(root_file.parent().unwrap().to_owned());
            }
        }
    }
    assert!(folders.iter().any(|folder| folder.ends_with("node/core/src")), "{folders:?}");
    folders
}

/// The text of each file of a crate except tests, by the name of its module.
pub(super) fn texts_in(source: &Path) -> BTreeMap<String, String> {
    let (mut folders, mut texts) = (vec![source.to_owned()], BTreeMap::new());
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.strip_prefix(source).unwrap().with_extension("").to_str().unwrap().replace('/', "::");
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "rs") && !is_for_tests(&name) {
                texts.insert(name, std::fs::read_to_string(&path).unwrap());
            }
        }
    }
    texts
}

fn is_for_tests(module: &str) -> bool {
    module.split([':', '_']).any(|part| ["test", "tests", "testing"].contains(&part))
}

/// An exported macro has a path at the crate's root, wherever it is defined.
fn file_of_macro(texts: &BTreeMap<String, String>, name: &str) -> Option<String> {
    // The names of types, which most of these paths are, begin with a capital.
    if !name.starts_with(char::is_lowercase) {
        return None;
    }
    let definition = format!("#[macro_export]\nmacro_rules! {name} ");
    texts.iter().find(|(_, text)| text.contains(&definition)).map(|(file, _)| file.clone())
}

/// For each file that is in a circle, the imports of the shortest one.
fn circles(texts: &BTreeMap<String, String>) -> BTreeSet<String> {
    let file_of = |path: &[String]| {
        let mut modules = (1..=path.len()).rev().map(|length| path[..length].join("::"));
        let module = modules.find(|module| texts.contains_key(module));
        module.or_else(|| file_of_macro(texts, path.first()?)).unwrap_or("lib".to_owned())
    };
    let mut imports: BTreeMap<&str, BTreeMap<String, String>> = BTreeMap::new();
    let code: Vec<_> = texts.iter().map(|(file, text)| (file, without_tests(&tokens(text)))).collect();
    let mut defined_in: BTreeMap<(&str, &str), Vec<&String>> = BTreeMap::new();
    for (file, tokens) in &code {
        for method in methods_in(tokens).defined {
            defined_in.entry(method).or_default().push(file);
        }
    }
    for (file, tokens) in &code {
        let paths = paths_in(file, tokens, texts);
        let imported = paths.iter().map(|path| (file_of(path), path.join("::")));
        let called = methods_in(tokens).called.into_iter().filter_map(|method| {
            // Two files define a method only if their types have the same name.
            let [other] = defined_in.get(&method)?[..] else { return None };
            let is_in_own_folder = other.starts_with(&format!("{file}::"));
            (!is_in_own_folder).then(|| (other.clone(), format!("{other}::{}::{}", method.0, method.1)))
        });
        imports.insert(file, imported.chain(called).filter(|(other, _)| other != *file).collect());
    }
    let shortest_from = |start: &str| {
        let (mut seen, mut ways) = (BTreeSet::new(), VecDeque::from([(start, Vec::new())]));
        while let Some((file, way)) = ways.pop_front() {
            for (other, path) in imports[file].iter().filter(|(other, _)| seen.insert(*other)) {
                let mut way = [&way[..], &[format!("{file} uses crate::{path}")]].concat();
                if other == start {
                    way.sort();
                    return Some(way.join(", "));
                }
                ways.push_back((other, way));
            }
        }
        None
    };
    imports.keys().filter_map(|file| shortest_from(file)).collect()
}
