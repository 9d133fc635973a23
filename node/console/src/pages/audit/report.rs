//! The report for a period, and its sign-off.

mod rules;
mod tables;

use std::ops::ControlFlow;
use std::sync::Arc;

use askama::Template;
use comity_client::Node;
use comity_client::audit_report::{NotSignable, Report, ReportOptions, review_of, sign_off, with_findings};
use comity_core::Timestamp;
use comity_core::audit::access::review::Review;
use comity_core::values::canonical;

use super::check;
use super::period::Period;
use super::progress::{self, READING};
use super::proof::Proof;
use crate::language::capitalised;
use crate::language::texts::{fill, texts};
use crate::language::time_zone;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{CompleteForm, Confirm, Fact, Item, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// The hidden field with what is signed off.
const REVIEW: &str = "review";
const FINDINGS: &str = "findings";
/// The hidden field with the digest of the findings that the report's file has.
const IN_FILE: &str = "findings_in_file";
/// The height of the chart's highest bar, in the units of its picture.
const BAR_MAX: u64 = 100;

texts! { struct Words {
    title: "Review of the access log", "Revue du journal des accès";
    period: "Period", "Période";
    from_to: "{} to {}", "{} – {}";
    oldest: "The oldest entry", "Entrée la plus ancienne";
    other_period: "Choose another period", "Choisir une autre période";
    previous: "Reviewed before", "Revue précédente";
    previous_by: "up to {}, by {}", "jusqu’au {}, par {}";
    no_previous: "No review has been signed off yet", "Aucune revue n’a encore été visée";
    root: "Checkpoint", "Point de contrôle";
    digest: "SHA-256 of the report", "Empreinte SHA-256 du rapport";
    future: "This period has not begun yet.", "Cette période n’a pas encore commencé.";
    archived: "Part of this period may be missing: entries before number {} ({}) are in archive files, which this \
        report has not read. “comity audit report --in” reads them. A sign-off notes that they were not read.",
        "Une partie de la période peut manquer : les entrées antérieures au numéro {} ({}) sont dans des archives \
        que ce rapport n’a pas lues. « comity audit report --in » les lit. Le visa consigne qu’elles n’ont pas \
        été lues.";
    late: "The figures include entries that were written after the last report, with an earlier time: {}.",
        "Les chiffres incluent des entrées consignées après le dernier rapport, avec une heure antérieure : {}.";
    ahead: "Some entries have a time in the future, and no report counts them before then: {}. The node’s clock was \
        wrong, or was changed. Ask your administrator why.",
        "Des entrées portent une heure future, et aucun rapport ne les compte d’ici là : {}. L’horloge du nœud était \
        inexacte ou a été modifiée. Demandez-en la raison à votre administrateur.";
    too_many: "There are too many figures or findings to keep them all, so some are missing or may be wrong.",
        "Les chiffres ou constats sont trop nombreux pour être tous conservés : certains manquent ou peuvent être \
        erronés.";
    weeks: "Accesses by your ministry’s staff, by week", "Accès des agents de votre ministère, par semaine";
    no_weeks: "There were none.", "Aucun accès.";
    unknown: "Unknown, because not all entries of this period were read.",
        "Inconnu, car toutes les entrées de cette période n’ont pas été lues.";
    findings: "Findings of the auditor", "Constats de l’auditeur";
    your_findings: "Your findings (optional)", "Vos constats (facultatif)";
    findings_hint: "They go into the report’s file, and never into the log. If you write any, the report is shown once \
        more, so that you can save it before you sign off.",
        "Ils figurent dans le fichier du rapport, jamais dans le journal. Si vous en saisissez, le rapport s’affiche \
        de nouveau, pour que vous l’enregistriez avant de le viser.";
    history: "Anomalies may be missing: keys and readers were not compared with the archived entries before number \
        {}. The command comity audit report --in FOLDER does that.",
        "Des anomalies peuvent manquer : les clés et les lecteurs n’ont pas été comparés aux entrées archivées avant \
        le numéro {}. La commande comity audit report --in FOLDER le fait.";
    not_yet: "Not signed off yet. Your findings are now in the report: save its file again at the end of this page, \
        then sign off.",
        "Pas encore visé. Vos constats figurent désormais dans le rapport : enregistrez de nouveau son fichier en bas \
        de cette page, puis visez-le.";
    auditor: "Name of the auditor", "Nom de l’auditeur";
    place_and_date: "Place and date", "Lieu et date";
    signature: "Signature", "Signature";
    sign: "Sign-off", "Visa";
    save: "Save the report as a file", "Enregistrer le rapport dans un fichier";
    sentence: "the log records that you have reviewed this period, and the next report begins where it ends. The log \
        keeps only the digest of the report, so save the file first.",
        "le journal consigne que vous avez revu cette période, et le prochain rapport commence à sa fin. Le journal ne \
        conserve que l’empreinte du rapport : enregistrez d’abord le fichier.";
    button: "Sign off this review", "Viser cette revue";
    not_proven: "This report cannot be signed off, because the log is not verified.",
        "Ce rapport ne peut pas être visé, car l’intégrité du journal n’est pas établie.";
    gap: "This report cannot be signed off, because the time between the last review and this period is not reviewed.",
        "Ce rapport ne peut pas être visé, car l’intervalle entre la dernière revue et cette période n’est pas revu.";
    reviewed: "This period is already reviewed, so there is nothing to sign off.",
        "Cette période a déjà été revue : il n’y a rien à viser.";
    signed: "You have signed off the review up to {}. It is entry {} of the log.",
        "Vous avez visé la revue jusqu’au {}. Il s’agit de l’entrée {} du journal.";
} }

#[derive(Template)]
#[template(path = "audit/report.html")]
struct Page {
    words: &'static Words,
    facts: Vec<Fact>,
    proof: Proof,
    notes: Vec<String>,
    is_complete: bool,
    findings: String,
    weeks: Vec<Week>,
    /// Each with a note on what it leaves out.
    tables: Vec<(Table, String)>,
    /// The name of the report's file, and its contents as the data of a URL.
    file: (String, String),
    digest: Vec<Fact>,
    /// The form, or why there is none.
    ask: Result<CompleteForm, &'static str>,
}

/// A bar of the chart.
struct Week {
    label: String,
    count: u64,
    height: u64,
    to: String,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let Period { since, until } = Period::read(language, &context.query)?;
    let [since, until] = [since, until].map(|at| at.map(Timestamp::from_jiff));
    if since > Some(comity_system::now()) {
        return Err(Problem::field("since", words.future));
    }
    let zone = time_zone::local();
    let options = ReportOptions { since, until, zone, rules: None, older: Vec::new(), archives: Vec::new() };
    let read = |node: Arc<Node>, progress| Box::pin(async move { Report::make(&node, options, progress).await });
    let (reading, report) = match progress::result(context, words.title, &context.shared.reports, read).await? {
        ControlFlow::Break(page) => return Ok(page),
        ControlFlow::Continue(done) => done,
    };
    let findings = context.typed(FINDINGS);
    let period = Period { since: report.since.map(Timestamp::to_jiff), until: Some(report.until.to_jiff()) };
    let json = with_findings(&report.to_json(), findings).map_err(|_| Problem::OldForm)?;
    let ask = match review_of(&json) {
        Err(NotSignable::Gap(_)) => Err(words.gap),
        Err(NotSignable::NotAReport(_) | NotSignable::NotProven(_) | NotSignable::OtherFindings) => {
            Err(words.not_proven)
        }
        Ok(review) if report.previous.as_ref().is_some_and(|last| last.review.until >= review.until) => {
            Err(words.reviewed)
        }
        Ok(review) => {
            let field = context.field(FINDINGS, words.your_findings).hint(words.findings_hint).rows(4);
            let confirm = Confirm::new(language, words.sentence, words.button);
            let form = CompleteForm::new(context.form(), vec![field.into()], confirm);
            let form = form.hidden(READING, reading).hidden(IN_FILE, digest(findings.as_bytes()));
            Ok(form.hidden(REVIEW, String::from_utf8_lossy(&canonical::to_vec(&review))))
        }
    };
    let data = String::from_iter(form_urlencoded::byte_serialize(&json)).replace('+', "%20");
    let mut proof = check::result(context, &report.check);
    proof.facts.push(Fact::new(words.root, report.log.root.to_string()));
    let page = Page {
        words,
        facts: facts(context, &report),
        proof,
        notes: notes(context, &report),
        is_complete: report.complete,
        findings: findings.to_owned(),
        weeks: weeks(context, &report),
        tables: tables::all(context, &report),
        file: (format!("access-review-{}-{}.json", report.member, period.days().1), data),
        digest: vec![Fact::new(words.digest, digest(&json))],
        ask,
    };
    let caption = format!("{}, {}", language.member(report.member.as_str()), period.in_words(language));
    Ok(PageContent::new(words.title, HighestMarking::of([report.marking.as_str()]), &page)?
        .caption(capitalised(&caption)))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let review: Review = serde_json::from_str(context.typed(REVIEW)).map_err(|_| Problem::OldForm)?;
    if digest(context.typed(FINDINGS).as_bytes()) != context.typed(IN_FILE) {
        return Ok(Done::show(show(context).await?.cautions([Words::of(context.language).not_yet])));
    }
    let signed = sign_off(context.node(), &review).await?;
    let until = context.language.time(Some(review.until.to_jiff()));
    Ok(Done::new("/audit", fill(Words::of(context.language).signed, &[&until, &signed.leaf.to_string()])))
}

fn digest(bytes: &[u8]) -> String {
    canonical::Hex32(comity_core::sha256(bytes)).to_string()
}

fn facts(context: &RequestContext, report: &Report) -> Vec<Fact> {
    let (words, time) = (Words::of(context.language), |at: Timestamp| context.language.time(Some(at.to_jiff())));
    let since = report.since.map_or_else(|| words.oldest.to_owned(), time);
    let previous = report.previous.as_ref().map_or_else(
        || words.no_previous.to_owned(),
        |it| fill(words.previous_by, &[&time(it.review.until), &context.colleague(&it.who.to_string())]),
    );
    vec![
        Fact::new(words.period, fill(words.from_to, &[&since, &time(report.until)])),
        Fact::new(words.previous, previous),
    ]
}

fn notes(context: &RequestContext, report: &Report) -> Vec<String> {
    let (words, found) = (Words::of(context.language), &report.anomalies);
    let archived = report.unread_archives.map(|it| {
        fill(words.archived, &[&it.before_leaf.to_string(), &context.language.time(it.before.map(Timestamp::to_jiff))])
    });
    let late = (report.late > 0).then(|| fill(words.late, &[&report.late.to_string()]));
    let too_many = (report.left_out + found.left_out + found.forgotten > 0).then(|| words.too_many.to_owned());
    let ahead = (report.ahead > 0).then(|| fill(words.ahead, &[&report.ahead.to_string()]));
    let history = found.history_from.map(|leaf| fill(words.history, &[&leaf.to_string()]));
    [archived, history, late, ahead, too_many].into_iter().flatten().collect()
}

fn weeks(context: &RequestContext, report: &Report) -> Vec<Week> {
    let weeks = report.weeks();
    let most = weeks.iter().map(|(_, week)| week.count).max().unwrap_or(1).max(1);
    let bars = weeks.iter().map(|(monday, week)| Week {
        label: format!("{} {}", monday.day(), short_month(context.language.month(monday.month()))),
        count: week.count,
        height: week.count.saturating_mul(BAR_MAX).div_ceil(most),
        to: super::figure::link(&week.figure, &report.selection),
    });
    bars.collect()
}

/// French needs four letters to tell June from July.
fn short_month(name: &str) -> String {
    name.chars().take(if name.starts_with("jui") || name.chars().count() == 4 { 4 } else { 3 }).collect()
}
