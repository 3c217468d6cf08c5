/**
 * Lint rules `sexton/banned-syntax`, for every file, and `sexton/impure-syntax`, for the folders that keep consensus and
 * catalog deterministic (C3). Selector -> what is wrong with it.
 */
const BANNED_SYNTAX = {
  TSEnumDeclaration: 'Use a union of string literals.',
  ExportDefaultDeclaration: 'Named exports only.',
  'ExportSpecifier[exported.name="default"]': 'Named exports only.',
  'MemberExpression[object.name="AbortSignal"][property.name="any"]':
    'With a listener, it stays in memory while a source lives: abort a controller of your own.',
};

const IMPURE_SYNTAX = {
  'TSTypeReference[typeName.name=/^(Promise|PromiseLike|Date|Buffer)$/]': 'Pure code has none.',
  ':function[async=true]': 'Pure code is synchronous.',
  AwaitExpression: 'Pure code is synchronous.',
  'ForOfStatement[await=true]': 'Pure code is synchronous.',
  ImportExpression: 'Pure code is synchronous.',
  'MetaProperty[meta.name="import"]': 'Pure code does not know where it lies.',
};

const refuse = (syntax) => ({
  meta: { type: 'problem', schema: [] },
  create: (context) =>
    Object.fromEntries(
      Object.entries(syntax).map(([selector, message]) => [
        selector,
        (node) => {
          context.report({ node, message });
        },
      ]),
    ),
});

export const bannedSyntax = refuse(BANNED_SYNTAX);
export const impureSyntax = refuse(IMPURE_SYNTAX);
