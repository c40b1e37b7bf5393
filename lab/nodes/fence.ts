/** Keeps a cluster's nodes from new connections, programs and files outside their copies. `Netsplit.Fence` does that in each node. */
import path from 'node:path';
import { metText } from '../history/fence';
import type { Project } from './project';
import { event, request } from './protocol';
import type { Run } from './run';
import type { Vm } from './vm';
import type { WorkingCopy } from './working-copy';

/** How often a plain boot reaches each target, such as `connect to 127.0.0.1:6379`. */
type Needs = ReadonlyMap<string, number>;

interface Settings {
  readonly writable: readonly string[];
  readonly journal: string;
  /** `null` while boots are plain. */
  readonly needs: Needs | null;
  readonly passed: readonly string[];
  readonly isMadeUp: boolean;
}

const install = request<Settings, null>('Netsplit.Fence', 'install');
const close = request<{ needs: Needs }, null>('Netsplit.Fence', 'close');
const needed = event<{ target: string; count: number }>('fence_needed');
const passed = event<string>('fence_passed');
const met = event<{ target: string; isBoot: boolean }>('fence_met');

/** Clients connect after the application has started. */
export const plainBootTailMs = 500;

export class Fence {
  /** Is told each refusal. With `isBoot`, no call was its cause. */
  onMet: (node: string, target: string, isBoot: boolean) => void = () => {};
  readonly #needs = new Map<string, number>();
  /** Clients retry. */
  readonly #refusedAtBoot = new Set<string>();
  readonly #vms = new Set<Vm>();
  #isClosed = false;

  /** `passes` has what the functions of `--explore-with` reach. A rehearsal adds to it, and other nodes let that through. */
  constructor(
    private readonly passes = new Set<string>(),
    /** No call is the user's, so none needs a connection that a boot has only opened. */
    private readonly isMadeUp = false,
  ) {}

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Call it before the VM loads the configuration. */
  async enclose(run: Run, project: Project, label: string, vm: Vm, copy: Pick<WorkingCopy, 'home' | 'temporary' | 'tree'>): Promise<void> {
    vm.on(needed, ({ target, count }) => this.#needs.set(target, Math.max(count, this.#needs.get(target) ?? 0)));
    vm.on(passed, (target) => this.passes.add(target));
    vm.on(met, ({ target, isBoot }) => {
      if (isBoot) run.notice(`At a boot ${metText([target])}.`);
      if (!this.#isClosed) this.#refusedAtBoot.add(target);
      this.onMet(label, target, isBoot || this.#refusedAtBoot.has(target));
    });
    const installing = vm.call(install, {
      writable: [run.directory, copy.tree, copy.temporary, project.cache, project.toolchain.agent],
      journal: path.join(copy.home, 'diverted'),
      needs: this.#isClosed ? this.#needs : null,
      passed: [...this.passes],
      isMadeUp: this.isMadeUp,
    });
    const wasClosed = this.#isClosed;
    await installing;
    if (this.#isClosed && !wasClosed) await vm.call(close, { needs: this.#needs });
    this.#vms.add(vm);
    void vm.exited.then(() => this.#vms.delete(vm));
  }

  /** Call it before the first call. Until then a node may reach this machine; afterwards only a boot may, and only what those did. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const closing = [...this.#vms].map((vm) => vm.call(close, { needs: this.#needs }).catch(() => vm.stop()));
    await Promise.all(closing);
  }
}
