/** Classifies a project's build, config and deployment files, and wraps the non-Elixir ones so that findings can be reported in them. */
import { Lexer } from 'yaml';
import { isFetchedOrBuilt } from '../analysis/sources/file-role';
import type { Comment, FileFacts } from '../elixir/facts';
import { isOneOf } from '../text/one-of';

const nonDeploymentDirPattern =
  /(?:^|\/)(?:test|tests|spec|fixtures|cover|priv\/templates|\.github(?!\/(?:k8s|kubernetes|deploy|manifests|helm)\/)|\.gitlab|\.circleci|\.ci)\//;
const mixOrConfigPathPattern = /(?:^|\/)(?:mix\.exs|config\/(?:.*\/)?[^/]+\.exs|rel\/config\.exs)$/;

/**
 * Whether a root-relative path is a Mix, config, release or deployment file. Elixir ones go into a project's `sources`, and the rest into
 * its `texts`.
 */
export function isProjectFile(path: string): boolean {
  if (isFetchedOrBuilt(path)) return false;
  return mixOrConfigPathPattern.test(path) || (!nonDeploymentDirPattern.test(path) && manifestKindOf(path) !== undefined);
}

/**
 * Whether this is a non-Elixir file that can have findings: `vm.args`, `env.sh` or another script in `rel/`, a Dockerfile, `fly.toml` or
 * YAML. Lock files, other scripts and files above the project cannot.
 */
export function isManifest(path: string): boolean {
  const kind = manifestKindOf(path);
  return kind !== undefined && isOneOf(kind, 'image', 'fly', 'flags', 'shell', 'yaml') && !path.startsWith('../') && isProjectFile(path);
}

/** The templates that `mix release` reads. They decide how the nodes connect, so they are read even if git ignores them. */
export const releaseTemplates: readonly string[] = ['rel/env.sh.eex', 'rel/vm.args.eex'];

/** Whether the relative path is the `mix.exs` of another project in the repository. Such files are read as text, not parsed. */
export const isSiblingMixFile = (path: string): boolean => path.startsWith('../') && path.endsWith('/mix.exs');

export function isElixir(path: string): boolean {
  return /\.exs?$/.test(path);
}

export const isTemplate = (path: string): boolean => /(?:^|\/)lib\/.*\.[hl]?eex$/.test(path) && manifestKindOf(path) === undefined;

/** A project keeps only the templates that match this, so that a change to any other does not outdate its findings. */
export const nodeLocalCallPattern =
  /\bRegistry(?:\.[a-z]|, *\{)|\bProcess\.(?:alive\?|info)|Supervisor\.\w+_child|monotonic_time|read_timer|:ets\./;

export type LintFileType = 'elixir' | 'manifest';

/**
 * Returns how to lint the file at a project-relative path, or undefined to skip it. Manifests need a project. An unrecognised file counts
 * as Elixir, since the user asked for it explicitly.
 */
export function lintFileTypeOf(path: string, hasProject: boolean): LintFileType | undefined {
  if (isElixir(path) || manifestKindOf(path) === undefined) return 'elixir';
  return hasProject && isManifest(path) ? 'manifest' : undefined;
}

/** The format of a non-Elixir file. `template` is a Helm helper template. `other` files are only searched for variable names. */
export type ManifestKind =
  'lock' | 'tools' | 'image' | 'fly' | 'flags' | 'shell' | 'script' | 'yaml' | 'template' | 'ecs' | 'env' | 'other';

/** Matches paths that suggest that a JSON file is for ECS or Kubernetes. */
const deploymentJsonPathPattern =
  /task[-_.]?def|container[-_]?def|(?:^|[/._-])ecs[/._-]|cloudformation|(?:^|\/)(?:\.aws|\.?k8s|kube|kubernetes)\/|(?:^|\/)deploy\/(?:[\w-]{1,50}[-_.])?(?:task|service|deployment)\./i;

/** Classifies a file by its name and folder. Returns undefined for Elixir files and unrecognised ones. */
export function manifestKindOf(path: string): ManifestKind | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (name === 'mix.lock') return 'lock';
  if (name === '.tool-versions') return 'tools';
  if (isElixir(name)) return undefined;
  if (isDockerfile(name)) return 'image';
  if (/^(?:fly(?:[._-][\w.-]+)?|[\w.-]+[._-]fly)\.toml$/i.test(name)) return 'fly';
  if (/(?:^|\/)\.?fly(?:\.?io)?\/[\w.-]+\.toml$/i.test(path)) return 'fly';
  if (/^vm\.args(?:\.[\w.-]+)?$/.test(name)) return 'flags';
  if (/^env\.sh(?:\.[\w.-]+)?$/.test(name)) return 'shell';
  if (/\.ya?ml$/i.test(name)) return 'yaml';
  if (/(?:^|\/)templates\/_[\w.-]+\.tpl$/.test(path)) return 'template';
  if (/\.json(?:\.(?:tpl|tmpl|tftpl|template|jq|j2|erb|envsubst))?$/.test(name) && deploymentJsonPathPattern.test(path)) return 'ecs';
  if (/\.ya?ml\.(?:tpl|tmpl|tftpl|template|j2|gotmpl|erb|envsubst)$/.test(name)) return 'other';
  if (/^\.env(?:\.[\w-]+)?$|\.env$/.test(name) && !/(?:^|\/)rel\//.test(path)) return 'env';
  if (/\.(?:tf|tfvars|hcl|nomad|service|jsonnet)$|^Procfile$/.test(name) && !/(?:^|\/)rel\//.test(path)) return 'other';
  if (!/(?:^|\/)rel\//.test(path) && (name.endsWith('.sh') || /entrypoint$/.test(name))) return 'script';
  if (!/(?:^|\/)rel\//.test(path) || /\.(?:bat|config|json|png|ico|gz|tar|zip|beam|so)(?:\.eex)?$/.test(name)) return undefined;
  return /vm\.args/.test(name) ? 'flags' : 'shell';
}

/** `Dockerfile.prod` and `app.dockerfile`, but not `Dockerfile.dockerignore` or `dockerfile-lint.yml`. */
function isDockerfile(name: string): boolean {
  const isOther = /\.(?:dockerignore|md|txt|json|ya?ml|sh|[cm]?[jt]s|go|py|rb|rs|lua|vim|html|svg|png)$/i.test(name);
  return !isOther && /^(?:docker|container)file(?:[._-][\w.-]+)?$|\.(?:docker|container)file$/i.test(name);
}

/** Whether the path marks a deployment file as being for development, tests or an example: `docker-compose.dev.yml`. */
export function isDevOrSamplePath(path: string): boolean {
  return /(?:^|[/._-])(?:dev|devel|development|tests?|local|ci|e2e|override|examples?|samples?|templates?|backup|bak|old)(?:[/._-]|$)/i.test(
    path,
  );
}

/** Builds `FileFacts` for a manifest with only its text and comments, for suppression comments and the rules that run last. */
export function manifestFacts(path: string, text: string): FileFacts {
  return {
    path,
    text,
    modules: [],
    script: { kind: 'block', id: -1, range: { start: 0, end: 0 }, body: [] },
    comments: commentsIn(manifestKindOf(path), text),
    calls: new Map(),
    captures: new Map(),
    parents: new Int32Array(0),
    exprs: [],
    byId: [],
    declarations: [],
    owners: new Map(),
    broken: false,
  };
}

function commentsIn(kind: ManifestKind | undefined, text: string): readonly Comment[] {
  // Comments are only needed for `netsplit:` suppressions.
  if (!text.includes('netsplit:')) return [];
  if (kind === 'yaml') return yamlComments(text);
  return [...text.matchAll(commentPatterns[kind ?? 'shell'] ?? hashComment)].flatMap((match) => {
    const [whole, comment] = match;
    const start = match.index + whole.length - (comment?.length ?? 0);
    return comment === undefined ? [] : [{ text: comment, range: { start, end: start + comment.length } }];
  });
}

/** Captures a `#` comment in group 1. Also consumes escapes and quoted strings, so that a `#` inside them is skipped. */
const hashComment = /\\[\s\S]|"(?:[^"\\]|\\[\s\S])*"|'[^']*'|(?:^|(?<=\s))(#[^\r\n]*)/gm;

const commentPatterns: Readonly<Partial<Record<ManifestKind, RegExp>>> = {
  // Dockerfiles have no trailing comments.
  image: /^[ \t]*(#[^\r\n]*)/gm,
  flags: /"[^"\r\n]*"|'[^'\r\n]*'|(?:^|(?<=\s))((?:#|%%)[^\r\n]*)/gm,
};

/** The control characters that the YAML lexer inserts for a document start, the end of a flow collection, and an upcoming scalar. */
const yamlLexerMarkers = ['\x02', '\x18', '\x1f'];

function yamlComments(text: string): readonly Comment[] {
  const found: Comment[] = [];
  let at = 0;
  let isScalar = false;
  // If the file itself contains a marker character, swap it for another invalid character, so that it is not taken for the lexer's.
  const lexed = yamlLexerMarkers.reduce((rest, mark) => rest.replaceAll(mark, '\x01'), text);
  for (const lexeme of new Lexer().lex(lexed)) {
    if (yamlLexerMarkers.includes(lexeme)) {
      isScalar = lexeme === '\x1f';
      continue;
    }
    const range = { start: at, end: at + lexeme.length };
    if (lexeme.startsWith('#') && !isScalar) found.push({ text: text.slice(range.start, range.end), range });
    at = range.end;
    isScalar = false;
  }
  return found;
}
