//! `comity audit report` and `comity audit sign-off`.

use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::audit_report::{self, FigureCount, LogState, Report, ReportOptions, Section};
use comity_client::log_trust::NotProven;
use comity_core::audit::anomaly::AppliedRule;
use comity_core::messages::rpc::Rpc;
use comity_core::{Timestamp, counted};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;
use comity_offline::page::{Page, Style};
use comity_system::file::read_bounded;
use jiff::tz::TimeZone;

use super::remembered_heads::RememberedCheckpoint;
use super::sections::Sections;
use super::summary::Bars;
use super::{anomalies, from_files, verify};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::time_argument::{self, Last, TimeArgument, Whole};

/// The most rows of a list. JSON has all.
const SHOWN: usize = 100;
const FILE_MAX_BYTES: u64 = 64 * 1024 * 1024;

#[derive(Debug, Clone, Args)]
pub(crate) struct Options {
    /// A quarter, a month or a year, such as "Q4 2026" or "December 2026"
    #[arg(long, value_name = "PERIOD", conflicts_with_all = ["since", "until"])]
    period: Option<Whole>,
    /// From this instant, or the beginning of this day or period [default: where the last sign-off ends]
    #[arg(long, value_name = "WHEN")]
    since: Option<TimeArgument>,
    /// Up to this instant, or the end of this day or period [default: now]
    #[arg(long, value_name = "WHEN")]
    until: Option<Last>,
    /// The thresholds of anomalies [default: those of `audit anomalies --example`, in this machine's time zone]
    #[arg(long, value_name = "FILE")]
    rules: Option<PathBuf>,
    /// Also read this archive file, or all in this folder; may be given several times
    #[arg(long = "in", value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Also write the report as JSON, for `comity audit sign-off`
    #[arg(short = 'O', long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Replace the file if it exists
    #[arg(long, requires = "out")]
    force: bool,
}

pub(super) async fn run(session: &mut Session<'_>, options: Options) -> Result<(), Failure> {
    let (since, until) = options.period.map_or((options.since, options.until), |it| (Some(it.0), Some(it.1)));
    let (since, until) = (since.map(|it| Timestamp::from_jiff(it.0)), until.map(|it| Timestamp::from_jiff(it.0)));
    if since.is_some_and(|since| since > comity_system::now() || until.is_some_and(|until| until < since)) {
        return Err(Failure::usage("the period begins in the future, or after its end"));
    }
    let rules = options.rules.as_deref().map(|file| anomalies::rules(Some(file))).transpose()?;
    let archives = from_files::verified_files(session, &options.files).await?;
    let node = session.node().await?;
    let remembered = RememberedCheckpoint::for_node(session, &node)?;
    let older = Vec::from_iter(remembered.read()?.map(|note| remembered.older(note)));
    let bar = verify::progress(session, 0);
    let progress = |read, all| {
        bar.set_length(all);
        bar.set_position(read);
    };
    let report =
        Report::make(&node, ReportOptions { since, until, zone: TimeZone::system(), rules, older, archives }, progress)
            .await;
    bar.finish_and_clear();
    let report = report.map_err(|error| match error {
        NotProven::Call(error) => CallContext::about("access log", "comity node status").refused(error),
        error => not_proven(&error),
    })?;
    if let Some(path) = &options.out {
        session.write_new(path, &report.to_json(), options.force)?;
    }
    session.output.show(&report, |style| page(&report, style))?;
    if let Some(problem) = &report.log.problem {
        return Err(not_proven(problem));
    }
    remembered.write(&report.check.head)?;
    session.output.note(&match (audit_report::review_of(&report.to_json()), &options.out) {
        (Err(error), _) => format!("it cannot be signed off: {error}"),
        (Ok(_), Some(path)) => format!("next:  comity audit sign-off {}", in_shell(&path.to_string_lossy())),
        (Ok(_), None) => "to sign it off, repeat this with -O FILE".to_owned(),
    });
    Ok(())
}

fn not_proven(problem: &dyn std::fmt::Display) -> Failure {
    Failure::new(Exit::VerificationFailed, format!("access log: NOT PROVEN: {problem}")).next("comity audit verify")
}

pub(super) async fn sign_off(session: &mut Session<'_>, file: &Path, findings: &str) -> Result<(), Failure> {
    let again = "comity audit report -O FILE";
    let not_signable = |error| Failure::error(format!("{} cannot be signed off: {error}", file.display())).next(again);
    let refused = |error| CallContext::about(file.display().to_string(), again).refused(error);
    let read = read_bounded(file, FILE_MAX_BYTES)?;
    let json = audit_report::with_findings(&read, findings).map_err(not_signable)?;
    let review = audit_report::review_of(&json).map_err(not_signable)?;
    let node = session.node().await?;
    if json != read {
        // A file that may have been signed off must keep its digest.
        let last = audit_report::last_sign_off(&node).await.map_err(refused)?;
        if last.is_some_and(|last| last.leaf >= review.size) {
            let problem = "may be signed off already, so findings cannot be added: make the report of its period again";
            return Err(Failure::error(format!("{} {problem}", file.display())).next("comity audit report --help"));
        }
        session.write_new(file, &json, true)?;
    }
    let signed = audit_report::sign_off(&node, &review).await.map_err(refused)?;
    session.output.show(&signed, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("signed off in log entry {}", signed.leaf));
        page.field("period", period(review.since, review.until));
        page.field("checkpoint", format!("{} of {}", counted(review.size, "log entry"), review.origin));
        page.field("SHA-256", review.report_sha256.to_string());
        page.finish()
    })?;
    if review.unread_archives {
        session.output.note(match signed.review.unread_archives {
            true => "the log entry notes that archives of this period were not read",
            false => "archives of this period were not read; this node's version cannot note that in the log entry",
        });
    }
    session.output.note(&format!("keep {}: the log has only its digest", file.display()));
    Ok(())
}

fn time(at: Timestamp) -> String {
    time_argument::format_local(at.to_jiff())
}

fn period(since: Option<Timestamp>, until: Timestamp) -> String {
    format!("{} to {}", since.map_or_else(|| "the beginning of the log".to_owned(), time), time(until))
}

fn page(report: &Report, style: &Style) -> String {
    let mut page = Sections::new(style, &report.marking);
    page.line(&format!("Access log of {}, from {}", report.member, period(report.since, report.until)));
    head(report).iter().for_each(|line| page.line(&format!("  {line}")));
    let weeks = report.weeks();
    let bars = Bars::new(style, weeks.iter().map(|(_, week)| week.count).max().unwrap_or_default());
    let weeks =
        weeks.iter().map(|(monday, week)| vec![monday.to_string(), week.count.to_string(), bars.of(week.count)]);
    list(&mut page, report, title(Section::Weeks), &["WEEK OF", "ACCESSES", ""], weeks);
    let who = |id: &str, nobody: &str| if id.is_empty() { nobody.to_owned() } else { wire::short_id(id) };
    for (section, headings) in [
        (Section::Sent, &["PARTNER"][..]),
        (Section::Dossiers, &["AUTHORITY", "ENTRY"]),
        (Section::RecallsMade, &["PARTY"]),
        (Section::RecallsReceived, &["PARTNER"]),
        (Section::Exports, &["WHO"]),
    ] {
        let (kinds, rows) = report.grid(section);
        let kinds = Vec::from_iter(kinds.iter().map(|kind| match *kind {
            "requested" => "RECORDS".into(),
            "recall" => "RECALLS".into(),
            kind => kind.to_uppercase(),
        }));
        let row = |row: Vec<FigureCount>| {
            let subject = |name: &str| if section == Section::Exports { who(name, "this node") } else { name.into() };
            let names = row.iter().take(1).flat_map(|it| [subject(&it.figure.subject), it.figure.object.clone()]);
            names.take(headings.len()).chain(row.iter().map(|it| it.count.to_string())).collect()
        };
        let headings = Vec::from_iter(headings.iter().copied().chain(kinds.iter().map(String::as_str)));
        list(&mut page, report, title(section), &headings, rows.into_iter().map(row));
    }
    let refusals = report.section(Section::Refusals);
    let refusals =
        refusals.map(|it| vec![who(&it.figure.subject, "strangers"), it.figure.kind.clone(), it.count.to_string()]);
    list(&mut page, report, title(Section::Refusals), &["WHO", "REASON", "TIMES"], refusals);
    let changes = report.section(Section::Changes).map(|FigureCount { figure, count }| {
        let change = Rpc::find(&figure.kind).map_or(figure.kind.as_str(), |rpc| rpc.english);
        vec![who(&figure.subject, "this node"), figure.object.clone(), change.to_owned(), count.to_string()]
    });
    list(&mut page, report, title(Section::Changes), &["WHO", "WHAT", "CHANGE", "TIMES"], changes);
    let keys =
        report.new_keys().into_iter().map(|(id, count)| vec![wire::short_id(&id.to_string()), count.to_string()]);
    list(&mut page, report, "Keys that were used for the first time", &["WHO", "KEYS"], keys);
    let losses = report.losses.iter().map(|loss| {
        let [one, other] = [&loss.declared_by, &loss.approved_by].map(|id| wire::short_id(&id.to_string()));
        vec![loss.leaf.to_string(), time(loss.at), format!("{one}, {other}"), loss.reason.clone()]
    });
    list(&mut page, report, title(Section::Losses), &["ENTRY", "TIME", "BY", "REASON"], losses);
    let unfinished = report.unfinished.iter().map(|call| {
        let who = call.who.as_ref().map(|id| wire::short_id(&id.to_string())).unwrap_or_default();
        let about = call.about.first().cloned().unwrap_or_default();
        vec![call.leaf.to_string(), time(call.at), who, call.call.clone(), about]
    });
    if !report.unfinished.is_empty() {
        list(&mut page, report, super::access::UNFINISHED, &["ENTRY", "TIME", "WHO", "CALL", "ABOUT"], unfinished);
    }
    let (listed, new_readers) = report.anomalies.for_report();
    let findings = listed.iter().map(|it| vec![time(it.from), it.in_words()]);
    let heading = "Anomalies, which are no accusations";
    if report.anomalies.history_from.is_some() && listed.is_empty() {
        page.line("");
        page.line(&format!("{heading}: unknown"));
    } else {
        list(&mut page, report, heading, &["FROM", "FINDING"], findings);
    }
    if new_readers > 0 {
        page.line(&format!("  first reads, also after a long pause: {new_readers}; see  comity audit anomalies"));
    }
    if let Some(leaf) = report.anomalies.history_from {
        page.line(&format!("  {}", super::anomalies::without_history(leaf)));
    }
    rules(&mut page, report);
    leaves(&mut page, report);
    page.line("");
    page.line(&report.marking);
    page.finish()
}

const fn title(section: Section) -> &'static str {
    match section {
        Section::Sent => "Sent to partners, in versions of records",
        Section::Dossiers => "Dossiers, and the records in them",
        Section::RecallsMade => "Your recalls, and their answers",
        Section::RecallsReceived => "Partners' recalls, and your answers",
        Section::Weeks => "Accesses by your people",
        Section::Refusals => "Refusals",
        Section::Changes => "Changes of policies, people and keys",
        Section::Losses => "Declared losses",
        Section::Exports => "Exports, erasures and archiving",
        Section::Leaves => "All log entries of the period",
    }
}

fn rules(page: &mut Sections, report: &Report) {
    let row = |rule: &AppliedRule| {
        let settings = Vec::from_iter(rule.settings.iter().map(|(key, value)| format!("{key} {value}")));
        [rule.rule.to_string(), if rule.enabled { "on" } else { "OFF" }.to_owned(), settings.join(", ")]
    };
    let rows = report.anomalies.rules.iter().map(row).collect();
    page.table("Rules for anomalies: nothing else was looked for", ["RULE", "STATE", "SETTINGS"], rows);
}

/// All rows are shown, so that they add up.
fn leaves(page: &mut Sections, report: &Report) {
    let row = |FigureCount { figure, count }: &FigureCount| match figure.subject.parse() {
        Ok(section) => [format!("above: {}", title(section)), String::new(), count.to_string()],
        Err(_) => [figure.kind.clone(), figure.object.clone(), count.to_string()],
    };
    let total = if report.complete { "total" } else { "total of those that were read; the rest is unknown" };
    let total = [total.to_owned(), String::new(), report.total_leaves.to_string()];
    let rows = report.leaves.iter().map(row).chain([total]).collect();
    page.table(title(Section::Leaves), ["ACTION", "OUTCOME", "ENTRIES"], rows);
}

/// What the figures rest on, and what they lack.
fn head(report: &Report) -> Vec<String> {
    let LogState { size, cosigned_size, needed, .. } = report.log;
    let cosigners = Vec::from_iter(report.log.cosigners.iter().map(ToString::to_string)).join(", ");
    let (missing, found) = (report.log.missing_archives.join(", "), &report.anomalies);
    let lost = match report.log.lost_leaves {
        None => String::new(),
        Some(0) => " except for a declared loss of an unknown number of log entries".to_owned(),
        Some(lost) => format!(" except for a declared loss ({} lost or unconfirmed)", counted(lost, "log entry")),
    };
    let lines = [
        Some(match &report.log.problem {
            None => format!("PROVEN{lost}: {} of {}", counted(size, "log entry"), report.log.origin),
            Some(problem) => format!("NOT PROVEN: {problem}"),
        }),
        Some(match cosigners.as_str() {
            "" => format!("countersigned by nobody; {needed} are needed"),
            _ => format!("countersigned by {cosigners}, for the first {cosigned_size}; {needed} are needed"),
        }),
        Some(report.previous.as_ref().map_or_else(
            || "no review was signed off before".to_owned(),
            |it| format!("reviewed up to {} by {}", time(it.review.until), wire::short_id(&it.who.to_string())),
        )),
        report.unread_archives.map(|it| {
            let before = it.before.map(|at| format!(" ({})", time(at))).unwrap_or_default();
            format!("INCOMPLETE: archives before log entry {}{before} were not read: add  --in FOLDER", it.before_leaf)
        }),
        (!missing.is_empty()).then(|| format!("MISSING from the node's archive folder, or changed: {missing}")),
        (report.late > 0).then(|| {
            format!(
                "also counted: {} written after the last report, with an earlier time",
                counted(report.late, "log entry")
            )
        }),
        (report.ahead > 0).then(|| {
            let ahead = counted(report.ahead, "log entry");
            format!("NOT COUNTED: {ahead} with a time in the future. List them with  comity audit log --since 0s")
        }),
        (report.left_out + found.left_out + found.forgotten > 0)
            .then(|| "INCOMPLETE: there are too many figures or findings to keep them all".to_owned()),
    ];
    lines.into_iter().flatten().collect()
}

fn list(page: &mut Sections, report: &Report, title: &str, headings: &[&str], rows: impl Iterator<Item = Vec<String>>) {
    let mut rows = Vec::from_iter(rows);
    let more = rows.len().saturating_sub(SHOWN);
    let is_partial = !report.complete && !rows.is_empty();
    rows.truncate(SHOWN);
    if rows.is_empty() {
        page.line("");
        page.line(&format!("{title}: {}", if report.complete { "none" } else { "unknown" }));
    }
    page.rows(title, headings, rows);
    if is_partial {
        page.line("  unknown for the log entries that were not read");
    }
    if more > 0 {
        page.line(&format!("  and {more} more: the JSON has all"));
    }
}
