/** Finds a project's start script and manifests, and the platform that they are for. */
import type { ComposeService, DeploymentFacts, MixProjectReader, Workload } from '../types';
import { entriesIn, nameAt, sourceAt, withoutComments } from './outline';
import { stampedPlatformOf } from './stamp';

const deploymentFolder = /^\.?(?:k8s|kube|kustomize|deploy|manifests|helm|chart|infra|ops$|devops|docker|fly|rel$|config$)/i;
const notProduction = /(?:^|[/._-])(?:dev|development|tests?|local|ci|e2e|override|examples?|samples?)[/._-]/i;
const flyFile = /(?:^|\/)fly(?:[._-][\w.-]+)?\.toml$/;
const elixirVariable = /\b(?:RELEASE_(?:NODE|COOKIE|DISTRIBUTION)|PHX_\w+|DNS_CLUSTER_QUERY)\b/;
const maxPaths = 300;
const maxLength = 200_000;

type Source = readonly [path: string, text: string];

/** `root` is empty, or leads from an umbrella's application to its root. Also returns the texts of the files that the facts name. */
export async function readDeployment(
  { read, peek = read, list }: MixProjectReader,
  app: string,
  root: string,
  templates = 'rel',
): Promise<{ readonly facts: DeploymentFacts; readonly texts: readonly Source[] }> {
  const paths = await manifestPaths(list, root);
  const found = await Promise.all(paths.map(async (path): Promise<Source> => [path, (await peek(path)) ?? '']));
  const sources = found.flatMap(([path, text]): Source[] => (text.length > maxLength ? [] : [[path, withoutComments(text)]]));
  const documents = sources.flatMap(([path, text]) => text.split(/^---.*/m).map((one): Source => [path, one]));
  const workload = workloadIn(documents, app);
  const service = headlessServiceIn(documents, workload, app);
  const fly = paths.find((path) => path === `${root}fly.toml`) ?? paths.find((path) => flyFile.test(path));
  const compose = sources
    .filter(([path]) => /compose[^/]*$/.test(path))
    .map(([path, text]) => ({ path, services: releaseServicesIn(text, app) }))
    .find(({ services }) => services.length > 0);

  const script = `${root}${templates}/env.sh.eex`;
  const launchers = [script, `${root}${templates}/vm.args.eex`, `${root}Dockerfile`];
  const texts = new Map<string, string>();
  for (const path of [...launchers, ...[workload?.path, service?.path, fly, compose?.path].flatMap((one) => one ?? [])]) {
    const text = await read(path);
    if (text !== undefined) texts.set(path, text);
  }
  const start = texts.get(script) ?? '';
  const isOnFly = fly !== undefined || /\bFLY_[A-Z]/.test(withoutComments(start));
  // Files for both Kubernetes and Fly.io leave the platform open. Compose is often kept beside either.
  const evident = workload ? (isOnFly ? undefined : 'kubernetes') : isOnFly ? 'fly' : compose && 'hosts';
  const platform = stampedPlatformOf(start) ?? evident;
  return { facts: { root, script, launchers, paths, platform, workload, service, fly, compose }, texts: [...texts] };
}

/** Lists the manifests in the root and below the usual folders, the nearest first. */
async function manifestPaths(list: MixProjectReader['list'], root: string): Promise<readonly string[]> {
  const found: string[] = [];
  const folders = [root];
  for (const folder of folders)
    for (const name of [...(await list(folder.slice(0, -1) || '.'))].sort()) {
      const path = folder + name;
      if (notProduction.test(`${path}/`)) continue;
      if (/\.ya?ml$/.test(name) || flyFile.test(name)) found.push(path);
      else if (!/.\./.test(name) && (folder !== root || deploymentFolder.test(name)) && folders.length < maxPaths) folders.push(`${path}/`);
    }
  return found.slice(0, maxPaths);
}

const isNamedAfter = (name: string | undefined, app: string): boolean =>
  name !== undefined && name.replaceAll('-', '_').replace(/_(?:web|app|server)$/, '') === app.replace(/_web$/, '');

/** The names of the images, without registry and tag. */
const imagesIn = (text: string): readonly string[] =>
  [...text.matchAll(/\bimage: *["']?(?:\S*\/)?([\w.-]*)/g)].map(([, name = '']) => name);

const runsApp = (text: string, app: string): boolean => elixirVariable.test(text) || imagesIn(text).some((one) => isNamedAfter(one, app));

/** Undefined if a template supplies any of them. */
function labelsIn(text: string): Readonly<Record<string, string>> | undefined {
  const labels = entriesIn(text).map(([key, value]) => [key, nameAt(value) ?? ''] as const);
  return labels.length > 0 && !text.includes('{{') && labels.every(([, value]) => value) ? Object.fromEntries(labels) : undefined;
}

function workloadIn(documents: readonly Source[], app: string): Workload | undefined {
  const all = documents.filter(([, text]) => /^(?:Deployment|StatefulSet)$/.test(nameAt(text, 'kind') ?? '') && imagesIn(text).length > 0);
  const unknown = all.filter(
    ([, text]) => !imagesIn(text).every((one) => /^(?:postg|mysql|maria|redis|valkey|nginx|rabbit|mongo)/.test(one)),
  );
  const [path, text] =
    all.find(([, one]) => isNamedAfter(nameAt(one, 'metadata', 'name'), app)) ??
    all.find(([, one]) => runsApp(one, app)) ??
    (unknown.length === 1 ? unknown[0] : undefined) ??
    [];
  if (path === undefined || text === undefined) return undefined;
  return {
    path,
    text,
    isStateful: nameAt(text, 'kind') === 'StatefulSet',
    name: nameAt(text, 'metadata', 'name'),
    namespace: nameAt(text, 'metadata', 'namespace'),
    service: nameAt(text, 'spec', 'serviceName'),
    replicas: Number(nameAt(text, 'spec', 'replicas')) || undefined,
    labels: labelsIn(sourceAt(text, 'spec', 'selector', 'matchLabels') || sourceAt(text, 'spec', 'template', 'metadata', 'labels')),
  };
}

function headlessServiceIn(documents: readonly Source[], workload: Workload | undefined, app: string): DeploymentFacts['service'] {
  const labels = labelsIn(sourceAt(workload?.text ?? '', 'spec', 'template', 'metadata', 'labels'));
  for (const [path, text] of documents) {
    const name = nameAt(text, 'metadata', 'name');
    if (name === undefined || nameAt(text, 'spec', 'clusterIP') !== 'None') continue;
    const selector = Object.entries(labelsIn(sourceAt(text, 'spec', 'selector')) ?? {});
    const selects = selector.length > 0 && selector.every(([key, value]) => (labels ? labels[key] === value : isNamedAfter(value, app)));
    if (workload?.service ? name === workload.service : selects) return { path, name, text };
  }
  return undefined;
}

/** The services that run the release. One that runs Mix or mounts the source is for development, and a migration is no node. */
function releaseServicesIn(file: string, app: string): readonly ComposeService[] {
  const services = entriesIn(sourceAt(file, 'services'));
  const anchors = new Map([...entriesIn(file), ...services].map(([, value]) => [/^ *&([\w-]+)/.exec(value)?.[1], value]));
  return services.flatMap(([name, own]) => {
    const text = [own, ...[...own.matchAll(/\*([\w-]+)/g)].map(([, anchor]) => anchors.get(anchor) ?? '')].join('\n');
    const isOwn = /\b(?:build|context): *["']?\.\.?\/?["']? *(?:$|[,}])/m.test(text) || runsApp(text, app);
    const isNoNode = /\b(?:mix|iex)["', ]|MIX_ENV\W+(?:dev|test)|[-[] *["']?\.\/?:|Dockerfile\.dev|target: *dev/.test(text);
    return isOwn && !isNoNode && !/migrat/.test(name) ? [{ name, hostname: nameAt(own, 'hostname'), text }] : [];
  });
}
