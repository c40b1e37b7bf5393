/**
 * Stops a cluster's nodes from opening connections, starting programs and writing outside their working copies. `Netsplit.Fence` enforces
 * this in each node.
 */
import path from 'node:path';
import { blockedAccessText } from '../history/fence';
import type { Project } from './project';
import { event, request } from './protocol';
import type { Run } from './run';
import type { Vm } from './vm';
import type { WorkingCopy } from './working-copy';

/** How many times a boot accessed each target before the fence closed. A target is text such as `connect to 127.0.0.1:6379`. */
type BootAccessCounts = ReadonlyMap<string, number>;

interface Settings {
  readonly writable: readonly string[];
  readonly journal: string;
  /** The accesses that later boots may repeat. `null` while the fence is still open. */
  readonly needs: BootAccessCounts | null;
  readonly passed: readonly string[];
  readonly isMadeUp: boolean;
}

const install = request<Settings, null>('Netsplit.Fence', 'install');
const close = request<{ needs: BootAccessCounts }, null>('Netsplit.Fence', 'close');
const bootAccessEvent = event<{ target: string; count: number }>('fence_needed');
const accessAllowedEvent = event<string>('fence_passed');
const accessBlockedEvent = event<{ target: string; isBoot: boolean }>('fence_met');

/** How long the fence stays open after startup, because client libraries connect after the application has started. */
export const bootGracePeriodMs = 500;

export class Fence {
  /** Called for each access that the fence blocks. `isBoot` means that the boot caused it rather than a call. */
  onMet: (node: string, target: string, isBoot: boolean) => void = () => {};
  readonly #needs = new Map<string, number>();
  /** Targets blocked before the fence closed. Clients retry, so later attempts are attributed to the boot too. */
  readonly #refusedAtBoot = new Set<string>();
  readonly #vms = new Set<Vm>();
  #isClosed = false;

  /**
   * `passes` holds the targets that the `--explore-with` functions access. A trial run of them fills it, and other nodes then allow those
   * targets.
   */
  constructor(
    private readonly passes = new Set<string>(),
    /** Whether all calls are generated rather than written by the user. If so, no call needs a connection that the boot merely opened. */
    private readonly isMadeUp = false,
  ) {}

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Installs the fence in a VM. Call it before the VM loads the configuration. */
  async enclose(run: Run, project: Project, label: string, vm: Vm, copy: Pick<WorkingCopy, 'home' | 'temporary' | 'tree'>): Promise<void> {
    vm.on(bootAccessEvent, ({ target, count }) => this.#needs.set(target, Math.max(count, this.#needs.get(target) ?? 0)));
    vm.on(accessAllowedEvent, (target) => this.passes.add(target));
    vm.on(accessBlockedEvent, ({ target, isBoot }) => {
      if (isBoot) run.notice(`At a boot ${blockedAccessText([target])}.`);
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

  /**
   * Closes the fence, which must happen before the first call under test. While it is open, nodes may access this machine. Afterwards only
   * a booting node may, and only the targets that earlier boots used.
   */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const closing = [...this.#vms].map((vm) => vm.call(close, { needs: this.#needs }).catch(() => vm.stop()));
    await Promise.all(closing);
  }
}
