//! Words, ids and dates as arguments of commands.

use std::any::TypeId;
use std::convert::Infallible;
use std::str::FromStr;

use clap::{Arg, Command};
use comity_core::list::{CommandId, EntryId, Ground, Measure};
use comity_core::members::rule::{BallotKind, Rule};
use comity_core::official::gaps::GapId;
use comity_core::records::document::Stance;
use comity_core::records::marking::Compartment;
use comity_core::signatures::dsse::PublicKey;
use comity_core::subjects::subject::{CountryCode, InvalidSourceRecord, Slug, SourceRecord};
use comity_core::values::canonical::Hex32;
use comity_core::values::edtf::{DateRange, PartialDate};
use comity_core::{MemberId, RecordId, RecordKind, Role, Tier, Timestamp, VersionId};
use comity_import::{text, typed_date};
use jiff::civil::Date;

use crate::input::short_ids::ShortIds;
use crate::input::time_argument;

/// Parses a keyword or an id, ignoring surrounding spaces and letter case.
///
/// # Errors
/// It is invalid in every letter case.
pub(crate) fn word<T: FromStr>(typed: &str) -> Result<T, T::Err> {
    let typed = text::code(typed);
    // A capitalized name such as `Germany` is not treated as a code.
    let is_name = typed.len() > 3
        && typed.chars().all(char::is_alphabetic)
        && typed.chars().skip(1).all(char::is_lowercase)
        && typed.starts_with(char::is_uppercase);
    let small = text::word(&typed);
    let capital = if is_name { typed.clone() } else { typed.to_uppercase() };
    let forms = [typed.clone(), capital, small.clone(), small.replace([' ', '-'], "_")];
    match forms.iter().find_map(|form| form.parse().ok()) {
        Some(found) => Ok(found),
        None => typed.parse(),
    }
}

/// Removes what was copied together with an id from a sentence or a table: quotes, brackets, a full stop, and a word
/// before it, as in `proposal FR-P-8K3M9QXT2V4N6R7W`.
fn strip_copied_punctuation(typed: &str) -> String {
    let typed = text::code(typed);
    let is_around = |c: char| !c.is_alphanumeric() && c != '-';
    let bare = typed.trim_matches(is_around);
    match bare.rsplit_once(' ') {
        Some((word, id)) if word.chars().all(char::is_alphabetic) && id.contains('-') => id.to_owned(),
        _ => bare.replace(' ', "-"),
    }
}

/// Normalizes the random part of an id. It never has I, L or O, so these are read as the digits that they resemble.
fn fix_lookalikes(id: &str) -> String {
    let id = id.to_uppercase();
    let at = id.rfind('-').map_or(0, |at| at + 1);
    let (before, last) = id.split_at(at);
    format!("{before}{}", last.replace(['I', 'L'], "1").replace('O', "0"))
}

/// A record's id, `fr-p-8k3m9qxt2v4n6r7w`.
pub(crate) fn record(typed: &str) -> Result<RecordId, <RecordId as FromStr>::Err> {
    word(typed).or_else(|error| fix_lookalikes(&strip_copied_punctuation(typed)).parse().map_err(|_| error))
}

/// Normalizes an approval's id, such as `a-q550qjyj`. `None` if the text is not such an id.
pub(crate) fn approval_id(typed: &str) -> Option<String> {
    let typed = fix_lookalikes(&strip_copied_punctuation(typed));
    let digits = typed.strip_prefix("A-")?;
    (digits.len() == 8 && digits.bytes().all(|byte| byte.is_ascii_alphanumeric())).then_some(typed)
}

/// Parses an approval's id, with or without the prefix `A-`.
pub(crate) fn approval(typed: &str) -> Result<String, Infallible> {
    let typed = strip_copied_punctuation(typed);
    Ok(approval_id(&typed).or_else(|| approval_id(&format!("A-{typed}"))).unwrap_or(typed))
}

/// An entry of the agreed list, `cw-2026-1` or `2026-1`.
pub(crate) fn entry(typed: &str) -> Result<EntryId, <EntryId as FromStr>::Err> {
    let short = text::code(typed);
    // `match` and `gaps` write an entry with the prefix `agreed:`.
    let short =
        short.split_once(':').filter(|(list, _)| list.eq_ignore_ascii_case("agreed")).map_or(&*short, |it| it.1.trim());
    let plain = strip_copied_punctuation(short);
    // Add the usual prefix if it is missing.
    let whole = if plain.starts_with(|c: char| c.is_ascii_digit()) { format!("CW-{plain}") } else { plain };
    let (before, number) = whole.rsplit_once('-').unwrap_or((&whole, ""));
    word(short).or_else(|error| word(&format!("{before}-{number:0>4}")).map_err(|_| error))
}

/// Normalizes a ballot's id or its first digits.
pub(crate) fn ballot(typed: &str) -> Result<String, Infallible> {
    let typed = text::code(typed).to_lowercase();
    let digits = typed.trim_start_matches("ballot").trim_matches(|c: char| !c.is_alphanumeric());
    Ok(digits.to_owned())
}

/// A day, a month or a year, however it is written.
fn date(typed: &str) -> Result<PartialDate, <PartialDate as FromStr>::Err> {
    let typed = text::clean(typed, false);
    match typed_date(&typed).or_else(|| typed_date(&text::code(&typed))) {
        Some(DateRange { from, to: None }) => Ok(from),
        _ => typed.parse(),
    }
}

/// A record of an official list, `US-OFAC-SDN: 9352`, or an entry of the agreed one, `cw-2026-1`.
pub(crate) fn source_record(typed: &str) -> Result<SourceRecord, InvalidSourceRecord> {
    let typed = text::code(typed);
    if let Ok(entry) = entry(&typed) {
        return Ok(SourceRecord::of_entry(&entry));
    }
    let Some((list, id)) = typed.split_once(':') else { return typed.parse() };
    let list = list.trim().to_lowercase();
    format!("{list}:{}", comity_import::record_id(&list, id)).parse()
}

/// Normalizes a kind of measure, such as `travel-ban`. An unknown kind is returned unchanged, and refused later.
pub(crate) fn measure_kind(typed: Slug) -> Slug {
    let joined = typed.as_str().replace('-', "_").parse().ok();
    joined.filter(Measure::is_kind).unwrap_or(typed)
}

/// Makes a command parse all its ids and keywords with [`word`].
pub(crate) fn command(command: Command, short: &ShortIds) -> Command {
    command.mut_args(|arg| argument(arg, short)).mut_subcommands(|command| self::command(command, short))
}

fn argument(arg: Arg, short: &ShortIds) -> Arg {
    fn is<T: 'static>(arg: &Arg) -> bool {
        arg.get_value_parser().type_id() == TypeId::of::<T>()
    }
    macro_rules! words {
        ($($kind:ty),+) => {
            $(if is::<$kind>(&arg) {
                return arg.value_parser(word::<$kind>);
            })+
        };
    }
    words!(VersionId, CommandId, MemberId, RecordKind, Role, Tier, Compartment, Slug, CountryCode, GapId, Hex32);
    words!(Ground, BallotKind, Rule, Stance, PublicKey);
    if is::<RecordId>(&arg) {
        let short = short.clone();
        return arg.value_parser(move |typed: &str| {
            record(typed).or_else(|error| {
                short.record(typed).or_else(|| short.record(&strip_copied_punctuation(typed))).ok_or(error)
            })
        });
    }
    if is::<PartialDate>(&arg) {
        return arg.value_parser(date);
    }
    if is::<Timestamp>(&arg) {
        return arg
            .value_parser(|typed: &str| typed.parse().map(|time_argument::TimeArgument(at)| Timestamp::from_jiff(at)));
    }
    if is::<EntryId>(&arg) {
        return arg.value_parser(entry);
    }
    if is::<SourceRecord>(&arg) {
        return arg.value_parser(source_record);
    }
    if is::<Date>(&arg) {
        return arg.value_parser(|typed: &str| {
            time_argument::day(typed).ok_or("expected a day such as 2026-11-23, without a time")
        });
    }
    if arg.get_action().takes_values() { arg.ignore_case(true) } else { arg }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_taken_as_they_were_copied() {
        let id: comity_core::RecordId = "FR-P-8K3M9QXT2V4N6R7W".parse().unwrap();
        assert_eq!(word(" fr-p-8k3m9qxt2v4n6r7w\u{A0}"), Ok(id));
        // Word processors insert dashes and non-breaking hyphens.
        assert_eq!(word("FR\u{2011}P–8K3M9QXT2V4N6R7W"), Ok(id));
        for copied in ["“FR-P-8K3M9QXT2V4N6R7W”.", "proposal fr-p-8k3m9qxt2v4n6r7w", "FR P 8K3M9QXT2V4N6R7W,"] {
            assert_eq!(record(copied), Ok(id), "{copied}");
        }
        // Ids never contain I or O, so these are typing errors for 1 and 0.
        assert_eq!(record("FR-P-8K3MIQXTOV4N6R7W"), "FR-P-8K3M1QXT0V4N6R7W".parse());
        for typed in ["CW\u{2011}2026\u{2011}0001", "cw-2026-1", "2026-1", "CW 2026 0001", "(CW-2026-0001)"] {
            assert_eq!(entry(typed), "CW-2026-0001".parse(), "{typed}");
        }
        assert_eq!(approval("a-7K3M9QXT."), Ok("A-7K3M9QXT".to_owned()));
        assert_eq!(ballot("Ballot 3F9A01…"), Ok("3f9a01".to_owned()));
        assert_eq!(date("2026\u{2011}02\u{2011}03"), "2026-02-03".parse());
        let kinds = ["travel-ban", "travel_ban", "no-kind"].map(|kind| measure_kind(kind.parse().unwrap()).to_string());
        assert_eq!(kinds, ["travel_ban", "travel_ban", "no-kind"]);
        assert_eq!(word("RESTRICTED"), Ok(comity_core::records::marking::Tier::Restricted));
        assert_eq!(word("Top Secret"), Ok(comity_core::records::marking::Tier::TopSecret));
        assert!(word::<comity_core::RecordId>("FR-P-8").is_err());
    }
}
