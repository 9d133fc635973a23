//! Explains TLS errors to people: what happened, and what to do next.
//!
//! When a certificate is refused, the error is inside errors of io, hyper and tonic. The other side sends only an alert. So all causes of
//! an error are searched.

use std::error::Error as StdError;
use std::io;

use rustls::{AlertDescription, CertificateError, InvalidMessage};

use crate::causes::causes;
use crate::connect_error::ConnectError;
use crate::refusal::RefusedCertificate;

/// The reason why *this side* refused the other's certificate, if that caused the error.
pub fn refused_certificate<'a>(error: &'a (dyn StdError + 'static)) -> Option<&'a RefusedCertificate> {
    causes(error).find_map(|cause| cause.downcast_ref())
}

/// Whether this side refused the other's certificate because it has expired.
pub fn far_certificate_has_expired(error: &(dyn StdError + 'static)) -> bool {
    use CertificateError::{Expired, ExpiredContext};
    if let Some(refused) = refused_certificate(error) {
        return matches!(refused, RefusedCertificate::Expired { .. });
    }
    causes(error).any(|cause| {
        matches!(cause.downcast_ref(), Some(rustls::Error::InvalidCertificate(Expired | ExpiredContext { .. })))
    })
}

/// Whether the other side refused our certificate as expired or not yet valid.
pub fn own_certificate_was_out_of_date(error: &(dyn StdError + 'static)) -> bool {
    explain_tls_error(error).is_some_and(|text| text == explain_alert(AlertDescription::CertificateExpired))
}

/// Whether the other side refused our certificate as revoked.
pub fn own_certificate_was_revoked(error: &(dyn StdError + 'static)) -> bool {
    explain_tls_error(error).is_some_and(|text| text == explain_alert(AlertDescription::CertificateRevoked))
}

/// Explains an error if TLS was involved: this side refused a certificate, the other side refused ours with an alert, or the other side
/// does not speak TLS.
pub fn explain_tls_error(error: &(dyn StdError + 'static)) -> Option<String> {
    if let Some(refusal) = refused_certificate(error) {
        return Some(format!("the remote side's certificate was refused: {refusal}"));
    }
    causes(error).find_map(explain_cause)
}

fn explain_cause(cause: &(dyn StdError + 'static)) -> Option<String> {
    use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
    if let Some(error) = cause.downcast_ref::<rustls::Error>() {
        return Some(explain_rustls(error));
    }
    if let Some(ConnectError::Tls { source, .. }) = cause.downcast_ref()
        && matches!(source.kind(), UnexpectedEof | ConnectionReset | ConnectionAborted | BrokenPipe)
    {
        return Some(
            "the remote side closed the connection during the TLS handshake: it may be shutting down or overloaded, or it is not a comity node; check the address, then try again".to_owned(),
        );
    }
    if let Some(timed_out) = cause.downcast_ref::<crate::handshake::HandshakeTimedOut>() {
        return Some(timed_out.to_string());
    }
    // h2 keeps only the text of an io error, so after a call there is nothing else.
    let text = cause.to_string();
    let name = text.split("received fatal alert: ").nth(1)?;
    let name = name.split(|c: char| !c.is_ascii_alphanumeric()).next()?;
    let alert = NAMED_ALERTS.into_iter().find(|alert| format!("{alert:?}") == name)?;
    Some(explain_alert(alert))
}

const NAMED_ALERTS: [AlertDescription; 13] = [
    AlertDescription::CertificateExpired,
    AlertDescription::UnknownCA,
    AlertDescription::CertificateRequired,
    AlertDescription::BadCertificate,
    AlertDescription::UnsupportedCertificate,
    AlertDescription::CertificateUnknown,
    AlertDescription::CertificateRevoked,
    AlertDescription::AccessDenied,
    AlertDescription::ProtocolVersion,
    AlertDescription::HandshakeFailure,
    AlertDescription::DecryptError,
    AlertDescription::NoApplicationProtocol,
    AlertDescription::InternalError,
];

fn explain_alert(alert: AlertDescription) -> String {
    use AlertDescription as A;
    let text = match alert {
        A::CertificateExpired => {
            "the remote side refused our certificate as expired or not yet valid: issue a new one, and check the clocks on both sides"
        }
        A::UnknownCA => {
            "the remote side refused our certificate, because it was not issued by a root that it trusts for our \
             trust domain: check that our root is in its member list, and that this certificate was issued by it"
        }
        A::CertificateRequired => {
            "the remote side requires a certificate and got none: set one in the configuration or context"
        }
        A::BadCertificate | A::CertificateUnknown => {
            "the remote side refused our certificate as invalid: it needs exactly one URI, a SPIFFE id; issue a new one"
        }
        A::UnsupportedCertificate => {
            "the remote side refused our certificate for its key usage: a server cannot use a person's certificate; issue one for a node"
        }
        A::CertificateRevoked => {
            "the remote side refused our certificate as revoked: ask the administrator who issued it for a new one"
        }
        A::AccessDenied => {
            "the remote side recognizes us and denies access on this port: nodes use the peer port, and people the operator port of their own member's node; check address, role and member"
        }
        A::ProtocolVersion => "the two sides share no TLS version: comity speaks TLS 1.3 only; upgrade the other side",
        A::HandshakeFailure => {
            "the two sides share no cipher suite: comity speaks TLS 1.3 only; check for a proxy between them"
        }
        A::NoApplicationProtocol => {
            "the remote side does not speak h2: check that the address is that of a comity node"
        }
        A::DecryptError => {
            "the remote side could not verify our handshake: check that certificate and key belong together"
        }
        other => {
            return format!("the remote side aborted the handshake with alert {other:?}: see its log for the reason");
        }
    };
    text.to_owned()
}

fn explain_rustls(error: &rustls::Error) -> String {
    use rustls::Error as E;
    match error {
        E::AlertReceived(alert) => explain_alert(*alert),
        E::InvalidMessage(InvalidMessage::InvalidContentType | InvalidMessage::UnknownProtocolVersion) => {
            "the remote side does not speak TLS: check the address and the port, and that no proxy is in between"
                .to_owned()
        }
        E::InvalidMessage(_) | E::InappropriateMessage { .. } | E::InappropriateHandshakeMessage { .. } => {
            format!("what the remote side sent is not a TLS handshake ({error}): check the address and the port")
        }
        E::NoCertificatesPresented => {
            "the remote side presented no certificate: it needs one from its member's authority".to_owned()
        }
        E::PeerIncompatible(_) => {
            format!(
                "the remote side's TLS is incompatible ({error}): comity speaks TLS 1.3 only; upgrade the other side"
            )
        }
        E::NoApplicationProtocol => explain_alert(AlertDescription::NoApplicationProtocol),
        E::InvalidCertificate(CertificateError::Expired | CertificateError::ExpiredContext { .. }) => {
            format!("the remote side's certificate was refused: {error}; it must be issued again, or check this clock")
        }
        E::InvalidCertificate(_) => {
            format!("the remote side's certificate was refused: {error}; check the member list and who issued it")
        }
        other => format!("TLS failed: {other}; see the remote side's log for the reason"),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use rustls::OtherError;

    use super::*;

    #[derive(Debug, thiserror::Error)]
    #[error("transport error")]
    struct Transport(#[source] io::Error);

    #[test]
    fn a_refusal_is_found_inside_other_errors() {
        let refusal = RefusedCertificate::TwoUris { count: 2 };
        let tls = rustls::Error::from(CertificateError::Other(OtherError(Arc::new(refusal.clone()))));
        let error = Transport(io::Error::other(io::Error::new(io::ErrorKind::InvalidData, tls)));
        assert_eq!(refused_certificate(&error), Some(&refusal));
        assert!(explain_tls_error(&error).unwrap().contains("2 URIs"));
        assert!(!far_certificate_has_expired(&error));

        let error = Transport(io::Error::other(refusal.clone()));
        assert_eq!(refused_certificate(&error), Some(&refusal));
    }

    #[test]
    fn an_expired_certificate_is_recognized_in_both_forms() {
        let refusal = RefusedCertificate::Expired { not_after: "2026-01-01T00:00:00Z".parse().unwrap() };
        assert!(far_certificate_has_expired(&Transport(io::Error::other(refusal))));
        let tls = rustls::Error::InvalidCertificate(CertificateError::Expired);
        assert!(far_certificate_has_expired(&Transport(io::Error::new(io::ErrorKind::InvalidData, tls))));
    }

    #[test]
    fn alerts_are_explained() {
        for (alert, part) in [
            (AlertDescription::CertificateExpired, "expired"),
            (AlertDescription::CertificateRevoked, "revoked"),
            (AlertDescription::UnknownCA, "member list"),
            (AlertDescription::CertificateRequired, "got none"),
            (AlertDescription::BadCertificate, "one URI"),
            (AlertDescription::AccessDenied, "operator port"),
            (AlertDescription::ProtocolVersion, "TLS 1.3 only"),
            (AlertDescription::HandshakeFailure, "TLS 1.3 only"),
        ] {
            let error = Transport(io::Error::new(io::ErrorKind::InvalidData, rustls::Error::AlertReceived(alert)));
            let text = explain_tls_error(&error).unwrap();
            assert!(text.contains(part), "{alert:?}: {text}");
            // h2 keeps only the text.
            let error = Transport(io::Error::other(rustls::Error::AlertReceived(alert).to_string()));
            assert_eq!(explain_tls_error(&error).unwrap(), text);
            assert_eq!(own_certificate_was_out_of_date(&error), alert == AlertDescription::CertificateExpired);
            assert_eq!(own_certificate_was_revoked(&error), alert == AlertDescription::CertificateRevoked);
        }
    }

    #[test]
    fn an_answer_without_tls_is_explained() {
        let error = io::Error::other(rustls::Error::InvalidMessage(InvalidMessage::InvalidContentType));
        assert!(explain_tls_error(&error).unwrap().contains("does not speak TLS"));
        let closed = io::Error::from(io::ErrorKind::UnexpectedEof);
        let error = io::Error::from(ConnectError::Tls { address: "127.0.0.1:1".to_owned(), source: closed });
        assert!(explain_tls_error(&error).unwrap().contains("closed the connection"));
        assert_eq!(explain_tls_error(&io::Error::from(io::ErrorKind::ConnectionRefused)), None);
        assert_eq!(explain_tls_error(&io::Error::other("received fatal alert: Nonsense")), None);
    }
}
