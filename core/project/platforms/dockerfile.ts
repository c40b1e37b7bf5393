/** Reads variables, base images and start commands from Dockerfiles. */
import {
  Arg,
  Copy,
  DockerfileParser,
  Env,
  From,
  type Instruction,
  Keyword,
  ModifiableInstruction,
  type Property,
  Run,
} from 'dockerfile-ast';
import { tryOrUndefined } from '../../text/attempt';
import { lineStarts, type Range } from '../../text/positions';
import { type ReadProblem, syntaxError } from '../../text/problem';
import { isReleaseVariable, type ReleaseSetting, variableSettings } from './release';
import { interpolate, literalOf, opaquePart, type SymbolicText } from './values';

export interface ImageFacts {
  readonly settings: readonly ReleaseSetting[];
  /** The versions in base image tags such as `hexpm/elixir:1.15.7-erlang-26.1.2-…`, each with the range of the image name. */
  readonly versions: readonly { readonly elixir?: string; readonly otp?: string; readonly range: Range }[];
  /** The range of the first `mix release` command, if the image builds a release. */
  readonly release?: Range;
  /** `ENTRYPOINT` and `CMD` of the last stage, in the order in which they run. */
  readonly commands: readonly Command[];
  /** The base image of the last stage, resolved through earlier stages and `ARG` defaults. */
  readonly base?: string;
  /** The `ENV` variables of the last stage, including inherited ones. */
  readonly variables?: readonly ImageVariable[];
  /** The `ENV` variables of other stages, which `--target` could select. Excludes stages that build the release. */
  readonly otherVariables?: readonly ImageVariable[];
  /** If the image builds a release: the named stages that do not contain it, and set no `MIX_ENV` for production. */
  readonly developmentStages?: readonly string[];
  /** The last `COPY` before `mix release`, if the stage copies the project piece by piece and leaves out `rel`. */
  readonly withoutRel?: Range;
  /** What the stage has copied when it builds the release, or else what the last stage has. Absent if files may arrive in another way. */
  readonly copies?: readonly ImageCopy[];
  readonly error?: ReadProblem;
}

/** A `COPY` or `ADD`. */
export interface ImageCopy {
  /** Globs. A variable whose value is not known matches anything. */
  readonly sources: readonly string[];
  /** Set for `--from`. The sources are then folders of the project, such as `priv/static`. */
  readonly isFromStage: boolean;
  readonly destination: string;
  /** `--chown` and `--chmod`. */
  readonly flags: readonly string[];
  readonly range: Range;
}

export interface ImageVariable {
  readonly name: string;
  readonly value: SymbolicText;
  readonly range: Range;
}

export interface Command {
  /** The argv. A command in shell form becomes `['/bin/sh', '-c', line]`. */
  readonly words: readonly string[];
  readonly range: Range;
  readonly isEntrypoint?: true;
}

/** The state of a build stage, which derived stages inherit. */
interface Stage {
  base?: string;
  shell: readonly string[];
  entrypoint?: Command;
  cmd?: Command | undefined;
  inheritsCmd?: boolean;
  variables?: readonly ImageVariable[];
  lastCopy?: Range;
  hasRel?: boolean;
  copies?: readonly ImageCopy[];
  /** Whether project files may arrive that `copies` does not show. */
  isOpen?: boolean;
  buildsRelease?: boolean;
  copiesRelease?: boolean;
}

const defaultShell = ['/bin/sh', '-c'];

const hasRelease = (stage: Stage | undefined): boolean => Boolean(stage?.buildsRelease || stage?.copiesRelease);

function isDevelopmentStage(stage: Stage): boolean {
  const mixEnv = stage.variables?.filter(({ name }) => name === 'MIX_ENV').at(-1);
  return !hasRelease(stage) && (!mixEnv || /^(?:dev|test)$/.test(literalOf(mixEnv.value) ?? ''));
}

/** A mount without a type is a bind mount. */
const hasBindMount = (instruction: Instruction): boolean =>
  instruction instanceof Run &&
  instruction.getFlags().some((flag) => flag.getName() === 'mount' && !/\btype=(?!bind)/.test(flag.getValue() ?? ''));

/** Returns the stages that `COPY --from` or `RUN --mount` names. */
function stagesReadBy(instruction: Instruction): readonly string[] {
  const flags = instruction instanceof Copy || instruction instanceof Run ? instruction.getFlags() : [];
  return flags.flatMap((flag) => (flag.getName() === 'from' ? flag : flag.getOption('from'))?.getValue() || []);
}

export function readDockerfile(text: string): ImageFacts {
  const dockerfile = DockerfileParser.parse(text);
  const starts = lineStarts(text);
  const rangeOf = ({ start, end }: ReturnType<Instruction['getRange']>): Range => ({
    start: (starts[start.line] ?? text.length) + start.character,
    end: (starts[end.line] ?? text.length) + end.character,
  });
  // Comments can appear between continued lines. Replace them with spaces to preserve offsets.
  const code = text.replace(/^[ \t]*#.*/gm, (comment) => ' '.repeat(comment.length));
  const continuation = dockerfile.getEscapeCharacter() === '`' ? /`[ \t]*[\r\n](?:\s*[\r\n])?/g : /\\[ \t]*[\r\n](?:\s*[\r\n])?/g;
  const joined = ({ start, end }: Range): string => code.slice(start, end).replace(continuation, '');

  const settings: ReleaseSetting[] = [];
  const versions: ImageFacts['versions'][number][] = [];
  const defaults = new Map<string, string>();
  const stages = new Map<string, Stage>();
  let stage: Stage = { shell: defaultShell };
  const all: Stage[] = [];
  const argumentNames = new Set<string>();
  let release: Range | undefined;
  let withoutRel: Range | undefined;
  let atRelease: Stage | undefined;
  let error: ReadProblem | undefined;

  function readFrom(from: From): void {
    const written = from.getImageRange();
    if (!written) return;
    const range = rangeOf(written);
    const base = substituteBuildArgs(joined(range), defaults);
    const version = versionsOf(base);
    if (version) versions.push({ ...version, range });
    stage = { base, shell: defaultShell, ...stages.get(base.toLowerCase()), inheritsCmd: true };
    all.push(stage);
    const name = from.getBuildStage();
    if (name) stages.set(name.toLowerCase(), stage);
  }

  function readProperty(property: Property, isArgument: boolean): void {
    const [name, value, written] = [property.getName(), property.getValue(), property.getValueRange()];
    if (isArgument) argumentNames.add(name);
    if (value === null || written === null) return;
    const { start, end } = rangeOf(written);
    const raw = joined({ start, end });
    if (/^(?:"(?:[^"\\]|\\.)*|'[^']*)$/.test(raw) && !raw.endsWith(raw[0] ?? '')) error ??= syntaxError(start, 'missing closing quote');
    else if (isArgument) defaults.set(name, substituteBuildArgs(value, defaults));
    else {
      const quote = /^(["']).*\1$/.test(raw) ? 1 : 0;
      const [range, valueRange] = [rangeOf(property.getRange()), { start: start + quote, end: end - quote }];
      if (isReleaseVariable(name)) settings.push(...variableSettings(name, value, range, code, valueRange));
      const variable = { name, value: /^'.*\$|\\\$/.test(raw) ? [opaquePart] : expanded(value), range };
      if ((stage.variables?.length ?? 0) < 500) stage.variables = [...(stage.variables ?? []), variable];
    }
  }

  /** Expands variables in an `ENV` value. Docker does this at build time, so a variable set only at run time expands to nothing. */
  function expanded(value: string): SymbolicText {
    return interpolate(value, /\$(?:(\w+)|\{(\w+)([^\w}][^}]{0,200})?\})/g, ([, plain, braced, modifier]) => {
      const variable = plain ?? braced ?? '';
      if (modifier !== undefined || argumentNames.has(variable)) return [{ label: `\${${variable}}`, isSet: true }];
      return stage.variables?.filter(({ name }) => name === variable).at(-1)?.value ?? [{ label: '', variable, isEmpty: true }];
    });
  }

  function readCopy(range: Range, instruction: Instruction): void {
    const words = execForm(joined(range)) ?? joined(range).trim().split(/\s+/);
    const sources = words.slice(0, -1);
    const copy = copyOf(words, instruction, range);
    if (copy && (stage.copies?.length ?? 0) < 500) stage.copies = [...(stage.copies ?? []), copy];
    else stage.isOpen = true;
    // Assume that these well-known directories and plain files do not contain `rel/`. Any other source may.
    const isPiece = (source: string): boolean =>
      /(?:^|\/)(?:mix\.[\w*]+|config|lib|priv|assets|apps|test|deps|[\w-]+\.\w+|[A-Z]+)(?:\/|$)/.test(source);
    if (sources.some((source) => /\brel\b/.test(source) || !isPiece(source))) stage.hasRel = true;
    else stage.lastCopy = range;
  }

  function readArguments(instruction: Instruction, range: Range): void {
    const keyword = instruction.getKeyword();
    if (keyword === Keyword.RUN) {
      const found = /\bmix[\s\\`]+(?:do\s(?:[^\n]|(?<=\\\r?)\n){0,200})?release\b/.exec(code.slice(range.start, range.end));
      if (/\bgit clone|release\.init|gen\.release/.test(code.slice(range.start, range.end))) stage.hasRel = true;
      if (/\bgit\s+(?:clone|checkout|pull)\b/.test(code.slice(range.start, range.end))) stage.isOpen = true;
      if (found && /\brelease(?![.\w])/.test(code.slice(range.start + found.index, range.end))) atRelease ??= { ...stage };
      if (found) stage.buildsRelease = true;
      if (found && !release && !stage.hasRel) withoutRel = stage.lastCopy;
      if (found) release ??= { start: range.start + found.index, end: range.start + found.index + found[0].length };
    } else if (keyword === Keyword.COPY || keyword === Keyword.ADD) readCopy(range, instruction);
    else if (keyword === Keyword.SHELL) stage.shell = execForm(joined(range)) ?? stage.shell;
    else if (keyword === Keyword.CMD || keyword === Keyword.ENTRYPOINT) {
      const command = { words: execForm(joined(range)) ?? [...stage.shell, joined(range)], range };
      // An `ENTRYPOINT` resets the `CMD` of the base image.
      if (keyword === Keyword.CMD || stage.inheritsCmd) stage.cmd = keyword === Keyword.CMD ? command : undefined;
      if (keyword === Keyword.ENTRYPOINT) stage.entrypoint = { ...command, isEntrypoint: true };
      stage.inheritsCmd = false;
    }
  }

  for (const instruction of dockerfile.getInstructions()) {
    const keyword = instruction.getKeyword();
    const written = instruction.getArgumentsRange();
    if (hasBindMount(instruction)) stage.hasRel = stage.isOpen = true;
    if (!Object.hasOwn(Keyword, keyword)) {
      const message = `unknown instruction \`${instruction.getInstruction().slice(0, 40)}\``;
      error ??= syntaxError(rangeOf(instruction.getRange()).start, message);
    } else if (instruction instanceof From) readFrom(instruction);
    else if (instruction instanceof Env || instruction instanceof Arg)
      for (const property of instruction.getProperties()) readProperty(property, instruction instanceof Arg);
    else if (written) readArguments(instruction, rangeOf(written));
    for (const from of stagesReadBy(instruction))
      if (from.includes('$') || hasRelease(stages.get(from.toLowerCase()) ?? all[Number(from)])) stage.copiesRelease = true;
  }
  const { base, entrypoint, cmd } = stage;
  const commands = [entrypoint, cmd].flatMap((command) => command ?? []);
  const { variables } = stage;
  const otherVariables = all.flatMap((each) => (each === stage || each.buildsRelease ? [] : (each.variables ?? [])));
  const developmentStages = release ? [...stages].flatMap(([name, each]) => (isDevelopmentStage(each) ? name : [])) : [];
  const { copies, isOpen } = atRelease ?? stage;
  return {
    settings,
    versions,
    commands,
    ...(variables && { variables }),
    ...(otherVariables.length > 0 && { otherVariables }),
    ...(developmentStages.length > 0 && { developmentStages }),
    ...(withoutRel && { withoutRel }),
    ...(copies && !isOpen && { copies }),
    ...(base && { base }),
    ...(release && { release }),
    ...(error && { error }),
  };
}

/** Undefined for a copy from another stage or image that may hold the whole project. */
function copyOf(words: readonly string[], instruction: Instruction, range: Range): ImageCopy | undefined {
  const flags =
    instruction instanceof ModifiableInstruction ? instruction.getFlags().map((flag) => `--${flag.getName()}=${flag.getValue()}`) : [];
  const isFromStage = flags.some((flag) => flag.startsWith('--from'));
  const sources = words.slice(0, -1).map((word) => {
    const glob = word
      .replace(/["']/g, '')
      .replace(/\$(?:MIX_ENV\b|\{MIX_ENV\b[^}]{0,200}\})/gi, 'prod')
      .replace(/\$.*/s, '**');
    if (!isFromStage) return glob.replace(/^\/+|(?<=\/)\.$/g, '') || '.';
    return /(?:^|\/)((?:config|lib|priv|assets|apps|rel|deps|_build|bin|node_modules)(?:\/.*)?)$/.exec(glob)?.[1];
  });
  if (!sources.every((source) => source !== undefined)) return undefined;
  return { sources, isFromStage, destination: words.at(-1) ?? '.', flags: flags.filter((flag) => /^--ch(?:own|mod)=/.test(flag)), range };
}

/** Parses a command in exec form, a JSON array of strings. Returns undefined for anything else, which Docker treats as shell form. */
function execForm(line: string): readonly string[] | undefined {
  const words: unknown = tryOrUndefined(() => JSON.parse(line));
  return Array.isArray(words) && words.every((word) => typeof word === 'string') ? words : undefined;
}

function substituteBuildArgs(text: string, values: ReadonlyMap<string, string>): string {
  const result = text.replace(/\$(?:(\w+)|\{(\w+)(?::?-([^}]{0,200}))?\})/g, (whole, plain, braced, otherwise) => {
    return values.get(plain ?? braced) ?? otherwise ?? whole;
  });
  return result.length > 1000 ? text : result;
}

/** Extracts the Elixir and OTP versions from the tag of an `elixir`, `erlang` or `hexpm/…` image. */
function versionsOf(image: string): { elixir?: string; otp?: string } | undefined {
  const [, path, tag] = /^(?:.*\/)?((?:hexpm\/)?[\w.-]+):([\w.+-]+)/.exec(image.replace(/^hexpm\//, 'x/hexpm/')) ?? [];
  if (path === undefined || tag === undefined) return undefined;
  if (path === 'erlang' || path === 'hexpm/erlang') {
    const otp = /^\d+(?:\.\d+)*/.exec(tag)?.[0];
    return otp === undefined ? undefined : { otp };
  }
  if (!/elixir/.test(path)) return undefined;
  const elixir = /^v?(\d+\.\d+(?:\.\d+)?)/.exec(tag)?.[1];
  const otp = /-(?:erlang|otp)-(\d+(?:\.\d+)*)/.exec(tag)?.[1];
  return elixir === undefined && otp === undefined
    ? undefined
    : { ...(elixir !== undefined && { elixir }), ...(otp !== undefined && { otp }) };
}
