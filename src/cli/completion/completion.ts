/** `sexton completion`: prints a script that completes commands and options in a shell. */
import { Argument } from 'commander';
import { localCommand } from '../command.js';

const HELP = `
To use it, add the line for your shell to its start file:
  bash  source <(sexton completion bash)
  zsh   source <(sexton completion zsh)
  fish  source (sexton completion fish | psub)`;

const SHELLS = ['bash', 'zsh', 'fish'] as const;

export const completionCommand = localCommand({
  name: 'completion',
  description: 'print a script that completes commands and options in a shell',
  effect: 'reads',
  argument: new Argument('<shell>', 'the shell').choices(SHELLS),
  help: HELP,
  run: async (io, _flags, shell: (typeof SHELLS)[number], command) => {
    const { commandTree } = await import('./command-tree.js');
    io.stdout((await scriptFor(shell))(commandTree(command.parent ?? command)));
  },
});

async function scriptFor(shell: (typeof SHELLS)[number]) {
  switch (shell) {
    case 'bash':
      return (await import('./bash.js')).bashScript;
    case 'zsh':
      return (await import('./zsh.js')).zshScript;
    case 'fish':
      return (await import('./fish.js')).fishScript;
  }
}
