/**
 * Maps each placeholder module in the manual's commands to the libraries that identify the project's real module: the one that `use`s the
 * library or, in `placeholdersByStart`, the name that the library is started with.
 */

export const placeholdersByUse: Readonly<Record<string, readonly string[]>> = {
  'MyApp.Repo': ['Ecto.Repo'],
  'MyApp.Presence': ['Phoenix.Presence'],
  'MyApp.Scheduler': ['Quantum', 'Quantum.Scheduler'],
};

export const placeholdersByStart: Readonly<Record<string, string>> = {
  'MyApp.PubSub': 'Phoenix.PubSub',
  'MyApp.Supervisor': 'Horde.DynamicSupervisor',
  'MyApp.Map': 'DeltaCrdt',
  'MyApp.Counters': 'DeltaCrdt',
};
