/** Models an external database, to which the nodes forward their requests. */
import { type Protocol, serve } from '../protocol';
import { keepSyncing } from './delta-crdt';

export type DatabaseMessage =
  /** The database's current values, sent to update a node's cache. */
  { readonly type: 'changed'; readonly values: ReadonlyMap<string, string> } | { readonly type: 'refresh' };

/** How often a node refreshes its cache, in milliseconds. */
const refreshIntervalMs = 2000;

/** With `reads: copy`, nodes read from a local cache, which is updated by broadcast and refreshed periodically. */
export const database: Protocol<DatabaseMessage, ReadonlyMap<string, string>> = {
  database: true,
  start(host, { reads }, disk) {
    const db = host.size - 1;
    let values = new Map(disk);
    if (host.self === db) {
      return {
        receive: (from) => host.send(from, { type: 'changed', values: new Map(values) }),
        request(request) {
          serve(host, values, request);
          if (reads === 'copy') for (const node of host.connected()) host.send(node, { type: 'changed', values: new Map(values) });
        },
        disk: () => values,
        view: () => ({ role: 'database', active: true, data: values }),
      };
    }
    if (reads === 'copy') keepSyncing<DatabaseMessage>(host, refreshIntervalMs, [db], () => ({ type: 'refresh' }));
    return {
      receive(_from, message) {
        if (message.type === 'changed') values = new Map(message.values);
      },
      request(request) {
        if (request.do === 'read' && reads === 'copy') return host.accept(request, values.get(request.key));
        if (!host.connected().includes(db)) return host.fail(request, 'db cannot be reached');
        host.forward(request, db);
      },
      view: () => ({ role: '', ...(reads === 'copy' && { data: values }) }),
    };
  },
};
