//! The addresses for people who are listed, or are mistaken for somebody who is.

use comity_core::MemberId;
use comity_core::list::export::PublicEntry;
use comity_core::members::contact::Contact;

use super::words::Language;
use crate::proven::ProvenList;

/// A state that a reader can write to, with the reason and its addresses.
pub(crate) struct Addressee {
    pub(crate) state: String,
    pub(crate) is_proposer: bool,
    pub(crate) has_measure: bool,
    pub(crate) ways: Vec<AddressLine>,
}

/// One address.
pub(crate) struct AddressLine {
    pub(crate) label: &'static str,
    pub(crate) text: String,
    /// `None` if the address is not a link, or not a safe one.
    pub(crate) link: Option<String>,
}

/// The proposer, then each state that has or had a measure.
pub(crate) fn addressees(entry: &PublicEntry, proven: &ProvenList, language: Language) -> Vec<Addressee> {
    let mut members: Vec<MemberId> = entry.measures.iter().map(|(member, ..)| *member).collect();
    members.sort();
    members.dedup();
    let has_measure = |member: &MemberId| members.contains(member);
    let others = members.iter().copied().filter(|member| *member != entry.proposer);
    let addressee = |member: MemberId| Addressee {
        state: language.member(member),
        is_proposer: member == entry.proposer,
        has_measure: has_measure(&member),
        ways: ways(proven.contacts().get(&member).cloned().unwrap_or_default(), language),
    };
    std::iter::once(entry.proposer).chain(others).map(addressee).collect()
}

fn ways(contact: Contact, language: Language) -> Vec<AddressLine> {
    let words = language.words();
    let email = contact.email.map(|text| AddressLine { label: words.by_email, link: mail_link(&text), text });
    let web = contact.web.map(|text| AddressLine { label: words.on_the_web, link: web_link(&text), text });
    let post = contact.post.map(|text| AddressLine { label: words.by_post, link: None, text });
    email.into_iter().chain(web).chain(post).collect()
}

/// INVARIANT: a link is always one email address or an `https` URL, whatever a member gave as its address.
fn mail_link(text: &str) -> Option<String> {
    let is_plain =
        |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || b"._+-".contains(&b));
    let (mailbox, host) = text.split_once('@')?;
    // Some mail programs read a plus sign as a space.
    (is_plain(mailbox) && is_plain(host)).then(|| format!("mailto:{}", text.replace('+', "%2B")))
}

fn web_link(text: &str) -> Option<String> {
    let rest = text.strip_prefix("https://")?;
    let host = rest.split(['/', '?', '#']).next().filter(|host| !host.is_empty() && !host.contains('@'))?;
    let is_plain = rest.bytes().all(|b| b.is_ascii_graphic() && !b"\"'<>\\`".contains(&b));
    (is_plain && host.contains('.')).then(|| text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_email_addresses_and_https_urls_become_links() {
        let linked = |email: &str, web: &str| {
            let contact = Contact { email: Some(email.into()), web: Some(web.into()), post: Some("1 Street".into()) };
            ways(contact, Language::French).into_iter().filter_map(|way| way.link).collect::<Vec<_>>()
        };
        assert_eq!(
            linked("a+b@ministry.example", "https://ministry.example/x?y=1"),
            ["mailto:a%2Bb@ministry.example", "https://ministry.example/x?y=1"]
        );
        for (email, web) in [
            ("javascript:alert(1)@x", "javascript:alert(1)"),
            ("a@b?bcc=c@d", "https://ministry.example@other.example/"),
            ("a b@c", "https://ministry.example/\"onclick=x"),
            ("", "http://ministry.example"),
        ] {
            assert!(linked(email, web).is_empty(), "{email} {web}");
        }
    }
}
