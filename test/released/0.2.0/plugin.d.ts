type Awaitable<T> = T | Promise<T>;
type Allocation = {
    readonly size: number;
    readonly logicalIds?: undefined;
} | {
    readonly size?: undefined;
    readonly logicalIds: readonly string[];
};
interface Instance {
    readonly id: string;
    readonly logicalId?: string;
    readonly address?: string;
    readonly tags: Readonly<Record<string, string>>;
}
type Health = 'healthy' | 'unhealthy' | 'unknown';
type Said = Health | {
    readonly health: Health;
    readonly reason: string;
};
interface AboutInstance<Properties> {
    readonly instance: Instance;
    readonly properties: Properties;
}
interface AboutPlace<Properties> {
    readonly properties: Properties;
    readonly group: string;
    readonly allocation: Allocation;
    readonly logicalId?: string;
}
interface FlavorDefinition<Properties> {
    validate?(about: {
        readonly properties: Properties;
        readonly allocation: Allocation;
    }): Awaitable<string | readonly string[] | undefined>;
    prepare(about: AboutPlace<Properties>): Awaitable<{
        readonly init?: string;
        readonly tags?: Readonly<Record<string, string>>;
    }>;
    healthy(about: AboutInstance<Properties>): Awaitable<Said>;
    drain?(about: AboutInstance<Properties>): unknown;
    readonly simulated?: Partial<Pick<FlavorDefinition<Properties>, 'healthy' | 'drain'>>;
}

type Json = null | boolean | number | string | readonly Json[] | {
    readonly [key: string]: Json | undefined;
};
type JsonObject = {
    readonly [key: string]: Json | undefined;
};

type FlavorHandler = (event: unknown, context?: object) => Promise<object>;
declare const flavor: <Properties = JsonObject>(definition: FlavorDefinition<Properties>) => FlavorHandler;

interface FlavorCase {
    readonly title: string;
    readonly properties: unknown;
    readonly allocation?: Allocation;
}
interface FlavorCases {
    readonly good: readonly FlavorCase[];
    readonly bad?: readonly FlavorCase[];
}
interface Promised {
    readonly title: string;
    check(): Promise<void>;
}
declare const contract: (handler: FlavorHandler, cases: FlavorCases) => readonly Promised[];

interface Conversation {
    readonly host: string;
    readonly port: number;
    readonly say: string;
    readonly mostMs?: number;
}
declare const talk: ({ host, port, say, mostMs }: Conversation) => Promise<string>;

export { contract, flavor, talk };
export type { AboutInstance, AboutPlace, Allocation, Conversation, FlavorCase, FlavorCases, FlavorDefinition, FlavorHandler, Health, Instance, Promised, Said };
