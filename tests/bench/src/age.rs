//! `age`: what a long past costs a node, and what an idle federation stores and sends.

mod first_start;
mod idle;
mod results;
mod stored;
mod traffic;

use std::path::Path;
use std::time::{Duration, Instant};

use comity_bench::command_line::AgeOptions;
use comity_bench::process::bytes_under;
use comity_bench::report::note;
use comity_core::Role;
use comity_demo::federation::{Federation, Plan};
use comity_demo::runner::CommandRunner;
use comity_node::config::List;
use comity_testkit::wait_until;
use comity_tests::Problem;
use comity_tests::connection::leader;
use comity_tests::federation::{FORTY, lay_out, plan};
use comity_tests::history::{History, copy_list};
use comity_tests::memory::peak_rss_mib;
use comity_tests::reader::Reader;

use self::first_start::FirstStart;
use self::idle::Idle;
use self::results::{Aged, Results, megabytes};
use self::traffic::Traffic;

/// The ages if no case is named, in months.
const CASES: [u64; 2] = [1, 12];
const MONTHS_MAX: u64 = 120;
const YEAR_SECONDS: u64 = 365 * 24 * 3_600;
/// The size of the federation whose traffic is the reference.
const FEW_MEMBERS: usize = 10;
/// What a node keeps in its Raft log by default.
const UNPURGED_COMMANDS: u64 = 5_000;
const RESTARTS: usize = 3;
const START_PATIENCE: Duration = Duration::from_secs(600);
const STOP: Duration = Duration::from_secs(30);

/// Runs the cases, each on a federation of its own. The last one is also measured while it is idle.
pub(super) async fn run(age: &AgeOptions) -> Result<Results, Problem> {
    let cases = match &age.options.case {
        Some(case) => {
            let months = case.parse().ok().filter(|months| (1..=MONTHS_MAX).contains(months));
            vec![months.ok_or_else(|| format!("--case {case}: expected 1 to {MONTHS_MAX} months"))?]
        }
        None => CASES.to_vec(),
    };
    let mut results = Results::default();
    for months in &cases {
        let folder = tempfile::tempdir()?;
        let mut federation = laid_out(folder.path(), age.members)?;
        let first_start = give_history(&mut federation, *months, age.entries).await?;
        let traffic = Traffic::count(&federation).await?;
        note(&format!("age: {} nodes start", age.members));
        federation.start(START_PATIENCE).await?;
        let (aged, watched) = measure(&mut federation, *months, &first_start).await?;
        results.aged.push(aged);
        if cases.last() == Some(months) && !age.no_idle {
            let many = idle::measure(&federation, watched, &traffic);
            let (many, few) = tokio::try_join!(many, idle_reference(age.members))?;
            results.add_idle(few, many);
        }
    }
    Ok(results)
}

fn laid_out(folder: &Path, members: usize) -> Result<Federation, Problem> {
    let members: Vec<&str> = FORTY.into_iter().take(members).collect();
    let plan = Plan { settings: idle::settings(), ..plan(&members, "unanimity")? };
    Ok(lay_out(folder, &plan, std::env::current_exe()?)?)
}

/// One node upgrades and archives a generated history. All others get its files.
async fn give_history(federation: &mut Federation, months: u64, entries: u64) -> Result<FirstStart, Problem> {
    let (members, interval_s) = (federation.hosts.len() as u64, List::default().attest_interval_s);
    let (rounds, interval) = (months * YEAR_SECONDS / 12 / interval_s, Duration::from_secs(interval_s));
    let history = History { rounds, interval, entries, unpurged: UNPURGED_COMMANDS.min(rounds * members / 4) };
    note(&format!("age: signing {} commands", history.commands(members)));
    history.write(federation).await?;
    note("age: one node replays and archives them");
    let first_start = FirstStart::run(federation).await?;
    copy_list(federation).await?;
    Ok(first_start)
}

/// Measures a node that does not lead. Also returns its number.
async fn measure(federation: &mut Federation, months: u64, first_start: &FirstStart) -> Result<(Aged, usize), Problem> {
    let leader = leader(federation).await?;
    let (watched, host) =
        federation.hosts.iter().cloned().enumerate().find(|(_, host)| host.member != leader).ok_or("no follower")?;
    let (data, file) = (host.folder.join("data"), federation.folder.join("invite.json.gz"));

    note("age: an invitation");
    wait_until("a cosigned state", async || stored::has_cosigned_state(&data).await.unwrap_or_default()).await;
    let invite = ["member", "invite", "-O", &file.to_string_lossy()];
    let invited = CommandRunner::new(&federation.folder).json(&host.context(Role::Admin, "ops-1"), &invite).await?;
    if invited.get("state_commands").is_none() {
        return Err("the invitation does not start from a cosigned state".into());
    }

    note("age: restarts");
    let commands = Reader::at(federation, &host)?.status().await?.commands;
    let mut restarts = Vec::new();
    for _ in 0..RESTARTS {
        federation.stop(watched, STOP).await;
        let begin = Instant::now();
        federation.spawn(watched)?;
        federation.wait_serving(watched, START_PATIENCE).await?;
        let reader = Reader::at(federation, &host)?;
        let has_list = async || reader.known_status().await.is_ok_and(|status| status.commands >= commands);
        wait_until("the restarted node to have the list", has_list).await;
        restarts.push(begin.elapsed());
    }
    restarts.sort_unstable();
    let attestations_a_year = federation.hosts.len() as u64 * YEAR_SECONDS / List::default().attest_interval_s;
    let aged = Aged {
        case: comity_core::counted(months, "month"),
        commands,
        invitation_mb: megabytes(std::fs::metadata(&file)?.len() as f64),
        restart_s: restarts.get(RESTARTS / 2).ok_or("no restart")?.as_secs_f64(),
        first_start_s: first_start.took.as_secs_f64(),
        rss_mb: peak_rss_mib(federation.process_id(watched).ok_or("the node ended")?),
        disk_mb: megabytes(bytes_under(&data, "") as f64),
        archives_mb_year: megabytes(first_start.archive_bytes_per_command * attestations_a_year as f64),
        disk_mb_year: None,
    };
    Ok((aged, watched))
}

/// A new federation of [`FEW_MEMBERS`], if that is fewer than `members`.
async fn idle_reference(members: usize) -> Result<Option<Idle>, Problem> {
    if members <= FEW_MEMBERS {
        return Ok(None);
    }
    let folder = tempfile::tempdir()?;
    let mut federation = laid_out(folder.path(), FEW_MEMBERS)?;
    let traffic = Traffic::count(&federation).await?;
    federation.start(START_PATIENCE).await?;
    Ok(Some(idle::measure(&federation, 0, &traffic).await?))
}
