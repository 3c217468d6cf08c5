import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../../src/addons/demo/local-cluster.js';

it('keeps its claim on a port that nothing listens on yet', async () => {
  const [port] = await freePorts('127.0.0.1', 1);
  const other = createSocket('udp4');
  onTestFinished(() => void other.close());
  await expect(once(other.bind(port, '127.0.0.1'), 'listening')).rejects.toMatchObject({
    code: 'EADDRINUSE',
  });
});
