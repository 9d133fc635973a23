//! The use of CPU and disk by processes, see proc(5).

use std::fs;
use std::path::Path;

use comity_demo::federation::Federation;

/// With this first argument, the executable of the benchmarks runs as the `comity` command.
pub const COMMAND: &str = "comity";

/// Clock ticks a second of `/proc/PID/stat`: fixed at 100 on Linux for user space.
const TICKS_PER_SECOND: f64 = 100.0;

/// The CPU time that a process has used, user and system, in seconds.
pub fn cpu_seconds(pid: u32) -> f64 {
    seconds_in_stat(pid, 11)
}

/// The same for the children that this process has waited for.
pub fn children_cpu_seconds() -> f64 {
    seconds_in_stat(std::process::id(), 13)
}

fn seconds_in_stat(pid: u32, user_field: usize) -> f64 {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    // The second field is the name in brackets, which can contain anything.
    let fields: Vec<&str> = stat.rsplit(')').next().unwrap_or_default().split_whitespace().collect();
    let ticks = |n: usize| fields.get(n).and_then(|f| f.parse::<f64>().ok()).unwrap_or(0.0);
    (ticks(user_field) + ticks(user_field + 1)) / TICKS_PER_SECOND
}

/// A process, and the files that it replicates.
#[derive(Debug, Clone)]
pub struct WatchedProcess {
    pub pid: u32,
    /// The folder of those files.
    pub folder: std::path::PathBuf,
    /// The beginning of their names. Empty for all files, also in folders below.
    pub prefix: &'static str,
}

impl WatchedProcess {
    /// The running nodes of a federation.
    pub fn nodes(federation: &Federation) -> Vec<Self> {
        let hosts = federation.hosts.iter().enumerate();
        let watched = hosts.filter_map(|(n, host)| {
            let pid = federation.process_id(n)?;
            Some(Self { pid, folder: host.folder.join("data"), prefix: "consensus.db" })
        });
        watched.collect()
    }

    /// How large its files are, in MiB.
    pub fn disk_mib(&self) -> f64 {
        bytes_under(&self.folder, self.prefix) as f64 / (1024.0 * 1024.0)
    }
}

/// The size of the files in a folder whose names begin with `prefix`, also in folders below.
pub fn bytes_under(folder: &Path, prefix: &str) -> u64 {
    let files = fs::read_dir(folder).into_iter().flatten().flatten();
    let files = files.filter(|file| file.file_name().to_string_lossy().starts_with(prefix));
    let sizes = files.map(|file| match file.metadata() {
        Ok(data) if data.is_dir() => bytes_under(&file.path(), prefix),
        Ok(data) => data.len(),
        Err(_) => 0,
    });
    sizes.sum()
}
