/** Finds subscribers that query the database when they receive a broadcast. */

import { type CallSite, callSitesInFunction, leadsToEffect, placeOf, stepAt } from '../../../analysis/calls/call-graph';
import { rowReadEffects } from '../../../analysis/stores/local-caches';
import { lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { clausesOf, definitionOf } from '../../../analysis/values/data-flow';
import { isTuple, type Shape, shapeOfPattern, shapesOverlap } from '../../../analysis/values/pattern-matching';
import { collect, type FileFacts, onceFor } from '../../../elixir/facts';
import { libraryFunctionOf } from '../../../libraries/functions';

/**
 * Finds a query in a `handle_info/2` clause that matches the broadcast message. `given` is the tag to assume if the broadcast takes it from
 * a parameter.
 */
export function findSubscriberQuery(code: Code, file: FileFacts, broadcast: CallSite, given: Shape): CallSite | undefined {
  const [{ path, range }, term] = [placeOf(broadcast), stepAt(broadcast).args.at(-1)];
  const sent = (path === file.path ? broadcastShapesIn(file) : code.gatherIn(path, broadcastShapesIn)).find(
    ({ start }) => start === range.start,
  )?.shape;
  const tag = term?.constant?.slice(1) ?? given;
  const message = isTuple(sent) ? [sent[0] ?? tag, ...sent.slice(1)] : (sent ?? tag);
  const word = labelOf(message);
  return (word ? code.filesWith(['handle_info', word]) : [])
    .flatMap(({ functions }) => functions.filter(({ name }) => name === 'handle_info').flatMap(callSitesInFunction))
    .find((site) => {
      const head = lookUpDefinitionData(file, code, site.function, firstParameterShapesIn)?.[stepAt(site).clause];
      return (term?.onlyNames || labelOf(head)) && shapesOverlap(head, message) && leadsToEffect(code, stepAt(site), rowReadEffects);
    });
}

/** Returns the word that identifies a message: its tag, event, struct name or first map key. */
function labelOf(shape: Shape): string | undefined {
  if (isTuple(shape)) return shape.map(labelOf).find(Boolean);
  return typeof shape === 'object' ? (labelOf(shape.fields?.event) ?? shape.name ?? Object.keys(shape.fields ?? {})[0]) : shape;
}

const firstParameterShapesIn = (file: FileFacts) =>
  perFunction(file, (def) => clausesOf(def).map(({ patterns }) => shapeOfPattern(patterns[0])));

const broadcastShapesIn = onceFor((file: FileFacts) =>
  collect(file.exprs, (e) => {
    const library = e.kind === 'call' ? libraryFunctionOf(e) : undefined;
    if (e.kind !== 'call' || library?.does !== 'tells all nodes') return [];
    const value = shapeOfPattern(definitionOf(file, e.args[library.value ?? -1] ?? e));
    const shape: Shape = library.isEvent ? value && { kind: 'map', name: 'Broadcast', fields: { event: value } } : value;
    return { start: e.callee.start, shape };
  }),
);
