//! The dossiers that were approved, and what has changed since each was given.

use comity_client::dossier::{self, Change, Dossier};
use comity_core::sharing::dossier::has_expired;
use comity_core::{Role, Timestamp};

use super::download;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::approvals;
use crate::pages::record_page::{self, RecordPage};
use crate::pages::tasks::sentence::dossier_change;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Dossiers for prosecutors", "Dossiers pour les autorités de poursuite";
    lead: "A dossier gives an authority your ministry’s evidence on one entry. Request it on the entry’s page.",
        "Un dossier remet à une autorité les pièces de votre ministère relatives à une inscription. Demandez-le sur \
        la page de celle-ci.";
    caption: "Approved dossiers", "Dossiers approuvés";
    entry: "Entry", "Inscription";
    exhibits: "exhibits: {}, {}", "pièces : {}, {}";
    given: "Given", "Remis";
    not_written: "Not written", "Non exporté";
    approved: "approved on {}", "approuvé le {}";
    next: "What to do", "À faire";
    how: "Its requester can download it within 14 days of the approval.",
        "L’auteur de la demande peut le télécharger dans les 14 jours suivant l’approbation.";
    again: "Request it again", "Le demander à nouveau";
    expired: "It was not written within 14 days of its approval.",
        "Il n’a pas été exporté dans les 14 jours suivant son approbation.";
    tell: "Tell the authority what has changed", "Informer l’autorité des changements";
} }

pub(super) async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (words, dossiers) = (Words::of(context.language), dossier::list(context.node(), None).await?);
    let listings = vec![context.listing(table(context, &dossiers))];
    let page = RecordPage { lead: words.lead.to_owned(), listings, ..RecordPage::default() };
    PageContent::new(words.title, HighestMarking::of(dossiers.iter().map(|it| it.banner.as_str())), &page)
}

/// The newest first.
pub(super) fn table(context: &RequestContext, dossiers: &[Dossier]) -> Table {
    let language = context.language;
    let (words, labels) = (Words::of(language), approvals::dossier::Words::of(language));
    let rows = dossiers.iter().rev().map(|it| {
        let status = match it.is_given {
            true => Cell::tag(words.given, Tone::Calm).note(language.time(it.write_time)),
            false => Cell::tag(words.not_written, Tone::Waiting)
                .note(fill(words.approved, &[&language.time(it.approve_time)])),
        };
        let exhibits = fill(words.exhibits, &[&it.exhibits.to_string(), &language.term("use", &it.intended_use)]);
        vec![
            Cell::link(&it.authority, format!("/approvals/{}", it.approval)).note(&it.case),
            Cell::link(it.entry.to_string(), format!("/list/{}", it.entry)).note(exhibits),
            status,
            Cell::marking(&it.banner),
            next_step(language, context.person.role, it),
        ]
    });
    let columns = [labels.authority, words.entry, record_page::Words::of(language).status, labels.marking, words.next];
    Table::new(language, words.caption, &columns, rows.collect())
}

fn next_step(language: Language, role: Role, dossier: &Dossier) -> Cell {
    let words = Words::of(language);
    let in_words = |change: &Change| match &change.known {
        Some(known) => dossier_change(language, known, None),
        None => language.in_english(&change.message),
    };
    let untold = Vec::from_iter(dossier.changes.iter().filter(|change| !change.is_told).map(in_words));
    if !untold.is_empty() {
        return Cell::link(words.tell, "/tasks?kind=tell_authority").note(untold.join(". "));
    }
    let is_late = dossier.approve_time.is_some_and(|at| has_expired(Timestamp::from_jiff(at), comity_system::now()));
    match (is_late, dossier.is_given) {
        (false, _) if role == Role::Operator => {
            Cell::link(download::Words::of(language).title, format!("/dossiers/{}", dossier.approval)).note(words.how)
        }
        (false, false) => Cell::from(words.how),
        (true, false) => Cell::link(words.again, format!("/list/{}", dossier.entry)).note(words.expired),
        (_, true) => Cell::default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_download_is_offered_only_while_the_node_would_write_the_dossier() {
        for (days, is_offered) in [(13, true), (15, false)] {
            let dossier = Dossier {
                approval: "A-7K3M9QXT".parse().unwrap(),
                entry: "CW-2026-0001".parse().unwrap(),
                authority: String::new(),
                case: String::new(),
                intended_use: String::new(),
                exhibits: 1,
                banner: String::new(),
                approve_time: Some(jiff::Timestamp::now() - jiff::SignedDuration::from_hours(24 * days)),
                write_time: None,
                is_given: false,
                changes: Vec::new(),
            };
            let step = format!("{:?}", next_step(Language::English, Role::Operator, &dossier));
            assert_eq!([step.contains("/dossiers/A-"), step.contains("Request it again")], [is_offered, !is_offered]);
        }
    }
}
