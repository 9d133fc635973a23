// The messages between the page and its worker. The answers are the structs of the same names in ../src.

interface DroppedFile {
  path: string;
  file: File;
}

/** A file, or a folder with all files below it. */
interface Item {
  path: string;
  files: DroppedFile[];
  /** The name that the user has chosen. */
  encoding?: string;
}

type Field = [label: string, lines: string[]];

interface ChangeRow {
  what: string;
  by: string;
  before: string[];
  after: string[];
}

interface Card {
  tone: "good" | "partial" | "changed" | "off_the_list" | "caution" | "bad";
  heading: string;
  text: string;
  warnings: string[];
  fields: Field[];
  changes: ChangeRow[];
  checked: Field[];
  /** The HTML file to save. Only a proven dossier has one. */
  report: { subject: string; html: string } | null;
}

interface Recognised {
  words: string;
  is_usable: boolean;
  has_customers: boolean;
  proposed_map: string | null;
  encodings: [name: string, users: string][];
}

interface Overview {
  files: Recognised[];
  verdicts: Card[];
  memory: string | null;
  obstacle: string | null;
}

type Whom = { one: Record<string, string> } | { file: string };

interface Screened {
  card: Card;
  html: Blob | null;
  csv: Blob | null;
  proposed_map: string | null;
  file_stem: string;
  /** The report, if it is short enough to be shown at once. */
  preview: string | null;
}

type ToWorker = { kind: "check"; module: string; items: Item[]; compared: string } | { kind: "screen"; whom: Whom };

type FromWorker =
  | { kind: "progress"; work: string; share: number | undefined }
  | { kind: "overview"; overview: Overview }
  | { kind: "screened"; screened: Screened }
  | { kind: "failed"; problem: string };

/** What wasm-bindgen makes of ../src/worker.rs. */
declare function wasm_bindgen(options: { module_or_path: ArrayBuffer }): Promise<unknown>;
declare namespace wasm_bindgen {
  function mount(file: number, path: string, bytes: bigint, modifiedMs: bigint): void;
  class Checker {
    constructor(given: string, nowMs: bigint);
    overview(): string;
    screen(whom: string, nowMs: bigint): string;
  }
}
