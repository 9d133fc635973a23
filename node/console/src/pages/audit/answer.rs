//! The page with an answer: the question, the table and the state of the proof.

use askama::Template;
use comity_client::accesses::{Seen, Tally, Touch, each};

use super::proof::{self, Proof};
use super::question::{self, Kind, Question};
use super::{rows, unverified};
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Form, Item, NextPage, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    ask: "Look it up", "Rechercher";
    nothing: "Nothing in the log matches.", "Rien dans le journal ne correspond.";
    archived: "Entries before number {} are in archive files, which are not searched here. Your administrator has them.", "Les entrées antérieures au numéro {} se trouvent dans des fichiers d’archive, qui ne sont pas consultés ici. Votre administrateur les détient.";
    left_out: "{} accesses are left out, since there are too many kinds of them. Choose a shorter period.", "{} accès sont omis, car il y en a de trop de sortes. Choisissez une période plus courte.";
    others: "Who saw a copy at a partner’s ministry is recorded in that partner’s own log.", "Les personnes qui ont vu une copie chez un partenaire figurent dans le journal de ce partenaire.";
    all: "Other questions", "Autres questions";
} }

#[derive(Template)]
#[template(path = "audit/answer.html")]
struct Page {
    words: &'static Words,
    form: Form,
    fields: Vec<Item>,
    /// `None` before a question was asked.
    answer: Option<Answer>,
    all: Cell,
}

struct Answer {
    table: Table,
    save: Cell,
    pages: NextPage,
    proof: Proof,
    notes: Vec<String>,
}

pub(super) async fn show(visit: &Visit, kind: Kind) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let fields = question::fields(visit, kind).await?;
    let answer = match Question::asked(visit, kind)? {
        // Without errors in the form.
        Some(question) if visit.problem.is_none() => {
            let (found, notes) = find(visit, kind, &question).await?;
            let whole = rows::table(language, kind, &found);
            if let Some(file) = whole.saved(visit, &format!("access-log-{}", kind.path().trim_start_matches("/audit/")))
            {
                return Ok(file);
            }
            let save = whole.save(visit);
            let (mut part, pages) = visit.part_of(found);
            let proof = proof::of_rows(visit, &question, &mut part).await?;
            Some(Answer { table: rows::table(language, kind, &part), save, pages, proof, notes })
        }
        _ => None,
    };
    let all = Cell::link(words.all, "/audit");
    let page = Page { words, form: visit.form(), fields, answer, all };
    PageContent::new(kind.title(language), HighestMarking::default(), &page)
}

/// All rows, in the order of their first access, so that later accesses do not move them.
async fn find(visit: &Visit, kind: Kind, question: &Question) -> Result<(Vec<(Touch, Seen)>, Vec<String>), Problem> {
    let words = Words::of(visit.language);
    let mut tally = Tally::default();
    let archived = each(visit.node(), &question.filter, |access| {
        question.rows(access).into_iter().for_each(|row| tally.add(row, access));
    })
    .await
    .map_err(|error| unverified::not_read(visit.language, error))?;
    let mut rows: Vec<(Touch, Seen)> = tally.rows().map(|(touch, seen)| (touch.clone(), *seen)).collect();
    rows.sort_by_key(|(_, seen)| seen.first_leaf);
    let counted = |text: &str, number: u64| (number > 0).then(|| fill(text, &[&number.to_string()]));
    let notes = [
        counted(words.archived, archived),
        counted(words.left_out, tally.left_out()),
        (kind == Kind::Record).then(|| words.others.to_owned()),
    ];
    Ok((rows, notes.into_iter().flatten().collect()))
}
