import type { FileFacts } from '../../elixir/facts';
import { type Call, type Clause, calledName, callsBelow, descendants, type Expr, isAtom, type Try, tupleItems } from '../../elixir/ir';
import { genServerLikeModules } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { remotenessOf } from '../../project/usage/remote-targets';
import { missingExitSuggestions } from './edits/exit';

/** The exit reasons that a `catch` around a remote call is expected to handle. */
const exitReasons = ['noproc', 'nodedown', 'timeout'] as const;

/** Functions that wait for a process to reply. */
const serverCallFunctions = [...genServerLikeModules, ':gen_statem', ':gen'].map((module) => `${module}.call`);

export default {
  id: 'remote-call-exit-unhandled',
  summary: 'A `catch` around a remote call handles only some of its exit reasons.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: "No result for the other exits is known to suit this function's callers.",
  triggers: { words: ['noproc', 'nodedown'], pattern: /\bexit\b/ },

  *check(file, { project }) {
    for (const e of file.exprs) {
      if (e.kind !== 'try') continue;
      const [first] = exitClauses(e);
      const named = first && namedReasons(e);
      // Report only if exactly one of `:noproc` and `:nodedown` is caught. With both, at most the timeout is missing; with neither, the
      // `catch` has another purpose.
      if (!named || named.has('noproc') === named.has('nodedown')) continue;
      const missing = exitReasons.filter((reason) => !named.has(reason));
      const call = callsBelow(e.body).find((each) => isRemoteCall(file, each));
      const pattern = first.patterns[1];
      if (!call || !pattern) continue;
      yield {
        range: pattern.range,
        message: `Incomplete \`catch\`: a remote call can also exit with ${missing.map((reason) => exitPatternTexts[reason]).join(' and ')}, which crashes the caller. Catch every exit reason.`,
        related: [{ message: 'This call can go to another node.', range: call.callee }],
        suggestions: () => missingExitSuggestions(file, e, exitClauses(e), missing, project),
      };
    }
  },
} satisfies Rule;

const exitPatternTexts: Readonly<Record<(typeof exitReasons)[number], string>> = {
  noproc: '`{:noproc, _}`',
  nodedown: '`{{:nodedown, node}, _}`',
  timeout: '`{:timeout, _}`',
};

function exitClauses({ catch: clauses }: Try): readonly Clause[] {
  return clauses.filter(({ patterns: [kind, reason] }) => reason && isAtom(kind, 'exit'));
}

/** Returns the atoms in the exit clauses' patterns and guards. Undefined if a clause has no atom, and so is taken to catch every exit. */
function namedReasons(e: Try): ReadonlySet<string> | undefined {
  const named = new Set<string>();
  for (const { patterns, guard } of e.catch) {
    const [kind, reason] = patterns;
    if (!reason || (kind?.kind === 'atom' && kind.value !== 'exit')) continue;
    // In `{reason, {GenServer, :call, _}}`, the second element only names the call.
    const [cause = reason] = tupleItems(reason, 2);
    const inside = [...descendants(cause), ...(guard ? descendants(guard) : [])];
    const atoms = inside.filter((part) => part.kind === 'atom').map((part) => part.value);
    if (atoms.length === 0) return undefined;
    for (const atom of atoms) named.add(atom);
  }
  return named;
}

/** Whether this is a server call whose target may be remote, or another module's function whose first argument is certainly remote. */
function isRemoteCall(file: FileFacts, call: Call): boolean {
  const target: Expr | undefined = call.args[0];
  const remoteness = target && remotenessOf(file, target);
  if (serverCallFunctions.includes(calledName(call))) return remoteness !== undefined;
  return remoteness === 'node' && call.module !== undefined && !/^(?:Kernel|Logger|IO|Enum|:ets)$/.test(call.module);
}
