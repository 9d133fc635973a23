//! Opens each page of the console. A page about one thing is found as people find it, by a link on another page.
//! If none leads to it, it is tried with the ids that other pages and the commands had.

use std::collections::{BTreeSet, VecDeque};

use comity_bench::verbs::OWN;
use comity_console::Page;
use comity_core::Role;
use comity_demo::federation::Federation;
use comity_tests::Problem;
use comity_tests::federation::certificate;
use comity_tests::node_console::ConsoleClient;

use super::ministry::Ministry;
use super::timing::{Timings, person};

const ROLES: [Role; 4] = [Role::Operator, Role::Approver, Role::Policy, Role::Auditor];
const TURNS: usize = 3;

pub(super) async fn time_all(
    federation: &Federation,
    ministry: &Ministry,
    timings: &mut Timings,
) -> Result<(), Problem> {
    let mut reached = BTreeSet::new();
    for role in ROLES {
        reached.extend(time_as(federation, ministry, role, timings).await?);
    }
    let missed = comity_console::pages().filter(|page| !reached.contains(page.path));
    timings.failed.extend(missed.map(|page| format!("{}: it opens for nothing that the ministry has", page.path)));
    Ok(())
}

/// Times each page that this role reaches, without a query and with one. Returns their paths.
async fn time_as(
    federation: &Federation,
    ministry: &Ministry,
    role: Role,
    timings: &mut Timings,
) -> Result<Vec<&'static str>, Problem> {
    let host = federation.host(OWN).ok_or("no host")?;
    let browser = ConsoleClient::new(host, Some(&certificate(federation, OWN, role, person(role))))?;
    let plain = comity_console::pages().filter(|page| !page.path.contains('{'));
    let mut addresses = VecDeque::from_iter(plain.map(|page| page.path.to_owned()));
    let mut seen = BTreeSet::new();
    let mut ids: BTreeSet<String> = ministry.one_of_each().cloned().collect();
    let mut unlinked = comity_console::pages().filter(|page| page.call.roles.contains(&role));
    loop {
        let Some(address) = addresses.pop_front() else {
            let Some(page) = unlinked.find(|page| !seen.iter().any(|(path, _)| *path == page.path)) else { break };
            addresses.extend(first_that_opens(&browser, page, &ids).await?);
            continue;
        };
        let Some(page) = page_at(&address).filter(|page| page.call.roles.contains(&role)) else { continue };
        let has_query = address.contains('?');
        if !seen.insert((page.path, has_query)) {
            continue;
        }
        ids.extend(id_in(&address, page));
        let load = async || match browser.get(&address).await? {
            (500.., _) => Err("the console has failed".into()),
            (_, text) => Ok(text),
        };
        let interface = if has_query { format!("{}?…", page.path) } else { page.path.to_owned() };
        let text = timings.time(role, &interface, TURNS, load).await.unwrap_or_default();
        addresses.extend(links(&text));
    }
    Ok(seen.into_iter().map(|(path, _)| path).collect())
}

async fn first_that_opens(
    browser: &ConsoleClient,
    page: &Page,
    ids: &BTreeSet<String>,
) -> Result<Option<String>, Problem> {
    for id in ids {
        let parts = page.path.split('/').map(|part| if part.starts_with('{') { id } else { part });
        let address = parts.collect::<Vec<_>>().join("/");
        if browser.get(&address).await?.0 == 200 {
            return Ok(Some(address));
        }
    }
    Ok(None)
}

fn id_in(address: &str, page: &Page) -> Option<String> {
    let mut parts = page.path.split('/').zip(address.split(['/', '?']));
    parts.find(|(pattern, _)| pattern.starts_with('{')).map(|(_, id)| id.to_owned())
}

/// The page that answers at an address. As in the console, a fixed path comes before one with an id.
fn page_at(address: &str) -> Option<&'static Page> {
    let parts = Vec::from_iter(address.split('?').next()?.split('/'));
    let fits = |page: &&Page| {
        let pattern = Vec::from_iter(page.path.split('/'));
        pattern.len() == parts.len() && pattern.iter().zip(&parts).all(|(it, part)| it == part || it.starts_with('{'))
    };
    comity_console::pages().filter(fits).min_by_key(|page| page.path.matches('{').count())
}

fn links(page: &str) -> impl Iterator<Item = String> {
    let addresses = page.split(" href=\"").skip(1).filter_map(|rest| rest.split('"').next());
    let decoded = addresses.map(|address| address.replace("&#38;", "&"));
    decoded.filter_map(|address| Some(address.split('#').next()?.to_owned())).filter(|it| it.starts_with('/'))
}
