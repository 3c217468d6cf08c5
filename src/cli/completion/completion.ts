/** `sexton completion`: prints a script that completes commands and options in a shell. */
import { Argument, type Command } from 'commander';
import type { CliIo } from '../io.js';

const HELP = `
To use it, add the line for your shell to its start file:
  bash  source <(sexton completion bash)
  zsh   source <(sexton completion zsh)
  fish  source (sexton completion fish | psub)`;

const SHELLS = ['bash', 'zsh', 'fish'] as const;

export function addCompletion(program: Command, io: CliIo): void {
  program
    .command('completion')
    .description('print a script that completes commands and options in a shell')
    .addArgument(new Argument('<shell>', 'the shell').choices(SHELLS))
    .addHelpText('after', HELP)
    .action(async (shell: (typeof SHELLS)[number]) => {
      const { commandTree } = await import('./command-tree.js');
      io.stdout((await scriptFor(shell))(commandTree(program)));
    });
}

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
