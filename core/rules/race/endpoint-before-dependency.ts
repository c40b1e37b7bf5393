import { roleOf } from '../../analysis/sources/file-role';
import { lastPart } from '../../analysis/sources/project-sources';
import { type FileFacts, onceFor, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { type Attempt, noEdit, offering } from '../../lint/edits/attempt';
import { suggestFix } from '../../lint/edits/code';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { type ChildList, childListsIn, childOrderOf, type Spec, specOf, withDescendants } from '../../project/start-order';
import {
  type ChildUse,
  childNameOf,
  drainsInPrepStop,
  endpointRoutesOf,
  findChildUse,
  isDrainer,
  isSlowToStart,
  needsEndpoint,
  needsNoOtherChild,
  requestHandlerOf,
} from './analysis/endpoints';
import { isRestForOneList, moveItemsAfter, moveToEnd, orderDecidesRestarts } from './edits/child-order';

export default {
  id: 'endpoint-before-dependency',
  summary: 'An endpoint is started before a process that its requests use, and stopped after it.',
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  readsSummaries: true,
  whyNoEdit: 'The edit reorders only children that are written out in one list, and none out of its condition.',
  triggers: { words: ['Supervisor'], pattern: /Supervisor\.(?:start_link|init)|supervise\(/ },

  *check(file, { project }) {
    if (!project || roleOf(file.path) !== 'production') return;
    for (const list of childListsIn(file)) {
      const siblings: Siblings = { file, project, list, specsOf: onceFor((e: Expr) => withDescendants(project.code, specOf(file, e))) };
      const late = [...list.later.keys()].flatMap((child) => lateSiblingsOf(siblings, child));
      const first = late.find(({ isHarmful }) => isHarmful) ?? late[0];
      if (first) yield findingOf(siblings, first, late);
    }
  },
} satisfies Rule;

interface Siblings {
  readonly file: FileFacts;
  readonly project: ProjectFacts;
  readonly list: ChildList;
  /** Returns the specs of a child and all its descendants. */
  specsOf(child: Expr): readonly Spec[];
}

/** A sibling that is started after an endpoint whose requests use it. */
interface LateSibling {
  readonly endpoint: Expr;
  readonly sibling: Expr;
  readonly use: ChildUse;
  /** Whether the order merits a warning: the sibling is essential, does not need the endpoint, and requests are not drained first. */
  readonly isHarmful: boolean;
  readonly isDrained: boolean;
  needs(child: Expr): boolean;
}

function lateSiblingsOf({ project, list, specsOf }: Siblings, endpoint: Expr): readonly LateSibling[] {
  const { code } = project;
  const after = (child: Expr): readonly Expr[] => [...(list.later.get(child) ?? [])];
  const module = after(endpoint).length > 0 ? specsOf(endpoint).flatMap((spec) => requestHandlerOf(code, spec) ?? [])[0] : undefined;
  if (module === undefined) return [];
  const served = endpointRoutesOf(code, module);
  const needs = (child: Expr): boolean => specsOf(child).some((spec) => needsEndpoint(project, served, spec));
  const earlier = new Set([...list.later].flatMap(([child, later]) => (later.has(endpoint) ? specsOf(child).map(childNameOf) : [])));
  return after(endpoint).flatMap((sibling) => {
    const specs = specsOf(sibling).filter((spec) => !earlier.has(childNameOf(spec)) && requestHandlerOf(code, spec) === undefined);
    const uses = specs.flatMap((spec) => findChildUse(project, served, spec) ?? []);
    const use = uses.find(({ isVital }) => isVital) ?? uses[0];
    if (!use) return [];
    const between = after(endpoint).flatMap((child) => (after(child).includes(sibling) ? specsOf(child) : []));
    const isDrained = drainsInPrepStop(code) || after(sibling).some((child) => specsOf(child).some((spec) => isDrainer(code, spec)));
    if (isDrained && !between.some((spec) => isSlowToStart(code, spec))) return [];
    const isHarmful = !isDrained && use.isVital && !needs(sibling);
    return { endpoint, sibling, use, isHarmful, isDrained, needs };
  });
}

function findingOf(siblings: Siblings, first: LateSibling, all: readonly LateSibling[]): Finding {
  const { endpoint, sibling, use, isHarmful, isDrained, needs } = first;
  const shown = ({ name }: ChildUse): string => `\`${lastPart(name)}\``;
  const when = isDrained ? '' : ' and stops after it';
  const advice = needs(sibling) ? 'If it needs the endpoint, drain that in `prep_stop/1`.' : 'List it before the endpoint.';
  const late = [first, ...all].filter((each, at, some) => some.findIndex((other) => other.sibling === each.sibling) === at);
  return {
    range: endpoint.range,
    ...(!isHarmful && { severity: 'info' }),
    message: `The endpoint starts before ${shown(use)}${when}: requests can fail during a deploy. ${advice}`,
    related: late.flatMap(({ sibling, use }) => [
      { message: `${shown(use)} is started here.`, range: sibling.range },
      { message: `A request, channel or LiveView uses ${shown(use)} here.`, path: use.path, range: use.range },
    ]),
    ...offering(() => suggestionsFor(siblings, first, all)),
  };
}

/**
 * Suggests moving the endpoints after the siblings they use. If a child in between needs an endpoint, moves those siblings before the
 * endpoints instead, unless they may depend on a child that they would pass.
 */
function suggestionsFor({ file, project, list: all, specsOf }: Siblings, first: LateSibling, late: readonly LateSibling[]): Attempt {
  const list = parentOf(file, first.endpoint);
  if (list?.kind !== 'list') return [];
  if (isRestForOneList(file, list.range)) return orderDecidesRestarts;
  const own = late.filter(({ endpoint }) => list.items.includes(endpoint));
  const endpoints = [...new Set(own.map(({ endpoint }) => endpoint))];
  const childrenOf = (item: Expr): readonly Expr[] => [...childOrderOf(file, item).later.keys()];
  const isNeeding = (child: Expr): boolean => !endpoints.includes(child) && own.some(({ needs }) => needs(child));
  const from = Math.min(...endpoints.map((each) => list.items.indexOf(each)));
  const indexes = own.map(({ sibling }) => list.items.findIndex((item) => childrenOf(item).includes(sibling)));
  const to = Math.max(...indexes);
  const isInList = !indexes.includes(-1);
  const passed = isInList
    ? list.items.slice(from, to + 1).flatMap(childrenOf)
    : endpoints.flatMap((each) => [...(all.later.get(each) ?? [])]);
  const title = 'Start the endpoint after the children that it uses';
  const needing = passed.find(isNeeding);
  if (!needing) {
    if (isInList) return suggestFix(title, moveItemsAfter(file, list, endpoints, to));
    if (!endpoints.some((each) => all.optional.has(each))) return suggestFix(title, ...moveToEnd(file, list, endpoints, all.root));
  }
  const moved: Expr[] = [];
  for (const [at, item] of list.items.slice(from + 1).entries()) {
    const isFree =
      at === moved.length || childrenOf(item).every((child) => specsOf(child).every((spec) => needsNoOtherChild(project.code, spec)));
    if (indexes.includes(from + 1 + at) && isFree && !childrenOf(item).some(isNeeding)) moved.push(item);
  }
  const isWhole = own.every(({ sibling }) => moved.some((item) => childrenOf(item).includes(sibling)));
  if (isWhole) return suggestFix('Start the children that the endpoint uses first', moveItemsAfter(file, list, moved, from - 1));
  return needing ? noEdit('This child may need the endpoint when it starts, so the endpoint cannot move after it.', needing) : [];
}
