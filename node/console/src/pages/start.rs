//! The start page: the tasks of this person, the earliest deadline first, and the news.

use askama::Template;
use comity_client::answer::NodeStatus;
use comity_core::rpc::Rpc;
use futures::future::{join_all, join4};
use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::asked::Asked;
use super::navigation::SUBJECTS;
use super::news::Headlines;
use super::subject::{Subject, nothing_waits};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::node_warning;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::time_zone;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: nothing_waits };

const PAGES: &[Page] = &[Page {
    path: "/",
    call: Rpc::named("NodeService/GetNodeStatus"),
    in_navigation: Some(|language| Words::of(language).navigation),
    show: |visit| Box::pin(show(visit)),
    send: None,
}];

texts! { struct Words {
    navigation: "Home", "Accueil";
    title: "Your work", "Votre espace de travail";
    tasks: "Tasks", "Tâches";
    by_due: "Most urgent first", "Par ordre d’urgence";
    what: "Task", "Tâche";
    until: "Deadline", "Échéance";
    nothing: "You have no outstanding tasks.", "Vous n’avez aucune tâche en attente.";
    no_end: "None", "Aucune";
    overdue: "overdue", "en retard";
    today: "today", "aujourd’hui";
    tomorrow: "tomorrow", "demain";
    days_left: "{} days left", "encore {} jours";
    certificate: "Your certificate expires on {}, after which you will be unable to sign in. Ask your administrator for a new one now.", "Votre certificat expire le {}. Passé cette date, vous ne pourrez plus vous connecter. Demandez-en dès maintenant un nouveau à votre administrateur.";
    not_asked: "Some information could not be retrieved, so this page may be incomplete.", "Certaines informations n’ont pas pu être obtenues : cette page peut être incomplète.";
    warnings: "Warnings for your administrator", "Avertissements pour votre administrateur";
} }

#[derive(Template)]
#[template(path = "start.html")]
struct Start {
    words: &'static Words,
    tasks: Table,
    asked: Table,
    news: Option<Headlines>,
    /// A warning, if the certificate of this person expires soon.
    certificate: Option<String>,
    /// Lists that could not be read, and what to do.
    problems: Vec<String>,
    warnings: Vec<String>,
}

async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (status, news, asked, waiting) = join4(
        NodeStatus::get(visit.node()),
        Box::pin(Headlines::latest(visit)),
        Box::pin(Asked::of_person(visit)),
        join_all(SUBJECTS.iter().map(|subject| (subject.waiting)(visit))),
    )
    .await;
    let status = status?;
    let (mut tasks, mut problems) = (Vec::new(), Vec::new());
    for waiting in waiting {
        match waiting {
            Ok(waiting) => tasks.extend(waiting),
            Err(problem) => problems.push(problem.explain(language).join(" ")),
        }
    }
    let asked = asked.unwrap_or_else(|problem| {
        problems.push(problem.explain(language).join(" "));
        Asked::default()
    });
    let news = news.unwrap_or_else(|problem| {
        problems.push(problem.explain(language).join(" "));
        None
    });
    let covered = asked.covered();
    tasks.retain(|task| !covered.contains(task));
    // Tasks without a deadline come last.
    tasks.sort_by_key(|task| (task.due.is_none(), task.due));
    problems.dedup();
    let waiting = tasks.len();
    let marking = HighestMarking::of(tasks.iter().map(|task| task.banner.as_str())).and(&asked.marking());
    let marking = news.iter().fold(marking, |marking, news| marking.and(&news.marking));
    let asked = asked.table(visit).await;
    let (now, zone) = (Timestamp::now(), time_zone::local());
    let rows = tasks.into_iter().map(|task| {
        let due = match task.due {
            Some(due) => Cell::from(language.end(task.due)).note(days_left(language, now, due, &zone)),
            None => Cell::from(words.no_end),
        };
        vec![Cell::link(task.text, task.to).note(task.note), due]
    });
    let page = Start {
        words,
        tasks: Table::new(language, words.by_due, &[words.what, words.until], rows.collect()),
        asked,
        news,
        certificate: visit.node().ending().map(|it| fill(words.certificate, &[&language.end(Some(it.ends.to_jiff()))])),
        problems,
        warnings: status.warnings.iter().map(|warning| node_warning::sentence(language, warning)).collect(),
    };
    Ok(PageContent::new(words.title, marking, &page)?.waiting(waiting))
}

/// Counts days of the calendar. A deadline at midnight belongs to the day before.
fn days_left(language: Language, now: Timestamp, due: Timestamp, zone: &TimeZone) -> String {
    let words = Words::of(language);
    let day = |at: Timestamp| at.to_zoned_datetime(zone.clone()).date();
    let last = due.checked_sub(jiff::SignedDuration::from_nanos(1)).unwrap_or(due);
    match day(last).duration_since(day(now)).as_hours() / 24 {
        _ if due <= now => words.overdue.to_owned(),
        0 => words.today.to_owned(),
        1 => words.tomorrow.to_owned(),
        days => fill(words.days_left, &[&days.to_string()]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_left_are_counted_in_the_readers_time_zone() {
        let (now, paris) = ("2027-03-04T20:00:00Z".parse().unwrap(), TimeZone::get("Europe/Paris").unwrap());
        for (due, expected) in
            [("04T19:59", "overdue"), ("04T23:00", "today"), ("04T23:01", "tomorrow"), ("09T08:00", "5 days left")]
        {
            let due = format!("2027-03-{due}:00Z").parse().unwrap();
            assert_eq!(days_left(Language::English, now, due, &paris), expected);
        }
    }
}
