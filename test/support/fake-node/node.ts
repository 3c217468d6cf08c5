import type { NodeApi } from '../../../src/service/node/api/node-api.js';
import { FakeCluster } from './cluster.js';
import { FakePurges } from './purges.js';
import { FakeSessions } from './sessions.js';
import { FakeNodeState } from './state.js';
import { FakeStreams } from './streams.js';

/** For tests of the API surfaces: four fake APIs over one state. */
export class FakeNode extends FakeNodeState implements NodeApi {
  readonly streams = new FakeStreams(this);
  readonly purges = new FakePurges(this);
  readonly sessions = new FakeSessions(this);
  readonly cluster = new FakeCluster(this, () => this.sessions.clientsStillSending);
}
