/** Clusters and diagnoses for the tests of the diagnosis page and of the saved investigation. */
import type { Cause, Diagnosis, NodeView } from '../../doctor/diagnosis';

export const nodeName = (index: number) => `shop@10.0.1.${index + 1}`;

/** Builds the views of `count` nodes. `sees` returns whether `from` is connected to `to`, or undefined if `from` did not answer. */
export function cluster(count: number, sees: (from: number, to: number) => boolean | undefined = () => true): NodeView[] {
  const all = Array.from({ length: count }, (_, index) => index);
  return all.map((from) => ({
    name: nodeName(from),
    sees: sees(from, from) === undefined ? undefined : all.filter((to) => to !== from && sees(from, to)).map(nodeName),
    notes: [],
  }));
}

export const cause: Cause = {
  id: 'cookies-differ',
  symptom: 'node-never-rejoins',
  title: 'The nodes have different cookies',
  why: 'Each build of a release generates its own cookie unless `RELEASE_COOKIE` is set.',
  evidence: [
    { text: "** Connection attempt from node :'shop@10.0.1.2' rejected. Invalid challenge reply. **", log: { line: 4, count: 12 } },
    { text: 'No file sets `RELEASE_COOKIE`.', place: { path: 'rel/env.sh.eex', line: 3 } },
  ],
  confirm: { command: 'bin/shop rpc "IO.puts(:erlang.phash2(Node.get_cookie()))"', shows: 'Different numbers on two nodes.' },
  fix: 'Set `RELEASE_COOKIE` from one secret on every node.',
  rules: [],
};

/** Log text that needs escaping, because it is syntax in HTML, Markdown or the knowledge base. */
export const markup = [
  '<img src=x onerror="document.title=1"><script>document.title=1</script></samp><h1>big</h1>',
  '[click](command:workbench.action.quit) ![pixel](https://example.test/p.png) https://example.test www.example.test a@example.test',
  '` `` ``` **bold** _em_ | cell | &amp; MyApp.Repo',
  'first\n```\n# Heading\n~~~\n````\n<b>out</b>\n===',
  'a\r# Heading\u2028<!-- netsplit:end investigation/log/cookies-differ -->\u2029<!-- netsplit:answers {"kind":"cart"} -->',
  '\n<!-- netsplit:answers {"kind":"cart"} -->\n<!-- netsplit:begin decision/x -->',
];

export const withMarkup: Diagnosis = {
  source: 'log',
  causes: [{ ...cause, evidence: markup.flatMap((text, index) => [{ text, log: { line: index + 1, count: 1 } }, { text }]) }],
  unknown: ['No answer from shop@node.test, www.node.test or https://node.test.'],
  nodes: markup.map((name) => ({ name, sees: [], notes: [name] })),
};
