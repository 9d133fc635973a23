// Collects the files that a person drops or chooses.
/* exported droppedItems, chosenItems, withItems */
"use strict";

const FILES_MAX = 100_000;

/**
 * Must be called during the event: afterwards the browser no longer gives the files.
 * @param {DataTransfer} transfer
 * @returns {Promise<Item[]>}
 */
function droppedItems(transfer) {
  return Promise.all([...transfer.items].filter((item) => item.kind === "file").map(droppedItem));
}

/**
 * @param {DataTransferItem} dropped
 * @returns {Promise<Item>}
 */
async function droppedItem(dropped) {
  const entry = dropped.webkitGetAsEntry();
  const file = dropped.getAsFile();
  if (entry?.isDirectory) {
    /** @type {DroppedFile[]} */
    const files = [];
    try {
      await collect(entry, entry.name, files);
    } catch (error) {
      // Chromium reads no dropped folder for a page that is opened from the disk. Its handles would, but they silently
      // leave out some files, such as shortcuts, and so would prove a dossier with added ones.
      if (error instanceof DOMException && error.name === "EncodingError") return { path: entry.name, files: [] };
      throw error;
    }
    return { path: entry.name, files };
  }
  if (!file) throw new Error("the browser did not pass on a file");
  return { path: file.name, files: [{ path: file.name, file }] };
}

/**
 * @param {FileSystemEntry} entry
 * @param {string} path
 * @param {DroppedFile[]} files
 * @returns {Promise<void>}
 */
async function collect(entry, path, files) {
  if (entry.isFile) {
    const file = await new Promise((give, fail) => /** @type {FileSystemFileEntry} */ (entry).file(give, fail));
    ensureCount(files.push({ path, file }));
    return;
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  // Each call gives only some of the entries.
  for (;;) {
    /** @type {FileSystemEntry[]} */
    const entries = await new Promise((give, fail) => reader.readEntries(give, fail));
    if (entries.length === 0) return;
    await Promise.all(entries.map((below) => collect(below, `${path}/${below.name}`, files)));
  }
}

/** @param {number} files */
function ensureCount(files) {
  if (files > FILES_MAX) throw new Error(`there are more than ${FILES_MAX} files: use the comity command`);
}

/**
 * @param {File[]} chosen
 * @returns {Promise<Item[]>}
 */
async function chosenItems(chosen) {
  ensureCount(chosen.length);
  const folder = chosen[0]?.webkitRelativePath.split("/")[0];
  if (folder) return [{ path: folder, files: chosen.map((file) => ({ path: file.webkitRelativePath, file })) }];
  return chosen.map((file) => ({ path: file.name, files: [{ path: file.name, file }] }));
}

/**
 * An item replaces only an empty one: the UN's list and one of OFAC's are both called consolidated.xml.
 * @param {Item[]} present
 * @param {Item[]} added
 * @returns {Item[]}
 */
function withItems(present, added) {
  const all = [...present];
  for (const item of added) {
    const empty = all.findIndex(({ path, files }) => path === item.path && files.length === 0);
    if (empty >= 0) {
      all[empty] = item;
      continue;
    }
    let prefix = "";
    for (let number = 2; all.some((other) => overlap(other.path, prefix + item.path)); number++) {
      prefix = `(${number})/`;
    }
    all.push({ path: prefix + item.path, files: item.files.map(({ path, file }) => ({ path: prefix + path, file })) });
  }
  return all;
}

/**
 * @param {string} first
 * @param {string} second
 * @returns {boolean}
 */
function overlap(first, second) {
  return `${first}/`.startsWith(`${second}/`) || `${second}/`.startsWith(`${first}/`);
}
