//! The server of the pages: for one person on their own machine, for the people of a demonstration, or as part of a node.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use axum::Router;
use comity_design::Emblem;
use tokio::net::TcpListener;
use tokio::sync::mpsc;

use crate::server::link_file::Link;
use crate::server::own_user::OwnUserListener;
use crate::server::person::Person;
use crate::server::state::{ConsoleState, Mode};
use crate::server::{guard, routes};
use crate::tour::tour_stops::Tour;

/// Pages on this machine's loopback address.
pub struct Console {
    listener: TcpListener,
    shared: Arc<ConsoleState>,
}

/// What a person can choose for their own console.
#[derive(Debug, Clone, Default)]
pub struct ConsoleSettings {
    /// 0 for any free one.
    pub port: u16,
    /// Shown in the header.
    pub emblem: Emblem,
}

/// The receiver must open each link in the person's browser: one at the start, and one whenever the person signs in again.
pub type Links = mpsc::Receiver<Link>;

impl Console {
    /// For one person on their own machine.
    ///
    /// # Errors
    /// The port is in use, or there are no random bytes, or no place for a file.
    pub async fn for_one(person: Person, settings: ConsoleSettings) -> io::Result<(Self, Links)> {
        let (links, receiver) = mpsc::channel(1);
        let (listener, port) = listen(settings.port).await?;
        let shared = Arc::new(ConsoleState::new(Mode::Personal { port, links }, vec![person], settings.emblem)?);
        routes::write_link(Arc::clone(&shared)).await?;
        Ok((Self { listener, shared }, receiver))
    }

    /// For a demonstration: everybody with the link can act as any of these people. The link works until the console ends, so nothing here
    /// may be secret.
    ///
    /// # Errors
    /// There is no free port, or no random bytes.
    pub async fn for_demonstration(people: Vec<Person>) -> io::Result<(Self, String)> {
        let (listener, port) = listen(0).await?;
        let shared = Arc::new(ConsoleState::new(Mode::Demonstration { port }, people, Emblem::default())?);
        let link = shared.link_to(&shared.sign_in.permanent_link(&shared.secrets));
        Ok((Self { listener, shared }, link))
    }

    /// Adds the tour to a demonstration. Only the first one counts.
    pub fn offer_tour(&self, tour: Tour) {
        if self.shared.is_demonstration() {
            self.shared.tour.get_or_init(|| tour);
        }
    }

    #[cfg(test)]
    pub(crate) fn shared(&self) -> Arc<ConsoleState> {
        Arc::clone(&self.shared)
    }

    /// Serves the pages until it is dropped.
    ///
    /// # Errors
    /// The socket fails.
    pub async fn serve(self) -> io::Result<()> {
        let pages = guard::around(routes::with_sign_in(), &self.shared);
        if self.shared.is_demonstration() {
            return axum::serve(self.listener, pages).into_future().await;
        }
        axum::serve(OwnUserListener::new(self.listener), pages).into_future().await
    }
}

/// The pages that a node serves over TLS under these DNS names. Each request needs an [`Admission`](crate::Admission).
///
/// # Errors
/// There are no random bytes.
pub fn pages_for_node(hosts: Vec<String>, zone: jiff::tz::TimeZone, emblem: Emblem) -> io::Result<Router> {
    crate::language::time_zone::configure(zone);
    Ok(guard::around(routes::on_node(), &Arc::new(ConsoleState::new(Mode::Node { hosts }, Vec::new(), emblem)?)))
}

async fn listen(port: u16) -> io::Result<(TcpListener, u16)> {
    let listener = TcpListener::bind(SocketAddr::from((Ipv4Addr::LOCALHOST, port))).await?;
    let port = listener.local_addr()?.port();
    Ok((listener, port))
}
