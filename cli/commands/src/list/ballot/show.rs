//! A ballot on one page: its state, who is absent, and what happens next.

use comity_client::answer::{Background, Ballot, BallotKind, Silence};
use comity_client::wire::text_or_empty;
use comity_client::{TabledCommand, TabledText};
use comity_core::counted;
use comity_core::list::Choice;
use comity_offline::member_codes::joined;
use comity_offline::page::{Page, Style};

use super::{next, outcome};
use crate::approvals::background;
use crate::input::time_argument;
use crate::list::{consequences, tabled_page};

pub(super) fn page(style: &Style, ballot: &Ballot, tabled: &TabledCommand, background: Option<&Background>) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("Ballot {}", ballot.id));
    page.field("next", next::in_words(ballot));
    page.field("status", ballot.outcome.as_ref().map_or_else(|| ballot.state.to_string(), outcome::in_words));
    page.fields("since", (ballot.annulled && ballot.proposal.is_some()).then_some("its entry was annulled"));
    page.field("motion", &ballot.motion);
    // A text that is gone, or that is only a statement, does not name the subject.
    if !matches!(tabled.text(), TabledText::Subject(_)) && !ballot.annulled {
        page.field("about", &ballot.subject);
    }
    if ballot.is_open() && ballot.kind == BallotKind::List {
        page.field("public", "not yet: the name is published only if the ballot is adopted");
    }
    page.field("kind", ballot.kind.as_str().replace('_', " "));
    page.field("entry", text_or_empty(ballot.entry.as_ref()));
    page.field("proposal", text_or_empty(ballot.proposal));
    page.field("proposer", ballot.proposer.as_str());
    page.field("rule", rule(ballot));
    if ballot.rules_version > 0 {
        page.field("rules version", ballot.rules_version.to_string());
    }
    page.field("days left out", ballot.days_left_out.join(", "));
    page.field("unreachable", joined(&ballot.unheard, ", "));
    if ballot.waited_days > 0 {
        page.field("waited", format!("{} for unreachable members", counted(ballot.waited_days, "day")));
    }
    // Both are in list time, which advances only when enough members attest a later time.
    page.field("tabled", time_argument::by_list(ballot.table_time));
    page.field("now", time_argument::by_list(ballot.list_time));
    page.fields(
        "votes",
        ballot.votes.iter().map(|vote| {
            let reason = if vote.reason.is_empty() { String::new() } else { format!("  {}", vote.reason) };
            format!("{:8}  {}{reason}", vote.member, vote.choice)
        }),
    );
    if ballot.silence.is_none() {
        page.field("not yet", joined(&ballot.silent().collect::<Vec<_>>(), ", "));
    }
    page.fields(
        "equivocations",
        ballot.equivocations.iter().map(|twice| {
            format!(
                "{:8}  replaced vote {} twice: by {}, which counts or counted, and by {} ({})",
                twice.member, twice.replaced, twice.first, twice.second, twice.second_choice
            )
        }),
    );
    if let Some(silence) = &ballot.silence {
        silence_part(&mut page, silence, ballot.is_open());
    }
    tabled_page::show_rest(&mut page, tabled);
    background::show(&mut page, background);
    consequences::show(&mut page, ballot);
    page.finish()
}

fn rule(ballot: &Ballot) -> String {
    let voters = ballot.electorate.len();
    if ballot.needed > 0 {
        return format!(
            "{}: {} yes of {voters} adopt; {} so far",
            ballot.rule,
            ballot.needed,
            ballot.count(Choice::Yes)
        );
    }
    match &ballot.silence {
        Some(silence) => format!("{}: {} of {voters} must be present", ballot.rule, silence.presence_needed),
        None => format!(
            "{}: adopted at the end of the period unless all other voting members vote {}",
            ballot.rule,
            if ballot.former { "no" } else { "to keep the entry" }
        ),
    }
}

fn silence_part(page: &mut Page, silence: &Silence, is_open: bool) {
    page.heading("Silence");
    page.fields(
        "acknowledged",
        silence
            .acknowledged
            .iter()
            .map(|notice| format!("{:8}  {}", notice.member, time_argument::by_list(notice.time))),
    );
    let missing = joined(&silence.absent, ", ");
    page.field(if silence.notice_over { "absent" } else { "not yet" }, missing);
    page.field("objection", &silence.objection);
    let over = if silence.notice_over { " (passed)" } else { "" };
    page.field("notice until", format!("{}{over}", time_argument::by_list(silence.notice_until)));
    let days = match silence.days_left {
        1 => "1 working day is left".to_owned(),
        days => format!("{days} working days are left"),
    };
    match time_argument::by_list(silence.complete_time) {
        // A closed ballot has no deadline.
        _ if !is_open => {}
        complete if complete.is_empty() => {
            page.field("complete on", format!("on hold: {days} when the last hold ends"))
        }
        complete => page.field("complete on", complete),
    }
    for hold in &silence.holds {
        page.heading(&format!("Hold of {}", hold.member));
        page.field("reason", &hold.reason);
        page.field("placed", time_argument::by_list(hold.place_time));
        let extended = if hold.extended { " (extended)" } else { "" };
        page.field("until", format!("{}{extended}", time_argument::by_list(hold.until)));
        page.field("extension by", joined(&hold.extension_by, ", "));
        page.field("ended", text_or_empty(hold.ended));
    }
}
