/** Whether a reason or an error names a flag that allows what the fence blocked. */
export const namesAllowFlag = (text = ''): boolean => /--allow-(?:host|program|write) /.test(text);
