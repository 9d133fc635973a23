//! Lets the tests of pages run against the consoles of the nodes, if `COMITY_TEST_CONSOLE=node`.
//!
//! The relay stands where a demonstration's console would. That console still signs in and offers the people. Every other request goes to
//! the node of the chosen person, over TLS with that person's certificate.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use comity_demo::federation::{Federation, PEOPLE};
use comity_tests::Problem;
use comity_tests::node_console::ConsoleClient;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

/// The addresses that only a demonstration has.
const OF_DEMONSTRATION: [&str; 4] = ["/enter", "/people", "/tour", "/sign-out"];

pub struct Relay {
    demonstration: String,
    /// By the name of a context.
    clients: HashMap<String, ConsoleClient>,
    /// The context that each session has chosen.
    chosen: Mutex<HashMap<String, String>>,
}

impl Relay {
    pub fn new(federation: &Federation, demonstration: &str) -> Self {
        let clients = federation.hosts.iter().flat_map(|host| {
            PEOPLE.iter().map(move |(role, name)| {
                let certificate = host.folder.join(format!("{role}-{name}"));
                (host.context(*role, name), ConsoleClient::new(host, Some(&certificate)).unwrap())
            })
        });
        Self { demonstration: demonstration.to_owned(), clients: clients.collect(), chosen: Mutex::default() }
    }

    pub async fn serve(self, listener: TcpListener) {
        let relay = Arc::new(self);
        loop {
            let (socket, _) = listener.accept().await.unwrap();
            // The client of a request that fails gets no answer.
            tokio::spawn(Box::pin(Arc::clone(&relay).pass_on(socket)));
        }
    }

    async fn pass_on(self: Arc<Self>, socket: TcpStream) -> Result<(), Problem> {
        let (mut socket, mut head) = (BufReader::new(socket), String::new());
        while !head.ends_with("\r\n\r\n") {
            if socket.read_line(&mut head).await? == 0 {
                return Ok(());
            }
        }
        let header = |name: &str| {
            head.lines()
                .filter_map(|line| line.split_once(": "))
                .find(|(it, _)| it.eq_ignore_ascii_case(name))
                .map_or("", |(_, value)| value)
        };
        let mut body = vec![0; header("content-length").parse().unwrap_or_default()];
        socket.read_exact(&mut body).await?;
        let path = head.split([' ', '?']).nth(1).unwrap_or_default();
        let session =
            header("cookie").split("; ").find(|cookie| cookie.starts_with("comity-console-")).unwrap_or_default();
        let person = {
            let (mut chosen, form) = (self.chosen.lock().unwrap(), String::from_utf8_lossy(&body));
            if let ("/people", Some(person)) = (path, form.split('&').find_map(|field| field.strip_prefix("person="))) {
                chosen.insert(session.to_owned(), person.to_owned());
            }
            chosen.get(session).cloned().filter(|_| !OF_DEMONSTRATION.contains(&path))
        };
        let closing = head.replace("Connection: keep-alive", "Connection: close");
        let answer = match person.and_then(|person| self.clients.get(&person)) {
            Some(client) => {
                let own = header("host");
                let head =
                    closing.replace(&format!("http://{own}"), &format!("https://{own}")).replace(own, &client.host);
                client.exchange(&[head.as_bytes(), body.as_slice()].concat()).await?
            }
            None => {
                let (mut console, mut answer) = (TcpStream::connect(&self.demonstration).await?, Vec::new());
                console.write_all(&[closing.as_bytes(), body.as_slice()].concat()).await?;
                console.read_to_end(&mut answer).await?;
                answer
            }
        };
        Ok(socket.write_all(&answer).await?)
    }
}
