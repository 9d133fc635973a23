//! Checks that an SVG file only draws. It reads tags and attributes and nothing else, so that the node needs no XML parser.

pub(crate) const NAMESPACE: &str = "http://www.w3.org/2000/svg";

/// The elements that run code, embed a document, or change an attribute after the check.
const ACTIVE_ELEMENTS: [&str; 11] =
    ["script", "handler", "listener", "foreignobject", "iframe", "embed", "object", "set", "animate", "form", "meta"];
/// How the references begin that stay inside the file.
const INNER_REFERENCES: [&str; 3] = ["#", "data:image/png;", "data:image/jpeg;"];

#[derive(Debug)]
pub(crate) enum SvgRefusal<'a> {
    Malformed,
    Active(&'a str),
    External,
}

pub(crate) fn check(text: &str) -> Result<(), SvgRefusal<'_>> {
    let mut rest = text.trim_start_matches('\u{FEFF}').trim_start();
    // XML has no such characters. In some encodings they switch the character set, and could hide a name from this check.
    if !rest.starts_with('<') || rest.contains(|c: char| c < ' ' && !matches!(c, '\t' | '\n' | '\r')) {
        return Err(SvgRefusal::Malformed);
    }
    let (mut open, mut has_root) = (Vec::new(), false);
    while let Some((_, markup)) = rest.split_once('<') {
        rest = if let Some(comment) = markup.strip_prefix("!--") {
            split(comment, "-->")?.1
        } else if let Some(data) = markup.strip_prefix("![CDATA[") {
            split(data, "]]>")?.1
        } else if markup.starts_with("?xml-stylesheet") {
            return Err(SvgRefusal::Active("xml-stylesheet"));
        } else if markup.starts_with('?') {
            split(markup, "?>")?.1
        } else if markup.starts_with('!') {
            let (declaration, after) = declaration(markup)?;
            // Entities could hide elements from this check.
            if declaration.contains('[') || !declaration.starts_with("!DOCTYPE") {
                return Err(SvgRefusal::Active("ENTITY"));
            }
            after
        } else if let Some(end) = markup.strip_prefix('/') {
            let (name, after) = split(end, ">")?;
            if open.pop() != Some(name.trim_end()) {
                return Err(SvgRefusal::Malformed);
            }
            after
        } else {
            let (tag, after) = start_tag(markup)?;
            if open.is_empty() && (has_root || tag.name != "svg" || !tag.has_namespace) {
                return Err(SvgRefusal::Malformed);
            }
            has_root = true;
            open.extend((!tag.is_closed).then_some(tag.name));
            after
        };
    }
    if has_root && open.is_empty() { Ok(()) } else { Err(SvgRefusal::Malformed) }
}

/// Splits at the first `>` outside quotes.
fn declaration(markup: &str) -> Result<(&str, &str), SvgRefusal<'_>> {
    let mut quote = None;
    let is_end = |c: char| {
        match quote {
            Some(open) if c == open => quote = None,
            None if matches!(c, '"' | '\'') => quote = Some(c),
            _ => {}
        }
        quote.is_none() && c == '>'
    };
    markup.split_once(is_end).ok_or(SvgRefusal::Malformed)
}

struct StartTag<'a> {
    name: &'a str,
    /// Without it, browsers draw nothing.
    has_namespace: bool,
    is_closed: bool,
}

/// Reads what follows `<`, and returns the text after the tag.
fn start_tag(markup: &str) -> Result<(StartTag<'_>, &str), SvgRefusal<'_>> {
    let end = markup.find(|c: char| c.is_whitespace() || c == '/' || c == '>');
    let (name, mut rest) = end.and_then(|end| markup.split_at_checked(end)).ok_or(SvgRefusal::Malformed)?;
    if ACTIVE_ELEMENTS.contains(&local_name(name).as_str()) {
        return Err(SvgRefusal::Active(name));
    }
    let mut has_namespace = false;
    loop {
        rest = rest.trim_start();
        if let Some(after) = rest.strip_prefix('>').or_else(|| rest.strip_prefix("/>")) {
            return Ok((StartTag { name, has_namespace, is_closed: rest.starts_with('/') }, after));
        }
        let (attribute, quoted) = split(rest, "=")?;
        let (attribute, quoted) = (attribute.trim_end(), quoted.trim_start());
        let (quote, quoted) = quoted.split_at_checked(1).ok_or(SvgRefusal::Malformed)?;
        if !matches!(quote, "\"" | "'") || attribute.contains(['<', '>', ' ']) {
            return Err(SvgRefusal::Malformed);
        }
        let (value, after) = split(quoted, quote)?;
        let local = local_name(attribute);
        if local.starts_with("on") {
            return Err(SvgRefusal::Active(attribute));
        }
        if matches!(local.as_str(), "href" | "src") && !INNER_REFERENCES.iter().any(|inner| value.starts_with(inner)) {
            return Err(SvgRefusal::External);
        }
        has_namespace |= attribute == "xmlns" && value == NAMESPACE;
        rest = after;
    }
}

fn split<'a>(text: &'a str, end: &str) -> Result<(&'a str, &'a str), SvgRefusal<'a>> {
    text.split_once(end).ok_or(SvgRefusal::Malformed)
}

/// A name without its prefix, in lower case.
fn local_name(name: &str) -> String {
    name.rsplit(':').next().unwrap_or(name).to_ascii_lowercase()
}
