//! Reads from Rust code what it uses of its own crate.

use std::collections::BTreeMap;

/// The words, `::` and other signs of Rust code, without comments, strings and characters.
pub(crate) fn tokens(mut text: &str) -> Vec<&str> {
    let after = |text: &str, start: usize, end: &str| start + text[start..].find(end).unwrap() + end.len();
    let mut found = Vec::new();
    while let Some(first) = text.chars().next() {
        let word = text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len());
        let quote = text.len() - text[word..].trim_start_matches('#').len();
        let length = if text.starts_with("//") {
            text.find('\n').unwrap_or(text.len())
        } else if text.starts_with("/*") {
            after(text, 2, "*/")
        } else if ["r", "br"].contains(&&text[..word]) && text[quote..].starts_with('"') {
            after(text, quote + 1, &format!("\"{}", &text[word..quote]))
        } else if first == '"' {
            let mut end = 1;
            while text.as_bytes()[end] != b'"' {
                end += if text.as_bytes()[end] == b'\\' { 2 } else { 1 };
            }
            // Serde's attributes name types and functions in strings.
            let names = ["from", "try_from", "into", "default", "with", "serialize_with", "deserialize_with"];
            if matches!(found[..], [.., "(" | ",", name, "="] if names.contains(&name)) {
                found.extend(tokens(&text[1..end]));
            }
            end + 1
        } else if text.starts_with("'\\") {
            after(text, 3, "'")
        } else if first == '\'' && text.chars().nth(2) == Some('\'') {
            after(text, 1, "'")
        } else {
            let length = if text.starts_with("::") { 2 } else { word.max(first.len_utf8()) };
            found.extend((!first.is_whitespace()).then_some(&text[..length]));
            length
        };
        text = &text[length..];
    }
    found
}

/// The tokens without the items and fields that have `#[cfg(test)]`.
pub(crate) fn without_tests<'a>(mut tokens: &[&'a str]) -> Vec<&'a str> {
    let mut code = Vec::new();
    while let Some((first, rest)) = tokens.split_first() {
        let starts = [&["#", "[", "cfg", "(", "test"][..], &["#", "[", "cfg", "(", "all", "(", "test"]];
        if !starts.iter().any(|start| tokens.starts_with(start)) {
            code.push(*first);
            tokens = rest;
            continue;
        }
        let mut depth = 0;
        let last = tokens.iter().position(|token| {
            depth += i32::from(["(", "[", "{"].contains(token)) - i32::from([")", "]", "}"].contains(token));
            depth == 0 && [";", ",", "}"].contains(token)
        });
        tokens = &tokens[last.unwrap() + 1..];
    }
    code
}

/// The paths into the own crate that a file has, in `use` or elsewhere, each from the root of the crate.
pub(crate) fn paths_in(file: &str, mut tokens: &[&str], texts: &BTreeMap<String, String>) -> Vec<Vec<String>> {
    let mut module: Vec<String> = file.split("::").filter(|_| file != "lib").map(str::to_owned).collect();
    // For each open brace, whether it begins a module.
    let mut braces = Vec::new();
    let (mut paths, mut used) = (Vec::new(), BTreeMap::<String, Vec<String>>::new());
    loop {
        tokens = match tokens {
            [] => return paths,
            ["mod", name, "{", rest @ ..] => {
                module.push((*name).to_owned());
                braces.push(true);
                rest
            }
            ["{", rest @ ..] => {
                braces.push(false);
                rest
            }
            ["}", rest @ ..] => {
                module.truncate(module.len() - usize::from(braces.pop().unwrap()));
                rest
            }
            // `pub(in crate::a)` imports nothing.
            ["pub", "(", "in", rest @ ..] => &rest[rest.iter().position(|token| *token == ")").unwrap()..],
            [first, "::", ..] if first.starts_with(char::is_alphabetic) => {
                let child = [&module[..], &[(*first).to_owned()]].concat();
                let start = match *first {
                    "crate" => Some(Vec::new()),
                    "self" => Some(module.clone()),
                    "super" => module.split_last().map(|(_, parent)| parent.to_vec()),
                    _ if texts.contains_key(&child.join("::")) => Some(child),
                    _ => used.get(*first).cloned(),
                };
                let mut named = Vec::new();
                let rest = read_tree(&tokens[2..], start.clone().unwrap_or_default(), &mut named);
                for (name, path) in named.into_iter().filter(|_| start.is_some()) {
                    used.entry(name).or_insert_with(|| path.clone());
                    paths.push(path);
                }
                rest
            }
            [_, rest @ ..] => rest,
        };
    }
}

/// Reads `a::{b, c::{d, e as f}}` after `path`, adds each path with the name that it gets, and returns the other tokens.
fn read_tree<'a, 'b>(
    tokens: &'a [&'b str],
    mut path: Vec<String>,
    named: &mut Vec<(String, Vec<String>)>,
) -> &'a [&'b str] {
    match tokens {
        ["{", rest @ ..] => {
            let mut rest = rest;
            while rest[0] != "}" {
                rest = if rest[0] == "," { &rest[1..] } else { read_tree(rest, path.clone(), named) };
            }
            return &rest[1..];
        }
        ["super", ..] => path.truncate(path.len().saturating_sub(1)),
        ["<", ..] => {
            named.push((String::new(), path));
            return tokens;
        }
        ["self" | "*", ..] => {}
        _ => path.push(tokens[0].to_owned()),
    }
    let (name, rest) = match &tokens[1..] {
        ["::", rest @ ..] => return read_tree(rest, path, named),
        ["as", name, rest @ ..] => ((*name).to_owned(), rest),
        rest => (path.last().cloned().unwrap_or_default(), rest),
    };
    named.push((name, path));
    rest
}

/// Methods, each as its type and its name.
#[derive(Default)]
pub(crate) struct Methods<'a> {
    /// Without those of traits.
    pub(crate) defined: Vec<(&'a str, &'a str)>,
    /// On `self` or `Self`.
    pub(crate) called: Vec<(&'a str, &'a str)>,
}

/// The methods in the `impl` blocks of a file.
pub(crate) fn methods_in<'a>(mut tokens: &[&'a str]) -> Methods<'a> {
    let mut methods = Methods::default();
    // After other tokens, `impl` is part of a type.
    let begins_item = |at: usize, tokens: &[&str]| at == 0 || ["}", ";", "]"].contains(&tokens[at - 1]);
    while let Some(start) = (0..tokens.len()).find(|at| tokens[*at] == "impl" && begins_item(*at, tokens)) {
        let open = start + tokens[start..].iter().position(|token| *token == "{").unwrap();
        let head = outside_angle_brackets(&tokens[start..open]);
        let of = *head.iter().take_while(|token| **token != "where").last().unwrap();
        let mut depth = 0;
        let length = tokens[open..].iter().position(|token| {
            depth += i32::from(*token == "{") - i32::from(*token == "}");
            depth == 0
        });
        let (body, rest) = tokens[open..].split_at(length.unwrap());
        for window in body.windows(4) {
            match *window {
                ["fn", name, ..] if !head.contains(&"for") => methods.defined.push((of, name)),
                ["self", ".", name, "(" | "::"] | ["Self", "::", name, _] => methods.called.push((of, name)),
                _ => {}
            }
        }
        tokens = rest;
    }
    methods
}

fn outside_angle_brackets<'a>(tokens: &[&'a str]) -> Vec<&'a str> {
    let (mut depth, mut before, mut outside) = (0, "", Vec::new());
    for &token in tokens {
        match token {
            "<" => depth += 1,
            ">" if before != "-" => depth -= 1,
            _ if depth == 0 => outside.push(token),
            _ => {}
        }
        before = token;
    }
    outside
}
