//! The border to JavaScript. Requests and answers are JSON, whose types are in `page/types.d.ts`, too.

use std::io;
use std::path::Path;
use std::rc::Rc;
use std::time::{Duration, SystemTime};

use comity_core::Timestamp;
use wasm_bindgen::prelude::{JsError, wasm_bindgen};

use crate::workspace::Desk;

#[wasm_bindgen]
extern "C" {
    /// `None` if the browser cannot read it.
    #[wasm_bindgen(js_name = readPiece)]
    fn read_piece(file: u32, start: u64, end: u64) -> Option<Vec<u8>>;

    #[wasm_bindgen(js_name = tellProgress)]
    fn tell_progress(work: &str, share: Option<f64>);
}

/// Gives a path to the worker's file with this number.
#[wasm_bindgen]
pub fn mount(file: u32, path: &str, bytes: u64, modified_ms: u64) {
    let changed = || io::Error::other("it was changed or moved after you added it: remove it here, and add it again");
    let read = move |start, end| read_piece(file, start, end).ok_or_else(changed);
    let modified = SystemTime::UNIX_EPOCH + Duration::from_millis(modified_ms);
    comity_system::dropped::mount(Path::new(path), bytes, modified, Rc::new(read));
}

/// One set of files. For another set, the page starts a new worker.
#[wasm_bindgen]
pub struct Checker(Desk);

#[wasm_bindgen]
impl Checker {
    /// Recognises the files, and checks the list and the dossiers.
    #[wasm_bindgen(constructor)]
    pub fn new(given: &str, now_ms: i64) -> Result<Self, JsError> {
        Ok(Self(Desk::new(&serde_json::from_str(given)?, time(now_ms)?, tell_progress)))
    }

    /// What was found.
    pub fn overview(&self) -> Result<String, JsError> {
        Ok(serde_json::to_string(&self.0.overview)?)
    }

    /// Screens one name, or a file.
    pub fn screen(&mut self, whom: &str, now_ms: i64) -> Result<String, JsError> {
        Ok(serde_json::to_string(&self.0.screen(&serde_json::from_str(whom)?, time(now_ms)?))?)
    }
}

fn time(ms: i64) -> Result<Timestamp, JsError> {
    Timestamp::from_micros(ms.saturating_mul(1_000)).ok_or_else(|| JsError::new("this computer's clock is wrong"))
}
