//! An Ed25519 key in a PKCS#11 token. The vendor's library runs in a child process, so that its crash or hang is only
//! an error here. All functions block.

mod library;
mod message;
mod uri;

use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use ed25519_dalek::{Signature, VerifyingKey};
use zeroize::Zeroizing;

pub use self::library::serve;
use self::message::{Kind, receive, send};
pub use self::uri::{InvalidUri, TokenUri};
use crate::key_file::{self, KeyFileError};

/// With this first argument, a program must call [`serve`].
pub const TOKEN_PROCESS: &str = "token-process";
const ANSWER_WITHIN: Duration = Duration::from_secs(10);
/// Whatever else the key signs begins with `DSSEv1`.
const PROBE: &[u8] = b"comity-token-probe/1";

/// Digests of the PINs that tokens have refused, for as long as this process runs.
static WRONG_PINS: Mutex<Vec<[u8; 32]>> = Mutex::new(Vec::new());

#[derive(Debug, thiserror::Error)]
pub enum TokenError {
    #[error("the token's PIN: {0}")]
    PinFile(KeyFileError),
    #[error("the token has refused the PIN in {}, which is not tried again: correct it", .0.display())]
    WrongPin(PathBuf),
    #[error("the token: {0}")]
    Library(String),
    #[error("the token's library has not answered in time")]
    Hangs,
    #[error("the token's library has crashed, or could not be started: {0}")]
    Crashed(io::Error),
    #[error("the token has given a signature or a key that is not valid")]
    Invalid,
    #[error("the token has failed, and has not worked since")]
    NotOpen,
}

#[derive(Debug)]
pub struct TokenKey {
    uri: TokenUri,
    public: VerifyingKey,
    /// `None` until a probe succeeds, and after any failure.
    library: Mutex<Option<Library>>,
}

impl TokenKey {
    /// Does not ask the token.
    pub fn named(uri: TokenUri, public: VerifyingKey) -> Self {
        Self { uri, public, library: Mutex::new(None) }
    }

    /// Has a token make a new key, under a new id.
    ///
    /// # Errors
    /// The token cannot be used, or has no Ed25519.
    pub fn generate(token: &TokenUri) -> Result<Self, TokenError> {
        let mut id = [0; 8];
        getrandom::fill(&mut id).map_err(|error| TokenError::Library(error.to_string()))?;
        let uri = token.with_id(&id);
        let library = Library::open(&uri, uri.pin_file())?;
        let public = VerifyingKey::try_from(&library.ask(Kind::Generate, &[])?[..]).map_err(|_| TokenError::Invalid)?;
        let key = Self { uri, public, library: Mutex::new(Some(library)) };
        key.sign(PROBE).map(|_| key)
    }

    pub fn uri(&self) -> &TokenUri {
        &self.uri
    }

    pub fn verifying_key(&self) -> VerifyingKey {
        self.public
    }

    /// Has the token sign, and starts its library again if that fails.
    ///
    /// # Errors
    /// Why it cannot sign now.
    pub fn probe(&self, pin_file: &Path) -> Result<(), TokenError> {
        let mut library = self.library.lock().unwrap_or_else(PoisonError::into_inner);
        match self.sign_with(&mut library, PROBE) {
            Ok(_) => return Ok(()),
            Err(TokenError::Hangs) => return Err(TokenError::Hangs),
            Err(_) => *library = Some(Library::open(&self.uri, pin_file)?),
        }
        self.sign_with(&mut library, PROBE).map(drop)
    }

    /// # Errors
    /// The token has failed, now or since the last probe. So the rest of a batch does not wait for one that hangs.
    pub fn sign(&self, message: &[u8]) -> Result<[u8; 64], TokenError> {
        self.sign_with(&mut self.library.lock().unwrap_or_else(PoisonError::into_inner), message)
    }

    fn sign_with(&self, place: &mut Option<Library>, message: &[u8]) -> Result<[u8; 64], TokenError> {
        let library = place.take().ok_or(TokenError::NotOpen)?;
        let signature = Signature::from_slice(&library.ask(Kind::Sign, message)?).map_err(|_| TokenError::Invalid)?;
        // INVARIANT: no signature of a token is used unverified.
        self.public.verify_strict(message, &signature).map_err(|_| TokenError::Invalid)?;
        *place = Some(library);
        Ok(signature.to_bytes())
    }
}

/// The child process, which is killed when this is dropped.
#[derive(Debug)]
struct Library {
    child: Option<Child>,
    stream: UnixStream,
}

impl Library {
    fn open(uri: &TokenUri, pin_file: &Path) -> Result<Self, TokenError> {
        let pin = key_file::read_private(pin_file).map_err(TokenError::PinFile)?;
        let first_line = pin.split(|byte| b"\r\n".contains(byte)).next().unwrap_or_default();
        let request = Zeroizing::new([uri.to_string().as_bytes(), b"\n", first_line].concat());
        let digest = comity_core::sha256(&request);
        let mut wrong_pins = WRONG_PINS.lock().unwrap_or_else(PoisonError::into_inner);
        if !first_line.is_empty() && !wrong_pins.contains(&digest) {
            let library = Self::start().map_err(TokenError::Crashed)?;
            match library.ask(Kind::Open, &request) {
                Err(TokenError::WrongPin(_)) => wrong_pins.push(digest),
                answer => return answer.map(|_| library),
            }
        }
        Err(TokenError::WrongPin(pin_file.to_owned()))
    }

    fn start() -> io::Result<Self> {
        let (stream, of_child) = UnixStream::pair()?;
        stream.set_read_timeout(Some(ANSWER_WITHIN))?;
        stream.set_write_timeout(Some(ANSWER_WITHIN))?;
        // This very program, also after an upgrade has replaced its file.
        let program = if cfg!(target_os = "linux") { "/proc/self/exe".into() } else { std::env::current_exe()? };
        let mut command = Command::new::<PathBuf>(program);
        let child = command.arg(TOKEN_PROCESS).stdin(OwnedFd::from(of_child)).stdout(Stdio::null()).spawn()?;
        Ok(Self { child: Some(child), stream })
    }

    fn ask(&self, kind: Kind, bytes: &[u8]) -> Result<Zeroizing<Vec<u8>>, TokenError> {
        match send(&self.stream, kind, bytes).and_then(|()| receive(&self.stream)) {
            Ok((Kind::Done, bytes)) => Ok(bytes),
            Ok((Kind::WrongPin, _)) => Err(TokenError::WrongPin(PathBuf::new())),
            Ok((_, bytes)) => Err(TokenError::Library(String::from_utf8_lossy(&bytes).into_owned())),
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => Err(TokenError::Hangs),
            Err(error) => Err(TokenError::Crashed(error)),
        }
    }
}

impl Drop for Library {
    fn drop(&mut self) {
        if let Some(mut child) = self.child.take() {
            let _ = child.kill();
            // A process that hangs in a driver may not end for a long time.
            let _ = std::thread::Builder::new().spawn(move || child.wait());
        }
    }
}

#[cfg(test)]
mod tests {
    use ed25519_dalek::{Signer as _, SigningKey};

    use super::*;

    /// A key whose library is played by the test, through the returned socket.
    fn key_with_library(own: &SigningKey) -> (TokenKey, UnixStream) {
        let (stream, library) = UnixStream::pair().unwrap();
        stream.set_read_timeout(Some(Duration::from_millis(10))).unwrap();
        let key = TokenKey::named("pkcs11:?module-path=/a&pin-source=/b".parse().unwrap(), own.verifying_key());
        *key.library.lock().unwrap() = Some(Library { child: None, stream });
        (key, library)
    }

    #[test]
    fn a_wrong_signature_a_hang_and_a_crash_are_errors_after_which_nothing_waits() {
        let own = SigningKey::from_bytes(&[1; 32]);
        let (key, library) = key_with_library(&own);
        for _ in 0..2 {
            send(&library, Kind::Done, &own.sign(b"yes").to_bytes()).unwrap();
        }
        assert_eq!(key.sign(b"yes").unwrap(), own.sign(b"yes").to_bytes());
        assert!(matches!(key.sign(b"no"), Err(TokenError::Invalid)));

        let (key, _silent) = key_with_library(&own);
        assert!(matches!(key.sign(b"yes"), Err(TokenError::Hangs)));
        assert!(matches!(key.sign(b"yes"), Err(TokenError::NotOpen)));

        let (key, crashed) = key_with_library(&own);
        drop(crashed);
        assert!(matches!(key.sign(b"yes"), Err(TokenError::Crashed(_))));
    }
}
