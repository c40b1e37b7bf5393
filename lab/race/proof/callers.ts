/** Observes which callers of the edited functions run while an edit is checked. */
import type { Caller } from '../../../core/lab/race-evidence';
import { countWithNoun } from '../../../core/text/words';
import { request } from '../../nodes/protocol';
import type { Vm } from '../../nodes/vm';
import type { Edit, NamedPlace } from './edit';

const startCounting = request<{ functions: readonly string[]; reloads: boolean }, null>('Netsplit.CallCounts', 'start');
const listCalled = request<{ functions: readonly string[] }, readonly string[]>('Netsplit.CallCounts', 'called');

const maxNamedCallers = 12;

export class CallerWatch {
  readonly #functions: readonly string[];

  /** `ran` collects the names of the callers that have run. */
  constructor(
    private readonly callers: readonly Caller[] = [],
    private readonly ran = new Set<string>(),
  ) {
    this.#functions = [...new Set(callers.map(({ name }) => name))];
  }

  /** Call it once the edit is loaded. `reloads` says that the lab has yet to rewrite the project's modules. */
  async start(vm: Vm, reloads = false): Promise<void> {
    if (this.#functions.length > 0) await vm.call(startCounting, { functions: this.#functions, reloads });
  }

  async collect(vm: Vm): Promise<void> {
    if (this.#functions.length > 0) for (const name of await vm.call(listCalled, { functions: this.#functions })) this.ran.add(name);
  }

  /** Adds the callers that never ran to the edit and its caveats. Their own callers are left out, since they add nothing. */
  annotate(edit: Edit): Edit {
    const reached = new Set<string | undefined>([undefined]);
    const missed = new Map<string, NamedPlace>();
    for (const callee of reached)
      for (const { name, path, line } of (edit.callers ?? this.callers).filter(({ through }) => through === callee))
        if (this.ran.has(name)) reached.add(name);
        else if (!missed.has(name)) missed.set(name, { name, path, line });
    const callersNotRun = [...missed.values()];
    return { ...edit, callersNotRun, caveats: [...(missed.size > 0 ? [describeCallers(callersNotRun)] : []), ...edit.caveats] };
  }
}

function describeCallers(callers: readonly NamedPlace[]): string {
  const named = callers.slice(0, maxNamedCallers).map(({ name, path, line }) => `\`${name}\` (${path}:${line})`);
  const rest = callers.length > named.length ? `, and ${callers.length - named.length} more in the JSON report` : '';
  return `${countWithNoun(callers.length, 'caller')} never ran with the edit: ${named.join(', ')}${rest}.`;
}
