//! The address of a member for the public.

use serde::{Deserialize, Serialize};

use crate::subjects::subject::check_text;
use crate::values::violation::{Cause, FieldProblem, Violations};

/// At least one of the three must be given. The address is printed, used in links and copied by others. So it must not contain markup or
/// line breaks, and links must be to `https` pages.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Contact {
    /// Such as `sanctions@ministry.example`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Such as `https://ministry.example/sanctions`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub web: Option<String>,
    /// In one line, such as `1 Example Street, 75007 Paris, France`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub post: Option<String>,
}

impl Contact {
    /// The longest e-mail address that mail servers accept.
    const EMAIL_MAX_BYTES: usize = 254;
    const WEB_MAX_BYTES: usize = 500;
    const POST_MAX_CHARS: usize = 300;

    /// Adds every problem, and what is expected instead.
    pub fn check(&self, at: &str, v: &mut Violations) {
        if *self == Self::default() {
            v.push(
                at,
                FieldProblem::Required
                    .explained("names no address: give an e-mail address, a web page or a postal address"),
            );
        }
        if let Some(email) = &self.email
            && !is_email(email)
        {
            v.push(
                format!("{at}.email"),Cause::Email.explained(format!(
                    "`{}`: expected one e-mail address of letters, digits and `.`, `_`, `+`, `-`, at most {} bytes, such as \
                     sanctions@ministry.example",
                    safe_excerpt(email),
                    Self::EMAIL_MAX_BYTES
                )));
        }
        if let Some(web) = &self.web
            && !is_web(web)
        {
            v.push(
                format!("{at}.web"),Cause::WebAddress.explained(format!(
                    "`{}`: expected the address of a page that begins with https:// and a host's name, without spaces, quotes or angle \
                     brackets, at most {} bytes, such as https://ministry.example/sanctions",
                    safe_excerpt(web),
                    Self::WEB_MAX_BYTES
                )));
        }
        if let Some(post) = &self.post {
            check_post(post, &format!("{at}.post"), v);
        }
    }
}

impl std::fmt::Display for Contact {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let parts = [&self.email, &self.web, &self.post].into_iter().flatten().map(String::as_str);
        f.pad(&parts.collect::<Vec<_>>().join("; "))
    }
}

/// The beginning of a text, without characters that control a terminal or a page.
fn safe_excerpt(text: &str) -> String {
    text.chars().take(80).map(|c| if c.is_control() || is_invisible(c) { '\u{FFFD}' } else { c }).collect()
}

pub(crate) fn is_invisible(c: char) -> bool {
    matches!(c, '\u{200B}'..='\u{200F}' | '\u{2028}'..='\u{202E}' | '\u{2060}'..='\u{206F}' | '\u{FEFF}')
}

/// A name with at least two labels. The last one must have a letter, so that numbers are refused.
fn is_host(host: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    let has_letter = |label: &str| label.bytes().any(|b| b.is_ascii_alphabetic());
    host.len() <= 253
        && host.split('.').count() >= 2
        && host.split('.').all(is_label)
        && host.rsplit('.').next().is_some_and(has_letter)
}

fn is_email(text: &str) -> bool {
    let Some((local, host)) = text.split_once('@') else { return false };
    let is_local = (1..=64).contains(&local.len())
        && local.split('.').all(|part| !part.is_empty())
        && local.bytes().all(|b| b.is_ascii_alphanumeric() || b"._+-".contains(&b));
    text.len() <= Contact::EMAIL_MAX_BYTES && is_local && is_host(host)
}

fn is_web(text: &str) -> bool {
    let Some(rest) = text.strip_prefix("https://") else { return false };
    let end = rest.find(['/', '?', '#']).unwrap_or(rest.len());
    let (authority, path) = rest.split_at(end);
    let (host, port) = authority.split_once(':').unwrap_or((authority, "443"));
    let is_port = port.bytes().all(|b| b.is_ascii_digit()) && port.parse::<u16>().is_ok_and(|port| port != 0);
    // The characters that RFC 3986 allows in a path, without quotes.
    let is_path = path.bytes().all(|b| b.is_ascii_alphanumeric() || b"/?#-._~%!$&()*+,;=:@".contains(&b));
    text.len() <= Contact::WEB_MAX_BYTES && is_host(host) && is_port && is_path
}

fn check_post(post: &str, at: &str, v: &mut Violations) {
    const EXAMPLE: &str = "such as 1 Example Street, 75007 Paris, France";
    if post.contains(['\n', '\r', '\u{0B}', '\u{0C}', '\u{85}', '\u{2028}', '\u{2029}']) {
        return v.push(
            at,
            Cause::PostalAddress.explained(format!("holds a line break: write it in one line with commas, {EXAMPLE}")),
        );
    }
    let before = v.as_slice().len();
    check_text(v, at, post, Contact::POST_MAX_CHARS);
    if v.as_slice().len() > before {
        return;
    }
    if post.chars().any(is_invisible) {
        return v.push(
            at,
            FieldProblem::InvisibleCharacter
                .explained(format!("contains an invisible character: type it again, {EXAMPLE}")),
        );
    }
    if post.contains(['<', '>']) || has_character_reference(post) {
        return v.push(
            at,
            Cause::PostalAddress
                .explained(format!("holds markup: write plain text without `<`, `>` and `&...;`, {EXAMPLE}")),
        );
    }
    let lower = post.to_lowercase();
    let is_link = lower.contains("://") || ["javascript:", "data:", "vbscript:"].iter().any(|s| lower.contains(s));
    if is_link {
        v.push(
            at,
            Cause::PostalAddress
                .explained(format!("holds a link: a page belongs under web, and here a postal address, {EXAMPLE}")),
        );
    }
}

/// Whether a browser would read a part of it as another character, such as `&lt;` or `&#60;`.
fn has_character_reference(text: &str) -> bool {
    text.split('&').skip(1).any(|after| {
        let name = after.split(';').next().filter(|name| name.len() < after.len());
        name.is_some_and(|name| !name.is_empty() && name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'#'))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problem(contact: &Contact) -> Option<String> {
        let mut v = Violations::default();
        contact.check("contact", &mut v);
        v.as_slice().first().map(|v| format!("{}: {}", v.field, v.description))
    }

    fn part(name: &str, text: &str) -> Contact {
        let text = Some(text.to_owned());
        match name {
            "email" => Contact { email: text, ..Contact::default() },
            "web" => Contact { web: text, ..Contact::default() },
            _ => Contact { post: text, ..Contact::default() },
        }
    }

    #[test]
    fn valid_addresses_are_accepted_unchanged() {
        for (name, text) in [
            ("email", "sanctions@ministry.example"),
            ("email", "droit.sanctions+liste@diplomatie.gouv.fr"),
            ("web", "https://ministry.example"),
            ("web", "https://ministry.example:8443/sanctions/contact?lang=fr#write"),
            ("web", "https://xn--bcher-kva.example/"),
            ("post", "37 quai d'Orsay, 75007 Paris, France"),
            ("post", "Министерство, Москва; Justice & Security"),
            ("post", "وزارة الخارجية، عمّان"),
        ] {
            assert_eq!(problem(&part(name, text)), None, "{text}");
        }
    }

    #[test]
    fn invalid_addresses_are_refused_with_an_example() {
        let email = "such as sanctions@ministry.example";
        let web = "such as https://ministry.example/sanctions";
        for (name, text, right) in [
            ("email", "", email),
            ("email", "ministry.example", email),
            ("email", "<b>sanctions</b>@ministry.example", email),
            ("email", "a@ministry.example\nBcc: b@other.example", email),
            ("email", "a@ministry.example,b@ministry.example", email),
            ("email", "javascript:alert(1)@ministry.example", email),
            ("email", "mailto:a@ministry.example", email),
            ("email", "a@localhost", email),
            ("email", "a..b@ministry.example", email),
            ("web", "", web),
            ("web", "javascript:alert(1)", web),
            ("web", "JavaScript://ministry.example/%0Aalert(1)", web),
            ("web", "data:text/html,<script>alert(1)</script>", web),
            ("web", "http://ministry.example", web),
            ("web", "https://ministry.example/\"onclick=alert(1)", web),
            ("web", "https://ministry.example/<b>", web),
            ("web", "https://ministry.example/a b", web),
            ("web", "https://ministry.example/\nx", web),
            ("web", "https://ministry.example@other.example/", web),
            ("web", "https://ministry.example\\@other.example/", web),
            ("web", "https://127.0.0.1/", web),
            ("web", "https://ministry.example:0/", web),
            ("post", " ", "is empty"),
            ("post", "1 Example Street\n75007 Paris", "in one line with commas"),
            ("post", "1 Example Street\u{2028}75007 Paris", "in one line with commas"),
            ("post", "<a href=x>1 Example Street</a>", "plain text"),
            ("post", "1 Example Street &lt;b&gt;", "plain text"),
            ("post", "1 Example Street &#60;b", "plain text"),
            ("post", "see javascript:alert(1)", "a postal address"),
            ("post", "see https://ministry.example", "a postal address"),
            ("post", "1 \u{202E}teertS", "remove it"),
            ("post", "1\u{200B} Street", "type it again"),
            ("post", &"x".repeat(301), "at most 300"),
        ] {
            let found = problem(&part(name, text)).unwrap_or_else(|| panic!("taken: {name} {text:?}"));
            assert!(found.starts_with(&format!("contact.{name}: ")) && found.contains(right), "{text:?}: {found}");
            assert!(!found.chars().any(char::is_control), "{found:?}");
        }
        assert!(problem(&Contact::default()).unwrap().contains("give an e-mail address"));
    }
}
