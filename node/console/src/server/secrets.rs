//! Random values: keys of links and sessions, tokens of forms, and ids of requests.

use std::sync::atomic::{AtomicU64, Ordering};

use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;

/// A random key, from which the other values are derived.
pub(crate) struct Secrets {
    key: [u8; 32],
    given: AtomicU64,
}

impl Secrets {
    /// # Errors
    /// The system gives no random bytes.
    pub(crate) fn new() -> Result<Self, getrandom::Error> {
        let mut key = [0; 32];
        getrandom::fill(&mut key)?;
        Ok(Self { key, given: AtomicU64::new(0) })
    }

    /// A new value at each call: 32 hexadecimal digits, 128 bits.
    pub(crate) fn fresh(&self) -> String {
        let number = self.given.fetch_add(1, Ordering::Relaxed).to_string();
        hex::encode(self.mac(&["fresh", &number]).finalize().into_bytes()).chars().take(32).collect()
    }

    /// The token of a form. It is valid for one session, one person, one address and one request.
    pub(crate) fn token(&self, form: &FormOf<'_>) -> String {
        hex::encode(self.mac(&form.parts()).finalize().into_bytes())
    }

    /// Whether the token belongs to this form. The time for the check does not depend on the token.
    pub(crate) fn is_token(&self, form: &FormOf<'_>, token: &str) -> bool {
        hex::decode(token).is_ok_and(|token| self.mac(&form.parts()).verify_slice(&token).is_ok())
    }

    fn mac(&self, parts: &[&str]) -> Hmac<Sha256> {
        let mut key = [0; 64];
        for (to, from) in key.iter_mut().zip(self.key) {
            *to = from;
        }
        let mut mac = Hmac::<Sha256>::new(&key.into());
        for part in parts {
            mac.update(&part.len().to_be_bytes());
            mac.update(part.as_bytes());
        }
        mac
    }
}

/// The values that a form's token is bound to.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FormOf<'a> {
    pub(crate) session: &'a str,
    /// The person for whom the form was shown. After a change of the person, the form must be looked at again.
    pub(crate) person: &'a str,
    /// The address to which the form is sent.
    pub(crate) action: &'a str,
    pub(crate) request_id: &'a str,
}

impl<'a> FormOf<'a> {
    fn parts(&self) -> [&'a str; 5] {
        ["form", self.session, self.person, self.action, self.request_id]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_valid_for_one_form_only() {
        let secrets = Secrets::new().unwrap();
        let form = FormOf { session: "s", person: "p", action: "/a", request_id: "r" };
        let token = secrets.token(&form);
        assert!(secrets.is_token(&form, &token));
        for other in [
            FormOf { session: "t", ..form },
            FormOf { person: "q", ..form },
            FormOf { action: "/b", ..form },
            FormOf { request_id: "q", ..form },
            FormOf { session: "sp", person: "", ..form },
        ] {
            assert!(!secrets.is_token(&other, &token), "{other:?}");
        }
        assert!(!secrets.is_token(&form, "") && !secrets.is_token(&form, "é"));
        assert!(!Secrets::new().unwrap().is_token(&form, &token));
        assert_ne!(secrets.fresh(), secrets.fresh());
    }
}
