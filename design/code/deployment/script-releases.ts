/** The releases of an umbrella share one `env.sh.eex`. If some lack the application, each of the others gets a block of its own. */
import type { ReleaseSetup } from '../../../core/libraries/release-setup';
import { indented } from '../text';
import { type Cluster, lines } from './layout';

/** `others` are known to lack the application, and `own` may have it. */
function releasesOfApp({ releases = [] }: ReleaseSetup, app: string): { readonly own: string[]; readonly others: string[] } {
  const names = (lacksApp: boolean) => releases.filter(({ foreignApps }) => foreignApps.includes(app) === lacksApp).map(({ name }) => name);
  return { own: names(false), others: names(true) };
}

const blockPattern = /^if \[ "\$RELEASE_NAME" = '?([^\n]*?)'? \]; then\n((?:(?: .*)?\n)*)fi$/gm;

/** The name is the user's text in a shell script, and in an EEx template. */
const quoted = (name: string): string => (/^\w+$/.test(name) ? name : `'${name.replace(/[^\w.@+ -]/g, '?')}'`);

interface SharedScript {
  /** The lines of the earlier script that were for this application. */
  readonly own: string;
  /** The whole script, with these lines for this application. The blocks of other releases stay. */
  with(text: string): string;
}

/** `earlier` is empty, or a script that the wizard wrote. */
export function scriptForReleases({ facts, app, basename }: Cluster, earlier: string): SharedScript {
  const { own, others } = releasesOfApp(facts, app);
  if (others.length === 0 && earlier.search(blockPattern) < 0) return { own: earlier, with: (text) => text };
  const blocks = new Map([...earlier.matchAll(blockPattern)].map(([, name = '', body = '']) => [name, body.replace(/^ {2}/gm, '')]));
  // A script without blocks applied to every release. Unless it names the nodes after this application, the others may rely on it.
  const whole = blocks.size === 0 ? earlier.slice(earlier.indexOf('\n') + 1) : '';
  const named = /\$\{RELEASE_NODE:-([^@\n]+)@/.exec(whole)?.[1];
  if (whole && named !== app) for (const name of others) blocks.set(name, whole);
  return {
    own: ([undefined, basename].includes(named) ? whole : '') + own.map((name) => blocks.get(name) ?? '').join(''),
    with(text) {
      // Without releases in mix.exs, the script has no name to test.
      if (own.length + others.length === 0) return text;
      const bodies = [...new Map([...blocks, ...own.map((name) => [name, text] as const)])];
      const current = bodies.filter(([name]) => own.includes(name) || others.includes(name));
      return lines(...current.flatMap(([name, body]) => [`if [ "$RELEASE_NAME" = ${quoted(name)} ]; then`, indented(body), 'fi']));
    },
  };
}
