import { expect, it } from 'vitest';
import { packagePath } from '../../../../src/shared/package-path.js';

// The browser's modules have no declarations.
const { prose, command: asCode } = (await import(packagePath('src/addons/page/browser/elements.js'))) as {
  prose: (message: string) => unknown[];
  command: (text: string) => unknown;
};

it.each([
  ["run 'sexton doctor'", 'sexton doctor'],
  ['check the URL in --alarm-webhook', '--alarm-webhook'],
  [
    "keep it with `sexton stream undelete 'web' --incarnation 11`",
    "sexton stream undelete 'web' --incarnation 11",
  ],
])('shows the whole command of %j as code', (message, command) => {
  expect(prose(message)).toEqual([expect.any(String), asCode(command), '.']);
});
