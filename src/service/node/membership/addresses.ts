/** The log has the address at which a member was added. `--members` replaces it, so that a cluster can move. */
import type { Configuration, Member } from '../../raft/types.js';

/** `named`: the members in `--members`. */
export function atCurrentAddresses(configuration: Configuration, named: readonly Member[]): Configuration {
  const addresses = new Map(named.map(({ id, address }) => [id, address]));
  const moved = (member: Member): Member => ({
    ...member,
    address: addresses.get(member.id) ?? member.address,
  });
  const { voters, learners } = configuration;
  return { ...configuration, voters: voters.map(moved), learners: learners.map(moved) };
}
