//! Reads the files that the configuration names, and checks that they fit together.

use std::path::Path;
use std::sync::Arc;

use comity_app::Keys;
use comity_consensus::cosigning::cosign::Heads;
use comity_core::list::ListState;
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::members::roster::{KeptRoster, Roster};
use comity_core::records::marking::equivalence::Equivalences;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::{MemberId, Role};
use comity_identity::{
    ChainError, Credentials, DnsCredentials, MemberAnchors, Proxy, RefusedCertificate, SharedCredentials,
    SharedDnsCredentials, SharedTrust, TrustStore,
};
use comity_store::StoreLocation;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use zeroize::Zeroizing;

use crate::config::{Config, Tls};
use crate::keys::{certificate_files, signing_key_files, signing_keys};
use crate::lifecycle::bootstrap::Bootstrap;
use crate::lifecycle::start_error::StartError;
use crate::members::kept_roster;

/// The optional certificate with DNS names.
#[derive(Debug)]
pub struct DnsMaterials {
    pub credentials: SharedDnsCredentials,
    /// Why standard clients refuse it. The node starts all the same; `config check` does not pass.
    pub refused: Option<ChainError>,
}

/// The checked contents of the files.
#[derive(Debug)]
pub struct Materials {
    pub genesis: Arc<Genesis>,
    /// The exact bytes.
    pub genesis_file: Vec<u8>,
    /// This member's row: from the newest known roster, from the genesis, or from its own file if it is not admitted yet.
    pub own: RosterMember,
    /// The list that the node begins with, where it joins later than the genesis. `None` once it has passed that list.
    pub bootstrap: Option<Arc<ListState>>,
    /// The agreed position of that list.
    pub bootstrap_heads: Option<Heads>,
    /// The cosigned state from which that list continues, if it does not have all commands.
    pub bootstrap_state: Option<Arc<ListState>>,
    /// The members' cosignatures of that state.
    pub bootstrap_state_note: Option<SignedCheckpoint>,
    pub(crate) bootstrap_file: Bootstrap,
    /// The newest roster that this node had proven when it last ran.
    pub kept_roster: Option<Arc<KeptRoster>>,
    /// The node's certificate.
    pub credentials: SharedCredentials,
    /// The certificate with DNS names, where the operator port has one.
    pub dns: Option<DnsMaterials>,
    /// Each member's roots, valid only for that member.
    pub trust: SharedTrust,
    /// The meanings of national markings.
    pub equivalences: Equivalences,
    /// The proxy for connections to partners.
    pub proxy: Option<Proxy>,
    keys: Keys,
}

impl Materials {
    /// Reads and checks everything.
    ///
    /// # Errors
    /// Names the setting, the file, and the found and expected values.
    pub fn load(config: &Config) -> Result<Self, StartError> {
        let path = config.genesis.clone();
        let bytes = std::fs::read(&path).map_err(|source| StartError::GenesisFile { path: path.clone(), source })?;
        let genesis =
            Genesis::from_bytes(&bytes).map_err(|source| StartError::Genesis { path: path.clone(), source })?;
        let genesis = Arc::new(genesis);
        let kept_roster = kept_roster::read(&config.data_dir, &genesis).map(Arc::new);
        let (bootstrap_file, kept_version) =
            (Bootstrap::default(), kept_roster.as_ref().map(|kept| kept.roster().version()));
        let read = |path| bootstrap_file.at_start(path, &config.data_dir, &genesis, kept_version);
        let mut list = config.bootstrap.as_deref().map(read).transpose()?.flatten();
        let start = list.as_mut().and_then(|list| list.start.take());
        let (bootstrap_state, bootstrap_state_note) = start.map(|start| (Arc::new(start.state), start.note)).unzip();
        let (bootstrap, bootstrap_heads) = list
            .map(|list| {
                (Arc::new(list.state), Heads { commands: list.command_checkpoint, public: list.public_checkpoint })
            })
            .unzip();
        let begun_with = bootstrap.as_ref().map(|list| (list.commands().size(), list.roster()));
        let kept = kept_roster.as_ref().map(|kept| (kept.commands(), kept.roster()));
        let newest = begun_with.into_iter().chain(kept).max_by_key(|(commands, _)| *commands).map(|(_, roster)| roster);
        let own = own_row(config, &genesis, newest, &path)?;
        let mut rows: Vec<&RosterMember> = match newest {
            Some(roster) => roster.active().map(|standing| &standing.row).collect(),
            None => genesis.members().values().collect(),
        };
        if rows.iter().all(|row| row.member != own.member) {
            rows.push(&own);
        }
        let trust = SharedTrust::new(TrustStore::new(&anchors(&rows)?)?);
        let credentials = certificate_files::load(&config.tls)?;
        check_certificate(config, &credentials, &own)?;
        // Once the node holds a list, the roster in it says which keys count: they may have been rotated since.
        let begins = !config.data_dir.join("consensus.db").exists();
        let dns = config.operator.dns.as_ref().map(|files| dns(files, &trust, own.member, &credentials, begins));
        let dns = dns.transpose()?;
        let keys =
            signing_key_files::load(config, &own, &|key| newest.is_some_and(|roster| roster.keyring().knows(key)))?;
        let proxy = proxy(config)?;
        let equivalences = equivalences(config.equivalences.as_deref())?;
        let credentials = SharedCredentials::new(credentials);
        let genesis_file = bytes;
        let read = Self {
            genesis,
            genesis_file,
            own,
            bootstrap,
            bootstrap_heads,
            bootstrap_state,
            bootstrap_state_note,
            bootstrap_file,
            kept_roster,
            credentials,
            dns,
            trust,
            equivalences,
            proxy,
            keys,
        };
        signing_keys::ensure_fit_at_first(config, &read.keys, &read.own, begins)?;
        if begins {
            read.ensure_chain_fits(config, None)?;
        }
        Ok(read)
    }

    /// Checks keys and certificate against what the node stored when it last ran, without opening its log.
    ///
    /// # Errors
    /// Names the file.
    pub(crate) fn ensure_fit_last(&self, config: &Config) -> Result<(), StartError> {
        signing_keys::ensure_fit_last(config, &self.keys)?;
        match self.ensure_chain_fits(config, None) {
            // The first release kept no roster, so that only the log knows of a newer authority.
            Err(StartError::WrongAuthority { .. }) if self.kept_roster.is_none() => Ok(()),
            fits => fits,
        }
    }

    /// Verifies the node's chain as a partner would. `in_log` is the member's row in the opened log.
    ///
    /// # Errors
    /// Every other node would refuse it.
    pub(crate) fn ensure_chain_fits(&self, config: &Config, in_log: Option<RosterMember>) -> Result<(), StartError> {
        use RefusedCertificate as R;
        let (credentials, member) = (self.credentials.load(), self.own.member);
        let now = comity_system::now();
        let mut faults = Vec::new();
        for row in [Some(self.own.clone()), in_log, signing_key_files::pending_roster_row(config)].into_iter().flatten()
        {
            let trust = SharedTrust::new(TrustStore::new(&anchors(&[&row])?)?);
            match credentials.verify(&trust, member, now) {
                // A wrong clock must not prevent the start.
                Ok(()) | Err(ChainError::Refused(R::NotYetValid { .. } | R::RootNotValid { .. })) => return Ok(()),
                Err(ChainError::IntermediateExpired { .. } | ChainError::Refused(R::Expired { .. }))
                    if config.renewal.is_some() =>
                {
                    return Ok(());
                }
                // A node without partners is never a client.
                Err(ChainError::NotForBothSides { missing: "clientAuth" })
                    if self.trust.load().members().len() == 1 => {}
                Err(fault) => faults.push(fault),
            }
        }
        // A row that has the root says more than one that lacks it.
        let path = config.tls.certificate.clone();
        faults.into_iter().min_by_key(ChainError::is_root_missing).map_or(Ok(()), |source| {
            Err(match source {
                ChainError::UnknownIssuer { .. } => StartError::WrongAuthority { path, source },
                source => StartError::Chain { path, source },
            })
        })
    }

    pub fn keys(&self) -> Keys {
        self.keys.clone()
    }
}

/// Where the national store is: in the data folder, or at the server that the configuration names.
///
/// # Errors
/// The URL or the password's file is not as it must be.
pub(crate) fn store_location(config: &Config) -> Result<StoreLocation, StartError> {
    let Some(url) = &config.store.url else {
        return Ok(StoreLocation::File(config.data_dir.join("national.db")));
    };
    server_location(url, config.store.password_file.as_deref())
}

pub(crate) fn server_location(url: &str, password_file: Option<&Path>) -> Result<StoreLocation, StartError> {
    let password = password_file.map(store_password).transpose()?;
    Ok(StoreLocation::server(url, password.as_deref().map(String::as_str))?)
}

pub(crate) fn store_password(path: &Path) -> Result<Zeroizing<String>, StartError> {
    password("store.password_file", path)
}

/// The table that the configuration names, or the one that comes with comity.
fn equivalences(path: Option<&Path>) -> Result<Equivalences, StartError> {
    let text = match path {
        None => Equivalences::BUILT_IN.as_bytes().to_vec(),
        Some(path) => std::fs::read(path)
            .map_err(|e| StartError::Equivalences { path: path.to_owned(), problem: e.to_string() })?,
    };
    Equivalences::from_json(&text).map_err(|violations| {
        let path = path.unwrap_or(Path::new("(built in)")).to_owned();
        StartError::Equivalences { path, problem: violations.to_string() }
    })
}

fn proxy(config: &Config) -> Result<Option<Proxy>, StartError> {
    match (config.peer.proxy_without_password(), &config.peer.proxy_password_file) {
        (Some(proxy), Some(file)) => Ok(Some(proxy.with_password(&password("peer.proxy_password_file", file)?))),
        (proxy, _) => Ok(proxy),
    }
}

/// The first line of a file that only its owner reads.
fn password(setting: &'static str, path: &Path) -> Result<Zeroizing<String>, StartError> {
    use std::os::unix::fs::PermissionsExt as _;
    let fail = |problem: String| StartError::Password { setting, path: path.to_owned(), problem };
    let mode = std::fs::metadata(path).map_err(|e| fail(e.to_string()))?.permissions().mode() & 0o777;
    if mode & 0o077 != 0 {
        return Err(fail(format!("mode {mode:o}, others may read it: chmod 600 it")));
    }
    let text = Zeroizing::new(std::fs::read_to_string(path).map_err(|e| fail(e.to_string()))?);
    Ok(Zeroizing::new(text.lines().next().unwrap_or_default().to_owned()))
}

/// This member's row: from the newest known roster, from the genesis, or from its own file if it is not admitted yet.
fn own_row(
    config: &Config,
    genesis: &Genesis,
    roster: Option<&Roster>,
    path: &Path,
) -> Result<RosterMember, StartError> {
    let listed = roster.and_then(|roster| roster.get(config.member));
    let listed = listed.filter(|standing| standing.incarnation == config.incarnation).map(|standing| &standing.row);
    if let Some(row) = listed.or_else(|| genesis.member(config.member).filter(|_| config.incarnation == 1)) {
        return Ok(row.clone());
    }
    let Some(file) = &config.member_file else {
        return Err(StartError::NotInGenesis {
            member: config.member,
            path: path.to_owned(),
            known: genesis.members().keys().map(MemberId::to_string).collect::<Vec<_>>().join(", "),
        });
    };
    let fail = |problem: String| StartError::Joining { setting: "member_file", path: file.clone(), problem };
    let bytes = std::fs::read(file).map_err(|e| fail(e.to_string()))?;
    let row: RosterMember = comity_core::values::canonical::from_slice(&bytes).map_err(|e| fail(e.to_string()))?;
    if row.member == config.member { Ok(row) } else { Err(fail(format!("it is the row of {}", row.member))) }
}

fn anchors(rows: &[&RosterMember]) -> Result<Vec<MemberAnchors>, StartError> {
    let mut all = Vec::new();
    for member in rows {
        let mut roots_der = Vec::new();
        for pem in &member.roots_pem {
            let der = CertificateDer::from_pem_slice(pem.as_bytes());
            roots_der.push(der.map_err(|_| StartError::Root { member: member.member })?.to_vec());
        }
        all.push(MemberAnchors { member: member.member, trust_domain: member.trust_domain.clone(), roots_der });
    }
    Ok(all)
}

fn check_certificate(config: &Config, credentials: &Credentials, own: &RosterMember) -> Result<(), StartError> {
    let (id, path) = (credentials.id(), config.tls.certificate.as_path());
    if id.trust_domain() != &own.trust_domain || id.role() != Role::Node {
        return Err(StartError::WrongCertificate {
            path: path.to_owned(),
            found: id.to_string(),
            expected: format!("spiffe://{}/node/NAME", own.trust_domain),
        });
    }
    let now = comity_system::now();
    // A node that was off for a long time starts, so that it can run the renewal command.
    if credentials.not_after() < now && config.renewal.is_none() {
        return Err(StartError::CertificateEnded { path: path.to_owned(), ended: credentials.not_after() });
    }
    Ok(())
}

fn dns(
    files: &Tls,
    trust: &SharedTrust,
    member: MemberId,
    node: &Credentials,
    begins: bool,
) -> Result<DnsMaterials, StartError> {
    let credentials = DnsCredentials::load(&files.certificate, &files.key)?;
    let refused = match credentials.verify(trust, member, comity_system::now()) {
        Ok(()) => None,
        // The node's list may name a newer root than the genesis. Then the root of the node's own certificate is used.
        Err(fault) if fault.is_root_missing() && !begins && credentials.shares_authority_with(node) => None,
        Err(refused) => Some(refused),
    };
    Ok(DnsMaterials { credentials: SharedDnsCredentials::new(credentials), refused })
}
