//! Partitions of a revocation list, as a ministry's PKI makes them.

use std::path::Path;

use comity_identity::Authority;
use rcgen::{
    CertificateRevocationListParams, CrlDistributionPoint, CrlIssuingDistributionPoint, Issuer, KeyIdMethod, KeyPair,
    RevokedCertParams, date_time_ymd,
};

use crate::Problem;

/// Writes the partition with this number into the folder of an authority, with one entry. Returns its path.
///
/// # Errors
/// The folder has no authority.
pub fn write_partition(folder: &Path, number: u64) -> Result<String, Problem> {
    let root = Authority::load(folder)?;
    let root = Issuer::from_ca_cert_pem(root.certificate_pem(), KeyPair::from_pem(&root.key_pem())?)?;
    let (made, distribution_point) =
        (date_time_ymd(2026, 1, 1), CrlDistributionPoint { uris: vec![format!("http://pki.example/{number}.crl")] });
    let entry = RevokedCertParams {
        serial_number: number.into(),
        revocation_time: made,
        reason_code: None,
        invalidity_date: None,
    };
    let list = CertificateRevocationListParams {
        this_update: made,
        next_update: date_time_ymd(2026, 1, 8),
        crl_number: number.into(),
        issuing_distribution_point: Some(CrlIssuingDistributionPoint { distribution_point, scope: None }),
        revoked_certs: vec![entry],
        key_identifier_method: KeyIdMethod::Sha256,
    };
    let path = folder.join(format!("partition-{number}.der"));
    std::fs::write(&path, list.signed_by(&root)?.der())?;
    Ok(path.display().to_string())
}
