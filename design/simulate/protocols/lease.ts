/** Models a lease stored as a database row with an expiry time. Each node checks the expiry against its own wall clock. */
import type { PendingRequest, Protocol } from '../protocol';

const duration = 3000;

interface Lock {
  readonly holder: string;
  readonly until: number;
}

/** A request, with the wall-clock time of the node that sent it. The database echoes it to grant the lease. */
interface Claim {
  readonly request: PendingRequest;
  readonly now: number;
}

export const lease: Protocol<Claim, ReadonlyMap<string, Lock>> = {
  database: true,
  start(host, _options, disk) {
    const db = host.size - 1;
    if (host.self !== db) {
      return {
        receive(_from, { request, now }) {
          host.accept(request);
          // The holder works until the lease is over by its own clock.
          host.after(now + duration - host.wall(), () => host.release(request.key));
        },
        request: (request) => host.send(db, { request, now: host.wall() }),
        view: () => ({ role: '' }),
      };
    }
    const locks = new Map(disk);
    return {
      receive(from, claim) {
        const { request, now } = claim;
        const lock = locks.get(request.key);
        if (lock !== undefined && lock.until > now) return host.decline(request, `${lock.holder} has it`);
        locks.set(request.key, { holder: request.value, until: now + duration });
        host.send(from, claim);
      },
      request: (request) => host.fail(request, 'db serves no clients'),
      disk: () => locks,
      view: () => ({ role: 'database', active: true, data: new Map([...locks].map(([key, { holder }]) => [key, holder])) }),
    };
  },
};
