use std::io::{Read as _, Seek as _};
use std::sync::Arc;

use super::repeats::{MESSAGES_MAX, QUIET_INTERVALS, WRITTEN_MAX};
use super::*;

/// The lines that `write` causes.
fn logged(format: LogFormat, write: impl FnOnce(&Repeats)) -> Vec<String> {
    let (file, repeats) = (Arc::new(tempfile::tempfile().unwrap()), Repeats::default());
    let log = dispatch(format, EnvFilter::new(module_path!()), Some(repeats.clone()), Arc::clone(&file));
    tracing::dispatcher::with_default(&log, || write(&repeats));
    let (mut file, mut text) = (&*file, String::new());
    file.rewind().unwrap();
    file.read_to_string(&mut text).unwrap();
    text.lines().map(str::to_owned).collect()
}

/// One test, because tracing keeps one interest for each line of code, for all threads.
#[test]
fn repeated_warnings_are_summed_up_in_text_and_json() {
    let first = WRITTEN_MAX as usize;
    let miss = |member: &str| tracing::warn!(%member, problem = "refused", "peer not reached");
    let lines = logged(LogFormat::Text, |repeats| {
        ["DE", "CA"].into_iter().cycle().take(1_000).for_each(miss);
        tracing::error!("another problem");
        repeats.sum_up();
        miss("JP");
        (0..=QUIET_INTERVALS).for_each(|_| repeats.sum_up());
        miss("US");
    });
    assert_eq!(lines.len(), first + 4, "{lines:#?}");
    assert!(lines[first].ends_with("another problem"), "{lines:#?}");
    let summary = r#"peer not reached repeated=995 members="CA,DE" last="member=CA problem=refused""#;
    assert!(lines[first + 1].ends_with(summary), "{lines:#?}");
    assert!(lines[first + 2].contains(r#"repeated=1 members="JP""#), "{lines:#?}");
    assert!(lines[first + 3].contains("member=US") && !lines[first + 3].contains("repeated="), "{lines:#?}");

    let lines = logged(LogFormat::Json, |repeats| {
        (0..10).for_each(|_| tracing::error!("line\nbreak"));
        (0..10).for_each(|_| tracing::info!("routine"));
        repeats.sum_up();
    });
    assert_eq!(lines.len(), first + 10 + 1, "{lines:#?}");
    let summary: serde_json::Value = serde_json::from_str(lines.last().unwrap()).unwrap();
    assert!(
        summary["level"] == "ERROR" && summary["message"] == "line\nbreak" && summary["repeated"] == 5,
        "{summary}"
    );

    // Ever new messages do not fill the memory.
    let lines = logged(LogFormat::Text, |repeats| {
        (0..2 * MESSAGES_MAX).for_each(|number| tracing::warn!("problem {number}"));
        repeats.sum_up();
    });
    assert_eq!(lines.len(), MESSAGES_MAX + first + 1);
}
