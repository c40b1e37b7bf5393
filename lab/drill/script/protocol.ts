/** The messages between the CLI and the VM that runs a script. Nodes are named as the script wrote them. */
import type { Link } from '../../history/links';
import type { ScriptCall, ScriptEnd } from '../../history/script';
import { event, request } from '../../nodes/protocol';

export type Fault =
  | {
      readonly step: 'cut';
      readonly sides: readonly (readonly string[])[];
      readonly noticed: boolean | readonly string[];
      readonly traffic: boolean;
    }
  | { readonly step: 'cut_link'; readonly link: Link; readonly traffic: boolean }
  | { readonly step: 'heal' }
  | { readonly step: 'restart'; readonly nodes: readonly string[]; readonly emptiesDisk?: boolean }
  | { readonly step: 'kill' | 'stop' | 'freeze' | 'thaw'; readonly nodes: readonly string[] }
  | { readonly step: 'shift_clock'; readonly nodes: readonly string[]; readonly byMs: number };

export type Command = { readonly line: number; readonly text: string } & (
  | Fault
  | { readonly step: 'nodes' | 'running_nodes' | 'wait_until' }
  | { readonly step: 'node_name'; readonly node: string }
  | { readonly step: 'on'; readonly node: string; readonly closure: string; readonly timeoutMs: number | null; readonly isPoll: boolean }
);

export interface ScriptOutcome extends Pick<ScriptEnd, 'outcome'>, Partial<Pick<ScriptEnd, 'text' | 'details'>> {
  readonly line?: number | null | undefined;
}

export interface CallResult extends Pick<ScriptCall, 'outcome' | 'answer' | 'class' | 'origin'> {
  /** The value or the exception, encoded for the script. Null if the call was not answered. */
  readonly result: string | null;
}

/**
 * The reply to an `on` step. `down` (the node is not up) and `failure` (used if the call raised or timed out) are the messages to report if
 * the script does not catch the error.
 */
export type CallReply = { readonly down: string } | { readonly result: string | null; readonly failure: string };

/** Returns when the script has ended. `waitMs` is the default timeout of `wait_until`. */
export const runScript = request<{ waitMs: number }, ScriptOutcome>('Netsplit.Drill.Script', 'run');
export const reply = request<{ to: string; reply: { value: unknown } }, null>('Netsplit.Drill.Script', 'reply');
export const callClosure = request<{ closure: string }, CallResult>('Netsplit.Drill.Script.Remote', 'call');
export const disconnectIfStuck = request<{ peer: string }, boolean>('Netsplit.Drill.Resync', 'disconnect_if_stuck');

/** Sent for each script command. The process `from` blocks until it gets a `reply`. */
export const commandEvent = event<{ from: string; command: Command }>('script_command');
/** Carries the line of a passed assertion. Inside an `on`, this and `refusedEvent` come from that node, not from the script's VM. */
export const assertionPassedEvent = event<number>('script_asserted');
export const refusedEvent = event<ScriptOutcome>('script_refused');
