//! The key that casts this member's votes: in memory, or in a token that may be gone.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use ed25519_dalek::{Signer as _, SigningKey, VerifyingKey};
use tokio::sync::Mutex;

/// A device with a key. Its methods block for a limited time, and their errors are for the administrator.
pub trait Token: std::fmt::Debug + Send + Sync + 'static {
    /// Makes it ready to sign.
    ///
    /// # Errors
    /// Why it cannot sign.
    fn probe(&self) -> Result<(), String>;

    /// A verified signature.
    ///
    /// # Errors
    /// Why there is none.
    fn sign(&self, message: &[u8]) -> Result<[u8; 64], String>;
}

/// Clones share it.
#[derive(Debug, Clone)]
pub struct DecisionSigner(Arc<KeyLocation>);

#[derive(Debug)]
enum KeyLocation {
    InMemory(SigningKey),
    /// Requests wait for the token in their order, and not each on a thread.
    InToken {
        public: VerifyingKey,
        token: Arc<Mutex<dyn Token>>,
        has_worked: Arc<AtomicBool>,
    },
}

impl From<SigningKey> for DecisionSigner {
    fn from(key: SigningKey) -> Self {
        Self(Arc::new(KeyLocation::InMemory(key)))
    }
}

impl DecisionSigner {
    pub fn in_token(public: VerifyingKey, token: impl Token) -> Self {
        Self(Arc::new(KeyLocation::InToken { public, token: Arc::new(Mutex::new(token)), has_worked: Arc::default() }))
    }

    pub fn verifying_key(&self) -> VerifyingKey {
        match &*self.0 {
            KeyLocation::InMemory(key) => key.verifying_key(),
            KeyLocation::InToken { public, .. } => *public,
        }
    }

    pub fn is_in_token(&self) -> bool {
        matches!(*self.0, KeyLocation::InToken { .. })
    }

    /// For a token: whether its last probe has succeeded, and every signature since.
    pub fn is_ready(&self) -> bool {
        match &*self.0 {
            KeyLocation::InMemory(_) => true,
            KeyLocation::InToken { has_worked, .. } => has_worked.load(Ordering::Relaxed),
        }
    }

    /// # Errors
    /// Why its token cannot sign.
    pub async fn probe(&self) -> Result<(), String> {
        let KeyLocation::InToken { token, has_worked, .. } = &*self.0 else { return Ok(()) };
        let probed = ask(token, |token| token.probe()).await;
        has_worked.store(probed.is_ok(), Ordering::Relaxed);
        probed
    }

    pub(crate) async fn sign(&self, message: Vec<u8>) -> Result<[u8; 64], NotSigned> {
        match &*self.0 {
            KeyLocation::InMemory(key) => Ok(key.sign(&message).to_bytes()),
            KeyLocation::InToken { token, has_worked, .. } => {
                let has_worked = Arc::clone(has_worked);
                let signed = ask(token, move |token| Ok(sign_in_token(token, &message, &has_worked))).await;
                signed.map_err(NotSigned::Gone)?
            }
        }
    }
}

/// Why a token has given no signature.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum NotSigned {
    Gone(String),
    /// It signs the short probe, but not so many bytes. PKCS#11 has no way to ask for the limit.
    TooLong {
        bytes: usize,
        answer: String,
    },
}

/// A token may fail once and be back at once, so only the second refusal is blamed on the message.
fn sign_in_token(token: &dyn Token, message: &[u8], has_worked: &AtomicBool) -> Result<[u8; 64], NotSigned> {
    let attempt = || match token.sign(message) {
        Ok(signature) => Ok(signature),
        // The rest of a batch does not wait for a token that hangs.
        Err(cause) if !has_worked.load(Ordering::Relaxed) => Err(NotSigned::Gone(cause)),
        Err(answer) if token.probe().is_ok() => Err(NotSigned::TooLong { bytes: message.len(), answer }),
        Err(cause) => {
            has_worked.store(false, Ordering::Relaxed);
            // It may be back before the next probe, and then no warning says why a batch has stopped.
            tracing::error!("the token has not signed: {cause}");
            Err(NotSigned::Gone(cause))
        }
    };
    match attempt() {
        Err(NotSigned::TooLong { .. }) => attempt(),
        signed => signed,
    }
}

async fn ask<T: Send + 'static>(
    token: &Arc<Mutex<dyn Token>>,
    request: impl FnOnce(&dyn Token) -> Result<T, String> + Send + 'static,
) -> Result<T, String> {
    let token = Arc::clone(token).lock_owned().await;
    tokio::task::spawn_blocking(move || request(&*token)).await.map_err(|stopped| stopped.to_string())?
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicUsize;

    use super::*;

    /// It signs up to 100 bytes, after it has failed so many requests, probes included.
    #[derive(Debug)]
    struct Device(AtomicUsize);

    impl Token for Device {
        fn probe(&self) -> Result<(), String> {
            self.sign(b"probe").map(drop)
        }

        fn sign(&self, message: &[u8]) -> Result<[u8; 64], String> {
            let fails = self.0.try_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1)).is_ok();
            if fails || message.len() > 100 { Err("no".to_owned()) } else { Ok([1; 64]) }
        }
    }

    #[test]
    fn a_message_is_called_too_long_only_if_the_token_signs_all_but_it() {
        let sign = |failures: usize, bytes: usize, had_worked: bool| {
            let has_worked = AtomicBool::new(had_worked);
            (sign_in_token(&Device(failures.into()), &vec![0; bytes], &has_worked), has_worked.into_inner())
        };
        let gone = || (Err(NotSigned::Gone("no".to_owned())), false);
        assert_eq!(sign(0, 100, true), (Ok([1; 64]), true));
        assert_eq!(sign(1, 100, true), (Ok([1; 64]), true));
        assert_eq!(sign(0, 101, true), (Err(NotSigned::TooLong { bytes: 101, answer: "no".to_owned() }), true));
        assert_eq!(sign(2, 100, true), gone());
        assert_eq!(sign(1, 100, false), gone());
    }
}
