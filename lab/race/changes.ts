/** Makes the database server report which tables each statement changes. See `Netsplit.Changes`. */
import type { Lab } from '../lab';
import { request } from '../nodes/protocol';
import type { Vm } from '../nodes/vm';

const watch = request<{ repo: string }, null>('Netsplit.Changes', 'watch');

/** Installs the triggers that report changes. Idempotent. Call it before the application starts in the VM. */
export async function watchChanges(vm: Pick<Vm, 'call'>, { database }: Lab): Promise<void> {
  // SQLite reports changes without these triggers.
  if (database?.isEmbedded) return;
  for (const { id } of database?.scratches ?? []) await vm.call(watch, { repo: id });
}
