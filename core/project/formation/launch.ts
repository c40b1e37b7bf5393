/**
 * Computes the environment variables and VM flags that a release starts with. Applies the image, the platform, start scripts, `env.sh` and
 * `vm.args`, in that order.
 */

import { firstUpTo } from '../../incremental/caps';
import { type Memo, memoIn } from '../../incremental/reads';
import { isOneOf } from '../../text/one-of';
import { directoryOf } from '../../text/paths';
import { contains, type Place } from '../../text/positions';
import { isDevOrSamplePath } from '../manifests';
import { containersIn, type OwnContainer } from '../platforms/containers';
import { flyVariables } from '../platforms/fly';
import { referencedValueOf, withReferencesResolved } from '../platforms/kubernetes-command';
import { readFlags } from '../platforms/release';
import { commandFlagsVariable, runShell, type ShellSnapshot } from '../platforms/shell';
import { expandWord, releaseVersion, withoutEex } from '../platforms/shell-words';
import type { SymbolicText, UnknownPart, UnreadSource, Variable } from '../platforms/values';
import { displayText, interpolate, isLoopback, literalOf, splitAtSign, unknownPartsIn, withDefaults } from '../platforms/values';
import { resolvePath } from '../platforms/workload';
import type { ProjectFacts, Release } from '../project';
import type { TextFile } from '../text-files';
import { nonContainerStartIn, unnamedMixStart } from './mix-start';
import { releasesRunBy } from './started-releases';

export interface Launch {
  readonly environment: string;
  readonly release: Release | undefined;
  readonly container: OwnContainer | undefined;
  readonly image: TextFile | undefined;
  /** The release's `env.sh.eex`. */
  readonly script: TextFile | undefined;
  /** The scripts that the start command calls, such as an entry point or `bin/server`. */
  readonly wrappers: readonly TextFile[];
  /** An `env.sh.eex` that has no effect, because the Dockerfile does not copy it before `mix release`. */
  readonly ignoredScript: TextFile | undefined;
  /** The `env.sh` and `vm.args` templates that the Dockerfile does not copy. */
  readonly ignoredTemplates: readonly TextFile[];
  /** The location of a production command that starts the application with Mix and no node name. */
  readonly mixStart: Place | undefined;
  /** Whether all of the container's environment variables are known from the files. */
  readonly isComplete: boolean;
  /** The variables and flags of `bin/app start`. */
  readonly start: CommandEnvironment;
  /** The variables and flags of `bin/app rpc`. */
  readonly rpc: CommandEnvironment;
}

export interface CommandEnvironment {
  /** The variables that some file assigns. */
  readonly names: readonly string[];
  /** Returns a variable's assignment, or undefined if no file sets it. */
  variable(name: string): Variable | undefined;
  /** Returns the value of a variable as the VM sees it, with placeholders for unknown parts. */
  lookUp(name: string): SymbolicText;
  /** Looks up a VM flag, such as `-proto_dist` or `-kernel net_ticktime`. */
  flag(name: string): Flag | undefined;
  /** Returns an unanalysed file or variable that might set the flag. Call it when `flag` returns undefined. */
  unreadFlag(name: string): UnreadSource | undefined;
  readonly argumentsFile: TextFile | undefined;
  /** A sourced script that was not analysed, and so may override any variable. */
  readonly loaded: UnreadSource | undefined;
}

export interface Flag extends Variable {
  /** The environment variable that contains the flag, such as `ERL_AFLAGS`. Absent for a flag from `vm.args`. */
  readonly holder?: string;
}

const flagVariables = ['ERL_AFLAGS', 'ELIXIR_ERL_OPTIONS', commandFlagsVariable, 'ERL_FLAGS', 'ERL_ZFLAGS'];

/** Matches variables that the OS, the platform or the release script sets, without any project file declaring them. */
const implicitVariablePattern = /^(?:HOME|PATH|PWD|USER|LANG|RELEASE_(?:ROOT|PROG)|REL_VSN_DIR|(?:KUBERNETES|AWS)_\w+)$|_SERVICE_|_PORT/;
const ecsVariablePattern = /^ECS_|^AWS_EXECUTION_ENV$/;

type ContainerSearch = (files: readonly TextFile[], names: readonly string[], folder: string) => readonly (OwnContainer | undefined)[];

export const unknownPlatform: ContainerSearch = () => [undefined];

const productionContainersIn: ContainerSearch = (files, names, folder) => {
  const containers = containersIn(files, names, folder);
  return containers.length > 0 ? containers : [undefined];
};

/** All that launches depend on. */
interface Deployment extends Pick<ProjectFacts, 'root' | 'deploymentFiles' | 'releases' | 'apps' | 'umbrella'> {
  readonly hasDistillery: boolean;
}

interface KnownLaunches {
  /** The deployment without its files, as JSON. */
  readonly key: string;
  readonly deployment: Deployment;
  readonly bySearch: WeakMap<ContainerSearch, Memo<readonly Launch[]>>;
}

/** Launches outlive a state of the project, because computing them would otherwise be the largest part of a keystroke. */
const knownByFiles = new WeakMap<readonly TextFile[], KnownLaunches>();

/** Returns a launch for each container and release. `find` chooses the containers; `undefined` stands for an unknown platform. */
export function launchesOf(project: ProjectFacts, find: ContainerSearch = productionContainersIn): readonly Launch[] {
  const { deploymentFiles, root, releases, apps, umbrella, dependencies } = project;
  const settings = { root, releases, apps, umbrella, hasDistillery: dependencies.has('distillery') };
  const key = JSON.stringify(settings);
  let known = knownByFiles.get(deploymentFiles);
  if (known?.key !== key) {
    known = { key, deployment: { ...settings, deploymentFiles }, bySearch: new WeakMap() };
    knownByFiles.set(deploymentFiles, known);
  }
  const { deployment, bySearch } = known;
  return memoIn(bySearch, find, () => computeLaunches(deployment, find));
}

function computeLaunches(deployment: Deployment, find: ContainerSearch): readonly Launch[] {
  const { deploymentFiles, releases, apps, root } = deployment;
  const folder = root.slice(root.lastIndexOf('/') + 1);
  const names = [...new Set([...releases, ...apps].map(({ name }) => name))];
  const containers = find(deploymentFiles, names, folder);
  const mentions = createMentionSearch(deploymentFiles);
  return containers.flatMap((container) => {
    const image = imageOf(deploymentFiles, container, [...names, folder]);
    const chosen = releasesRunBy(deployment, container, image);
    return (chosen.length > 0 ? firstUpTo(chosen, 20, 'releases') : [undefined]).map((release) => {
      const launch = (isImageKnown: boolean) => launchOf(deployment, { release, container, image }, mentions, isImageKnown);
      // A Dockerfile cannot know a node's address. So if the name falls back to loopback, trust that result even without a Dockerfile.
      const assumed = launch(true);
      return image || isLoopback(literalOf(splitAtSign(assumed.start.lookUp('RELEASE_NODE')).host ?? [])) ? assumed : launch(false);
    });
  });
}

function imageOf(files: readonly TextFile[], container: OwnContainer | undefined, names: readonly string[]): TextFile | undefined {
  const images = files.filter(({ kind }) => kind === 'image');
  const named = images.find(({ path }) => path === container?.dockerfile);
  const isOwn = ({ path, text }: TextFile): boolean => {
    // An image that copies several Mix projects may use this project only as a library, so a mention of its folder is not enough.
    const isShared = new Set(text.match(/(?<=^COPY )\S+(?=\/mix\.exs)/gim)).size > 1;
    const signsOf = (name: string) => [isShared ? `/rel/${name}/` : `${name}/`, `/rel/${name} `, `bin/${name}"`];
    return !path.startsWith('../') || names.some((name) => name !== '' && signsOf(name).some((each) => text.includes(each)));
  };
  const own = images.filter((each) => !isDevOrSamplePath(each.path) && isOwn(each)).sort((a, b) => a.path.length - b.path.length);
  const building = own.filter(({ facts }) => facts.release);
  return named ?? building.find(({ path }) => /prod/i.test(path)) ?? building[0] ?? own.find(({ path }) => path === 'Dockerfile');
}

/** Returns a cached search for the first mention of a word in each file, ignoring comments and plain reads such as `$WORD`. */
function createMentionSearch(files: readonly TextFile[]): (word: string) => readonly Place[] {
  const known = new Map<string, readonly Place[]>();
  return (word) => {
    const places =
      known.get(word) ??
      files.flatMap(({ path, text, kind }) => {
        if (kind === 'lock' || !/^[\w-]+$/.test(word) || !text.includes(word)) return [];
        const code = text.replace(/(?<=^|\s)#.*/g, (comment) => ' '.repeat(comment.length));
        const match = new RegExp(`(?<![\\w$-])(?<!\\$[({])${word}\\b|\\$\\{${word}:?=`).exec(code);
        return match ? [{ path, range: { start: match.index, end: match.index + match[0].length } }] : [];
      });
    known.set(word, places);
    return places;
  };
}

function launchOf(
  { deploymentFiles: files, releases, umbrella, hasDistillery }: Deployment,
  { release, container, image }: Pick<Launch, 'release' | 'container' | 'image'>,
  mentions: (word: string) => readonly Place[],
  isImageKnown: boolean,
): Launch {
  const directoryFor = (each: Release | undefined): string => resolvePath('', each?.templates ?? 'rel');
  // `mix release` reads only `.eex` templates. Count a plain `vm.args` or `env.sh` only with Distillery, if no image runs `mix release`, or
  // if the Dockerfile mentions such a file.
  const isPlainRead = hasDistillery || !image?.facts.release || /vm\.args|env\.sh/.test(image.text);
  const template = (name: string): TextFile | undefined =>
    [`${name}.eex`, ...(isPlainRead ? [name] : [])].flatMap((file) =>
      files.filter(({ path }) => path === `${directoryFor(release)}/${file}`),
    )[0];
  // In a non-umbrella project, a copied `apps` directory may contain the whole project, including `rel/`.
  const isCopied = !image?.facts.withoutRel || (!umbrella && /\bapps\b/.test(image.text)) || !directoryFor(release).startsWith('rel');
  const ofImage = (image?.facts.commands ?? []).map((each) => ({ ...each, place: { path: image?.path ?? '', range: each.range } }));
  const own = container?.entrypoint && { words: container.entrypoint.words, place: container.entrypoint.data.place };
  const plain = container || ofImage.length > 0 ? undefined : nonContainerStartIn(files);
  const commands = [...ofImage, own, container?.command, plain].flatMap((each) => each ?? []);
  const entrypoint = own ? (own.place === container?.command?.place ? undefined : own) : ofImage.find((each) => each.isEntrypoint);
  const executed = container?.command || own ? [entrypoint, container?.command].flatMap((each) => each ?? []) : plain ? [plain] : ofImage;
  const wrappers = scriptsCalledBy(commands, files);
  const mixStart = isMixForProduction() ? unnamedMixStart(executed, wrappers) : undefined;
  const readsTemplates = isCopied && !mixStart;
  const script = readsTemplates ? template('env.sh') : undefined;
  const templates = new Set([undefined, ...releases].map(directoryFor));

  /** Whether a Mix start command is the production one. Without `MIX_ENV`, assumes development if another setup may be production. */
  function isMixForProduction(): boolean {
    const inCommand = /\bMIX_ENV=["']?(\w+)/.exec(
      [...executed.flatMap(({ words }) => words), ...wrappers.map(({ text }) => text)].join(' '),
    );
    const variable = container?.variables.get('MIX_ENV') ?? image?.facts.variables?.filter(({ name }) => name === 'MIX_ENV').at(-1);
    const mixEnv = inCommand?.[1] ?? (variable && literalOf(withDefaults(variable.value)));
    if (mixEnv !== undefined) return !/^(?:dev|test)$/.test(mixEnv);
    if (container) return container.isSure;
    const hasRelease = template('env.sh') || template('vm.args') || files.some(({ facts, kind }) => kind === 'image' && facts.release);
    const isForCompose = !plain && files.some(({ kind, text }) => kind === 'yaml' && /^services:/m.test(text));
    return !hasRelease && !isForCompose;
  }

  /** Finds a mention of the variable or flag in a file or command that was not evaluated, and so might set it. */
  function findUnevaluatedMention(word: string): UnreadSource | undefined {
    const command = container?.command;
    if (command && /^RELEASE_/.test(word) && command.words.some((each) => each.includes(`${word}=`)))
      return { reason: 'the start command may set it', place: command.place };
    const place = mentions(word).find(({ path }) => {
      if (path === image?.path)
        return image.facts.otherVariables?.some(({ name, value }) => name === word || displayText(value).includes(word));
      if (templates.has(directoryOf(path)) && /\/(?:env\.sh|(?:remote\.)?vm\.args)(?:\.eex)?$/.test(path)) return false;
      if (wrappers.some((each) => each.path === path)) return false;
      if (container?.isSure) return !container.understood.has(path) && !isDevOrSamplePath(path.replace(/templates\//, ''));
      return path !== container?.place.path || container.pod?.bundle.isChart;
    });
    if (!place) return undefined;
    const isElsewhere = container && (container.understood.has(place.path) || /\.tf$/.test(place.path)) && !container.pod?.bundle.isChart;
    return {
      reason: isElsewhere ? `did not find it for this deployment, but \`${place.path}\` names it` : `\`${place.path}\` may set it`,
      place,
    };
  }

  const isComplete = container?.isSure === true && container.platform !== 'fly' && !container.unread && isImageKnown;
  const hostname: string | UnknownPart = container?.isSure ? container.hostname : { label: '<hostname>', isName: true, isSet: true };
  const releaseName: SymbolicText = [release?.name ?? { label: '<release>', isSet: true }];

  function externalValueOf(variable: string, loaded: UnreadSource | undefined): SymbolicText {
    if (variable === 'HOSTNAME') return [hostname];
    if (variable === 'RELEASE_NAME') return releaseName;
    if (variable === 'RELEASE_VSN') return [releaseVersion];
    const label = `\${${variable}}`;
    if (variable === 'KUBERNETES_SERVICE_HOST' && container?.pod) return [{ label, variable, isSet: true }];
    const ofFly = container?.isSure ? undefined : flyVariables.get(variable);
    const unread = loaded ?? container?.unread ?? findUnevaluatedMention(variable);
    if (ofFly && !container) return ofFly;
    if (unread) return [{ label, variable, unread }];
    const isAmbient = ecsVariablePattern.test(variable) ? container?.platform === 'ecs' : implicitVariablePattern.test(variable);
    return [isComplete && !isAmbient ? { label: '', variable, isEmpty: true } : { label, variable, isFree: true }];
  }

  const isOnFly = container?.platform === 'fly' || (container?.isSure ? false : undefined);
  const referenced = (variable: string) => container && referencedValueOf(container, variable);
  const around = { release: releaseName, hostname, isOnFly, referenced, outside: externalValueOf };
  const run = (shell: ShellSnapshot, { path, text }: TextFile): ShellSnapshot =>
    runShell(text, (range) => ({ path, range }), shell, around);

  function commandOf(name: 'start' | 'rpc'): CommandEnvironment {
    const variables = new Map<string, Variable>();
    for (const { name: key, value, range } of image?.facts.variables ?? []) {
      const place = { path: image?.path ?? '', range };
      // The platform's variables override the image's, so a `RELEASE_*` value is unknown if an unanalysed source may set it.
      const unread = container?.unread ?? findUnevaluatedMention(key);
      variables.set(key, {
        value: unread && key.startsWith('RELEASE_') ? [{ label: `\${${key}}`, variable: key, unread }] : value,
        place,
      });
    }
    for (const [key, variable] of container?.variables ?? []) variables.set(key, variable);
    let shell: ShellSnapshot = { variables };
    // `rpc` is run through `docker exec` or similar, which skips the entry point and the command.
    if (name === 'start') {
      for (const command of executed) {
        const words = container?.pod && command === container.command ? withReferencesResolved(command.words, container) : command.words;
        for (const line of scriptsIn(words)) shell = runShell(line, () => command.place, shell, around);
      }
      shell = wrappers.reduce(run, shell);
    }
    if (script) {
      const command = { value: [name], place: { path: script.path, range: { start: 0, end: 0 } } };
      shell = run({ ...shell, variables: new Map(shell.variables).set('RELEASE_COMMAND', command) }, script);
    }
    // Unexported variables do not reach the VM, except `RELEASE_*`: the release script sources `env.sh` and exports those itself.
    const variable = (key: string): Variable | undefined => {
      const found = shell.variables.get(key);
      return found?.isLocal && !key.startsWith('RELEASE_') ? undefined : found;
    };
    const lookUp = (key: string): SymbolicText =>
      variable(key)?.value ?? (key === commandFlagsVariable ? [] : externalValueOf(key, shell.unread));
    const argumentsFile = readsTemplates ? template(name === 'start' ? 'vm.args' : 'remote.vm.args') : undefined;
    const expand = (word: string): SymbolicText => expandWord(withoutEex(word), { ...around, lookUp, assign() {} });
    const flags = [
      ...(argumentsFile?.facts.settings ?? []).map(({ name: flag, value, range }): readonly [string, Flag] => [
        flag,
        { value: expand(value), place: { path: argumentsFile?.path ?? '', range } },
      ]),
      ...flagVariables.flatMap((holder) => flagsIn(holder, variable(holder), files)),
    ];
    return {
      names: [...shell.variables.keys()],
      variable,
      lookUp,
      argumentsFile,
      loaded: shell.unread,
      flag: (flag) => flags.find(([each]) => each === flag)?.[1],
      unreadFlag(flag) {
        const word = flag.replace(/^-(?:kernel )?/, '');
        for (const holder of ['RELEASE_VM_ARGS', ...flagVariables]) {
          const place = variable(holder)?.place;
          if (place && holder === 'RELEASE_VM_ARGS') return { reason: '`RELEASE_VM_ARGS` names another file', place };
          for (const hole of unknownPartsIn(lookUp(holder))) {
            if (hole.unread) return hole.unread;
            const isHarmless =
              hole.isEmpty ||
              hole.host !== undefined ||
              (hole.isFree && hole.variable === holder) ||
              (hole.options && !hole.label.includes(word));
            if (place && !isHarmless) return { reason: `\`${holder}\` is computed at run time`, place };
          }
        }
        return findUnevaluatedMention(word.endsWith('name') ? flag : word);
      },
    };
  }

  const [start, rpc] = [commandOf('start'), commandOf('rpc')];
  const environment = container?.environment ?? 'prod';
  return {
    environment,
    release,
    container,
    image,
    script,
    wrappers: scriptsCalledBy(executed, wrappers),
    ignoredScript: isCopied ? undefined : template('env.sh'),
    ignoredTemplates: isCopied ? [] : ['env.sh', 'vm.args'].flatMap((name) => template(name) ?? []),
    mixStart,
    isComplete,
    start,
    rpc,
  };
}

/**
 * Returns the shell scripts in a command. For `sh -c SCRIPT NAME ARG…` these are the script and then the arguments, which it may execute.
 */
function scriptsIn(words: readonly string[]): readonly string[] {
  const index = words.findIndex((word) => /^-[a-z]{0,5}c$/.test(word));
  return index < 0 || words.length > 200 ? [words.join(' ')] : [words[index + 1] ?? '', ...scriptsIn(words.slice(index + 3))];
}

/** Parses the VM flags in a variable such as `ERL_AFLAGS`. */
function flagsIn(holder: string, variable: Variable | undefined, files: readonly TextFile[]): readonly (readonly [string, Flag])[] {
  if (!variable) return [];
  const value = withDefaults(variable.value);
  // Encode each unknown part as one private-use character, so that the flags can be parsed as a plain string.
  const isFlagList = (hole: UnknownPart): boolean => hole.isEmpty === true || hole.variable === holder;
  const text = value
    .map((part, index) => (typeof part === 'string' ? part : isFlagList(part) ? '' : String.fromCharCode(0xe100 + index)))
    .join('');
  const { path, range } = variable.place;
  const written = files.find((file) => file.path === path)?.facts.settings ?? [];

  return readFlags(text).map(({ name, value: word }) => {
    const parts = interpolate(word, /[\uE100-\uE1FF]/g, ([mark]) => value.slice(mark.charCodeAt(0) - 0xe100).slice(0, 1));
    const exact = written.find((each) => each.name === name && each.value === literalOf(parts) && contains(range, each.range));
    return [name, { value: parts, holder, place: { path, range: exact?.range ?? range } }];
  });
}

function scriptsCalledBy(commands: readonly { readonly words: readonly string[] }[], files: readonly TextFile[]): readonly TextFile[] {
  const called = new Set(commands.flatMap(({ words }) => words.join(' ').split(/[\s/]/)));
  return files.filter(
    ({ path, kind }) => isOneOf(kind, 'script', 'shell') && called.has(path.slice(path.lastIndexOf('/') + 1).replace(/\.eex$/, '')),
  );
}
