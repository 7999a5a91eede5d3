// Finds test code that cannot fail, or that ignores the run's seed, for tidy.ts.

import ts from 'typescript-api';

/** The rule that `node` breaks, if any. */
export function testViolation(node: ts.Node): string | undefined {
  if (ts.isPropertyAccessExpression(node) && node.name.text.endsWith('_SEED')) {
    if (node.expression.getText() === 'process.env')
      return `reads ${node.name.text}: import SEED from test/harness/run-settings.ts`;
  }
  if (!ts.isCallExpression(node)) return undefined;
  const callee = node.expression.getText();
  if (callee === 'fc.assert' && node.arguments.length < 2) return 'fc.assert has no seed';
  if (callee !== 'assert.throws' && callee !== 'assert.rejects') return undefined;
  // In this position, a string is the message of the assertion.
  if (/^(Error$|undefined$|['"`])/.test(node.arguments[1]?.getText() ?? 'undefined'))
    return `${callee} accepts any error`;
  if (callee === 'assert.rejects' && ts.isExpressionStatement(node.parent))
    return 'assert.rejects is not awaited';
  return undefined;
}
