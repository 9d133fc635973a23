//! The project's benchmarks: `cargo run --release -p comity-bench -- list-commit`.

mod age;
mod audit;
mod audit_bundle;
mod audit_report;
mod backup;
mod batch;
mod compare_etcd;
mod console;
mod correction;
mod etcd;
mod exchange;
mod hidden;
mod import;
mod interfaces;
mod list_commit;
mod list_grow;
mod policy;
mod publish;
mod records;
mod reference;
mod screen;
mod search;
mod watch;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser as _;
use comity_bench::command_line::{Bench, CommandLine};
use comity_bench::process::COMMAND;
use comity_bench::report;
use comity_tests::Problem;

fn main() -> ExitCode {
    let mut arguments: Vec<_> = std::env::args_os().collect();
    // Benchmarks start this executable again as a node.
    if arguments.get(1).is_some_and(|first| first == comity_cli::NODE_PROCESS) {
        return comity::main_with(arguments);
    }
    // Benchmarks also start this executable again to run a command, such as the console.
    if arguments.get(1).is_some_and(|first| first == COMMAND) {
        arguments.remove(1);
        return comity::main_with(arguments);
    }
    measure(arguments)
}

fn measure(arguments: Vec<OsString>) -> ExitCode {
    let line = match CommandLine::try_parse_from(arguments) {
        Ok(line) => line,
        Err(error) => {
            let code = if error.use_stderr() { 2 } else { 0 };
            let _ = error.print();
            return ExitCode::from(code);
        }
    };
    let runtime = match tokio::runtime::Builder::new_multi_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return failed(&error.to_string()),
    };
    let (options, measured) = match line.bench {
        Bench::Age(age) => {
            let results = runtime.block_on(age::run(&age));
            return ended(results.and_then(|results| Ok(results.write(age.options.json.as_deref())?)));
        }
        Bench::Interfaces(options) => return ended(runtime.block_on(interfaces::run(&options))),
        Bench::ListCommit(commit) => {
            let rows = runtime.block_on(list_commit::run(&commit));
            (commit.options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::Batch(batch) => {
            let measured = runtime.block_on(batch::run(&batch));
            (batch.options, measured)
        }
        Bench::ListGrow(grow) => {
            let rows = runtime.block_on(list_grow::run(&grow));
            (grow.options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::Exchange(exchange) => {
            let measured = runtime.block_on(exchange::run(&exchange));
            (exchange.options, measured)
        }
        Bench::Hidden(hidden) => {
            let measured = runtime.block_on(hidden::run(&hidden));
            (hidden.options, measured)
        }
        Bench::Policy(policy) => {
            let measured = runtime.block_on(policy::run(&policy));
            (policy.options, measured)
        }
        Bench::AuditBundle(bundle) => {
            let measured = runtime.block_on(audit_bundle::run(&bundle));
            (bundle.options, measured)
        }
        Bench::AuditReport(log) => {
            let measured = runtime.block_on(audit_report::run(&log));
            (log.options, measured)
        }
        Bench::Search(options) => {
            let measured = runtime.block_on(search::run(&options));
            (options, measured)
        }
        Bench::Records(options) => {
            let measured = runtime.block_on(records::run(&options));
            (options, measured)
        }
        Bench::Correction(options) => {
            let rows = runtime.block_on(correction::run());
            (options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::Publish(publish) => {
            let rows = publish::run(&publish);
            (publish.options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::Console(console) => {
            let measured = runtime.block_on(console::run(&console));
            (console.options, measured)
        }
        Bench::Audit(audit) => {
            let measured = runtime.block_on(audit::run(&audit));
            (audit.options, measured)
        }
        Bench::Backup(backup) => {
            let measured = runtime.block_on(backup::run(&backup));
            (backup.options, measured)
        }
        Bench::Screen(screen) => {
            let measured = screen::run(&screen);
            (screen.options, measured)
        }
        Bench::Import(options) => {
            let measured = import::run(&options);
            (options, measured)
        }
        Bench::Watch(options) => {
            let measured = runtime.block_on(watch::run(&options));
            (options, measured)
        }
        Bench::CompareEtcd(options) => {
            let measured = runtime.block_on(compare_etcd::run(&options));
            (options, measured)
        }
    };
    ended(measured.and_then(|(rows, lines)| Ok(report::write(&rows, &lines, options.json.as_deref())?)))
}

fn ended(result: Result<(), Problem>) -> ExitCode {
    result.map_or_else(|error| failed(&error.to_string()), |()| ExitCode::SUCCESS)
}

fn failed(problem: &str) -> ExitCode {
    report::note(&format!("error: {problem}"));
    ExitCode::FAILURE
}
