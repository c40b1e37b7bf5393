/** Parses `.netsplit.json`, merges it with user settings, and looks up the exclusions and overrides for a file. */
import { type Node, type ParseError, parseTree, printParseErrorCode } from 'jsonc-parser';
import { onceFor } from '../elixir/facts';
import { codeFenceIn } from '../text/code-fence';
import { jsonDepthErrorIn } from '../text/data-limits';
import { compileGlob } from '../text/glob-pattern';
import { limits } from '../text/limits';
import { didYouMean } from '../text/nearest';
import type { Range } from '../text/positions';
import type { Rule, Severity } from './rule';
import { unknownRuleWarning } from './rule-ids';

/** `default` reports problems worth acting on. `strict` adds findings that are correct but rarely matter. */
export const profiles = ['default', 'strict'] as const;
export type Profile = (typeof profiles)[number];

export interface Configuration {
  /** If absent, the `default` profile applies. */
  readonly profile?: Profile;
  /** Whether the project runs as a cluster. If absent, this is inferred from its files. */
  readonly cluster?: boolean;
  /** The path of a baseline, relative to the configuration file. */
  readonly baseline?: string;
  /** Rule id → severity or `off`. */
  readonly rules: ReadonlyMap<string, Level>;
  /** Severities for particular files. Later entries win. `files` are globs relative to the configuration file. */
  readonly overrides: readonly { readonly files: readonly string[]; readonly rules: ReadonlyMap<string, Level> }[];
  /** `Module.function` of the user's own wrappers of remote calls. */
  readonly rpcWrappers: readonly string[];
  /** Globs of files that are not linted, relative to the configuration file. */
  readonly exclude: readonly string[];
}

export interface ConfigurationError {
  /** Describes the mistake and the expected input. */
  readonly message: string;
  readonly range: Range;
}

/** Every severity, most severe first, and `off`. */
export const levels: readonly Level[] = ['error', 'warning', 'info', 'hint', 'off'];

/** A baseline's path must be relative, so that it works in every clone, and end in `.json`, so that editors watch it. */
export const baselinePathPattern = /^[^/\\:][^\\:]*\.json$/;

/** The defaults, used when there is no configuration file. */
export const emptyConfiguration: Configuration = { rules: new Map(), overrides: [], rpcWrappers: [], exclude: [] };

/** Settings from outside `.netsplit.json`, such as command-line flags or editor settings. */
export interface UserSettings {
  /** Severities by rule id, for all files. */
  readonly levels: ReadonlyMap<string, Level>;
  readonly profile?: Profile;
}

export function overrideWithSettings(configuration: Configuration, { levels: rules, profile }: UserSettings): Configuration {
  const overrides = rules.size === 0 ? configuration.overrides : [...configuration.overrides, { files: ['**'], rules }];
  return { ...configuration, overrides, ...(profile && { profile }) };
}

/** Applies settings, such as an editor's, only where the configuration has no value of its own. */
export function withDefaults(configuration: Configuration, { levels: rules, profile }: UserSettings): Configuration {
  return { ...(profile && { profile }), ...configuration, rules: new Map([...rules, ...configuration.rules]) };
}

/** Whether the configuration leaves the file out. */
export function isExcluded(configuration: Configuration, path: string): boolean {
  return matchesAnyGlob(configuration.exclude, path);
}

/** Returns the level from the last override that matches the file and names the rule. */
export function overrideOf(configuration: Configuration, rule: Rule, path: string): Level | undefined {
  for (let i = configuration.overrides.length - 1; i >= 0; i--) {
    const override = configuration.overrides[i];
    const level = override?.rules.get(rule.id);
    if (override && level && matchesAnyGlob(override.files, path)) return level;
  }
  return undefined;
}

const matchersOf = onceFor((globs: readonly string[]) => globs.map(compileGlob));

/** Whether a glob matches the path or a folder that holds it. */
function matchesAnyGlob(globs: readonly string[], path: string): boolean {
  return matchersOf(globs).some((matcher) => matcher(path));
}

export interface ParsedConfiguration {
  readonly configuration: Configuration;
  readonly errors: readonly ConfigurationError[];
  /** Unknown rule ids. They leave the file valid, because another release may have the rule. */
  readonly warnings: readonly ConfigurationError[];
}

/** Parses a configuration. Invalid entries are omitted and reported in `errors`. Comments and trailing commas are allowed. */
export function parseConfiguration(text: string, rules: readonly Rule[]): ParsedConfiguration {
  const tooDeep = jsonDepthErrorIn(text);
  if (tooDeep) {
    const { message, offset: start } = tooDeep;
    return { configuration: emptyConfiguration, errors: [{ message, range: { start, end: start + 1 } }], warnings: [] };
  }
  const errors: ConfigurationError[] = [];
  const warnings: ConfigurationError[] = [];
  const syntaxErrors: ParseError[] = [];
  const root = parseTree(text.replace(/^\uFEFF/, ' '), syntaxErrors, { allowTrailingComma: true });
  const [firstError] = syntaxErrors;
  const fence = firstError && codeFenceIn(text);
  if (fence)
    return {
      configuration: emptyConfiguration,
      errors: [{ message: fence.message, range: { start: fence.offset, end: fence.offset + 3 } }],
      warnings: [],
    };
  if (firstError) errors.push(syntaxError(firstError, text));

  const configuration = {
    profile: undefined as Profile | undefined,
    cluster: undefined as boolean | undefined,
    baseline: undefined as string | undefined,
    rules: new Map<string, Level>(),
    overrides: [] as Configuration['overrides'][number][],
    rpcWrappers: [] as readonly string[],
    exclude: [] as readonly string[],
  };
  readObject(root, 'The configuration', {
    $schema(node) {
      readString(node, '`$schema`');
    },
    profile(node) {
      configuration.profile = profiles.find((known) => known === node.value);
      if (!configuration.profile)
        report(node, `\`profile\` must be one of ${quotedList(profiles)}.${didYouMean(String(node.value), profiles)}`);
    },
    cluster(node) {
      if (node.type === 'boolean') configuration.cluster = node.value;
      else report(node, `\`cluster\` must be \`true\` or \`false\`, not ${typeName(node)}.`);
    },
    rules(node) {
      configuration.rules = readLevels(node);
    },
    overrides(node) {
      for (const item of readArray(node, '`overrides`')) readOverride(item);
    },
    rpcWrappers(node) {
      configuration.rpcWrappers = readStrings(node, '`rpcWrappers`', functionNameError);
    },
    exclude(node) {
      configuration.exclude = readStrings(node, '`exclude`', globError);
    },
    baseline(node) {
      const path = readString(node, '`baseline`');
      if (path === undefined || baselinePathPattern.test(path)) configuration.baseline = path;
      else report(node, '`baseline` must be the path of a `.json` file, relative to this file and with `/`: `netsplit-baseline.json`.');
    },
  });
  const { profile, cluster, baseline, ...rest } = configuration;
  return {
    configuration: { ...rest, ...(profile && { profile }), ...(cluster !== undefined && { cluster }), ...(baseline && { baseline }) },
    errors: errors.sort((a, b) => a.range.start - b.range.start),
    warnings,
  };

  function report(node: Node, message: string, into = errors): void {
    if (into.length < limits.errors.most) into.push({ message, range: { start: node.offset, end: node.offset + node.length } });
  }

  function readOverride(node: Node): void {
    let files: readonly string[] | undefined;
    let overridden: ReadonlyMap<string, Level> | undefined;
    const isObject = readObject(node, 'An override', {
      files(value) {
        files = readStrings(value, '`files`', globError);
      },
      rules(value) {
        overridden = readLevels(value);
      },
    });
    if (!isObject) return;
    if (!files) report(node, 'An override needs `files`, an array of globs: `{ "files": ["test/**"], "rules": { … } }`.');
    if (!overridden) report(node, 'An override needs `rules`: `{ "files": ["test/**"], "rules": { … } }`.');
    if (files && overridden) configuration.overrides.push({ files, rules: overridden });
  }

  function readLevels(node: Node): Map<string, Level> {
    const read = new Map<string, Level>();
    for (const [key, value] of properties(node, '`rules`')) {
      const id = String(key.value);
      const warning = unknownRuleWarning(id, rules);
      if (warning) {
        report(key, warning, warnings);
        continue;
      }
      const level = levels.find((known) => known === value.value);
      if (level) read.set(id, level);
      else report(value, `The severity of \`${id}\` must be one of ${quotedList(levels)}.${didYouMean(String(value.value), levels)}`);
    }
    return read;
  }

  /** Passes each known property to its reader, and reports unknown ones. Returns false if `node` is not an object. */
  function readObject(node: Node | undefined, what: string, readers: Readonly<Record<string, (value: Node) => void>>): boolean {
    if (!node) return false;
    const known = Object.keys(readers);
    for (const [key, value] of properties(node, what)) {
      const name = String(key.value);
      const reader = known.includes(name) ? readers[name] : undefined;
      if (reader) reader(value);
      else report(key, `Unknown key \`${name}\`. Expected one of ${quotedList(known)}.${didYouMean(name, known)}`);
    }
    return node.type === 'object';
  }

  function properties(node: Node, what: string): readonly (readonly [key: Node, value: Node])[] {
    if (node.type !== 'object') {
      report(node, `${what} must be an object, not ${typeName(node)}.`);
      return [];
    }
    const seen = new Set<unknown>();
    return (node.children ?? []).flatMap(({ children: [key, value] = [] }) => {
      if (!key || !value) return [];
      if (seen.has(key.value)) report(key, `Duplicate key \`${key.value}\`: the last one takes effect.`);
      seen.add(key.value);
      return [[key, value] as const];
    });
  }

  function readArray(node: Node, what: string): readonly Node[] {
    if (node.type === 'array') return node.children ?? [];
    report(node, `${what} must be an array, not ${typeName(node)}.`);
    return [];
  }

  function readStrings(node: Node, what: string, errorOf: (value: string) => string | undefined): readonly string[] {
    return readArray(node, what).flatMap((item) => {
      const value = readString(item, `Each entry of ${what}`);
      const error = value === undefined ? undefined : errorOf(value);
      if (error) report(item, error);
      return value === undefined || error ? [] : [value];
    });
  }

  function readString(node: Node, what: string): string | undefined {
    if (node.type === 'string') return node.value;
    report(node, `${what} must be a string, not ${typeName(node)}.`);
    return undefined;
  }
}

function functionNameError(value: string): string | undefined {
  if (/^(?:[A-Z]\w*(?:\.[A-Z]\w*)*|:[a-z]\w*)\.[a-z_]\w*[?!]?$/.test(value)) return undefined;
  return `\`${value}\` is not a function. Write the module and the name, without the arity: \`MyApp.Remote.call\`.`;
}

function globError(value: string): string | undefined {
  if (value.trim() === '') return 'A glob must not be empty.';
  if (value.length > limits.glob.most) return `A glob can have at most ${limits.glob.most} characters.`;
  if (value.startsWith('!')) return `\`${value}\`: a glob cannot be negated. List the files to match instead.`;
  if (value.includes('\\')) return `\`${value}\`: use \`/\` as the path separator.`;
  if (value.startsWith('/') || /^[A-Za-z]:/.test(value) || value.split('/').includes('..')) {
    return `\`${value}\`: globs are relative to the folder of this file and cannot point outside it.`;
  }
  return undefined;
}

function typeName(node: Node): string {
  return node.type === 'null' ? 'null' : node.type === 'object' || node.type === 'array' ? `an ${node.type}` : `a ${node.type}`;
}

function quotedList(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(', ');
}

const syntaxMessages: Partial<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidSymbol: 'keys and strings need double quotes',
  PropertyNameExpected: 'expected a key in double quotes',
  ValueExpected: 'expected a value',
  ColonExpected: 'expected `:` after the key',
  CommaExpected: 'expected `,` before this',
  CloseBraceExpected: 'expected `}`',
  CloseBracketExpected: 'expected `]`',
  EndOfFileExpected: 'unexpected text after the configuration',
  UnexpectedEndOfComment: 'unterminated comment',
  UnexpectedEndOfString: 'unterminated string',
  InvalidEscapeCharacter: 'invalid escape sequence in a string',
  InvalidCharacter: 'control character in a string',
};

function syntaxError(error: ParseError, text: string): ConfigurationError {
  const range = { start: error.offset, end: error.offset + error.length };
  if (text.trim() === '') return { message: 'The configuration is empty. Write `{}` for the defaults.', range };
  return { message: `Not valid JSON: ${syntaxMessages[printParseErrorCode(error.error)] ?? 'syntax error'}.`, range };
}

export type Level = Severity | 'off';
