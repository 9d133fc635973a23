//! Forty real nodes with the default settings, in the thorough run.

use std::time::Duration;

use comity_core::Role::{Auditor, Operator, Policy};
use comity_demo::federation::Plan;
use comity_tests::agreement;
use comity_tests::federation::{FORTY, plan};

use crate::support::{PATIENCE, Setup};

/// Two thirds of the members. They can decide and cosign without the others.
const PRESENT: usize = 27;
const STOP: Duration = Duration::from_secs(20);
const READS: &str = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource);"#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough"]
async fn forty_nodes_decide_and_exchange_while_a_third_is_away() {
    let mut setup = Setup::start_plan(&Plan { settings: String::new(), ..plan(&FORTY, "quorum(2/3)").unwrap() }).await;
    let (present, away) = FORTY.split_at(PRESENT);
    setup.listed("FR", present, "Listed while all run").await;

    for member in away {
        let host = setup.host_of(member);
        setup.federation.stop(host, STOP).await;
    }
    // One of them may have been the leader.
    setup.agreed("DE").await;
    setup.listed("DE", present, "Listed while a third is away").await;
    setup.agreed("DE").await;
    let (partner, policy) = (away[0], setup.file("reads.cedar", READS));
    setup.approved("FR", Policy, &["policy", "apply", "--party", partner, &policy]).await;
    let proposal = setup.draft("FR", &[partner]).await;
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", partner]).await;

    setup.federation.start(PATIENCE).await.unwrap();
    assert_eq!(agreement::reached(&setup.federation).await.unwrap().entries, 2);
    let operator = setup.context(partner, Operator);
    setup.runner.until("the record at its partner", &operator, &["proposal", "show", &proposal], |_| true).await;
    for member in ["FR", partner] {
        setup.witnessed(member, setup.log_size(member).await).await;
        setup.ok(member, Auditor, &["audit", "verify"]).await;
    }
}
