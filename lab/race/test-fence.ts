/** Puts the VM of `mix test` behind the fence of `--offline`. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Lab } from '../lab';
import { bootGracePeriodMs } from '../nodes/fence';
import { resume } from '../nodes/project';
import { event } from '../nodes/protocol';
import type { Vm } from '../nodes/vm';

const testsStart = event<null>('tests_start');

/** The arguments of `mix test` that `encloseSuite` needs. */
export const fenceArguments: readonly string[] = ['--formatter', 'Netsplit.TestStart'];

/** Installs the fence, and closes it between the application's boot and the first test. */
export async function encloseSuite(lab: Lab, vm: Vm): Promise<void> {
  const fence = await lab.encloseSuite(vm);
  vm.on(testsStart, async () => {
    if (fence && !fence.isClosed) await delay(bootGracePeriodMs).then(() => fence.close());
    vm.call(resume, {}).catch(() => {});
  });
}
