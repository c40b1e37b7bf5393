/** One run of a script: serves its commands, and records its calls and its end. */
import { mask } from '../../../core/text/mask';
import { truncateLine } from '../../../core/text/words';
import type { DrillOutline, Label } from '../../history/drill';
import { scriptStartStep, slowCallMs } from '../../history/script';
import type { LabNode } from '../../nodes/node';
import { AgentError, TimeoutError } from '../../nodes/vm';
import { outcomeText } from '../../oracles/drill/script';
import type { Stage } from '../stage/stage';
import { FaultInjector } from './faults';
import { resolveNodeLabel, StepError } from './nodes';
import {
  assertionPassedEvent,
  type CallReply,
  type CallResult,
  type Command,
  callClosure,
  commandEvent,
  refusedEvent,
  reply,
  runScript,
  type ScriptOutcome,
} from './protocol';

/** The default timeout of `wait_until`, unless the settle time is longer. Long enough for a takeover after a freeze. */
const defaultWaitUntilMs = 20_000;
/** Keeps the history of a tight loop small. */
const maxRecordedCalls = 5000;
/** The longest wait for the look that follows a call, so that a slow invariant does not change the script's timing. */
const maxLookWaitMs = 200;

export class ScriptSession {
  readonly faults: FaultInjector;
  readonly #names: ReadonlyMap<Label, string>;
  readonly #assertedLines = new Set<number>();
  readonly #heard = new WeakSet<LabNode>();
  readonly #pending = new Set<Command>();
  /** The last answer to each call of the current `wait_until`. */
  readonly #polled = new Map<string, string>();
  #last: Command | undefined;
  #calls = 0;
  #hasEnded = false;
  #end: (ending: ScriptOutcome) => void = () => {};
  #fail: (error: unknown) => void = () => {};

  constructor(
    private readonly stage: Stage,
    private readonly script: NonNullable<DrillOutline['script']>,
  ) {
    this.#names = new Map(stage.cluster.members.map(({ node }) => [node.label, node.name]));
    this.faults = new FaultInjector(stage, this.#names);
  }

  async run(): Promise<ScriptOutcome['outcome']> {
    const { cluster, history } = this.stage;
    const host = await this.stage.bootScriptHost();
    const ended = new Promise<ScriptOutcome>((resolve, reject) => {
      this.#end = resolve;
      this.#fail = reject;
    });
    this.#listenTo(host);
    this.stage.step(scriptStartStep);
    host
      .call(runScript, { waitMs: Math.max(defaultWaitUntilMs, history.settle.ms) }, this.script.timeoutMs)
      .then(this.#end, (error) => this.#end(this.#interruption(error)));
    const { outcome, line, text = '', details = [] } = await cluster.race(ended);
    this.#hasEnded = true;
    const place = { ...this.script.place, ...(line && { line }) };
    cluster.record({ type: 'script-end', outcome, place, text, details, assertions: this.#assertedLines.size });
    await host.stop();
    return outcome;
  }

  #interruption(error: Error): ScriptOutcome {
    if (!(error instanceof TimeoutError)) return { outcome: 'invalid', text: error.message };
    const [waiting] = this.#pending;
    const command = waiting ?? this.#last;
    const state = waiting ? 'They were waiting for' : 'The last step was';
    const where = command ? ` ${state} \`${truncateLine(mask(command.text), 80)}\`.` : '';
    const text = `the steps did not end within their limit of ${this.script.timeoutMs / 1000} s.${where} Set another with \`steps timeout: "10m" do\`.`;
    return { outcome: 'invalid', line: command?.line, text };
  }

  #listenTo(node: LabNode): void {
    if (this.#heard.has(node)) return;
    this.#heard.add(node);
    node.on(commandEvent, ({ from, command }) => void this.#serve(node, from, command).catch(this.#fail));
    node.on(assertionPassedEvent, (line) => this.#assertedLines.add(line));
    node.on(refusedEvent, this.#end);
  }

  async #serve(sender: LabNode, from: string, command: Command): Promise<void> {
    if (this.#hasEnded) return;
    this.#last = command;
    this.#pending.add(command);
    try {
      const value = await this.#execute(command);
      // Ignore errors: if the VM has exited, the pending `runScript` or `callClosure` request reports that.
      sender.call(reply, { to: from, reply: { value } }).catch(() => {});
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      this.#end({ outcome: 'invalid', line: command.line, text: error.message });
    } finally {
      this.#pending.delete(command);
    }
  }

  async #execute(command: Command): Promise<unknown> {
    switch (command.step) {
      case 'nodes':
        return [...this.#names.keys()];
      case 'running_nodes':
        return this.stage.cluster.up;
      case 'node_name':
        return this.#names.get(resolveNodeLabel(command.node, this.#names));
      case 'wait_until':
        this.#polled.clear();
        return this.stage.step(`waiting until ${truncateLine(mask(command.text), 100)}`);
      case 'on':
        return this.#call(command);
      default:
        return this.faults.inject(command);
    }
  }

  async #call({ node: name, closure, timeoutMs, isPoll, text, line }: Extract<Command, { step: 'on' }>): Promise<CallReply> {
    const { cluster, history, watch } = this.stage;
    const node = resolveNodeLabel(name, this.#names);
    const member = cluster.member(node);
    const down = () => ({
      down: `\`on\` cannot reach :${node}, which is ${member.state}. \`running_nodes()\` lists the nodes that can answer.`,
    });
    if (member.state !== 'up') return down();
    this.#listenTo(member.node);
    const since = cluster.now();
    const limitMs = Math.min(timeoutMs ?? Infinity, this.script.timeoutMs);
    const { result, ...call } = await member.node.call(callClosure, { closure }, limitMs).catch((error): CallResult => {
      if (error instanceof AgentError) throw error;
      const answer = error instanceof TimeoutError ? `timeout after ${limitMs / 1000} s` : 'its node has ended';
      return { outcome: 'unanswered', answer, result: null };
    });
    const key = `${node} ${line} ${text}`;
    const isSlow = cluster.now() - since >= slowCallMs;
    const isRepeated = isPoll && !isSlow && this.#polled.get(key) === call.answer;
    if (isPoll) this.#polled.set(key, call.answer);
    if (!isRepeated && !this.#hasEnded && (++this.#calls <= maxRecordedCalls || isSlow)) {
      cluster.record({ type: 'script-call', since, node, text, place: { ...this.script.place, line }, ...call });
      if (this.#calls === maxRecordedCalls) this.stage.step(`calls after the first ${maxRecordedCalls} are not listed`);
    }
    if (result === null && member.state !== 'up') return down();
    // Poll now: the next call could restore a violated `always` invariant before a periodic look sees the violation.
    if (!isPoll && history.drill.invariants.some(({ kind }) => kind === 'always'))
      await Promise.race([watch.now(), cluster.sleep(maxLookWaitMs)]);
    return { result, failure: `\`${text}\` on node ${node} ${outcomeText(call)}` };
  }
}
