//! The commands for the agreed list and the decisions on it: `list`, `ballot`, `measure` and `delisting`.
//! It mainly uses `connection`, `input`, `approvals` and `records`.

mod attacks;
pub(crate) mod ballot;
mod catalog;
pub(crate) mod consequences;
mod delist;
pub(crate) mod delisting;
mod diff;
mod entries;
mod entry_selection;
mod erase_texts;
pub(crate) mod export;
mod history;
mod knowledge;
pub(crate) mod measure;
pub(crate) mod merger;
pub(crate) mod motions;
mod network;
mod publication;
mod publish;
mod review;
mod serve;
pub(crate) mod tabled_page;
#[cfg(test)]
mod tests;
mod watch;

use std::path::PathBuf;

use clap::Subcommand;
use comity_client::answer::{EntryFilter, ListStatus};
use comity_core::list::{EntryId, Motion};
use comity_offline::failure::Failure;
pub(crate) use comity_offline::list::proven::{proven, proven_file};
use comity_offline::member_codes::joined;
use comity_offline::page::Page;

pub(crate) use self::entries::get as entry;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;

/// The verbs of `comity list`.
#[derive(Debug, Clone, Subcommand)]
pub(crate) enum ListCommand {
    /// Show an entry: its subject, its status, which members consented, and which measures are in force
    Show {
        /// The entry, such as CW-2026-0001
        entry: EntryId,
    },
    /// List the entries
    List {
        /// Also list entries that were delisted or merged
        #[arg(long)]
        all: bool,
        /// Only subjects with this text in a name, in any letter case
        #[arg(long, value_name = "TEXT")]
        name: Option<String>,
        /// Only those with this status
        #[arg(long, alias = "stands", value_enum, value_name = "STATUS")]
        status: Option<entries::StatusFilter>,
        /// Only entries that this member proposed, and that still name the subject of an annulled one
        #[arg(long, conflicts_with_all = ["all", "name", "status", "limit"])]
        to_amend: bool,
        /// Show at most this many
        #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=1_000_000), value_name = "N")]
        limit: u32,
    },
    /// Show the history of an entry: each published decision about it, who decided it, and what changed
    #[command(after_long_help = "Examples:\n  comity list history CW-2026-0001")]
    History {
        /// The entry, such as CW-2026-0001
        entry: EntryId,
    },
    /// Show who is linked to an entry, in both directions: its fronts, agents and owners
    ///
    /// The result is a tree, JSON with -o json, or a graph with --dot. Only agreed entries count.
    #[command(after_long_help = "Examples:\n  comity list network CW-2026-0001 --steps 2\n  \
        comity list network CW-2026-0001 --on 2017-04-04\n  \
        comity list network CW-2026-0001 --from list.json --genesis genesis.json --dot > network.dot")]
    Network(network::NetworkOptions),
    /// List the attacks that listed entries name, by date
    ///
    /// Write an attack in a draft as it stands here, so that the list shows it as one. If one attack has two rows,
    /// amend the entries of one of them. With -o json, all entries are named.
    #[command(after_long_help = "Examples:\n  comity list attacks")]
    Attacks,
    /// Print a catalog from which yente loads a published folder; needs no node
    ///
    /// Save it outside the folder, and print it again after each publication. This does not verify the folder.
    #[command(
        after_long_help = "Examples:\n  comity list catalog /var/www/list --url https://example.org/list > /var/www/catalog.json"
    )]
    Catalog(catalog::CatalogOptions),
    /// Show how much of the list is agreed, and which members have countersigned it
    Status,
    /// Compare two versions of the list: entries added, amended, delisted or merged, and measures attached or ended
    ///
    /// Each version is an export file, a size of this node's public log such as @12, or @agreed. A file is first
    /// verified against the founding file. For @12 and @agreed, your own node's answer is trusted.
    #[command(
        after_long_help = "Examples:\n  comity list diff january.json july.json --genesis genesis.json\n  comity list diff january.json @agreed\n  comity list diff @0 @agreed -o json\n  comity list diff a.json b.json --genesis genesis.json --exit-code || echo 'they differ'"
    )]
    Diff {
        /// The older version: FILE, @N or @agreed
        a: String,
        /// The newer version: FILE, @N or @agreed
        b: String,
        /// The founding file that files are verified against [default: that of the context]
        #[arg(long, value_name = "FILE")]
        genesis: Option<PathBuf>,
        /// Exit with code 9 if they differ
        #[arg(long)]
        exit_code: bool,
    },
    /// Follow the public log: show its published decisions from a given number on, and then each new one
    ///
    /// The command continues through restarts of the node and changes of the leader, and shows each log entry exactly
    /// once. It prints one line for each log entry; with -o json, each line is a JSON document.
    #[command(
        after_long_help = "Examples:\n  comity list watch\n  comity list watch --from 120 --agreed -o json >> feed.jsonl"
    )]
    Watch {
        /// The number of the first log entry to show
        #[arg(long, default_value_t = 0, value_name = "NUMBER")]
        from: u64,
        /// Show a log entry only after enough members have countersigned it
        #[arg(long)]
        agreed: bool,
        /// Exit after this many log entries
        #[arg(long, value_name = "N")]
        limit: Option<u64>,
        /// Give up when the node has been unreachable for this long
        #[arg(long, alias = "patience-s", default_value_t = 3_600, value_parser = clap::value_parser!(u64).range(1..=31_536_000), value_name = "SECONDS")]
        reconnect_timeout_s: u64,
    },
    /// Table a motion to delist an entry, or up to 1000 on one ground; another person must approve
    ///
    /// The coalition's rule for delistings decides it, except in two cases: if this member proposed the entry, or if
    /// another member had a measure on it and all measures have ended. Then it is adopted after a waiting period,
    /// unless all other voting members vote to keep the entry. The request prints how and when its ballot would end.
    ///
    /// The grounds court_annulment and mistaken_identity erase the entry's text everywhere. They do not erase the
    /// statement, so leave the subject's name out of it. Each of those annulments is tabled by itself.
    #[command(
        after_long_help = "Examples:\n  comity list delist CW-2026-0001 --ground death --statement 'Died on 3 May \
            2026, according to the registry of Homs.'\n  \
            comity list delist --no-measure-left --ground criteria_no_longer_met --statement 'All measures ended.'"
    )]
    Delist(delist::DelistOptions),
    /// Table a motion to merge two entries about the same subject; another person must approve
    #[command(
        after_long_help = "Examples:\n  comity list merge CW-2026-0007 --into CW-2026-0001 --statement 'The same man under another transliteration.'"
    )]
    Merge {
        /// The entry that will refer to the other one
        entry: EntryId,
        /// The entry that stays
        #[arg(long, value_name = "ENTRY")]
        into: EntryId,
        /// The statement of reasons, which is published
        #[arg(long, value_name = "TEXT")]
        statement: String,
    },
    /// Table a motion to erase the texts of an entry that amendments have replaced; another person must approve
    ///
    /// They leave every node, the proof and the old deltas for good. It needs version 4 of the rules, and is decided by
    /// the rule for amendments.
    #[command(after_long_help = "Examples:\n  comity list erase-texts CW-2026-0007 --statement 'It named a relative.'")]
    EraseTexts(erase_texts::EraseTextsOptions),
    /// Record that this member has reviewed and keeps an entry, or up to 1000; another person must approve
    ///
    /// --due and --all leave out entries that have no measure left, or that name the subject of an annulment, because a
    /// review ends those tasks for every member. Name such an entry to review it.
    #[command(after_long_help = "Examples:\n  comity list review CW-2026-0001\n  \
        comity list review --due --except CW-2026-0007")]
    Review(review::ReviewOptions),
    /// Write the agreed list and its proof to one file
    #[command(after_long_help = "Examples:\n  comity list export -O list.json\n  \
        comity list export --commands -O list.json     # with every log entry, so that decisions can be replayed\n  comity list verify list.json --genesis genesis.json")]
    Export {
        /// Include the whole command log, so that the reader can replay every decision
        #[arg(long)]
        commands: bool,
        /// The file to write, compressed if its name ends in .gz [default: stdout, unless it is a terminal]
        #[arg(short = 'O', long, value_name = "FILE")]
        out: Option<PathBuf>,
        /// Replace the file if it exists
        #[arg(long, requires = "out")]
        force: bool,
    },
    /// Publish the agreed list as a folder: the public site, and files for programs and spreadsheets, with their proof
    ///
    /// The node's export is first verified against the founding file, and all files are made from it. If the folder has
    /// an older list, it is replaced in one step, so readers see either the old folder or the new one. A delta, which
    /// is a file with the changes, is added. Annulled subjects are also removed from the older deltas. The exit code is
    /// 8 if the list fails verification.
    ///
    /// A new folder includes the pages of the public site: open index.html in a browser. A folder that was published
    /// without pages gets them only with --site.
    #[command(
        after_long_help = "Examples:\n  comity list publish /srv/www/list\n  comity list publish /srv/www/list --watch     # until Ctrl-C, within five minutes of each decision\n  comity list publish ./list --from list.json --genesis genesis.json     # offline, from an export\n  comity list verify ./list --genesis genesis.json"
    )]
    Publish(publish::PublishOptions),
    /// Serve a published folder to the browsers on this machine, until Ctrl-C
    #[command(
        after_long_help = "Examples:\n  comity list serve ./list\n  comity list serve ./list --listen 127.0.0.1:9000"
    )]
    Serve {
        /// The folder, as comity list publish writes it
        dir: PathBuf,
        /// The address to listen on; other machines can connect unless it is in 127.0.0.0/8 or is ::1
        #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8080")]
        listen: std::net::SocketAddr,
    },
    /// Write a trusted checkpoint: the current version of the list in a small file, to hand out with the founding file
    ///
    /// A new reader who keeps it beside the founding file asks for the countersignatures of today's members, and not
    /// only for those of the founders.
    #[command(after_long_help = "Examples:\n  comity list starting-point")]
    StartingPoint(knowledge::StartingPointOptions),
    #[command(flatten)]
    Offline(comity_offline::list::ListCommand),
}

pub(crate) async fn run(command: ListCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    match command {
        ListCommand::Show { entry } => entries::show(session, &entry).await,
        ListCommand::List { all, name, status, to_amend, limit } => {
            let filter =
                EntryFilter { all, name: name.unwrap_or_default(), status: status.map(entries::StatusFilter::status) };
            entries::list(session, &filter, to_amend, limit as usize).await
        }
        ListCommand::History { entry } => history::run(session, &entry).await,
        ListCommand::Network(options) => network::run(session, options).await,
        ListCommand::Attacks => attacks::run(session).await,
        ListCommand::Catalog(options) => catalog::run(session, &options),
        ListCommand::Status => status(session).await,
        ListCommand::Diff { a, b, genesis, exit_code } => diff::run(session, &a, &b, genesis, exit_code).await,
        ListCommand::Watch { from, agreed, limit, reconnect_timeout_s } => {
            watch::run(session, watch::WatchOptions { from, agreed_only: agreed, limit, reconnect_timeout_s }).await
        }
        ListCommand::Delist(options) => Box::pin(delist::run(session, options)).await,
        ListCommand::Merge { entry, into, statement } => {
            let look = format!("comity list show {entry}");
            motions::table(session, &Motion::Merge { entry, into }, statement, &look).await
        }
        ListCommand::EraseTexts(options) => Box::pin(erase_texts::run(session, options)).await,
        ListCommand::Review(options) => review::run(session, &options).await,
        ListCommand::Export { commands, out, force } => export::run(session, commands, out, force).await,
        ListCommand::Publish(options) => publish::run(session, options).await,
        ListCommand::Serve { dir, listen } => serve::run(session, &dir, listen).await,
        ListCommand::StartingPoint(options) => knowledge::write(session, &options).await,
        ListCommand::Offline(command) => comity_offline::list::run(&command, session),
    }
}

async fn status(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("list", "comity node status");
    let view = ListStatus::get(&node).await.map_err(|s| asked.refused(s))?;
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.name);
        page.field("coalition", view.federation.to_string());
        page.field("entries", view.entries.to_string());
        page.field(
            "decisions",
            format!("{}, of which {} confirmed for publication", view.publications, view.agreed_publications),
        );
        page.fields("digest", view.agreed_digest.iter().map(ToString::to_string));
        page.field(
            "log entries",
            format!("{}, of which {} confirmed for publication", view.commands, view.agreed_commands),
        );
        page.field(
            "countersigners",
            format!("{} ({} are needed)", joined(&view.cosigners, ", "), view.cosigners_needed),
        );
        page.field("missing", joined(&view.cosigners_missing, ", "));
        page.field("confirmed time", time_argument::local(view.list_time));
        page.field("rules version", view.rules_version.to_string());
        page.field("leader", view.leader.as_ref().map_or("none is known", |leader| leader.as_str()));
        crate::node::quorum::add_lines(&mut page, view.quorum.as_ref());
        page.finish()
    })?;
    if view.quorum.as_ref().is_some_and(|quorum| quorum.stalled) {
        session
            .output
            .note("warning: until enough nodes countersign, only annulments reach exports and the published list");
        session.output.note("next:  comity node status");
    }
    if view.fork_alarm {
        session
            .output
            .note("ALARM: two roots of one size were seen. The evidence is kept on the node: call the other members.");
    }
    Ok(())
}
