// Makes the elements of the page. Texts from files become text nodes, and never markup.
/* exported part, button, mapButton, cardOf, notChecked, rowOf, reportOf, save */

/**
 * @param {string} id
 * @returns {HTMLElement}
 */
function part(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * @param {string} tag
 * @param {(Node | string)[]} children
 * @param {string} [className]
 * @returns {HTMLElement}
 */
function element(tag, children, className = "") {
  const made = Object.assign(document.createElement(tag), { className });
  made.append(...children);
  return made;
}

/**
 * @param {string} label
 * @param {() => void} onclick
 * @param {string} [className]
 * @returns {HTMLElement}
 */
function button(label, onclick, className) {
  return Object.assign(element("button", [label], className), { type: "button", onclick });
}

/**
 * @param {string} map
 * @returns {HTMLElement}
 */
function mapButton(map) {
  return button("Save a map of its columns", () => save("map.toml", new Blob([map])), "plain");
}

/**
 * @param {Card} card
 * @returns {HTMLElement}
 */
function cardOf({ tone, heading, text, warnings, fields, changes, checked, report }) {
  const card = element("div", [element("h3", [heading])], `card ${tone}`);
  if (text) card.append(element("p", [text]));
  if (warnings.length > 0) {
    card.append(element("ul", warnings.map((warning) => element("li", [element("strong", ["Warning: "]), warning]))));
  }
  if (fields.length > 0) card.append(termsOf(fields));
  if (report) {
    const name = `${report.subject}-report-${new Date().toISOString().slice(0, 10)}.html`;
    const file = new Blob([report.html], { type: "text/html" });
    card.append(button(`Save the ${report.subject}’s report`, () => save(name, file)));
  }
  if (changes.length > 0) card.append(element("h4", ["Changed since"]), tableOf(changes));
  if (checked.length > 0) card.append(element("h4", ["What was checked"]), termsOf(checked));
  return card;
}

/**
 * @param {Field[]} fields
 * @returns {HTMLElement}
 */
function termsOf(fields) {
  const terms = fields.flatMap(([label, lines]) => [element("dt", [label]), ...lines.map((it) => element("dd", [it]))]);
  return element("dl", terms);
}

/**
 * @param {ChangeRow[]} changes
 * @returns {HTMLElement}
 */
function tableOf(changes) {
  /** @type {(children: (Node | string)[], scope: string) => HTMLElement} */
  const header = (children, scope) => Object.assign(element("th", children), { scope });
  /** @type {(lines: string[]) => HTMLElement} */
  const cell = (lines) => element("td", lines.map((line) => element("div", [element("bdi", [line])])));
  const rows = changes.map(({ what, by, before, after }) =>
    element("tr", [header([what, element("div", [by], "small")], "row"), cell(before), cell(after)]));
  const headings = element("tr", ["What", "Before", "After"].map((heading) => header([heading], "col")));
  return element("table", [element("thead", [headings]), element("tbody", rows)]);
}

/**
 * @param {string} problem
 * @param {string} text
 * @returns {HTMLElement}
 */
function notChecked(problem, text) {
  const heading = `NOT CHECKED: ${problem}`;
  return cardOf({ tone: "caution", heading, text, warnings: [], fields: [], changes: [], checked: [], report: null });
}

/**
 * @param {Item} item
 * @param {Recognised | undefined} recognised
 * @param {() => void} remove
 * @param {(encoding: string) => void} choose
 * @returns {HTMLElement}
 */
function rowOf(item, recognised, remove, choose) {
  const action = button("Remove", remove, "plain");
  action.setAttribute("aria-label", `Remove ${item.path}`);
  const controls = [action];
  if (recognised?.proposed_map) controls.push(mapButton(recognised.proposed_map));
  if (recognised?.encodings.length) controls.push(encodingChoice(item, recognised.encodings, choose));
  return element("tr", [
    element("td", [element("bdi", [item.path])]),
    element("td", [recognised?.words ?? "Not checked"], recognised?.is_usable === false ? "caution" : ""),
    element("td", controls, "controls"),
  ]);
}

/**
 * A button applies the choice, because the arrow keys change it at each step.
 * @param {Item} item
 * @param {Recognised["encodings"]} encodings
 * @param {(encoding: string) => void} choose
 * @returns {HTMLElement}
 */
function encodingChoice(item, encodings, choose) {
  const select = document.createElement("select");
  for (const [name, users] of encodings) select.add(new Option(`${name}: ${users}`, name, false, name === item.encoding));
  const apply = button("Read it in this encoding", () => choose(select.value), "plain");
  return element("div", [element("label", ["Encoding ", select]), apply], "encoding");
}

/**
 * The report without its title and outcome, which the page has already. Its template has escaped every name.
 * @param {string} html
 * @returns {Element[]}
 */
function reportOf(html) {
  const report = new DOMParser().parseFromString(html, "text/html");
  return [...report.querySelectorAll("main > :not(h1, .outcome)")];
}

/**
 * @param {string} name
 * @param {Blob} contents
 */
function save(name, contents) {
  Object.assign(document.createElement("a"), { download: name, href: URL.createObjectURL(contents) }).click();
}
