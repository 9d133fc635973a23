//! The memory that a process uses, see proc(5).

use std::fs;

/// The highest memory of a process so far, in MiB.
pub fn peak_rss_mib(pid: u32) -> f64 {
    memory_mib(pid, "VmHWM:")
}

/// The present memory of a process without its program file, in MiB.
pub fn own_mib(pid: u32) -> f64 {
    memory_mib(pid, "RssAnon:")
}

fn memory_mib(pid: u32, field: &str) -> f64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
    let line = status.lines().find_map(|l| l.strip_prefix(field)).unwrap_or_default();
    line.split_whitespace().next().and_then(|kib| kib.parse::<f64>().ok()).unwrap_or(0.0) / 1024.0
}
