/** Makes a drill's `start`, `change`, `read` and `remove` calls on a node, and records how they end. */
import type { CallOutcome, CallOutline } from '../../history/traffic';
import { takesKey } from '../../oracles/drill/text';
import { type AgentOutcome, makeCalls, type StartResult } from '../cluster/agent';
import type { Cluster } from '../cluster/cluster';
import type { Member } from '../cluster/member';

export type KeyedCall = Pick<CallOutcome, 'call' | 'key'>;

const replyTimeoutMs = 60_000;

export class DrillCaller {
  /** The first result of each `start` call for each key, and the node that made the call. Indexed by `"CALL_INDEX KEY"`. */
  readonly #started = new Map<string, StartResult & { readonly on: Member }>();
  readonly #lastReads = new WeakMap<Member, string>();
  /**
   * The highest key whose `start` result is not reused if it is a pid, since a fault may have ended that process. Higher keys are
   * temporary: each is created and used with no fault in between.
   */
  #lastStaleKey = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly calls: readonly CallOutline[],
  ) {}

  withRole(role: CallOutline['role']): readonly number[] {
    return this.calls.flatMap((call, index) => (call.role === role ? [index] : []));
  }

  /** Pairs each call with each key. A call that takes no key appears once. */
  forKeys(calls: readonly number[], keys: readonly number[]): readonly KeyedCall[] {
    const hasKey = (call: number) => this.calls[call]?.role === 'start' || takesKey(this.calls[call]?.text ?? '');
    return calls.flatMap((call) => (hasKey(call) ? keys : keys.slice(0, 1)).map((key) => ({ call, key })));
  }

  forgetPids(lastKey: number): void {
    this.#lastStaleKey = lastKey;
  }

  /**
   * Makes the calls on `member`, skipping those that are for the other version or lack a usable `start` result. With `unjudged` the
   * outcomes are not recorded, so a failure, such as a read of a key that does not exist yet, is not reported.
   */
  async make(member: Member, wanted: readonly KeyedCall[], i: number, unjudged = false): Promise<readonly AgentOutcome[]> {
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
    // `started` comes from the nearest `start` above this call. Skip a `start` that only one version makes, if it has no result for this
    // key.
    const index = starts.filter((each) => !this.calls[each]?.only || this.#started.has(`${each} ${key}`)).at(-1);
    const started = this.#started.get(`${index} ${key}`);
    if (!started || (started.isPid && key <= this.#lastStaleKey)) return undefined;
    // Skip a call that would pass a whole map or struct to the other version: the drill itself would cause that incompatibility.
    return started.isMap && started.on.version !== member.version && /\bstarted\b(?!\.)/.test(text) ? undefined : started.term;
  }
}
