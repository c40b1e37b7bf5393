// One bundle serves the extension host and the webviews, so that the wizard ships only once. `module` exists only in the host.

if (typeof module === 'object')
  Object.assign(module.exports, {
    activate: async (context: import('vscode').ExtensionContext): Promise<void> => (await import('./main')).activate(context),
    deactivate: async (): Promise<void> => (await import('./main')).deactivate(),
  });
else void import('../webview/main');

// Without this, esbuild takes the file for CommonJS and gives it a `module` of its own.
export {};
