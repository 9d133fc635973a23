//! Expiring certificates and authorities, and files that could not be reloaded.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use comity_core::messages::task::OwnCertificate;
use comity_core::messages::warning::Warning;
use comity_core::{MemberId, Timestamp};

pub(super) const DAY_S: i64 = 86_400;

/// A certificate whose expiry is watched.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ends {
    /// The node's certificate.
    Certificate,
    /// The certificate with DNS names, which the operator port shows to standard clients.
    DnsCertificate,
    /// The certificate of the console's port.
    ConsoleCertificate,
    /// This member's authority: the last of its roots in the roster.
    Authority,
    /// The certificate of a partner's node.
    PartnerCertificate(MemberId),
    /// A partner's authority.
    PartnerAuthority(MemberId),
}

impl Ends {
    pub(super) fn partner(self) -> Option<MemberId> {
        match self {
            Self::Certificate | Self::DnsCertificate | Self::ConsoleCertificate | Self::Authority => None,
            Self::PartnerCertificate(partner) | Self::PartnerAuthority(partner) => Some(partner),
        }
    }

    pub(super) fn own(self) -> Option<OwnCertificate> {
        match self {
            Self::Certificate => Some(OwnCertificate::Node),
            Self::DnsCertificate => Some(OwnCertificate::Dns),
            Self::ConsoleCertificate => Some(OwnCertificate::Console),
            Self::Authority => Some(OwnCertificate::Authority),
            Self::PartnerCertificate(_) | Self::PartnerAuthority(_) => None,
        }
    }

    pub(super) fn warning(self, at: Timestamp, left_s: i64) -> Warning {
        match self {
            Self::Certificate => Warning::CertificateExpires { at, left_s },
            Self::DnsCertificate => Warning::DnsCertificateExpires { at, left_s },
            Self::ConsoleCertificate => Warning::ConsoleCertificateExpires { at, left_s },
            Self::Authority => Warning::AuthorityExpires { at, left_s },
            Self::PartnerCertificate(partner) => Warning::PartnerCertificateExpires { partner, at, left_s },
            Self::PartnerAuthority(partner) => Warning::PartnerAuthorityExpires { partner, at, left_s },
        }
    }
}

/// Expiry times and problems with files. Its size is limited by the roster and the number of settings.
#[derive(Debug, Default)]
pub(super) struct Expiries(Mutex<KnownExpiries>);

#[derive(Debug, Default)]
pub(super) struct KnownExpiries {
    pub(super) ends: BTreeMap<Ends, Timestamp>,
    /// The warning for each setting that has a problem.
    pub(super) settings: BTreeMap<&'static str, Warning>,
}

impl Expiries {
    pub(super) fn known(&self) -> MutexGuard<'_, KnownExpiries> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn forget_partners_but(&self, members: &[MemberId]) {
        self.known().ends.retain(|ends, _| ends.partner().is_none_or(|partner| members.contains(&partner)));
    }

    pub(super) fn warnings(&self, now: Timestamp) -> Vec<Warning> {
        let known = self.known();
        let expiries = known.ends.iter().map(|(ends, at)| ends.warning(*at, at.as_seconds() - now.as_seconds()));
        expiries.filter(|warning| warning.within_days().is_some()).chain(known.settings.values().cloned()).collect()
    }
}

#[cfg(test)]
mod tests {
    use comity_core::values::code::Code as _;

    use super::*;

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    #[test]
    fn warnings_come_14_and_7_days_before_an_expiry_and_after_it() {
        let monitor = Expiries::default();
        monitor.known().ends.insert(Ends::Certificate, at("2026-12-31T12:00:00Z"));
        let within = |now: &str| monitor.warnings(at(now)).first().map(Warning::within_days);
        assert_eq!(within("2026-12-17T11:59:59Z"), None);
        assert_eq!(within("2026-12-17T12:00:00Z"), Some(Some(14)));
        assert_eq!(within("2026-12-24T11:59:59Z"), Some(Some(14)));
        assert_eq!(within("2026-12-24T12:00:00Z"), Some(Some(7)));
        assert_eq!(within("2026-12-31T12:00:00Z"), Some(Some(7)));
        assert_eq!(within("2026-12-31T12:00:01Z"), Some(Some(0)));
        let text = |now: &str| monitor.warnings(at(now)).remove(0).to_string();
        assert!(text("2026-12-25T12:00:00Z").contains("expires in 6 days, at 2026-12-31T12:00:00Z"));
        assert!(text("2026-12-31T09:00:00Z").contains("expires in 3 hours"));
        assert!(text("2027-01-01T09:00:00Z").contains("expired at 2026-12-31T12:00:00Z"));
    }

    #[test]
    fn partners_are_forgotten_with_the_roster_and_refused_files_are_not() {
        let (monitor, now) = (Expiries::default(), at("2026-12-31T12:00:00Z"));
        let [de, ca]: [MemberId; 2] = ["DE", "CA"].map(|code| code.parse().unwrap());
        monitor.known().ends.extend([(Ends::PartnerCertificate(de), now), (Ends::PartnerAuthority(ca), now)]);
        let refused = Warning::FileRefused { setting: "tls".to_owned(), cause: "node.pem: is DE's".to_owned() };
        monitor.known().settings.insert("tls", refused);
        let reasons = || monitor.warnings(now).into_iter().map(|warning| warning.code()).collect::<Vec<_>>();
        assert_eq!(reasons(), ["PARTNER_CERTIFICATE_ENDS", "PARTNER_AUTHORITY_ENDS", "FILE_REFUSED"]);
        monitor.forget_partners_but(&[ca]);
        assert_eq!(reasons(), ["PARTNER_AUTHORITY_ENDS", "FILE_REFUSED"]);
    }
}
