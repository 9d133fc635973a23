//! The approved replies and requests that the policy keeps from one partner.

use comity_client::answer::{AccessLevel, BlockedAnswer, SimulatedChange};
use comity_core::{MemberId, Tier};

use super::describe::record;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::parts::{Cell, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    caption: "Blocked messages", "Messages bloqués";
    message: "Message", "Message";
    marking: "Marking", "Marquage";
    advice: "To deliver the messages that are blocked, select “Replies and formal messages” and a classification \
        level of at least “{}”. That classification level applies to everything that you select. Your own requests \
        for assistance need “Our requests for assistance” instead.", "Pour que les messages bloqués soient transmis, \
        cochez « Réponses et messages officiels » et choisissez au moins le niveau « {} ». Ce niveau s’applique à \
        tout ce que vous cochez. Pour vos propres demandes d’assistance, cochez plutôt « Nos demandes d’assistance ».";
    remaining: "Approved messages that would remain blocked: {}.", "Messages approuvés qui resteraient bloqués : {}.";
} }

pub(super) struct BlockedAnswers(Vec<BlockedAnswer>);

impl BlockedAnswers {
    pub(super) async fn to(context: &RequestContext, party: MemberId) -> Result<Self, Problem> {
        let mut all = BlockedAnswer::all(context.node()).await?;
        all.retain(|answer| answer.party == party);
        Ok(Self(all))
    }

    pub(super) fn marking(&self) -> HighestMarking {
        HighestMarking::of(self.0.iter().map(|answer| answer.banner.as_str()))
    }

    /// `None` if nothing is blocked.
    pub(super) fn listing(&self, context: &RequestContext) -> Option<Listing> {
        let (language, words) = (context.language, Words::of(context.language));
        let rows = self.0.iter().map(|answer| vec![record(language, answer.record), Cell::marking(&answer.banner)]);
        let table = Table::new(language, words.caption, &[words.message, words.marking], rows.collect());
        (!self.0.is_empty()).then(|| context.named_listing("blocked", table))
    }

    /// What to choose in the form. Empty if nothing is blocked.
    pub(super) fn advice(&self, language: Language) -> String {
        let advice = |tier: Tier| fill(Words::of(language).advice, &[&language.term("tier", tier.as_str())]);
        self.marking().tier().map(advice).unwrap_or_default()
    }

    /// How many would still be blocked after these changes, and what to choose. Empty if none would.
    pub(super) fn remaining(mut self, language: Language, changes: &[SimulatedChange]) -> String {
        self.0
            .retain(|answer| !changes.iter().any(|it| it.record == answer.record && it.after != AccessLevel::Nothing));
        if self.0.is_empty() {
            return String::new();
        }
        format!("{} {}", fill(Words::of(language).remaining, &[&self.0.len().to_string()]), self.advice(language))
    }
}
