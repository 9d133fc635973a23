//! Signs the revocation list of a member that has comity's own authority.

use std::collections::BTreeSet;

use comity_core::Timestamp;
use rcgen::{CertificateRevocationListParams, KeyIdMethod, RevokedCertParams, SerialNumber};
use time::OffsetDateTime;

use crate::pki::{Authority, PkiError};
use crate::revocation::file::CrlFile;
use crate::revocation::ids::{CrlNumber, Serial};

impl Authority {
    /// Signs a list with a higher number than `previous`. It is not due again before the authority expires.
    ///
    /// INVARIANT: partners read it. So an entry has only its serial number, which is random: no reason, and no date of its own.
    ///
    /// # Errors
    /// The time cannot be written in a list.
    pub fn sign_revocation_list(
        &self,
        serials: &BTreeSet<Serial>,
        previous: Option<&CrlNumber>,
        now: Timestamp,
    ) -> Result<CrlFile, PkiError> {
        let at = |seconds: i64| OffsetDateTime::from_unix_timestamp(seconds).map_err(|_| PkiError::Validity);
        let this_update = at(now.as_seconds())?;
        let entry = |serial: &Serial| RevokedCertParams {
            serial_number: SerialNumber::from_slice(serial.as_bytes()),
            revocation_time: this_update,
            reason_code: None,
            invalidity_date: None,
        };
        let number = CrlNumber::next(previous, u64::try_from(now.as_micros() / 1_000).unwrap_or_default());
        let params = CertificateRevocationListParams {
            this_update,
            next_update: at(self.not_after().as_seconds().max(now.as_seconds() + 1))?,
            crl_number: SerialNumber::from_slice(&number.to_bytes()),
            issuing_distribution_point: None,
            revoked_certs: serials.iter().map(entry).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        let list = params.signed_by(self.issuer())?;
        Ok(CrlFile { der: list.der().to_vec(), certificates: vec![self.certificate_der().to_vec()] })
    }
}
