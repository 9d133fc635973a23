//! English and French: the macro for texts, and how each language writes names, dates and times.
//! It uses `server`.

pub(crate) mod articles;
pub(crate) mod colleagues;
pub(crate) mod dates;
pub(crate) mod read_date;
pub(crate) mod terms;
pub(crate) mod texts;
pub(crate) mod time_zone;

use std::collections::HashMap;
use std::sync::LazyLock;

use comity_core::members::party_group::GroupName;
use comity_core::subjects::subject::{Address, CountryCode};
use comity_core::{Role, SpiffeId};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;

pub use crate::language::texts::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    operator: "desk officer", "rédacteur";
    approver: "approver", "approbateur";
    policy: "policy officer", "responsable des politiques";
    auditor: "auditor", "auditeur";
    admin: "administrator", "administrateur";
    node: "node", "nœud";
    zone: "{} time", "heure de {}";
    quoted: "“{}”", "« {} »";
    all_states: "All member states", "Tous les États membres";
    unknown_time: "at an unknown time", "à une date inconnue";
    in_english: "{}", "« {} » (en anglais)";
} }

/// The names of states and bodies by code, the same as on the public site.
static NAMES: LazyLock<HashMap<&str, [&str; 2]>> = LazyLock::new(|| {
    let row = |line: &'static str| {
        let mut cells = line.strip_prefix("region\t")?.split('\t');
        Some((cells.next()?, [cells.next()?, cells.next()?]))
    };
    include_str!("../../core/data/names.tsv").lines().filter_map(row).collect()
});

const MONTHS: [[&str; 2]; 12] = [
    ["January", "janvier"],
    ["February", "février"],
    ["March", "mars"],
    ["April", "avril"],
    ["May", "mai"],
    ["June", "juin"],
    ["July", "juillet"],
    ["August", "août"],
    ["September", "septembre"],
    ["October", "octobre"],
    ["November", "novembre"],
    ["December", "décembre"],
];

impl Language {
    /// A message that came without a code that this console knows.
    pub(crate) fn in_english(self, text: &str) -> String {
        fill(Words::of(self).in_english, &[text])
    }

    /// A sentence of the page. An English page adds the technical detail, which exists only in English.
    pub(crate) fn with_detail(self, sentence: &str, detail: &str) -> String {
        match self {
            Self::English if !detail.is_empty() => {
                format!("{}: {}.", sentence.trim_end_matches('.'), detail.trim_end_matches('.'))
            }
            Self::English | Self::French => sentence.to_owned(),
        }
    }

    /// Every language.
    pub const ALL: [Self; 2] = [Self::English, Self::French];

    /// The code by BCP 47.
    pub const fn code(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::French => "fr",
        }
    }

    /// Its name in the language itself.
    pub(crate) const fn own_name(self) -> &'static str {
        match self {
            Self::English => "English",
            Self::French => "Français",
        }
    }

    pub(crate) fn of_code(code: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|language| language.code() == code)
    }

    /// The first supported language in a browser's list, which is in the order of the user's choice.
    pub(crate) fn of_browser(accept_language: &str) -> Option<Self> {
        accept_language.split(',').find_map(|range| Self::of_code(range.trim().get(..2)?))
    }

    /// The name of a state or body by its code. A body without a name here keeps its code.
    pub(crate) fn member(self, code: &str) -> &str {
        NAMES.get(code).and_then(|names| names.get(self as usize).copied()).unwrap_or(code)
    }

    /// The code of a state or body, from its code or its name in any language.
    pub(crate) fn region_code(text: &str) -> Option<&'static str> {
        let typed = plain(text);
        let is_it = |name: &str| plain(name) == typed;
        let body = || NAMES.iter().find(|(code, names)| is_it(code) || names.iter().any(|name| is_it(name)));
        CountryCode::of_text(text).map(CountryCode::as_str).or_else(|| body().map(|(code, _)| *code))
    }

    /// The names of the states that have this word in their name: two for "Congo".
    pub(crate) fn regions_with(self, word: &str) -> Vec<&'static str> {
        let word = plain(word);
        let has_it = |name: &&str| plain(name).split(' ').any(|part| part == word);
        let found = NAMES.values().filter(|names| names.iter().any(has_it));
        let mut found: Vec<&str> = found.filter_map(|names| names.get(self as usize).copied()).collect();
        found.sort_unstable();
        found
    }

    /// An address on one line, with its country's name.
    pub(crate) fn address(self, address: &Address) -> String {
        let place = Address { country: None, ..address.clone() }.one_line();
        let country = address.country.map(|country| self.member(country.as_str()).to_owned());
        let parts = Some(place).filter(|place| !place.is_empty()).into_iter().chain(country);
        parts.collect::<Vec<_>>().join(", ")
    }

    /// The name of a role.
    pub(crate) fn role(self, role: Role) -> &'static str {
        let words = Words::of(self);
        match role {
            Role::Operator => words.operator,
            Role::Approver => words.approver,
            Role::Policy => words.policy,
            Role::Auditor => words.auditor,
            Role::Admin => words.admin,
            Role::Node => words.node,
        }
    }

    /// A group of partners, without the `@` that commands need.
    pub(crate) fn group(self, name: &GroupName) -> String {
        self.quoted(if name.is_all() { Words::of(self).all_states } else { name.as_str() })
    }

    pub(crate) fn quoted(self, text: &str) -> String {
        fill(Words::of(self).quoted, &[text])
    }

    /// A person by SPIFFE id: `desk-1 (desk officer)`. Another text is returned unchanged.
    pub(crate) fn person(self, id: &str) -> String {
        match id.parse::<SpiffeId>() {
            Ok(id) => format!("{} ({})", id.name(), self.role(id.role())),
            Err(_) => id.to_owned(),
        }
    }

    /// `4 March 2027`.
    pub(crate) fn day(self, day: Date) -> String {
        format!("{} {} {}", self.day_number(day.day()), self.month(day.month()), day.year())
    }

    /// The day alone, for an event of the list. Its time is the members' agreed one, which lags by minutes.
    pub(crate) fn day_of(self, at: Option<Timestamp>) -> String {
        at.map_or_else(|| self.time(None), |at| self.day(time_zone::local().to_datetime(at).date()))
    }

    /// The number of a day within its month.
    pub(crate) fn day_number(self, day: i8) -> String {
        if self == Self::French && day == 1 { "1er".to_owned() } else { day.to_string() }
    }

    /// The name of a month, from 1.
    pub(crate) fn month(self, month: i8) -> &'static str {
        let names = usize::try_from(month).ok().and_then(|month| MONTHS.get(month.checked_sub(1)?));
        names.and_then(|names| names.get(self as usize)).copied().unwrap_or_default()
    }

    /// `Paris time`: the zone of all times on a page, which its footer names.
    pub(crate) fn zone(self) -> String {
        self.zone_at(Timestamp::now(), &time_zone::local())
    }

    /// `4 March 2027, 14:05`, in the console's time zone.
    pub(crate) fn time(self, at: Option<Timestamp>) -> String {
        self.time_in(at, &time_zone::local(), Timestamp::now(), false)
    }

    /// Like [`Self::time`], for the end of something: midnight is written as `24:00` of the day that ends.
    pub(crate) fn end(self, at: Option<Timestamp>) -> String {
        self.time_in(at, &time_zone::local(), Timestamp::now(), true)
    }

    fn time_in(self, at: Option<Timestamp>, zone: &TimeZone, now: Timestamp, is_end: bool) -> String {
        let Some(at) = at else { return Words::of(self).unknown_time.to_owned() };
        let local = at.to_zoned_datetime(zone.clone());
        let (mut day, mut clock) = (local.date(), local.strftime("%H:%M").to_string());
        if is_end
            && clock == "00:00"
            && let Ok(before) = day.yesterday()
        {
            (day, clock) = (before, "24:00".to_owned());
        }
        // A zone without a city goes by its abbreviation, which is another one in summer.
        match self.zone_at(at, zone) {
            then if then == self.zone_at(now, zone) => format!("{}, {clock}", self.day(day)),
            then => format!("{}, {clock} ({then})", self.day(day)),
        }
    }

    fn zone_at(self, at: Timestamp, zone: &TimeZone) -> String {
        match zone.iana_name().and_then(|name| name.rsplit_once('/')) {
            Some((_, city)) if !city.starts_with("UTC") && !city.starts_with("GMT") => {
                fill(Words::of(self).zone, &[&city.replace('_', " ")])
            }
            _ => at.to_zoned_datetime(zone.clone()).strftime("%Z").to_string(),
        }
    }
}

/// A text as it begins a sentence.
pub(crate) fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// A text without capitals, accents and hyphens, which people type in many ways.
pub(crate) fn plain(text: &str) -> String {
    any_ascii::any_ascii(text).to_lowercase().replace('-', " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_gets_its_first_supported_language() {
        assert_eq!(Language::of_browser("de-DE,de;q=0.9,fr-CA;q=0.8,en;q=0.7"), Some(Language::French));
        assert_eq!(Language::of_browser("de, é"), None);
    }

    #[test]
    fn a_time_has_its_zone_only_if_that_is_not_the_pages_and_an_end_at_midnight_is_24_00() {
        let (midnight, july) = ("2027-03-04T23:00:00Z".parse().ok(), "2027-07-01T12:00:00Z".parse().unwrap());
        let [paris, athens, cet] = ["Europe/Paris", "Europe/Athens", "CET"].map(|name| TimeZone::get(name).unwrap());
        assert_eq!(Language::English.time_in(midnight, &paris, july, false), "5 March 2027, 00:00");
        assert_eq!(Language::French.time_in(midnight, &paris, july, true), "4 mars 2027, 24:00");
        assert_eq!(Language::English.time_in(midnight, &cet, july, false), "5 March 2027, 00:00 (CET)");
        let zones = [paris, athens, cet, TimeZone::UTC].map(|zone| Language::French.zone_at(july, &zone));
        assert_eq!(zones, ["heure de Paris", "heure d’Athens", "CEST", "UTC"]);
    }

    #[test]
    fn codes_have_names() {
        assert_eq!((Language::French.member("DE"), Language::English.member("OPCW")), ("Allemagne", "OPCW"));
        let id = "spiffe://fr.comity.example/operator/desk-1";
        assert_eq!(Language::English.person(id), "desk-1 (desk officer)");
    }
}
