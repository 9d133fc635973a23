//! The messages. They say only that something waits, and the earliest deadline.

use std::fmt::Write as _;

use comity_core::Timestamp;
use serde::Deserialize;

/// RFC 2045, section 6.7: a line has at most 76 characters, including the `=` of a soft line break.
const ENCODED_LINE_MAX: usize = 75;

/// The language of a notification.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    #[default]
    En,
    Fr,
}

/// A message to one person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Message {
    /// INVARIANT: ASCII, so that a mail header needs no encoding.
    subject: &'static str,
    language: Language,
    /// In UTF-8, with a line feed at the end of each line.
    pub(crate) text: String,
}

const OPEN_PROGRAM: [&str; 2] = [
    "To see it, open the console: click its icon, or type",
    "Pour le voir, ouvrez la console : cliquez sur son icône, ou tapez",
];
const OPEN_ADDRESS: [&str; 2] = ["To see it, open the console at", "Pour le voir, ouvrez la console à l’adresse"];
const CLOSING: [&str; 2] = [
    "This message says no more on purpose. Nobody reads answers to it.",
    "Ce message n’en dit volontairement pas plus. Personne ne lit les réponses.",
];

const MONTHS: [[&str; 12]; 2] = [
    [
        "January",
        "February",
        "March",
        "April",
        "May",
        "June",
        "July",
        "August",
        "September",
        "October",
        "November",
        "December",
    ],
    [
        "janvier",
        "février",
        "mars",
        "avril",
        "mai",
        "juin",
        "juillet",
        "août",
        "septembre",
        "octobre",
        "novembre",
        "décembre",
    ],
];

impl Message {
    /// Says that something waits, with the earliest deadline. `console` is the address of the node's own console.
    pub(crate) fn waits(language: Language, until: Option<Timestamp>, console: Option<&str>) -> Self {
        let subject = language.of(["Something waits for you in comity", "Quelque chose vous attend dans comity"]);
        let first = until.map(|until| match language {
            Language::En => format!(" The first date is {}.", instant(language, until)),
            Language::Fr => format!(" La première échéance est le {}.", instant(language, until)),
        });
        let (open, place) = console.map_or((OPEN_PROGRAM, "comity console"), |address| (OPEN_ADDRESS, address));
        let (first, open, closing) = (first.unwrap_or_default(), language.of(open), language.of(CLOSING));
        let text = format!("{subject}.{first}\n\n{open}\n\n    {place}\n\n{closing}\n");
        Self { subject, language, text }
    }

    /// A test message.
    pub(crate) fn test(language: Language) -> Self {
        let subject = language.of(["A test of the messages from comity", "Essai des messages de comity"]);
        let text = language.of([
            "This is a test. It shows that messages from comity reach you. Nothing waits because of it.\n",
            "Ceci est un essai. Il montre que les messages de comity vous parviennent. Rien ne vous attend pour autant.\n",
        ]);
        Self { subject, language, text: text.to_owned() }
    }

    /// As a mail for `sendmail -t`, which adds date and id, and converts the line ends.
    pub(crate) fn to_mail(&self, from: Option<&str>, to: &str) -> String {
        let from = from.map(|from| format!("From: {from}\n")).unwrap_or_default();
        format!(
            "{from}To: {to}\nSubject: {}\nAuto-Submitted: auto-generated\nMIME-Version: 1.0\nContent-Type: text/plain; charset=utf-8\n\
             Content-Transfer-Encoding: quoted-printable\nContent-Language: {}\n\n{}",
            self.subject,
            self.language.of(["en", "fr"]),
            quoted_printable(&self.text)
        )
    }
}

impl Language {
    fn of<T: Copy>(self, [english, french]: [T; 2]) -> T {
        match self {
            Self::En => english,
            Self::Fr => french,
        }
    }
}

/// `4 March 2027, 14:05 UTC`, `4 mars 2027 à 14 h 05 (UTC)`.
fn instant(language: Language, at: Timestamp) -> String {
    let at = at.to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC);
    let month =
        usize::try_from(at.month()).ok().and_then(|month| language.of(MONTHS).get(month.checked_sub(1)?).copied());
    let (day, month, year, hour, minute) = (at.day(), month.unwrap_or_default(), at.year(), at.hour(), at.minute());
    match language {
        Language::En => format!("{day} {month} {year}, {hour:02}:{minute:02} UTC"),
        Language::Fr => {
            let first = if day == 1 { "er" } else { "" };
            format!("{day}{first} {month} {year} à {hour} h {minute:02} (UTC)")
        }
    }
}

/// RFC 2045, section 6.7: text that passes every mail server as ASCII.
fn quoted_printable(text: &str) -> String {
    let mut encoded = String::new();
    for line in text.split_inclusive('\n') {
        let (line, end) = line.strip_suffix('\n').map_or((line, ""), |line| (line, "\n"));
        let mut length = 0;
        for (at, byte) in line.bytes().enumerate() {
            let is_plain = matches!(byte, b'!'..=b'<' | b'>'..=b'~') || (byte == b' ' && at + 1 < line.len());
            let width = if is_plain { 1 } else { 3 };
            if length + width > ENCODED_LINE_MAX {
                encoded.push_str("=\n");
                length = 0;
            }
            length += width;
            if is_plain {
                encoded.push(char::from(byte));
            } else {
                // Writing to a text does not fail.
                let _ = write!(encoded, "={byte:02X}");
            }
        }
        encoded.push_str(end);
    }
    encoded
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decoded(encoded: &str) -> String {
        let text = encoded.replace("=\n", "");
        let mut bytes = Vec::new();
        let mut rest = text.bytes();
        while let Some(byte) = rest.next() {
            if byte != b'=' {
                bytes.push(byte);
                continue;
            }
            let digits = [rest.next().unwrap(), rest.next().unwrap()];
            bytes.push(u8::from_str_radix(std::str::from_utf8(&digits).unwrap(), 16).unwrap());
        }
        String::from_utf8(bytes).unwrap()
    }

    #[test]
    fn a_message_has_the_deadline_and_no_details() {
        let until = Some("2027-08-01T04:05:59Z".parse().unwrap());
        let english = Message::waits(Language::En, until, None).text;
        assert!(
            english.starts_with("Something waits for you in comity. The first date is 1 August 2027, 04:05 UTC.\n\n")
        );
        let french = Message::waits(Language::Fr, until, None).text;
        assert!(french.contains("La première échéance est le 1er août 2027 à 4 h 05 (UTC).\n"), "{french}");
        let served = Message::waits(Language::En, None, Some("https://desk.example/")).text;
        assert!(served.contains("\n    https://desk.example/\n") && !served.contains("comity console"), "{served}");
        let open = Message::waits(Language::En, None, None).text;
        assert!(open.starts_with("Something waits for you in comity.\n\nTo see it, open the console"), "{open}");
    }

    #[test]
    fn a_mail_is_ascii_with_short_lines_and_decodes_to_its_text() {
        for message in [Message::waits(Language::Fr, Some(Timestamp::MAX), None), Message::test(Language::Fr)] {
            let mail = message.to_mail(Some("comity@ministry.example"), "desk@ministry.example");
            assert!(mail.is_ascii() && !mail.contains('\r'), "{mail}");
            assert!(mail.lines().all(|line| line.len() <= 76), "{mail}");
            let (head, body) = mail.split_once("\n\n").unwrap();
            assert!(head.starts_with("From: comity@ministry.example\nTo: desk@ministry.example\nSubject: "), "{head}");
            assert_eq!(decoded(body), message.text);
        }
        assert!(Message::test(Language::En).to_mail(None, "desk@ministry.example").starts_with("To: "));
    }

    #[test]
    fn encoded_texts_decode_unchanged() {
        for text in ["", ".\n", "a = b \n", "é".repeat(100).as_str(), &format!("{}\n\n x", "a".repeat(76)), "\t\r\n "]
        {
            let encoded = quoted_printable(text);
            assert!(encoded.lines().all(|line| line.len() <= 76 && line.trim_end() == line), "{encoded}");
            assert_eq!(decoded(&encoded), text);
        }
    }
}
