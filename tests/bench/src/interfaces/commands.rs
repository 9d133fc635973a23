//! Runs the commands of `verbs.txt`.

use std::time::Duration;

use comity_bench::verbs::{self, OWN, Then, Verb};
use comity_core::Role;
use comity_demo::federation::Federation;
use comity_tests::Problem;

use super::desk::{self, run, text_at};
use super::ministry::Ministry;
use super::timing::Timings;

/// What one member has sent reaches the other within this time.
const DELIVERY: Duration = Duration::from_secs(1);

pub(super) async fn time_all(
    federation: &Federation,
    ministry: &mut Ministry,
    timings: &mut Timings,
) -> Result<(), Problem> {
    let mut last_member = OWN;
    for verb in verbs::all()? {
        if std::mem::replace(&mut last_member, verb.member) != verb.member {
            tokio::time::sleep(DELIVERY).await;
        }
        // A partner's commands only prepare, so their times are dropped.
        let mut of_partner = Timings::default();
        let kept = if verb.member == OWN { &mut *timings } else { &mut of_partner };
        if let Err(why) = time_one(federation, ministry, kept, &verb).await {
            timings.failed.push(format!("{}: {why}", verb.command));
        }
        timings.failed.append(&mut of_partner.failed);
    }
    Ok(())
}

async fn time_one(
    federation: &Federation,
    ministry: &mut Ministry,
    timings: &mut Timings,
    verb: &Verb,
) -> Result<(), Problem> {
    let Verb { member, role, turns, command, then } = *verb;
    let mut words = ministry.fill_in(command)?;
    if matches!(then, Then::Approve | Then::Remember { .. }) {
        words.extend(["-o", "json"].map(str::to_owned));
    }
    let work = async || run(federation, member, role, &words).await;
    let Some(output) = timings.time(role, command, turns, work).await else { return Ok(()) };
    match then {
        Then::Nothing => {}
        Then::Write { file } => std::fs::write(desk::folder(federation).join(file), output)?,
        Then::Remember { name, pointer } => ministry.remember(name, vec![text_at(&output, pointer)?]),
        Then::Approve => {
            let approval = text_at(&output, "/id")?;
            for step in [&["approve", "show", &approval][..], &["approve", "yes", &approval, "--yes"]] {
                let work = async || run(federation, member, Role::Approver, step).await;
                let interface = format!("approve {} of: {command}", step.get(1).unwrap_or(&""));
                timings.time(Role::Approver, &interface, 1, work).await;
            }
        }
    }
    Ok(())
}
