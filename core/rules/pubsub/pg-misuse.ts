import { lastPart } from '../../analysis/sources/project-sources';
import { constantOf, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { allOrigins, type Origin, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, groupBy, moduleOf } from '../../elixir/facts';
import { type Call, containsAtom, isAtom, tagOf, tupleItems } from '../../elixir/ir';
import { knownBehaviours, libraryFunctionOf } from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isInProduction } from '../../project/environment';
import type { ProjectFacts } from '../../project/project';
import { constantsOf, startsIn } from '../../project/sites';
import { checksNodeOfPid, lookupOf } from '../../project/usage/cluster-names';
import { onOwnNodeSuggestions, pg2MigrationSuggestions, startScopeSuggestions } from './edits/pg';

const pg2Functions = ['create', 'delete', 'join', 'leave', 'get_members', 'get_local_members', 'get_closest_pid', 'which_groups'].map(
  (name) => `:pg2.${name}`,
);
/** Functions of `:pg` without a scope: they use the default one. */
const defaultScopeFunctions = [
  ':pg.join/2',
  ':pg.leave/2',
  ':pg.get_members/1',
  ':pg.get_local_members/1',
  ':pg.which_groups/0',
  ':pg.monitor/1',
  ':pg.monitor_scope/0',
];
/** The same functions with a scope as their first argument. */
const namedScopeFunctions = defaultScopeFunctions.map((name) => name.replace(/\d$/, (arity) => `${Number(arity) + 1}`));

export default {
  id: 'pg-misuse',
  summary: 'A process group call uses the removed `:pg2`, a scope that is not started, or a remote pid.',
  category: 'correctness',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a plain call whose result it can keep.',
  triggers: { words: ['pg', 'pg2'] },

  *check(file, context) {
    const { project } = context;
    const old = supportsOldOtp(file, context) ? [] : callsTo(file, pg2Functions);
    const migration = offering(() => pg2MigrationSuggestions(file, old, project && !startsDefaultScope(project) ? project : undefined));
    for (const call of old) yield { ...pg2RemovedFinding(call), ...migration };
    for (const call of callsTo(file, [':pg.join/2', ':pg.join/3', ':pg.leave/2', ':pg.leave/3'])) yield* remotePidFindings(file, call);
    if (project && !project.package) yield* namedScopeFindings(file, project);
    const [first] = callsTo(file, defaultScopeFunctions);
    if (first && project && !startsDefaultScope(project)) {
      yield {
        range: first.callee,
        // Only `info` if other scopes are started: the call may be meant for one of them, and starting the default scope would not help.
        ...(startedScopes(project).length > 0 && { severity: 'info' as const }),
        message:
          'The default `:pg` scope is never started: `get_members` returns `[]` and `join` exits. Add `%{id: :pg, start: {:pg, :start_link, []}}` to a supervisor.',
        ...offering(() => startScopeSuggestions(file, project)),
      };
    }
  },
} satisfies Rule;

function* namedScopeFindings(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  for (const [scope, [first]] of groupBy(callsTo(file, namedScopeFunctions), ({ args }) => constantOf(file, args[0]))) {
    if (!scope || !first) continue;
    // A scope that is named after a dependency, or in another namespace such as `Phoenix.PubSub`, belongs to a library.
    const isOwn = /^:\w+$/.test(scope)
      ? !project.dependencies.has(scope.slice(1))
      : namespaceOf(scope) === namespaceOf(moduleOf(file, first)?.name ?? '');
    if (!isOwn || mayStartScope(project, scope)) continue;
    yield {
      range: first.callee,
      message:
        'This `:pg` scope is never started: `get_members` returns `[]` and `join` exits. Start it in a supervisor with `:pg.start_link/1`.',
      ...offering(() => startScopeSuggestions(file, project, scope)),
    };
  }
}

const namespaceOf = (module: string): string | undefined => module.split('.')[0]?.replace(/Web$/, '');

/** Whether the project starts this scope or an unknown one, or gives its name to a dependency, which may start it. */
function mayStartScope(project: ProjectFacts, scope: string): boolean {
  if (scope === ':pg') return startsDefaultScope(project);
  const { code, config, dependencies } = project;
  // A path dependency is the team's own code, so it may know the scope without being told.
  if ([...dependencies.values()].some(({ isLocal, only }) => isLocal && (only?.includes('prod') ?? true))) return true;
  const scopes = startedScopes(project);
  if (scopes.length > 0 ? scopes.includes(scope) || scopes.includes(unknownScope) : scopeStartFunctions.some((name) => code.mayCall(name)))
    return true;
  if (config.some(({ value }) => constantsOf(value).includes(scope))) return true;
  return code
    .gather([lastPart(scope).replace(':', '')], childConstantsIn)
    .some(({ module, constant }) => constant === scope && !code.defines(module));
}

/** The constants in the options of children, without the names of OTP's own processes. */
const childConstantsIn = (file: FileFacts) =>
  startsIn(file)
    .filter(({ module }) => !knownBehaviours.has(module))
    .flatMap(({ module, options }) =>
      [options, ...optionsIn(file, options).values()].map((e) => ({ module, constant: constantOf(file, e) })),
    );

function supportsOldOtp(file: FileFacts, { project }: Context): boolean {
  if ((project?.otp?.major ?? 24) < 24) return true;
  const usesNew = [...file.calls.keys(), ...file.captures.keys()].some((name) => name.startsWith(':pg.'));
  return (
    usesNew ||
    callsTo(file, ['Code.ensure_loaded?', 'Code.ensure_loaded', 'Kernel.function_exported?']).some((call) =>
      containsAtom(call, 'pg', 'pg2'),
    )
  );
}

function pg2RemovedFinding(call: Call): Finding {
  return {
    range: call.callee,
    message:
      call.name === 'create'
        ? '`:pg2` was removed in OTP 24, so this call raises. Remove it and use `:pg`, which needs no `create`.'
        : '`:pg2` was removed in OTP 24, so this call raises. Use `:pg`.',
    severity: 'error',
  };
}

function* remotePidFindings(file: FileFacts, call: Call): Iterable<Finding> {
  const pid = call.args.at(-1);
  if (!pid) return;
  const origins = originsOf(file, pid);
  if (!allOrigins(origins, (origin) => mayBeRemotePid(file, origin)) || checksNodeOfPid(file, pid)) return;
  const { name } = call;
  const areMembers = origins.some(({ kind }) => kind === 'nodes');
  yield {
    range: pid.range,
    message: areMembers
      ? `Remote pids passed to \`:pg.${name}\`: \`get_members\` returns pids from all nodes, and \`${name}\` raises for remote ones. Use \`get_local_members\` on each node.`
      : `Possibly remote pid: \`:pg.${name}\` raises for a process on another node. Run it on \`node(pid)\` with \`:erpc\`.`,
    suggestions: () => onOwnNodeSuggestions(file, call, pid, areMembers),
  };
}

function mayBeRemotePid(file: FileFacts, origin: Origin): boolean {
  if (origin.kind === 'nodes') return origin.at.name === 'get_members' && origin.at.module === ':pg';
  if (origin.kind === 'remote') return libraryFunctionOf(origin.at)?.remotePids === true;
  return origin.kind === 'call' && lookupOf(file, origin.at) !== undefined;
}

/**
 * Whether the kernel's `start_pg` setting takes effect. The kernel starts before runtime config is read, so the value must be built into
 * the release, or the release must reboot.
 */
function isKernelStartingScope(project: ProjectFacts): boolean {
  const settings = project.config.filter(({ app, keys }) => app === 'kernel' && keys[0] === 'start_pg');
  if (settings.length === 0) return project.code.names('start_pg');
  const reboots = /\breboot_system_after_config:\s*true\b/.test(project.textOf('mix.exs') ?? '');
  const isRead = (path: string): boolean => reboots || !/(?:^|\/)(?:runtime|releases)\.exs$/.test(path);
  return settings.some((entry) => isInProduction(entry) && !isAtom(entry.value, 'false') && isRead(entry.path));
}

/**
 * Whether the project starts the default scope: by `start_pg`, a `:pg.start` or `:pg.start_link` call, or a child `{:pg, :start_link, []}`.
 */
function startsDefaultScope(project: ProjectFacts): boolean {
  if (isKernelStartingScope(project) || project.release.some(({ name }) => name.endsWith('start_pg'))) return true;
  const scopes = startedScopes(project);
  return scopes.length > 0
    ? scopes.includes(':pg') || scopes.includes(unknownScope)
    : scopeStartFunctions.some((name) => project.code.mayCall(name));
}

const startedScopes = (project: ProjectFacts): readonly string[] => project.code.gather([/:pg\b/], startedScopesIn);

const scopeStartFunctions = [':pg.start_link', ':pg.start'];

/** Stands for a scope that is not a constant, and so may be any. */
const unknownScope = '';

function startedScopesIn(file: FileFacts): readonly string[] {
  const ofChildren = file.exprs.filter((e) => tagOf(e) === 'pg').map((e) => tupleItems(e)[2] ?? e);
  const scopes = [
    ...ofChildren.map((args) => (args?.kind === 'list' ? args.items[0] : args)),
    ...callsTo(file, scopeStartFunctions).map(({ args }) => args[0]),
  ];
  return scopes.map((scope) => (scope ? (constantOf(file, scope) ?? unknownScope) : ':pg'));
}
