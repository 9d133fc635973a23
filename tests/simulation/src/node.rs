//! What runs on a member's machine: its node, and its people who submit commands.

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use comity_consensus::simulation::SimulatedConfig;
use comity_consensus::{Consensus, Timing, Tuning};
use comity_core::list::ListState;
use comity_core::members::roster::MemberState;
use tonic::transport::Server;

use crate::clients;
use crate::network::call_faults::CallFaultLayer;
use crate::world::{Machine, Shared, elapsed};

/// Runs until the machine is crashed.
pub(crate) async fn run(world: Shared, machine: usize) -> turmoil::Result {
    let bootstrap = bootstrap_list(&world, machine).await;
    let (config, network) = {
        let mut world = world.borrow_mut();
        let member = world.machines[machine].member;
        world.line(elapsed(), &format!("{member} starts"));
        let config = SimulatedConfig {
            disk: world.machines[machine].disk.clone(),
            genesis: world.federation.genesis.clone(),
            member,
            incarnation: world.machines[machine].incarnation,
            bootstrap,
            dialler: world.network.dialler(member),
            timing: Timing::default(),
            // Small values, so that a node that was away finds the log purged, and omitted commands are soon submitted
            // again.
            tuning: Tuning { snapshot_every_entries: 40, keep_entries: 5, resubmit_ms: 1_000 },
        };
        (config, world.network.clone())
    };
    let member = config.member;
    let consensus = Consensus::open_simulated(config).await?;
    let incoming = network.listen(member).await?;
    let service = consensus.service().ok_or("every node that is simulated takes part")?.into_server();
    let server = Server::builder().layer(CallFaultLayer(network)).add_service(service);
    tokio::spawn(server.serve_with_incoming(incoming));
    consensus.start().await?;
    world.borrow_mut().machines[machine].consensus = Some(consensus.clone());
    clients::run(Rc::clone(&world), machine, consensus).await;
    Ok(())
}

/// The list with which a node starts: none for the first node of a founding member. A new member's node, or the
/// successor of a lost one, waits until the roster has it.
async fn bootstrap_list(world: &Shared, machine: usize) -> Option<Arc<ListState>> {
    loop {
        {
            let world = world.borrow();
            let Machine { member, incarnation, .. } = world.machines[machine];
            if incarnation == 1 && world.federation.genesis.member(member).is_some() {
                return None;
            }
            let is_this = |standing: &MemberState| standing.is_voter() && standing.incarnation == incarnation;
            let list = world.furthest(|list| list.roster().get(member).is_some_and(is_this).then(|| list.clone()));
            if let Some(list) = list.flatten() {
                return Some(Arc::new(list));
            }
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}
