//! Who sanctions whom: the table of entries by states.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::answer::{Entry, EntryFilter, MemberStatus, Roster};
use comity_core::MemberId;
use comity_design::{StateRow, StateTable};

use crate::language::plain;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::NextPage;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Who sanctions whom", "Qui sanctionne qui";
    mark_means: "means that the state has a measure in force.", "signifie que l’État applique une mesure.";
    note: "As of {}. A state may have measures that it has not added to this list.", "Situation au {}. Un État peut avoir pris des mesures qu’il n’a pas ajoutées à cette liste.";
    entry: "Entry", "Inscription";
    count: "Number of states", "Nombre d’États";
    nobody: "Nobody is listed.", "Personne n’est inscrit.";
} }

#[derive(Template)]
#[template(path = "list/by_state.html")]
struct ByState {
    note: String,
    /// Markup.
    table: String,
    pages: NextPage,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, from) = (context.language, Words::of(context.language), context.query_value(NextPage::TOKEN));
    let (mut entries, token) = Entry::page(context.node(), &EntryFilter::default(), StateTable::ROWS_MAX, from).await?;
    entries.sort_by_cached_key(|entry| plain(&entry.subject));
    let members = Roster::get(context.node()).await?.members.into_iter();
    let voters = members.filter(|it| it.voting && it.status == MemberStatus::Active).map(|it| it.member);
    let mut states = Vec::from_iter(BTreeSet::from_iter(voters.chain(entries.iter().flat_map(in_force))));
    states.sort_by_cached_key(|state| plain(language.member(state.as_str())));
    let rows = entries.iter().map(|entry| {
        let in_force = in_force(entry);
        let marks = states.iter().map(|state| in_force.contains(state)).collect();
        StateRow {
            name: &entry.subject,
            number: entry.id.to_string(),
            to: format!("/list/{}", entry.id),
            marks,
            ..StateRow::default()
        }
    });
    let names = states.iter().map(|state| language.member(state.as_str())).collect();
    let table = StateTable {
        caption: words.mark_means,
        headings: [words.entry, words.count],
        states: names,
        rows: rows.collect(),
        ..StateTable::default()
    };
    let (note, table) = if entries.is_empty() {
        (words.nobody.to_owned(), String::new())
    } else {
        (fill(words.note, &[&language.time(Some(jiff::Timestamp::now()))]), table.to_html())
    };
    let page = PageContent::new(
        words.title,
        HighestMarking::default(),
        &ByState { note, table, pages: context.next_page(&token) },
    )?;
    Ok(page.breadcrumbs(vec![(super::words::Words::of(language).title.to_owned(), "/list".to_owned())]))
}

fn in_force(entry: &Entry) -> BTreeSet<MemberId> {
    entry.measures.iter().filter(|measure| measure.is_in_force()).map(|measure| measure.member).collect()
}
