//! Starts today's nodes on the data of a released version, and checks that they give the same answers or more.

use serde_json::{Value, json};

use crate::released::kept::Kept;
use crate::released::{Release, releases};

/// Fields that change while the nodes run.
const TIME: [&str; 2] = ["list_time", "attest_time"];

/// The rows of a `questions.tsv`: the name of the answer, who asks (without a node, the exit code), and the command.
pub fn questions(table: &str) -> Vec<[&str; 3]> {
    table.lines().map(|line| line.split('\t').collect::<Vec<_>>().try_into().unwrap()).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs faketime, zstd"]
async fn todays_nodes_answer_the_same_or_more_with_released_data() {
    for release in releases() {
        let kept = Kept::start(&release).await;
        let mut different = Vec::new();
        for [name, context, command] in questions(&release.read("questions.tsv")) {
            let then = serde_json::from_str(&release.read(&format!("expected/{name}.json"))).unwrap();
            match kept.ask(context, command) {
                Ok(now) => different.extend(differences(&then, &now, name)),
                Err(said) => different.push(Difference { at: name.to_owned(), what: format!("no answer: {said}") }),
            }
        }
        let left = without_corrected(different, &release);
        assert!(left.is_empty(), "what {} answered and today's nodes do not:\n{}", release.name, left.join("\n"));
    }
}

/// A part of an answer that is missing or different.
#[derive(Debug)]
pub struct Difference {
    /// The name of the answer, and the place in it.
    at: String,
    what: String,
}

/// The parts of `then` that are missing in `now` or different. `now` may have more fields, and more items at the end.
pub fn differences(then: &Value, now: &Value, at: &str) -> Vec<Difference> {
    let gone = |at: String| vec![Difference { at, what: "gone".to_owned() }];
    match (then, now) {
        (Value::Object(then), Value::Object(now)) => {
            let lasting = then.iter().filter(|(name, _)| !TIME.contains(&name.as_str()));
            let found = lasting.map(|(name, then)| {
                let at = format!("{at}.{name}");
                now.get(name).map_or_else(|| gone(at.clone()), |now| differences(then, now, &at))
            });
            found.flatten().collect()
        }
        (Value::Array(then), Value::Array(now)) => {
            let found = then.iter().enumerate().map(|(n, then)| {
                let at = format!("{at}.{n}");
                now.get(n).map_or_else(|| gone(at.clone()), |now| differences(then, now, &at))
            });
            found.flatten().collect()
        }
        // An upgraded node attests the newest rules that it supports.
        (Value::Number(then), Value::Number(now))
            if at.ends_with(".supports_rules") && now.as_u64() >= then.as_u64() =>
        {
            Vec::new()
        }
        _ if then == now => Vec::new(),
        _ => vec![Difference { at: at.to_owned(), what: format!("{then} is {now} now") }],
    }
}

/// Leaves out the differences in `corrected.tsv`, which were errors of the released version. Reports rows of that file that are not needed.
fn without_corrected(different: Vec<Difference>, release: &Release) -> Vec<String> {
    let table = std::fs::read_to_string(release.folder.join("corrected.tsv")).unwrap_or_default();
    let mut left: Vec<String> = Vec::new();
    let corrected: Vec<&str> = table.lines().filter_map(|line| line.split('\t').next()).collect();
    for at in corrected.iter().filter(|at| !different.iter().any(|difference| difference.at == **at)) {
        left.push(format!("{at}: as it was, so corrected.tsv need not name it"));
    }
    let wrong = different.into_iter().filter(|difference| !corrected.contains(&difference.at.as_str()));
    left.extend(wrong.map(|difference| format!("{}: {}", difference.at, difference.what)));
    left
}

#[test]
fn missing_and_changed_parts_are_found_but_not_new_ones() {
    let then = json!({ "id": 1, "names": ["a", "b"], "rule": { "kind": "list" }, "list_time": "2026" });
    let more = json!({ "id": 1, "names": ["a", "b", "c"], "rule": { "kind": "list", "new": 1 }, "new": {} });
    assert!(differences(&then, &more, "x").is_empty());
    let less = json!({ "id": 2, "names": ["a"], "rule": {}, "list_time": "2027" });
    let found: Vec<String> =
        differences(&then, &less, "x").into_iter().map(|d| format!("{}: {}", d.at, d.what)).collect();
    assert_eq!(found, ["x.id: 1 is 2 now", "x.names.1: gone", "x.rule.kind: gone"]);
}
