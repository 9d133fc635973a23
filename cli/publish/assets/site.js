// Judges measures by today, which is later than the list, and offers to copy numbers. Every page says all that it has to without this.
"use strict";
(() => {
  // A clock that is behind the list's is wrong.
  const now = new Date(Math.max(Date.now(), Date.parse(window.comityListTime ?? "1970-01-01")));
  const today = now.toISOString().slice(0, 10);
  const show = (element, isShown) => { element.hidden = !isShown; };

  // The style sheet shows this time, too, but what it shows cannot be copied.
  for (const time of document.querySelectorAll(".list-time")) {
    time.textContent = window.comityListTimes?.[document.documentElement.lang] ?? "";
  }

  // As the page itself writes dates.
  const article = document.querySelector("[data-months]");
  const date = (at) => {
    const day = document.documentElement.lang === "fr" && at.getUTCDate() === 1 ? "1er" : at.getUTCDate();
    return `${day} ${article.dataset.months.split("|")[at.getUTCMonth()]} ${at.getUTCFullYear()}`;
  };
  const tell = (selector, text) => {
    for (const note of document.querySelectorAll(selector)) {
      note.querySelector("time").textContent = text;
      show(note, true);
    }
  };

  const standing = ({ from, until, ended }) => {
    if ((ended && ended <= today) || (until && until < today)) return "over";
    if (!from) return "nothing";
    return from > today ? "later" : "now";
  };

  const inForce = new Set();
  const measures = document.querySelectorAll(".measure");
  for (const measure of measures) {
    const stands = standing(measure.dataset);
    if (stands === "now") inForce.add(measure.dataset.of);
    for (const word of measure.querySelectorAll("[data-stands]")) show(word, word.dataset.stands === stands);
    for (const duties of measure.querySelectorAll("[data-duties]")) show(duties, stands === "now" || stands === "later");
  }
  let hasChanged = false;
  for (const state of document.querySelectorAll("[data-state]")) {
    hasChanged ||= state.hidden === inForce.has(state.dataset.state);
    show(state, inForce.has(state.dataset.state));
  }
  for (const none of document.querySelectorAll("[data-no-state]")) show(none, inForce.size === 0);
  const isOver = [...measures].every((measure) => ["over", "nothing"].includes(standing(measure.dataset)));
  for (const ended of document.querySelectorAll("[data-all-ended]")) show(ended, isOver);
  if (measures.length > 0) {
    for (const judged of document.querySelectorAll("[data-judged]")) show(judged, false);
    for (const since of document.querySelectorAll("[data-since]")) show(since, !hasChanged);
    tell("[data-today]", date(now));
  }

  if (!article?.dataset.copyWord || !navigator.clipboard) return;
  for (const text of document.querySelectorAll("[data-copy]")) {
    const button = document.createElement("button");
    button.type = "button";
    button.textContent = article.dataset.copyWord;
    button.setAttribute("aria-label", `${article.dataset.copyWord}: ${text.textContent}`);
    button.addEventListener("click", async () => {
      await navigator.clipboard.writeText(text.textContent);
      button.textContent = article.dataset.copiedWord;
      button.setAttribute("aria-label", article.dataset.copiedWord);
    });
    text.after(button);
  }
})();
