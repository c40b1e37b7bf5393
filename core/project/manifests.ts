/** Files that say what a project is: which they are, and those that are not Elixir as files that findings may stand in. */
import { Lexer } from 'yaml';
import { isFetchedOrBuilt } from '../analysis/sources/file-role';
import type { Comment, FileFacts } from '../elixir/facts';

const notDeployed =
  /(?:^|\/)(?:test|tests|spec|fixtures|cover|priv\/templates|\.github(?!\/(?:k8s|kubernetes|deploy|manifests|helm)\/)|\.gitlab|\.circleci|\.ci)\//;
const elixirManifest = /(?:^|\/)(?:mix\.exs|config\/(?:.*\/)?[^/]+\.exs|rel\/config\.exs)$/;

/**
 * Whether a file, by its path relative to the project's root, is one that says what the project is: a manifest, configuration, release
 * or deployment file. Of these the Elixir files go into the `sources` of a project, the others into its `texts`.
 */
export function isProjectFile(path: string): boolean {
  if (isFetchedOrBuilt(path)) return false;
  return elixirManifest.test(path) || (!notDeployed.test(path) && kindOf(path) !== undefined);
}

/** Whether findings may stand in a file although it is not Elixir: `vm.args`, `env.sh`, Dockerfiles, `fly.toml` and YAML, not lock files and scripts. */
export function isManifest(path: string): boolean {
  const kind = kindOf(path);
  return kind !== undefined && ['image', 'fly', 'flags', 'shell', 'yaml'].includes(kind) && !path.startsWith('../') && isProjectFile(path);
}

/** The `mix.exs` of another project of the repository, by its path from this one. Only its text is read. */
export const isNeighbour = (path: string): boolean => path.startsWith('../') && path.endsWith('/mix.exs');

/** By its name. */
export function isElixir(path: string): boolean {
  return /\.exs?$/.test(path);
}

export type Subject = 'elixir' | 'manifest';

/**
 * What a file is linted as; the path is relative to its project. Without a project a manifest says nothing. A file whose name says nothing is Elixir:
 * somebody asks for it.
 */
export function subjectOf(path: string, hasProject: boolean): Subject | undefined {
  if (isElixir(path) || kindOf(path) === undefined) return 'elixir';
  return hasProject && isManifest(path) ? 'manifest' : undefined;
}

/** What a file that is not Elixir is read as. `template` is Helm's; of `other` files only the names of the variables that they mention count. */
export type ManifestKind =
  | 'lock'
  | 'tools'
  | 'image'
  | 'fly'
  | 'flags'
  | 'shell'
  | 'script'
  | 'yaml'
  | 'template'
  | 'ecs'
  | 'env'
  | 'other';

/** By its path, JSON for ECS or Kubernetes. */
const deploymentJson =
  /task[-_.]?def|container[-_]?def|(?:^|[/._-])ecs[/._-]|cloudformation|(?:^|\/)(?:\.aws|\.?k8s|kube|kubernetes)\/|(?:^|\/)deploy\/(?:[\w-]{1,50}[-_.])?(?:task|service|deployment)\./i;

/** By the name of the file, and for releases by its folder; undefined for Elixir and everything else. */
export function kindOf(path: string): ManifestKind | undefined {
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
  if (/\.json(?:\.(?:tpl|tmpl|tftpl|template|jq|j2|erb|envsubst))?$/.test(name) && deploymentJson.test(path)) return 'ecs';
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

/** Whether a deployment file is, by its name, for development, tests or as a sample: `docker-compose.dev.yml`. */
export function isForTrial(path: string): boolean {
  return /(?:^|[/._-])(?:dev|devel|development|tests?|local|ci|e2e|override|examples?|samples?|templates?|backup|bak|old)(?:[/._-]|$)/i.test(
    path,
  );
}

/** The file as rules that run last and comments see it: its text and comments, and no Elixir. */
export function manifestFacts(path: string, text: string): FileFacts {
  return {
    path,
    text,
    modules: [],
    script: { kind: 'block', id: -1, range: { start: 0, end: 0 }, body: [] },
    comments: commentsIn(kindOf(path), text),
    calls: new Map(),
    captures: new Map(),
    parents: new Int32Array(0),
    exprs: [],
    byId: [],
    owners: new Map(),
    broken: false,
  };
}

function commentsIn(kind: ManifestKind | undefined, text: string): readonly Comment[] {
  // Comments matter where they turn rules off.
  if (!text.includes('netsplit:')) return [];
  if (kind === 'yaml') return yamlComments(text);
  return [...text.matchAll(comments[kind ?? 'shell'] ?? hashComment)].flatMap((match) => {
    const [whole, comment] = match;
    const start = match.index + whole.length - (comment?.length ?? 0);
    return comment === undefined ? [] : [{ text: comment, range: { start, end: start + comment.length } }];
  });
}

/** From a `#` after white space to the end of the line; quoted text, which may hold one, is passed over. */
const hashComment = /\\[\s\S]|"(?:[^"\\]|\\[\s\S])*"|'[^']*'|(?:^|(?<=\s))(#[^\r\n]*)/gm;

const comments: Readonly<Partial<Record<ManifestKind, RegExp>>> = {
  // Docker knows no comment behind an instruction.
  image: /^[ \t]*(#[^\r\n]*)/gm,
  flags: /"[^"\r\n]*"|'[^'\r\n]*'|(?:^|(?<=\s))((?:#|%%)[^\r\n]*)/gm,
};

/** What the lexer puts among the text: a document, the end of a flow collection, and, last, that a scalar follows. */
const marks = ['\x02', '\x18', '\x1f'];

function yamlComments(text: string): readonly Comment[] {
  const found: Comment[] = [];
  let at = 0;
  let isScalar = false;
  // YAML knows none of the marks; where the file holds one, it counts as another character that YAML does not know.
  const lexed = marks.reduce((rest, mark) => rest.replaceAll(mark, '\x01'), text);
  for (const lexeme of new Lexer().lex(lexed)) {
    if (marks.includes(lexeme)) {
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
