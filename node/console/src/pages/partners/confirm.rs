//! Confirms the clearances and policies from before a restore or an expulsion.

use askama::Template;
use comity_client::answer::{NodeStatus, Policy};
use comity_core::MemberId;
use comity_core::messages::warning::Warning;

use super::policy::ensure_officer;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, Item};
use crate::messages::node_warning;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(in crate::pages) const PATH: &str = "/confirm-policies";

texts! { struct Words {
    title: "Confirm clearances and policies", "Confirmer les habilitations et les politiques";
    nothing: "Nothing awaits confirmation.", "Rien n’attend de confirmation.";
    check: "Check these first, and have what is out of date changed:",
        "Vérifiez d’abord ces éléments, et faites modifier ce qui n’est plus à jour :";
    staff: "The staff table", "Le tableau du personnel";
    sentence: "all of these take effect immediately, as they stand.",
        "tous ces éléments prennent effet immédiatement, en l’état.";
    send: "Confirm all", "Tout confirmer";
    confirmed: "The clearances and policies are confirmed.", "Les habilitations et les politiques sont confirmées.";
} }

/// What awaits a policy officer.
#[derive(Default)]
pub(in crate::pages) struct Unconfirmed {
    pub(super) people: bool,
    pub(super) partners: Vec<MemberId>,
    pub(in crate::pages) sentences: Vec<String>,
}

impl Unconfirmed {
    pub(in crate::pages) fn of(context: &RequestContext, status: &NodeStatus) -> Self {
        let mut all = Self::default();
        for warning in &status.warnings {
            if let Some(Warning::PoliciesUnconfirmed { people, partners, .. }) = &warning.message.code {
                all.people |= people;
                all.partners.extend(partners);
                all.sentences.push(node_warning::sentence(context.language, warning));
            }
        }
        all
    }

    pub(super) async fn get(context: &RequestContext) -> Result<Self, Problem> {
        Ok(Self::of(context, &NodeStatus::get(context.node()).await?))
    }

    /// The link to this page, for a policy officer who has something to confirm.
    pub(in crate::pages) fn link(&self, context: &RequestContext) -> Option<Cell> {
        let may_confirm = !self.sentences.is_empty() && ensure_officer(context).is_ok();
        may_confirm.then(|| Cell::link(Words::of(context.language).title, PATH))
    }
}

#[derive(Template)]
#[template(path = "partners/confirm.html")]
struct Confirmation {
    words: &'static Words,
    sentences: Vec<String>,
    to_check: Vec<Cell>,
    ask: CompleteForm,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let language = context.language;
    let words = Words::of(language);
    let Unconfirmed { people, partners, sentences } = Unconfirmed::get(context).await?;
    let staff = people.then(|| Cell::link(words.staff, "/staff"));
    let policy = |party: &MemberId| Cell::link(language.member(party.as_str()), format!("/partners/{party}"));
    let to_check = staff.into_iter().chain(partners.iter().map(policy)).collect();
    let ask =
        CompleteForm::new(context.form(), Vec::new(), Confirm::new(language, words.sentence, words.send).warning());
    PageContent::new(words.title, HighestMarking::default(), &Confirmation { words, sentences, to_check, ask })
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    Policy::confirm_restored(context.node()).await?;
    Ok(Done::new("/", Words::of(context.language).confirmed))
}
