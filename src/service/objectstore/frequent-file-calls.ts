/** The calls that a purge makes for each file. Node's callback functions cost less CPU time than those of `node:fs/promises`. */
import fs from 'node:fs';
import { promisify } from 'node:util';

export const lstat: typeof fs.promises.lstat = promisify(fs.lstat);
export const rename = promisify(fs.rename);
export const unlink = promisify(fs.unlink);
