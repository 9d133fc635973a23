//! A client that opens the console's pages without a browser.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use comity_console::{Console, Person};
use comity_demo::console::people;
use tokio::task::JoinHandle;

use crate::console::relay::Relay;
use crate::support::{Setup, is_console_at_nodes};

/// A console that ends with the test, and a browser's cookie for it.
pub struct Visitor {
    pub address: String,
    pub link: String,
    cookie: String,
    /// `None` if another process serves the pages.
    serving: Option<JoinHandle<()>>,
    relay: Option<JoinHandle<()>>,
}

impl Drop for Visitor {
    fn drop(&mut self) {
        self.serving.iter().chain(&self.relay).for_each(JoinHandle::abort);
    }
}

pub struct Answer {
    pub status: u16,
    /// The address to which the answer redirects.
    pub goes_on: Option<String>,
    pub headers: String,
    pub text: String,
}

impl Visitor {
    /// Starts a console for all people of a federation, and logs in with its link.
    pub async fn at(setup: &Setup) -> Self {
        match is_console_at_nodes() {
            true => Self::at_nodes(setup).await,
            false => Self::of(people(&setup.federation)).await,
        }
    }

    /// As [`Self::at`], but the nodes serve the pages. Each must have a console.
    pub async fn at_nodes(setup: &Setup) -> Self {
        let mut visitor = Self::of(people(&setup.federation)).await;
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        visitor.relay = Some(tokio::spawn(Relay::new(&setup.federation, &visitor.address).serve(listener)));
        visitor.link = visitor.link.replace(&visitor.address, &address);
        visitor.address = address;
        visitor
    }

    /// Whether the nodes serve the pages. Then nobody signs out.
    pub fn is_at_nodes(&self) -> bool {
        self.relay.is_some()
    }

    /// As [`Self::at`], for these people.
    pub async fn of(people: Vec<Person>) -> Self {
        let (console, link) = Console::for_demonstration(people).await.unwrap();
        let serving = tokio::spawn(async { console.serve().await.unwrap() });
        let mut visitor = Self::following(&link);
        visitor.serving = Some(serving);
        visitor
    }

    /// Logs in with the link of a demonstration.
    pub fn following(link: &str) -> Self {
        let mut visitor = Self::anonymous(link);
        let entered = visitor.get(link.split_once(&visitor.address).unwrap().1);
        let cookie = entered.headers.split("set-cookie: ").nth(1).unwrap();
        visitor.cookie = cookie.split(';').next().unwrap().to_owned();
        visitor
    }

    /// Visits the server of a link without logging in.
    pub fn anonymous(link: &str) -> Self {
        let address = link.strip_prefix("http://").unwrap().split_once('/').unwrap().0.to_owned();
        Self { address, link: link.to_owned(), cookie: String::new(), serving: None, relay: None }
    }

    pub fn ask(&self, method: &str, path: &str, form: &str) -> Answer {
        self.ask_with(method, path, "application/x-www-form-urlencoded", form)
    }

    pub fn ask_with(&self, method: &str, path: &str, kind: &str, form: &str) -> Answer {
        let Self { address, cookie, .. } = self;
        let mut stream = TcpStream::connect(address).unwrap();
        write!(
            stream,
            "{method} {path} HTTP/1.1\r\nHost: {address}\r\nOrigin: http://{address}\r\nCookie: {cookie}\r\n\
             Content-Type: {kind}\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{form}",
            form.len()
        )
        .unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        let (headers, text) = answer.split_once("\r\n\r\n").unwrap();
        let status = headers.split(' ').nth(1).unwrap().parse().unwrap();
        let goes_on = headers.lines().find_map(|line| line.strip_prefix("location: ")).map(str::to_owned);
        Answer { status, goes_on, headers: headers.to_lowercase(), text: text.to_owned() }
    }

    /// Reads pages in this language from now on.
    pub fn read_in(&mut self, language: &str) {
        self.cookie.push_str(&format!("; comity-language={language}"));
    }

    /// Opens a page and submits its form with these fields. Returns the next page, or the same one with its errors.
    pub fn send(&self, page: &str, fields: &str) -> Answer {
        let shown = self.get(page);
        assert_eq!(shown.status, 200, "{page}: {}", shown.text);
        let action = page.split('?').next().unwrap();
        let sent = self.ask("POST", action, &format!("{}&{fields}", keys(&shown.text, action)));
        match &sent.goes_on {
            Some(to) => self.get(to),
            None => sent,
        }
    }

    pub fn get(&self, path: &str) -> Answer {
        self.ask("GET", path, "")
    }

    /// Acts as this person from now on. `person` is the name of a context.
    pub fn act_as(&self, person: &str) {
        let keys = keys(&self.get("/people").text, "/people");
        let chosen = self.ask("POST", "/people", &format!("{keys}&person={person}"));
        assert_eq!((chosen.status, chosen.headers.contains("\r\nlocation: /\r\n")), (303, true), "{}", chosen.headers);
    }
}

/// The hidden fields of a page's form, encoded.
pub fn keys(page: &str, action: &str) -> String {
    // The page's own form is the last one. The form for the demonstration's next step may come before it.
    let form = page.rsplit_once(&format!(" action=\"{action}\"")).unwrap_or_else(|| panic!("no form in {page}")).1;
    let form = form.split("</form>").next().unwrap();
    let hidden = form.split("<input type=\"hidden\" name=\"").skip(1).map(|field| {
        let (name, rest) = field.split_once("\" value=\"").unwrap();
        format!("{name}={}", rest.split('"').next().unwrap())
    });
    hidden.collect::<Vec<_>>().join("&")
}
