/** Makes a drill's `start`, `change`, `read` and `remove` calls on a node, and records how they end. */
import type { CallOutcome, CallOutline } from '../history/traffic';
import { takesKey } from '../oracles/drill/text';
import { type AgentOutcome, makeCalls, type Started } from './agent';
import type { Cluster } from './cluster';
import type { Member } from './member';

export type Wanted = Pick<CallOutcome, 'call' | 'key'>;

const replyTimeoutMs = 60_000;

export class Caller {
  /** By call and key. */
  readonly #started = new Map<string, Started & { readonly on: Member }>();
  readonly #lastReads = new WeakMap<Member, string>();
  /** A pid is worthless after a fault: its process may have moved. Later keys are used up before the next one. */
  #lastStaleKey = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly calls: readonly CallOutline[],
  ) {}

  withRole(role: CallOutline['role']): readonly number[] {
    return this.calls.flatMap((call, index) => (call.role === role ? [index] : []));
  }

  /** Each of these calls for each key, or once if it has none. */
  forKeys(calls: readonly number[], keys: readonly number[]): readonly Wanted[] {
    const hasKey = (call: number) => this.calls[call]?.role === 'start' || takesKey(this.calls[call]?.text ?? '');
    return calls.flatMap((call) => (hasKey(call) ? keys : keys.slice(0, 1)).map((key) => ({ call, key })));
  }

  forgetPids(lastKey: number): void {
    this.#lastStaleKey = lastKey;
  }

  /** Leaves out the calls that this node cannot make. What is `unjudged` may fail, as a read of a key that does not exist yet. */
  async make(member: Member, wanted: readonly Wanted[], i: number, unjudged = false): Promise<readonly AgentOutcome[]> {
    const calls = wanted.flatMap(({ call, key }) => {
      const { role, text = '', only } = this.calls[call] ?? {};
      const started = /\bstarted\b/.test(text) ? this.#startedFor(member, call, key, text) : null;
      if (started === undefined || (only && only !== (member.version ?? 'new'))) return [];
      return [{ call, key, i, started, keeps: role === 'start' && !this.#started.has(`${call} ${key}`) }];
    });
    if (calls.length === 0 || member.state !== 'up') return [];
    const since = this.cluster.now();
    const answers = await this.cluster.race(member.node.call(makeCalls, { calls }, replyTimeoutMs).catch(() => []));
    for (const { call, key, started } of answers) if (started) this.#started.set(`${call} ${key}`, { ...started, on: member });
    if (!unjudged && member.state === 'up') this.#record(member, since, answers);
    return answers;
  }

  #record(member: Member, since: number, answers: readonly AgentOutcome[]): void {
    const outcomes = answers.map(({ answer: _, started: __, ...outcome }) => outcome);
    const isRead = outcomes.every(({ call }) => this.calls[call]?.role === 'read');
    const text = isRead ? JSON.stringify(outcomes) : '';
    if (!isRead || text !== this.#lastReads.get(member)) this.cluster.record({ type: 'calls', since, node: member.node.label, outcomes });
    this.#lastReads.set(member, text);
  }

  #startedFor(member: Member, call: number, key: number, text: string): string | undefined {
    const starts = this.withRole('start').filter((index) => index < call);
    // Only a start of the other version is passed over.
    const index = starts.filter((each) => !this.calls[each]?.only || this.#started.has(`${each} ${key}`)).at(-1);
    const started = this.#started.get(`${index} ${key}`);
    if (!started || (started.isPid && key <= this.#lastStaleKey)) return undefined;
    // The drill itself must not carry a struct to the other version.
    return started.isMap && started.on.version !== member.version && /\bstarted\b(?!\.)/.test(text) ? undefined : started.term;
  }
}
