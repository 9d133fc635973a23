// The state of the page, and what each action does.
/* global droppedItems, chosenItems, withItems, part, element, button, mapButton, cardOf, notChecked, rowOf, reportOf, save */

const WORKER_URL = URL.createObjectURL(new Blob([part("worker").textContent ?? ""], { type: "text/javascript" }));

/** @type {Item[]} */
let items = [];
/** @type {Worker | undefined} */
let worker;

/** INVARIANT: no verdict stays on the page once its files have changed, or its worker has failed. */
function reset() {
  if (worker) Object.assign(worker, { onmessage: null, onerror: null }).terminate();
  worker = undefined;
  for (const id of ["verdicts", "obstacle", "result", "report"]) part(id).replaceChildren();
  for (const id of ["memory", "screen", "working"]) part(id).hidden = true;
  showFiles([]);
}

/** Checks all files from the beginning. A new worker has all memory free again. */
function check() {
  reset();
  try {
    worker = new Worker(WORKER_URL);
    worker.onmessage = (event) => receive(event.data);
    worker.onerror = (event) => receive({ kind: "failed", problem: event.message ?? "it cannot be started" });
    const compared = /** @type {HTMLInputElement} */ (part("compared")).value;
    ask({ kind: "check", module: part("module").textContent ?? "", items, compared });
  } catch (error) {
    receive({ kind: "failed", problem: String(error) });
  }
}

/** @param {ToWorker} request */
function ask(request) {
  showProgress("Working", undefined);
  worker?.postMessage(request);
}

/** @param {FromWorker} message */
function receive(message) {
  if (message.kind === "progress") {
    showProgress(message.work, message.share);
    return;
  }
  part("working").hidden = true;
  part("screen").inert = false;
  if (message.kind === "overview") showOverview(message.overview);
  if (message.kind === "screened") showScreened(message.screened);
  if (message.kind === "failed") {
    const advice = "Its memory may be used up. Try fewer or smaller files, another browser, or the comity command.";
    giveUp(`the checker has failed (${message.problem})`, advice);
  }
}

/**
 * @param {string} problem
 * @param {string} advice
 */
function giveUp(problem, advice) {
  reset();
  const again = button("Check the files above again", check, "plain");
  part("verdicts").append(notChecked(problem, `Nothing is verified, and nobody is cleared. ${advice}`), again);
  again.focus();
}

/**
 * @param {string} work
 * @param {number | undefined} share
 */
function showProgress(work, share) {
  part("working").hidden = false;
  part("screen").inert = true;
  if (part("work").textContent !== work) part("work").textContent = work;
  if (share === undefined) part("progress").removeAttribute("value");
  else part("progress").setAttribute("value", String(share));
}

/** @param {Recognised[]} recognised */
function showFiles(recognised) {
  part("added").hidden = items.length === 0;
  const rows = items.map((item, at) =>
    rowOf(item, recognised[at], () => removeItem(item), (encoding) => chooseEncoding(item, encoding)));
  part("rows").replaceChildren(...rows);
}

/** @param {Overview} overview */
function showOverview({ files, verdicts, memory, obstacle }) {
  showFiles(files);
  const nothing = element("p", ["No agreed list and no dossier has been checked."]);
  part("verdicts").replaceChildren(...(verdicts.length > 0 ? verdicts.map(cardOf) : [nothing]));
  part("memory").hidden = memory === null;
  part("save-memory").onclick = () => save("comity-memory.json", new Blob([memory ?? ""]));
  part("obstacle").textContent = obstacle;
  part("screen").hidden = obstacle !== null;
  const customers = items.filter((_, at) => files[at].has_customers);
  const buttons = customers.map(({ path }) => button(`Screen ${path}`, () => screenCustomers({ file: path })));
  part("customers").replaceChildren(...buttons, buttons.length > 0 ? " or one name:" : "Add a file, or enter a name:");
}

/** @param {Whom} whom */
function screenCustomers(whom) {
  for (const id of ["result", "report"]) part(id).replaceChildren();
  ask({ kind: "screen", whom });
}

/** @param {Screened} screened */
function showScreened({ card, html, csv, proposed_map, file_stem: name, preview }) {
  const result = part("result");
  result.replaceChildren(cardOf(preview ? { ...card, text: "" } : card));
  if (html) result.append(button("Save the report", () => save(`${name}.html`, html)));
  if (csv) result.append(button("Save the CSV", () => save(`${name}.csv`, csv), "plain"));
  if (proposed_map) result.append(mapButton(proposed_map));
  if (preview) part("report").replaceChildren(...reportOf(preview));
  else if (html) result.append(element("p", ["The report is too long for this page: save it, and read it there."]));
  result.focus();
  result.scrollIntoView();
}

/** @param {Promise<Item[]>} added */
async function addItems(added) {
  reset();
  showProgress("Adding the files", undefined);
  try {
    const more = await added;
    items = withItems(items, more);
    check();
  } catch (error) {
    giveUp(`the files could not be added (${error})`, "Copy them to the disk, and use the buttons above.");
  }
}

/** @param {Item} item */
function removeItem(item) {
  items = items.filter((other) => other !== item);
  check();
  part("choose-files").focus({ preventScroll: true });
}

/**
 * @param {Item} item
 * @param {string} encoding
 */
function chooseEncoding(item, encoding) {
  item.encoding = encoding;
  check();
  part("choose-files").focus({ preventScroll: true });
}

for (const id of ["files", "folder"]) {
  const input = /** @type {HTMLInputElement} */ (part(id));
  part(`choose-${id}`).onclick = () => input.click();
  input.onchange = () => {
    addItems(chosenItems([...(input.files ?? [])]));
    // Otherwise the same file could not be chosen again.
    input.value = "";
  };
}
document.ondragover = (event) => event.preventDefault();
document.ondrop = (event) => {
  if (!event.dataTransfer?.types.includes("Files")) return;
  event.preventDefault();
  addItems(droppedItems(event.dataTransfer));
};
part("compare").onsubmit = (event) => {
  event.preventDefault();
  check();
};
part("one").onsubmit = (event) => {
  event.preventDefault();
  const fields = [...new FormData(/** @type {HTMLFormElement} */ (part("one")))];
  const filled = fields.map(([name, value]) => [name, String(value).trim()]).filter(([, value]) => value !== "");
  screenCustomers({ one: Object.fromEntries(filled) });
};
part("stop").onclick = () => giveUp("you have stopped the check", "");
part("no-script").remove();
check();
