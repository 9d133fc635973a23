//! The part of an entry's page that says why it is listed, and what has happened in court.

use comity_core::records::proposal::{IncidentMention, PublicPart, SubjectEvent};
use comity_core::subjects::attack;

use super::facts::{Fact, Facts, Value};
use super::incidents::day_and_country;
use super::words::Language;

/// The values of `reasons.html`.
pub(super) struct Reasons<'a> {
    pub(super) facts: Vec<Fact<'a>>,
    pub(super) original: Statement<'a>,
    /// The translation into the language of the page.
    pub(super) translated: Option<Statement<'a>>,
    pub(super) other_translations: Vec<Statement<'a>>,
    /// The oldest first.
    pub(super) events: Vec<&'a SubjectEvent>,
}

/// The statement of case in one language.
pub(super) struct Statement<'a> {
    pub(super) text: &'a str,
    /// BCP 47; empty if it is unknown.
    pub(super) code: &'a str,
    /// What it is, with the name of its language.
    pub(super) title: String,
}

impl<'a> Reasons<'a> {
    pub(super) fn new(part: &'a PublicPart, language: Language) -> Self {
        let (mut facts, words) = (Facts::default(), language.words());
        let involvement = part.involvement.iter().map(|it| Value::own(language.term("involvement", it.as_str())));
        facts.add(words.involvement, involvement);
        facts.add(words.incidents, part.incidents.iter().map(|mention| incident(mention, language)));
        let statement = |what: &str, code: &'a str, text: &'a str| {
            let name = language.named("language", code).unwrap_or(code);
            Statement { text, code, title: if code.is_empty() { what.to_owned() } else { format!("{what} ({name})") } }
        };
        let code = part.language.as_ref().map_or("", |code| code.as_str());
        let original = statement(words.original, code, &part.statement_of_case);
        let others = part.translations.iter();
        let mut others =
            Vec::from_iter(others.map(|it| statement(words.translation, it.language.as_str(), &it.statement_of_case)));
        // `fr` comes before `fr-ca`, and either will do for a French page.
        others.sort_by_key(|it| it.code);
        let fits = |it: &Statement<'_>| it.code.split('-').next() == Some(language.code());
        let translated = others.iter().position(fits).filter(|_| !fits(&original)).map(|at| others.remove(at));
        let events = SubjectEvent::in_order(&part.events);
        Self { facts: facts.0, original, translated, other_translations: others, events }
    }
}

fn incident(mention: &IncidentMention, language: Language) -> Value<'_> {
    let (words, mut note) = (language.words(), day_and_country(&mention.date, mention.country, language));
    let roles = Vec::from_iter(mention.roles.iter().map(|role| language.term("attack_role", role.as_str())));
    let (roles, body) = (language.listed(&roles), mention.attributed_by.as_deref().unwrap_or_default());
    for (label, value) in [(words.role, roles.as_str()), (words.attributed_by, body)] {
        if !value.is_empty() {
            note += &[" · ", label, words.colon, value].concat();
        }
    }
    let path = format!("incident/{}/index.html", attack::key(mention));
    Value::record(mention.place.as_str()).leading_to(path).noted(note)
}
