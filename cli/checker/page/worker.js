// Runs the WebAssembly, so that the page stays responsive. It inherits the page's content security policy.
/* global wasm_bindgen */
/* exported readPiece, tellProgress */

const PREVIEW_MAX_CHARS = 500_000;
const PROGRESS_INTERVAL_MS = 100;

/** @type {File[]} */
const mounted = [];
/** @type {wasm_bindgen.Checker} */
let checker;
let lastProgressMs = 0;

/** @param {FromWorker} message */
function tell(message) {
  postMessage(message);
}

/**
 * @param {number} file
 * @param {bigint} start
 * @param {bigint} end
 * @returns {Uint8Array | undefined}
 */
function readPiece(file, start, end) {
  try {
    return new Uint8Array(new FileReaderSync().readAsArrayBuffer(mounted[file].slice(Number(start), Number(end))));
  } catch {
    return undefined;
  }
}

/**
 * @param {string} work
 * @param {number | undefined} share
 */
function tellProgress(work, share) {
  if (share === undefined || performance.now() - lastProgressMs >= PROGRESS_INTERVAL_MS) {
    lastProgressMs = performance.now();
    tell({ kind: "progress", work, share });
  }
}

/**
 * @param {string} base64
 * @returns {Promise<ArrayBuffer>}
 */
function unpacked(base64) {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length).map((_, at) => text.charCodeAt(at));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"))).arrayBuffer();
}

/**
 * @param {ToWorker} request
 * @returns {Promise<FromWorker>}
 */
async function answer(request) {
  const now = BigInt(Date.now());
  if (request.kind === "screen") {
    const { card, html, csv, proposed_map, file_stem } = JSON.parse(checker.screen(JSON.stringify(request.whom), now));
    const screened = {
      card,
      proposed_map,
      file_stem,
      html: html && new Blob([html], { type: "text/html" }),
      csv: csv && new Blob([csv], { type: "text/csv" }),
      preview: html?.length <= PREVIEW_MAX_CHARS ? html : null,
    };
    return { kind: "screened", screened };
  }
  await wasm_bindgen({ module_or_path: await unpacked(request.module) });
  for (const { path, file } of request.items.flatMap((item) => item.files)) {
    wasm_bindgen.mount(mounted.length, path, BigInt(file.size), BigInt(Math.max(0, Math.round(file.lastModified))));
    mounted.push(file);
  }
  const encodings = Object.fromEntries(request.items.map((item) => [item.path, item.encoding]));
  const given = { paths: request.items.map((item) => item.path), encodings, compared: request.compared };
  checker = new wasm_bindgen.Checker(JSON.stringify(given), now);
  return { kind: "overview", overview: JSON.parse(checker.overview()) };
}

// A panic and exhausted memory are traps, which arrive here as exceptions.
onmessage = (event) => answer(event.data).then(tell, (error) => tell({ kind: "failed", problem: String(error) }));
