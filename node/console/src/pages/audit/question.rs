//! The questions and their fields. The typed text is only used for its field.

use std::collections::BTreeSet;

use comity_client::accesses::{Access, AccessFilter, Part, Touch, WatchedResource, host};
use comity_client::audit_report::{Figure, Section, Selection};
use comity_core::audit::access::Outcome;
use comity_core::audit::access::certificate::names_certificate;
use comity_core::list::EntryId;
use comity_core::members::pins::{PINS, PINS_APPLIED, PINS_FROM_FILE};
use comity_core::messages::reason::Reason;
use comity_core::messages::rpc::{RecordingRule, Rpc};
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, Role, SpiffeId};

use super::period::Period;
use super::{figure, readers};
use crate::language::Language;
use crate::language::texts::texts;
use crate::language::time_zone;
use crate::layout::page::Done;
use crate::layout::parts::{Choice, Item};
use crate::messages::problem::Problem;
use crate::server::fields::{Fields, address};
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { struct Words {
    records: "Who has seen a record?", "Qui a vu un document ?";
    record: "Who saw this record?", "Qui a vu ce document ?";
    person: "What did this person read?", "Qu’a lu cette personne ?";
    partner: "What did this partner receive?", "Qu’a reçu ce partenaire ?";
    refused: "What was refused?", "Quels accès ont été refusés ?";
    no_list: "Your organisation holds no list, so it cannot follow an entry’s number. Enter the number of its proposal.",
        "Votre organisme ne détient pas la liste et ne peut donc pas suivre un numéro d’inscription. Saisissez le \
        numéro de la proposition.";
    id: "Reference number", "Numéro de référence";
    id_hint: "The number of a record, entry, ballot or approval, such as FR-P-8K3M9QXT2V4N6R7W.", "Le numéro d’un document, d’une inscription, d’un scrutin ou d’une approbation, par exemple FR-P-8K3M9QXT2V4N6R7W.";
    name: "Name", "Nom";
    name_hint: "Their display name or their user name, such as desk-1.", "Son nom d’affichage ou son identifiant, par exemple desk-1.";
    role: "In which role?", "Dans quel rôle ?";
    party: "Partner", "Partenaire";
    since: "From", "Du";
    since_hint: "The first day, such as 1 December 2026, or a whole period, such as December 2026 or Q4 2026. Leave it \
        empty to begin with the oldest entry.",
        "Le premier jour, par exemple 1er décembre 2026, ou une période entière, par exemple décembre 2026 ou T4 2026. \
        Laissez vide pour commencer à l’entrée la plus ancienne.";
    since_review: "The first day, or a whole period, such as December 2026 or Q4 2026. Leave it empty to begin where \
        the last review ends.",
        "Le premier jour, ou une période entière, par exemple décembre 2026 ou T4 2026. Laissez vide pour commencer à \
        la fin de la dernière revue.";
    until: "To", "Au";
    until_hint: "The last day, month or quarter. Leave it empty to end today, or with the whole period above.",
        "Le dernier jour, mois ou trimestre. Laissez vide pour aller jusqu’à aujourd’hui, ou à la fin de la période.";
    report: "Which period do you want to review?", "Quelle période voulez-vous revoir ?";
    figure: "The entries behind a figure of the report", "Les entrées derrière un chiffre du rapport";
    no_id: "Enter the full reference number, such as FR-P-8K3M9QXT2V4N6R7W.", "Saisissez le numéro complet, par exemple FR-P-8K3M9QXT2V4N6R7W.";
    no_name: "Enter their full display name, or a user name such as desk-1.", "Saisissez son nom d’affichage complet, ou un identifiant tel que desk-1.";
    choose: "Select one of these options.", "Sélectionnez l’une de ces options.";
} }

/// The kinds of questions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// Which records the log names.
    Records,
    Record,
    Person,
    Partner,
    Refused,
    /// The period of a report, which is a page of its own.
    Report,
    /// The rows behind a figure of a report. It has no form.
    Figure,
}

impl Kind {
    /// The kinds of question that the first page offers.
    pub(super) const OFFERED: [Self; 4] = [Self::Records, Self::Person, Self::Partner, Self::Refused];

    pub(super) fn title(self, language: Language) -> &'static str {
        let words = Words::of(language);
        match self {
            Self::Records => words.records,
            Self::Record => words.record,
            Self::Person => words.person,
            Self::Partner => words.partner,
            Self::Refused => words.refused,
            Self::Report => words.report,
            Self::Figure => words.figure,
        }
    }

    pub(super) const fn path(self) -> &'static str {
        match self {
            Self::Records => "/audit/records",
            Self::Record => "/audit/record",
            Self::Person => "/audit/person",
            Self::Partner => "/audit/partner",
            Self::Refused => "/audit/refused",
            Self::Report => "/audit/report",
            Self::Figure => figure::PATH,
        }
    }

    /// The names of its fields, without the first and last day.
    const fn names(self) -> &'static [&'static str] {
        match self {
            Self::Record => &["record"],
            Self::Person => &["name", "role"],
            Self::Partner => &["party"],
            Self::Records | Self::Refused | Self::Report | Self::Figure => &[],
        }
    }
}

/// The fields of the form, with the values of the last question.
pub(super) async fn fields(context: &RequestContext, kind: Kind) -> Result<Vec<Item>, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let text = |name: &str, label: &str, hint: &str| {
        Item::Field(context.field(name, label).hint(hint).value(context.query_value(name)))
    };
    let choice = |name: &str, value: &str, label: &str| {
        let choice = Choice::new(value, label);
        if context.query_value(name) == value { choice.chosen() } else { choice }
    };
    let mut fields = match kind {
        Kind::Record => vec![text("record", words.id, words.id_hint)],
        Kind::Person => {
            let roles = [Role::Operator, Role::Approver, Role::Policy, Role::Auditor, Role::Admin];
            let roles = roles.map(|role| choice("role", role.as_str(), language.role(role)));
            vec![
                text("name", words.name, words.name_hint),
                Item::Choices(context.choices("role", words.role, roles.into())),
            ]
        }
        Kind::Partner => {
            let parties = roster::others(context).await?;
            let parties = parties.iter().map(|party| choice("party", party.as_str(), language.member(party.as_str())));
            vec![Item::Choices(context.choices("party", words.party, parties.collect()))]
        }
        Kind::Records | Kind::Refused | Kind::Report => Vec::new(),
        Kind::Figure => return Ok(Vec::new()),
    };
    fields.push(text("since", words.since, if kind == Kind::Report { words.since_review } else { words.since_hint }));
    fields.push(text("until", words.until, words.until_hint));
    Ok(fields)
}

/// A question that was read from the form.
#[derive(Debug)]
pub(super) struct Question {
    kind: Kind,
    pub(super) filter: AccessFilter,
    pub(super) period: Period,
    figure: Option<(Figure, Selection)>,
    /// The one reader of a record whose details are wanted.
    reader: Option<String>,
    pub(super) watched: Option<WatchedResource>,
}

impl Question {
    /// `None` if no question was asked yet.
    pub(super) fn asked(context: &RequestContext, kind: Kind) -> Result<Option<Self>, Problem> {
        let is_asked = !context.query.is_empty() && kind != Kind::Report;
        is_asked.then(|| Self::read(context, kind, &context.query)).transpose()
    }

    fn read(context: &RequestContext, kind: Kind, fields: &Fields) -> Result<Self, Problem> {
        let words = Words::of(context.language);
        let mut filter = AccessFilter::default();
        match kind {
            Kind::Record => {
                let typed = fields.get("record");
                let id = whole_id(typed).or_else(|| (typed == PINS).then(|| PINS.to_owned()));
                filter.resource = Some(id.ok_or_else(|| Problem::field("record", words.no_id))?);
            }
            Kind::Person => {
                let role = fields.get("role").parse().map_err(|_| Problem::field("role", words.choose))?;
                let typed = fields.get("name").to_lowercase();
                let known = context.display_names.iter().find(|(_, display_name)| display_name.to_lowercase() == typed);
                let name = known.map_or(typed, |(name, _)| name.to_owned());
                let id = SpiffeId::new(context.node().row().trust_domain.clone(), role, &name);
                filter.who = Some(id.map_err(|_| Problem::field("name", words.no_name))?);
            }
            Kind::Partner => {
                let party = fields.get("party").parse::<MemberId>();
                filter.member = Some(party.map_err(|_| Problem::field("party", words.choose))?);
            }
            Kind::Records | Kind::Report => {}
            Kind::Figure => {
                let (figure, selection) = figure::read(fields).ok_or(Problem::Missing)?;
                let (since, until) = (selection.start.since.map(|at| at.to_jiff()), Some(selection.until.to_jiff()));
                (filter.since, filter.until) = (since.filter(|_| selection.start.late_from.is_none()), until);
                let (period, figure) = (Period { since, until }, Some((figure, selection)));
                return Ok(Self { kind, filter, period, figure, reader: None, watched: None });
            }
            Kind::Refused => filter.outcome = Some(Outcome::Denied),
        }
        let period = Period::read(context.language, fields)?;
        (filter.since, filter.until) = (period.since, period.until);
        Ok(Self { kind, filter, period, figure: None, reader: fields.raw("reader").map(str::to_owned), watched: None })
    }

    /// Adds the ballots of the record that the question is about.
    pub(super) async fn follow_ballots(&mut self, context: &RequestContext) -> Result<(), Problem> {
        if let Some(id) = self.filter.resource.as_ref().filter(|id| *id != PINS) {
            let watched = WatchedResource::get(context.node(), id).await.map_err(|error| match error.reason() {
                Some(Reason::RecipientHoldsNoList) => Problem::field("record", Words::of(context.language).no_list),
                _ => error.into(),
            })?;
            self.filter.resource = watched.ids.first().cloned();
            self.watched = Some(watched);
        }
        Ok(())
    }

    /// The searches that together give the answer.
    pub(super) fn filters(&self) -> Vec<AccessFilter> {
        let Some(watched) = &self.watched else { return vec![self.filter.clone()] };
        watched.ids.iter().map(|id| AccessFilter { resource: Some(id.clone()), ..self.filter.clone() }).collect()
    }

    /// Whether an entry that stands for several accesses counts once.
    pub(super) fn counts_entries(&self) -> bool {
        self.figure.as_ref().is_some_and(|(figure, _)| figure.section == Section::Leaves)
    }

    /// The rows of an access for this question. Details that do not matter are removed, so that similar accesses become one row.
    pub(super) fn rows(&self, access: &Access) -> Vec<Touch> {
        let touches = match &self.figure {
            Some((figure, selection)) if selection.contains(access) => figure.rows(access, &time_zone::local()),
            Some(_) => Vec::new(),
            None => self.watched.as_ref().map_or_else(|| access.touches(), |watched| watched.touches(access)),
        };
        let is_wanted = |touch: &Touch| self.reader.as_ref().is_none_or(|key| readers::keys_of(touch).contains(key));
        let rows = touches.into_iter().filter_map(|touch| self.row(touch)).filter(is_wanted).collect();
        if self.kind == Kind::Refused { without_hashes(rows) } else { rows }
    }

    fn row(&self, touch: Touch) -> Option<Touch> {
        let is_policy = matches!(touch.part, Part::Sent | Part::Withdrawn);
        let policies =
            if is_policy || is_pin(&touch) || touch.authority().is_some() { touch.policies } else { BTreeSet::new() };
        let touch = Touch { version: String::new(), policies, ..touch };
        match self.kind {
            Kind::Record if self.watched.is_none() && touch.resource != PINS && !is_pin(&touch) => None,
            Kind::Refused if names_certificate(&touch.resource) => None,
            Kind::Person if touch.resource.is_empty() && !is_routine(&touch) => None,
            Kind::Partner if !is_policy => None,
            // The port does not identify the caller.
            Kind::Refused | Kind::Record | Kind::Figure => Some(Touch { who: host(&touch.who).to_owned(), ..touch }),
            Kind::Records | Kind::Person | Kind::Partner | Kind::Report => Some(touch),
        }
    }
}

/// The leaf of a refused call has every hash in its request, and each would look like a further refusal.
fn without_hashes(rows: Vec<Touch>) -> Vec<Touch> {
    let is_hash = |row: &Touch| is_any_hash(row) && row.resource.parse::<Hex32>().is_ok();
    let (hashes, named): (Vec<Touch>, Vec<Touch>) = rows.into_iter().partition(is_hash);
    if !named.is_empty() {
        return named;
    }
    hashes.into_iter().take(1).map(|row| Touch { resource: String::new(), ..row }).collect()
}

/// Whether a hash in this row need not be a ballot's.
pub(super) fn is_any_hash(touch: &Touch) -> bool {
    touch.part == Part::Refused && !touch.action.starts_with("BallotService/")
}

/// Whether the row is of a change of the pinned keys, which names each key beside the document.
fn is_pin(touch: &Touch) -> bool {
    [PINS_APPLIED, PINS_FROM_FILE].contains(&touch.action.as_str())
}

/// Whether the row counts a person's requests for status.
fn is_routine(touch: &Touch) -> bool {
    touch.part == Part::Person && Rpc::find(&touch.action).is_some_and(|rpc| rpc.recording == RecordingRule::Routine)
}

/// An id in the form in which the log has it. INVARIANT: an incomplete id is rejected. Otherwise the answer would be that nobody saw the
/// record.
pub(super) fn whole_id(typed: &str) -> Option<String> {
    let upper = typed.to_ascii_uppercase();
    let is_approval = |id: &str| id.len() == 8 && id.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let is_ballot = typed.len() == 64 && typed.bytes().all(|byte| byte.is_ascii_hexdigit());
    if let Ok(id) = upper.parse::<RecordId>() {
        return Some(id.to_string());
    }
    if let Ok(id) = upper.parse::<EntryId>() {
        return Some(id.to_string());
    }
    match upper.strip_prefix("A-") {
        Some(id) if is_approval(id) => Some(upper),
        _ => is_ballot.then(|| typed.to_ascii_lowercase()),
    }
}

/// Checks the form and opens the page with the answer. Its address can be saved.
pub(super) async fn send(context: &RequestContext, kind: Kind) -> Result<Done, Problem> {
    Question::read(context, kind, &context.typed)?;
    let names = kind.names().iter().copied().chain(["since", "until"]);
    Ok(Done::go_on(address(kind.path(), names.map(|name| (name, context.typed(name))))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_normalized_and_incomplete_ones_are_refused() {
        let hash = "ab".repeat(32);
        for (typed, found) in [
            ("fr-p-8k3m9qxt2v4n6r7w", Some("FR-P-8K3M9QXT2V4N6R7W")),
            ("cw-2026-0001", Some("CW-2026-0001")),
            ("a-7k3m9qxt", Some("A-7K3M9QXT")),
            (hash.as_str(), Some(hash.as_str())),
            ("FR-P-8K3M", None),
            ("abab", None),
            ("", None),
        ] {
            assert_eq!(whole_id(typed).as_deref(), found, "{typed}");
        }
    }
}
