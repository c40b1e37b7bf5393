/** Pairs each `put` and `get` of a timeline with its reply. */
import { truncateLine } from '../../../../core/text/words';
import type { Label, ScenarioName, Timeline } from '../../../history/drill';
import { incrementalFold } from '../state';

export interface StoreCall {
  readonly kind: 'put' | 'get';
  readonly node: Label;
  readonly key: number;
  readonly scenario: ScenarioName;
  /** The value written or read. Undefined for `nil`, and for a read that did not succeed. */
  readonly value: number | undefined;
  readonly isOk: boolean;
  readonly failure: string | undefined;
  readonly answer?: string | undefined;
  readonly isMissing?: boolean | undefined;
  readonly isLate?: boolean | undefined;
  /** The positions of its two events in the timeline, which order calls within one millisecond. `end` is infinite without a reply. */
  readonly start: number;
  readonly end: number;
  readonly since: number;
  readonly until: number;
}

const folded = incrementalFold(
  () => ({ calls: new Map<number, StoreCall>(), position: 0, scenario: 'boot' as ScenarioName }),
  (state, event) => {
    const { calls, scenario } = state;
    const position = state.position++;
    if (event.type === 'scenario') state.scenario = event.scenario;
    if (event.type === 'store-call') {
      const { id, node, key, value, isLate, at: since } = event;
      const kind = value === undefined ? 'get' : 'put';
      calls.set(id, {
        kind,
        node,
        key,
        scenario,
        value,
        isLate,
        isOk: false,
        failure: undefined,
        // A call has the fields of its reply from the start: V8 reads objects several times slower if a spread adds fields to them.
        answer: undefined,
        isMissing: undefined,
        start: position,
        end: Infinity,
        since,
        until: Infinity,
      });
    }
    if (event.type !== 'store-reply') return;
    const { id, value, answer, failure, isMissing, at: until } = event;
    const call = calls.get(id);
    if (call)
      calls.set(id, { ...call, value: call.value ?? value, isOk: failure === undefined, answer, failure, isMissing, end: position, until });
  },
);

export const storeCallsById = (timeline: Timeline): ReadonlyMap<number, StoreCall> => folded(timeline).calls;

/** In the order in which they started. */
export const storeCallsOf = (timeline: Timeline): readonly StoreCall[] => [...storeCallsById(timeline).values()];

export const valueText = ({ value, failure = 'nil' }: StoreCall): string => truncateLine(String(value ?? failure), 60);
