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
pub struct DecisionSigner(Arc<Held>);

#[derive(Debug)]
enum Held {
    InMemory(SigningKey),
    /// Requests wait for the token in their order, and not each on a thread.
    InToken {
        public: VerifyingKey,
        token: Arc<Mutex<dyn Token>>,
        has_worked: AtomicBool,
    },
}

impl From<SigningKey> for DecisionSigner {
    fn from(key: SigningKey) -> Self {
        Self(Arc::new(Held::InMemory(key)))
    }
}

impl DecisionSigner {
    pub fn in_token(public: VerifyingKey, token: impl Token) -> Self {
        Self(Arc::new(Held::InToken { public, token: Arc::new(Mutex::new(token)), has_worked: AtomicBool::new(false) }))
    }

    pub fn verifying_key(&self) -> VerifyingKey {
        match &*self.0 {
            Held::InMemory(key) => key.verifying_key(),
            Held::InToken { public, .. } => *public,
        }
    }

    pub fn is_in_token(&self) -> bool {
        matches!(*self.0, Held::InToken { .. })
    }

    /// For a token: whether its last probe has succeeded, and every signature since.
    pub fn is_ready(&self) -> bool {
        match &*self.0 {
            Held::InMemory(_) => true,
            Held::InToken { has_worked, .. } => has_worked.load(Ordering::Relaxed),
        }
    }

    /// # Errors
    /// Why its token cannot sign.
    pub async fn probe(&self) -> Result<(), String> {
        let Held::InToken { token, has_worked, .. } = &*self.0 else { return Ok(()) };
        let probed = ask(token, |token| token.probe()).await;
        has_worked.store(probed.is_ok(), Ordering::Relaxed);
        probed
    }

    pub(crate) async fn sign(&self, message: Vec<u8>) -> Result<[u8; 64], String> {
        match &*self.0 {
            Held::InMemory(key) => Ok(key.sign(&message).to_bytes()),
            Held::InToken { token, has_worked, .. } => {
                let signed = ask(token, move |token| token.sign(&message)).await;
                // It may be back before the next probe, and then no warning says why a batch has stopped.
                if let Err(cause) = &signed
                    && has_worked.swap(false, Ordering::Relaxed)
                {
                    tracing::error!("the token has not signed: {cause}");
                }
                signed
            }
        }
    }
}

async fn ask<T: Send + 'static>(
    token: &Arc<Mutex<dyn Token>>,
    request: impl FnOnce(&dyn Token) -> Result<T, String> + Send + 'static,
) -> Result<T, String> {
    let token = Arc::clone(token).lock_owned().await;
    tokio::task::spawn_blocking(move || request(&*token)).await.map_err(|stopped| stopped.to_string())?
}
