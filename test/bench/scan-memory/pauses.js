/** Loaded into a node. Appends each pause of its event loop to a file: when it ended, its length, and the processor time in it. */
import { appendFileSync } from 'node:fs';

const TICK_MS = 5;
let lastMs = performance.now();
let lastUsage = process.cpuUsage();

setInterval(() => {
  const pauseMs = performance.now() - lastMs - TICK_MS;
  const { user, system } = process.cpuUsage(lastUsage);
  if (pauseMs > TICK_MS)
    appendFileSync(
      process.env.BENCH_PAUSES_FILE,
      `${Date.now()} ${pauseMs} ${(Number(user) + Number(system)) / 1_000}\n`,
    );
  lastMs = performance.now();
  lastUsage = process.cpuUsage();
}, TICK_MS).unref();
