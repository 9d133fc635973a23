//! `pack-checker MODULE NOTICES OUT` makes one HTML file of the checker's page and its WebAssembly.

use std::error::Error;
use std::{env, fs};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest as _, Sha256};
use wasm_bindgen_cli_support::Bindgen;

const PAGE: &str = include_str!("../../page/page.html");
const SCRIPT: &str = concat!(
    include_str!("../../page/files.js"),
    include_str!("../../page/view.js"),
    include_str!("../../page/page.js")
);
const WORKER: &str = include_str!("../../page/worker.js");
const STYLE: &str = concat!(include_str!("../../../screen/templates/report.css"), include_str!("../../page/page.css"));

fn main() -> Result<(), Box<dyn Error>> {
    let arguments = Vec::from_iter(env::args_os().skip(1));
    let [module, notices, out] = arguments.as_slice() else {
        return Err("usage: pack-checker MODULE NOTICES OUT".into());
    };
    // A page from the disk cannot start a worker that is a module.
    let mut bound = Bindgen::new()
        .input_path(module)
        .no_modules(true)?
        .remove_name_section(true)
        .remove_producers_section(true)
        .generate_output()?;
    let worker = format!("{}\n{WORKER}", bound.js());
    let module = miniz_oxide::deflate::compress_to_vec_zlib(&bound.wasm_mut().emit_wasm(), 6);
    let notices = String::from_utf8_lossy(&fs::read(notices)?).replace('&', "&amp;").replace('<', "&lt;");
    if [SCRIPT, &worker].iter().any(|script| script.contains("</script") || script.contains("<!--")) {
        return Err("a script has text that would end it early in HTML".into());
    }
    let parts = [
        ("@VERSION@", env!("CARGO_PKG_VERSION")),
        ("@SCRIPT_SHA256@", &STANDARD.encode(Sha256::digest(SCRIPT))),
        ("@STYLE@", STYLE),
        ("@SCRIPT@", SCRIPT),
        ("@WORKER@", &worker),
        ("@NOTICES@", &notices),
        ("@MODULE@", &STANDARD.encode(module)),
    ];
    let page = parts.into_iter().fold(PAGE.to_owned(), |page, (mark, part)| page.replace(mark, part));
    Ok(fs::write(out, page)?)
}
