/**
 * Placeholder names in the manual's commands, mapped to the library modules that identify the project's real equivalent: by its `use`, or
 * by the module that starts it.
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
