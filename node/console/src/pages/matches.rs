//! Matches: the pairs of records that may be about one subject, and the decisions on them.

mod pair;

use comity_client::Undecided;
use comity_client::answer::{CandidateSupport, MatchDecision};
use comity_core::Role;
use comity_core::rpc::Rpc;
use comity_core::subject::SourceRecord;

use super::official_lists::ListingsPage;
use crate::case::source_record;
use crate::fields::address;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Table, Tone};
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

texts! { struct Words {
    title: "Matches between lists", "Rapprochements entre listes";
    intro: "Two records with similar names may be about the same person or entity. They count as two subjects until \
        an operator opens the pair and decides. A decision can be changed.",
        "Deux fiches aux noms proches peuvent viser la même personne ou entité. Elles restent distinctes tant qu’un \
        opérateur n’a pas ouvert la paire et tranché. Une décision peut être modifiée.";
    undecided: "Pairs to decide, the most likely first", "Paires à trancher, par probabilité décroissante";
    more: "Only the most likely pairs are shown. Others follow once these are decided.",
        "Seules les paires les plus probables sont affichées. D’autres suivront une fois celles-ci tranchées.";
    first: "Record", "Fiche";
    second: "Other record", "Autre fiche";
    evidence: "Evidence", "Indices";
    supported: "More than the name agrees", "Concordance au-delà du nom";
    name_only: "Only the name agrees", "Seul le nom concorde";
    against: "Something is against it", "Un élément s’y oppose";
    decisions: "Decisions", "Décisions";
    decision: "Decision", "Décision";
    same: "Same subject", "Même personne ou entité";
    different: "Different subjects", "Personnes ou entités distinctes";
    when: "Decided on", "Date de la décision";
} }

pub(super) const PATH: &str = "/matches";
pub(super) const PAIR_PATH: &str = "/matches/pair";

pub(super) const PAGES: &[Page] = &[
    Page {
        path: PATH,
        call: Rpc::named("MatchService/ListCandidates"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: PAIR_PATH,
        call: Rpc::named("MatchService/DecideMatch"),
        in_navigation: None,
        show: |visit| Box::pin(pair::show(visit)),
        send: Some(|visit| Box::pin(pair::send(visit))),
    },
];

/// The address of the page on which a pair is decided.
pub(super) fn address_of(a: &SourceRecord, b: &SourceRecord) -> String {
    address(PAIR_PATH, [("a", a.to_string().as_str()), ("b", &b.to_string())])
}

fn support(language: Language, support: CandidateSupport) -> Cell {
    let words = Words::of(language);
    match support {
        CandidateSupport::Supported => Cell::tag(words.supported, Tone::Active),
        CandidateSupport::NameOnly => Cell::tag(words.name_only, Tone::Waiting),
        CandidateSupport::Against => Cell::tag(words.against, Tone::Alarm),
        CandidateSupport::Unknown => Cell::default(),
    }
}

/// What was decided and why, and when and by whom.
fn decided(visit: &Visit, decision: &MatchDecision) -> [Cell; 2] {
    let words = Words::of(visit.language);
    let (text, tone) = if decision.is_same { (words.same, Tone::Calm) } else { (words.different, Tone::Neutral) };
    let when = Cell::from(visit.language.time(decision.time)).note(visit.colleague(&decision.author.to_string()));
    [Cell::tag(text, tone).note(&decision.reason), when]
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (undecided, decisions) = (Undecided::get(visit.node()).await?, MatchDecision::all(visit.node()).await?);
    let to = |a, b| if visit.person.role == Role::Operator { address_of(a, b) } else { String::new() };
    let pairs = undecided.all().map(|pair| {
        vec![
            Cell::link(&pair.name_a, to(&pair.a, &pair.b)).note(source_record(language, &pair.a)),
            Cell::from(&pair.name_b).note(source_record(language, &pair.b)),
            support(language, pair.support),
        ]
    });
    let pairs = Table::new(language, words.undecided, &[words.first, words.second, words.evidence], pairs.collect());
    let rows = decisions.iter().map(|it| {
        let ([a, b], [what, when]) = ([&it.a, &it.b].map(|it| source_record(language, it)), decided(visit, it));
        vec![Cell::link(a, to(&it.a, &it.b)), b.into(), what, when]
    });
    let columns = [words.first, words.second, words.decision, words.when];
    let decisions = visit.named_listing("decisions", Table::new(language, words.decisions, &columns, rows.collect()));
    let page = ListingsPage::new(visit, words.intro, vec![visit.listing(pairs), decisions]);
    let more = (undecided.all().len() >= Undecided::MAX.into()).then(|| words.more.into());
    Ok(PageContent::new(words.title, HighestMarking::default(), &page)?.cautions(more))
}
