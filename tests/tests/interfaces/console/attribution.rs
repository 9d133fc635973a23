//! The dates of links, roles, events and translations in the forms of a proposal.

use comity_core::Role::Operator;
use serde_json::json;

use crate::console::states::assert_shows;
use crate::console::visitor::Visitor;
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
async fn the_forms_write_and_keep_each_field_and_flag_an_outdated_translation() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let (visitor, draft) = (Visitor::at(&setup).await, setup.draft_of("FR", "DOE, Ada", "The case.").await);
    visitor.act_as("fr-operator-desk-1");
    for (page, list, fields, status) in [
        ("details", "subject.links", "*relation=commands&*name=Unit+9&*from=2013&*until=2012", 422),
        ("details", "subject.links", "*relation=commands&*name=Unit+9&*from=2013&*until=June+2015", 200),
        ("incidents", "events", "*kind=warrant&*date=2099", 422),
        ("incidents", "events", "*kind=warrant&*date=14+November+2023&*authority=A+court", 200),
        ("case", "translations", "language=English&*language=Fran%C3%A7ais&*statement_of_case=Les+motifs.", 200),
        ("case", "translations", "*language=fr&*statement_of_case=Encore.", 422),
        ("details", "", "subject.links[0].name=Unit+8", 200),
        ("incidents", "incidents", "*date=2014&*place=Tellban&*attributed_by=A+panel&*roles=ordered", 200),
        ("case", "", "statement_of_case=Another+case.", 200),
    ] {
        let form = fields.replace('*', &format!("{list}[new]."));
        let answer = visitor.send(&format!("/proposals/{draft}/edit?page={page}"), &form);
        assert_eq!(answer.status, status, "{form}: {}", answer.text);
    }
    assert_shows(&visitor, &format!("/proposals/{draft}/edit"), "but a translation has not");
    let form = visitor.get(&format!("/proposals/{draft}/edit?page=incidents")).text;
    assert!(form.split('>').any(|tag| tag.contains("value=\"ordered\"") && tag.contains("checked")), "{form}");
    for text in ["Commands (2013 – June 2015): Unit 8", "Role: ordered it. Attributed by: A panel", "Les motifs."] {
        assert_shows(&visitor, &format!("/cases/{draft}"), text);
    }
    let stored = setup.ok("FR", Operator, &["proposal", "show", &draft]).await["document"].take();
    assert_eq!(stored["events"], json!([{ "kind": "warrant", "date": "2023-11-14", "authority": "A court" }]));
    assert_eq!([&stored["language"], &stored["translations"][0]["language"]], ["en", "fr"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn roles_belong_to_the_selected_attack_which_is_cited_once() {
    let setup = Setup::start(&["FR"], "quorum(1/1)").await;
    let draft = setup.draft_of("FR", "DOE, Ada", "The case.").await;
    let file =
        setup.file("incident.yaml", "title: An attack\nmarking: {tier: official}\ndate: 2014-08-21\nplace: Orvan");
    let incident = setup.ok("FR", Operator, &["incident", "add", "-f", &file]).await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    for (fields, status) in [
        ("*roles=ordered", 200),
        ("incidents[0].roles=ordered&*roles=planned&*date=2014-08-21&*place=Orvan", 200),
        ("*roles=supplied&*date=2017&*place=Tellban", 422),
    ] {
        let form = format!("recorded={}&{}", incident["id"].as_str().unwrap(), fields.replace('*', "incidents[new]."));
        let answer = visitor.send(&format!("/proposals/{draft}/edit?page=incidents"), &form);
        assert_eq!(answer.status, status, "{form}: {}", answer.text);
    }
    let stored = setup.ok("FR", Operator, &["proposal", "show", &draft]).await["document"].take();
    assert_eq!(
        stored["incidents"],
        json!([{ "date": "2014-08-21", "place": "Orvan", "roles": ["ordered", "planned"] }])
    );
}
