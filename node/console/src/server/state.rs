//! The data that all pages of a console share: people, connections, secrets and sessions.

use std::io;
use std::sync::{Mutex, OnceLock, PoisonError};

use comity_client::audit_report::Report;
use comity_client::log_check::LogCheck;
use comity_design::Emblem;
use tokio::sync::mpsc;

use crate::approvals::reviews::Reviews;
use crate::layout::branding::Branding;
use crate::layout::search_texts::SearchTexts;
use crate::server::link_file::{Link, LinkFile};
use crate::server::log_readings::LogReadings;
use crate::server::moment::Moment;
use crate::server::person::{Connections, Person};
use crate::server::secrets::Secrets;
use crate::server::sign_in::SignIn;
use crate::tour::tour_stops::Tour;

/// The names of this machine that no other machine can take. Behind `ssh -L`, the browser uses another port than the console.
const LOOPBACK_HOSTS: [&str; 3] = ["127.0.0.1", "localhost", "[::1]"];
const SESSIONS_MAX: usize = 16;
const SESSIONS_ON_NODE_MAX: usize = 4_096;

/// The data that all pages of a console share.
pub(crate) struct ConsoleState {
    pub(crate) mode: Mode,
    pub(crate) secrets: Secrets,
    pub(crate) sign_in: SignIn,
    pub(crate) reviews: Reviews,
    pub(crate) search_texts: SearchTexts,
    pub(crate) reports: LogReadings<Report>,
    pub(crate) log_checks: LogReadings<LogCheck>,
    /// Empty on a node.
    pub(crate) people: Vec<Person>,
    pub(crate) connections: Connections,
    pub(crate) branding: Branding,
    /// Only a demonstration has one.
    pub(crate) tour: OnceLock<Tour>,
    link: Mutex<Option<LinkFile>>,
}

/// Whom a console serves, and where.
pub(crate) enum Mode {
    /// One person, on loopback. `links` receives the links that sign them in.
    Personal { port: u16, links: mpsc::Sender<Link> },
    /// Everybody with the printed link, on loopback.
    Demonstration { port: u16 },
    /// Everybody with a certificate, under these DNS names.
    Node { hosts: Vec<String> },
}

impl ConsoleState {
    /// # Errors
    /// The system gives no random bytes.
    pub(crate) fn new(mode: Mode, people: Vec<Person>, emblem: Emblem) -> io::Result<Self> {
        let sessions_max = if matches!(mode, Mode::Node { .. }) { SESSIONS_ON_NODE_MAX } else { SESSIONS_MAX };
        Ok(Self {
            mode,
            secrets: Secrets::new().map_err(io::Error::other)?,
            sign_in: SignIn::new(sessions_max),
            reviews: Reviews::default(),
            search_texts: SearchTexts::default(),
            reports: LogReadings::default(),
            log_checks: LogReadings::default(),
            people,
            connections: Connections::default(),
            branding: Branding::new(emblem),
            tour: OnceLock::new(),
            link: Mutex::new(None),
        })
    }

    /// The port on loopback, which a node does not have.
    pub(crate) fn port(&self) -> u16 {
        match self.mode {
            Mode::Personal { port, .. } | Mode::Demonstration { port } => port,
            Mode::Node { .. } => 0,
        }
    }

    pub(crate) fn link_to(&self, key: &str) -> String {
        format!("http://127.0.0.1:{}/enter?key={key}", self.port())
    }

    pub(crate) fn is_demonstration(&self) -> bool {
        matches!(self.mode, Mode::Demonstration { .. })
    }

    pub(crate) fn is_served_by_node(&self) -> bool {
        matches!(self.mode, Mode::Node { .. })
    }

    /// The origin of the console's pages for a request with this `Host`. `None` if that is not one of its names.
    pub(crate) fn origin_for(&self, host: &str) -> Option<String> {
        let name = host.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map_or(host, |(name, _)| name);
        match &self.mode {
            Mode::Node { hosts } => {
                hosts.iter().any(|own| own.eq_ignore_ascii_case(name)).then(|| format!("https://{host}"))
            }
            Mode::Personal { .. } | Mode::Demonstration { .. } => {
                LOOPBACK_HOSTS.contains(&name).then(|| format!("http://{host}"))
            }
        }
    }

    /// Writes a link for the person's browser, unless there is an unused one. It blocks.
    ///
    /// # Errors
    /// It cannot be written.
    pub(crate) fn invite(&self) -> io::Result<()> {
        let Mode::Personal { links, .. } = &self.mode else { return Ok(()) };
        if let Some(key) = self.sign_in.link_once(&self.secrets, Moment::now()) {
            let address = self.link_to(&key);
            let file = LinkFile::write(&address)?;
            let link = Link { file: file.path().to_owned(), address };
            *self.link.lock().unwrap_or_else(PoisonError::into_inner) = Some(file);
            // If it cannot be sent, the receiver is still opening the last file.
            let _ = links.try_send(link);
        }
        Ok(())
    }

    /// Signs a browser in with the key of a link. Returns the value for its cookie.
    pub(crate) fn enter(&self, key: &str) -> Option<String> {
        let only = self.people.first().filter(|_| !self.is_demonstration());
        let session = self.sign_in.enter(&self.secrets, key, only.map(|person| person.id.clone()), Moment::now())?;
        // The file is not needed any more.
        self.link.lock().unwrap_or_else(PoisonError::into_inner).take();
        Some(session)
    }

    /// A person of this console, by id.
    pub(crate) fn person(&self, id: &str) -> Option<&Person> {
        self.people.iter().find(|person| person.id == id)
    }

    /// The name of the cookie for the session. All ports of a machine share cookies, so each console uses another name.
    pub(crate) fn cookie_name(&self) -> String {
        format!("comity-console-{}", self.port())
    }
}
