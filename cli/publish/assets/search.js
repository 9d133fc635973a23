// Finds entries and incidents by what is typed. The index is read once somebody types, and nothing leaves the browser.
"use strict";
(() => {
  const SHOWN_MAX = 50;
  const PRINTED_MAX = 1000;
  const EXCERPT_WORDS = 12;
  const form = document.querySelector("form[role=search]");
  const output = document.querySelector(".search");
  const part = (name) => output.querySelector(`[data-${name}]`);
  const input = form.querySelector("input");
  const language = ["en", "fr", "ar"].indexOf(document.documentElement.lang);
  let things = null;

  // A letter that the index does not have is taken without its marks: ḥ is h.
  const unmarked = (letter) => letter.normalize("NFD").replace(/\p{M}/gu, "").normalize("NFC");
  const latinLetter = (letter) => comityIndex.letters[letter] ?? comityIndex.letters[unmarked(letter)] ?? unmarked(letter);
  // Latin letters and digits, in small ones.
  const latin = (text) => {
    let written = "";
    for (const letter of text.normalize("NFKC")) written += letter < "\u0080" ? letter : latinLetter(letter);
    return written.toLowerCase();
  };
  // Korean and Chinese names have no spaces, so each syllable counts as a word.
  const SYLLABLE = /[\uAC00-\uD7A3\p{Script=Han}]/gu;
  const words = (text) => latin(text.normalize("NFKC").replace(SYLLABLE, " $& ").replace(/[\u0640\u064B-\u0652]/g, "").replace(/(^|[^\p{L}])[اٱ]ل(?=\p{L}{3})/gu, "$1")).replace(/['’ʻʼ`´ʿʾ]/g, "").split(/[^\p{L}\p{N}]+/u).filter((word) => word);
  const joined = (text) => latin(text).replace(/[^\p{L}\p{N}]/gu, "");

  const remembered = (work) => {
    const known = new Map();
    return (word) => {
      if (!known.has(word)) known.set(word, work(word));
      return known.get(word);
    };
  };

  // The consonants that letters can stand for in English, French, German and Polish. `X` is the sound of sh and ch, `J` that of j and zh, and `h`
  // that of kh, too. Scripts differ in b and p, d and t, f and v, s and z, so each pair is one.
  const SOUNDS = {
    stsch: ["X"], tsch: ["X", "tX"], dsch: ["J"], stch: ["X"], tch: ["X", "tX"], sch: ["X", "J", "sh"], dzh: ["J", "tJ"],
    sh: ["X", "sh"], ch: ["X", "h"], sz: ["X"], cz: ["X"], zh: ["J", "sh"], dj: ["J", "t", "tJ"], dz: ["ts", "J"],
    kh: ["h", "k", "kh"], gh: ["g"], ph: ["f"], th: ["t", "s", "th"], dh: ["t", "s", "th"], ck: ["k", "tsk"],
    c: ["k", "ts", "s"], g: ["g", "J"], j: ["J", ""], q: ["k", "g"], w: ["f", ""], x: ["ks"], z: ["s", "ts"], d: ["t"], p: ["b"], v: ["f"],
    a: [""], e: [""], i: [""], o: [""], u: [""], y: [""],
  };
  const LETTERS = new RegExp(`${Object.keys(SOUNDS).join("|")}|.`, "gu");
  const READINGS_MAX = 64;
  // A word's consonants in each way to read it, with an article or "servant of the" before it and without.
  const readings = remembered((word) => {
    if (/\p{N}/u.test(word)) return [];
    const forms = new Set([word, word.replace(/^(a?bd[aeiou]{0,2}l?|[aeu]l)(?=.{3})/, "")]);
    return [...forms].flatMap((form) => {
      let read = [""];
      for (const letters of form.match(LETTERS)) {
        const sounds = SOUNDS[letters] ?? [letters];
        read = sounds.flatMap((sound) => read.map((before) => before + sound)).slice(0, READINGS_MAX);
      }
      // Whether a consonant is doubled, or an h ends a word, depends on who writes it.
      return read.map((sounds) => sounds.replace(/(.)\1+/g, "$1").replace(/(.)h$/, "$1")).filter((sounds) => sounds);
    });
  });
  // Letters that have another sound than their nearest Latin one. Ukrainian and Belarusian speak г as h, Persian and Urdu ض as z. Hebrew ו can be a vowel.
  const SPOKEN = { š: "sh", ş: "sh", ș: "sh", č: "ch", ć: "ch", ç: "ch", ž: "zh", ż: "zh", ǧ: "j", г: "h", ض: "z", ו: "w" };
  // The beginnings, vowels and ends of Korean syllables in the order of Unicode, as sanctions lists write them: 김정남 is Kim Jong Nam.
  const KOREAN = [
    "k kk n t tt r m p pp s ss  j jj ch k t p h",
    "a ae ya yae o e yo ye o wa wae oe yo u wo we wi yu u ui i",
    " k k k n n n t l k m l l l p l m p p t t ng t t k t p t",
  ].map((sounds) => sounds.split(" "));
  const korean = (syllable) => {
    const at = syllable.charCodeAt(0) - 0xAC00;
    return ` ${KOREAN[0][Math.floor(at / 588)]}${KOREAN[1][Math.floor(at / 28) % 21]}${KOREAN[2][at % 28]} `;
  };
  // Greek writes d and b with two letters. Two Korean family names have a customary spelling with other consonants.
  const SPELLED = { ντ: "d", μπ: "b", park: "pak", lee: "ri", yi: "ri", 이: "리" };
  const spoken = (text) => text.normalize("NFC").toLowerCase()
    .replace(/ντ|μπ|\b(?:park|lee|yi)\b|(?<!\S)이/g, (letters) => SPELLED[letters])
    .replace(/[\uAC00-\uD7A3]/g, korean)
    .replace(/\P{ASCII}/gu, (letter) => SPOKEN[letter] ?? letter);
  // A Korean or Chinese name's words with two syllables as one, as given names are often written: Wang Jianguo.
  const pairs = (name, syllables) => (name.search(SYLLABLE) < 0 ? [] : syllables.slice(1).map((next, at) => syllables[at] + next));
  // The words, with "of God" and "of the faith" joined to the word before: Najib Allah is Najibullah, Nur al-Din is Noureddine.
  const compounds = (text) => words(text).join(" ").replace(/ (?:[aeu][ld] ?)?(d[iy]ne?|deen)\b| ([aeu]?lla?h?)\b/g, "$1$2").split(" ").filter((word) => word);
  const PARTICLES = new Set(["al", "el", "ul", "ur", "ibn", "bin", "ben", "bn", "abd", "bd", "abdul", "abdur", "abdel", "abdoul", "abu", "abou", "bint", "ar", "as", "ash", "ach", "asch", "an", "at", "ad", "az", "de", "von", "van", "der"]);

  // Titles, ranks, legal forms and the commonest words of firms. They hide no entry, and find none by themselves.
  const MINOR = new Set(`mr mrs ms dr prof professor sir sheikh haji mullah monsieur madame herr frau general generale
    gen major maj brigadier brig colonel col lieutenant lt captain capt capitaine commander commandant admiral marshal
    minister president director engineer the of and m v mv ltd limited llc inc plc co corp corporation company gmbh ag sa
    sarl sal bv ooo oao zao jsc pjsc fze pte pvt group holding trading international`.split(/\s+/));

  // Whether two words differ by one letter that is wrong, missing, or swapped with the next.
  const differByOne = (a, b) => {
    if (a.length < b.length) return differByOne(b, a);
    if (a === b || a.length - b.length > 1) return false;
    let at = 0;
    while (a[at] === b[at]) at++;
    if (a.length > b.length) return a.slice(at + 1) === b.slice(at);
    const isSwapped = a[at] === b[at + 1] && a[at + 1] === b[at] && a.slice(at + 2) === b.slice(at + 2);
    return isSwapped || a.slice(at + 1) === b.slice(at + 1);
  };

  // How alike two words are written, from 0 to 1: the share of their letters that both have in the same order.
  const likeness = (a, b) => {
    let common = new Array(b.length + 1).fill(0);
    for (const letter of a) {
      const next = [0];
      for (let at = 0; at < b.length; at++) next.push(letter === b[at] ? common[at] + 1 : Math.max(next[at], common[at + 1]));
      common = next;
    }
    return (2 * common[b.length]) / (a.length + b.length);
  };

  const months = form.dataset.monthNames.split("|");
  // As the pages write it: `2017-04-01` is `1 April 2017`.
  const written = (dates) => dates.replace("/", " – ").replace(/(\d{4})(?:-(\d\d))?(?:-(\d\d))?(~?)/g, (_, year, month, day, about) => {
    const first = document.documentElement.lang === "fr" && day === "01" ? "1er" : Number(day ?? 0);
    return [about && form.dataset.about, first, months[month - 1], year].filter((part) => part).join(" ");
  });
  // Whether a word is a year, month or day of `1961-02-07`, `1960/1962` or `1961~`.
  const isOfDate = (word, dates) => {
    const numbers = dates.match(/\d+/g).map(Number);
    const years = dates.match(/\d{4}/g).map(Number);
    const about = dates.includes("~") ? 1 : 0;
    return numbers.includes(Number(word)) || (years[0] - about <= Number(word) && Number(word) <= years.at(-1) + about);
  };

  const wordsOfName = (name) => [name, spoken(name)].flatMap((form) => {
    const each = words(form);
    return [...each, ...compounds(form), ...pairs(name, each)];
  });

  const prepare = () => {
    const { entries, forged, incidents, regions } = comityIndex;
    const told = (codes) => codes.flatMap((code) => [code, ...(regions[code] ?? [])]);
    const places = incidents.map(([, place, day, , agents]) => [place, written(day), ...agents].join(", "));
    const wordsOfOthers = remembered(words);
    const thing = (path, notes, isListed, names, numbers, others, born) => ({
      path, isListed, born, names,
      typedNumbers: numbers,
      title: names[0] ?? numbers[0],
      notes: notes.filter((note) => note),
      words: [...new Set(names.flatMap(wordsOfName))],
      numbers: numbers.map(joined),
      wholes: names.map(joined),
      others: others.flatMap(wordsOfOthers),
    });
    const standings = [form.dataset.left, "", form.dataset.merged, form.dataset.annulled, form.dataset.withheld];
    const paragraphs = {};
    for (const [text, ids] of Object.entries(comityIndex.reasons)) {
      for (const id of ids) (paragraphs[id] ??= []).push(text);
    }
    things = entries.map(([id, standing, names, numbers, countries, states, attacks, born, positions]) => {
      const notes = [names.length > 0 && id, standings[standing],
        ...born.slice(0, 3).map(written), ...countries.slice(0, 3).map((code) => regions[code]?.[language])];
      const others = [...told(countries), ...told(states), ...attacks.flatMap((at) => [places[at], incidents[at][2]]), ...born.map(written)];
      const entry = thing(`entry/${id}.html`, notes, standing === 1 ? 1 : 0, names, [id, ...numbers], others, born);
      const details = [...positions.map((text) => [form.dataset.function, text]), ...attacks.map((at) => [form.dataset.incident, places[at]])];
      entry.events = comityIndex.events?.[id] ?? [];
      entry.paragraphs = [...entry.events, ...(paragraphs[id] ?? [])];
      return Object.assign(entry, { forged: forged[id]?.map(joined), positions: positions.flatMap(wordsOfOthers), details });
    });
    for (const [page, place, day, country, agents] of incidents) {
      const notes = [form.dataset.incident, written(day), regions[country]?.[language]];
      things.push(thing(`incident/${page}/index.html`, notes, 1, [place, ...agents], [day], [written(day), ...told(country ? [country] : [])], null));
    }
  };

  const SAME_WORD = 8;
  // A word that fits so well can find an entry although another word does not fit.
  const TELLING = 5;
  const CLOSE = 4;
  // No other fit has exactly this value.
  const MISSPELT = CLOSE + 1e-6;
  // A shorter word with a wrong letter is often another name.
  const MISSPELT_LETTERS_MIN = 5;
  // Gives a function that says how well a word that is looked for fits a word of a name: 0 is not at all.
  const fitsName = (word, asSpoken, isAlone) => {
    const read = new Set([word, asSpoken].flatMap(readings));
    const hasVowels = (letters) => /[aeiou]/.test(letters);
    return remembered((known) => {
      if (known === word) return SAME_WORD;
      if (known === asSpoken) return 7;
      if (known.startsWith(word)) return 6;
      const both = readings(known).filter((sounds) => read.has(sounds));
      if (both.length === 0) {
        const isLong = Math.max(word.length, known.length) >= MISSPELT_LETTERS_MIN && !/\p{N}/u.test(word);
        return isLong && (differByOne(word, known) || differByOne(asSpoken, known)) ? MISSPELT : 0;
      }
      const alike = Math.max(likeness(word, known), likeness(asSpoken, known));
      // One consonant alone says little, unless a script writes no more: Ali is علي.
      const isTooLittle = isAlone && both.every((sounds) => sounds.length < 2) && hasVowels(word) && hasVowels(known) && alike < 0.6;
      return isTooLittle ? 0 : 2 + 3.9 * alike;
    });
  };

  // How well it fits anything else that is known.
  const fitsOthers = (thing, word) => {
    if (/^\d+$/.test(word) && thing.born?.some((dates) => isOfDate(word, dates))) return 7;
    if (thing.others.includes(word)) return 5.5;
    if (word.length > 3 && thing.numbers.some((number) => number.includes(word))) return 5;
    // A position can name somebody else, so a similar name comes first.
    if (thing.positions?.includes(word)) return 4;
    if (thing.others.some((known) => known.startsWith(word))) return 3;
    return word.length > 3 && thing.positions?.some((known) => known.startsWith(word)) ? 1.5 : 0;
  };

  // The words of a text without the s of a plural, each between spaces.
  const stem = remembered((run) => words(run).map((word) => `${word.replace(/(?<=...)s$/, "")} `).join(""));
  const stems = (text) => ` ${text.split(/[\s'’]+/).map(stem).join("")}`;
  const stemsOfParagraph = remembered(stems);
  // The part of a paragraph around the first place that has these stems.
  const excerpt = (paragraph, wanted) => {
    const runs = paragraph.split(/\s+/);
    const has = (from, to) => stems(runs.slice(Math.max(0, from), to).join(" ")).includes(wanted);
    const at = Math.max(0, runs.findIndex((_, last) => has(last - EXCERPT_WORDS, last + 1)));
    const [from, to] = [Math.max(0, at - EXCERPT_WORDS), at + EXCERPT_WORDS];
    return `${from > 0 ? "… " : ""}${runs.slice(from, to).join(" ")}${to < runs.length ? " …" : ""}`;
  };

  // The entries with the words in their reasons or events, first those that have them in a row.
  const findInReasons = (text, candidates) => {
    const phrase = stems(text).trim();
    // Only the last of words in a row may be unfinished.
    const inRow = /\S{4}$/.test(phrase) ? ` ${phrase}` : ` ${phrase} `;
    const each = phrase.split(" ").map((word) => ` ${word} `);
    const found = candidates.flatMap((thing) => {
      const having = (wanted) => thing.paragraphs?.find((paragraph) => stemsOfParagraph(paragraph).includes(wanted));
      const wanted = phrase && (having(inRow) ? inRow : each.every(having) && each[0]);
      // Events are shown whole, so that an acquittal is never cut off.
      const passage = () => thing.events.includes(having(wanted))
        ? [[form.dataset.events, thing.events[language]]]
        : [[form.dataset.reasons, excerpt(having(wanted), wanted)]];
      return wanted ? [[wanted === inRow ? 2 : 1, thing, passage]] : [];
    });
    return found.sort(([a], [b]) => b - a);
  };

  // A score below 1: only some of the words fit, or one is misspelt.
  const isPartial = (score) => score < 1;

  // The things that fit, each with its score and a function that says why, the best first.
  const find = (text) => {
    const whole = joined(text);
    const digits = whole.match(/^[a-z]+(\d{6,})$/)?.[1];
    // The end of an entry's address, if its number is typed without the prefix or the zeros: `2027-11`.
    const [, year, serial] = latin(text).trim().match(/^(?:[a-z]+\W*)?(\d{4})[\s/-]+(\d+)$/) ?? [];
    const entryNumber = year && `-${year}-${String(Number(serial)).padStart(4, "0")}.html`;
    const asSpoken = compounds(spoken(text));
    const typed = compounds(text).map((word, at) => [word, asSpoken[at] ?? word]);
    const meant = typed.filter(([word]) => !PARTICLES.has(word));
    const looked = meant.length > 0 ? meant : typed;
    const isYear = (word) => /^(19|20)\d\d$/.test(word);
    const hasYear = looked.some(([word]) => isYear(word));
    const isDate = looked.map(([word]) => hasYear && (isYear(word) || /^(\d\d?|1er)$/.test(word) || months.flatMap(words).includes(word)));
    const fits = looked.map(([word, other]) => fitsName(word, other, isDate.filter((is) => !is).length === 1));
    // A word of another script may lack its vowels, so it is shorter and fits less well: عمر is "mr".
    const isLatin = looked.map(([word]) => unmarked(text).toLowerCase().includes(word));
    const telling = isLatin.map((is) => (is ? { fit: TELLING, letters: 4 } : { fit: CLOSE + 0.1, letters: 3 }));
    const byWords = (thing) => {
      const ofName = fits.map((fit) => thing.words.reduce((best, known) => Math.max(best, fit(known)), 0));
      // A date never hides an entry whose name fits, since the list may have none or another. It puts those first that have it.
      const isNamed = thing.born && ofName.some((fit, at) => fit && !isDate[at]);
      const each = looked.map(([word], at) => Math.max(ofName[at], fitsOthers(thing, word), isNamed && isDate[at] ? 1 : 0));
      const mean = each.reduce((sum, one) => sum + one, 0) / each.length;
      if (!each.includes(0)) return (each.includes(MISSPELT) ? mean / 10 : mean) || 0;
      // A title, a legal form or one word that the list does not have hides nobody. Nor do more, if half of all fit.
      const main = [...looked.keys()].filter((at) => !isDate[at] && !(isLatin[at] && MINOR.has(looked[at][0])));
      const unfit = main.filter((at) => !each[at]).length;
      const close = main.filter((at) => ofName[at] >= CLOSE).length;
      // Many share a given name, which stands after the comma if there is one.
      const isSurname = (at) => thing.names.some((name) => wordsOfName(name.split(",")[0]).some((known) => fits[at](known) >= telling[at].fit));
      const isTelling = (at) => ofName[at] >= telling[at].fit && looked[at][0].length >= telling[at].letters && isSurname(at);
      const isEnough = close >= 2 ? unfit <= close : close === 1 && (unfit === 0 || (unfit === 1 && main.some(isTelling)));
      return isEnough ? mean / 10 : 0;
    };
    const score = (thing) => {
      if (whole.length > 3 && thing.numbers.includes(whole)) return 100;
      if (entryNumber && thing.path.endsWith(entryNumber)) return 90;
      // A whole number counts whatever stands beside it: `Passport N0000012`.
      if (looked.some(([word]) => word.length > 4 && /\p{N}/u.test(word) && thing.numbers.includes(word))) return 50;
      // And so it does behind letters: `IMO9074729`.
      if (digits && thing.numbers.includes(digits)) return 40;
      if (whole && thing.wholes.includes(whole)) return 10;
      const isPart = whole.length > 3 && [thing.numbers, thing.wholes].some((texts) => texts.some((known) => known.includes(whole)));
      return Math.max(isPart ? 5 : 0, byWords(thing));
    };
    // Labels and texts: the number, the fewest names, and the positions and attacks that have the words.
    const reasons = (thing) => {
      const label = (isExact) => (isExact ? form.dataset.matched : form.dataset.approximately);
      const parts = [whole, digits ?? "", ...looked.map(([word]) => word).filter((word) => !isYear(word))].filter((part) => part.length > 3 && /\p{N}/u.test(part));
      const number = thing.typedNumbers.find((it) => [whole, ...parts].includes(joined(it)));
      const same = number ?? thing.names[thing.wholes.indexOf(whole)];
      if (same) return [[label(true), same]];
      const names = thing.names.map((name) => [name, fits.map((fit) => Math.max(0, ...wordsOfName(name).map(fit)))]);
      const ofNames = looked.map(([word], at) => names.some(([, each]) => each[at] > fitsOthers(thing, word)));
      const said = [];
      for (let open = [...looked.keys()].filter((at) => ofNames[at]); open.length > 0; ) {
        const sum = ([, each]) => open.reduce((all, at) => all + each[at], 0);
        const [name, each] = names.reduce((best, next) => (sum(next) > sum(best) ? next : best));
        said.push([label(said.length === 0 && open.every((at) => each[at] === SAME_WORD)), name]);
        open = open.filter((at) => !each[at]);
      }
      const rest = looked.filter((_, at) => !ofNames[at]).map(([word]) => word);
      said.push(...(thing.details ?? []).filter(([, text]) => words(text).some((known) => rest.some((word) => known.startsWith(word)))).slice(0, 3));
      const within = [...thing.typedNumbers, ...thing.names].find((it) => [whole, ...parts].some((part) => part.length > 3 && joined(it).includes(part)));
      return said.length === 0 && within ? [[label(false), within]] : said;
    };
    const found = things.map((thing) => [score(thing), thing, reasons]).filter(([fit]) => fit);
    // Where two fit as well, they stay in the order of the index.
    return found.sort(([a, first], [b, second]) => isPartial(a) - isPartial(b) || b + second.isListed - a - first.isListed);
  };

  // Whether the number of one of its forged documents was typed, or a part of one that is not the whole of another number.
  const isForged = (thing, text) => {
    const whole = joined(text);
    const parts = [whole, ...words(text)].filter((part) => part.length > 3 && /\p{N}/u.test(part) && !thing.numbers.includes(part));
    return thing.forged?.some((number) => whole.includes(number) || parts.some((part) => number.includes(part)));
  };

  const bdi = (text) => Object.assign(document.createElement("bdi"), { textContent: text });
  const row = ([score, thing, reasons]) => {
    const link = Object.assign(document.createElement("a"), { href: thing.path });
    const title = bdi(thing.title);
    title.lang = "";
    link.append(title);
    const note = Object.assign(document.createElement("span"), { className: "note" });
    const warnings = [isPartial(score) && form.dataset.partly, isForged(thing, input.value) && form.dataset.forged];
    const notes = [...warnings.filter((warning) => warning), ...thing.notes];
    note.append(...notes.flatMap((text) => [" · ", bdi(text)]).slice(1));
    const item = document.createElement("li");
    item.append(link, " ", note);
    for (const [label, text] of reasons(thing)) {
      item.appendChild(document.createElement("p")).append(label, form.dataset.colon, Object.assign(bdi(text), { lang: "" }));
    }
    return item;
  };

  const show = (most = SHOWN_MAX) => {
    // INVARIANT: before the index is there, nothing that needs it is called.
    const isAsked = /[\p{L}\p{N}]/u.test(input.value);
    const found = isAsked && things ? find(input.value) : [];
    // Reasons can name somebody else, so they come last, and never pass for a match of the name.
    const matching = new Set(found.map(([, thing]) => thing));
    if (isAsked && things) found.push(...findInReasons(input.value, things.filter((thing) => !matching.has(thing))));
    part("only-reasons").hidden = matching.size > 0 || found.length === 0;
    part("loading").hidden = !isAsked || things !== null;
    part("found").hidden = found.length === 0;
    part("count").textContent = found.length.toLocaleString(["en", "fr", "ar-u-nu-latn"][language]);
    part("nothing").hidden = !isAsked || things === null || found.length > 0;
    part("more").hidden = found.length <= most;
    part("results").replaceChildren(...found.slice(0, most).map(row));
    output.classList.toggle("asked", isAsked);
    part("query").textContent = input.value;
    part("print").hidden = !isAsked || things === null;
    if (things === null) return;
    const [size, root, times] = comityIndex.position;
    const time = `${new Date().toISOString().slice(0, 16).replace("T", " ")} UTC`;
    for (const [name, text] of Object.entries({ size, root, time, "list-time": times[language] })) part(name).textContent = text;
  };

  let isReading = false;
  const read = () => {
    if (isReading) return;
    isReading = true;
    const script = Object.assign(document.createElement("script"), { src: form.dataset.index });
    script.addEventListener("load", () => { prepare(); show(); });
    // Whoever goes on typing has it tried again.
    script.addEventListener("error", () => { isReading = false; });
    document.head.append(script);
  };
  input.addEventListener("focus", read);
  input.addEventListener("input", () => {
    read();
    show();
    // INVARIANT: what is typed is never in the address, which a mirror would log.
    history.replaceState({ query: input.value }, "");
  });
  part("print").addEventListener("click", () => print());
  addEventListener("beforeprint", () => show(PRINTED_MAX));
  addEventListener("afterprint", () => show());
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    read();
    show();
  });
  // The page in another language takes the search over, and forgets it at once. A browser may forbid that.
  const handOver = (query) => {
    try {
      const before = sessionStorage.getItem("query");
      if (query) sessionStorage.setItem("query", query);
      else sessionStorage.removeItem("query");
      return before;
    } catch {
      return null;
    }
  };
  for (const link of document.querySelectorAll(".languages a")) link.addEventListener("click", () => handOver(input.value));
  form.hidden = false;
  // After the browser has restored or emptied the field itself.
  addEventListener("pageshow", () => setTimeout(() => {
    const handed = handOver("");
    input.value ||= handed ?? history.state?.query ?? "";
    if (input.value) { read(); show(); }
  }));
})();
