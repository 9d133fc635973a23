//! Has the linker pack the relocations of a released `comity`, which makes it 2.5 MB smaller. Only newer linkers and C libraries can do that
//! (glibc from 2.36), so it is tried on an empty program first.

use std::env;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

const PACK: &str = "-Wl,-z,pack-relative-relocs";

#[allow(clippy::print_stdout, reason = "cargo reads it")]
fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let is_release = env::var("PROFILE").is_ok_and(|profile| profile == "release");
    // Microsoft's linker only warns of an option that it does not know.
    let is_for_linux = env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "linux");
    if is_release && is_for_linux && env::var("HOST") == env::var("TARGET") && links_and_runs() == Some(true) {
        println!("cargo::rustc-link-arg-bins={PACK}");
    }
}

fn links_and_runs() -> Option<bool> {
    let program = PathBuf::from(env::var_os("OUT_DIR")?).join("empty");
    let source = program.with_extension("rs");
    fs::write(&source, "fn main() {}").ok()?;
    let mut rustc = Command::new(env::var_os("RUSTC")?);
    rustc.args(env::var("CARGO_ENCODED_RUSTFLAGS").ok()?.split_terminator('\x1f'));
    rustc.args(env::var("RUSTC_LINKER").map(|linker| format!("-Clinker={linker}")));
    rustc.arg(format!("-Clink-arg={PACK}")).arg(&source).arg("-o").arg(&program);
    Some(rustc.output().ok()?.status.success() && Command::new(program).status().ok()?.success())
}
