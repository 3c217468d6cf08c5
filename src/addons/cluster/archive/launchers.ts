/** The two scripts in `bin/` of an archive. Both work through a link, and end with `exec`, so Node keeps their process id. */
import type { Files } from './files.js';

const HEAD = `#!/bin/sh
set -e
script=$(readlink -f "$0")
root=\${script%/bin/*}
export LD_LIBRARY_PATH="$root/lib\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
`;

const NODE = `${HEAD}exec "$root/lib/node" "$@"
`;

const SEXTON = `${HEAD}
# deploy/systemd/sexton.service explains both flags. A size in the user's NODE_OPTIONS comes later, and wins.
case "$1 $2" in
  'serve '* | 'parseable run') export NODE_OPTIONS="--max-semi-space-size=16 $NODE_OPTIONS" ;;
esac
if [ "$1" = serve ]; then
  exec "$root/lib/node" --no-memory-reducer "$root/dist/cli/main.js" "$@"
fi
exec "$root/lib/node" "$root/dist/cli/main.js" "$@"
`;

export const LAUNCHERS: Files = new Map([
  ['bin/node', Buffer.from(NODE)],
  ['bin/sexton', Buffer.from(SEXTON)],
]);
