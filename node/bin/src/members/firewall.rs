//! `comity-node firewall`: prints the firewall rules that the roster needs. It changes nothing.

mod rules;

use std::io::Write as _;
use std::net::ToSocketAddrs as _;

use comity_core::MemberId;
use comity_core::members::roster::MemberStatus;

use crate::config::Config;
use crate::config::config_file::ConfigFile;
use crate::host::node_user::NodeUser;
use crate::lifecycle::materials::Materials;
use crate::lifecycle::start_error::StartError;
use crate::members::known_parties::known_partners;
use rules::{Network, Partner, Rules};

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    config: ConfigFile,
    /// Print a table for `nft -f` that closes the peer port to all but the partners
    #[arg(long)]
    nftables: bool,
    /// A further address or network from which a partner connects, such as its proxy: DE=192.0.2.0/24. Can be repeated
    #[arg(long, value_name = "CODE=ADDRESS", value_parser = source)]
    from: Vec<(MemberId, Network)>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum FirewallError {
    #[error(transparent)]
    Start(#[from] StartError),
    #[error("the node's files cannot be read as its user: {0}")]
    User(#[from] std::io::Error),
    #[error("--from {0}: there is no such partner in the member list")]
    NoPartner(MemberId),
    #[error(
        "no address is known for {0}, and the rules would lock them out: correct this machine's DNS, or add --from CODE=ADDRESS for each"
    )]
    NoAddress(String),
}

pub(crate) fn run(args: Args) -> Result<(), FirewallError> {
    let config = Config::load(&args.config.path, std::env::vars()).map_err(StartError::from)?;
    let materials = NodeUser::nearest_owner(&config.data_dir).run(|| Materials::load(&config))??;
    let known = known_partners(&materials);
    if let Some((member, _)) = args.from.iter().find(|(member, _)| known.iter().all(|(row, _)| row.member != *member)) {
        return Err(FirewallError::NoPartner(*member));
    }
    // All names are looked up at once, because each lookup can take many seconds.
    let addresses: Vec<Vec<Network>> = std::thread::scope(|scope| {
        let lookups: Vec<_> = known.iter().map(|(row, _)| scope.spawn(|| addresses_of(&row.endpoint))).collect();
        lookups.into_iter().map(|lookup| lookup.join().unwrap_or_default()).collect()
    });
    let partners = known.into_iter().zip(addresses).map(|((row, status), addresses)| {
        let given = args.from.iter().filter(|(member, _)| *member == row.member).map(|(_, network)| *network);
        let proxy = materials.proxy.as_ref().filter(|proxy| proxy.is_used_for(&row.endpoint));
        Partner {
            member: row.member,
            is_active: status == MemberStatus::Active,
            endpoint: row.endpoint.clone(),
            proxy: proxy.map(|proxy| proxy.address().to_owned()),
            sources: addresses.into_iter().chain(given).collect(),
        }
    });
    let rules = Rules { config: &config, partners: partners.collect() };
    let text = if args.nftables { rules.nftables().map_err(FirewallError::NoAddress)? } else { rules.table() };
    // A closed output is not an error.
    let _ = writeln!(std::io::stdout(), "{text}");
    Ok(())
}

fn addresses_of(endpoint: &str) -> Vec<Network> {
    endpoint.to_socket_addrs().into_iter().flatten().map(|address| address.ip().into()).collect()
}

fn source(text: &str) -> Result<(MemberId, Network), &'static str> {
    let parsed =
        text.split_once('=').and_then(|(member, network)| Some((member.parse().ok()?, Network::parse(network)?)));
    parsed.ok_or("expected a partner's code and an address or network, such as DE=192.0.2.7 or DE=192.0.2.0/24")
}
