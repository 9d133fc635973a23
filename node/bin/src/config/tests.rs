use comity_consensus::Timing;

use super::*;

/// As small as a configuration can be.
pub(crate) const GOOD: &str = r#"
    member = "FR"
    data_dir = "data"
    genesis = "genesis.json"
    policy_dir = "policies"
    [tls]
    certificate = "node.pem"
    key = "node.key"
    [keys]
    node = "signing-node.key"
    decision = "signing-decision.key"
    [peer]
    listen = "127.0.0.1:7101"
    [operator]
    listen = "127.0.0.1:7102"
"#;

pub(super) fn load(text: &str, variables: &[(&str, &str)]) -> Result<Config, ConfigError> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("node.toml");
    std::fs::write(&path, text).unwrap();
    Config::load(&path, variables.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())))
}

#[test]
fn paths_are_relative_to_the_file() {
    let config = load(GOOD, &[]).unwrap();
    assert!(config.genesis.is_absolute() && config.genesis.ends_with("genesis.json"));
    let archive = load(&GOOD.replace("[keys]", "[access_log]\narchive_dir = \"old\"\n[keys]"), &[]).unwrap();
    assert!(archive.access_log.archive_dir.is_some_and(|folder| folder.is_absolute()));
    assert_eq!(config.shutdown_deadline_ms, 10_000);
    let dns = "[operator.dns]\ncertificate = \"s.pem\"\nkey = \"s.key\"\n[keys]";
    let dns = load(&GOOD.replace("[keys]", dns), &[]).unwrap().operator.dns.unwrap();
    assert!(dns.certificate.is_absolute() && dns.key.is_absolute());
}

#[test]
fn a_misspelt_key_is_named() {
    let error = load(&GOOD.replace("policy_dir", "polcy_dir"), &[]).unwrap_err().to_string();
    assert!(error.contains("polcy_dir") && error.contains("policy_dir"), "{error}");
    let error = load(&GOOD.replace("listen = \"127.0.0.1:7102\"", "lisen = \"x\""), &[]).unwrap_err().to_string();
    assert!(error.contains("lisen"), "{error}");
    let error = load(GOOD, &[("COMITY__PEER__LISEN", "x")]).unwrap_err().to_string();
    assert!(error.contains("lisen") && error.contains("COMITY__PEER__LISEN"), "{error}");
}

#[test]
fn variables_override_the_file() {
    let config = load(GOOD, &[("COMITY__OPERATOR__LISTEN", "127.0.0.1:9"), ("COMITY__SHUTDOWN_DEADLINE_MS", "5")]);
    let config = config.unwrap();
    assert_eq!((config.operator.listen.as_str(), config.shutdown_deadline_ms), ("127.0.0.1:9", 5));
}

#[test]
fn invalid_values_are_refused() {
    for (from, to, key) in [
        ("member = \"FR\"", "member = \"France\"", "member"),
        ("127.0.0.1:7101", "localhost", "peer.listen"),
        ("[keys]", "[peer.dns]\ncertificate = \"s.pem\"\nkey = \"s.key\"\n[keys]", "peer.dns"),
        ("[keys]", "[operator.dns]\ncertificate = \"s.pem\"\n[keys]", "missing field `key`"),
        ("[keys]", "[health]\nlisten = \"0.0.0.0:1\"\n[keys]", "health.listen"),
        ("[keys]", "[consensus]\nheartbeat_ms = 900\n[keys]", "consensus"),
        ("[keys]", "[list]\nattest_interval_s = 59\n[keys]", "list.attest_interval_s"),
        ("[keys]", "[list]\nattest_interval_s = 1801\n[keys]", "list.attest_interval_s"),
        ("[keys]", "[exchange]\nbackoff_max_ms = 1\n[keys]", "exchange.backoff_max_ms"),
        ("[keys]", "[exchange]\nreceipt_timeout_ms = 1\n[keys]", "exchange.receipt_timeout_ms"),
        ("[keys]", "[exchange]\nanswer_tick_ms = 1001\n[keys]", "exchange.answer_tick_ms"),
        ("[keys]", "[store]\npassword_file = \"p\"\n[keys]", "store.password_file"),
        ("[keys]", "[store]\nbackup_days = 99999\n[keys]", "store.backup_days"),
        ("[keys]", "[consensus]\nsnapshot_every_entries = 1\n[keys]", "consensus"),
        (
            "[keys]",
            "[access_log]\nstrangers_max_bytes_per_day = 1099511627777\n[keys]",
            "access_log.strangers_max_bytes_per_day",
        ),
        ("[keys]", "[access_log]\narchive_after_days = 99999\n[keys]", "access_log.archive_after_days"),
        ("[keys]", "[access_log]\nauto_archive_after_days = 99999\n[keys]", "access_log.auto_archive_after_days"),
        ("[keys]", "[access_log]\ncounts_interval_s = 0\n[keys]", "access_log.counts_interval_s"),
        ("data_dir", "incarnation = 0\n        data_dir", "incarnation"),
    ] {
        let error = load(&GOOD.replace(from, to), &[]).unwrap_err().to_string();
        assert!(error.contains(key), "{error}");
    }
}

#[test]
fn timings_too_short_for_distant_nodes_are_reported() {
    let consensus = |times: &str| {
        let text = GOOD.replace("[keys]", &format!("[consensus]\n{times}\n[keys]"));
        load(&text, &[]).unwrap().consensus
    };
    // The values from the sample of 0.1.0 are read as the current default.
    let copied = consensus("heartbeat_ms = 150\nelection_min_ms = 800\nelection_max_ms = 1600");
    assert_eq!((copied.timing(), copied.unfit()), (Timing::default(), None));
    assert_eq!((consensus("").timing(), consensus("").unfit()), (Timing::default(), None));
    // A single time is combined with today's defaults, or with those of 0.1.0 if it fits only these.
    for line in ["heartbeat_ms = 600", "election_min_ms = 1300", "election_max_ms = 2600"] {
        assert_eq!(consensus(line).timing(), Timing::default(), "{line}");
    }
    assert_eq!(consensus("election_max_ms = 5000").unfit(), None);
    assert_eq!(consensus("election_min_ms = 1000").timing().heartbeat_ms, 150);
    let long = consensus("heartbeat_ms = 600\nelection_min_ms = 60000\nelection_max_ms = 120000");
    assert!(long.unfit().unwrap().contains("expected at most 10000"));
    let hasty = consensus("heartbeat_ms = 600\nelection_min_ms = 1200\nelection_max_ms = 1250");
    assert!(hasty.unfit().unwrap().contains("expected at least 1600"));
    let near = consensus("heartbeat_ms = 100\nelection_min_ms = 500\nelection_max_ms = 1000");
    let problem = near.unfit().unwrap();
    assert!(problem.contains("heartbeat_ms = 100") && problem.contains("write 600, 1300 and 2600"), "{problem}");
}

#[test]
fn a_handshake_timeout_too_short_for_distant_nodes_is_reported() {
    let with = |ms: u64| {
        let text = GOOD.replace("[peer]", &format!("[peer]\nhandshake_timeout_ms = {ms}"));
        load(&text, &[]).unwrap().unfit(true)
    };
    assert_eq!((with(1_000), with(5_000)), (None, None));
    let (key, problem) = with(999).unwrap();
    assert!(key == "peer" && problem.contains("expected at least 1000"), "{problem}");
}

#[test]
fn unusable_receipt_and_cosigning_times_are_reported() {
    let unfit = |section: &str| load(&GOOD.replace("[keys]", &format!("{section}\n[keys]")), &[]).unwrap().unfit(true);
    let (key, problem) = unfit("[exchange]\nreceipt_timeout_ms = 500").unwrap();
    assert!(key == "exchange" && problem.contains("write 60000"), "{problem}");
    let (key, problem) = unfit("[list]\ncosign_interval_ms = 86400000").unwrap();
    assert!(key == "list" && problem.contains("write 500"), "{problem}");
    assert_eq!(unfit("[exchange]\nreceipt_timeout_ms = 1000\n[list]\ncosign_interval_ms = 60000"), None);
}

#[test]
fn wrong_settings_of_the_proxy_and_the_renewal_are_named_without_a_password() {
    let with = |before: &str, lines: &str| load(&GOOD.replace(before, &format!("{lines}\n{before}")), &[]);
    let good = with("[operator]", "proxy = \"http://fr@proxy.example:3128\"\nproxy_password_file = \"p\"").unwrap();
    assert_eq!(good.peer.proxy_without_password().unwrap().address(), "proxy.example:3128");
    assert!(good.peer.proxy_password_file.unwrap().is_absolute());
    for (before, lines, key) in [
        ("[operator]", "proxy = \"http://fr:secret@proxy.example:3128\"", "proxy_password_file"),
        ("[operator]", "proxy = \"http://fr@proxy.example:3128\"", "proxy_password_file"),
        ("[operator]", "proxy = \"proxy.example\"", "peer.proxy"),
        ("[operator]", "proxy_exceptions = [\"a.example\"]", "peer.proxy"),
        ("[operator]", "proxy = \"http://a:1\"\nproxy_exceptions = [\"*\"]", "peer.proxy_exceptions"),
        ("listen = \"127.0.0.1:7102\"", "proxy = \"http://a:1\"", "operator.proxy"),
        ("[keys]", "[renewal]\ncommand = []", "renewal.command"),
        ("[keys]", "[renewal]\ncommand = [\"a\"]\ntime_limit_s = 0", "renewal.time_limit_s"),
    ] {
        let error = with(before, lines).unwrap_err().to_string();
        assert!(error.contains(key) && !error.contains("secret"), "{error}");
    }
}
