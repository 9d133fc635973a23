use super::*;
use crate::subjects::subject::SubjectKind;

fn id(number: u32) -> EntryId {
    EntryId::new("CW", 2026, number)
}

/// `owns|Its name|us:7`
fn link(text: &str) -> Link {
    let parts: Vec<&str> = text.split('|').collect();
    Link {
        relation: parts[0].parse().unwrap(),
        name: parts[1].into(),
        record: parts.get(2).map(|it| it.parse().unwrap()),
        from: None,
        until: None,
    }
}

fn network() -> EntryGraph {
    let entries: [(LinkTargetStatus, &str, &str, &[&str]); 8] = [
        (
            LinkTargetStatus::Listed,
            "Front",
            "us:1",
            &["front_for|Centre, as OFAC has it|us:2", "feeds|CW-2026-0003", "owns|Nobody"],
        ),
        (
            LinkTargetStatus::Listed,
            "Center",
            "us:2",
            &["has_front|CW-2026-0001", "owns|CW-2026-0003", "employer_of|Wrong Man|agreed:CW-2026-0005"],
        ),
        (LinkTargetStatus::MergedInto(id(2)), "Centre", "uk:2", &[]),
        (LinkTargetStatus::Delisted, "Former", "us:4", &["acts_for|CW-2026-0002"]),
        (LinkTargetStatus::Annulled, "Wrong Man", "us:5", &["acts_for|CW-2026-0002"]),
        (LinkTargetStatus::Listed, "Twin", "us:6", &["linked_to|F.|us:4"]),
        (LinkTargetStatus::Listed, "Other twin", "us:6", &[]),
        (LinkTargetStatus::Delisted, "Front, earlier", "us:1", &[]),
    ];
    EntryGraph::new((1..).zip(entries).map(|(number, (standing, name, record, links))| {
        let (records, links) = (vec![record.parse().unwrap()], links.iter().copied().map(link).collect());
        (id(number), standing, Arc::new(LinkedText { name: name.into(), records, links }))
    }))
}

#[test]
fn a_tie_is_at_both_ends_once_with_the_present_name() {
    let network = network();
    let line = |Tie { relation, end, period }: &Tie| {
        format!("{} {} {:?}{}", relation.words()[0], end.name, end.status, period.suffix())
    };
    let ties = |number| Vec::from_iter(network.ties(&id(number)).iter().map(line));
    assert_eq!(ties(1), ["feeds Center Listed", "Front for Center Listed", "Owns Nobody NameOnly"]);
    assert_eq!(
        ties(2),
        [
            "Employs CW-2026-0005 Annulled",
            "Their link to this entry: feeds Front Listed",
            "Uses as a front Front Listed"
        ]
    );
    assert_eq!(ties(6), ["Linked to Former Delisted"]);
    assert!([3, 4, 5].map(ties).concat().is_empty());
}

#[test]
fn a_link_that_leads_to_one_entry_gets_its_number() {
    for (text, number) in [
        ("owns|Front|us:1", Some(1)),
        ("owns| cw-2026-0002", Some(2)),
        ("owns|Centre|uk:2", Some(2)),
        ("owns|CW-2026-0002|agreed:CW-2026-0001", Some(2)),
        ("owns|Former|us:4", Some(4)),
        ("owns|Wrong Man|agreed:CW-2026-0005", Some(5)),
        ("owns|Twin|us:6", None),
        ("owns|Center", None),
        ("owns|CW-2026-0001|us:99", None),
    ] {
        let (before, mut links) = (vec![link(text); 2], vec![link(text); 2]);
        assert_eq!(network().number(&mut links), number.is_some(), "{text}");
        assert_eq!(links, number.map(id).map_or(before.clone(), |id| vec![link(&format!("owns|{id}|agreed:{id}"))]));
        assert!(are_numbered(&before, &links) && !network().number(&mut links), "{text}");
    }
    for before in ["owns|Center", "controls|Center|us:2", "owns|CW-2026-0001"] {
        assert!(!are_numbered(&[link(before)], &[link("owns|CW-2026-0002|agreed:CW-2026-0002")]), "{before}");
    }
}

#[test]
fn a_link_to_nothing_to_an_annulled_entry_or_to_itself_cannot_be_tabled() {
    for (text, problem) in [
        ("owns|CW-2026-0099", "does not exist"),
        ("owns|Somebody|agreed:12", "does not exist"),
        ("owns|CW-2026-0005", "annulled"),
        ("owns|CW-2026-0003", "itself"),
        ("owns|Own|us:99", "itself"),
        ("owns|CW-2026-0004", "valid"),
        ("owns|Nobody", "valid"),
    ] {
        let source_records = vec!["us:99".parse().unwrap()];
        let subject = Subject { links: vec![link(text)], source_records, ..Subject::new(SubjectKind::Person) };
        let found = network().check(&subject, Some(&id(2))).map_or_else(|it| it.to_string(), |()| "valid".into());
        assert!(found.contains(problem), "{text}: {found}");
    }
}

#[test]
fn each_relation_is_the_inverse_of_its_inverse_and_has_words_of_its_own() {
    let codes = BTreeSet::from_iter(VOCABULARY.iter().flatten().map(|(code, _)| *code));
    for code in codes.iter().chain(&["feeds"]) {
        assert_eq!(Relation::of(code).inverse().inverse(), Relation::of(code));
    }
    assert_eq!(BTreeSet::from_iter(codes.iter().flat_map(|code| Relation::of(code).words())).len(), 3 * codes.len());
}

#[test]
fn a_link_to_a_proposal_makes_no_tie_and_gets_a_number_only_once_that_is_adopted() {
    let proposal = crate::testing::proposal_id(crate::testing::member("FR"), 1);
    let [pilot, general] = [1, 2].map(|number| EntryId::new("CW", 2026, number));
    let link = Link::new("commanded_by".parse().unwrap(), proposal.to_string(), None);
    let entries = || {
        [(pilot.clone(), vec![link.clone()]), (general.clone(), Vec::new())].map(|(id, links)| {
            (id, LinkTargetStatus::Listed, Arc::new(LinkedText { name: "A name".into(), records: Vec::new(), links }))
        })
    };
    let published = EntryGraph::new(entries());
    assert!(!link.has_name() && published.has_link_to(proposal));
    assert_eq!((published.ties(&pilot), published.listed_proposals(&pilot)), (&[][..], [].into()));

    let at_member = EntryGraph::with_proposals(entries(), [(proposal, general.clone())].into());
    assert_eq!(at_member.ties(&pilot), []);
    assert_eq!(at_member.listed_proposals(&pilot), [(proposal, general.clone())].into());
    let mut numbered = vec![link.clone()];
    assert!(at_member.number(&mut numbered) && are_numbered(std::slice::from_ref(&link), &numbered));
    assert_eq!(numbered[0].number(), Some(general));
}
