//! The data that all pages of a console share: people, connections, secrets and sessions.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use tokio::sync::mpsc;

use crate::link_file::LinkFile;
use crate::person::{Connections, Person};
use crate::reviews::Reviews;
use crate::secrets::Secrets;
use crate::sign_in::SignIn;

/// The data that all pages of a console share.
pub(crate) struct Shared {
    /// `127.0.0.1:PORT`. Requests for another `Host` are refused.
    pub(crate) address: String,
    pub(crate) secrets: Secrets,
    pub(crate) sign_in: SignIn,
    pub(crate) reviews: Reviews,
    pub(crate) people: Vec<Person>,
    pub(crate) connections: Connections,
    /// Held while a file is hashed.
    pub(crate) reading_file: tokio::sync::Mutex<()>,
    /// Receives the files with links. `None` in a demonstration, whose link is printed.
    pub(crate) links: Option<mpsc::Sender<PathBuf>>,
    pub(crate) link: Mutex<Option<LinkFile>>,
}

impl Shared {
    pub(crate) fn link_to(&self, key: &str) -> String {
        format!("http://{}/enter?key={key}", self.address)
    }

    /// Whether this is the console of a demonstration.
    pub(crate) fn is_demonstration(&self) -> bool {
        self.links.is_none()
    }

    /// Whether only browsers on this machine can reach it.
    pub(crate) fn is_on_this_machine(&self) -> bool {
        self.address.parse::<SocketAddr>().is_ok_and(|address| address.ip().is_loopback())
    }

    /// Writes a link for the person's browser, unless there is an unused one.
    ///
    /// # Errors
    /// It cannot be written.
    pub(crate) fn invite(&self) -> io::Result<()> {
        let Some(links) = &self.links else { return Ok(()) };
        if let Some(key) = self.sign_in.link_once(&self.secrets, Instant::now()) {
            let file = LinkFile::write(&self.link_to(&key))?;
            // If it cannot be sent, the receiver is still opening the last file.
            let _ = links.try_send(file.path().to_owned());
            *self.link.lock().unwrap_or_else(PoisonError::into_inner) = Some(file);
        }
        Ok(())
    }

    /// Signs a browser in with the key of a link. Returns the value for its cookie.
    pub(crate) fn enter(&self, key: &str) -> Option<String> {
        let only = self.people.first().filter(|_| !self.is_demonstration());
        let session = self.sign_in.enter(&self.secrets, key, only.map(|person| person.id.clone()), Instant::now())?;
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
        format!("comity-console-{}", self.address.rsplit(':').next().unwrap_or_default())
    }
}
