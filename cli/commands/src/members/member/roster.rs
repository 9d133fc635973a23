//! `comity member list` and `comity member show`: the current roster.

use comity_client::Node;
use comity_client::answer::{Member, Roster};
use comity_core::counted;
use comity_core::signatures::dsse::PublicKey;
use comity_core::{KeyId, MemberId};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, table};

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;

pub(super) async fn fetch(node: &Node) -> Result<Roster, Failure> {
    let asked = CallContext::about("members", "comity node status");
    Roster::get(node).await.map_err(|error| asked.refused(error))
}

/// One member or recipient, as the node has it.
pub(super) async fn of(node: &Node, member: MemberId) -> Result<Member, Failure> {
    let found = fetch(node).await?.members.into_iter().find(|found| found.member == member);
    found.ok_or_else(|| {
        Failure::new(Exit::NotFound, format!("{member}: neither a member nor a recipient")).next("comity member list")
    })
}

pub(super) async fn list(session: &mut Session<'_>) -> Result<(), Failure> {
    let view = fetch(&session.node().await?).await?;
    session.output.show(&view, |style| page(style, &view))
}

fn page(style: &Style, view: &Roster) -> String {
    let rows = view.members.iter().map(|m| {
        vec![
            m.member.to_string(),
            m.status.to_string(),
            time_argument::minute(m.since),
            part(m).to_owned(),
            if m.implements.is_empty() { "-".to_owned() } else { implements(m) },
            m.ceiling.to_string(),
            m.incarnation.to_string(),
            if m.personal_signatures { "two people" } else { "-" }.to_owned(),
            m.enrolled().to_string(),
            revoked_keys(m),
            m.endpoint.clone(),
        ]
    });
    let headings = [
        "MEMBER",
        "STATUS",
        "SINCE (CONFIRMED TIME)",
        "PART",
        "IMPLEMENTS",
        "CEILING",
        "NODE",
        "SIGNATURES",
        "PEOPLE",
        "KEYS",
        "ENDPOINT",
    ];
    let mut text = table(style, &headings, rows.collect());
    let mut page = Page::new(style);
    page.fields("rules", view.rules.iter().map(|rule| format!("{:14}  {}", rule.kind, rule.rule)));
    page.field("reverse silence", counted(view.reverse_silence_days, "day"));
    page.field("review", format!("every {}", counted(view.review_months, "month")));
    page.field("rules version", view.rules_version.to_string());
    text.push_str("\n\n");
    text.push_str(page.finish().trim_end());
    text
}

pub(super) async fn show(session: &mut Session<'_>, member: MemberId) -> Result<(), Failure> {
    let view = of(&session.node().await?, member).await?;
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}  {}", view.member, view.status));
        page.field("since", time_argument::by_list(view.since));
        page.field("part", part(&view));
        page.field("implements", implements(&view));
        page.field("trust domain", &view.trust_domain);
        page.field("endpoint", &view.endpoint);
        page.field("for the public", view.contact.as_ref().map(ToString::to_string).unwrap_or_default());
        page.field("ceiling", view.ceiling.to_string());
        page.field("node", format!("node number {}", view.incarnation));
        let attested = time_argument::local(view.attest_time);
        page.field("attested", if attested.is_empty() { attested } else { format!("{attested} (by its own clock)") });
        let revoked = |revoked: bool| if revoked { " (revoked)" } else { "" };
        page.field("decision key", format!("{}{}", with_id(&view.decision_key), revoked(view.decision_revoked)));
        page.field("node key", format!("{}{}", with_id(&view.node_key), revoked(view.node_revoked)));
        page.field("recovery key", with_id(&view.recovery_key));
        page.fields("authority", &view.roots);
        page.field(
            "signatures",
            match view.personal_signatures {
                true => "its decisions need the signatures of two enrolled people and of its decision key",
                false => "only its decision key signs",
            },
        );
        let people = view.people.iter().flat_map(|person| {
            let revoked = if person.revoked { ", revoked" } else { "" };
            [format!("{}, {}{revoked}", person.name, person.role), with_id(&person.key)]
        });
        page.fields("people", people);
        page.finish()
    })
}

/// A key with the id that errors and signatures use for it, on one line.
fn with_id(key: &str) -> String {
    let id = key.parse::<PublicKey>().map(|key| KeyId::of(&key.0));
    id.map_or_else(|_| key.to_owned(), |id| format!("{id} {key}"))
}

fn implements(member: &Member) -> String {
    member.implements.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", ")
}

fn part(member: &Member) -> &'static str {
    if member.voting { "votes" } else { "receives" }
}

/// Which of its keys were revoked.
fn revoked_keys(member: &Member) -> String {
    match (member.decision_revoked, member.node_revoked) {
        (false, false) => "-",
        (true, false) => "decision revoked",
        (false, true) => "node revoked",
        (true, true) => "both revoked",
    }
    .to_owned()
}
