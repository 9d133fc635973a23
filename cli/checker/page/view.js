// Makes the elements of the page. Texts from files become text nodes, and never markup.
/* exported part, button, cardOf, notChecked, rowOf, reportOf, save */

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
 * @param {Card} card
 * @returns {HTMLElement}
 */
function cardOf({ tone, heading, text, warnings, fields }) {
  const card = element("div", [element("h3", [heading])], `card ${tone}`);
  if (text) card.append(element("p", [text]));
  if (warnings.length > 0) {
    card.append(element("ul", warnings.map((warning) => element("li", [element("strong", ["Warning: "]), warning]))));
  }
  const terms = fields.flatMap(([label, lines]) => [element("dt", [label]), ...lines.map((it) => element("dd", [it]))]);
  if (terms.length > 0) card.append(element("dl", terms));
  return card;
}

/**
 * @param {string} problem
 * @param {string} text
 * @returns {HTMLElement}
 */
function notChecked(problem, text) {
  return cardOf({ tone: "caution", heading: `NOT CHECKED: ${problem}`, text, warnings: [], fields: [] });
}

/**
 * @param {Item} item
 * @param {Recognised | undefined} recognised
 * @param {() => void} remove
 * @returns {HTMLElement}
 */
function rowOf(item, recognised, remove) {
  const action = button("Remove", remove, "plain");
  action.setAttribute("aria-label", `Remove ${item.path}`);
  return element("tr", [
    element("td", [element("bdi", [item.path])]),
    element("td", [recognised?.words ?? "Not checked"], recognised?.is_usable === false ? "caution" : ""),
    element("td", [action], "controls"),
  ]);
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
