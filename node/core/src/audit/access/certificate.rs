//! The certificate of a connection, as the access log names it. It is written into fields that every released verifier
//! reads.

use crate::audit::access::{AccessRecord, AccessedResource};
use crate::messages::rpc::Listener;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// The beginning of the resource that names a key.
pub const KEY_PREFIX: &str = "key/";
/// The beginning of the resource that names a certificate.
pub const SERIAL_PREFIX: &str = "serial/";
/// The beginning of the text that says since when that certificate is valid.
pub const ISSUED_PREFIX: &str = "issued:";
/// The view of what a refused caller has shown. Nobody has proven that they hold it.
pub const PRESENTED: &str = "presented";

/// Whether a resource of a leaf is a key or a serial number, and so says who called instead of what was touched.
pub fn names_certificate(resource: &str) -> bool {
    resource.starts_with(KEY_PREFIX) || resource.starts_with(SERIAL_PREFIX)
}

crate::words! {
    /// Where a connection arrives.
    #[derive(serde::Deserialize)]
    pub enum Port {
        /// The port for other members' nodes.
        Peer = "peer",
        /// The port for commands, and for a console on the person's own machine.
        Operator = "operator",
        /// The node's own console.
        Console = "console",
    }
}

impl Port {
    /// The calls that it serves.
    pub const fn listener(self) -> Listener {
        match self {
            Self::Peer => Listener::Peer,
            Self::Operator | Self::Console => Listener::Operator,
        }
    }

    /// The action of the leaf that names a connection's certificate.
    pub const fn action(self) -> &'static str {
        match self {
            Self::Peer => "connection peer",
            Self::Operator => "connection operator",
            Self::Console => "connection console",
        }
    }

    /// The port of such a leaf. `None` for any other action.
    pub fn of_action(action: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|port| port.action() == action)
    }
}

/// What tells one certificate from another one with the same name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct LoggedCertificate {
    /// SHA-256 of its SubjectPublicKeyInfo in DER.
    pub key: Hex32,
    /// In hexadecimal, with colons.
    pub serial: String,
    /// The beginning of its validity.
    pub issued: Timestamp,
}

impl LoggedCertificate {
    /// Its key alone.
    pub fn touched_key(&self) -> AccessedResource {
        AccessedResource::resource(format!("{KEY_PREFIX}{}", self.key))
    }

    /// Its key and its serial number.
    pub fn touched(&self) -> Vec<AccessedResource> {
        let serial = AccessedResource::resource(format!("{SERIAL_PREFIX}{}", self.serial));
        vec![
            self.touched_key(),
            AccessedResource { because: vec![format!("{ISSUED_PREFIX}{}", self.issued)], ..serial },
        ]
    }

    /// The port and the certificate, if this is the leaf of a connection.
    pub fn of_connection(record: &AccessRecord) -> Option<(Port, Self)> {
        let (port, [key, serial]) = (Port::of_action(&record.action)?, record.touched.first_chunk()?);
        let certificate = Self {
            key: key.resource.strip_prefix(KEY_PREFIX)?.parse().ok()?,
            serial: serial.resource.strip_prefix(SERIAL_PREFIX)?.to_owned(),
            issued: serial.because.first()?.strip_prefix(ISSUED_PREFIX)?.parse().ok()?,
        };
        Some((port, certificate))
    }
}
