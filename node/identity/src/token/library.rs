//! The child process that loads the vendor's PKCS#11 library. Its standard input is a socket to its parent, since
//! libraries print to the standard output.

use std::io;
use std::os::fd::AsFd as _;
use std::os::unix::net::UnixStream;
use std::process::ExitCode;

use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error, RvError};
use cryptoki::mechanism::Mechanism;
use cryptoki::mechanism::eddsa::{EddsaParams, EddsaSignatureScheme};
use cryptoki::object::{Attribute, AttributeType, ObjectClass};
use cryptoki::session::{Session, UserType};
use cryptoki::slot::TokenInfo;
use cryptoki::types::AuthPin;

use super::message::{Kind, receive, send};
use super::uri::TokenUri;

/// PKCS#11 3.0 allows two names of the curve in DER, and tokens know one or both: its OID, and `edwards25519`.
const CURVE_OID: &[u8] = &[0x06, 0x03, 0x2b, 0x65, 0x70];
const CURVE_NAME: &[u8] = b"\x13\x0cedwards25519";
const DEFAULT_LABEL: &[u8] = b"comity decision key";

#[derive(Debug, thiserror::Error)]
enum Problem {
    #[error("the library shows no such token: check that it is plugged in, and that this user may use it")]
    NoToken,
    #[error("the library shows several such tokens: add serial=… to the URI")]
    SeveralTokens,
    #[error("its PIN is locked or has one try left, which comity does not use: log in once with the vendor's tool")]
    LastTry,
    #[error("it does not have the key")]
    NoKey,
    #[error("the request is invalid")]
    Request,
    #[error("{}", in_one_line(.0))]
    Library(#[from] Error),
}

/// cryptoki's own words are whole paragraphs of the standard.
fn in_one_line(error: &Error) -> String {
    match error {
        Error::Pkcs11(code, function) => format!("C_{function:?} answered {code:?}"),
        other => other.to_string(),
    }
}

/// Answers the parent until that closes the socket.
pub fn serve() -> ExitCode {
    if answer_parent().is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn answer_parent() -> io::Result<()> {
    let parent = UnixStream::from(io::stdin().as_fd().try_clone_to_owned()?);
    let mut opened = None;
    while let Ok((kind, bytes)) = receive(&parent) {
        let answer = match (kind, &opened) {
            (Kind::Open, None) => TokenSession::new(&bytes).map(|it| opened = Some(it)).map(|()| Vec::new()),
            (Kind::Generate, Some(opened)) => opened.generate(),
            (Kind::Sign, Some(opened)) => opened.sign(&bytes),
            _ => Err(Problem::Request),
        };
        match answer {
            Ok(bytes) => send(&parent, Kind::Done, &bytes),
            Err(Problem::Library(Error::Pkcs11(
                RvError::PinIncorrect | RvError::PinInvalid | RvError::PinLenRange,
                _,
            ))) => send(&parent, Kind::WrongPin, &[]),
            Err(problem) => send(&parent, Kind::Failed, problem.to_string().as_bytes()),
        }?;
    }
    Ok(())
}

struct TokenSession {
    session: Session,
    uri: TokenUri,
}

impl TokenSession {
    fn new(request: &[u8]) -> Result<Self, Problem> {
        let (uri, pin) = str::from_utf8(request).ok().and_then(|text| text.split_once('\n')).ok_or(Problem::Request)?;
        let uri: TokenUri = uri.parse().map_err(|_| Problem::Request)?;
        let library = Pkcs11::new(uri.module())?;
        library.initialize(CInitializeArgs::new(CInitializeFlags::OS_LOCKING_OK))?;
        let slots = library.get_slots_with_token()?.into_iter();
        let tokens = slots.filter_map(|slot| Some((slot, library.get_token_info(slot).ok()?)));
        let mut named = tokens.filter(|(_, token)| is_named(&uri, token));
        let (slot, token) = named.next().ok_or(Problem::NoToken)?;
        if named.next().is_some() {
            return Err(Problem::SeveralTokens);
        }
        // INVARIANT: however often the node starts with a wrong PIN, it does not use up a token's last try.
        if token.user_pin_final_try() || token.user_pin_locked() {
            return Err(Problem::LastTry);
        }
        let session = library.open_rw_session(slot).or_else(|_| library.open_ro_session(slot))?;
        session.login(UserType::User, Some(&AuthPin::new(pin.into())))?;
        Ok(Self { session, uri })
    }

    fn id(&self) -> Attribute {
        Attribute::Id(self.uri.get("id").unwrap_or_default().to_vec())
    }

    /// Returns the public key.
    fn generate(&self) -> Result<Vec<u8>, Problem> {
        let label = Attribute::Label(self.uri.get("object").unwrap_or(DEFAULT_LABEL).to_vec());
        let both = [Attribute::Token(true), self.id(), label];
        // INVARIANT: the key cannot be read or wrapped, so it never leaves the token.
        let private = [
            Attribute::Private(true),
            Attribute::Sensitive(true),
            Attribute::Extractable(false),
            Attribute::Sign(true),
        ];
        let generate = |curve: &[u8]| {
            let public = [&both[..], &[Attribute::Verify(true), Attribute::EcParams(curve.to_vec())]].concat();
            self.session.generate_key_pair(&Mechanism::EccEdwardsKeyPairGen, &public, &[&both[..], &private].concat())
        };
        let (public, _) = generate(CURVE_OID).or_else(|_| generate(CURVE_NAME))?;
        match self.session.get_attributes(public, &[AttributeType::EcPoint])?.pop() {
            // Some tokens put the head of a DER octet string before it.
            Some(Attribute::EcPoint(point)) => point.last_chunk::<32>().map(Vec::from).ok_or(Problem::NoKey),
            _ => Err(Problem::NoKey),
        }
    }

    /// With a single `C_Sign`, because Ed25519 cannot sign in parts.
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, Problem> {
        let key = self.session.find_objects(&[Attribute::Class(ObjectClass::PRIVATE_KEY), self.id()])?.pop();
        let mechanism = Mechanism::Eddsa(EddsaParams::new(EddsaSignatureScheme::Pure));
        Ok(self.session.sign(&mechanism, key.ok_or(Problem::NoKey)?, message)?)
    }
}

fn is_named(uri: &TokenUri, token: &TokenInfo) -> bool {
    let facts = [
        ("token", token.label()),
        ("manufacturer", token.manufacturer_id()),
        ("model", token.model()),
        ("serial", token.serial_number()),
    ];
    token.token_initialized() && facts.iter().all(|(name, is)| uri.get(name).is_none_or(|named| named == is.as_bytes()))
}
