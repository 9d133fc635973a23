//! `comity pki show`: a certificate's contents, without verifying it.

use std::path::Path;

use comity_core::Role;
use comity_identity::certificate::Leaf;
use comity_identity::key_file;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use serde::Serialize;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::connection::session::Session;

/// The most certificates that are read from one file.
const MAX_CERTIFICATES: usize = 8;

pub(crate) fn run(session: &mut Session<'_>, file: &Path) -> Result<(), Failure> {
    let pem = key_file::read_public(file).map_err(Failure::error)?;
    let certificates = certificates(file, &pem)?;
    let view = CertificatesView { certificates };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        for certificate in &view.certificates {
            page.heading(certificate.id.as_deref().unwrap_or(&certificate.subject));
            page.field("type", &certificate.kind);
            page.field("subject", &certificate.subject);
            page.field("issuer", &certificate.issuer);
            page.field("valid from", &certificate.not_before);
            page.field("valid until", &certificate.not_after);
            page.field("status", certificate.status);
            page.fields("DNS names", &certificate.dns_names);
            page.field("names", certificate.names.join(", "));
            page.field("serial", &certificate.serial);
            page.field("sha256", &certificate.sha256);
            page.field("key", &certificate.key);
        }
        page.finish()
    })
}

fn certificates(file: &Path, pem: &[u8]) -> Result<Vec<CertificateView>, Failure> {
    let malformed = |what: &str| {
        Failure::error(format!("{}: {what}: expected a certificate in PEM, BEGIN CERTIFICATE", file.display()))
    };
    let mut views = Vec::new();
    for der in CertificateDer::pem_slice_iter(pem).take(MAX_CERTIFICATES) {
        let der = der.map_err(|_| malformed("it is truncated or damaged"))?;
        views.push(CertificateView::new(&der).ok_or_else(|| malformed("not an X.509 certificate"))?);
    }
    if views.is_empty() { Err(malformed("no certificate in it")) } else { Ok(views) }
}

#[derive(Debug, Clone, Serialize)]
struct CertificatesView {
    certificates: Vec<CertificateView>,
}

#[derive(Debug, Clone, Serialize)]
struct CertificateView {
    /// The SPIFFE id, if this is a valid certificate for a node or person.
    id: Option<String>,
    /// `kind` in the words of the JSON output, which programs may compare.
    is: String,
    #[serde(skip)]
    kind: String,
    subject: String,
    issuer: String,
    not_before: String,
    not_after: String,
    /// `status` in the words of the JSON output.
    state: &'static str,
    #[serde(skip)]
    status: &'static str,
    /// Server names for standard clients. comity does not use them for authentication.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    dns_names: Vec<String>,
    names: Vec<String>,
    serial: String,
    sha256: String,
    /// SHA-256 of its public key, as the access log has it.
    key: String,
}

impl CertificateView {
    fn new(der: &[u8]) -> Option<Self> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        let instant = |at: &x509_parser::time::ASN1Time| {
            jiff::Timestamp::from_second(at.timestamp()).map(|t| t.to_string()).unwrap_or_else(|_| at.to_string())
        };
        let leaf = Leaf::from_der(der);
        let with_dns = Leaf::with_dns_names(der).ok();
        let server = with_dns.as_ref().map(|(leaf, _)| &leaf.id).filter(|id| id.role() == Role::Node);
        let (id, kind, is) = match (&leaf, server) {
            (Ok(leaf), _) => {
                let role = leaf.id.role();
                (Some(leaf.id.to_string()), format!("{role} certificate"), format!("the certificate of one {role}"))
            }
            (Err(_), Some(id)) => {
                let is = "what a node shows to standard gRPC clients, under [operator.dns]; comity itself refuses it";
                let kind = "server certificate for standard gRPC clients, under [operator.dns], or for browsers, under [console]";
                (Some(id.to_string()), kind.to_owned(), is.to_owned())
            }
            (Err(_), None) if certificate.is_ca() => {
                let is = "an authority: it vouches for a member's nodes and people";
                (None, "certificate authority for a member's nodes and people".to_owned(), is.to_owned())
            }
            (Err(refused), None) => {
                (None, format!("not valid for comity: {refused}"), format!("no certificate for comity: {refused}"))
            }
        };
        let now = jiff::Timestamp::now().as_second();
        let (from, until) =
            (certificate.validity().not_before.timestamp(), certificate.validity().not_after.timestamp());
        let (status, state) = match now {
            _ if now < from => ("not valid yet", "not valid yet"),
            _ if now > until => ("expired", "expired"),
            _ => ("valid today; its issuer was not verified", "valid today; nobody was asked whether it is trusted"),
        };
        let names = match certificate.subject_alternative_name() {
            Ok(Some(names)) => names.value.general_names.iter().map(ToString::to_string).collect(),
            _ => Vec::new(),
        };
        Some(Self {
            id,
            is,
            kind,
            subject: certificate.subject().to_string(),
            issuer: certificate.issuer().to_string(),
            not_before: instant(&certificate.validity().not_before),
            not_after: instant(&certificate.validity().not_after),
            state,
            status,
            dns_names: with_dns.map(|(_, names)| names).unwrap_or_default(),
            names,
            serial: certificate.raw_serial_as_string(),
            sha256: hex::encode(comity_core::sha256(der)),
            key: hex::encode(comity_core::sha256(certificate.public_key().raw)),
        })
    }
}
