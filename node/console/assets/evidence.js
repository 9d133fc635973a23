// Computes the SHA-256 of a chosen file (FIPS 180-4), piece by piece: the browser's own function needs the whole file in memory.
// INVARIANT: the file never leaves. Its field has no name, so no form sends it, and the page's policy lets scripts connect nowhere.
"use strict";
{
  const PIECE_BYTES = 4 * 1024 * 1024;

  // The constants are the first 32 bits after the point of the square and cube roots of the first primes.
  const primes = [];
  for (let n = 2; primes.length < 64; n++) if (primes.every((prime) => n % prime)) primes.push(n);
  const fraction = (prime, degree) => {
    const scaled = BigInt(prime) << (32n * degree);
    let root = 0n;
    for (let bit = 1n << 36n; bit; bit >>= 1n) if ((root | bit) ** degree <= scaled) root |= bit;
    return Number(BigInt.asIntN(32, root));
  };
  const INITIAL = Int32Array.from(primes.slice(0, 8), (prime) => fraction(prime, 2n));
  const ROUND = Int32Array.from(primes, (prime) => fraction(prime, 3n));
  const rotate = (word, bits) => (word >>> bits) | (word << (32 - bits));

  // Adds whole blocks of 64 bytes to the state.
  const compress = (state, view) => {
    const w = new Int32Array(64);
    for (let at = 0; at < view.byteLength; at += 64) {
      for (let i = 0; i < 16; i++) w[i] = view.getInt32(at + 4 * i);
      for (let i = 16; i < 64; i++) {
        const x = w[i - 15], y = w[i - 2];
        w[i] = w[i - 16] + (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3)) + w[i - 7] + (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10));
      }
      let a = state[0], b = state[1], c = state[2], d = state[3], e = state[4], f = state[5], g = state[6], h = state[7];
      for (let i = 0; i < 64; i++) {
        const first = (h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + ROUND[i] + w[i]) | 0;
        const second = ((rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c))) | 0;
        h = g; g = f; f = e; e = (d + first) | 0; d = c; c = b; b = a; a = (first + second) | 0;
      }
      state[0] += a; state[1] += b; state[2] += c; state[3] += d; state[4] += e; state[5] += f; state[6] += g; state[7] += h;
    }
  };

  // Returns nothing if `proceed`, which is told the progress, says to stop.
  const sha256 = async (file, proceed) => {
    const state = INITIAL.slice(), whole = file.size - (file.size % 64);
    for (let at = 0; at < whole; at += PIECE_BYTES) {
      compress(state, new DataView(await file.slice(at, Math.min(at + PIECE_BYTES, whole)).arrayBuffer()));
      if (!proceed(at / whole)) return undefined;
    }
    const rest = new Uint8Array(await file.slice(whole).arrayBuffer());
    const last = new Uint8Array(rest.length < 56 ? 64 : 128), view = new DataView(last.buffer);
    last.set(rest);
    last[rest.length] = 0x80;
    view.setBigUint64(last.length - 8, BigInt(file.size) * 8n);
    compress(state, view);
    return Array.from(state, (word) => (word >>> 0).toString(16).padStart(8, "0")).join("");
  };

  const box = document.getElementById("evidence-file");
  const picker = box.querySelector("input"), progress = box.querySelector("progress"), status = box.querySelector("[aria-live]");
  const fill = (values) => {
    for (const field of picker.form.elements) if (Object.hasOwn(values, field.name)) field.value = values[field.name];
  };
  let choices = 0;
  picker.addEventListener("change", async () => {
    const file = picker.files[0], choice = ++choices;
    fill({ sha256: "", bytes: "" });
    progress.hidden = !file;
    progress.value = 0;
    status.textContent = file ? box.dataset.reading : "";
    if (!file) return;
    const proceed = (done) => {
      if (choice === choices) progress.value = done;
      return choice === choices;
    };
    const digest = await sha256(file, proceed).catch(() => undefined);
    if (choice !== choices) return;
    progress.hidden = true;
    status.textContent = digest ? box.dataset.read : box.dataset.failed;
    if (digest) fill({ sha256: digest, bytes: file.size });
  });
  picker.form.addEventListener("submit", (event) => {
    if (progress.hidden) return;
    event.preventDefault();
    picker.focus();
  });
  box.hidden = false;
}
