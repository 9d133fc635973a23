//! The part of an attack's page that says who had which role, and who was in command.

use comity_core::attack::{ChainOfCommand, ChainRow};
use comity_core::list::EntryId;
use comity_core::network::Held;
use comity_core::proposal::IncidentMention;

use super::facts::{Fact, Facts, Value};
use super::frame::Link;
use super::incidents::Incident;
use super::paths::entry_path;
use super::sorted::Site;
use super::words::Language;

/// The values of `attribution.html`.
#[derive(Default)]
pub(super) struct Attribution<'a> {
    pub(super) roles: Vec<Fact<'a>>,
    pub(super) chain: Vec<ChainBox>,
    pub(super) is_cut: bool,
}

/// A unit or person in the chain of command, as an item of nested lists.
pub(super) struct ChainBox {
    /// What its parent is to it, in words. Empty for a root.
    pub(super) relation: String,
    /// The dates of that link, and any doubt about them.
    pub(super) dates: String,
    pub(super) is_uncertain: bool,
    /// INVARIANT: only a listed entry is named beside an attack. A name in a link may be that of a cleared person.
    pub(super) entry: Option<Link>,
    /// INVARIANT: these are only the roles that its own text gives it in this attack. None follows from a link.
    pub(super) roles: String,
    pub(super) has_children: bool,
    /// The number of lists that end after it.
    pub(super) closes: usize,
}

impl<'a> Attribution<'a> {
    pub(super) fn new(site: &Site<'a>, incident: &Incident<'a>, language: Language) -> Self {
        let mut roles = Vec::from_iter(&incident.roles);
        roles.sort_by_key(|(role, _)| IncidentMention::ROLES.iter().position(|it| it == *role).unwrap_or(usize::MAX));
        let roles = Vec::from_iter(roles.into_iter().map(|(role, who)| (language.term("attack_role", role), who)));
        let (mut facts, words) = (Facts::default(), language.words());
        for (role, entries) in &roles {
            let value = |id: &&EntryId| {
                let bodies = incident.attributed_by.iter().filter(|(_, citing)| citing.contains(id));
                let cited = bodies.map(|(body, _)| [words.attributed_by, words.colon, body].concat());
                let note = language.listed(&Vec::from_iter(cited));
                Some(Value::record(site.name_of(id)?).leading_to(entry_path(id)).noted(note))
            };
            facts.add(role.clone(), entries.iter().filter_map(value));
        }
        let listed = Vec::from_iter(incident.listed.iter().map(|entry| &entry.id));
        let ChainOfCommand { rows, is_cut } = ChainOfCommand::new(&site.network, &listed, incident.date);
        let next_depths = rows.iter().skip(1).map(|row| row.depth).chain([0]);
        let chain = rows.iter().zip(next_depths).map(|(ChainRow { depth, who, link, is_certain }, next_depth)| {
            let own = roles.iter().filter(|(_, entries)| who.entry.as_ref().is_some_and(|id| entries.contains(id)));
            let listed = who.entry.as_ref().filter(|_| !who.is_former());
            let doubt = link.map(|(_, held)| held).filter(|held| *held != Held::Yes);
            let remark = doubt.and_then(|held| held.words().into_iter().nth(language as usize));
            let period = link.and_then(|(tie, _)| language.period(tie.period));
            ChainBox {
                relation: link.map(|(tie, _)| language.relation(&tie.relation)).unwrap_or_default(),
                dates: language.listed(&Vec::from_iter(period.as_deref().into_iter().chain(remark))),
                is_uncertain: !is_certain,
                entry: listed.map(|id| Link::new(who.name.clone(), entry_path(id))),
                roles: language.listed(&Vec::from_iter(own.map(|(role, _)| role))),
                has_children: next_depth > *depth,
                closes: depth.saturating_sub(next_depth),
            }
        });
        Self { roles: facts.0, chain: chain.collect(), is_cut }
    }
}
