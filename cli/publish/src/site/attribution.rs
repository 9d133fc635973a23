//! The part of an attack's page that says who had which role, and who was in command.

use comity_core::list::EntryId;
use comity_core::list::entry_graph::{End, LinkOnDate, Tie};
use comity_core::records::proposal::IncidentMention;
use comity_core::subjects::attack::{ChainOfCommand, ChainRow};

use super::facts::{Fact, Facts, Value};
use super::frame::Link;
use super::incidents::Incident;
use super::paths::entry_path;
use super::proceedings;
use super::sorted::Site;
use super::words::Language;

/// The values of `attribution.html`.
#[derive(Default)]
pub(super) struct Attribution<'a> {
    pub(super) roles: Vec<Fact<'a>>,
    pub(super) chain: Vec<ChainBox>,
    pub(super) is_cut: bool,
}

/// A unit or person in the chain of command.
pub(super) struct ChainBox {
    pub(super) superiors: Vec<Superior>,
    /// Whether the box before it is one of them.
    pub(super) is_joined: bool,
    pub(super) is_uncertain: bool,
    /// INVARIANT: only a listed entry is named beside an attack. A name in a link may be that of a cleared person.
    pub(super) entry: Option<Link>,
    /// INVARIANT: these are only the roles that its own text gives it in this attack. None follows from a link.
    pub(super) roles: String,
    pub(super) events: String,
}

/// A commander, or the unit that somebody belongs to.
pub(super) struct Superior {
    pub(super) relation: String,
    /// `None` unless it is listed.
    pub(super) name: Option<String>,
    /// The dates of the link, and any doubt about them.
    pub(super) dates: String,
}

impl Superior {
    fn new(tie: &Tie, held: LinkOnDate, language: Language) -> Self {
        let doubt = held.words().into_iter().nth(language as usize).filter(|_| held != LinkOnDate::Yes);
        let period = language.period(tie.period);
        Self {
            relation: language.relation(&tie.relation),
            name: listed_entry(&tie.end).map(|_| tie.end.name.clone()),
            dates: language.listed(&Vec::from_iter(period.as_deref().into_iter().chain(doubt))),
        }
    }
}

fn listed_entry(end: &End) -> Option<&EntryId> {
    end.entry.as_ref().filter(|_| !end.is_former())
}

impl<'a> Attribution<'a> {
    pub(super) fn new(site: &Site<'a>, incident: &Incident<'a>, language: Language) -> Self {
        let mut roles = Vec::from_iter(&incident.roles);
        roles.sort_by_key(|(role, _)| IncidentMention::ROLES.iter().position(|it| it == *role).unwrap_or(usize::MAX));
        let roles = Vec::from_iter(roles.into_iter().map(|(role, who)| (language.term("attack_role", role), who)));
        let (mut facts, words) = (Facts::default(), language.words());
        let events_of = |id: &EntryId| {
            site.proven.list().list.get(id).map(|entry| proceedings::in_short(entry, language)).unwrap_or_default()
        };
        for (role, entries) in &roles {
            let value = |id: &&EntryId| {
                let bodies = incident.attributed_by.iter().filter(|(_, citing)| citing.contains(id));
                let cited = bodies.map(|(body, _)| [words.attributed_by, words.colon, body].concat());
                let note = language.listed(&Vec::from_iter(cited));
                let name = Value::record(site.name_of(id)?).leading_to(entry_path(id)).noted(note);
                Some(Value { events: events_of(id), ..name })
            };
            facts.add(role.clone(), entries.iter().filter_map(value));
        }
        let listed = Vec::from_iter(incident.listed.iter().map(|entry| &entry.id));
        let ChainOfCommand { rows, is_cut } = ChainOfCommand::new(&site.network, &listed, incident.date);
        let above = [None].into_iter().chain(rows.iter().map(|row| Some(&row.who)));
        let chain = rows.iter().zip(above).map(|(ChainRow { who, superiors, is_certain }, above)| {
            let own = roles.iter().filter(|(_, entries)| who.entry.as_ref().is_some_and(|id| entries.contains(id)));
            ChainBox {
                superiors: superiors.iter().rev().map(|(tie, held)| Superior::new(tie, *held, language)).collect(),
                is_joined: superiors.iter().any(|(tie, _)| Some(&tie.end) == above),
                is_uncertain: !is_certain,
                entry: listed_entry(who).map(|id| Link::new(who.name.clone(), entry_path(id))),
                roles: language.listed(&Vec::from_iter(own.map(|(role, _)| role))),
                events: listed_entry(who).map(events_of).unwrap_or_default(),
            }
        });
        Self { roles: facts.0, chain: chain.collect(), is_cut }
    }
}
