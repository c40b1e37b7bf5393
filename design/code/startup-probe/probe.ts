/** The probe that makes the rollout of a StatefulSet wait until the restarted member is back, and the module that it calls. */

import { findFunction } from '../../../core/elixir/facts';
import type { InstallTarget } from '../recipe';
import { isInUmbrella } from '../release-guard';
import { withLineBreaks } from '../syntax';
import template from './probe.ex';

/** The template's functions for each kind of store. `disks` are the variables of its directories, and `modules` what the function calls. */
const checks = [
  { name: 'check_raft!', disks: ['RA_DATA_DIR', 'KHEPRI_DATA_DIR'], modules: [':ra', ':ra_directory', ':ra_system'] },
  { name: 'check_mnesia!', disks: ['MNESIA_DIR'], modules: [':mnesia'] },
];
type Check = (typeof checks)[number];

export const probePathOf = (app: string): string => `lib/${app}/startup_probe.ex`;

export const probeCallOf = (module: string): string => `${module}.StartupProbe.check!()`;

/**
 * The `startupProbe` key of the container, as YAML. `module` is the project's namespace. Offer it only together with `addProbeModule`.
 * Unlike a readiness probe, it never runs again once it has passed.
 */
export function probeFor(module: string, release: string, executable = `/app/bin/${release}`): string {
  return `# Holds a rollout until this node is back. It passes before the members have formed a group.
startupProbe:
  periodSeconds: 5
  timeoutSeconds: 30
  # Never restart a member that waits for a majority.
  failureThreshold: 1000000
  exec:
    command:
      - ${executable}
      - rpc
      - ${probeCallOf(module)}
`;
}

/**
 * Writes the module that the probe calls, or adds a further store's check to it. It calls only the libraries, so it suits a store of any
 * age. `disks` has the variables of all stores' directories, such as `RA_DATA_DIR`. Without any, it waits only for the application.
 */
export function addProbeModule(disks: readonly string[], { app, draft, project, write }: InstallTarget): void {
  const path = probePathOf(app);
  const render = (wanted: readonly Check[]) => withLineBreaks(write(moduleWith(wanted, isInUmbrella(project))));
  const before = draft.read(path) ?? '';
  const module = draft.factsOf(path)?.modules.find(({ name }) => name === write('MyApp.StartupProbe'));
  const defines = (name: string) => module !== undefined && findFunction(module, name, 0) !== undefined;
  const present = checks.filter(({ name }) => defines(name));
  const wanted = checks.filter((check) => present.includes(check) || check.disks.some((disk) => disks.includes(disk)));
  // A module of this name without the function is reported as a collision.
  if (!defines('check!')) draft.create(path, render(wanted), 'Tells a deploy whether this node has rejoined.');
  else if (before === withModuledocOf(before, render(present)))
    draft.edit(path, withModuledocOf(before, render(wanted)), 'Waits for the new store too.');
  else
    for (const check of wanted.filter((one) => !present.includes(one)))
      draft.manual.push({
        path,
        text: definitionOf(check).slice(1),
        what: 'Add this function, and call it in `check!/0`. Otherwise a rollout does not wait for this store.',
      });
}

const moduledoc = /@moduledoc """[\s\S]*?"""/;

/** Releases differ in the module's documentation, and the user may have edited it, so it stays. */
const withModuledocOf = (earlier: string, text: string): string => text.replace(moduledoc, (own) => moduledoc.exec(earlier)?.[0] ?? own);

const definitionOf = ({ name }: Check): string =>
  new RegExp(`\\n  #.*\\n  defp ${name} do\\n[\\s\\S]*?\\n  end\\n`).exec(template)?.[0] ?? '';

/** An umbrella's configuration also names the stores of other applications, which this release may lack. */
function moduleWith(wanted: readonly Check[], mayLackStores: boolean): string {
  let text = template;
  for (const check of checks) {
    const call = `${check.name}()`;
    if (!wanted.includes(check)) text = text.replace(`    ${call}\n`, '').replace(definitionOf(check), '');
    else if (mayLackStores) text = text.replace(call, `if Code.ensure_loaded?(${check.modules[0]}), do: ${call}`);
  }
  const optional = mayLackStores ? wanted.flatMap(({ modules }) => modules) : [];
  return optional.length > 0 ? text.replace('  @doc', `  @compile {:no_warn_undefined, [${optional.join(', ')}]}\n\n$&`) : text;
}
