//! The file of a decision key. It has the key itself, or three lines that name one in a token: the format, the public
//! key, and the URI. So whatever copies a member's keys keeps a token's key, too.

use std::path::Path;
use std::str::FromStr;

use comity_core::KeyId;
use comity_core::list::Command;
use comity_core::signatures::dsse::{EnvelopeSignature, pre_authentication_encoding};
use ed25519_dalek::{Signer as _, VerifyingKey};

use crate::key_file;
use crate::signing_key::{SigningKeyError, SigningKeyFile};
use crate::token::{InvalidUri, TokenError, TokenKey, TokenUri};

const FORMAT: &str = "comity-token-key/1";

#[derive(Debug)]
pub enum DecisionKey {
    File(SigningKeyFile),
    Token(TokenKey),
}

/// Where a new decision key is to be made: `none`, for no token, or a token's URI.
#[derive(Debug, Clone)]
pub enum KeyPlace {
    File,
    Token(TokenUri),
}

impl FromStr for KeyPlace {
    type Err = InvalidUri;

    fn from_str(text: &str) -> Result<Self, InvalidUri> {
        if text == "none" { Ok(Self::File) } else { text.parse().map(Self::Token) }
    }
}

impl DecisionKey {
    /// Asks no token.
    ///
    /// # Errors
    /// The file is missing, open to others, or has neither form.
    pub fn load(path: &Path) -> Result<Self, SigningKeyError> {
        let bytes = key_file::read_private(path)?;
        if !bytes.starts_with(FORMAT.as_bytes()) {
            return SigningKeyFile::load(path).map(Self::File);
        }
        Self::in_token(&bytes).map_err(|problem| SigningKeyError::TokenKey { path: path.to_owned(), problem })
    }

    /// Reads the three lines.
    ///
    /// # Errors
    /// What is wrong with them.
    pub fn in_token(bytes: &[u8]) -> Result<Self, String> {
        let text = String::from_utf8_lossy(bytes);
        let mut lines = text.lines().map(str::trim).skip(1);
        let public = lines.next().and_then(|line| VerifyingKey::try_from(&hex::decode(line).ok()?[..]).ok());
        let public = public.ok_or("its second line is no public key")?;
        let uri = lines.next().unwrap_or_default().parse().map_err(|error| format!("its URI is invalid: {error}"))?;
        Ok(Self::Token(TokenKey::named(uri, public)))
    }

    /// # Errors
    /// The file exists, or cannot be written.
    pub fn save(&self, path: &Path) -> Result<(), SigningKeyError> {
        match self {
            Self::File(key) => key.save(path, false),
            Self::Token(key) => {
                let text = format!("{FORMAT}\n{}\n{}\n", hex::encode(key.verifying_key()), key.uri());
                Ok(key_file::write_private(path, text.as_bytes(), false)?)
            }
        }
    }

    /// The name under which a node finds it beside its present key.
    pub fn file_name(&self) -> String {
        format!("signing-decision-{}.key", KeyId::of(&self.verifying_key()))
    }

    pub fn verifying_key(&self) -> VerifyingKey {
        match self {
            Self::File(key) => key.verifying_key(),
            Self::Token(key) => key.verifying_key(),
        }
    }

    pub fn place(&self) -> KeyPlace {
        match self {
            Self::File(_) => KeyPlace::File,
            Self::Token(key) => KeyPlace::Token(key.uri().clone()),
        }
    }

    /// Whether it was made there.
    pub fn is_in(&self, place: &KeyPlace) -> bool {
        match (self, place) {
            (Self::File(_), KeyPlace::File) => true,
            (Self::Token(key), KeyPlace::Token(uri)) => key.uri().is_same_but_for_id(uri),
            _ => false,
        }
    }

    /// The proof that a key which was just made exists.
    ///
    /// # Errors
    /// Its token has failed.
    pub fn sign(&self, command: &Command) -> Result<EnvelopeSignature, TokenError> {
        let message = pre_authentication_encoding(command.payload_type(), &command.to_payload());
        let sig = match self {
            Self::File(key) => key.signing_key().sign(&message).to_bytes(),
            Self::Token(key) => key.sign(&message)?,
        };
        Ok(EnvelopeSignature { keyid: KeyId::of(&self.verifying_key()), sig })
    }
}
