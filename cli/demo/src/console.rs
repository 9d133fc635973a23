//! Serves the console for the demonstration: one link, and a page on which to choose as whom to act.

use comity_cli::Output;
use comity_client::ContextsFile;
use comity_console::{Console, Person, Tour};
use tokio::task::JoinHandle;

use crate::federation::{Federation, PEOPLE};

/// A console that serves until it is dropped.
#[derive(Debug)]
pub struct RunningConsole(JoinHandle<()>);

impl Drop for RunningConsole {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Serves the console and prints its address. If that fails, the demonstration continues without it.
pub(crate) async fn serve(federation: &Federation, tour: Option<Tour>, output: &mut Output) -> Option<RunningConsole> {
    match Console::for_demonstration(people(federation)).await {
        Ok((console, link)) => {
            let or_tour = if tour.is_some() { "to take the tour, or " } else { "" };
            tour.into_iter().for_each(|tour| console.offer_tour(tour));
            output.note(&format!("\nOpen this in your browser {or_tour}to act as any of their people:\n\n    {link}"));
            Some(RunningConsole(tokio::spawn(async {
                // It ends when the demonstration does.
                let _ = console.serve().await;
            })))
        }
        Err(error) => {
            output.note(&format!("\nThere are no pages for your browser: {error}"));
            None
        }
    }
}

/// The people of all members, each once. One person has two roles in the demonstration, to show that this does not make two people.
pub fn people(federation: &Federation) -> Vec<Person> {
    let Ok(contexts) = ContextsFile::read(&federation.contexts()) else { return Vec::new() };
    let of_host = federation.hosts.iter().flat_map(|host| {
        let people = PEOPLE.iter().enumerate().filter(|(n, (_, name))| is_first(*n, name));
        people.map(move |(_, (role, name))| (host, *role, *name))
    });
    let people = of_host.filter_map(|(host, role, name)| {
        let (id, context) = contexts.choose(Some(&host.context(role, name))).ok()?;
        Some(Person { id, member: host.member, role, name: name.to_owned(), context, state_folder: None })
    });
    people.collect()
}

/// Whether no person before number `n` has that name.
fn is_first(n: usize, name: &str) -> bool {
    !PEOPLE.iter().take(n).any(|(_, earlier)| *earlier == name)
}
