//! `comity list network`: who is linked to an entry, and to those.

mod walk;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{EndStatus, EntryGraph};
use comity_core::list::export::KnownVoterRule;
use comity_core::values::edtf::DateRange;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::known_voters::{self, ComparedOption};
use comity_offline::list::proven::{proven, proven_file};
use comity_offline::output::Format;
use comity_system::list_file;
use comity_system::roster_files::read_genesis;

use self::walk::Walk;
use super::export;
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct NetworkOptions {
    /// The entry, such as CW-2026-0001
    entry: EntryId,
    /// How many links to follow from it
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..=20), value_name = "N")]
    steps: u8,
    /// Only the links that held on this date, or may have: 2017-04-04, 2017-04, or 2017-03-24/2017-03-30
    #[arg(long, value_name = "DATE")]
    on: Option<DateRange>,
    /// Also follow the links of delisted entries, as their last texts have them
    #[arg(long)]
    former: bool,
    /// Write a graph for Graphviz
    #[arg(long)]
    dot: bool,
    /// An exported list or a published folder, which is verified first [default: the node's agreed list]
    #[arg(long, value_name = "PATH")]
    from: Option<PathBuf>,
    /// The founding file that the list is verified against [default: that of the context]
    #[arg(long, value_name = "FILE")]
    genesis: Option<PathBuf>,
    #[command(flatten)]
    compared: ComparedOption,
}

pub(super) async fn run(session: &mut Session<'_>, options: NetworkOptions) -> Result<(), Failure> {
    let NetworkOptions { entry, steps, on, former, dot, from, genesis, compared } = options;
    if dot && session.output.format() != Format::Table {
        return Err(Failure::usage("--dot is a format of its own: leave out -o"));
    }
    let genesis_file = match genesis {
        Some(path) => path,
        None => {
            session.context().map_err(|f| f.next("comity list network ENTRY --from FILE --genesis FILE"))?.1.genesis
        }
    };
    let genesis = Arc::new(read_genesis(&genesis_file)?);
    session.output.working("verifying the list");
    let verified = match from.map(|path| if path.is_dir() { path.join("proof.json") } else { path }) {
        Some(file) => {
            let verified = proven_file(&file, &genesis, &compared.known(session, (&genesis, &genesis_file), &file)?)?;
            known_voters::warn(session.output, &file, &verified);
            verified
        }
        None => {
            let export = export::collect(session).await?.map_err(|failure| *failure)?;
            let verified = list_file::verify(&mut export.as_slice(), &genesis, &KnownVoterRule::OWN_NODE);
            proven(Path::new("the node's list"), &genesis, verified)?
        }
    };
    let network = EntryGraph::of(&verified.list);
    let network = if former { network.including_delisted() } else { network };
    let walk = Walk::new(&network, &entry, steps, on).ok_or_else(|| {
        Failure::new(Exit::NotFound, format!("entry {entry}: it is not in the agreed list"))
            .next("comity list list --all")
    })?;
    session.output.show(&walk, |_| if dot { walk.dot() } else { walk.tree() })?;
    if !former && network.end(&entry).is_some_and(|start| start.status == EndStatus::Delisted) {
        session.output.note("this entry is delisted: add --former to see its links");
    }
    session.output.note("a link by itself lists nobody");
    Ok(())
}
