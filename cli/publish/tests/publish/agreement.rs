//! Only members that voted yes are published as agreeing, and nobody is named twice.

use calamine::{Reader as _, Xlsx, open_workbook};
use comity_core::list::Choice;
use comity_core::members::rule::Rules;
use comity_core::testing::{Federation, History, Say, member};

use crate::support::{Coalition, contents, text};

/// Two listings by silence. On the first, DE votes yes, CA abstains, and AU abstains after it has taken notice. On the second nobody votes.
pub(crate) fn listed_by_silence() -> Coalition {
    let [fr, de, ca, au] = ["FR", "DE", "CA", "AU"].map(member);
    let mut history = History::new(Federation::with(4, |document| {
        document.rules =
            Rules { list: "no_objection".parse().unwrap(), ..Rules::uniform("quorum(2/3)".parse().unwrap()) };
    }));
    let (first, second) = (history.table(fr), history.table(fr));
    history.vote(de, first, Choice::Yes);
    history.vote(ca, first, Choice::Abstain);
    history.say(au, Say::Acknowledge(first));
    history.vote(au, first, Choice::Abstain);
    for member in [de, ca, au] {
        history.say(member, Say::Acknowledge(second));
    }
    history.until("2026-12-08T00:00:00Z");
    Coalition { history }
}

#[test]
fn a_member_that_abstained_is_not_published_as_agreeing() {
    let home = tempfile::tempdir().unwrap();
    let dir = home.path().join("list");
    listed_by_silence().publish_site(&dir);
    let files = contents(&dir);

    for name in ["entities.ftm.json", "delta-1.json"] {
        let entities = text(&files, name);
        assert!(entities.contains(r#""summary":["Agreed by DE","No objection from AU, CA, FR""#), "{entities}");
        assert!(entities.contains(r#""summary":["No objection from AU, CA, DE, FR""#), "{entities}");
    }
    let xml = text(&files, "list.xml");
    assert_eq!(
        xml.lines().filter(|line| line.starts_with("<consent")).collect::<Vec<_>>(),
        [r#"<consent by="vote">DE</consent>"#]
    );
    assert_eq!(xml.matches("<noObjection>").count(), 3 + 4);

    let mut book: Xlsx<_> = open_workbook(dir.join("list.xlsx")).unwrap();
    let sheet = book.worksheet_range("Entries").unwrap();
    let rows: Vec<_> = sheet.rows().map(|row| format!("{} | {}", row[8], row[11])).collect();
    assert_eq!(rows, ["Agreed by | No objection from", "DE | AU, CA, FR", " | AU, CA, DE, FR"]);

    let page = text(&files, "en/entry/CW-2026-0001.html");
    let states_under = |label: &str| {
        let fact = page.split_once(label).unwrap().1.split_once("</div>").unwrap().0;
        ["Australia", "Canada", "France", "Germany"]
            .into_iter()
            .filter(|state| fact.contains(state))
            .collect::<Vec<_>>()
    };
    assert_eq!(page.matches("Agreed by").count(), 1);
    assert_eq!(states_under("Agreed by"), ["Germany"]);
    assert_eq!(states_under("Did not object"), ["Australia", "Canada", "France"]);
}
