import { MemberProcess } from '../../src/addons/demo/local-cluster.js';

/** The same member, run by another version of the program. One of the two may run at a time. */
export function withProgram(member: MemberProcess, program: string, flags: readonly string[] = []) {
  const [, ...unchanged] = member.processArguments.slice(member.options.nodeArguments?.length ?? 0);
  return new MemberProcess(member.options, [program, ...unchanged, ...flags], member.env);
}
