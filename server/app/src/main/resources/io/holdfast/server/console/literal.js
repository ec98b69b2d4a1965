// Values that applications get as they are written.

export const LITERAL = 'text/plain; charset=utf-8; literal=true';

/** Also what the member reports for text that has no content type. */
export const TEXT = 'text/plain; charset=utf-8';

/** Keeps a line break at the end of a value, and a byte order mark at its start. */
const VERBATIM = 'text/plain; charset=utf-8; verbatim=true';

/** Whether SmallRye Config or Spring could change or reject a value that is not literal. */
export const isExpanded = value => /\$\$|\\\$|[$#]\{/.test(value);

/** Only a value that expansion would change needs the mark. */
export function typeFor(value, isLiteral, before) {
  if (isLiteral && isExpanded(value)) {
    return LITERAL;
  } else if (/^\ufeff|[\r\n]$/.test(value)) {
    return VERBATIM;
  }
  return before?.contentType === LITERAL && isExpanded(value) ? TEXT : before?.contentType;
}

/** For a secret that is not literal; false if applications get it unchanged. */
export const expansionWarning = (value, remedy) => isExpanded(value)
  && `Applications treat the $ or # in this secret as a reference, an escape or an expression. To give them exactly this text, ${remedy}.`;
