//! The contents of a new `node.toml`.

use std::net::SocketAddr;
use std::path::Path;

use comity_identity::browser::ConsoleAddress;
use toml::{Table, Value};

use super::layout::Layout;
use super::options::{DEFAULT_OPERATOR_LISTEN, OWN_CONSOLE_CERTIFICATE, Options};
use crate::config::Config;

const HEADER: &str =
    "# Written by `comity-node setup`. After a change: comity-node config check, then restart the node.
# /usr/share/doc/comity/examples/node.toml has every key with its default.\n\n";

/// A node whose keys and folders are installed, and whose `node.toml` is not written yet.
#[derive(Debug)]
pub(crate) struct PreparedNode {
    pub(crate) settings: Table,
    /// The settings that those of an earlier node never replace.
    decided: Table,
    /// Whether the members have yet to admit this member.
    pub(super) needs_admission: bool,
}

impl PreparedNode {
    /// `joined` is the configuration that `comity member join` wrote.
    pub(super) fn new(
        layout: &Layout,
        options: &Options,
        joined: &Config,
        backup_key: &str,
        needs_admission: bool,
    ) -> Self {
        let (mut settings, mut decided) = (Table::new(), Table::new());
        set(&mut decided, "member", joined.member.as_str());
        set(&mut decided, "incarnation", i64::from(joined.incarnation));
        set(&mut decided, "genesis", "genesis.json");
        set(&mut decided, "member_file", "member.json");
        if joined.bootstrap.is_some() {
            set(&mut decided, "bootstrap", "list.json");
        }
        for (key, path) in [
            ("data_dir", layout.data()),
            ("policy_dir", layout.policies()),
            ("store.key_file", layout.store_key()),
            ("tls.certificate", layout.keys().join("node.pem")),
            ("tls.key", layout.keys().join("node.key")),
            ("keys.node", layout.keys().join("signing-node.key")),
            ("keys.decision", layout.keys().join("signing-decision.key")),
        ] {
            set(&mut decided, key, layout.in_config(&path));
        }
        set(&mut decided, "backup.public_keys", vec![backup_key]);
        set(&mut settings, "backup.dir", layout.in_config(&layout.backups()));
        if let Some(url) = &options.store_url {
            set(&mut decided, "store.url", url.as_str());
        }
        if let Some(path) = &options.store_password_file {
            set(&mut decided, "store.password_file", layout.in_config(path));
        }
        if let Some(console) = &options.console {
            let [certificate, key] = options.console_files().map(|name| layout.in_config(&layout.keys().join(name)));
            set(&mut decided, "console.certificate", certificate);
            set(&mut decided, "console.key", key);
            set(&mut decided, "console.hosts", vec![console.host.as_str()]);
            set(if console.port.is_some() { &mut decided } else { &mut settings }, "console.listen", console.listen());
        }
        // At a new endpoint, the lost node's address and port may be wrong.
        let peer: Option<SocketAddr> = joined.peer.listen.parse().ok().filter(|_| options.endpoint.is_some());
        // It may have been typed on the terminal.
        let operator =
            joined.operator.listen.parse().ok().filter(|_| joined.operator.listen != DEFAULT_OPERATOR_LISTEN);
        for (key, given, default) in [
            ("peer.listen", options.listen.or(peer), joined.peer.listen.as_str()),
            ("operator.listen", options.operator_listen.or(operator), DEFAULT_OPERATOR_LISTEN),
            ("health.listen", options.health_listen, "127.0.0.1:7445"),
        ] {
            match given.as_ref().map(SocketAddr::to_string) {
                Some(address) => set(&mut decided, key, address),
                None => set(&mut settings, key, default),
            }
        }
        merge(&mut settings, decided.clone());
        Self { settings, decided, needs_admission }
    }

    pub(super) fn set_keys_folder(&mut self, keys: &Path) {
        set(&mut self.decided, "keys.folder", keys.display().to_string());
        merge(&mut self.settings, self.decided.clone());
    }

    /// Takes over the settings of the node that this one replaces, except its identity and where its files are.
    pub(crate) fn keep_settings(&mut self, old: Table) {
        // Whoever could open the old node's backups can open the new ones.
        let keys = |table: &Table| table.get("backup")?.get("public_keys")?.as_array().cloned();
        let mut public_keys = keys(&old).unwrap_or_default();
        let new_keys: Vec<Value> =
            keys(&self.decided).into_iter().flatten().filter(|key| !public_keys.contains(key)).collect();
        public_keys.extend(new_keys);
        set(&mut self.decided, "backup.public_keys", public_keys);
        merge(&mut self.settings, old);
        merge(&mut self.settings, self.decided.clone());
    }

    /// Leaves the store and the policies where the old node on this machine has them.
    pub(super) fn keep_store(&mut self, old: &Config) {
        let text = |path: &Path| path.display().to_string();
        set(&mut self.decided, "data_dir", text(&old.data_dir));
        set(&mut self.decided, "policy_dir", text(&old.policy_dir));
        set(&mut self.decided, "store.key_file", text(&old.store.key_file));
        merge(&mut self.settings, self.decided.clone());
    }

    pub(super) fn text(&self) -> String {
        format!("{HEADER}{}", self.settings)
    }
}

/// The console of a node that is replaced, if a setup had issued its certificate. The authority may be new, too.
pub(crate) fn own_console(config: &str) -> Option<ConsoleAddress> {
    let settings: Table = config.parse().ok()?;
    let console = settings.get("console")?;
    let is_own = console.get("certificate")?.as_str()?.ends_with(&format!("/keys/{OWN_CONSOLE_CERTIFICATE}"));
    match console.get("hosts")?.as_array()?.as_slice() {
        [host] if is_own => host.as_str()?.parse().ok(),
        _ => None,
    }
}

/// Sets `key` or `section.key`.
fn set(table: &mut Table, key: &str, value: impl Into<Value>) {
    let one = |key: &str, value: Value| Table::from_iter([(key.to_owned(), value)]);
    let change = match key.split_once('.') {
        Some((section, key)) => one(section, Value::Table(one(key, value.into()))),
        None => one(key, value.into()),
    };
    merge(table, change);
}

fn merge(table: &mut Table, changes: Table) {
    for (key, change) in changes {
        match (table.get_mut(&key), change) {
            (Some(Value::Table(section)), Value::Table(change)) => merge(section, change),
            (_, change) => drop(table.insert(key, change)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: &str = r#"member = "FR"
data_dir = "data"
genesis = "old.json"
policy_dir = "policies"
tls = { certificate = "old.pem", key = "old.key" }
keys = { node = "a.key", decision = "b.key" }
peer = { listen = "0.0.0.0:7101", max_calls = 5 }
operator = { listen = "0.0.0.0:7102" }
store = { backup_days = 9, key_file = "old-store.key" }
backup = { public_keys = ["age1old"] }
"#;

    #[test]
    fn old_settings_are_kept_except_identity_paths_and_what_an_option_gives() {
        let layout = Layout::new(Some(Path::new("/"))).unwrap();
        let joined: Config = toml::from_str(&format!("incarnation = 2\n{}", OLD.replace("710", "744"))).unwrap();
        let options = Options { operator_listen: "127.0.0.1:9".parse().ok(), ..Options::default() };
        let mut prepared = PreparedNode::new(&layout, &options, &joined, "age1new", false);
        prepared.keep_settings(OLD.parse().unwrap());
        let config: Config = toml::from_str(&prepared.text()).unwrap();
        assert_eq!((config.incarnation, config.peer.max_calls, config.store.backup_days), (2, 5, 9));
        assert_eq!([config.peer.listen, config.operator.listen], ["0.0.0.0:7101", "127.0.0.1:9"]);
        assert_eq!([config.data_dir, config.store.key_file], [layout.data(), layout.store_key()]);
        assert_eq!(prepared.settings["backup"]["public_keys"], Value::from(vec!["age1old", "age1new"]));
    }

    #[test]
    fn a_new_endpoint_and_a_database_are_written() {
        let layout = Layout::new(Some(Path::new("/"))).unwrap();
        let joined: Config = toml::from_str(&OLD.replace("7101", "8443")).unwrap();
        let options = Options {
            endpoint: Some("node.fr.example:8443".to_owned()),
            store_url: Some("postgres://comity@db.example/comity".to_owned()),
            store_password_file: Some("/var/lib/comity/password".into()),
            ..Options::default()
        };
        let mut prepared = PreparedNode::new(&layout, &options, &joined, "age1new", false);
        prepared.keep_settings(OLD.parse().unwrap());
        let config: Config = toml::from_str(&prepared.text()).unwrap();
        assert_eq!(config.peer.listen, "0.0.0.0:8443");
        assert!(config.store.url.is_some());
        assert_eq!(config.store.password_file, options.store_password_file);
    }
}
