/** Puts the VM of `mix test` behind the fence of `--offline`. */
import type { Lab } from '../lab';
import { resume } from '../nodes/project';
import { event } from '../nodes/protocol';
import type { Vm } from '../nodes/vm';

const testsStart = event<null>('tests_start');

/** The arguments of `mix test` that `encloseSuite` needs. */
export const fenceArguments: readonly string[] = ['--formatter', 'Netsplit.TestStart'];

/** Installs the fence, and closes it between the application's boot and the first test. */
export function encloseSuite(lab: Lab, vm: Vm): Promise<unknown> {
  vm.on(testsStart, async () => {
    await lab.closeFence();
    vm.call(resume, {}).catch(() => {});
  });
  return lab.encloseTests(vm, lab.temporaryDirectory());
}
