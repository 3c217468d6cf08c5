import { expect, it } from 'vitest';
import { parseVariables } from '../../../src/shared/env-file.js';

it.each(['a\\b', 'a #b', ' a ', '"a', 'a\\', "a'b"])(
  'reads the password %j as released versions do',
  (password) => {
    for (const written of [password, `"${password}"`, `'${password}'`])
      expect(
        parseVariables(`P_PASSWORD=${written}\nP_USERNAME="admin"\n`, () => true, { isVerbatim: true }),
      ).toEqual({ P_PASSWORD: password, P_USERNAME: 'admin' });
  },
);
