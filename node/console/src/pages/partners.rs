//! The sharing policies: what each partner and each group of partners may see of this ministry's records.

mod blocked;
mod choose;
pub(super) mod confirm;
mod describe;
mod form;
mod groups;
pub(super) mod held;
mod policy;
mod preview;
mod show;
mod take_back;

use askama::Template;
use comity_client::answer::{BlockedAnswer, Policy};
use comity_core::messages::rpc::Rpc;
use futures::try_join;

use self::confirm::Unconfirmed;
pub(super) use self::describe::{effective_time, sees};
use self::policy::InForce;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Listing, Table, Tone};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/partners",
        call: Rpc::named("PolicyService/ListPolicies"),
        in_navigation: Some(|language| Words::of(language).partners),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: confirm::PATH,
        call: Rpc::named("PolicyService/ConfirmPolicies"),
        in_navigation: None,
        show: |context| Box::pin(confirm::show(context)),
        send: Some(|context| Box::pin(confirm::send(context))),
    },
    Page {
        path: "/partners/{party}",
        call: Rpc::named("PolicyService/GetPolicy"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: None,
    },
    Page {
        path: "/partners/{party}/records",
        call: Rpc::named("RecallService/ListHeldRecords"),
        in_navigation: None,
        show: |context| Box::pin(held::show(context)),
        send: None,
    },
    Page {
        path: "/partners/{party}/take-back",
        call: Rpc::named("RecallService/TakeBackRecords"),
        in_navigation: None,
        show: |context| Box::pin(take_back::show(context)),
        send: Some(|context| Box::pin(take_back::send(context))),
    },
    Page {
        path: "/partners/{party}/change",
        call: Rpc::named("PolicyService/SimulatePolicy"),
        in_navigation: None,
        show: |context| Box::pin(choose::show(context)),
        send: Some(|context| Box::pin(choose::send(context))),
    },
    Page {
        path: "/partners/{party}/preview",
        call: Rpc::named("PolicyService/ApplyPolicy"),
        in_navigation: None,
        show: |context| Box::pin(preview::show(context)),
        send: Some(|context| Box::pin(preview::send(context))),
    },
    Page {
        path: "/groups",
        call: Rpc::named("PolicyService/ListPolicies"),
        in_navigation: None,
        show: |context| Box::pin(groups::list::show(context)),
        send: None,
    },
    Page {
        path: "/groups/new",
        call: Rpc::named("PolicyService/SetPartyGroup"),
        in_navigation: None,
        show: |context| Box::pin(groups::members::show_new(context)),
        send: Some(|context| Box::pin(groups::members::create(context))),
    },
    Page {
        path: "/groups/{group}",
        call: Rpc::named("PolicyService/ListPolicies"),
        in_navigation: None,
        show: |context| Box::pin(groups::show::show(context)),
        send: None,
    },
    Page {
        path: "/groups/{group}/members",
        call: Rpc::named("PolicyService/SetPartyGroup"),
        in_navigation: None,
        show: |context| Box::pin(groups::members::show(context)),
        send: Some(|context| Box::pin(groups::members::replace(context))),
    },
    Page {
        path: "/groups/{group}/delete",
        call: Rpc::named("PolicyService/DeletePartyGroup"),
        in_navigation: None,
        show: |context| Box::pin(groups::delete::show(context)),
        send: Some(|context| Box::pin(groups::delete::send(context))),
    },
    Page {
        path: "/groups/{group}/change",
        call: Rpc::named("PolicyService/PreviewPolicies"),
        in_navigation: None,
        show: |context| Box::pin(groups::apply::show_form(context)),
        send: Some(|context| Box::pin(groups::apply::send_form(context))),
    },
    Page {
        path: "/groups/{group}/preview",
        call: Rpc::named("PolicyService/ApplyPolicies"),
        in_navigation: None,
        show: |context| Box::pin(groups::apply::show_preview(context)),
        send: Some(|context| Box::pin(groups::apply::send(context))),
    },
    Page {
        path: "/groups/{group}/decide",
        call: Rpc::named("PolicyService/ExtendGroupPolicy"),
        in_navigation: None,
        show: |context| Box::pin(groups::decide::show(context)),
        send: Some(|context| Box::pin(groups::decide::send(context))),
    },
];

texts! { struct Words {
    partners: "Partners", "Partenaires";
    title: "What partners may see", "Ce que les partenaires peuvent consulter";
    intro: "A partner sees a record only if the record’s marking names that partner, your ministry has shared the record with it, and your sharing policy permits it. A record that the partner’s node is too old to read is held back until that node is upgraded.", "Un partenaire ne voit un document que si le marquage le désigne, si votre ministère a partagé le document avec lui et si votre politique de partage le permet. Un document que le nœud du partenaire est trop ancien pour lire est retenu jusqu’à la mise à niveau de ce nœud.";
    groups: "Groups of partners", "Groupes de partenaires";
    policies: "Sharing policies", "Politiques de partage";
    partner: "Partner", "Partenaire";
    status: "Status", "Statut";
    may_see: "Access", "Accès";
    since: "In force since", "En vigueur depuis le";
    blocking: "Blocking a message", "Bloque un message";
    unconfirmed: "Awaits confirmation", "En attente de confirmation";
    inactive: "Suspended or expelled", "Suspendu ou exclu";
} }

#[derive(Template)]
#[template(path = "partners/list.html")]
struct List {
    words: &'static Words,
    partners: Listing,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (in_force, blocked) =
        try_join!(Policy::in_force_with_texts(context.node()), BlockedAnswer::all(context.node()))?;
    let active = roster::others(context).await?;
    let unconfirmed = Unconfirmed::get(context).await?;
    // They may still hold what their policy once allowed.
    let inactive = in_force.iter().map(|it| it.party).filter(|it| !active.contains(it) && *it != context.person.member);
    let rows = active.iter().copied().chain(inactive).map(|party| {
        let policy = in_force.iter().find(|policy| policy.party == party);
        let kind = InForce::of(policy);
        let is_blocking = blocked.iter().any(|answer| answer.party == party);
        vec![
            Cell::link(language.member(party.as_str()), format!("/partners/{party}")),
            match (active.contains(&party), is_blocking) {
                (false, _) => Cell::tag(words.inactive, Tone::Alarm),
                _ if unconfirmed.partners.contains(&party) => Cell::tag(words.unconfirmed, Tone::Alarm),
                (true, true) => Cell::tag(words.blocking, Tone::Alarm),
                (true, false) => kind.tag(language),
            },
            kind.in_words(language, Some(party)).into(),
            policy.map(|policy| language.time(policy.apply_time)).unwrap_or_default().into(),
        ]
    });
    let columns = [words.partner, words.status, words.may_see, words.since];
    let partners = context.listing(Table::new(language, words.policies, &columns, rows.collect()));
    PageContent::new(words.title, HighestMarking::default(), &List { words, partners })
}
