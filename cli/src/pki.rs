//! `comity pki`: a member's certificate authority, its signing keys, and certificates for nodes and people.

mod clock;
mod folder;
mod inspect;
mod new_authority;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use comity_core::dsse::PublicKey;
use comity_core::genesis::RosterMember;
use comity_core::roster::PersonName;
use comity_core::{KeyId, MemberId, Role, Tier, TrustDomain};
use comity_identity::{Authority, DnsName, PkiError, SigningKeyFile, pki};
use serde::Serialize;

pub(crate) use self::clock::now;
use self::folder::in_folder;
pub(crate) use self::folder::{DECISION_KEY_FILE, MEMBER_FILE, NODE_KEY_FILE, RECOVERY_KEY_FILE};
use crate::failure::Failure;
use crate::page::Page;
use crate::session::Session;
use crate::when;

/// The verbs of `comity pki`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum PkiCommand {
    /// Make a member's certificate authority and signing keys
    ///
    /// Writes DIR/fr/ca.pem and ca.key (the authority), signing-decision.key, signing-node.key and signing-recovery.key
    /// (none of which is used for TLS), and member.json, which has the public keys for the genesis. Private keys are
    /// made with mode 0600.
    #[command(
        after_long_help = "Examples:\n  comity pki init --member FR --endpoint node.fr.example:7101\n  comity pki init --member OPCW --trust-domain opcw.org --recipient"
    )]
    Init {
        /// The member, by code
        #[arg(long, value_name = "CODE")]
        member: MemberId,
        /// The trust domain of its people and nodes [default: fr.comity.example for FR]
        #[arg(long, value_name = "DOMAIN")]
        trust_domain: Option<TrustDomain>,
        /// The folder that holds a folder for each member
        #[arg(long, default_value = "pki", value_name = "DIR")]
        dir: PathBuf,
        /// Where its node listens for peers; `member genesis --endpoint` can still set it
        #[arg(long, default_value = "", value_name = "HOST:PORT")]
        endpoint: String,
        /// The highest tier that its node is accredited for
        #[arg(long, default_value = "secret", value_name = "TIER")]
        ceiling: Tier,
        /// Set up a recipient, which receives records and has no vote. Its node holds no list, and knows only the
        /// roster that it was given at its start
        #[arg(long)]
        recipient: bool,
        /// Replace existing files: all certificates and signatures made so far become useless. If the authority is lost
        /// or expires, use `comity pki new-authority` instead
        #[arg(long)]
        force: bool,
        /// Do not ask for confirmation
        #[arg(long, requires = "force")]
        yes: bool,
    },
    /// Make a new certificate authority for a member, and keep its signing keys
    ///
    /// Use this when the authority expires, or its key (ca.key) is lost or stolen. The old files are kept under other
    /// names. Nothing changes for the other members until `comity member rotate-keys --root` is approved.
    #[command(
        after_long_help = "Examples:\n  comity pki new-authority --member FR\n  comity member rotate-keys --root pki/fr/ca.pem --root pki/fr/ca-former.pem"
    )]
    NewAuthority {
        /// The member, by code
        #[arg(long, value_name = "CODE")]
        member: MemberId,
        /// The folder that holds a folder for each member
        #[arg(long, default_value = "pki", value_name = "DIR")]
        dir: PathBuf,
    },
    /// Issue a certificate for a node or a person
    ///
    /// Each certificate has one role. Give a person the same name in every role, so that nobody can approve their own
    /// requests.
    ///
    /// A node may have a second certificate with DNS names (--dns), because standard gRPC clients identify a server by
    /// such a name. It is written to server-NAME.pem and server-NAME.key, beside the node's own certificate.
    #[command(
        after_long_help = "Examples:\n  comity pki issue --member FR --role node --name paris-1\n  comity pki issue --member FR --role node --name paris-1 --dns node.fr.example --dns localhost\n  comity pki issue --member FR --role operator --name desk-7 --days 30"
    )]
    Issue {
        /// The member, by code
        #[arg(long, value_name = "CODE")]
        member: MemberId,
        /// The holder's role: node, operator, approver, policy, auditor or admin
        #[arg(long, value_name = "ROLE")]
        role: Role,
        /// The node's or the person's name
        #[arg(long, value_name = "NAME")]
        name: String,
        /// A DNS name that standard gRPC clients connect to, for a node's second certificate; may be repeated
        #[arg(long, value_name = "DNS")]
        dns: Vec<DnsName>,
        /// How long it is valid [default: 30 days for a node, 7 for a person]
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..=3650), value_name = "N")]
        days: Option<u32>,
        /// The folder that holds a folder for each member
        #[arg(long, default_value = "pki", value_name = "DIR")]
        dir: PathBuf,
        /// Replace the certificate and key of that name
        #[arg(long)]
        force: bool,
        /// Do not ask for confirmation
        #[arg(long, requires = "force")]
        yes: bool,
    },
    /// Make a person's own signing key
    ///
    /// If a member requires personal signatures, two different people must sign each of its decisions. The person keeps
    /// the key. Its public key is registered with `comity member enroll`.
    #[command(
        after_long_help = "Examples:\n  comity pki person --name desk-7 -O desk-7.key\n  comity member enroll desk-7 --role operator --key desk-7.key"
    )]
    Person {
        /// The person's name, as in the certificate
        #[arg(long, value_name = "NAME")]
        name: PersonName,
        /// The file to write; it is made with mode 0600
        #[arg(short = 'O', long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Show the contents of a certificate
    Show {
        /// A certificate, PEM
        file: PathBuf,
    },
}

pub(crate) fn run(command: PkiCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        PkiCommand::Init { member, trust_domain, dir, endpoint, ceiling, recipient, force, yes } => {
            let trust_domain = match trust_domain {
                Some(domain) => domain,
                None => default_trust_domain(member)?,
            };
            let founding = Founding { member, trust_domain, endpoint, ceiling, voting: !recipient };
            init(session, founding, &dir.join(member.to_lowercase()), &dir, Overwrite { force, yes })
        }
        PkiCommand::Issue { member, role, name, dns, days, dir, force, yes } => {
            let valid = days.map_or(pki::default_validity(role), pki::days);
            let holder = Holder { member, role, name: &name, dns: &dns };
            issue(session, &holder, valid, &dir, Overwrite { force, yes })
        }
        PkiCommand::NewAuthority { member, dir } => new_authority::run(session, member, &dir),
        PkiCommand::Person { name, out } => person(session, &name, &out),
        PkiCommand::Show { file } => inspect::run(session, &file),
    }
}

struct Overwrite {
    force: bool,
    yes: bool,
}

/// The parameters of a new member's authority and keys.
pub(crate) struct Founding {
    pub(crate) member: MemberId,
    pub(crate) trust_domain: TrustDomain,
    pub(crate) endpoint: String,
    pub(crate) ceiling: Tier,
    pub(crate) voting: bool,
}

pub(crate) fn default_trust_domain(member: MemberId) -> Result<TrustDomain, Failure> {
    format!("{}.comity.example", member.to_lowercase()).parse().map_err(Failure::usage)
}

/// Makes the authority, the three keys and member.json.
pub(crate) fn found(founding: Founding, folder: &Path, force: bool) -> Result<(Authority, RosterMember), Failure> {
    let Founding { member, trust_domain, endpoint, ceiling, voting } = founding;
    let authority =
        Authority::create(member, &trust_domain, now(), pki::AUTHORITY_VALID_DAYS).map_err(Failure::error)?;
    let [decision, node, recovery] =
        [SigningKeyFile::generate(), SigningKeyFile::generate(), SigningKeyFile::generate()];
    let (decision, node, recovery) =
        (decision.map_err(Failure::error)?, node.map_err(Failure::error)?, recovery.map_err(Failure::error)?);
    let row = RosterMember {
        member,
        trust_domain,
        roots_pem: vec![authority.certificate_pem().to_owned()],
        decision_key: PublicKey(decision.verifying_key()),
        node_key: PublicKey(node.verifying_key()),
        recovery_key: PublicKey(recovery.verifying_key()),
        endpoint,
        ceiling,
        voting,
        implements: Default::default(),
        contact: None,
    };
    let mut json = serde_json::to_vec_pretty(&row)
        .map_err(|e| Failure::error(format!("{MEMBER_FILE} cannot be written as JSON: {e}")))?;
    json.push(b'\n');
    authority.save(folder, force).map_err(Failure::error)?;
    for (key, name) in [(&decision, DECISION_KEY_FILE), (&node, NODE_KEY_FILE), (&recovery, RECOVERY_KEY_FILE)] {
        key.save(&folder.join(name), force).map_err(Failure::error)?;
    }
    // Written last, so that if this file exists, all the others do.
    pki::write_public(&folder.join(MEMBER_FILE), &json, force).map_err(Failure::error)?;
    Ok((authority, row))
}

/// Checks for existing files before anything is written. Refuses, or with `--force` asks for confirmation.
fn check_overwrite(
    session: &mut Session<'_>,
    files: &[PathBuf],
    word: &str,
    overwrite: &Overwrite,
) -> Result<(), Failure> {
    let Some(there) = files.iter().find(|file| file.exists()) else { return Ok(()) };
    if !overwrite.force {
        return Err(Failure::error(format!("{}: already exists; nothing was written", there.display()))
            .next("comity pki show FILE, or repeat this with --force to replace it"));
    }
    session.confirm(
        &format!("{} and its related files will be replaced, which cannot be undone", there.display()),
        word,
        overwrite.yes,
    )
}

fn init(
    session: &mut Session<'_>,
    founding: Founding,
    folder: &Path,
    dir: &Path,
    overwrite: Overwrite,
) -> Result<(), Failure> {
    let member = founding.member;
    let names = [
        pki::AUTHORITY_CERTIFICATE_FILE,
        pki::AUTHORITY_KEY_FILE,
        DECISION_KEY_FILE,
        NODE_KEY_FILE,
        RECOVERY_KEY_FILE,
        MEMBER_FILE,
    ];
    let files = names.map(|name| folder.join(name));
    if let Some(there) = files.iter().find(|file| file.exists() && !overwrite.force) {
        // INVARIANT: the suggested command never replaces existing signing keys.
        let message = format!("{}: already exists; nothing was written", there.display());
        return Err(Failure::error(message).next(format!(
            "comity pki new-authority --member {member}{}, if the authority is lost or expires: the signing keys are kept. For a second set of keys: comity pki init --member {member} --dir ANOTHER",
            in_folder(dir)
        )));
    }
    check_overwrite(session, &files, member.as_str(), &overwrite)?;
    let (authority, row) = found(founding, folder, overwrite.force)?;
    let view = InitView {
        member: member.to_string(),
        trust_domain: row.trust_domain.to_string(),
        folder: folder.display().to_string(),
        member_file: folder.join(MEMBER_FILE).display().to_string(),
        valid_until: authority.not_after().to_string(),
        decision_key: row.decision_key.to_string(),
        node_key: row.node_key.to_string(),
        recovery_key: row.recovery_key.to_string(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: authority and signing keys in {}", view.member, view.folder));
        page.field("trust domain", &view.trust_domain);
        page.field("authority", format!("ca.pem, ca.key; valid until {}", when::local_core(authority.not_after())));
        page.fields("decision key", [DECISION_KEY_FILE, &view.decision_key]);
        page.fields("node key", [NODE_KEY_FILE, &view.node_key]);
        page.fields("recovery key", [RECOVERY_KEY_FILE, &view.recovery_key]);
        page.field("for the genesis", format!("{MEMBER_FILE} (public)"));
        page.finish()
    })?;
    let into = in_folder(dir);
    session.output.note(&format!(
        "keep {RECOVERY_KEY_FILE} offline, away from this machine: it can revoke the other two, and replace a lost node"
    ));
    session.output.note(&format!("next:  comity pki issue --member {member} --role node --name NAME{into}, and once every member has a {MEMBER_FILE}:  comity member genesis {} ... --name NAME -O genesis.json", view.member_file));
    Ok(())
}

/// The holder of a certificate.
struct Holder<'a> {
    member: MemberId,
    role: Role,
    name: &'a str,
    dns: &'a [DnsName],
}

fn issue(
    session: &mut Session<'_>,
    holder: &Holder<'_>,
    valid: std::time::Duration,
    dir: &Path,
    overwrite: Overwrite,
) -> Result<(), Failure> {
    let Holder { member, role, name, dns } = *holder;
    if !dns.is_empty() && role != Role::Node {
        return Err(Failure::usage(format!(
            "--dns: a certificate with a DNS name is for a node, not for the role {role}: a person is identified only by the SPIFFE id"
        ))
        .next(format!("comity pki issue --member {member} --role {role} --name {name}{}", in_folder(dir))));
    }
    let folder = dir.join(member.to_lowercase());
    let authority = Authority::load(&folder).map_err(|e| {
        let is_there = [MEMBER_FILE, DECISION_KEY_FILE, NODE_KEY_FILE].iter().any(|name| folder.join(name).exists());
        let makes = if is_there { "new-authority" } else { "init" };
        Failure::error(e).next(format!("comity pki {makes} --member {member}{}", in_folder(dir)))
    })?;
    if authority.member() != member {
        return Err(Failure::error(format!(
            "{}: the authority of {}, not of {member}",
            folder.display(),
            authority.member()
        )));
    }
    let issued = match dns {
        [] => authority.issue(role, name, now(), valid),
        dns => authority.issue_with_dns_names(name, dns, now(), valid),
    };
    let issued = issued.map_err(|error| not_issued(&error, member, dir))?;
    let files = ["pem", "key"].map(|kind| folder.join(format!("{}.{kind}", issued.file_stem)));
    check_overwrite(session, &files, name, &overwrite)?;
    let paths = issued.save(&folder, overwrite.force).map_err(Failure::error)?;
    let view = IssueView {
        id: issued.id.to_string(),
        certificate: paths.chain.display().to_string(),
        key: paths.key.display().to_string(),
        valid_until: issued.not_after.to_string(),
        dns_names: dns.iter().map(ToString::to_string).collect(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.id);
        page.field("certificate", &view.certificate);
        page.field("key", &view.key);
        page.fields("DNS names", &view.dns_names);
        page.field("valid until", when::local_core(issued.not_after));
        page.finish()
    })?;
    let next = match role {
        Role::Node if !dns.is_empty() => format!(
            "next:  set {} and {} as certificate and key under [operator.dns] in the node's configuration, then  comity-node config \
             check  and a restart. Clients trust {}",
            view.certificate,
            view.key,
            folder.join(pki::AUTHORITY_CERTIFICATE_FILE).display()
        ),
        Role::Node => format!(
            "next:  set {} and {} in the node's configuration, then  comity-node config check",
            view.certificate, view.key
        ),
        _ => format!(
            "next:  comity context add {}-{name} --endpoint HOST:PORT --certificate {} --key {} --genesis genesis.json",
            member.to_lowercase(),
            view.certificate,
            view.key
        ),
    };
    session.output.note(&next);
    Ok(())
}

fn not_issued(error: &PkiError, member: MemberId, dir: &Path) -> Failure {
    let failure = Failure::error(error);
    match error {
        PkiError::OutlivesAuthority { .. } => failure.next(format!(
            "repeat this with fewer --days, or  comity pki new-authority --member {member}{}",
            in_folder(dir)
        )),
        PkiError::Name(_) => failure.next("repeat this with another --name"),
        _ => failure,
    }
}

fn person(session: &mut Session<'_>, name: &PersonName, out: &Path) -> Result<(), Failure> {
    let key = SigningKeyFile::generate().map_err(Failure::error)?;
    key.save(out, false).map_err(Failure::error)?;
    let view = PersonView {
        name: name.to_string(),
        file: out.display().to_string(),
        key: key.verifying_key_hex(),
        keyid: KeyId::of(&key.verifying_key()).to_string(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: a signing key in {}", view.name, view.file));
        page.field("key", &view.key);
        page.field("id", &view.keyid);
        page.finish()
    })?;
    session.output.note(&format!(
        "next:  an administrator runs  comity member enroll {name} --role ROLE --key {0}, and your context names it:  signing_key \
         = \"{0}\"",
        view.file
    ));
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct PersonView {
    name: String,
    file: String,
    key: String,
    keyid: String,
}

#[derive(Debug, Clone, Serialize)]
struct InitView {
    member: String,
    trust_domain: String,
    folder: String,
    member_file: String,
    valid_until: String,
    decision_key: String,
    node_key: String,
    recovery_key: String,
}

#[derive(Debug, Clone, Serialize)]
struct IssueView {
    id: String,
    certificate: String,
    key: String,
    valid_until: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    dns_names: Vec<String>,
}
