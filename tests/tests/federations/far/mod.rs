//! Federations whose members are as far from each other as Ottawa, Paris, Nairobi, Tokyo and Canberra, with the default
//! configuration: normal work, cut connections, and how soon a lost leader is replaced.
//!
//! `COMITY_DISTANCE_PERCENT` scales the distances (default 100), and `PROPTEST_RNG_SEED` chooses the run.
#![allow(clippy::print_stderr, reason = "tells how long things took")]

mod cuts;
mod leaders;
mod lines;
mod story;
mod work;

use crate::support::{PATIENCE, Setup, distance_percent, program};
use comity_cli::NODE_PROCESS;
use comity_demo::federation::{NodeProgram, Plan};
use comity_demo::net::{Chance, Net};
use comity_tests::federation::plan;
use comity_tests::seed::Seed;

/// Each second, one in this many open connections breaks.
const BROKEN_ONE_IN: u64 = 100;

/// A federation with long distances between its nodes.
pub struct Far {
    pub setup: Setup,
    pub net: Net,
}

impl Far {
    /// Starts nodes with the default settings and these additional ones.
    pub async fn start(members: &[&str], rule: &str, settings: &str) -> Self {
        let plan = Plan { settings: settings.to_owned(), ..plan(members, rule).unwrap() };
        let mut setup =
            Setup::run_by(&plan, NodeProgram { program: program(), arguments: vec![NODE_PROCESS.to_owned()] });
        let net = Net::lay(&setup.federation).await.unwrap();
        net.simulate_city_distances(distance_percent());
        setup.federation.start(PATIENCE).await.unwrap();
        Self { setup, net }
    }

    /// Connections break at random from now on.
    pub fn break_connections(&self, seed: &Seed) {
        let seed = seed.random("connections").number();
        self.net.leave_to(Chance { seed, broken_one_in: BROKEN_ONE_IN, lost_one_in: 0 });
    }
}
