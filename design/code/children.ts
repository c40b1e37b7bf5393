/** Adds a recipe's children to the project's supervision tree, and gives it one if it has none. */

import { isEmptyList } from '../../core/elixir/ir';
import { childListOf, prependChildren } from '../../core/project/additions/child-list';
import { backtickedName } from '../../core/text/markdown';
import { discoveryChildFor } from './libcluster/discovery';
import { callbackModuleOf, editMix, withCallbackModule } from './mix-file';
import type { InstallTarget } from './recipe';
import { applicationModule, hasServer, insertChildren, insertChildrenBeforeServer } from './supervision';
import { exprsOf } from './syntax';

export const pubsubChild = '{Phoenix.PubSub, name: MyApp.PubSub}';

/** `used` are the repo and the PubSub, if the children need them. Returns whether the children go between those and an endpoint. */
export function addChildren(children: readonly string[], used: readonly string[], target: InstallTarget): boolean {
  const { app, project, draft, starts, write } = target;
  const mix = draft.read('mix.exs');
  const hasCallback = mix === undefined || callbackModuleOf(mix) !== undefined;
  const { supervisors = [] } = project;
  if (mix === undefined && supervisors.length === 0) return false;
  const [main = `lib/${app}/application.ex`, ...others] = supervisors;
  const isNew = supervisors.length === 0 && !hasCallback;
  const files = () => [main, ...others].flatMap((path) => draft.factsOf(path) ?? []);
  const missing = children.filter((child) => !starts(child)).map(write);
  const what = isNew ? 'The supervision tree.' : 'Supervises the new processes.';
  if (isNew) draft.create(main, applicationModule(write('MyApp')), what);
  const list = childListOf(files());
  if (!list) {
    const names = missing.map((child) => `\`${child}\``).join(', ');
    if (missing.length > 0) draft.note('code', `The list of your application's children was not found. Add ${names} to it.`);
    return false;
  }

  const { path } = list.file;
  // Any child may use a new repo, and it uses none.
  const repo = !isEmptyList(list.value) && missing.find((child) => child === write('MyApp.Repo'));
  const rest = missing.filter((child) => child !== repo);
  const shared = ['MyApp.Repo', pubsubChild].map(write);
  const after = [...shared, ...children.map(write)];
  const required = [...used, ...children].filter((child) => child !== discoveryChildFor(project) && starts(child)).map(write);
  const order = { after, shared, required, supervisors: files().filter((file) => file.path !== path) };
  const early = insertChildrenBeforeServer(list, rest, order);
  const edit = rest.length > 0 ? (early ?? insertChildren(list, rest, after)) : undefined;
  const isBesideServer = files().some((file) => hasServer(exprsOf(file)));
  const isLate = isBesideServer && rest.length > 0 && !early;
  if (isLate)
    draft.note(
      'code',
      `In ${backtickedName(path)}, start the new children, and those that they use, before the endpoint. Otherwise requests arrive before they run.`,
    );
  if (missing.length > 0)
    draft.editUnless(list.doubt, path, () => {
      draft.apply(path, edit, what);
      const edited = repo && childListOf(files());
      if (edited) draft.apply(path, prependChildren(edited, [repo]), what);
    });
  const module = draft.factsOf(main)?.modules[0]?.name ?? write('MyApp.Application');
  const byHand = `Add \`mod: {${module}, []}\` to \`application/0\` in mix.exs.`;
  if (!hasCallback) editMix(draft, (text) => withCallbackModule(text, module), 'Starts the application.', byHand);
  return isBesideServer && !isLate;
}
