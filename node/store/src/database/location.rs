//! Where the store is: a SQLite file, or a database on a PostgreSQL server. A parameter of the URL means what it means to libpq, or is
//! refused.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use sqlx::ConnectOptions as _;
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use url::Url;

use crate::open_error::{OpenError, UrlError};

/// Where Debian, Red Hat, SUSE and Alpine have the authorities that the system trusts.
const SYSTEM_ROOTS: [&str; 4] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
];

#[derive(Debug, Clone)]
pub enum StoreLocation {
    /// A SQLite file. It is created with mode 0600 if it does not exist. Its folder must exist.
    File(PathBuf),
    /// A PostgreSQL database, which must exist.
    Server(Box<PgConnectOptions>),
}

impl StoreLocation {
    /// Parses a `postgres://` URL, and reads the authorities that it names. The password can be given apart from it.
    ///
    /// # Errors
    /// It is not such a URL, or asks for something that the node cannot do.
    pub fn server(url: &str, password: Option<&str>) -> Result<Self, OpenError> {
        let options = parse(url, |name| std::env::var(name).ok())?.options;
        Ok(Self::Server(Box::new(match password {
            Some(password) => options.password(password),
            None => options,
        })))
    }

    /// Whether a valid URL has the mode `verify-full` only because nobody has named another.
    pub fn is_verified_by_default(url: &str) -> bool {
        parse(url, |name| std::env::var(name).ok()).is_ok_and(|resolved| resolved.is_verified_by_default)
    }
}

/// What a URL and the environment say together.
pub(crate) struct ResolvedSettings {
    pub(crate) options: PgConnectOptions,
    /// The only authorities that count, in PEM. `None` if the server's certificate is not verified.
    pub(crate) roots: Option<Vec<u8>>,
    /// The address to connect to in place of the host's. `options` has it, too, but does not tell.
    pub(crate) hostaddr: Option<IpAddr>,
    is_verified_by_default: bool,
}

pub(crate) fn parse(text: &str, variable: impl Fn(&str) -> Option<String>) -> Result<ResolvedSettings, UrlError> {
    if !text.starts_with("postgres://") && !text.starts_with("postgresql://") {
        return Err(UrlError::Scheme);
    }
    // The libraries' messages may contain the password.
    let given = Url::parse(text).map_err(|_| UrlError::Syntax)?;
    let (mut passed, mut roots) = (given.clone(), variable("PGSSLROOTCERT"));
    let mut has_mode = variable("PGSSLMODE").is_some();
    let mut hostaddr = variable("PGHOSTADDR").and_then(|address| address.parse::<IpAddr>().ok());
    passed.set_query(None);
    for (name, value) in given.query_pairs() {
        has_mode |= matches!(&*name, "sslmode" | "ssl-mode");
        if name == "hostaddr" {
            hostaddr = Some(value.parse().map_err(|_| UrlError::Syntax)?);
        }
        if matches!(&*name, "sslrootcert" | "ssl-root-cert" | "ssl-ca") {
            roots = Some(value.into_owned());
        } else if is_for_sqlx(&name) {
            passed.query_pairs_mut().append_pair(&name, &value);
        } else {
            ensure_fulfilled(&name, &value)?;
        }
    }
    let options = PgConnectOptions::from_url(&passed).map_err(|_| UrlError::Syntax)?;
    if options.get_host().contains(',') {
        return Err(UrlError::SeveralHosts);
    }
    if options.get_socket().is_some() || options.get_host().starts_with('/') {
        let options = options.ssl_mode(PgSslMode::Disable);
        return Ok(ResolvedSettings { options, roots: None, hostaddr: None, is_verified_by_default: false });
    }
    let roots = roots.filter(|roots| !roots.is_empty());
    // INVARIANT: a server on another machine proves its name, unless somebody has asked for less.
    let is_verified_by_default = !has_mode && !is_loopback(hostaddr, options.get_host());
    let implies_full = is_verified_by_default || (!has_mode && roots.as_deref() == Some("system"));
    let mode = if implies_full { PgSslMode::VerifyFull } else { options.get_ssl_mode() };
    let (options, roots) = match verification(mode, roots, variable)? {
        Some((mode, roots)) => (options.ssl_mode(mode).ssl_root_cert_from_pem(roots.clone()), Some(roots)),
        None => (options, None),
    };
    Ok(ResolvedSettings { options, roots, hostaddr, is_verified_by_default })
}

/// Whether a connection stays on this machine. `hostaddr` decides where it goes, whatever the host is called.
fn is_loopback(hostaddr: Option<IpAddr>, host: &str) -> bool {
    match hostaddr.or_else(|| host.trim_matches(['[', ']']).parse().ok()) {
        Some(address) => address.to_canonical().is_loopback(),
        None => host.eq_ignore_ascii_case("localhost"),
    }
}

/// Whether sqlx carries out a parameter. It would ignore all others.
fn is_for_sqlx(name: &str) -> bool {
    let server = ["host", "hostaddr", "port", "dbname", "user", "password", "application_name", "options"];
    let others = ["sslmode", "ssl-mode", "sslcert", "ssl-cert", "sslkey", "ssl-key", "statement-cache-capacity"];
    server.contains(&name) || others.contains(&name) || (name.starts_with("options[") && name.ends_with(']'))
}

/// Accepts a parameter that asks for nothing but what the node does anyway.
fn ensure_fulfilled(name: &str, value: &str) -> Result<(), UrlError> {
    match (name, value) {
        ("target_session_attrs", "any" | "read-write" | "primary")
        | ("channel_binding" | "gssencmode", "disable" | "prefer")
        | ("ssl_min_protocol_version", "TLSv1" | "TLSv1.1" | "TLSv1.2")
        | ("sslcompression", "0")
        | ("sslsni", "1")
        | ("sslnegotiation", "postgres")
        | ("client_encoding" | "fallback_application_name", _) => Ok(()),
        // The node has time limits of its own.
        ("connect_timeout" | "tcp_user_timeout", _)
        | ("keepalives" | "keepalives_idle" | "keepalives_interval" | "keepalives_count", _) => Ok(()),
        ("target_session_attrs", _) => Err(UrlError::SessionAttributes),
        _ => Err(UrlError::Parameter { name: name.to_owned() }),
    }
}

/// How the server's certificate is verified, and the only authorities that count. `None` if it is not verified.
fn verification(
    mode: PgSslMode,
    named: Option<String>,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<Option<(PgSslMode, Vec<u8>)>, UrlError> {
    let in_home = variable("HOME").map(|home| Path::new(&home).join(".postgresql/root.crt")).filter(|it| it.exists());
    let system = || {
        let usual = SYSTEM_ROOTS.into_iter().find(|path| Path::new(path).exists()).unwrap_or(SYSTEM_ROOTS[0]);
        PathBuf::from(variable("SSL_CERT_FILE").unwrap_or_else(|| usual.to_owned()))
    };
    let roots = match (mode, named.as_deref(), in_home) {
        (PgSslMode::Disable, ..) | (PgSslMode::Allow | PgSslMode::Prefer, None, _) => return Ok(None),
        (PgSslMode::Require, None, None) => return Ok(None),
        (PgSslMode::VerifyCa, None, None) => return Err(UrlError::RootsMissing),
        (PgSslMode::VerifyFull, Some("system"), _) | (PgSslMode::VerifyFull, None, None) => read_roots(system())?,
        (_, Some("system"), _) => return Err(UrlError::WeakWithSystemRoots),
        // sqlx accepts the certificates themselves in PGSSLROOTCERT.
        (_, Some(pem), _) if pem.trim_start().starts_with("-----BEGIN") => pem.as_bytes().to_vec(),
        (_, Some(path), _) => read_roots(path.into())?,
        (_, None, Some(path)) => read_roots(path)?,
    };
    // With `allow` and `prefer`, libpq would go on without TLS if the certificate is refused. Here the connection fails.
    Ok(Some((if matches!(mode, PgSslMode::VerifyFull) { mode } else { PgSslMode::VerifyCa }, roots)))
}

fn read_roots(path: PathBuf) -> Result<Vec<u8>, UrlError> {
    match std::fs::read(&path) {
        Ok(pem) if String::from_utf8_lossy(&pem).contains("-----BEGIN CERTIFICATE-----") => Ok(pem),
        Ok(_) => Err(UrlError::RootsEmpty { path }),
        Err(source) => Err(UrlError::RootsUnreadable { path, source }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(rest: &str) -> Result<PgConnectOptions, UrlError> {
        parse(&format!("postgres://comity:secret@{rest}"), |_| None).map(|resolved| resolved.options)
    }

    #[test]
    fn a_parameter_is_carried_out_or_refused() {
        for fine in ["target_session_attrs=read-write", "connect_timeout=5&channel_binding=prefer", "sslmode=require"] {
            assert!(parsed(&format!("localhost/comity?{fine}")).is_ok(), "{fine}");
        }
        let options = parsed("localhost/comity?options=-c%20search_path%3Done&port=6432").unwrap();
        assert_eq!((options.get_options(), options.get_port()), (Some("-c search_path=one"), 6432));
        for (rest, says) in [
            ("db/comity?target_session_attrs=standby", "accepts writes"),
            ("db/comity?channel_binding=require", "`channel_binding`"),
            ("db/comity?sslcrl=revoked.pem", "`sslcrl`"),
            ("db/comity?sslmod=verify-full", "`sslmod`"),
            ("db/comity?sslpassword=secret", "`sslpassword`"),
            ("db/comity?sslmode=verify-ca", "needs sslrootcert"),
            ("db/comity?sslmode=require&sslrootcert=system", "needs sslmode=verify-full"),
            ("db/comity?sslmode=require&sslrootcert=/nonexistent/ca.pem", "/nonexistent/ca.pem"),
            ("one,two/comity", "several hosts"),
            ("db/comity?host=one,two", "several hosts"),
            ("one:5432,two:5432/comity", "one host"),
        ] {
            let refused = parsed(rest).unwrap_err().to_string();
            assert!(refused.contains(says) && !refused.contains("secret"), "{rest}: {refused}");
        }
    }

    #[test]
    fn a_server_is_verified_whenever_authorities_are_named() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("ca.pem").display().to_string();
        std::fs::write(&path, "-----BEGIN CERTIFICATE-----\n").unwrap();
        for mode in ["&sslmode=prefer", "&sslmode=require", "&sslmode=verify-ca"] {
            let options = parsed(&format!("db/comity?sslrootcert={path}{mode}")).unwrap();
            assert!(matches!(options.get_ssl_mode(), PgSslMode::VerifyCa), "{mode}");
        }
        let system = parse("postgres://db?sslrootcert=system", |name| (name == "SSL_CERT_FILE").then(|| path.clone()));
        assert!(matches!(system.unwrap().options.get_ssl_mode(), PgSslMode::VerifyFull));
    }

    #[test]
    fn only_a_server_on_this_machine_goes_unverified_by_default() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("ca.pem").display().to_string();
        std::fs::write(&path, "-----BEGIN CERTIFICATE-----\n").unwrap();
        for (rest, is_verified) in [
            ("db/comity", true),
            ("10.0.0.7/comity", true),
            ("localhost.example/comity", true),
            ("localhost/comity?hostaddr=10.0.0.7", true),
            ("localhost/comity?host=db", true),
            ("localhost/comity", false),
            ("127.3.0.1/comity", false),
            ("[::1]/comity", false),
            ("db/comity?hostaddr=127.0.0.1", false),
            ("db/comity?host=/run/postgresql", false),
            ("db/comity?sslmode=prefer", false),
        ] {
            let resolved = parse(&format!("postgres://{rest}"), |name| (name == "SSL_CERT_FILE").then(|| path.clone()));
            let mode = resolved.unwrap().options.get_ssl_mode();
            assert_eq!(matches!(mode, PgSslMode::VerifyFull), is_verified, "{rest}");
        }
    }

    /// sqlx would trust the authorities of these crates in addition to those that are named.
    #[test]
    fn no_list_of_public_authorities_is_built_in() {
        let lock = include_str!("../../../../Cargo.lock");
        let is_list = |it: &&str| ["webpki-roots", "rustls-native-certs"].iter().any(|name| it.starts_with(name));
        let lists: Vec<&str> = lock.split("[[package]]\nname = \"").filter(is_list).collect();
        assert!(lists.iter().all(|package| !package.contains("source = ")), "{lists:?}");
    }
}
