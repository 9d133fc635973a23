//! `docs/reference/tasks.md` is made of the comments on the kinds of tasks.

use std::collections::BTreeSet;

use comity_core::messages::task::{TaskKind, Tick};
use comity_core::official::gaps::GapKind;

const SOURCE: &str = include_str!("../../../core/src/messages/task.rs");

/// Who gets a task of this kind, and when: the paragraph `For WHOM: WHEN.` above its variant.
fn whom_and_when(word: &str) -> String {
    if let Some(kind) = GapKind::ALL.iter().copied().find(|kind| kind.as_str() == word) {
        let task = TaskKind::CloseGap { kind, entry: None, lists: BTreeSet::new() };
        return format!("desk officers | there is a [gap](gaps.md), so {task}.");
    }
    let (before, _) = SOURCE.split_once(&format!(" = \"{}\"", word.to_uppercase())).unwrap();
    let (_, comment) = before.rsplit_once("/// For ").unwrap();
    assert!(!comment.contains(" = \""), "the task {word} has no comment that says whom it is for");
    let lines = comment.lines().map(str::trim).take_while(|line| *line != "///" && !line.starts_with('#'));
    let lines: Vec<&str> = lines.map(|line| line.trim_start_matches("/// ")).collect();
    lines.join(" ").replacen(": ", " | ", 1)
}

fn row(word: &str) -> String {
    let tick = Tick::ALL.iter().find(|tick| tick.task_word() == word);
    let tick = tick.map(|tick| format!("`{}`", tick.as_str())).unwrap_or_default();
    format!("| `{word}` | {} | {tick} |\n", whom_and_when(word))
}

#[test]
fn the_page_of_tasks_has_every_kind() {
    let rows: String = TaskKind::words().iter().map(|word| row(word)).collect();
    let table = format!("\n| kind | for | when | ticked off with |\n|---|---|---|---|\n{rows}");
    comity_testkit::assert_generated("reference/tasks.md", &table);
}
