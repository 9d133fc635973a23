//! The server of the pages, for one person on their own machine or for the people of a demonstration.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use tokio::net::TcpListener;
use tokio::sync::mpsc;

use crate::own_user::OwnUserListener;
use crate::person::{Connections, Person};
use crate::reviews::Reviews;
use crate::secrets::Secrets;
use crate::shared::Shared;
use crate::sign_in::SignIn;
use crate::{guard, routes};

/// Pages on a free port of this machine's loopback address.
pub struct Console {
    listener: TcpListener,
    shared: Arc<Shared>,
}

/// The files with links. The receiver must open each of them in the person's browser: one at the start, and one whenever the person signs
/// in again.
pub type LinkFiles = mpsc::Receiver<PathBuf>;

impl Console {
    /// For one person on their own machine.
    ///
    /// # Errors
    /// There is no free port, no random bytes, or no place for a file.
    pub async fn for_one(person: Person) -> io::Result<(Self, LinkFiles)> {
        let (sender, files) = mpsc::channel(1);
        let console = Self::open(vec![person], Some(sender)).await?;
        console.shared.invite()?;
        Ok((console, files))
    }

    /// For a demonstration: everybody with the link can act as any of these people. The link works until the console ends, so nothing here
    /// may be secret.
    ///
    /// # Errors
    /// There is no free port, or no random bytes.
    pub async fn for_demonstration(people: Vec<Person>) -> io::Result<(Self, String)> {
        let console = Self::open(people, None).await?;
        let link = console.shared.link_to(&console.shared.sign_in.permanent_link(&console.shared.secrets));
        Ok((console, link))
    }

    async fn open(people: Vec<Person>, links: Option<mpsc::Sender<PathBuf>>) -> io::Result<Self> {
        let listener = TcpListener::bind(SocketAddr::from((Ipv4Addr::LOCALHOST, 0))).await?;
        let shared = Shared {
            address: listener.local_addr()?.to_string(),
            secrets: Secrets::new().map_err(io::Error::other)?,
            sign_in: SignIn::new(),
            reviews: Reviews::default(),
            people,
            connections: Connections::default(),
            reading_file: tokio::sync::Mutex::default(),
            links,
            link: Mutex::new(None),
        };
        Ok(Self { listener, shared: Arc::new(shared) })
    }

    #[cfg(test)]
    pub(crate) fn shared(&self) -> Arc<Shared> {
        Arc::clone(&self.shared)
    }

    /// Serves the pages until it is dropped.
    ///
    /// # Errors
    /// The socket fails.
    pub async fn serve(self) -> io::Result<()> {
        let pages = guard::around(routes::all(), &self.shared);
        if self.shared.is_demonstration() {
            return axum::serve(self.listener, pages).into_future().await;
        }
        axum::serve(OwnUserListener::new(self.listener), pages).into_future().await
    }
}
