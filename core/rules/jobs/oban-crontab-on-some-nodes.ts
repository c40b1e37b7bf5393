import { branchesOf, dependenciesInFileOf, directDefinitionsOf, reachedFrom } from '../../analysis/values/data-flow';
import { type BranchChooser, evaluatorWhere } from '../../analysis/values/evaluation/evaluate';
import { keyOf, lookUp, type Value } from '../../analysis/values/evaluation/value';
import { addToGroup, ancestorPairsOf, type FileFacts, moduleOf, textOf } from '../../elixir/facts';
import { type Call, children, containsLabel, type Expr, type If } from '../../elixir/ir';
import { firstUpTo, noteDepth } from '../../incremental/caps';
import { cron } from '../../libraries/oban';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { contains } from '../../text/positions';
import { hasCrontab, isProductionPath, optionsOfPlugin } from './analysis/oban';

export default {
  id: 'oban-crontab-on-some-nodes',
  summary: 'Oban’s crontab differs between nodes, and a node without an entry can become leader.',
  category: 'availability',
  severity: 'info',
  whyNoEdit: 'Each cure changes the roles of your nodes, and the code does not show which roles are deployed.',
  triggers: { words: ['crontab'], pattern: /System\.(?:get_env|fetch_env)/ },

  *check(file, { project }) {
    if (!isProductionPath(file.path)) return;
    const seen = new Set<number>();
    for (const alternatives of nodeRolesIn(file)) {
      const nodes = alternatives.map((taken) => obanOptionsForRole(file, taken));
      for (const node of nodes) {
        for (const [name, oban] of node) {
          const missing = nodes.flatMap((other) => missingCronEntries(oban, other.get(name), () => isSetElsewhere(file, project, name)));
          const [entry] = missing;
          if (!entry || seen.has(entry.expr.id)) continue;
          seen.add(entry.expr.id);
          yield {
            range: entry.expr.range,
            message:
              'Cron entry missing on some nodes: if one becomes Oban’s leader, the job never runs. Use one crontab everywhere, or set `peer: false` on those nodes.',
          };
        }
      }
    }
  },
} satisfies Rule;

/** The options of one Oban instance for one node role: one value per `config` call, the last call first. */
type ObanOptions = readonly Value[];

/** Returns the cron entries of `oban` that `other` lacks, if `other` can become the leader and runs different queues. */
function missingCronEntries(oban: ObanOptions, other: ObanOptions | undefined, isSetElsewhere: () => boolean): readonly Value[] {
  const crontab = crontabOf(oban) ?? [];
  if (!other || crontab.length === 0 || !mayLead(other) || sameQueues(oban, other)) return [];
  const theirs = crontabOf(other);
  // If this file sets no plugins, those from another config file still apply.
  if (!theirs && !other.some((options) => lookUp(options, 'plugins')) && isSetElsewhere()) return [];
  return crontab.filter((entry) => !theirs?.some((theirEntry) => theirEntry.expr === entry.expr || areValuesEqual(theirEntry, entry)));
}

function crontabOf(oban: ObanOptions): readonly Value[] | undefined {
  for (const options of oban) {
    const crontab = lookUp(optionsOfPlugin(options, cron), 'crontab');
    if (crontab) return crontab.kind === 'list' && !crontab.open ? crontab.items : [];
  }
  return undefined;
}

const mayLead = (oban: ObanOptions): boolean =>
  !oban.some((options) => mayBeDisabled(lookUp(options, 'peer')) || mayBeDisabled(lookUp(options, 'plugins')));

const mayBeDisabled = (value: Value | undefined): boolean =>
  value !== undefined && value.kind !== 'list' && !(value.kind === 'module' || value.kind === 'tuple');

function sameQueues(a: ObanOptions, b: ObanOptions): boolean {
  const [left, right] = [a, b].map((oban) => oban.map((options) => lookUp(options, 'queues')).find((queues) => queues !== undefined));
  return left === right || (left !== undefined && right !== undefined && areValuesEqual(left, right));
}

/** Whether two config values are structurally equal. */
function areValuesEqual(a: Value, b: Value): boolean {
  if (a.kind === 'list' || a.kind === 'tuple') {
    return b.kind === a.kind && a.items.length === b.items.length && a.items.every((item, i) => areValuesEqual(item, b.items[i] as Value));
  }
  if (a.kind === 'number') return b.kind === 'number' && a.value === b.value;
  if (a.kind === 'text') return b.kind === 'text' && a.parts.join() === b.parts.join();
  return keyOf(a) !== undefined && keyOf(a) === keyOf(b);
}

/** Whether another file sets the crontab, or may do so. */
function isSetElsewhere(file: FileFacts, project: ProjectFacts | undefined, name: string): boolean {
  const settings = project?.config.filter(({ app, keys, path }) => path !== file.path && `${app} ${keys[0]}` === name);
  return settings?.some(hasCrontab) ?? true;
}

/** The maximum number of conditions examined, since each one evaluates the whole config again. */
const maxRoleConditions = 20;

/**
 * For each condition on an environment variable, returns one node role per branch. A role is a function that picks the branch taken on such
 * a node.
 */
function nodeRolesIn(file: FileFacts): readonly (readonly BranchChooser[])[] {
  const conditions = new Map<string, If[]>();
  const roles: BranchChooser[][] = [];
  // Only conditions that Oban's configuration depends on count towards the cap.
  const settings = (file.script.kind === 'block' ? file.script.body : [file.script]).filter((e) =>
    containsLabel(e, /Oban|crontab|plugins|queues/),
  );
  const inputs = reachedFrom<Expr>(settings, (e) => [...children(e), ...directDefinitionsOf(file, e)]);
  for (const e of file.exprs) {
    if (!inputs.has(e)) continue;
    if (e.kind === 'if' && readsEnvVariable(file, e.condition)) {
      addToGroup(conditions, textOf(file, e.condition.range), e);
    } else if (e.kind === 'case' && readsEnvVariable(file, e.subject)) {
      const taking = (body: Expr) => (at: Expr) => (at === e ? body : undefined);
      roles.push(branchesOf(e).map(taking));
    }
  }
  for (const same of conditions.values()) {
    const all = new Set<Expr>(same);
    const among = (e: Expr): e is If => all.has(e);
    roles.push([(e) => (among(e) ? (e.consequent ?? null) : undefined), (e) => (among(e) ? (e.alternative ?? null) : undefined)]);
  }
  return firstUpTo(roles, maxRoleConditions, 'conditions on environment variables', noteDepth);
}

const readsEnvVariable = (file: FileFacts, condition: Expr): boolean =>
  dependenciesInFileOf(file, condition).some((e) => e.kind === 'call' && e.module === 'System' && /^(?:get|fetch)_env!?$/.test(e.name));

/** The options of each instance of Oban, by application and key, on a node that takes these branches. */
function obanOptionsForRole(file: FileFacts, taken: BranchChooser): ReadonlyMap<string, ObanOptions> {
  const evaluated = evaluatorWhere(file, taken);
  const found = new Map<string, ObanOptions>();
  for (const call of [...(file.calls.get('?.config') ?? []), ...(file.calls.get('Config.config') ?? [])]) {
    const [app, key, options] = call.args.map(evaluated);
    if (!app || !key || !options || moduleOf(file, call)?.name || !isReached(file, call, taken)) continue;
    const name = `${keyOf(app)} ${keyOf(key)}`;
    found.set(name, [options, ...(found.get(name) ?? [])]);
  }
  return found;
}

const isReached = (file: FileFacts, call: Call, taken: BranchChooser): boolean =>
  [...ancestorPairsOf(file, call)].every(([above]) => {
    const branch = taken(above);
    return branch === undefined || (branch !== null && contains(branch.range, call.range));
  });
