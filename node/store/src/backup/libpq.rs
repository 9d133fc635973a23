//! Lets PostgreSQL's own tools connect exactly as the node does.
//!
//! They get no URL, because libpq reads some parameters otherwise than the node, or only in newer versions. With
//! `sslrootcert=system`, version 15 would connect without TLS.

use std::io;
use std::path::Path;
use std::process::Command;

use sqlx::postgres::PgSslMode;
use url::Url;
use zeroize::Zeroizing;

use crate::database::location::{ResolvedSettings, parse};
use crate::open_error::{OpenError, UrlError};

/// The settings of a connection, as the variables that libpq reads.
pub struct ToolConnection {
    variables: Vec<(&'static str, String)>,
    password: Option<Zeroizing<String>>,
    roots: Option<Vec<u8>>,
}

impl ToolConnection {
    /// Reads the settings from the same arguments as [`crate::StoreLocation::server`].
    ///
    /// # Errors
    /// As that.
    pub fn to(url: &str, password: Option<&str>) -> Result<Self, OpenError> {
        Ok(Self::resolve(url, password, |name| std::env::var(name).ok())?)
    }

    fn resolve(url: &str, password: Option<&str>, variable: impl Fn(&str) -> Option<String>) -> Result<Self, UrlError> {
        let ResolvedSettings { options, roots, hostaddr, .. } = parse(url, variable)?;
        let url = Url::parse(url).map_err(|_| UrlError::Syntax)?;
        let socket = options.get_socket().map(|folder| folder.display().to_string());
        let mut variables = vec![
            ("PGHOST", socket.unwrap_or_else(|| options.get_host().trim_matches(['[', ']']).to_owned())),
            ("PGPORT", options.get_port().to_string()),
            ("PGUSER", options.get_username().to_owned()),
            ("PGSSLMODE", mode_in_words(options.get_ssl_mode()).to_owned()),
            // libpq would prefer Kerberos to TLS.
            ("PGGSSENCMODE", "disable".to_owned()),
        ];
        let optional = [
            ("PGHOSTADDR", hostaddr.map(|address| address.to_string())),
            ("PGDATABASE", options.get_database().map(str::to_owned)),
            ("PGOPTIONS", options.get_options().map(str::to_owned)),
            ("PGSSLCERT", parameter(&url, &["sslcert", "ssl-cert"])),
            ("PGSSLKEY", parameter(&url, &["sslkey", "ssl-key"])),
        ];
        variables.extend(optional.into_iter().filter_map(|(name, value)| Some((name, value?))));
        let password = password.map(str::to_owned).or_else(|| password_in(&url)).map(Zeroizing::new);
        Ok(Self { variables, password, roots })
    }

    /// A command for `pg_dump` or `pg_restore`. `folder` is an empty private one that outlasts the command.
    ///
    /// # Errors
    /// The authorities cannot be written there.
    pub fn command(&self, program: &str, folder: &Path) -> io::Result<Command> {
        // Without authorities the file is missing, so that libpq does not look for one of its own.
        let roots_file = folder.join("roots.pem");
        self.roots.as_ref().map(|roots| std::fs::write(&roots_file, roots)).transpose()?;
        let mut command = Command::new(program);
        // An empty URL takes everything from the variables, which other users cannot read.
        command.args(["--no-password", "--dbname", "postgresql://"]);
        command.env_remove("PGHOSTADDR").env_remove("PGSERVICE").env("PGSSLROOTCERT", roots_file);
        command.envs(self.variables.iter().map(|(name, value)| (name, value)));
        command.envs(self.password.as_ref().map(|password| ("PGPASSWORD", password.as_str())));
        Ok(command)
    }
}

const fn mode_in_words(mode: PgSslMode) -> &'static str {
    match mode {
        PgSslMode::Disable => "disable",
        PgSslMode::Allow => "allow",
        PgSslMode::Prefer => "prefer",
        PgSslMode::Require => "require",
        PgSslMode::VerifyCa => "verify-ca",
        PgSslMode::VerifyFull => "verify-full",
    }
}

/// The last value of a parameter that has these names.
fn parameter(url: &Url, names: &[&str]) -> Option<String> {
    url.query_pairs().filter(|(name, _)| names.contains(&name.as_ref())).last().map(|(_, value)| value.into_owned())
}

fn password_in(url: &Url) -> Option<String> {
    parameter(url, &["password"]).or_else(|| {
        // Written as a parameter, so that it is decoded like one.
        let pair = format!("password={}", url.password()?.replace('+', "%2B").replace('&', "%26"));
        url::form_urlencoded::parse(pair.as_bytes()).next().map(|(_, password)| password.into_owned())
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    const PEM: &str = "-----BEGIN CERTIFICATE-----\n";

    /// The variables of a command, and what its file of authorities has. The system trusts [`PEM`].
    fn settings(url: &str) -> (BTreeMap<String, String>, Option<String>) {
        let folder = tempfile::tempdir().unwrap();
        let system = folder.path().join("system.pem");
        std::fs::write(&system, PEM).unwrap();
        let variable = |name: &str| (name == "SSL_CERT_FILE").then(|| system.display().to_string());
        let command = ToolConnection::resolve(url, None, variable).unwrap().command("pg_dump", folder.path()).unwrap();
        assert_eq!(Vec::from_iter(command.get_args()), ["--no-password", "--dbname", "postgresql://"]);
        let set = command.get_envs().filter_map(|(name, value)| Some((name.to_str()?.into(), value?.to_str()?.into())));
        let variables: BTreeMap<String, String> = set.collect();
        let roots = std::fs::read_to_string(&variables["PGSSLROOTCERT"]).ok();
        (variables, roots)
    }

    #[test]
    fn a_tool_gets_the_mode_and_the_authorities_that_the_node_has_resolved() {
        for (parameters, mode, is_verified) in [
            ("sslrootcert=system", "verify-full", true),
            ("sslmode=verify-full", "verify-full", true),
            ("port=5432", "verify-full", true),
            ("ssl-mode=require", "require", false),
            ("host=/run/postgresql&sslmode=require", "disable", false),
        ] {
            let (variables, roots) = settings(&format!("postgres://fr@db/fr?{parameters}"));
            assert_eq!((variables["PGSSLMODE"].as_str(), roots.as_deref()), (mode, is_verified.then_some(PEM)));
        }
    }

    #[test]
    fn a_tool_gets_the_other_settings_decoded() {
        for (url, name, value) in [
            ("postgres://fr:a+b&%40@db/fr", "PGPASSWORD", "a+b&@"),
            ("postgres://db/fr?password=a%26b", "PGPASSWORD", "a&b"),
            ("postgres://db/fr?options=-c+search_path%3Done", "PGOPTIONS", "-c search_path=one"),
            ("postgres://db/fr?dbname=other", "PGDATABASE", "other"),
            ("postgres://db/fr?hostaddr=10.0.0.7", "PGHOSTADDR", "10.0.0.7"),
            ("postgres://db/fr?hostaddr=10.0.0.7", "PGHOST", "db"),
            ("postgres://[::1]:6432/fr", "PGHOST", "::1"),
            ("postgres:///fr?host=/run/postgresql", "PGHOST", "/run/postgresql"),
            ("postgres://db/fr?ssl-cert=/etc/fr.pem", "PGSSLCERT", "/etc/fr.pem"),
        ] {
            assert_eq!(settings(url).0[name], value, "{url}");
        }
    }
}
