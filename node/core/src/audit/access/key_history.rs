//! The keys that one name has used in one role on one port. Two holders of a name show as an older key that is used
//! after a newer one.

use serde::{Deserialize, Serialize};

use crate::audit::access::certificate::LoggedCertificate;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// How many keys are remembered. A forgotten one is still older by the date of its certificate.
const KEYS_MAX: usize = 32;

/// The last keys of a name, a role and a port.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyHistory {
    /// In the order of their first use, each with the date of its newest certificate.
    keys: Vec<(Hex32, Timestamp)>,
    /// That of the last connection.
    last: Option<Hex32>,
}

/// How the key of a connection relates to those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyUse {
    /// It is the last connection's, or the newest one.
    Usual,
    /// It was not used before, and no newer one was.
    New,
    /// Another key was used before that is newer.
    Older {
        /// That other key.
        newer: Hex32,
    },
}

impl KeyHistory {
    /// Whether it is one of the last keys.
    pub fn has(&self, key: Hex32) -> bool {
        self.keys.iter().any(|(known, _)| *known == key)
    }

    /// Notes a connection. A key is newer than another if it was first used later, or if its certificate was issued
    /// later: whoever issues a certificate chooses its date, and whoever holds one chooses when to use it.
    pub fn take(&mut self, certificate: &LoggedCertificate) -> KeyUse {
        let &LoggedCertificate { key, issued, .. } = certificate;
        let place = self.keys.iter().position(|(known, _)| *known == key);
        let is_newer = |(at, (other, other_issued)): &(usize, &(Hex32, Timestamp))| {
            *other != key && (place.is_some_and(|place| *at > place) || *other_issued > issued)
        };
        let newer = self.keys.iter().enumerate().rfind(is_newer).map(|(_, (newer, _))| *newer);
        match place.and_then(|place| self.keys.get_mut(place)) {
            Some((_, newest)) => *newest = issued.max(*newest),
            None => self.keys.push((key, issued)),
        }
        self.keys.drain(..self.keys.len().saturating_sub(KEYS_MAX));
        match (self.last.replace(key) == Some(key), newer, place) {
            (true, ..) | (false, None, Some(_)) => KeyUse::Usual,
            (false, None, None) => KeyUse::New,
            (false, Some(newer), _) => KeyUse::Older { newer },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// For each pair of a key and a day of issue: `.` if it is usual, `+` if it is new, or else the newer key.
    fn uses(connections: impl IntoIterator<Item = (u8, i64)>) -> String {
        let mut history = KeyHistory::default();
        let take = |(key, day): (u8, i64)| {
            let issued = Timestamp::from_micros(day * 86_400_000_000).unwrap();
            match history.take(&LoggedCertificate { key: Hex32([key; 32]), serial: String::new(), issued }) {
                KeyUse::Usual => ".".to_owned(),
                KeyUse::New => "+".to_owned(),
                KeyUse::Older { newer } => newer.0[0].to_string(),
            }
        };
        connections.into_iter().map(take).collect()
    }

    #[test]
    fn only_a_change_to_an_older_key_stands_out() {
        assert_eq!(uses([(1, 1), (1, 1), (2, 5), (2, 9), (3, 10)]), "+.+.+", "renewals");
        assert_eq!(uses([(1, 1), (2, 2), (1, 1), (1, 1), (2, 2), (1, 1)]), "++2..2", "two holders");
        assert_eq!(uses([(1, 1), (2, 2), (1, 3)]), "++2", "the holder has renewed, and kept the key");
        assert_eq!(uses([(1, 1), (3, 6), (2, 5)]), "++3", "the holder's next key was issued before the other one");
        assert_eq!(uses([(1, 5), (2, 1), (1, 5)]), "+12", "a certificate with an earlier date");
    }

    #[test]
    fn many_new_keys_do_not_make_an_old_one_new() {
        assert!(uses((1..=50).map(|key| (key, key.into())).chain([(1, 1)])).ends_with("+50"));
    }
}
