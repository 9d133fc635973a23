//! `comity screen --serve`: answers the browsers and programs of this machine, and follows renewed lists.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use comity_screen::yente::Service;
use comity_screen::{FileSettings, MaxAge, Screening};
use tokio::net::TcpListener;
use tokio::sync::watch;

use super::lists::{self, ListOptions};
use super::page;
use super::receipts::Receipts;
use super::report::list_advice;
use super::routes::{ServedLists, router};
use super::watched_list::{Source, WatchedList, off_thread};
use crate::failure::Failure;
use crate::known_voters::OlderOption;
use crate::list::stable_path;
use crate::session::Session;

const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The options that apply to the service.
#[derive(Clone, Copy)]
pub(super) struct ServiceSettings<'a> {
    pub(super) address: SocketAddr,
    pub(super) hosts: &'a [String],
    pub(super) lists: &'a ListOptions,
    pub(super) older: OlderOption,
    pub(super) min_score: u8,
    pub(super) max_ages: &'a [MaxAge],
}

pub(super) async fn run(
    settings: ServiceSettings<'_>,
    receipts: Option<Receipts>,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    let ServiceSettings { address, hosts, lists: options, older, min_score, max_ages } = settings;
    if !address.ip().is_loopback() {
        return Err(Failure::usage(format!("{address}: customers' names would cross the network unencrypted"))
            .next("serve at 127.0.0.1, behind your own proxy with TLS if other machines need it"));
    }
    let failed =
        |error| Failure::error(format!("{address}: {error}")).next("name another port: --serve 127.0.0.1:PORT");
    session.output.working("reading the lists");
    let folder = options.folder()?.map(|mut folder| {
        folder.dir = stable_path(&folder.dir);
        Source::Folder(folder, older)
    });
    let mut lists = Vec::new();
    for source in folder.into_iter().chain(options.files()?.iter().cloned().map(Source::File)) {
        lists.push(WatchedList::open(source, session).await?);
    }
    let service = index(&lists, min_score).await?;
    lists::ensure_known(max_ages, service.screening().lists())?;
    let served = watch::Sender::new(ServedLists {
        service,
        max_ages: max_ages.into(),
        warnings: Vec::new(),
        about_proof: Vec::new(),
        outdated: Vec::new(),
    });
    warn(&lists, &served, session);
    if let Some(receipts) = &receipts {
        // An unfinished receipt leaves no file, and shows that one can be written.
        receipts.begin(served.borrow().service.screening(), None, (comity_system::now(), FileSettings::default()))?;
    }
    let routes = router(served.subscribe(), hosts).merge(page::router(served.subscribe(), hosts, receipts));
    let listener = TcpListener::bind(address).await.map_err(failed)?;
    let url = format!("http://{}", listener.local_addr().map_err(failed)?);
    session.output.show(&BTreeMap::from([("address", &url)]), |_| format!("Serving at {url}. Ctrl-C stops it."))?;
    session.output.flush()?;
    tokio::select! {
        ended = axum::serve(listener, routes).into_future() => ended.map_err(failed),
        ended = follow(lists, min_score, &served, session) => ended,
        _ = tokio::signal::ctrl_c() => Ok(()),
    }
}

async fn follow(
    mut lists: Vec<WatchedList>,
    min_score: u8,
    served: &watch::Sender<ServedLists>,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let mut renewed = Vec::new();
        for watched in &mut lists {
            if watched.renew(session).await {
                renewed.push(watched.list.info.version());
            }
        }
        if !renewed.is_empty() {
            let mut service = index(&lists, min_score).await?;
            served.send_modify(|served| std::mem::swap(&mut served.service, &mut service));
            renewed
                .iter()
                .for_each(|list| session.output.note(&format!("{}: now serving {list}", comity_system::now())));
            off_thread(move || drop(service)).await?;
        }
        warn(&lists, served, session);
    }
}

async fn index(lists: &[WatchedList], min_score: u8) -> Result<Arc<Service>, Failure> {
    let lists = lists.iter().map(|watched| watched.list.clone()).collect();
    off_thread(move || Arc::new(Service::new(Screening::new(lists, min_score, comity_system::now())))).await
}

/// Prints the warnings that are new, and gives all to the health routes.
fn warn(lists: &[WatchedList], served: &watch::Sender<ServedLists>, session: &mut Session<'_>) {
    let faults = served.borrow().faults();
    let faults = faults.iter().map(|it| format!("nobody is cleared, because {}. Next: {}", it.words, list_advice(it)));
    let warnings: Vec<String> = lists.iter().flat_map(WatchedList::warnings).chain(faults).collect();
    let mut known = warnings.clone();
    served.send_modify(|served| {
        std::mem::swap(&mut served.warnings, &mut known);
        served.about_proof = lists.iter().flat_map(|it| it.about_proof.clone()).collect();
        served.outdated = lists.iter().filter(|it| it.is_outdated()).map(|it| it.list.info.list.clone()).collect();
    });
    warnings.iter().filter(|it| !known.contains(it)).for_each(|it| session.output.note(&format!("warning: {it}")));
}
