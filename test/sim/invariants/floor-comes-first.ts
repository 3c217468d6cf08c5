/** S9: an entry that is applied below the floor would lose its newer fields, or follow the rules of an old release. */
import { isAtFloor } from '../../../src/service/catalog/cluster/feature-level.js';
import type { Invariant } from '../observer.js';

export const floorComesFirst: Invariant = {
  name: 'no command below the floor',
  source: 'S9',
  watch: (world, fail) => ({
    committed: (_machine, { entry, command }) => {
      if (command !== undefined && !isAtFloor(world.committed))
        fail(`entry ${entry.index} has ${command.envelope.command.kind}, but the floor is not committed`);
    },
  }),
};
