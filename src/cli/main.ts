#!/usr/bin/env node
/** The `sexton` program. It checks Node before it loads the rest, which would end with a stack trace on an old version. */
import { EXIT_STATUS } from '../shared/fatal.js';

// The bundled libraries are loaded with this function. Node 18 and 21 lack it.
if (Object.hasOwn(process, 'getBuiltinModule')) {
  await import('./run-process.js');
} else {
  process.stderr.write(
    `error: Sexton needs Node 20.19 or a later LTS release, but ${process.execPath} is Node ${process.versions.node}.\n`,
  );
  process.exitCode = EXIT_STATUS.CONFIG;
}
