//! The pages that the header has no room for.

use askama::Template;
use comity_core::messages::rpc::Rpc;

use super::list_work::{GAPS_PATH, LISTS_PATH, MATCHES_PATH, SCOPE_PATH};
use super::navigation::{SUBJECTS, is_in_header};
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::Cell;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/more",
    call: Rpc::named("RecordService/ListRecords"),
    in_navigation: Some(|language| Words::of(language).navigation),
    show: |context| Box::pin(std::future::ready(show(context))),
    send: None,
}];

texts! { struct Words {
    navigation: "More", "Plus";
    title: "More sections", "Autres rubriques";
    recalls: "Recalls", "Rappels";
    releases: "Onward releases and consents", "Transmissions à un tiers et accords";
    measures: "Measures to end", "Mesures à lever";
} }

texts! { struct Purposes {
    lists: "The sanctions lists that your ministry has imported, and how recent each is.",
        "Les listes de sanctions importées par votre ministère, et la date de chacune.";
    gaps: "What official lists have and the agreed list lacks, or has differently.",
        "Ce que contiennent les listes officielles et qui manque à la liste commune, ou en diffère.";
    matches: "Decide whether two records of official lists are the same person or entity.",
        "Décider si deux fiches de listes officielles visent la même personne ou entité.";
    scope: "Which programmes of official lists concern the coalition.",
        "Les régimes des listes officielles qui concernent la coalition.";
    measures: "Your state’s measures on entries that are no longer listed.",
        "Les mesures de votre État sur des inscriptions qui ne figurent plus sur la liste.";
    requests: "Listed persons’ requests to be removed, and when each must be answered.",
        "Les demandes de radiation des personnes inscrites, et leurs échéances.";
    dossiers: "The evidence that was approved for prosecutors, and what has changed since.",
        "Les pièces approuvées pour des autorités de poursuite, et ce qui a changé depuis.";
    personal_data: "Find and erase what your ministry holds on a person.",
        "Rechercher et effacer ce que votre ministère détient sur une personne.";
    recalls: "Records that must be destroyed, and who has confirmed it.",
        "Les documents à détruire, et qui en a confirmé la destruction.";
    releases: "Requests to pass a record on to a third party, or to use it in court.",
        "Les demandes de transmission d’un document à un tiers, ou d’utilisation en justice.";
    partners: "What each partner may see.", "Ce que chaque partenaire peut consulter.";
    standing: "Who was asked, who has answered and voted, and who has taken a measure.",
        "Qui a été consulté, qui a répondu et voté, et qui a pris une mesure.";
    news: "What partners have shared and the states have decided lately.",
        "Les partages récents des partenaires et les dernières décisions des États.";
    incidents: "Reports of attacks, which proposals can cite.",
        "Les signalements d’attaques, que les propositions peuvent citer.";
    sets: "Table, vote on, review or delist many names under one approval.",
        "Déposer, voter, réexaminer ou radier de nombreux noms sous une seule approbation.";
    staff: "Your ministry’s people and their clearances.", "Le personnel de votre ministère et ses habilitations.";
} }

#[derive(Template)]
#[template(path = "more.html")]
struct More {
    links: Vec<Cell>,
}

fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let links = links(context, |page| !is_in_header(page, context.person.role));
    let links =
        links.into_iter().map(|link| Cell { note: purpose(context.language, &link.to).to_owned(), ..link }).collect();
    PageContent::new(Words::of(context.language).title, HighestMarking::default(), &More { links })
}

/// Links to the sections that are wanted, and that this person can open.
pub(super) fn links(context: &RequestContext, is_wanted: impl Fn(&Page) -> bool) -> Vec<Cell> {
    let words = Words::of(context.language);
    let pages = SUBJECTS.iter().copied().flatten();
    let pages = pages.filter(|page| page.call.roles.contains(&context.person.role) && is_wanted(page));
    let pages = pages.filter(|page| !page.call.needs_list || context.node().row().voting);
    let links = pages.filter_map(|page| {
        let name = match page.path {
            "/recalls" => words.recalls,
            "/releases" => words.releases,
            "/measures" => words.measures,
            _ => page.in_navigation?(context.language),
        };
        Some(Cell::link(name, page.path))
    });
    links.collect()
}

/// What a section is for.
fn purpose(language: Language, path: &str) -> &'static str {
    let words = Purposes::of(language);
    match path {
        LISTS_PATH => words.lists,
        GAPS_PATH => words.gaps,
        MATCHES_PATH => words.matches,
        SCOPE_PATH => words.scope,
        "/measures" => words.measures,
        "/requests" => words.requests,
        "/dossiers" => words.dossiers,
        "/personal-data" => words.personal_data,
        "/recalls" => words.recalls,
        "/releases" => words.releases,
        "/partners" => words.partners,
        super::standing::PATH => words.standing,
        "/news" => words.news,
        "/incidents" => words.incidents,
        "/sets" => words.sets,
        "/staff" => words.staff,
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use comity_core::Role;

    use super::*;

    #[test]
    fn every_section_under_more_says_what_it_is_for() {
        for page in SUBJECTS.iter().copied().flatten().filter(|page| page.in_navigation.is_some()) {
            let is_under_more = |role| page.call.roles.contains(&role) && !is_in_header(page, role);
            if is_under_more(Role::Operator) || is_under_more(Role::Approver) {
                assert_ne!(purpose(Language::English, page.path), "", "{}", page.path);
            }
        }
    }
}
