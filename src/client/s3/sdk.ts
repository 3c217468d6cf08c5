/**
 * The parts of `@aws-sdk/client-s3` that `guardS3` uses, declared here so that the library does not depend on the SDK. A request passes
 * the middleware in the order of `Step`. The SDK's retries and its signing come first in `finalizeRequest`, so everything after them
 * runs once for each attempt.
 */

type Step = 'initialize' | 'serialize' | 'build' | 'finalizeRequest' | 'deserialize';

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly query?: Readonly<Record<string, unknown>>;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

export interface CommandInput {
  readonly Bucket?: unknown;
  readonly Key?: unknown;
  readonly Delete?: { readonly Objects?: readonly { readonly Key?: unknown }[] };
  readonly RestoreRequest?: { readonly OutputLocation?: unknown };
}

export interface HandlerArguments {
  readonly input: CommandInput;
  readonly request: HttpRequest;
}

export type Handler = (args: HandlerArguments) => Promise<unknown>;
export type Middleware = (next: Handler, context: HandlerContext) => Handler;

export interface HandlerContext {
  readonly endpointV2?: { readonly properties?: { readonly authSchemes?: readonly object[] } };
  readonly __smithy_context?: { readonly selectedHttpAuthScheme?: AuthScheme };
}

/** The SDK makes one for each command, when it has resolved the endpoint. */
export interface AuthScheme {
  readonly httpAuthOption: {
    readonly schemeId: string;
    readonly signingProperties?: {
      readonly signingName?: string;
      readonly signingRegion?: string;
      /** The SDK drops its credentials if the store rejects this key. */
      _signingAccessKeyId?: string | undefined;
    };
  };
  signer: object;
}

export interface MiddlewareStack {
  add(
    middleware: Middleware,
    options: { name: string; step: Step; priority: 'high' | 'low'; override?: boolean },
  ): void;
  /** False if there is no middleware with this name. */
  remove(name: string): boolean;
  clone(): MiddlewareStack;
}

export interface Command {
  readonly middlewareStack: MiddlewareStack;
}

export interface SendOptions {
  readonly abortSignal?: unknown;
}

export interface Config {
  /** The store's clock minus the local clock, in milliseconds, as the SDK has estimated it from earlier answers. */
  readonly systemClockOffset?: number;
  /** The SDK passes on whatever its caller has set, such as the text of an environment variable. */
  maxAttempts(): Promise<unknown>;
  retryStrategy(): Promise<{ readonly maxAttempts?: number | (() => Promise<unknown>) }>;
  signer(
    authScheme?: object,
  ): Promise<{ presign?(request: HttpRequest, options: object): Promise<HttpRequest> }>;
  readonly requestHandler: {
    handle(
      request: HttpRequest,
      options: SendOptions,
    ): Promise<{ readonly response: { readonly statusCode: number } }>;
  };
}

export interface Client {
  readonly config: Config;
  readonly middlewareStack: MiddlewareStack;
  send(command: Command, options: SendOptions): Promise<unknown>;
}
