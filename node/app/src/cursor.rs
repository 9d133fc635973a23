//! Authenticated positions: cursors with which a partner resumes a stream, and page tokens for people. Only this node
//! can make them.

use comity_core::{MemberId, Timestamp};
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;
use zeroize::Zeroizing;

const TAG_BYTES: usize = 16;
const MARK_BYTES: usize = 8;

/// Makes and reads cursors. A cursor has an item's number, a mark derived from the time of its release, and a MAC over
/// both. Cursors of the first release have no mark.
pub(crate) struct Cursors {
    key: Zeroizing<[u8; 32]>,
}

/// A partner's position, read from a valid cursor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Position {
    /// The number of the last item that it stored.
    pub(crate) number: u64,
    mark: Option<[u8; MARK_BYTES]>,
}

impl Cursors {
    /// The key is derived from a secret of this node, so that cursors stay valid after a restart.
    pub(crate) fn new(secret: &[u8; 32]) -> Self {
        let mut mac = mac(secret);
        mac.update(b"comity-cursor-key/1");
        Self { key: Zeroizing::new(mac.finalize().into_bytes().into()) }
    }

    /// The cursor of a partner that has everything up to `number`, which was released at `given`.
    pub(crate) fn seal(&self, partner: MemberId, number: u64, given: Option<Timestamp>) -> Vec<u8> {
        let mark = self.mark(partner, number, given);
        let mut cursor = number.to_be_bytes().to_vec();
        cursor.extend(mark);
        cursor.extend(self.tag(partner, number, Some(&mark)).finalize().into_bytes().iter().take(TAG_BYTES));
        cursor
    }

    /// The position in a cursor; `None` if this node did not make it for this partner.
    pub(crate) fn open(&self, partner: MemberId, cursor: &[u8]) -> Option<Position> {
        let (number, rest) = cursor.split_first_chunk::<8>()?;
        let number = u64::from_be_bytes(*number);
        let (mark, tag) = match rest.len().checked_sub(TAG_BYTES)? {
            0 => (None, rest),
            MARK_BYTES => rest.split_first_chunk::<MARK_BYTES>().map(|(mark, tag)| (Some(*mark), tag))?,
            _ => return None,
        };
        self.tag(partner, number, mark.as_ref()).verify_truncated_left(tag).ok()?;
        Some(Position { number, mark })
    }

    /// Whether the cursor's item was released at `given`. A store that was restored from a copy reuses numbers, so the
    /// number alone is not enough.
    pub(crate) fn is_same_history(&self, partner: MemberId, position: Position, given: Option<Timestamp>) -> bool {
        position.mark.is_none_or(|mark| mark == self.mark(partner, position.number, given))
    }

    fn mark(&self, partner: MemberId, number: u64, given: Option<Timestamp>) -> [u8; MARK_BYTES] {
        let mut mac = mac(&self.key);
        mac.update(b"given\0");
        mac.update(partner.as_str().as_bytes());
        mac.update(&[0]);
        mac.update(&number.to_be_bytes());
        mac.update(&given.map_or(i64::MIN, Timestamp::as_micros).to_be_bytes());
        let mut mark = [0; MARK_BYTES];
        for (to, from) in mark.iter_mut().zip(mac.finalize().into_bytes()) {
            *to = from;
        }
        mark
    }

    fn tag(&self, partner: MemberId, number: u64, mark: Option<&[u8; MARK_BYTES]>) -> Hmac<Sha256> {
        let mut mac = mac(&self.key);
        mac.update(partner.as_str().as_bytes());
        mac.update(&[0]);
        mac.update(&number.to_be_bytes());
        if let Some(mark) = mark {
            mac.update(mark);
        }
        mac
    }
}

/// Makes and reads page tokens. The position is encrypted, because the distance between two positions would reveal how
/// many items are hidden.
pub(crate) struct Tokens {
    key: Zeroizing<[u8; 32]>,
}

impl Tokens {
    /// The key is derived from a secret of this node, so that tokens stay valid after a restart.
    pub(crate) fn new(secret: &[u8; 32]) -> Self {
        let mut mac = mac(secret);
        mac.update(b"comity-page-token-key/1");
        Self { key: Zeroizing::new(mac.finalize().into_bytes().into()) }
    }

    /// A token for a position, valid only for this list and person.
    pub(crate) fn seal(&self, list: &str, person: &str, position: u64) -> String {
        // The pad is derived from the tag, which is a MAC of list, person and position.
        let tag = self.tag(list, person, position);
        let pad = self.pad(&tag);
        let hidden = position ^ pad;
        let mut token = tag.to_vec();
        token.extend_from_slice(&hidden.to_be_bytes());
        hex::encode(token)
    }

    /// The position; `None` if this node did not make the token for this person and list.
    pub(crate) fn open(&self, list: &str, person: &str, token: &str) -> Option<u64> {
        let token = hex::decode(token).ok()?;
        let (tag, hidden) = token.split_first_chunk::<TAG_BYTES>()?;
        let position = u64::from_be_bytes(hidden.try_into().ok()?) ^ self.pad(tag);
        let mut mac = mac(&self.key);
        update(&mut mac, list, person, position);
        mac.verify_truncated_left(tag).ok()?;
        Some(position)
    }

    /// A short digest with which nobody but this node can test a guess.
    pub(crate) fn digest(&self, bytes: &[u8]) -> u64 {
        self.number(b"digest\0", bytes)
    }

    fn tag(&self, list: &str, person: &str, position: u64) -> [u8; TAG_BYTES] {
        let mut mac = mac(&self.key);
        update(&mut mac, list, person, position);
        let mut tag = [0; TAG_BYTES];
        for (to, from) in tag.iter_mut().zip(mac.finalize().into_bytes()) {
            *to = from;
        }
        tag
    }

    fn pad(&self, tag: &[u8; TAG_BYTES]) -> u64 {
        self.number(b"pad\0", tag)
    }

    fn number(&self, purpose: &[u8], bytes: &[u8]) -> u64 {
        let mut mac = mac(&self.key);
        mac.update(purpose);
        mac.update(bytes);
        mac.finalize().into_bytes().iter().take(8).fold(0, |pad, byte| (pad << 8) | u64::from(*byte))
    }
}

fn update(mac: &mut Hmac<Sha256>, list: &str, person: &str, position: u64) {
    for part in [list, person] {
        mac.update(part.as_bytes());
        mac.update(&[0]);
    }
    mac.update(&position.to_be_bytes());
}

fn mac(key: &[u8; 32]) -> Hmac<Sha256> {
    // INVARIANT: a 32-byte key is never longer than SHA-256's block, so it is taken as it is.
    let mut block = [0; 64];
    for (to, from) in block.iter_mut().zip(key) {
        *to = *from;
    }
    Hmac::new(&block.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_is_valid_for_one_partner_and_one_node() {
        let (de, ca): (MemberId, MemberId) = ("DE".parse().unwrap(), "CA".parse().unwrap());
        let cursors = Cursors::new(&[1; 32]);
        let cursor = cursors.seal(de, 7, None);
        assert_eq!(cursors.open(de, &cursor).map(|position| position.number), Some(7));
        assert_eq!(cursors.open(de, &[]), None);
        assert_eq!(cursors.open(ca, &cursor), None);
        assert_eq!(Cursors::new(&[2; 32]).open(de, &cursor), None);
        for n in 0..cursor.len() {
            let mut bent = cursor.clone();
            bent[n] ^= 1;
            assert_eq!(cursors.open(de, &bent), None);
        }
        for length in 0..cursor.len() {
            assert_eq!(cursors.open(de, &cursor[..length]), None);
        }
        assert_eq!(cursors.open(de, &[cursor.as_slice(), &[0]].concat()), None);
    }

    #[test]
    fn a_reused_number_does_not_match_the_old_cursor() {
        let de: MemberId = "DE".parse().unwrap();
        let cursors = Cursors::new(&[1; 32]);
        let at = |second: i64| Timestamp::from_micros(second * 1_000_000);
        for (given, others) in [(at(1), [at(2), None]), (None, [at(1), at(2)])] {
            let position = cursors.open(de, &cursors.seal(de, 7, given)).unwrap();
            assert!(cursors.is_same_history(de, position, given));
            assert!(others.iter().all(|other| !cursors.is_same_history(de, position, *other)));
        }
    }

    /// A cursor of the first release: for DE, number 7, from a node whose key is 32 bytes of 1.
    #[test]
    fn a_cursor_of_the_first_release_is_known() {
        let cursors = Cursors::new(&[1; 32]);
        let released = hex::decode("00000000000000076ea2304ce03e49075c7cf13378684d67").unwrap();
        let de = "DE".parse().unwrap();
        let position = cursors.open(de, &released).unwrap();
        assert_eq!(position.number, 7);
        assert!(
            cursors.is_same_history(de, position, None)
                && cursors.is_same_history(de, position, Timestamp::from_micros(1))
        );
    }

    #[test]
    fn a_page_token_is_bound_to_person_and_list_and_hides_its_position() {
        let tokens = Tokens::new(&[7; 32]);
        for position in [0, 1, 2, 1_000_000, u64::MAX] {
            let token = tokens.seal("records", "desk-7", position);
            assert_eq!(tokens.open("records", "desk-7", &token), Some(position));
            assert_eq!(tokens.open("records", "desk-8", &token), None);
            assert_eq!(tokens.open("copies", "desk-7", &token), None);
            assert!(!token.contains(&hex::encode(position.to_be_bytes())));
            let mut bent = hex::decode(&token).unwrap();
            bent[20] ^= 1;
            assert_eq!(tokens.open("records", "desk-7", &hex::encode(bent)), None);
        }
        assert_eq!(tokens.open("records", "desk-7", "zz"), None);
        assert_eq!(tokens.open("records", "desk-7", ""), None);
    }
}
