// Values that applications get as they are written.

export const LITERAL = 'text/plain; charset=utf-8; literal=true';

/** Whether SmallRye Config or Spring could change or reject a value that is not literal. */
export const isExpanded = value => /\$\$|\\\$|[$#]\{/.test(value);

/** For a secret that is not literal; false if applications get it unchanged. */
export const expansionWarning = (value, remedy) => isExpanded(value)
  && `Applications treat the $ or # in this secret as a reference, an escape or an expression. To give them exactly this text, ${remedy}.`;
