/** Our own lint rules, as `.oxlintrc.json` loads them. `fences.slow.test.ts` proves that each bites. */
import { bannedSyntax, impureSyntax } from './banned-syntax.js';
import { destructionFence } from './destruction-fence.js';
import { layerFence } from './layer-fence.js';

export default {
  meta: { name: 'sexton' },
  rules: {
    'layer-fence': layerFence,
    'destruction-fence': destructionFence,
    'banned-syntax': bannedSyntax,
    'impure-syntax': impureSyntax,
  },
};
