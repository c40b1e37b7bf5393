/** Histories of drills with `put` and `get`, written call by call. */
import type { DrillEvent, DrillHistory } from '../../lab/history/drill';
import type { ConsistencyLevel } from '../../lab/history/store';
import { placeOf } from './drill-model';

const nodes = ['a', 'b', 'c'];
/** The answer to a `get`. */
type Read = number | undefined | 'fails';

export class StoreScript {
  readonly events: DrillEvent[] = [];

  emit(event: object): void {
    this.events.push({ at: 100 * this.events.length, ...event } as DrillEvent);
  }

  /** Starts a `put` of `value`, or else a `get`. Returns its id. */
  begin(node: string, value?: number, key = 1): number {
    const id = this.events.length;
    this.emit({ type: 'store-call', id, node, key, value });
    return id;
  }

  reply(id: number, value?: Read): number {
    this.emit({ type: 'store-reply', id, ...(value === 'fails' ? { failure: ':timeout' } : { value }) });
    return id;
  }

  readonly put = (node: string, value: number, fails?: 'fails') => this.reply(this.begin(node, value), fails);
  readonly get = (node: string, value: Read) => this.reply(this.begin(node), value);
  readonly cut = () => this.emit({ type: 'links', state: 'silent', sides: [['a'], ['b', 'c']] });

  /** An acknowledged write after the nodes have agreed. */
  putLate(node: string, value: number, answer = ':ok'): void {
    const id = this.events.length;
    this.emit({ type: 'store-call', id, node, key: 1, value, isLate: true });
    this.emit({ type: 'store-reply', id, answer });
  }

  /** Heals the cut, after which the nodes return these values. */
  heal(...values: Read[]): void {
    this.emit({ type: 'links', state: 'open', sides: [] });
    this.emit({ type: 'store-compared', since: this.events.at(-1)!.at, reads: nodes.map((node, index) => this.get(node, values[index])) });
  }
}

/** Stores 1, cuts node a off, and goes on as `act` says. */
export function storeHistory(consistency: ConsistencyLevel, act: (script: StoreScript) => void): DrillHistory {
  const script = new StoreScript();
  script.emit({ type: 'scenario', scenario: 'cut' });
  for (const node of nodes) script.emit({ type: 'node', node, state: 'up' });
  script.put('b', 1);
  script.cut();
  act(script);
  script.emit({ type: 'scenario-end', scenario: 'cut' });
  const expressions = { put: { text: 'put(key, i)', target: placeOf('Write') }, get: { text: 'get(key)', target: placeOf('Read') } };
  return {
    drill: { id: 'store', name: 'store', nodes: 3, split: [2, 1], scenarios: ['cut'], repeat: 1, invariants: [], expressions, consistency },
    settle: { ms: 1000, because: 'the model' },
    landmarks: { application: placeOf('Application') },
    control: { repetition: 1, events: [] },
    clusters: [{ repetition: 1, events: script.events }],
    notes: [],
  };
}
