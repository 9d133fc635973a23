//! Sets: many items of one kind under one approval. Each kind has two steps at one address: choose, then check and
//! request.

mod entries;
pub(super) mod links;
pub(super) mod measures;
pub(super) mod opinions;
pub(super) mod report;
pub(super) mod selection;
mod table;
mod votes;

use askama::Template;
use comity_core::Role;
use comity_core::list::tabled_together::BallotClass;
use comity_core::messages::rpc::Rpc;

use self::entries::Purpose;
use self::selection::Selection;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::Cell;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Batches", "Lots";
    intro: "Put up to 1,000 items to a colleague in a single request. Your colleague can exclude any of them before \
        approving the rest.", "Soumettez jusqu’à 1 000 éléments à un collègue en une seule demande. Il pourra en \
        écarter certains avant d’approuver les autres.";
    recipient: "Your organisation receives records but has no part in the agreed list, so it cannot table proposals, vote or add measures.", "Votre organisation reçoit des documents mais ne participe pas à la liste commune : elle ne peut ni déposer de propositions, ni voter, ni ajouter de mesures.";
    table: "Submit your ministry’s drafts to all states for decision.", "Soumettez les projets de votre ministère à la décision de tous les États.";
    opinions: "Give the same opinion on several proposals of one partner.",
        "Donnez le même avis sur plusieurs propositions d’un même partenaire.";
    votes: "Cast the same vote on several designations and amendments, or acknowledge them.", "Émettez le même vote sur plusieurs désignations et modifications, ou accusez-en réception.";
    reviews: "Record that your state has reviewed several entries and maintains them.",
        "Consignez que votre État a réexaminé plusieurs inscriptions et les maintient.";
    delistings: "Propose to delist several entries on the same ground.",
        "Proposez la radiation de plusieurs inscriptions pour un même motif.";
    delisting_votes: "Cast the same vote on several delistings, or acknowledge them.",
        "Émettez le même vote sur plusieurs radiations, ou accusez-en réception.";
    measures: "Record one legal act of your state against several listed persons or entities.", "Enregistrez un même acte juridique de votre État à l’encontre de plusieurs personnes ou entités inscrites.";
} }

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/sets",
        call: Rpc::named("SetService/TableProposals"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(async { index(context) }),
        send: None,
    },
    Page {
        path: table::PATH,
        call: Rpc::named("SetService/TableProposals"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Table)),
        send: Some(|context| Box::pin(send(context, Kind::Table))),
    },
    Page {
        path: opinions::PATH,
        call: Rpc::named("RecordService/GiveOpinion"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Opinions)),
        send: Some(|context| Box::pin(send(context, Kind::Opinions))),
    },
    Page {
        path: links::PATH,
        call: Rpc::named("SetService/TableProposals"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Links)),
        send: Some(|context| Box::pin(send(context, Kind::Links))),
    },
    Page {
        path: votes::PATH,
        call: Rpc::named("SetService/CastVotes"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Votes)),
        send: Some(|context| Box::pin(send(context, Kind::Votes))),
    },
    Page {
        path: measures::PATH,
        call: Rpc::named("SetService/AttachMeasures"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Measures)),
        send: Some(|context| Box::pin(send(context, Kind::Measures))),
    },
    Page {
        path: entries::REVIEWS_PATH,
        call: Rpc::named("SetService/ReviewEntries"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Entries(Purpose::Review))),
        send: Some(|context| Box::pin(send(context, Kind::Entries(Purpose::Review)))),
    },
    Page {
        path: entries::DELISTINGS_PATH,
        call: Rpc::named("SetService/TableDelistings"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Entries(Purpose::Delist))),
        send: Some(|context| Box::pin(send(context, Kind::Entries(Purpose::Delist)))),
    },
    Page {
        path: votes::DELISTINGS_PATH,
        call: Rpc::named("SetService/CastVotes"),
        in_navigation: None,
        show: |context| Box::pin(show(context, Kind::Votes)),
        send: Some(|context| Box::pin(send(context, Kind::Votes))),
    },
];

#[derive(Debug, Clone, Copy)]
enum Kind {
    Table,
    Opinions,
    Links,
    Votes,
    Measures,
    Entries(Purpose),
}

#[derive(Template)]
#[template(path = "sets/index.html")]
struct Index {
    intro: &'static str,
    kinds: Vec<Cell>,
}

fn index(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let page = if context.node().row().voting {
        let kinds = vec![
            Cell::link(table::title(language), table::PATH).note(words.table),
            Cell::link(opinions::title(language), opinions::PATH).note(words.opinions),
            Cell::link(votes::title(language, BallotClass::Listings), votes::PATH).note(words.votes),
            Cell::link(measures::title(language), measures::PATH).note(words.measures),
            Cell::link(Purpose::Review.title(language), entries::REVIEWS_PATH).note(words.reviews),
            Cell::link(Purpose::Delist.title(language), entries::DELISTINGS_PATH).note(words.delistings),
            Cell::link(votes::title(language, BallotClass::Delistings), votes::DELISTINGS_PATH)
                .note(words.delisting_votes),
        ];
        Index { intro: words.intro, kinds }
    } else {
        Index { intro: words.recipient, kinds: Vec::new() }
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

async fn show(context: &RequestContext, kind: Kind) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    if !context.node().row().voting {
        return index(context);
    }
    let selection = Selection::of(context);
    if selection.is_confirmed {
        return check(context, kind, &selection).await;
    }
    match kind {
        Kind::Table => Box::pin(table::choose(context)).await,
        Kind::Opinions => Box::pin(opinions::choose(context)).await,
        Kind::Links => Box::pin(links::check(context)).await,
        Kind::Votes => Box::pin(votes::choose(context)).await,
        Kind::Measures => Box::pin(measures::choose(context)).await,
        Kind::Entries(purpose) => Box::pin(entries::choose(context, purpose)).await,
    }
}

async fn check(context: &RequestContext, kind: Kind, selection: &Selection<'_>) -> Result<PageContent, Problem> {
    match kind {
        Kind::Table => Box::pin(table::check(context, selection)).await,
        Kind::Opinions => Box::pin(opinions::check(context, selection)).await,
        Kind::Links => Box::pin(links::check(context)).await,
        Kind::Votes => Box::pin(votes::check(context, selection)).await,
        Kind::Measures => Box::pin(measures::check(context, selection)).await,
        Kind::Entries(purpose) => Box::pin(entries::check(context, purpose, selection)).await,
    }
}

async fn send(context: &RequestContext, kind: Kind) -> Result<Done, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let selection = Selection::of(context);
    selection.ensure_fits(context.language)?;
    if !selection.is_confirmed {
        return check(context, kind, &selection).await.map(Done::show);
    }
    match kind {
        Kind::Table => Box::pin(table::request(context, &selection)).await,
        Kind::Opinions => Box::pin(opinions::request(context, &selection)).await,
        Kind::Links => Box::pin(links::request(context, &selection)).await,
        Kind::Votes => Box::pin(votes::request(context, &selection)).await,
        Kind::Measures => Box::pin(measures::request(context, &selection)).await,
        Kind::Entries(Purpose::Review) => Box::pin(entries::review(context, &selection)).await,
        Kind::Entries(Purpose::Delist) => Box::pin(entries::delist(context, &selection)).await,
    }
}
