//! Connections are cut so that the leader cannot continue, but a majority of the members still reach each other. Each
//! of them can decide at its own node.

use std::time::{Duration, Instant};

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use comity_demo::net::Net;
use comity_testkit::wait_until;
use comity_tests::connection::leader;
use futures::future::join_all;

use crate::far::Far;

const MEMBERS: [&str; 5] = ["CA", "FR", "KE", "JP", "AU"];
/// How long an unstable connection is up and down: both longer and shorter than an election takes.
const COMES_AND_GOES: [Duration; 4] =
    [Duration::from_millis(700), Duration::from_secs(2), Duration::from_secs(4), Duration::from_millis(300)];

/// The leader's host, and the others'.
struct Hosts {
    leader: usize,
    others: [usize; 4],
}

impl Hosts {
    async fn of(far: &Far) -> Self {
        let member = leader(&far.setup.federation).await.unwrap();
        let leader = far.setup.host_of(member.as_str());
        Self { leader, others: [1, 2, 3, 4].map(|n| (leader + n) % MEMBERS.len()) }
    }
}

/// What is cut, and how.
struct Cut {
    what: &'static str,
    cut: fn(&Net, &Hosts),
    /// The members that reach enough others to continue.
    go_on: fn(&Hosts) -> Vec<usize>,
}

const CUTS: [Cut; 6] = [
    Cut {
        what: "the leader reaches one other, who reaches the rest",
        cut: |net, hosts| hosts.others[1..].iter().for_each(|other| net.cut(hosts.leader, *other)),
        go_on: |hosts| hosts.others.to_vec(),
    },
    Cut {
        what: "the leader reaches one of a bare majority, and the fifth reaches nobody",
        cut: |net, hosts| {
            hosts.others[1..].iter().for_each(|other| net.cut(hosts.leader, *other));
            net.isolate(&[hosts.others[3]]);
        },
        go_on: |hosts| hosts.others[..3].to_vec(),
    },
    Cut {
        what: "the others hear the leader, and it hears nobody",
        cut: |net, hosts| hosts.others.iter().for_each(|other| net.silence(*other, hosts.leader)),
        go_on: |hosts| hosts.others.to_vec(),
    },
    Cut {
        what: "the leader hears the others, and nobody hears it",
        cut: |net, hosts| hosts.others.iter().for_each(|other| net.silence(hosts.leader, *other)),
        go_on: |hosts| hosts.others.to_vec(),
    },
    Cut {
        what: "the leader cannot open connections, and the others can",
        cut: |net, hosts| hosts.others.iter().for_each(|other| net.cut_one_way(hosts.leader, *other)),
        go_on: |hosts| hosts.others.to_vec(),
    },
    Cut {
        what: "one member reaches everybody but the leader, whose connections it refuses",
        cut: |net, hosts| {
            net.refuse(hosts.leader, hosts.others[0]);
            net.refuse(hosts.others[0], hosts.leader);
        },
        go_on: |hosts| [&hosts.others[..], &[hosts.leader]].concat(),
    },
];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn whoever_reaches_a_connected_majority_reads_and_decides() {
    let far = Far::start(&MEMBERS, "quorum(3/5)", "").await;
    // Make the requests before any cut, so that only the approvals are left.
    let mut waiting = Vec::new();
    for _ in 0..=CUTS.len() {
        waiting.push(approvals(&far).await);
    }
    for Cut { what, cut, go_on } in CUTS {
        let (hosts, approvals) = (Hosts::of(&far).await, waiting.pop().unwrap());
        cut(&far.net, &hosts);
        all_go_on(&far, &go_on(&hosts), &approvals, what).await;
        far.net.mend();
    }
    let (hosts, approvals) = (Hosts::of(&far).await, waiting.pop().unwrap());
    tokio::select! {
        () = all_go_on(&far, &hosts.others[..3], &approvals, "lines of the leader and of one other come and go") => {}
        () = come_and_go(&far.net, &hosts) => {}
    }
}

/// Three members always reach each other. The leader and the fifth member alternate between reaching everybody and only
/// one of the three.
async fn come_and_go(net: &Net, hosts: &Hosts) {
    for length in COMES_AND_GOES.iter().cycle() {
        for one in [hosts.leader, hosts.others[3]] {
            hosts.others[1..3].iter().for_each(|other| net.cut(one, *other));
        }
        tokio::time::sleep(*length).await;
        net.mend();
        tokio::time::sleep(*length).await;
    }
}

/// For each member, a request to table a proposal that only needs its approval.
async fn approvals(far: &Far) -> Vec<String> {
    let mut approvals = Vec::new();
    for member in MEMBERS {
        let proposal = far.setup.draft_of(member, "DOE, Ada", "The case for publication.").await;
        let asked = far.setup.ok(member, Operator, &["proposal", "table", &proposal]).await;
        approvals.push(asked["id"].as_str().unwrap().to_owned());
    }
    approvals
}

async fn all_go_on(far: &Far, hosts: &[usize], approvals: &[String], what: &str) {
    let begin = Instant::now();
    join_all(hosts.iter().map(|host| goes_on(far, MEMBERS[*host], &approvals[*host], what))).await;
    eprintln!("{:>6.1} s  {what}", begin.elapsed().as_secs_f64());
}

/// A member reads current data, and gets a command committed.
async fn goes_on(far: &Far, member: &str, approval: &str, what: &str) {
    for (role, command) in [(Operator, ["ballot", "list", "--open"]), (Approver, ["approve", "yes", approval])] {
        wait_until(&format!("{member} to go on while {what}"), async || {
            let answer = far.setup.run(member, role, &command).await;
            // "Already": an attempt that got no answer was committed after all.
            let is_done = answer.exit == Exit::Ok || (answer.exit == Exit::Conflict && role == Approver);
            if is_done { Ok(()) } else { Err(answer.err) }
        })
        .await;
    }
}
