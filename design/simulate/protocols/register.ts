/** Models last-write-wins registers: each key keeps the value with the latest timestamp. */
import { apply, type Protocol } from '../protocol';
import { keepSyncing, otherNodes } from './delta-crdt';

interface TimestampedValue {
  readonly value: string;
  readonly time: number;
  /** Id of the request; decides between equal times. */
  readonly id: number;
}

/** With `clock: hybrid` a timestamp is never behind one that the node has seen. */
export const register: Protocol<ReadonlyMap<string, TimestampedValue>> = {
  start(host, { clock }) {
    const cells = new Map<string, TimestampedValue>();
    keepSyncing(host, 200, otherNodes(host), () => new Map(cells));

    const values = () => new Map([...cells].map(([key, { value }]) => [key, value]));

    function take(key: string, cell: TimestampedValue): void {
      const own = cells.get(key);
      if (own === undefined || cell.time > own.time || (cell.time === own.time && cell.id > own.id)) cells.set(key, cell);
    }

    return {
      receive(_from, theirs) {
        for (const [key, cell] of theirs) take(key, cell);
      },
      request(request) {
        const { key, id } = request;
        const changed = values();
        apply(changed, request);
        const seen = clock === 'hybrid' ? [...cells.values()].map(({ time }) => time + 1) : [];
        if (request.do !== 'read') take(key, { value: changed.get(key) ?? '', time: Math.max(host.wall(), ...seen), id });
        host.accept(request, changed.get(key));
      },
      view: () => ({ role: '', data: values() }),
    };
  },
};
